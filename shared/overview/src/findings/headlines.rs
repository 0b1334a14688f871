//! What a finding says if the plan has no sentence for it.

use plangate_base::display::{capital, inert};
use plangate_findings::{CORRECTION_PREFIX, FindingRecord, Reason, Severity, UNKNOWN_STATE_ORIGIN, code};
use plangate_guardrails::default_region;
use plangate_plan::actions::Actions;

use super::model::{Finding, Judged};
use crate::places::attribute_place;

pub(super) fn from_record(record: &FindingRecord, judged: &Judged<'_>) -> Finding {
    let mut finding = Finding::new(Severity::from_record(record), inert(&record.reason));
    finding.reasons.push(inert(&record.reason));
    finding.resources.extend(match (&record.address, &record.path) {
        (Some(address), path) => Some(attribute_place(address, path.as_deref().unwrap_or_default())),
        (None, path) => path.as_deref().map(inert),
    });
    // A newer release knows more reasons.
    let Some(reason) = Reason::of_code(&record.reason) else { return finding };

    headline(reason).clone_into(&mut finding.headline);
    finding.remedy = remedy(reason).map(str::to_owned);
    finding.settings.extend(reason.setting());

    if let Some((setting, headline)) = exceeded_limit(reason, judged) {
        finding.headline = headline;
        finding.settings = vec![setting];
    } else if let Some(headline) = specific_headline(reason, record) {
        finding.headline = headline;
        finding.resources.clear();
    } else if let (Reason::CustomRuleDenied, Some(rule)) = (reason, &record.path) {
        finding.headline = format!("Custom rule {} requires manual approval", code(rule));
        finding.resources = Vec::from_iter(record.address.as_deref().map(inert));
    } else if reason.is_broken_condition() {
        finding.details.extend(finding.resources.drain(..).map(|cause| format!("Cause: {cause}")));
    }
    finding
}

/// Joins the two findings of a run without changes on a state that plangate did not write. Together they have one meaning.
pub(super) fn join_verification(findings: &mut Vec<Finding>, records: &[FindingRecord]) {
    let outside = Reason::StateWrittenOutside.code();
    let position = |findings: &[Finding], code| findings.iter().position(|finding| finding.reasons == [code]);
    let is_migrated =
        records.iter().any(|record| record.reason == outside && record.path.as_deref() == Some(UNKNOWN_STATE_ORIGIN));
    let made_current = position(findings, Reason::MadeCurrent.code());

    if let Some((state, made_current)) = position(findings, outside).zip(made_current).filter(|_| is_migrated) {
        if let Some(finding) = findings.get_mut(state) {
            "No resource changes. A person must confirm the first run on a migrated or repaired state"
                .clone_into(&mut finding.headline);
            finding.reasons.push(Reason::MadeCurrent.code().to_owned());
        }
        findings.remove(made_current);
    }
}

/// The path of these findings names a change, a version or a cause.
fn specific_headline(reason: Reason, record: &FindingRecord) -> Option<String> {
    let path = inert(record.path.as_ref()?);

    match (reason, path.strip_prefix(CORRECTION_PREFIX)) {
        (Reason::StoppedChange, Some(stopped)) => {
            Some(format!("This corrects {stopped}. The values of that stopped change are not applied again"))
        }
        (Reason::StoppedChange, None) => Some(format!("This may bring back {path}")),
        // Real drift has an address. Without one, the code stands in for another that the record format lacks.
        (Reason::WorkspacePaused | Reason::EngineChanged | Reason::DriftPresent, _) if record.address.is_none() => {
            Some(capital(&path))
        }
        (Reason::Rollback, _) => Some(format!("This is a rollback, which can undo {path}")),
        (Reason::StateWrittenOutside, _) if path == UNKNOWN_STATE_ORIGIN => Some(
            "plangate has applied no full plan since the state was migrated, or since an apply whose result is unknown"
                .to_owned(),
        ),
        (Reason::ProviderChanged, _) => {
            let region = path.strip_prefix(default_region::PATH_PREFIX)?;
            let provider = code(record.address.as_ref()?.strip_prefix("provider.")?);
            Some(format!(
                "New resources go to the default region {region}, but provider {provider} has all its other resources elsewhere. Set the provider's `region`"
            ))
        }
        (Reason::ProviderVersionUnlocked, _) => {
            let provider = capital(&inert(record.address.as_ref()?).replacen('.', " ", 1));
            Some(format!("{provider} {} is not pinned", path.split(',').next()?))
        }
        _ => None,
    }
}

/// Returns the setting of the first exceeded limit, and a headline with the numbers.
fn exceeded_limit(reason: Reason, judged: &Judged<'_>) -> Option<(&'static str, String)> {
    let limits = judged.limits?;
    let candidates = match reason {
        Reason::ProjectionOverBudget => {
            vec![(reason.setting()?, "The plan's size in bytes", judged.bytes?, Some(limits.projection_budget_bytes))]
        }
        Reason::ChangeCountExceeded => {
            let plan = judged.change?;
            let max = limits.max_changes;
            let total =
                plan.resources.iter().filter(|one| !matches!(one.actions, Actions::NoOp | Actions::Open)).count();
            vec![
                ("max_changes.total", "The number of affected resources", total as u64, max.total),
                ("max_changes.create", "The number of new resources", plan.counts.create, max.create),
                ("max_changes.update", "The number of updates", plan.counts.update, max.update),
                ("max_changes.delete", "The number of deletions", plan.counts.delete, max.delete),
                ("max_changes.replace", "The number of replacements", plan.counts.replace, max.replace),
            ]
        }
        _ => return None,
    };

    candidates.into_iter().find_map(|(setting, what, count, max)| {
        let max = max.filter(|max| count > *max)?;
        Some((setting, format!("{what} ({count}) is over the auto-approval limit of {max}")))
    })
}

