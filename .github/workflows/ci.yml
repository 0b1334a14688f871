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
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 105
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: hashicorp/setup-terraform@v3
        with:
          terraform_version: 1.11.4
          terraform_wrapper: false # the tests start the engine itself
      - name: Install Terragrunt # this machine has conda, and no micromamba
        run: |
          conda create --yes --quiet --override-channels --channel conda-forge --no-deps --prefix "$RUNNER_TEMP/terragrunt" terragrunt=1.0.6
          echo "PLANGATE_TERRAGRUNT=$RUNNER_TEMP/terragrunt/bin/terragrunt" >>"$GITHUB_ENV"
      - run: .ci/run
