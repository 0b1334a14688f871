#!/usr/bin/env bash
# Plans and applies one workspace manually, using its break-glass IAM role. It uses no function, state machine or API of plangate.
# `plangate break-glass print` printed this script. docs/operate/break-glass.md describes when to use it and who is allowed to.
#
# Read it, then run it in a terminal with `bash THIS-FILE`. It asks before it plans and before it applies. It needs bash, the AWS
# CLI, the command `plangate`, the workspace's exact OpenTofu or Terraform version, and your own AWS credentials (for example AWS_PROFILE).
#
# If plangate still works, freeze the workspace first, so that plangate applies nothing at the same time:
#   plangate freeze WORKSPACE --reason 'by hand: ...'
set -euo pipefail
umask 077

@names@

step() { printf '\n== %s\n' "$1" >&2; }
stop() { printf 'stopped: %s\n' "$1" >&2; exit 1; }
export AWS_REGION="$region" AWS_DEFAULT_REGION="$region" AWS_PAGER=''

step "1. Assume $role for $workspace${name:+ ($name)}"
# Only people in the trust policy of the role can assume it, with a second factor. The session lasts one hour.
if [ -z "$session" ]; then session="by-hand-$(id -un | LC_ALL=C tr -cd 'A-Za-z0-9_.-' | cut -c 1-48)"; fi
factor=()
if [ "$second_factor" = code ]; then
  if [ -z "$mfa" ]; then read -r -p 'Serial number (ARN) of your MFA device: ' mfa; fi
  read -r -s -p 'Code of the device: ' code
  printf '\n' >&2
  factor=(--serial-number "$mfa" --token-code "$code")
fi
given=$(aws sts assume-role --role-arn "$role" --role-session-name "$session" --duration-seconds 3600 \
  ${factor[@]+"${factor[@]}"} --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]' --output text)
IFS=$'\t' read -r AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN <<< "$given"
export AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN
unset AWS_PROFILE AWS_DEFAULT_PROFILE given code

