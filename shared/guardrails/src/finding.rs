//! Findings: why a run is not eligible for automatic approval. A finding has a stable reason, an address and a path, and
//! never a value.

use std::fmt;

use plangate_base::coded_enum;
use plangate_base::record_format::{Feature, RecordFormat};
use schemars::JsonSchema;

use crate::record::FindingRecord;

coded_enum! {
    /// A reason why a run is not eligible for automatic approval. The codes are stable, and they are part of the digest of
    /// the rule set, in this order.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.finding_reason")]
    pub enum Reason => Option<&'static str> {
        /// The plan document cannot be read.
        PlanUnparseable = "plan-unparseable" => None,
        /// The format of the plan document is not supported.
        PlanFormatUnsupported = "plan-format-unsupported" => None,
        /// The engine reports that planning failed.
        PlanErrored = "plan-errored" => None,
        /// The plan document and the exit code of the engine disagree.
        PlanInconsistent = "plan-inconsistent" => None,
        /// The engine reports that the plan does not cover everything.
        PlanIncomplete = "plan-incomplete" => None,
        /// A rule could not be evaluated.
        GuardrailError = "guardrail-error" => None,
        /// The workspace manages plangate itself.
        ManagesGate = "manages-gate" => None,
        /// The plan changes a resource of plangate or of a workspace, or one with such a name.
        TouchesGate = "touches-gate" => None,
        /// The plan role gets rights, which plans have before anybody reviews them. See
        /// docs/guides/findings.md#rights-for-the-plan-role.
        PlanRoleGranted = "plan-role-granted" => None,
        /// A provider has another account, role or region than in the last applied run, or its default region is not where its resources are.
        ProviderChanged = "provider-changed" => None,
        /// A provider has a role that is unknown, or that the last applied run has not recorded.
        ProviderRoleUnconfirmed = "provider-role-unconfirmed" => None,
        /// No committed lock file chose the version of a provider, and the last applied run has not recorded it.
        ProviderVersionUnlocked = "provider-version-unlocked" => None,
        /// A credential is written in plain text, so write the ARN or path of a secret instead, or use a sensitive variable. See
        /// docs/guides/masking.md#credentials-without-a-mark.
        CredentialInPlainText = "credential-in-plain-text" => None,
        /// The policy has a pattern that no resource type can match, so an administrator has to correct it.
        PolicyPatternUseless = "policy-pattern-useless" => None,
        /// The plan has an action that plangate does not know.
        UnknownAction = "unknown-action" => None,
        /// A protected resource would be destroyed.
        ProtectedDeleted = "protected-resource-deleted" => Some("protect"),
        /// A protected resource would be replaced.
        ProtectedReplaced = "protected-resource-replaced" => Some("protect"),
        /// A protected resource would leave the state.
        ProtectedForgotten = "protected-resource-forgotten" => Some("protect"),
        /// A resource that is protected from every change would change.
        ProtectedChanged = "protected-resource-changed" => Some("protect"),
        /// There are more changes than the policy allows.
        ChangeCountExceeded = "change-count-exceeded" => Some("max_changes"),
        /// The projection is larger than the budget of the policy.
        ProjectionOverBudget = "projection-over-budget" => Some("projection_budget_bytes"),
        /// The policy does not list the type of a changed resource.
        TypeNotAllowed = "type-not-allowed" => Some("allowed_types"),
        /// The policy does not list the provider, or the plan does not name one.
        ProviderNotAllowed = "provider-not-allowed" => Some("allowed_providers"),
        /// An output changes.
        OutputChanged = "output-changed" => Some("deny_output_changes"),
        /// An output that other workspaces can read goes away. See docs/guides/layers.md#changing-outputs.
        OutputRemoved = "output-removed" => None,
        /// An object was changed outside the configuration.
        DriftPresent = "drift-present" => Some("deny_drift"),
        /// A resource is moved or imported.
        MovedOrImported = "moved-or-imported" => Some("deny_moves_and_imports"),
        /// A provisioner, a data source or an action of a provider runs a program.
        ProgramExecution = "program-execution" => Some("deny_program_execution"),
        /// The plan destroys everything.
        DestroyRequested = "destroy-requested" => None,
        /// This is a rollback, which can undo what was applied. The configuration is older than that of the last apply, or lacks its commit.
        Rollback = "rollback" => None,
        /// This may bring back what was stopped. See docs/guides/stops.md.
        StoppedChange = "stopped-change" => None,
        /// The state was written outside plangate, and this run may undo that. See docs/guides/merges.md.
        StateWrittenOutside = "state-written-outside" => None,
        /// An upstream workspace may no longer have this change. See docs/guides/merges.md.
        UpstreamChanged = "upstream-changed" => None,
        /// The target branch has changed since this merge. See docs/guides/merges.md.
        MergeOutdated = "merge-outdated" => None,
        /// This run may contain commits that did not meet the pull request requirements. See docs/guides/merges.md.
        CommitUnreviewed = "commit-unreviewed" => None,
        /// A bot opened and merged a pull request in this run. See docs/guides/merges.md.
        MergedByBot = "merged-by-bot" => None,
        /// Nothing changes, and this configuration becomes the current one. Drift checks and break-glass then use it.
        MadeCurrent = "made-current" => None,
        /// The proposal asks to replace a resource.
        ReplacementRequested = "replacement-requested" => None,
        /// The apply writes to the state what was changed outside the configuration.
        RefreshOnly = "refresh-only" => None,
        /// The plan targets or excludes addresses, so it covers only a part of the configuration. See docs/guides/partial-plans.md.
        PartialPlan = "partial-plan" => None,
        /// The run removes the lock of the state. See docs/operate/recovery.md#remove-a-stale-state-lock.
        UnlockRequested = "unlock-requested" => None,
        /// A check of the configuration failed.
        CheckFailed = "check-failed" => None,
        /// The change widens access.
        AccessWidened = "access-widened" => Some("access_widening"),
        /// The change seems to affect access, and the rules cannot determine whether it widens it.
        AccessNotUnderstood = "access-not-understood" => Some("access_widening"),
        /// A safeguard is removed or weakened. Examples are backups, deletion protection, versioning, retention and encryption.
        SafeguardRemoved = "safeguard-removed" => Some("deny_harm"),
        /// A service is stopped or interrupted.
        ServiceStopped = "service-stopped" => Some("deny_harm"),
        /// Monitoring is reduced. Examples are logs, alarms, audit trails and the detection of threats.
        MonitoringReduced = "monitoring-reduced" => Some("deny_harm"),
        /// Two addresses name one object, in this workspace or in two. See docs/guides/objects.md#one-object-two-addresses.
        SameObject = "same-object" => None,
        /// The provider or AWS may refuse a change, so that the apply stops halfway. See docs/guides/objects.md#applies-that-fail.
        ApplyMayFail = "apply-may-fail" => None,
        /// A custom rule denies the plan. The path is the id of the rule.
        CustomRuleDenied = "own-rule-denied" => Some("own_rules"),
        /// The custom rules returned no result: an error, an undefined value, or an exceeded limit. With a path, a
        /// rule can never match, because no input has this field.
        CustomRuleError = "own-rule-error" => Some("own_rules"),
    }
}

