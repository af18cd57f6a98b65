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
