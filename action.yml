name: plangate
description: Review your pipeline's plans, or have your plangate installation plan a change, and show the result on the pull request.
author: plangate

inputs:
  plans:
    description: >-
      Plan files, plan JSON files, directories or glob patterns to review, separated by spaces or line breaks. Reviewing them needs no plangate installation in
      AWS (docs/guides/review-on-github.md).
    required: false
    default: ""
  fail-on:
    description: >-
      With `plans`, fail on a finding of this severity or higher (critical, high, medium or low), or on an access change that cannot be reviewed.
      `unchecked` fails every review that is not routine.
    required: false
    default: ""
  allow-unknown:
    description: >-
      With `fail-on`, do not fail only because an access change cannot be reviewed. Such a change then fails the job only if its severity reaches `fail-on`.
    required: false
    default: "false"
  policy:
    description: With `plans`, the path of a plangate policy file to check the plans against.
    required: false
    default: ""
  configuration:
    description: With `plans`, the directory of the OpenTofu or Terraform configuration, if the plans are in another directory.
    required: false
    default: ""
  sarif:
    description: With `plans`, the path of a file to write the findings to, in SARIF format.
    required: false
    default: ""
  log:
    description: With `plans`, a file with the output of `plan -json`. The review shows its warnings and errors, without the texts that a secret can reach.
    required: false
    default: ""
  plan-outcome:
    description: With `plans`, the `outcome` of the step that plans. Unless it is `success` or empty, the comment says that planning failed, and only the plans of Terragrunt's other units are read.
    required: false
    default: ""
  name:
    description: With `plans`, what to call the review instead of the job's name. A reusable workflow needs it to keep one comment for each of its calls.
    required: false
    default: ""
  matrix:
    description: With `plans`, the matrix leg as JSON. Each leg keeps its own comment. Set it to "" if the matrix has values that change with every push.
    required: false
    default: ${{ toJSON(matrix) }}
  accept-from-description:
    description: >-
      With `fail-on`, whether a line `plangate accept ID: reason` in the pull request's description takes that finding out of `fail-on`. Authors can then
      accept their own findings.
    required: false
    default: "false"

  api:
    description: The URL of plangate's API (the output ApiUrl of the control plane stack). Required unless `plans` is set.
    required: false
    default: ""
  workspace:
    description: >-
      The name or ID of the workspace in which to plan `folder`. If empty, the action plans every workspace that the change affects, according to plangate.yaml.
    required: false
    default: ""
  folder:
    description: >-
      With `workspace`, the directory of the configuration. Without `workspace`, the directory of the repository. With `plans`, the directory that paths are
      relative to.
    required: false
    default: "."
  role:
    description: >-
      The ARN of the IAM role that trusts this repository's OIDC tokens. plangate must have a principal that identifies this role as a bot. Required unless
      `plans` is set.
    required: false
    default: ""
  region:
    description: The AWS region in which plangate is installed. Required unless `plans` is set.
    required: false
    default: ""
  mode:
    description: >-
      `plan-only` only plans. Without `workspace`, the pull request's merge can apply that plan in workspaces with `pull_requests.apply: on-merge`.
      `applicable` starts a run that can be applied, and requires `workspace`; the job finishes without waiting for the approval. `install` only installs
      plangate-review, which fills the cache if it has to be built.
    required: false
    default: plan-only
  on-behalf-of:
    description: >-
      The plangate name of the person who made the change. This person cannot approve the run. Required with `mode: applicable`, unless the workspace's
      `distinct_approver` is false.
    required: false
    default: ""
  release:
    description: >-
      The URL of the release to install plangate from, optionally followed by `#` and the SHA-256 of its SHA256SUMS file. By default, the action uses plangate
      on PATH, or else installs the release with the action's own version. If there is no such release, it builds its own commit, and caches the binary.
    required: false
    default: ""
  release-token:
    description: A token that can read a private release. It is sent only to the service that has the release.
    required: false
    default: ""
  engine-version:
    description: >-
      The OpenTofu or Terraform version to install, such as `opentofu 1.12.6`. If empty, the action installs OpenTofu 1.12.6 only when it installs plangate,
      finds neither tool, and `plans` is not set.
    required: false
    default: ""
  cli:
    description: The path of the plangate binary. By default, the binary from `release`, or `plangate` on PATH.
    required: false
    default: plangate
  engine:
    description: The path of the OpenTofu or Terraform binary that downloads remote modules. By default, `tofu` or `terraform` on PATH.
    required: false
    default: ""
  module-env:
    description: Names of environment variables of the job that are passed only to the download of modules, such as `GH_TOKEN` for a git credential helper.
    required: false
    default: ""
  comment:
    description: >-
      Whether to post the redacted plan as a comment on the pull request, unless plangate posts it itself. The comment replaces the action's previous comment.
    required: false
    default: "true"
  token:
    description: >-
      The token for posting the comment. It needs the permission `pull-requests: write`.
    required: false
    default: ${{ github.token }}
  comment-author:
    description: The GitHub login that `token` belongs to. The action replaces only comments from this login.
    required: false
    default: github-actions[bot]

  reassemble:
    description: >-
      Whether to search for variants of the configuration that avoid a plan's findings. Each workspace's `variants` setting determines whether they are
      suggested in a comment.
    required: false
    default: "false"
  plan-json:
    description: >-
      A directory to write each workspace's redacted plan to, as NAME.json in the plan JSON format of OpenTofu and Terraform, for scanners and cost tools
      (docs/guides/scanners.md).
    required: false
    default: ""