impl Reason {
    /// The field of a policy that decides whether there is a finding. `None` if a person always decides.
    #[must_use]
    pub const fn setting(self) -> Option<&'static str> {
        self.value()
    }

    /// Whether `deny_harm` decides on it.
    pub const fn is_harm(self) -> bool {
        matches!(self, Self::SafeguardRemoved | Self::ServiceStopped | Self::MonitoringReduced)
    }

    /// Whether the projection can tell more about such a finding.
    pub(super) const fn is_described(self) -> bool {
        let is_access = matches!(self, Self::AccessWidened | Self::AccessNotUnderstood | Self::PlanRoleGranted);
        is_access || self.is_harm() || self.is_about_objects()
    }

    /// Whether it comes from what is known about the objects of AWS.
    pub const fn is_about_objects(self) -> bool {
        matches!(self, Self::SameObject | Self::ApplyMayFail)
    }
}

/// One reason, with its location.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// The reason.
    pub reason: Reason,
    /// The address of the resource, or the name of the output, check or block.
    pub address: Option<String>,
    /// The top-level name of the attribute. Names below it are left out, because the proposer may choose them. Only a
    /// credential has its whole path, if the projection shows that.
    pub path: Option<String>,
}

impl Finding {
    /// A finding about the plan as a whole.
    pub(crate) const fn plan(reason: Reason) -> Self {
        Self { reason, address: None, path: None }
    }

    /// A finding at an address.
    pub(crate) fn at(reason: Reason, address: impl Into<String>) -> Self {
        Self { reason, address: Some(address.into()), path: None }
    }

    /// Replaces a reason that records of `format` cannot have by a relative. The path names the real one.
    pub(super) fn use_code_of(&mut self, format: RecordFormat) {
        let (feature, relative) = match self.reason {
            Reason::PlanRoleGranted => (Feature::HarmFindings, Reason::TouchesGate),
            reason if reason.is_harm() => (Feature::HarmFindings, Reason::ProtectedChanged),
            Reason::CredentialInPlainText => (Feature::MaskingFindings, Reason::ProtectedChanged),
            Reason::PolicyPatternUseless => (Feature::MaskingFindings, Reason::TypeNotAllowed),
            reason if reason.is_about_objects() => (Feature::Objects, Reason::ProtectedChanged),
            Reason::ProviderChanged => (Feature::ProviderTargets, Reason::ProviderNotAllowed),
            Reason::OutputRemoved => (Feature::Readers, Reason::OutputChanged),
            _ => return,
        };
        if format.allows(feature) {
            return;
        }
        let code = std::mem::replace(&mut self.reason, relative).code();
        self.path = Some(self.path.as_ref().map_or(code.to_owned(), |path| format!("{path}: {code}")));
    }

    /// Adds the name of an attribute.
    pub(crate) fn attribute(mut self, name: &str) -> Self {
        self.path = Some(name.to_owned());
        self
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.reason.code())?;
        for part in [&self.address, &self.path].into_iter().flatten() {
            write!(f, " {part}")?;
        }
        Ok(())
    }
}

/// The longest address or path in a record, in characters.
const MAX_CHARS: usize = 512;

impl From<&Finding> for FindingRecord {
    fn from(finding: &Finding) -> Self {
        let shorten = |text: &String| match text.char_indices().nth(MAX_CHARS) {
            Some((end, _)) => format!("{}…", text.get(..end).unwrap_or_default()),
            None => text.clone(),
        };
        Self {
            reason: finding.reason.code().to_owned(),
            address: finding.address.as_ref().map(shorten),
            path: finding.path.as_ref().map(shorten),
        }
    }
}

impl Reason {
    /// Whether it is a broken condition of auto-approval. These follow from a workspace's history, and not from a plan.
    #[must_use]
    pub const fn is_broken_condition(self) -> bool {
        matches!(
            self,
            Self::StateWrittenOutside
                | Self::UpstreamChanged
                | Self::MergeOutdated
                | Self::CommitUnreviewed
                | Self::MergedByBot
        )
    }
}
