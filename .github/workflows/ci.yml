name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: test # without steps, .ci/run runs all that a change has to pass
          - name: candidate-go
            steps: candidate-go
          - name: bench
            steps: bench benchmarks proxies
          - name: poison
            steps: poison
          - name: apps
            steps: apps
    # .ci/run installs Debian's servers and browser, for which it has to be root on Debian.
    container:
      image: golang:1.27-bookworm
      options: --init --shm-size 1g
    env:
      GOCACHE: /cache/build
      GOMODCACHE: /cache/modules
      STATICCHECK_CACHE: /cache/staticcheck
      READDRESS_CANDIDATE_GO: go1.28rc1 # for the step candidate-go
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the newest release is compared with this one
          persist-credentials: false
      - name: Trust the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      - name: Find the version of Go, since another one cannot use the cached builds
        id: go
        run: echo "version=$(go env GOVERSION)" >>"$GITHUB_OUTPUT"
      # Most of the compiled code is that of dependencies, so a cache lasts until they change.
      - uses: actions/cache@v6
        with:
          path: /cache
          key: ${{ matrix.name }}-${{ steps.go.outputs.version }}-${{ hashFiles('**/go.sum', '.ci/run') }}
          restore-keys: ${{ matrix.name }}-${{ steps.go.outputs.version }}-
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.steps }}

  library:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: go test ./rewrite/... ./route ./route/routehttp ./split ./annotation ./visibility
