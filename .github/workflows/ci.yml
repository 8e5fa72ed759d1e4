name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 35
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # Some tests trace processes and mount file systems, which needs root. Git must then trust the runner's checkout.
      - name: Run .ci/run
        shell: bash
        run: |
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          sudo env "PATH=$PATH" CI=true .ci/run 2>&1 | tee "$RUNNER_TEMP/ci.log"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: ci-log
          path: ${{ runner.temp }}/ci.log
          retention-days: 14
