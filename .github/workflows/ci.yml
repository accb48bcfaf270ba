name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          # The package tests build an earlier release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json

      # test.sh installs the other programs. It leaves these to the machine's owner, because they start servers.
      - name: Install promtool, nginx and twemproxy
        run: sudo apt-get update && sudo apt-get install -y prometheus nginx-light nutcracker
      - run: ./test.sh --all
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: test-results
          path: |
            artifacts/*.log
            artifacts/TestResults

      - run: dotnet pack -c Release -o artifacts/feed
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/feed
          if-no-files-found: error
