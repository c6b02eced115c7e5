# yaml-language-server: $schema=./packages/repository-rules/whoosh.schema.json
# The tests with servers take too long for a proof, so only `make ci` runs them.
install:
  run: node packages/devkit/bootstrap.mjs
  key:
    - '**/package.json'
    - package-lock.json
    - .npmrc
    - packages/devkit/bootstrap.mjs
setup: false
path: [node_modules/.bin]
checks:
  - name: unit and tidy tests
    run: vitest run --project unit --project tidy
  - name: types, lint, format and layers
    run: make check
    linter: true
    paths: ['**', '!docs/**', '!**/*.md']
# Measuring makes the simulations among the unit tests more than twice as slow.
coverage: false
limits:
  turn_minutes: 30
