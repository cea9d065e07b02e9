name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Without it, each part draws a new seed.
permissions:
  contents: read
jobs:
  nightly:
    strategy:
      fail-fast: false
      matrix:
        part:
          - packages
          - test/e2e test/smoke
          - test/campaigns test/regression bench
          - test/toolchains test/architecture
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      BFT_TEST_SEED: ${{ inputs.seed }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          package-manager-cache: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          cache: false
      - run: rustup toolchain install 1.100 --profile minimal --component clippy,rustfmt && rustup default 1.100
      # Some tests need root. Ubuntu's sudo-rs keeps only the variables that are named.
      # Rust is installed in the home folder of the runner's user.
      - run: sudo --preserve-env=CI,BFT_TEST_SEED env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" bash .ci/setup --nightly
      - run: sudo --preserve-env=CI,BFT_TEST_SEED env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" npm run test:nightly -- ${{ matrix.part }}
