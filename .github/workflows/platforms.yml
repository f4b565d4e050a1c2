name: Platforms

on:
  push:
    branches: [main]
  pull_request:
    paths: ["client/**", "proto/**", "pom.xml"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  client:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, macos-15-intel, windows-2025]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      - name: Test the client libraries
        shell: bash
        run: |
          linux_only=(DescriptorContractTest FolderEndpointTest FolderPairTest ForeignDiskTest LargeFileTest
            LinuxBackendTest LocalStoreTest MixedPairTest MountedFolderTest PortableEndpointTest RepositorySyncTest
            SystemCallCountTest)
          ./mvnw -B -ntp test --fail-at-end -pl client/lib/json,client/lib/sync -am \
            -Dtest="*Test$(printf ',!%s' "${linux_only[@]}")"

  arm:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
      # The default tier, with the servers, and then the distribution's native libraries.
      - run: ./mvnw -B -ntp verify --fail-at-end
      - run: ./skerry quickstart && ./skerry dev wipe
