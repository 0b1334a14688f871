# Plans the change of each merge request with plangate (docs/guides/ci.md). Include this file and extend the job:
#
#   plangate:
#     extends: .plangate
#     stage: ...    # the last one of your pipeline, so that no job waits for it
#     variables: {PLANGATE_API: ..., PLANGATE_ROLE: ..., PLANGATE_REGION: ..., GIT_DEPTH: "0"}
#
# Of your defaults, the job takes only `image` and `tags`. Without PLANGATE_REGION, plangate's region is AWS_REGION.
# plangate.yaml assigns the directories of the repository to workspaces. To plan one directory, set PLANGATE_WORKSPACE and PLANGATE_FOLDER instead.
# With PLANGATE_RELEASE, the URL of a release, the job installs plangate, and OpenTofu or Terraform (PLANGATE_ENGINE_VERSION).
# Its image needs python3, git, curl and gpgv.
# Without it, the image needs python3 and plangate, and PLANGATE_SCRIPT is the path of ci/propose.py. PLANGATE_COMMENT_TOKEN is a project access token
# with the scope `api`, because a job's own token cannot write comments. Store it as a masked and hidden variable that is not protected, or set
# PLANGATE_COMMENT to "false". Authors of merge requests can read the token, so give it the lowest role that can comment.
# PLANGATE_MODULE_ENV lists variables that are passed only to the download of modules, such as CI_JOB_TOKEN for a git credential helper.
# PLANGATE_PLAN_JSON is a directory to write each workspace's redacted plan to, for scanners (docs/guides/scanners.md).
.plangate:
  needs: []
  inherit: {default: [image, tags]}
  id_tokens:
    PLANGATE_ID_TOKEN:
      aud: sts.amazonaws.com
  variables:
    PLANGATE_FOLDER: "."
    PLANGATE_MODE: plan-only
    PLANGATE_COMMENT: "true"
    PLANGATE_SCRIPT: ci/propose.py
  script:
  - |
    export AWS_REGION="${PLANGATE_REGION:-${AWS_REGION:-}}"
    if [ -z "${PLANGATE_RELEASE:-}" ]; then
      python3 "$PLANGATE_SCRIPT"
    else
      scripts=$(mktemp -d)
      for file in SHA256SUMS install.py propose.py; do curl -fsSL -o "$scripts/$file" "${PLANGATE_RELEASE%%#*}/$file" || exit 1; done
      case "$PLANGATE_RELEASE" in *"#"*) echo "${PLANGATE_RELEASE#*#}  $scripts/SHA256SUMS" | sha256sum -c || exit 1 ;; esac
      (cd "$scripts" && grep '\.py$' SHA256SUMS | sha256sum -c) || exit 1
      python3 "$scripts/install.py" python3 "$scripts/propose.py"
    fi
  artifacts:
    reports:
      dotenv: plangate.env
  rules:
  - if: $CI_PIPELINE_SOURCE == "merge_request_event"
