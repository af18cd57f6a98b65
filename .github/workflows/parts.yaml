# Runs each part of a tier of long tests on a runner of its own.
name: Parts
on:
  workflow_call:
    inputs:
      target: {type: string, required: true}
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
    - uses: ./.github/actions/setup
    - id: list
      run: echo "parts=$(make -s "$TARGET" PART=list | jq -Rnc '[inputs | match("[^ ]+").string]')" >> "$GITHUB_OUTPUT"
      env:
        TARGET: ${{ inputs.target }}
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
        path: bin/test-full
