# GitHub turns off a workflow that has a schedule after 60 days without activity in the
# repository, even for pushes. That is why this job is not in ci.yml.
name: Vulnerabilities

on:
  push:
    branches: [main]
  pull_request:
  # A vulnerability can be published without any change to the code.
  schedule:
    - cron: "17 5 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  vulnerabilities:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        module: [., examples/caddy, examples/controller] # the ones that users install
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # the nested modules require an earlier commit of the library
          persist-credentials: false
      - uses: actions/setup-go@v7
        with:
          go-version: stable # an older Go stops getting fixes
          check-latest: true
      - run: go install golang.org/x/vuln/cmd/govulncheck@latest
      - run: .ci/unpublished govulncheck -C ${{ matrix.module }} ./...