outputs:
  verdict:
    description: With `plans`, `routine`, `needs-review` or `forbidden`. Treat an empty value like `needs-review`.
    value: ${{ steps.propose.outputs.verdict }}
  severity:
    description: With `plans`, the highest severity of a finding, even an accepted one, or `none`.
    value: ${{ steps.propose.outputs.severity }}
  run:
    description: The ID of the run. Empty unless `workspace` is set.
    value: ${{ steps.propose.outputs.run }}
  status:
    description: >-
      The status of the run, such as planned, no_changes, awaiting_approval, queued or failed. With several runs, the status of the first run that has no plan,
      or else planned or no_changes.
    value: ${{ steps.propose.outputs.status }}
  runs:
    description: Unless `workspace` is set, a JSON object with the run and the status of each workspace that the change affects, keyed by workspace name.
    value: ${{ steps.propose.outputs.runs }}

runs:
  using: composite
  steps:
  - id: cache
    shell: bash
    env:
      PLANGATE_PLANS: ${{ inputs.plans }}
      PLANGATE_MODE: ${{ inputs.mode }}
      PLANGATE_CLI: ${{ inputs.cli }}
      PLANGATE_RELEASE: ${{ inputs.release }}
    run: python3 "$GITHUB_ACTION_PATH/ci/install.py" --cache
  - if: steps.cache.outputs.key != ''
    uses: actions/cache/restore@0057852bfaa89a56745cba8c7296529d2fc39830    # v4.3.0
    with:
      path: ${{ steps.cache.outputs.path }}
      key: ${{ steps.cache.outputs.key }}
  - id: propose
    shell: bash
    # Inputs are passed as environment variables, so that no shell interprets them.
    env:
      PLANGATE_PLANS: ${{ inputs.plans }}
      PLANGATE_FAIL_ON: ${{ inputs.fail-on }}
      PLANGATE_ALLOW_UNKNOWN: ${{ inputs.allow-unknown }}
      PLANGATE_POLICY: ${{ inputs.policy }}
      PLANGATE_CONFIGURATION: ${{ inputs.configuration }}
      PLANGATE_SARIF: ${{ inputs.sarif }}
      PLANGATE_LOG: ${{ inputs.log }}
      PLANGATE_PLAN_OUTCOME: ${{ inputs.plan-outcome }}
      PLANGATE_NAME: ${{ inputs.name }}
      PLANGATE_MATRIX: ${{ inputs.matrix }}
      PLANGATE_ACCEPT_FROM_DESCRIPTION: ${{ inputs.accept-from-description }}
      PLANGATE_API: ${{ inputs.api }}
      PLANGATE_WORKSPACE: ${{ inputs.workspace }}
      PLANGATE_FOLDER: ${{ inputs.folder }}
      PLANGATE_ROLE: ${{ inputs.role }}
      AWS_REGION: ${{ inputs.region }}
      PLANGATE_MODE: ${{ inputs.mode }}
      PLANGATE_ON_BEHALF_OF: ${{ inputs.on-behalf-of }}
      PLANGATE_CLI: ${{ inputs.cli }}
      PLANGATE_ENGINE: ${{ inputs.engine }}
      PLANGATE_MODULE_ENV: ${{ inputs.module-env }}
      PLANGATE_COMMENT: ${{ inputs.comment }}
      PLANGATE_COMMENT_TOKEN: ${{ inputs.token }}
      PLANGATE_COMMENT_AUTHOR: ${{ inputs.comment-author }}
      PLANGATE_REASSEMBLE: ${{ inputs.reassemble }}
      PLANGATE_PLAN_JSON: ${{ inputs.plan-json }}
      PLANGATE_RELEASE: ${{ inputs.release }}
      PLANGATE_RELEASE_TOKEN: ${{ inputs.release-token }}
      PLANGATE_CACHE: ${{ steps.cache.outputs.path }}
      PLANGATE_ENGINE_VERSION: ${{ inputs.engine-version }}
      PLANGATE_ACTION_REPOSITORY: ${{ github.action_repository }}
    run: |
      if [ -n "$PLANGATE_PLANS" ]; then script="$GITHUB_ACTION_PATH/ci/review.py"; else script="$GITHUB_ACTION_PATH/ci/propose.py"; fi
      if [ "$PLANGATE_MODE" = install ] && [ -z "$PLANGATE_PLANS" ]; then script=/dev/null; fi
      python3 "$GITHUB_ACTION_PATH/ci/install.py" python3 "$script"
  # Findings can fail the step, and the build is still good.
  - if: always() && steps.propose.outputs.built == 'true' && steps.cache.outputs.key != ''
    uses: actions/cache/save@0057852bfaa89a56745cba8c7296529d2fc39830    # v4.3.0
    with:
      path: ${{ steps.cache.outputs.path }}
      key: ${{ steps.cache.outputs.key }}

branding:
  icon: lock
  color: green
