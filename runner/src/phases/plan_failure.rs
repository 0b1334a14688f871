//! Says why `init` or `plan` has failed, and what to do. It has names, and nothing of the engine's text.

use plangate_base::display::list_some;
use plangate_base::outside_call::Denial;
use plangate_catalog::plan_needs;
use plangate_catalog::plan_needs::PlanNeed;
use plangate_plan::address::type_of_address;
use plangate_records::failure::{FailureCause, FailureReason};

use crate::engine::Ended;
use crate::error::RunnerError;
use crate::phase_context::PhaseContext;
use crate::phases::denied_data::{self, StoredReads};
use crate::phases::refresh::{self, RECIPE};

const REMOTE_STATE_DENIED: &str = "S3 denied access to the state that `terraform_remote_state` reads: list its workspace under `reads` \
    (docs/guides/layers.md), or read the value from Parameter Store. To allow reading the whole state,";
const REMOTE_STATE_UNMAPPED: &str = "a `terraform_remote_state` block matches no entry in the workspace's `reads` \
    (docs/guides/layers.md)";
const IDENTITY_MISSING: &str = "the configuration uses an AWS profile or role that the workspace does not have: map it in the \
    workspace's `aws_roles`, or for a `terraform_remote_state` in `reads` (docs/guides/credentials.md)";
const PROVIDER_DENIED: &str = "if plans should be able to make this call, add an IAM policy that allows it to the parameter \
    PlanPolicyArns (docs/guides/permissions.md#give-plans-more-permissions)";
const INSTANCES_UNKNOWN: &str = "a `count` or `for_each` is known only after an apply: first propose what it depends on, alone or with \
    `--target` (docs/guides/partial-plans.md)";

pub(super) const PERMISSIONS: &str = "docs/guides/permissions.md#give-plans-more-permissions";

const MAX_NAMED_BLOCKS: usize = 3;

/// The failure of `init`.
pub(super) fn of_init(context: &mut PhaseContext<'_>, ended: &Ended) -> RunnerError {
    if ended.missing.cause == Some(FailureCause::StateChecksum) {
        let item = context.order.planned_state().lock_item();
        let detail = format!("the lock table's checksum does not match the state: it is in the item `{item}-md5`");
        return RunnerError::failed(FailureReason::InitFailed, detail).caused_by(Some(FailureCause::StateChecksum));
    }
    let mut detail = format!("`init` ended with {}", ended.describe());
    let mut cause = ended.cause();
    if let Some(required) = &ended.missing.engine {
        let engine = &context.order.engine;
        detail += &format!(
            "; the workspace has {} {}, but the files require {required}",
            engine.name.product(),
            engine.version
        );
        cause = Some(FailureCause::EngineExcluded);
    }
    if let Some(action) = &ended.denied_action {
        detail += &format!("; AWS denied {action} ({PERMISSIONS})");
    }
    let error = RunnerError::failed_in(ended.error_file(), FailureReason::InitFailed, detail);
    error.caused_by(cause).with_denials(context.log.take_denials())
}

/// The failure of `plan`. `unrefreshed` are the blocks in the state whose refresh has failed.
pub(super) fn of_plan(
    context: &mut PhaseContext<'_>,
    ended: &Ended,
    unrefreshed: &[&str],
    stored: &StoredReads,
) -> RunnerError {
    let denials = stored.name_resources(&ended.missing, context.log.take_denials());
    let mut parts = vec![format!("`plan` ended with {}", ended.describe())];
    let cause = ended.cause().or((!unrefreshed.is_empty()).then_some(FailureCause::RefreshFailed));
    parts.extend(name_blocks(context, unrefreshed));
    if cause == Some(FailureCause::ProviderRemoved) {
        let block = ended.missing.provider.as_deref().map(|block| format!("`{}`", context.log.masker().mask(block)));
        let block = block.as_deref().unwrap_or("a provider block that is gone");
        parts = vec![format!("Provider configuration not present: the state still has resources of {block}")];
    }
    parts.extend(hint(context, ended, unrefreshed, &denials));

    if !unrefreshed.is_empty() && !refresh::suits(&context.order.options) {
        parts.push("with `--destroy`, `--replace` or `--refresh-only`, no plan can go without a refresh".to_owned());
    }

    if !unrefreshed.is_empty() && cause != Some(FailureCause::RefreshFailed) {
        parts.push(format!("if it is gone for good, see {RECIPE}"));
    }
    let error = RunnerError::failed_in(ended.error_file(), FailureReason::PlanErrored, parts.join("; "));
    error.caused_by(cause).with_denials(denials)
}