step "2. Download the work order of the run's apply"
# An apply order names everything that a run needs: bundle, engine, state, key and the parameters with secrets. It is written
# once and cannot be deleted. Orders are sorted by their time and not by run id, because an urgent run is applied before older ones.
work=$(mktemp -d "${TMPDIR:-/tmp}/plangate-by-hand.XXXXXXXX")
tidy() {
  if [ -e "$work/run/planned/errored.tfstate" ] && [ "${ended:-0}" != 1 ]; then
    # The engine crashed and saved a part of the state.
    printf '\nOpenTofu/Terraform crashed. %s is only a part of the state: never push it. Use it to find the resources that were created.\n' "$work/run/planned/errored.tfstate" >&2
    return
  fi
  if [ -e "$work/run/planned/errored.tfstate" ]; then
    printf '\nOpenTofu/Terraform could not save the state. It is in %s and contains secrets: keep this file.\n' "$work/run/planned/errored.tfstate" >&2
    printf 'When the bucket is available again: cd %q && TF_DATA_DIR=%q' "$work/run/planned" "$work/run/data" >&2
    printf ' %q' ${identity[@]+"${identity[@]}"} "$engine" state push errored.tfstate >&2
    printf '\n' >&2
    return
  fi
  if [ ! -d "$work/run/source" ]; then rm -rf "$work"; return; fi
  # Delete the files with secrets. Keep the configuration, because it has the only copy of your changes.
  rm -rf "$work/run/data" "$work/secrets.json" "$work"/*.tfvars.json "$work"/plan.* "$work"/aws-* "$work"/token-*
  printf '\nThe configuration is in %s; delete it after your change is in the repository.\n' "$work/run/source" >&2
}
trap tidy EXIT
if [ -z "$run" ]; then
  orders=$(aws s3api list-objects-v2 --bucket "$exchange" --prefix "orders/$workspace/" --query 'Contents[].[LastModified,Key]' --output text)
  orders=$(printf '%s\n' "$orders" | { grep '/apply\.json$' || true; } | LC_ALL=C sort -r | cut -f 2)
  # The current configuration is that of the newest apply that succeeded, was not partial, and did more than refresh. Without one, the newest order counts.
  place=
  for order in $orders; do
    if ! aws s3api get-object --bucket "$exchange" --key "$order" "$work/order.json" > /dev/null; then
      place=${place:-$order}
      continue
    fi
    # A run that removes the lock of the state has no configuration.
    if grep -q '"options": *{ *"unlock":' "$work/order.json"; then continue; fi
    place=${place:-$order}
    if aws s3api get-object --bucket "$exchange" --key "receipts/${order#orders/}" "$work/receipt.json" > /dev/null 2>&1 &&
      ! grep -q '"failure":' "$work/receipt.json" &&
      ! grep -Eq '"refresh_only": *true|"options": *[{] *("replace": *\[.*\], *)?"(target|exclude)":' "$work/order.json"; then
      [ "$order" = "$place" ] || printf 'Skipping a later apply that failed, reported no result, was partial, or only refreshed: %s. To start from that run, print the script again with --run.\n' "$place" >&2
      place=$order
      break
    fi
  done
  [ -n "$place" ] || stop "$workspace has never been applied by plangate, so there is no configuration to start from. After migrating a state, record one with: plangate propose --again RUN --make-current"
else
  place="orders/$workspace/$run/apply.json"
fi
aws s3api get-object --bucket "$exchange" --key "$place" "$work/order.json" > /dev/null
field() { plangate break-glass read "$work/order.json" "$1" --workspace "$workspace"; }
field summary >&2

# The providers get the profiles of an apply. For a role of infra/estate.yaml, they get the break-glass role beside it. The state stays with
# the role above.
identity=()
profiles=$(field aws-profiles)
if [ -n "$profiles" ]; then
  while IFS=$'\t' read -r profile assumed; do
    keys=("$AWS_ACCESS_KEY_ID" "$AWS_SECRET_ACCESS_KEY" "$AWS_SESSION_TOKEN")
    if [ -n "$assumed" ]; then
      printf 'The profile %s gets the role %s.\n' "$profile" "$assumed" >&2
      given=$(aws sts assume-role --role-arn "$assumed" --role-session-name "$session" --external-id "$workspace" --duration-seconds 3600 \
        --query 'Credentials.[AccessKeyId,SecretAccessKey,SessionToken]' --output text) || stop "$role cannot assume $assumed.
A role of your own has to trust it (docs/guides/credentials.md). Until it does, use your own access to that account.
See docs/operate/accounts.md"
      IFS=$'\t' read -r -a keys <<< "$given"
    fi
    printf '[%s]\naws_access_key_id = %s\naws_secret_access_key = %s\naws_session_token = %s\n' "$profile" "${keys[@]}" >> "$work/aws-credentials"
  done <<< "$profiles"
  printf '[default]\nregion = %s\n' "$region" > "$work/aws-config"
  identity=(env -u AWS_ACCESS_KEY_ID -u AWS_SECRET_ACCESS_KEY -u AWS_SESSION_TOKEN
    "AWS_SHARED_CREDENTIALS_FILE=$work/aws-credentials" "AWS_CONFIG_FILE=$work/aws-config")
  unset given keys
fi

# They also get the environment of an apply. The subject of an identity token is the role above. Only the engine gets these variables, and
# no value is an argument of a program.
environment=()
give_value() { environment+=("$1=$2"); }
give_parameter() {
  local value
  # The dot keeps the last line end of a key file, and tells a missing parameter from an empty answer.
  value=$(aws ssm get-parameters --names "$2" --with-decryption --query "join('', [Parameters[0].Value, '.'])" --output text 2> /dev/null) ||
    stop "the parameter $2 does not exist, or $role is not allowed to read it"
  value=${value%.}
  case ${value%$'\n'} in *$'\n'*) ;; *) value=${value%$'\n'}; value=${value%$'\r'} ;; esac
  give_value "$1" "$value"
}
token() { aws sts get-web-identity-token --audience "$1" --signing-algorithm RS256 --duration-seconds 3000 --query WebIdentityToken --output text; }
give_token() {
  local value
  value=$(token "$2") || stop "$role cannot get an identity token for $2"
  give_value "$1" "$value"
}
give_token_file() {
  give_token "$@"
  local last=$((${#environment[@]} - 1))
  printf '%s' "${environment[last]#*=}" > "$work/token-$1"
  environment[last]="$1=$work/token-$1"
}
commands=$(field environment)
eval "$commands"
run_engine() (
  # Packages keep the modes of their files. The folder above stays closed to others.
  umask 022
  for variable in ${environment[@]+"${environment[@]}"}; do export "${variable?}"; done
  ${identity[@]+"${identity[@]}"} "$engine" "$@"
)

step "3. Download, verify and unpack the run's configuration bundle"
place=$(field bundle)
aws s3api get-object --bucket "$exchange" --key "$place" "$work/bundle.tar.zst" > /dev/null ||
  stop "the bundle cannot be read. If it was purged, print the script again with --run and a run that has another bundle"
# Creates run/source with an override file that sets the backend, run/planned as a link to the folder to plan, and run/data with
# the list of the modules in the bundle.
plangate break-glass unpack "$work/bundle.tar.zst" "$work/run" --order "$work/order.json" --workspace "$workspace"
cd -P "$work/run/planned"

step "4. Find OpenTofu or Terraform"
# Another version may write a state that the pinned version cannot read. Set PLANGATE_ENGINE if the engine is not on PATH.
IFS=$'\t' read -r engine wanted <<< "$(field engine)"
engine=${PLANGATE_ENGINE:-$engine}
command -v "$engine" > /dev/null || stop "$engine was not found: install $wanted, or set PLANGATE_ENGINE"
# Unset all TF_ variables of your environment, except those that locate providers.
while IFS= read -r variable; do
  case $variable in TF_CLI_CONFIG_FILE | TF_PLUGIN_CACHE_DIR) ;; TF_*) unset "$variable" ;; esac
done < <(compgen -e)
export TF_DATA_DIR="$work/run/data" CHECKPOINT_DISABLE=1
selected=$(field engine-workspace)
[ -z "$selected" ] || export TF_WORKSPACE="$selected"
IFS= read -r found < <("$engine" version) || true
[ "$found" = "$wanted" ] || stop "$engine is $found, but the workspace needs $wanted"

step "5. Read the secrets"
# They go from Parameter Store into a file that only you can read. No value is an argument of a program.
secrets=$(field secrets)
variables=()
# The values that the workspace fixes come first, because its secrets win.
files=$(field var-files)
[ -z "$files" ] || while IFS= read -r file; do variables+=(-var-file="$file"); done <<< "$files"
fixed=$(field variables)
if [ -n "$fixed" ]; then
  printf '%s\n' "$fixed" > "$work/workspace.tfvars.json"
  variables+=(-var-file="$work/workspace.tfvars.json")
fi
if [ -n "$secrets" ]; then
  {
    before='{'
    while IFS=$'\t' read -r variable parameter; do
      value=$(aws ssm get-parameters --names "$parameter" --with-decryption --query 'Parameters[0].Value' --output json)
      [ "$value" != null ] || stop "the parameter $parameter does not exist"
      printf '%s"%s":%s' "$before" "$variable" "$value"
      before=','
    done <<< "$secrets"
    printf '}\n'
    unset value
  } > "$work/secrets.json"
  plangate break-glass secrets "$work/secrets.json" "$work/run" > "$work/secrets.tfvars.json"
  variables+=(-var-file="$work/secrets.tfvars.json")
fi
# OpenTofu needs the variables before the plan too, and so does Terraform since 1.15.
early=(${variables[@]+"${variables[@]}"})
case $wanted in 'Terraform v1.'[0-9].* | 'Terraform v1.1'[0-4].*) early=() ;; esac

step "6. Initialize with the same S3 backend and state lock as the runner"
settings=$(field backend)
backend=()
while IFS= read -r setting; do backend+=("-backend-config=$setting"); done <<< "$settings"
# `init` may drop unused entries of the lock file, but no provider may run that the bundle does not pin.
providers() { sed -n 's/^ *provider *"\([^"]*\)".*/\1/p' .terraform.lock.hcl 2> /dev/null || true; }
pinned=$(providers)
run_engine init -input=false -get=false "${backend[@]}" ${early[@]+"${early[@]}"}
added=$(providers | grep -vxF "$pinned" || true)
[ -z "$added" ] || stop "the bundle's lock file is missing $added: print the script again with --run and an earlier run that has it"
IFS=$'\t' read -r bucket key <<< "$(field state)"
version() { aws s3api head-object --bucket "$bucket" --key "$key" --query VersionId --output text 2> /dev/null || printf 'none\n'; }
before=$(version)

step "7. Change the configuration, then plan"
printf 'The configuration is in %s. Edit it there from another terminal.\n' "$PWD" >&2
read -r -p 'Press Enter to plan. '
# The engine's own output can contain secrets that providers copy, and control characters for the terminal. The projection has
# neither. Errors of the engine are shown unchanged.
changes=0
run_engine plan -no-color -input=false -lock-timeout=60s -detailed-exitcode ${variables[@]+"${variables[@]}"} \
  -out="$work/plan.tfplan" > "$work/plan.log" || changes=$?
case $changes in
  0) printf '\nThe plan has no changes.\n' >&2; exit 0 ;;
  2) ;;
  *) stop "the plan failed" ;;
