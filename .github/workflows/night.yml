name: Night

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:
    inputs:
      date:
        description: Repeat the night of this date, such as 2027-01-31 (default is today)
        type: string

permissions:
  contents: read

concurrency:
  group: night

jobs:
  # The date selects the pieces and the seeds. It is read once, so that a shard that starts late or is re-run agrees with the others.
  date:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      date: ${{ steps.date.outputs.date }}
    steps:
      - id: date
        env:
          REQUESTED: ${{ inputs.date }}
        run: date --utc --date "${REQUESTED:-today}" +date=%F >> "$GITHUB_OUTPUT"

  shard:
    needs: date
    runs-on: ubuntu-24.04
    # The suite ends itself after two hours. The rest is for the setup and the uploads.
    timeout-minutes: 140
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
      - name: Run the nightly suite
        env:
          DATE: ${{ needs.date.outputs.date }}
          SHARD: ${{ matrix.shard }}/${{ strategy.job-total }}
        run: |
          sudo git config --system --add safe.directory "$GITHUB_WORKSPACE"
          sudo --preserve-env=CI,GITHUB_STEP_SUMMARY env "PATH=$PATH" npm run test:night -- --date "$DATE" --shard "$SHARD"
      - name: Make the results readable for the upload
        if: always()
        run: sudo chown -R "$USER" .
      - name: Upload the report and the logs
        uses: actions/upload-artifact@v7
        if: always()
        with:
          name: night-${{ matrix.shard }}
          path: .pitchpole/night
          include-hidden-files: true
          retention-days: 30
      - name: Upload the histories of a failed night
        uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: runs-${{ matrix.shard }}
          path: .pitchpole/runs
          include-hidden-files: true
          if-no-files-found: ignore
          retention-days: 14
