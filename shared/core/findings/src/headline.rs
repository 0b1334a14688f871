//! What a finding says, and how much it matters, if the plan has no sentence for it.

use plangate_base::display::{capital, inert};

use crate::detail::Detail;
use crate::finding::Finding;
use crate::finding_code::FindingCode;
use crate::severity::Severity;
use crate::text;
use crate::text::Text;

/// A finding in words. All text is safe to print, has names in backticks, and no final period.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Headline {
    pub severity: Severity,
    /// What will happen.
    pub text: Text,
    /// What has led to it.
    pub cause: Option<String>,
    /// What to do about it.
    pub remedy: Option<&'static str>,
    /// Whether the words contain the finding's address, so that it need not be shown beside them.
    pub names_address: bool,
    /// The same for the finding's detail.
    pub names_detail: bool,
}

impl Headline {
    /// Describes a finding.
    pub fn new(finding: &Finding) -> Self {
        let general = from_reason(finding.reason);
        from_detail(finding, general.clone()).unwrap_or(general)
    }

    const fn with_remedy(mut self, remedy: &'static str) -> Self {
        self.remedy = Some(remedy);
        self
    }

    fn saying(self, text: impl Into<Text>) -> Self {
        Self { text: text.into(), names_detail: true, ..self }
    }
}

/// Begins the sentence about an object with users in `count` other workspaces.
pub fn other_workspaces_use(count: usize) -> String {
    if count == 1 { "1 other workspace still uses".to_owned() } else { format!("{count} other workspaces still use") }
}

/// Returns `None` if the detail only says where the finding is.
fn from_detail(finding: &Finding, general: Headline) -> Option<Headline> {
    let provider = || finding.address.as_ref()?.strip_prefix("provider.");

    Some(match (finding.reason, finding.detail.as_ref()?) {
        (_, Detail::Rule(id)) => {
            general.saying(text!("Custom rule {id} requires manual approval", id = Text::name(id)))
        }
        (_, Detail::UnusableRule(why)) => {
            Headline { cause: Some(inert(why)), ..general.saying("A custom rule cannot check this plan") }
        }
        (_, Detail::CostIncrease(amounts)) => general.saying(format!("The monthly cost changes by {}", inert(amounts))),
        (_, Detail::OverBudget) => general
            .saying(text!("The policies and rules are too large to compare~, so findings may be missing"))
            .with_remedy("Split the change, or read all of it"),
        (_, Detail::NoPrices) => general
            .saying("The policy limits the cost, but there is no price file")
            .with_remedy("For `plangate review`, pass `--prices`. In an installation, run `plangate-install` again"),
        (_, Detail::Undoes(run)) => general.saying(format!("This is a rollback, which can undo {}", inert(run))),
        (_, Detail::MayUndo(run)) => Headline {
            cause: Some(
                "that run was applied without a pull request, and from no commit in this branch's history".to_owned(),
            ),
            ..general.saying(format!("This may undo {}", inert(run)))
        },
        (_, Detail::RepeatsStopped(change)) => {
            general.saying(text!("This may bring back {change}", change = inert(change)))
        }
        (_, Detail::RepeatsPartOfStopped(change)) => {
            general.saying(text!("This may bring back a part of {change}", change = inert(change)))
        }
        (_, Detail::CorrectsStopped(change)) => {
            let text = text!(
                "This corrects {change}~. The values of that stopped change are not applied again",
                change = inert(change)
            );
            Headline { severity: Severity::Low, ..general.saying(text) }
        }
        (_, Detail::UnchangedExec) => Headline {
            severity: Severity::Low,
            ..general.saying("A provider signs in with the same `exec` block as in the last apply")
        },
        (_, Detail::UnknownName) => Headline {
            severity: Severity::Medium,
            ..general.saying(text!("This may overwrite an existing object~, because a name is unknown or redacted"))
        },
        (_, Detail::WritesMetricOf(alarm)) => general.saying(text!(
            "This filter may write to the metric of {alarm}~, and so change when that fires",
            alarm = Text::name(alarm)
        )),
        (_, Detail::Moved | Detail::MovedFrom(_)) => {
            Headline { text: "A resource moves to another address".into(), ..general }
        }
        (_, Detail::Imported) => Headline { text: "A resource will be imported".into(), ..general },
        (_, Detail::UsedBy(users)) => general.saying(text!("It|Each is still used by {users}", users = inert(users))),
        (_, Detail::UsedElsewhere(count)) => general.saying(format!("{} it", other_workspaces_use(*count))),
        (_, Detail::UnknownStateOrigin) => {
            general.saying("This is plangate's first full apply here, or the first after an unknown result")
        }
        (_, detail @ Detail::UnknownHistory) => {
            Headline { cause: Some(detail.to_path().into_owned()), names_detail: true, ..general }
        }
        (_, Detail::OutsideOutputs(workspace)) => general.saying(text!(
            "The outputs of {workspace} come from a state that plangate did not write",
            workspace = Text::name(workspace)
        )),
        (_, Detail::OutputsOfOther(workspace)) => {
            let text = text!(
                "This also brings outputs of {workspace} that another pull request has changed",
                workspace = Text::name(workspace)
            );
            Headline { severity: Severity::Medium, ..general.saying(text) }
        }
        (_, Detail::DefaultRegion(region)) => {
            let text = text!(
                "New resources go to the default region {region}~, but provider {name} has all its other resources elsewhere~. Set the provider's `region`",
                region = inert(region),
                name = Text::name(provider()?)
            );
            Headline { names_address: true, ..general.saying(text) }
        }
        (_, Detail::TerragruntAccount(account)) => {
            let text = text!(
                "Provider {name} acts in the workspace's account~, but Terragrunt's `iam_role` is in account {account}",
                name = Text::name(provider()?),
                account = inert(account)
            );
            let remedy = "Set the workspace's `estate` to that account, or remove `iam_role`";
            Headline { names_address: true, ..general.saying(text).with_remedy(remedy) }
        }
        (_, Detail::UnpinnedVersion(change)) => {
            let text = format!("Provider {} {} is not pinned", inert(provider()?), inert(&change.version));
            Headline { names_address: true, ..general.saying(text) }
        }
        // Real drift has an address. Without one, the code stands in for another that the record format lacks.
        (
            FindingCode::WorkspacePaused | FindingCode::EngineChanged | FindingCode::DriftPresent,
            Detail::Cause(cause),
        ) if finding.address.is_none() => general.saying(capital(&inert(cause))),
        (reason, Detail::Cause(cause)) if reason.is_broken_condition() || reason == FindingCode::LocksChanged => {
            Headline { cause: Some(inert(cause)), names_detail: true, ..general }
        }
        _ => return None,
    })
}