esac
run_engine show -json ${early[@]+"${early[@]}"} "$work/plan.tfplan" > "$work/plan.json"
plangate project --order "$work/order.json" --configuration . "$work/plan.json"

step "8. Apply exactly this plan"
read -r -p "Type $workspace to apply the plan above: " answer
[ "$answer" = "$workspace" ] || stop "nothing was applied"
# A plan does not contain ephemeral variables, and OpenTofu needs its encryption variables again. Older engines refuse variables here.
again=(${variables[@]+"${variables[@]}"})
case $wanted in *' v1.'[0-9].* | 'OpenTofu v1.10.'*) again=() ;; esac
# The outputs at the end are not shown, because they can contain secrets. They are in the state.
ended=0
run_engine apply -no-color -input=false -lock-timeout=60s ${again[@]+"${again[@]}"} "$work/plan.tfplan" | sed '/^Outputs:$/,$d' || ended=$?

step "9. Afterwards"
cat >&2 << END
The state was version $before of s3://$bucket/$key, and is version $(version).
- Commit your change to the repository; otherwise the next run reverts it.
- Report to the workspace's owner: your name, the time, the reason and these two versions.
- When plangate works again, make a plan-only run. It records that the state changed outside plangate. If the workspace is
  quarantined:  plangate workspace acknowledge $workspace --run RUN --note TEXT
- Lift the freeze:  plangate unfreeze $workspace --reason TEXT
- CloudTrail shows each use of the role, with user and time:
    aws cloudtrail lookup-events --region $region --lookup-attributes AttributeKey=EventName,AttributeValue=AssumeRole \\
      --query "Events[?contains(CloudTrailEvent, '$role')].[EventTime,Username,EventId]" --output table
END
[ "$ended" = 0 ] || stop "the apply failed with exit code $ended: check the infrastructure, then plan again"
