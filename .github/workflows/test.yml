name: test
on: [push, pull_request]
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, user: root }
          - { os: ubuntu-latest, user: ordinary }
          - { os: macos-latest, user: ordinary }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          # The long tier compares the adapters with those of the last release.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - run: rustup toolchain install 1.100 --profile minimal --component clippy,rustfmt && rustup default 1.100
      # Root can install what some tests need, and mount a small disk. Rust is in the home folder of the runner's user.
      - run: ${{ matrix.user == 'root' && 'sudo --preserve-env=CI env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup"' || '' }} bash .ci/run
