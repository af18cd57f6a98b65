name: Set up
description: Installs Go, and micromamba for a prebuilt Kubernetes. The make targets install the rest.
runs:
  using: composite
  steps:
  - uses: actions/setup-go@v6
    with:
      go-version-file: go.mod
      cache-dependency-path: '**/go*.sum'
  - uses: mamba-org/setup-micromamba@v2
    with:
      init-shell: none
