name: Searches

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  all:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - name: Choose the compiler
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --component rustfmt,clippy
          rustup default "$version"
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/run all

  searches:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - uses: hashicorp/setup-terraform@b9cd54a3c349d3f38e8881555d616ced269862dd    # v3.1.2
        with:
          terraform_version: 1.11.4
          terraform_wrapper: false # the tests start the engine itself
      - run: .ci/install
      - run: make test-deep-stack DEEP_MINUTES=60 # prints its DEEP_SEED

  upgrade:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
          fetch-depth: 0 # the previous release is built from the history
      - uses: hashicorp/setup-terraform@b9cd54a3c349d3f38e8881555d616ced269862dd    # v3.1.2
        with:
          terraform_version: 1.11.4
          terraform_wrapper: false # the tests start the engine itself
      - run: .ci/install
      - run: make test-upgrade