/// Adds to the failure of a plan that ran out of time which refreshes it was waiting for.
pub(super) fn with_open_refreshes(context: &PhaseContext<'_>, mut error: RunnerError, open: &[&str]) -> RunnerError {
    if let (RunnerError::Failed { reason: FailureReason::PlanTimedOut, detail, .. }, Some(blocks)) =
        (&mut error, name_blocks(context, open))
    {
        *detail += &format!("; {blocks} in time; if it is gone for good, see {RECIPE}");
    }
    error
}

fn name_blocks(context: &PhaseContext<'_>, blocks: &[&str]) -> Option<String> {
    let names = blocks.iter().map(|block| format!("`{:.100}`", context.log.masker().mask(block)));
    (!blocks.is_empty()).then(|| format!("cannot refresh {}", list_some(names, MAX_NAMED_BLOCKS)))
}

fn hint(context: &PhaseContext<'_>, ended: &Ended, unrefreshed: &[&str], denials: &[Denial]) -> Option<String> {
    // S3 also passes on a denial of the state's key, against which no entry helps.
    if ended.remote_state_denied && !denials.iter().any(|denial| denial.action.starts_with("kms:")) {
        let named =
            denials.iter().filter(|denial| denial.action == "s3:GetObject").find_map(|denial| denial.resource.as_ref());
        let state = named.map_or_else(|| "its ARN".to_owned(), |arn| format!("`{arn}`"));
        Some(format!(
            "{REMOTE_STATE_DENIED} add {state} to `plan_reads`, or for a sealed state set the parameter StateReaderArns"
        ))
    } else if ended.missing.state && !context.order.sources.is_empty() {
        Some(REMOTE_STATE_UNMAPPED.to_owned())
    } else if ended.missing.identity {
        Some(IDENTITY_MISSING.to_owned())
    } else if let Some(advice) = denied_data::advice(denials) {
        Some(advice)
    } else if ended.provider_denied {
        let action = ended.denied_action.as_deref().unwrap_or("a request");
        let remedy = need_of_action(ended, unrefreshed, action)
            .map_or_else(|| PROVIDER_DENIED.to_owned(), |need| need.advice_on(None));
        // The secrets of the state are known only now.
        Some(format!("AWS denied {}: {remedy}", context.log.masker().mask(action)))
    } else if ended.missing.instances {
        Some(INSTANCES_UNKNOWN.to_owned())
    } else {
        let mut needs = needs_of_failed(ended, unrefreshed).into_iter();
        needs
            .find(|need| need.explains.iter().any(|sign| ended.missing.signs.contains(sign)))
            .map(|need| need.advice.clone())
    }
}

fn need_of_action(ended: &Ended, unrefreshed: &[&str], action: &str) -> Option<&'static PlanNeed> {
    needs_of_failed(ended, unrefreshed).into_iter().find(|need| need.action.as_deref() == Some(action))
}

/// The needs of the types that the errors or the failed refreshes name.
fn needs_of_failed(ended: &Ended, unrefreshed: &[&str]) -> Vec<&'static PlanNeed> {
    let kinds = unrefreshed.iter().filter_map(|block| type_of_address(block));
    let kinds = kinds.chain(ended.missing.kinds.iter().map(String::as_str));
    kinds
        .flat_map(|kind| {
            ["provider", "resource", "data"].into_iter().flat_map(move |block| plan_needs().of_block(block, kind))
        })
        .collect()
}
