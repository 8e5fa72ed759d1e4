name: Release suite and soak job

on:
  schedule:
    - cron: "17 1 * * *" # the release suite
    - cron: "17 9 * * 6" # the soak job
  workflow_dispatch:
    inputs:
      suite:
        type: choice
        options: [release, soak]

env:
  SUITE: ${{ inputs.suite || (github.event.schedule == '17 9 * * 6' && 'soak') || 'release' }}

permissions:
  contents: read

concurrency:
  group: release

jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # Root may install the missing packages. Git must then trust the runner's checkout.
      - name: Run the suite
        env:
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
        run: |
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          sudo --preserve-env=CI,GITHUB_STEP_SUMMARY env "PATH=$PATH" PITCHPOLE_INSTALL=1 npm run "test:$SUITE" -- --shard "$SHARD"
      - name: Make the results readable for the upload
        if: always()
        run: sudo chown -R "$USER" .
      - name: Upload the report and the logs
        uses: actions/upload-artifact@v7
        if: always()
        with:
          name: ${{ env.SUITE }}-${{ matrix.shard }}
          path: .pitchpole/${{ env.SUITE }}
          include-hidden-files: true
          retention-days: 30
      - name: Upload the histories of a failure
        uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: runs-${{ matrix.shard }}
          path: .pitchpole/runs
          include-hidden-files: true
          if-no-files-found: ignore
          retention-days: 14
