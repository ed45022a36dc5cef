name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
        part: [test, lint, house, judge, readme, matrix, newest, race, pages, exercises, simulator, download, languages] # .ci/run all
    name: ${{ matrix.part }} (${{ matrix.os }})
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: '1.26' # the version of go.mod; .ci/run adds the newest
      - uses: actions/setup-python@v6 # for the parts lint and languages: the oldest versions that the stores support
        with:
          python-version: '3.11'
      - uses: actions/setup-node@v6
        with:
          node-version: '20'
      - run: .ci/run ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.part }}-${{ matrix.os }}
          path: .build/runs
          if-no-files-found: ignore
          include-hidden-files: true
