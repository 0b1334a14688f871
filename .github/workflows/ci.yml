name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  part:
    strategy:
      fail-fast: false
      matrix:
        part: [check, test, safety]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      PART: ${{ matrix.part }}
      PLANGATE_COMPILER_CACHE: "off" # the job restores all of target/
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262    # v4.4.0
        with:
          persist-credentials: false
      - uses: hashicorp/setup-terraform@b9cd54a3c349d3f38e8881555d616ced269862dd    # v3.1.2
        with:
          terraform_version: 1.11.4
          terraform_wrapper: false # the tests start the engine itself
      - name: Choose the compiler
        id: compiler
        run: |
          version=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
          rustup toolchain install "$version" --profile minimal --component rustfmt,clippy
          rustup default "$version"
          echo "version=$(rustc --version | cut -d ' ' -f 2)" >>"$GITHUB_OUTPUT"
      - uses: actions/cache@0057852bfaa89a56745cba8c7296529d2fc39830    # v4.3.0
        with:
          path: |
            ~/.cargo/registry
            .venv
            local/lint/.checkov
            target
          key: ${{ matrix.part }}-${{ steps.compiler.outputs.version }}-${{ hashFiles('**/Cargo.lock', 'Cargo.toml', 'local/**/*.txt', 'local/tools.py') }}
      - name: Run the part as root, for the tests of isolation
        run: sudo --preserve-env env "PATH=$PATH" "HOME=$HOME" .ci/run "$PART"
      - name: Let the cache read what root has written
        run: sudo chown -R "$USER" . ~/.cargo

  # The one status that a rule for branches has to require.
  ci:
    needs: part
    if: always()
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    env:
      RESULT: ${{ needs.part.result }}
    steps:
      - run: test "$RESULT" = success
