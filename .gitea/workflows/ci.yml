name: CI
on:
  push:
    branches: [main]
  pull_request:

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The sandbox and the Docker Engine of the tests need these rights. The runner must allow them.
    container:
      image: node:26-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      # Go builds the OpenTelemetry Collector of the tests.
      - uses: actions/setup-go@v5
        with:
          go-version-file: test/observability/collector-build/go.mod
      - run: make ci

  prove:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: node packages/devkit/bootstrap.mjs
      # A change whose only test needs a server has no proof here, so this step only informs the reviewer.
      - run: packages/launcher/whoosh.mjs prove --in-job
        continue-on-error: true
