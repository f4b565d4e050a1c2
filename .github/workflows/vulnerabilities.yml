name: Vulnerabilities

on:
  schedule:
    - cron: "43 4 * * *"
  pull_request:
    paths: ["**/pom.xml"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          environment-name: scanner
          create-args: osv-scanner=2
      # The bill of materials lists exactly the jars and web assets that are shipped.
      - run: ./mvnw -B -ntp package -Prelease -Dmaven.test.skip -pl deploy -am
      - run: micromamba run -n scanner osv-scanner scan source -L deploy/target/release/skerry/sbom.cdx.json
