name: plangate
description: Review your pipeline's plans, or have your plangate installation plan a change, and show the result on the pull request.
author: plangate

inputs:
  plans:
    description: Plan files, plan JSON, directories or patterns to review, separated by spaces or line breaks. Needs no installation (docs/guides/review.md).
    required: false
    default: ""
  fail-on:
    description: With `plans`, fail on a finding of this severity or higher (critical, high, medium or low), or on an access change that cannot be reviewed.
    required: false
    default: ""
  allow-unknown:
    description: With `fail-on`, judge an access change that cannot be reviewed by its severity alone.
    required: false
    default: "false"
  policy:
    description: With `plans`, a policy file.
    required: false
    default: ""
  configuration:
    description: With `plans`, the configuration directory, if the plans are elsewhere.
    required: false
    default: ""
  sarif:
    description: With `plans`, a file to write SARIF to.
    required: false
    default: ""

  api:
    description: The address of the API (output ApiUrl of the control plane's stack). Required without `plans`.
    required: false
    default: ""
  workspace:
    description: The workspace of `folder`, by id or name. Without it, the action plans each workspace that the change touches, as plangate.yaml assigns them.
    required: false
    default: ""
  folder:
    description: The folder with the configuration. Without a workspace, the folder with the repository. With `plans`, the directory that paths are relative to.
    required: false
    default: "."
  role:
    description: ARN of the IAM role that trusts this repository's identity tokens. A principal document maps it to a bot. Required without `plans`.
    required: false
    default: ""
  region:
    description: The region of the control plane. Required without `plans`.
    required: false
    default: ""
  mode:
    description: plan-only (the run can never be applied) or applicable (the run waits for a person's decision, and the job ends meanwhile). Only with a workspace.
    required: false
    default: plan-only
  on-behalf-of:
    description: The person behind the change, by the name in the principal document. This person cannot approve the run. Required for applicable runs, unless the workspace's distinct_approver is false.
    required: false
    default: ""
  release:
    description: Address of the release from which plangate is installed, optionally followed by `#` and the SHA-256 of its SHA256SUMS. By default the release with this action's version, unless plangate is on PATH.
    required: false
    default: ""
  engine-version:
    description: The engine to install, like `opentofu 1.12.6`. By default that one, if the action installs plangate and finds no engine.
    required: false
    default: ""
  cli:
    description: Path of the plangate program. By default the one on PATH, or that of `release`.
    required: false
    default: plangate
  engine:
    description: Path of the engine that downloads remote modules. By default tofu or terraform on PATH.
    required: false
    default: ""
  module-env:
    description: Names of the job's variables that only the download of modules gets, such as `GH_TOKEN` for a git credential helper.
    required: false
    default: ""
  comment:
    description: Whether to write the projection as a comment on the pull request, unless plangate does it. It replaces the previous comment.
    required: false
    default: "true"
  token:
    description: Token for the comment. It needs the permission `pull-requests` as `write`.
    required: false
    default: ${{ github.token }}
  comment-author:
    description: Login that the token belongs to. Only comments of this login are replaced.
    required: false
    default: github-actions[bot]

  reassemble:
    description: Whether to search for variants that avoid the findings of a plan. Workspaces decide whether they are suggested in a comment.
    required: false
    default: "false"
  plan-json:
    description: A folder that gets the masked plan of each workspace as NAME.json, in the engines' form, for scanners and cost tools (docs/guides/scanners.md).
    required: false
    default: ""

outputs:
  run:
    description: The run's id. Empty without a workspace.
    value: ${{ steps.propose.outputs.run }}
  status:
    description: The run's status, such as planned, no_changes, awaiting_approval, queued or failed. Of several runs, that of the first one without a plan.
    value: ${{ steps.propose.outputs.status }}
  runs:
    description: Without a workspace, the run and the status of each workspace that the change touches, as JSON with the names as keys.
    value: ${{ steps.propose.outputs.runs }}

runs:
  using: composite
  steps:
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
      PLANGATE_ENGINE_VERSION: ${{ inputs.engine-version }}
      PLANGATE_ACTION_REPOSITORY: ${{ github.action_repository }}
    run: |
      if [ -n "$PLANGATE_PLANS" ]; then script="$GITHUB_ACTION_PATH/ci/review.py"; else script="$GITHUB_ACTION_PATH/ci/propose.py"; fi
      python3 "$GITHUB_ACTION_PATH/ci/install.py" python3 "$script"

branding:
  icon: lock
  color: green
