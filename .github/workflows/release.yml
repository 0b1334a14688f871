# A tag makes a draft release. A manual start keeps the same files as the artifact `release`, without waiting for the tests.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        command: [.ci/run all, make test-release, make test-fault-switches]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - &checkout
        uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          fetch-depth: 0
          persist-credentials: false
      - &compiler
        name: Choose the compiler
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --component rustfmt,clippy
          rustup default "$version"
      - run: .ci/install
      - run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" ${{ matrix.command }}

  linux:
    strategy:
      fail-fast: false
      matrix:
        include:
          - {runner: ubuntu-24.04, target: x86_64-unknown-linux-gnu}
          - {runner: ubuntu-24.04-arm, target: aarch64-unknown-linux-gnu}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    env:
      TARGET: ${{ matrix.target }}
    steps: &build
      - *checkout
      - name: The tag names the version
        if: github.event_name == 'push'
        run: grep -Fx "version = \"${GITHUB_REF_NAME#v}\"" Cargo.toml
      - &python
        uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065    # v5.6.0
        with:
          python-version-file: .python-version
      - *compiler
      - run: make dist
      - name: The binaries start, and evaluate rules
        run: python3 -m tests.smoke target/dist
      - name: Rules have a time limit, which is their only limit on macOS
        if: runner.os == 'macOS'
        run: cargo test --locked --package plangate-rego --test rego -- --ignored ends_at_the_time_limit
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02    # v4.6.2
        with:
          name: binaries-${{ env.TARGET }}
          path: target/dist/*.tar.gz
          if-no-files-found: error

  # No job waits for this one. It is much shorter than the tests, so the release has its files unless it has failed.
  mac:
    runs-on: macos-15
    timeout-minutes: 90
    env:
      TARGET: aarch64-apple-darwin
    steps: *build

  # The Mac may finish later, so only `publish` is sure to have its files.
  files:
    if: github.event_name != 'push'
    needs: [linux]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - *checkout
      - *python
      - &binaries
        uses: actions/download-artifact@d3f86a106a0bac45b974a628896c90dbdf5c8093    # v4.3.0
        with:
          pattern: binaries-*
          path: target/dist
          merge-multiple: true
      - &mac
        run: ls target/dist/*-darwin.tar.gz || echo "::warning::This release has no files for macOS"
      - &complete
        name: Add the site, the installer and the checksums
        run: make dist CHECKSUMS=1
      - uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02    # v4.6.2
        with:
          name: release
          path: target/dist

  publish:
    if: github.event_name == 'push'
    needs: [test, linux]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      attestations: write
      contents: write
      id-token: write
    steps:
      - *checkout
      - *python
      - *binaries
      - *mac
      - *complete
      # GitHub attests the files of a private repository only on Enterprise Cloud.
      - if: github.event_name == 'push' && !github.event.repository.private
        uses: actions/attest-build-provenance@977bb373ede98d70efdf65b84cb5f73e068dcc2a    # v3.0.0
        with:
          subject-path: target/dist/*
      - name: A draft, which a maintainer publishes with its notes
        if: github.event_name == 'push'
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "$(cd target/dist && sha256sum SHA256SUMS)" target/dist/*
