name: Nightly
on:
  schedule:
  - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  # The part "security" runs govulncheck.
  both-tiers:
    uses: ./.github/workflows/parts.yaml
    with: {target: test-full}
  real-cruise-control:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false}
    - uses: ./.github/actions/setup
    - run: |
        docker build --tag localhost/cruise-control:real dist/cruise-control
        docker save --output "$RUNNER_TEMP/cruise-control.tar" localhost/cruise-control:real
    - run: make test-full PART=reporter REAL_CRUISE_CONTROL="$RUNNER_TEMP/cruise-control.tar"
    - uses: actions/upload-artifact@v4
      if: failure()
      with:
        name: real-cruise-control
        path: bin/test-full
