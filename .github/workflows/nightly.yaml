name: Nightly
on:
  schedule:
  - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
    - uses: actions/checkout@v5
      with: {persist-credentials: false}
    - id: list
      run: echo "parts=$(make -s test-full PART=list | jq -Rnc '[inputs | match("[^ ]+").string]')" >> "$GITHUB_OUTPUT"
  # The part "security" runs govulncheck.
  part:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list.outputs.parts) }}
    steps:
    - uses: actions/checkout@v5
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: ./.github/actions/setup
    - run: make test-full PART=${{ matrix.part }}
    - uses: actions/upload-artifact@v4
      if: failure()
      with:
        name: ${{ matrix.part }}
        path: |
          bin/test-full
          bin/e2e-artifacts
