name: Release
on:
  push:
    tags: ['v[0-9]*']
permissions:
  contents: read
jobs:
  verify:
    uses: ./.github/workflows/parts.yaml
    with: {target: test-release}
  release:
    needs: verify
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    # It has the variables REGISTRY and REGISTRY_USER, and the secret REGISTRY_PASSWORD.
    environment: release
    permissions:
      contents: write
    env:
      IMAGES: ${{ vars.REGISTRY }}
    steps:
    - uses: actions/checkout@v5
      with: {fetch-depth: 0, persist-credentials: false}
    - uses: ./.github/actions/setup
    - run: make test
    - run: make release VERSION="$GITHUB_REF_NAME" REGISTRY="$IMAGES" REPOSITORY="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
    - run: docker login "${IMAGES%%/*}" --username "$USERNAME" --password-stdin <<< "$PASSWORD"
      env:
        USERNAME: ${{ vars.REGISTRY_USER }}
        PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
    - run: make push VERSION="$GITHUB_REF_NAME" REGISTRY="$IMAGES"
    - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes 'See CHANGELOG.md.' bin/release/*.* bin/release/SHA256SUMS bin/release/krew/koperator.yaml
      env:
        GH_TOKEN: ${{ github.token }}
