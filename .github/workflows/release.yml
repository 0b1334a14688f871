name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command: [.ci/run all, make test-release, make test-fault-switches]
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - name: Choose the compiler
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --component rustfmt,clippy
          rustup default "$version"
      - run: .ci/install
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" ${{ matrix.command }}

  build:
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu}
          - {runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu}
          - {runner: macos-15, target: aarch64-apple-darwin}
          - {runner: macos-15-intel, target: x86_64-apple-darwin}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      TARGET: ${{ matrix.target }}
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - name: The tag names the version
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065    # v5.6.0
        with:
          python-version: "3.12"
      - run: rustup update stable && rustup target add "$TARGET"
      - run: make dist
      - name: The binaries start, and evaluate rules
        run: python3 -m tests.smoke target/dist
      - name: Rules have a time limit, which is their only limit on macOS
        if: runner.os == 'macOS'
        run: cargo test --locked --package plangate-rules --test rules -- --ignored ends_at_the_time_limit
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02    # v4.6.2
        with:
          name: ${{ matrix.target }}
          path: target/dist/*.tar.gz
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      attestations: write
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093    # v4.3.0
        with:
          path: target/dist
          merge-multiple: true
      - name: Add the site, the installer and the checksums
        run: make dist CHECKSUMS=1
      # GitHub attests the files of a private repository only on Enterprise Cloud.
      - uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a    # v3.0.0
        if: ${{ !github.event.repository.private }}
        with:
          subject-path: target/dist/*
      - name: A draft, which a maintainer publishes with its notes
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "$(cd target/dist && sha256sum SHA256SUMS)" target/dist/*
