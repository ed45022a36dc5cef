# Judges your store on every push, and shows the table in the run's summary.
# Copy this file to .github/workflows/judge.yml in the repository of your store, and fill in env.
# That repository needs a script start.sh that starts the store, such as: exec python3 main.py
name: judge
on: push
permissions:
  contents: read
env:
  COURSE: OWNER/REPOSITORY # where the course is on GitHub; it must be public
  COURSE_REF: main # the tag or commit that your teacher grades with
  ASK: -stage 1 # the stage that you have reached, or a challenge: -challenge reads
jobs:
  judge:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          path: store
          persist-credentials: false
      - uses: actions/checkout@v7
        with:
          repository: ${{ env.COURSE }}
          ref: ${{ env.COURSE_REF }}
          path: course
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache-dependency-path: course/go.sum
      - name: Build the judge
        run: go build -C course -o .build/harness ./harness # it stays in the clone, where a challenge finds stage 08
      # If your language needs to be installed or your store to be built, add those steps here.
      - name: Judge the store
        shell: bash
        run: |
          read -ra ask <<<"$ASK"
          course/.build/harness grade "${ask[@]}" -json -markdown "$GITHUB_STEP_SUMMARY" store -- sh start.sh >sheet.json
          jq -r '.verdict, .why // empty' sheet.json
          jq -e 'all(.questions[]; .result == "pass")' sheet.json
