name: Checks

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
    inputs:
      quick:
        description: Use small sizes
        type: boolean
        default: true

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      checks: ${{ steps.list.outputs.checks }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: testkit/checks/run --list --json | jq -r '"checks=" + (map({check, requires}) | tojson)' >>"$GITHUB_OUTPUT"

  check:
    name: ${{ matrix.check }}
    needs: list
    runs-on: ubuntu-24.04
    # The tests need Debian's packages, root, FUSE, loop devices and namespaces.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --volume /dev:/dev
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.checks) }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: Install the prerequisites
        shell: bash
        env:
          DEBIAN_FRONTEND: noninteractive
          REQUIRES: ${{ join(matrix.requires, ' ') }}
        run: |
          debian=() conda=()
          for requirement in $REQUIRES; do
            case $requirement in
              root | release | mvn) ;;
              fuse) debian+=(fuse3) ;;
              *:conda-forge/*) conda+=("${requirement#*/}") ;;
              *) debian+=("${requirement#*:}") ;;
            esac
          done
          apt-get install -q -y --no-install-recommends "${debian[@]}"
          if [ "${#conda[@]}" -gt 0 ]; then micromamba create -y -q -p /opt/tools -c conda-forge "${conda[@]}"; fi
      - run: mvn -B -ntp package -DskipTests ${{ contains(matrix.requires, 'release') && '-Prelease' || '' }}
      - name: Run the check
        env:
          CHECK: ${{ matrix.check }}
          QUICK: ${{ (github.event_name == 'schedule' || inputs.quick) && 'yes' || '' }}
        run: PATH=$PATH:/opt/tools/bin testkit/checks/run ${QUICK:+--quick} "$CHECK"
      - if: failure()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.check }}
          path: testkit/target/checks
          retention-days: 14