const fn headline(reason: Reason) -> &'static str {
    match reason {
        Reason::PlanUnparseable => "The plan JSON cannot be read, so nothing was checked",
        Reason::PlanFormatUnsupported => "The plan JSON has an unsupported format, so nothing was checked",
        Reason::PlanErrored => "Planning failed, so this plan is incomplete",
        Reason::PlanInconsistent => "The plan JSON contradicts the exit code of the plan command",
        Reason::PlanIncomplete => "This plan is incomplete, and another run has to follow",
        Reason::GuardrailError => "A rule could not be evaluated, so findings may be missing",
        Reason::ManagesGate => "This workspace manages plangate itself",
        Reason::TouchesGate => "A resource of plangate itself, or one with such a name, will change",
        Reason::PlanRoleGranted => "The plan role gains permissions, which every plan can use before it is reviewed",
        Reason::ProviderChanged => "A provider uses a different account, role or region than in the last apply",
        Reason::ProviderRoleUnconfirmed => "A provider assumes a role that is unknown, or new since the last apply",
        Reason::ProviderVersionUnlocked => "A provider version is not pinned",
        Reason::CredentialInPlainText => "A credential is written in plain text",
        Reason::PolicyPatternUseless => "A pattern in the policy matches no resource type",
        Reason::UnknownAction => "The plan has an action that plangate does not know",
        Reason::ProtectedDeleted => "A resource will be destroyed",
        Reason::ProtectedReplaced => "A resource will be replaced",
        Reason::ProtectedForgotten => "A resource will be removed from the state, but not destroyed",
        Reason::ProtectedChanged => "The policy requires manual approval for this change",
        Reason::ChangeCountExceeded => "The plan has too many changes to be auto-approved",
        Reason::ProjectionOverBudget => "The plan is too large to be auto-approved",
        Reason::TypeNotAllowed => "This resource type cannot be auto-approved",
        Reason::ProviderNotAllowed => "This provider cannot be auto-approved",
        Reason::OutputChanged => "An output will change",
        Reason::OutputRemoved => "An output that other workspaces can read will be removed",
        Reason::DriftPresent => "A resource was changed outside the configuration",
        Reason::MovedOrImported => "A resource will be moved or imported",
        Reason::ProgramExecution => "The configuration can run a program, whose effects the plan does not show",
        Reason::DestroyRequested => "Every resource of the workspace will be destroyed",
        Reason::Rollback => "This is a rollback, which can undo an applied change",
        Reason::StoppedChange => "This may bring back a stopped change",
        Reason::StateWrittenOutside => "The state was written outside plangate, and this run may undo that",
        Reason::UpstreamChanged => "An upstream workspace may no longer have this change",
        Reason::MergeOutdated => "The target branch has changed since this merge",
        Reason::CommitUnreviewed => "This run may contain commits that did not meet the pull request requirements",
        Reason::MergedByBot => "A bot opened and merged a pull request in this run",
        Reason::WorkspacePaused => "Auto-approval is paused in this workspace",
        Reason::MadeCurrent => "No resource changes, but drift checks and break-glass will use this configuration",
        Reason::EngineChanged => "The migrated state was written by another engine than this workspace uses",
        Reason::ReplacementRequested => "The proposer requested a replacement",
        Reason::RefreshOnly => "The state will accept changes that were made outside the configuration",
        Reason::PartialPlan => "This partial plan applies only a part of the configuration",
        Reason::UnlockRequested => "The state lock will be removed",
        Reason::CheckFailed => "A check of the configuration failed",
        Reason::AccessWidened => "Access may be widened",
        Reason::AccessNotUnderstood => "Access may change in a way that plangate cannot assess",
        Reason::SafeguardRemoved => "A safeguard will be removed or weakened",
        Reason::ServiceStopped => "A service will be stopped or interrupted",
        Reason::MonitoringReduced => "Monitoring will be reduced",
        Reason::SameObject => "Two resources manage the same object",
        Reason::ApplyMayFail => "The apply may fail halfway",
        Reason::CustomRuleDenied => "A custom rule requires manual approval",
        Reason::CustomRuleError => "The custom rules returned no result",
    }
}

const fn remedy(reason: Reason) -> Option<&'static str> {
    Some(match reason {
        Reason::ProviderVersionUnlocked => "Commit `.terraform.lock.hcl`",
        Reason::CredentialInPlainText => "Use the ARN or path of a secret, or a sensitive variable",
        Reason::PolicyPatternUseless => "Ask an administrator to correct the policy",
        Reason::EngineChanged => "Unless you mean to switch, correct the workspace's `engine` before you approve",
        Reason::OutputRemoved => "Change the workspaces that read it first",
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_noticed_outside_write_is_said_to_be_undone() {
        let headline = |cause: &str| {
            let reason = Reason::StateWrittenOutside.code().to_owned();
            let record = FindingRecord { reason, address: None, path: Some(cause.to_owned()) };
            from_record(&record, &Judged::default()).headline
        };

        assert!(headline("run-1 found a state that plangate did not write").contains("may undo"));
        assert!(headline(UNKNOWN_STATE_ORIGIN).contains("since the state was migrated"));
    }
}
