name: Set up
description: Installs Go, Java, Maven, Python, and micromamba for a prebuilt Kubernetes. The make targets install the rest.
runs:
  using: composite
  steps:
  - uses: actions/setup-go@v6
    with:
      go-version-file: go.mod
      cache-dependency-path: '**/go*.sum'
  - uses: actions/setup-java@v5
    with: {distribution: temurin, java-version: '25'}
  - shell: bash
    env: {VERSION: 3.10.3}
    run: |
      curl -fsSL "https://repo.maven.apache.org/maven2/org/apache/maven/apache-maven/$VERSION/apache-maven-$VERSION-bin.tar.gz" | tar -xz -C "$RUNNER_TEMP"
      echo "$RUNNER_TEMP/apache-maven-$VERSION/bin" >> "$GITHUB_PATH"
  - uses: actions/setup-python@v6
    with:
      python-version-file: .python-version
  - uses: mamba-org/setup-micromamba@v2
    with:
      init-shell: none
