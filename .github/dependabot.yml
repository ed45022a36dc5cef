version: 2
updates:
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      all:
        patterns: ['*']
  - package-ecosystem: gomod
    directories: [/, /harness/selftest/linters, /exercises/real-systems]
    schedule:
      interval: monthly
    groups:
      all:
        patterns: ['*']
  - package-ecosystem: npm
    directory: /harness/selftest/linters
    schedule:
      interval: monthly
    groups:
      all:
        patterns: ['*']
    ignore: # the types must be those of the oldest Node.js that the store supports
      - dependency-name: '@types/node'
        update-types: [version-update:semver-major]
  - package-ecosystem: pip
    directory: /harness/scripts
    schedule:
      interval: monthly
    groups:
      all:
        patterns: ['*']
