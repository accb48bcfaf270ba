name: Sweep

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - run: sudo apt-get update && sudo apt-get install --yes redis-server

      # The first seed comes from the number of the run, so that a night without a new commit has new seeds too.
      - run: eng/sweep.sh --from $((1000001 + GITHUB_RUN_NUMBER % 280 * 100000)) --count 100000