#[rustfmt::skip]
fn from_reason(reason: FindingCode) -> Headline {
    let [critical, high, medium, low] = [Severity::Critical, Severity::High, Severity::Medium, Severity::Low].map(|severity| {
        move |template| Headline { severity, text: Text::from_template(template, &[]), cause: None, remedy: None, names_address: false, names_detail: false }
    });

    match reason {
        FindingCode::PlanUnparseable => high("The plan JSON cannot be read, so nothing was checked"),
        FindingCode::PlanFormatUnsupported => high("The plan JSON has an unsupported format, so nothing was checked"),
        FindingCode::PlanErrored => high("Planning failed, so this plan is incomplete"),
        FindingCode::PlanInconsistent => high("The plan JSON contradicts the exit code of the plan command"),
        FindingCode::PlanIncomplete => high("This plan is incomplete, and another run has to follow"),
        FindingCode::GuardrailError => high("A rule could not be evaluated, so findings may be missing"),
        FindingCode::ManagesGate => high("This workspace manages plangate itself"),
        FindingCode::TouchesGate => high("A resource of plangate itself, or one with such a name, will change"),
        FindingCode::PlanRoleGranted => critical("The plan role gains permissions, which every plan can use before it is reviewed"),
        FindingCode::ProviderChanged => high("A provider uses a different account, role or region than in the last apply"),
        FindingCode::ProviderRoleUnconfirmed => medium("A provider assumes a role that is unknown, or new since the last apply"),
        FindingCode::ProviderVersionUnlocked => low("A provider version is not pinned")
            .with_remedy("Commit `.terraform.lock.hcl`"),
        FindingCode::CredentialInPlainText => high("A credential is written in plain text")
            .with_remedy("Use the ARN or path of a secret, or a sensitive variable"),
        FindingCode::PolicyPatternUseless => low("A pattern in the policy matches no resource type")
            .with_remedy("Ask an administrator to correct the policy"),
        FindingCode::UnknownAction => high("The plan has an action that plangate does not know"),
        FindingCode::ProtectedDeleted => medium("A resource will be destroyed"),
        FindingCode::ProtectedReplaced => medium("A resource will be replaced"),
        FindingCode::ProtectedForgotten => medium("A resource will be removed from the state, but not destroyed"),
        FindingCode::ProtectedChanged => medium("The policy requires manual approval for this change"),
        FindingCode::ChangeCountExceeded => low("The number of changes is over the policy's threshold"),
        FindingCode::ProjectionOverBudget => low("The plan's size is over the policy's threshold"),
        FindingCode::CostExceeded => medium("The monthly cost rises by more than the policy's limit"),
        FindingCode::CostUnknown => medium("This is not priced, so it may exceed the policy's cost limit").with_remedy("Look up its price before you approve"),
        FindingCode::TypeNotAllowed => medium("This resource type is not among those that the policy expects"),
        FindingCode::ProviderNotAllowed => medium("This provider is not among those that the policy expects"),
        FindingCode::OutputChanged => medium("An output will change"),
        FindingCode::OutputRemoved => high("An output that other workspaces can read will be removed")
            .with_remedy("Change the workspaces that read it first"),
        FindingCode::DriftPresent => medium("A resource was changed outside the configuration"),
        FindingCode::MovedOrImported => medium("A resource will be moved or imported"),
        FindingCode::ProgramExecution => medium("The configuration can run a program, whose effects the plan does not show"),
        FindingCode::DestroyRequested => critical("Every resource of the workspace will be destroyed"),
        FindingCode::Rollback => high("This is a rollback, which can undo an applied change"),
        FindingCode::StoppedChange => high("This may bring back a stopped change"),
        FindingCode::StateWrittenOutside => medium("The state was written outside plangate, and this run may undo that"),
        FindingCode::UpstreamChanged => high("An upstream workspace may no longer have this change"),
        FindingCode::MergeOutdated => high("The target branch has changed since this merge"),
        FindingCode::CommitUnreviewed => medium("This run may contain commits that did not meet the pull request requirements"),
        FindingCode::MergedByBot => medium("A bot opened and merged a pull request in this run"),
        FindingCode::PullRequestBypassed => high("This run may contain files that nobody reviewed or merged"),
        FindingCode::WorkspacePaused => medium("Auto-approval is paused in this workspace"),
        FindingCode::MadeCurrent => medium("No resource changes. Drift checks and break-glass will use this configuration"),
        FindingCode::EngineChanged => medium("The migrated state was written by another engine than this workspace uses")
            .with_remedy("Unless you mean to switch, correct the workspace's `engine` before you approve"),
        FindingCode::LocksChanged => medium("The backend takes other state locks than the workspace")
            .with_remedy("Ask an administrator to run `plangate repo init DIRECTORY` and `plangate-install`"),
        FindingCode::StateMayExist => high("This creates everything, but the root module may have a state elsewhere")
            .with_remedy("It has no backend. If a pipeline adds one, migrate that state before you approve (docs/guides/start-empty.md)"),
        FindingCode::ReplacementRequested => medium("The proposer requested a replacement"),
        FindingCode::RefreshOnly => medium("The state will accept changes that were made outside the configuration"),
        FindingCode::RefreshSkipped => medium("Nothing was refreshed, because this plan only forgets what cannot be read")
            .with_remedy("Check that those objects are gone, or managed elsewhere"),
        FindingCode::ResourceNotFound => medium("The plan did not find a resource that the state has"),
        FindingCode::ReadDenied => high("The plan may not be allowed to read a part of a resource"),
        FindingCode::NextPlanFails => high("Plans cannot read a resource that this apply creates, so the next one will fail"),
        FindingCode::PartialPlan => medium("This partial plan applies only a part of the configuration"),
        FindingCode::UnlockRequested => high("The state lock will be removed"),
        FindingCode::CheckFailed => medium("A check of the configuration failed"),
        FindingCode::AccessWidened => medium("Access may be widened"),
        FindingCode::AccessNotUnderstood => medium("Access may change in a way that plangate cannot assess"),
        FindingCode::SafeguardRemoved => high("A safeguard will be removed or weakened"),
        FindingCode::ServiceStopped => high("A service will be stopped or interrupted"),
        FindingCode::MonitoringReduced => medium("Monitoring will be reduced"),
        FindingCode::AccessLost => high("Access will be lost or denied"),
        FindingCode::ServiceDisrupted => high("A service will be disrupted"),
        FindingCode::AccessMissing => medium("Something lacks the access that it needs"),
        FindingCode::AccessReduced => medium("Some access will be lost"),
        FindingCode::RulesConflict => high("Inline rules and separate rules will undo each other"),
        FindingCode::IndexRebuilt => high("An index will be deleted and built again"),
        FindingCode::FirewallWeakened => medium("A rule of a firewall will stop blocking"),
        FindingCode::MadePublic => medium("Something private will become public"),
        FindingCode::SettingInvalid => high("A setting cannot work"),
        FindingCode::ReferenceBroken => high("The change relies on an object that is missing or cannot be used"),
        FindingCode::SameObject => high("Two resources manage the same object"),
        FindingCode::ApplyMayFail => high("The apply may fail halfway"),
        FindingCode::CustomRuleDenied => medium("A custom rule requires manual approval"),
        FindingCode::CustomRuleError => medium("The custom rules returned no result"),
    }
}
