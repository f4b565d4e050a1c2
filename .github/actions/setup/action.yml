name: Set up the build
description: Installs JDK 17, JDK 25, Maven, micromamba and Node.js 26 in a Debian container.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --system --add safe.directory "$PWD"
        apt-get update -q
        apt-get install -q -y --no-install-recommends openjdk-17-jdk-headless python3 unzip
    - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      with:
        distribution: temurin
        java-version: 25
    # Debian's Maven is too old, so use the one that the wrapper downloads.
    - shell: bash
      run: |
        ./mvnw -B -v | sed -n 's|^Maven home: \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
        generate-run-shell: false
    - shell: bash
      run: |
        micromamba create -y -q -p /opt/node -c conda-forge nodejs=26
        echo /opt/node/bin >>"$GITHUB_PATH"
