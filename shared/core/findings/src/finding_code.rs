//! Why a run cannot be auto-approved, as a stable code.

use plangate_base::coded_enum;
use schemars::JsonSchema;

coded_enum! {
    /// The code of a finding: a reason why a run cannot be auto-approved. The codes are stable, and they are part of
    /// the digest of the built-in checks, in this order.
    #[derive(JsonSchema)]
    #[schemars(rename = "common.v1.finding_reason")]
    pub enum FindingCode => Option<&'static str> {
        /// The plan JSON cannot be read, so nothing was checked.
        PlanUnparseable = "plan-unparseable" => None,
        /// The plan JSON has a format version that plangate does not support, so nothing was checked.
        PlanFormatUnsupported = "plan-format-unsupported" => None,
        /// OpenTofu or Terraform reports that planning failed.
        PlanErrored = "plan-errored" => None,
        /// The plan JSON and the exit code of `plan` disagree on whether there are changes.
        PlanInconsistent = "plan-inconsistent" => None,
        /// OpenTofu or Terraform reports that the plan is incomplete, so another run has to follow.
        PlanIncomplete = "plan-incomplete" => None,
        /// A built-in policy check could not be evaluated, so findings may be missing.
        GuardrailError = "guardrail-error" => None,
        /// The workspace manages plangate itself.
        ManagesGate = "manages-gate" => None,
        /// The plan changes a resource that belongs to plangate, such as a workspace's role or state bucket, or a
        /// resource that is named like one or refers to one.
        TouchesGate = "touches-gate" => None,
        /// The workspace's plan role gains permissions, which every plan can use before anyone has reviewed it. See
        /// docs/reference/access-findings.md#permissions-granted-to-the-plan-role.
        PlanRoleGranted = "plan-role-granted" => None,
        /// An AWS provider uses a different account, role or region than in the last applied run, or a different account
        /// than Terragrunt's `iam_role`. Or new resources would go to the default region although the provider's other
        /// resources are elsewhere.
        ProviderChanged = "provider-changed" => None,
        /// An AWS provider assumes a role that plangate cannot determine, or that is new since the last applied run.
        ProviderRoleUnconfirmed = "provider-role-unconfirmed" => None,
        /// A provider's version is not pinned by a committed lock file, and is new since the last applied run. Commit
        /// `.terraform.lock.hcl`.
        ProviderVersionUnlocked = "provider-version-unlocked" => None,
        /// A credential is written in plain text. Use the ARN or path of a secret instead, or a sensitive variable. See
        /// docs/reference/redaction.md#credentials-written-in-plain-text.
        CredentialInPlainText = "credential-in-plain-text" => None,
        /// The policy has a pattern that no resource type can match. An administrator must correct the policy.
        PolicyPatternUseless = "policy-pattern-useless" => None,
        /// The plan has a kind of resource action (other than create, update, delete and so on) that plangate does not
        /// know.
        UnknownAction = "unknown-action" => None,
        /// The plan destroys a resource that the policy protects.
        ProtectedDeleted = "protected-resource-deleted" => Some("protect"),
        /// The plan replaces a resource that the policy protects.
        ProtectedReplaced = "protected-resource-replaced" => Some("protect"),
        /// The plan removes a resource that the policy protects from the state, without destroying it.
        ProtectedForgotten = "protected-resource-forgotten" => Some("protect"),
        /// The plan changes a resource that the policy protects from any change.
        ProtectedChanged = "protected-resource-changed" => Some("protect"),
        /// The plan changes more resources than the policy allows for auto-approval.
        ChangeCountExceeded = "change-count-exceeded" => Some("max_changes"),
        /// The redacted plan is larger than the policy's size limit for auto-approval.
        ProjectionOverBudget = "projection-over-budget" => Some("projection_budget_bytes"),
        /// The fixed monthly cost rises by more than the policy's `max_monthly_increase`. See docs/guides/cost-estimates.md#limit-the-cost.
        CostExceeded = "cost-exceeded" => Some("max_monthly_increase"),
        /// The policy has `max_monthly_increase`, but there is no price file, or a new or resized resource is not priced. See
        /// docs/guides/cost-estimates.md#limit-the-cost.
        CostUnknown = "cost-unknown" => Some("max_monthly_increase"),
        /// The plan changes a resource whose type is not in the policy's `allowed_types`.
        TypeNotAllowed = "type-not-allowed" => Some("allowed_types"),
        /// A resource's provider is not in the policy's `allowed_providers`, or the plan does not say which provider it
        /// is.
        ProviderNotAllowed = "provider-not-allowed" => Some("allowed_providers"),
        /// The plan changes an output of the root module.
        OutputChanged = "output-changed" => Some("deny_output_changes"),
        /// The plan removes an output that other workspaces can read. See docs/guides/layers.md#change-or-remove-an-output.
        OutputRemoved = "output-removed" => None,
        /// A resource has drifted: it was changed outside the configuration.
        DriftPresent = "drift-present" => Some("deny_drift"),
        /// The plan moves or imports a resource.
        MovedOrImported = "moved-or-imported" => Some("deny_moves_and_imports"),
        /// A provisioner, a data source or a provider action runs a program, whose effects the plan does not show.
        ProgramExecution = "program-execution" => Some("deny_program_execution"),
        /// The plan destroys every resource of the workspace.
        DestroyRequested = "destroy-requested" => None,
        /// The run can undo an applied change, because its configuration is older than the last applied one, or is
        /// missing the last applied commit.
        Rollback = "rollback" => None,
        /// The run may bring back a stopped change: one that was rejected, canceled or rolled back. See
        /// docs/guides/stops.md.
        StoppedChange = "stopped-change" => None,
        /// The state was written outside plangate, for example by an emergency fix, and this run may undo that change.
        /// See docs/guides/merges.md.
        StateWrittenOutside = "state-written-outside" => None,
        /// A workspace that had to apply this change first, such as staging, may no longer have it, for example after a
        /// rollback there. Or the run is the first to bring outputs that another pull request has changed. See docs/guides/merges.md.
        UpstreamChanged = "upstream-changed" => None,
        /// Since the merge that this run applies, the target branch has received a revert or an unreviewed change for
        /// this workspace, or plangate cannot rule that out. See docs/guides/merges.md.
        MergeOutdated = "merge-outdated" => None,
        /// The run may contain commits that did not meet the workspace's pull request requirements, such as a direct
        /// push. See docs/guides/merges.md.
        CommitUnreviewed = "commit-unreviewed" => None,
        /// The run contains a pull request that was both opened and merged by a bot. See
        /// docs/guides/merges.md.
        MergedByBot = "merged-by-bot" => None,
        /// A pipeline proposed the run outside any pull request, in a workspace that has pull requests. See
        /// docs/reference/custom-ci-jobs.md#propose-a-single-directory.
        PullRequestBypassed = "pull-request-bypassed" => None,
        /// Auto-approval is paused in the workspace, for example after a rollback, or the run is older than the commit
        /// that ended the pause. See docs/guides/pause.md.
        WorkspacePaused = "workspace-paused" => None,
        /// No resource changes, but applying the run makes its configuration the workspace's current one, which drift
        /// checks and emergency (break-glass) applies then use.
        MadeCurrent = "made-current" => None,
        /// The run verifies a migrated state that Terraform wrote while the workspace uses OpenTofu, or the reverse. Its
        /// apply converts the state.
        EngineChanged = "engine-changed" => None,
        /// The configuration's backend takes other state locks than the workspace. An apply needs one that both take. See
        /// docs/guides/change-the-backend.md#change-the-locks.
        LocksChanged = "locks-changed" => None,
        /// The first apply of a committed root module that has no backend. A pipeline may add one, and keep a state there. See
        /// docs/guides/start-empty.md.
        StateMayExist = "state-may-exist" => None,
        /// The proposer requested the replacement of a resource with `--replace`.
        ReplacementRequested = "replacement-requested" => None,
        /// The run is refresh-only: its apply updates the state to accept changes that were made outside the
        /// configuration.
        RefreshOnly = "refresh-only" => None,
        /// The plan was made without a refresh, and only forgets resources whose refresh fails. See
        /// docs/guides/forget-resources.md#forget-a-resource-that-cannot-be-refreshed.
        RefreshSkipped = "refresh-skipped" => None,
        /// The refresh did not find a resource, which can also mean that the plan role may not read it. See
        /// docs/guides/drift.md#when-a-resource-is-not-found.
        ResourceNotFound = "resource-not-found" => None,
        /// The refresh found attributes empty, as it does if the plan role may not read them. See
        /// docs/guides/drift.md#when-a-resource-is-not-found.
        ReadDenied = "read-denied" => None,
        /// The plan role cannot read a resource that this apply creates, so later plans will fail. See
        /// docs/guides/permissions.md#give-plans-more-permissions.
        NextPlanFails = "next-plan-fails" => None,
        /// The plan uses `--target` or `--exclude`, so it covers only a part of the configuration. See
        /// docs/guides/partial-plans.md.
        PartialPlan = "partial-plan" => None,
        /// The run removes a state lock, like `force-unlock`. See docs/operate/state-lock.md.
        UnlockRequested = "unlock-requested" => None,
        /// A check in the configuration, such as an assertion in a `check` block, failed.
        CheckFailed = "check-failed" => None,
        /// The change widens access, for example with a new IAM permission, an open port or a public resource.
        AccessWidened = "access-widened" => Some("access_widening"),
        /// The change seems to affect access, but plangate cannot determine whether access becomes wider.
        AccessNotUnderstood = "access-not-understood" => Some("access_widening"),
        /// The change removes or weakens a safeguard, such as backups, deletion protection, versioning, retention or
        /// encryption.
        SafeguardRemoved = "safeguard-removed" => Some("deny_harm"),
        /// The change stops or interrupts a service, for example by scaling it to zero.
        ServiceStopped = "service-stopped" => Some("deny_harm"),
        /// The change reduces monitoring, such as logs, alarms, audit trails or threat detection.
        MonitoringReduced = "monitoring-reduced" => Some("deny_harm"),
        /// A principal or a network loses all its access to something that remains, is newly denied, or loses a route. See
        /// docs/reference/harm-findings.md#harmful-changes.
        AccessLost = "access-lost" => Some("deny_harm"),
        /// The change sends traffic elsewhere, restarts or resizes an instance, or removes an object that is still in use. See
        /// docs/reference/harm-findings.md#harmful-changes.
        ServiceDisrupted = "service-disrupted" => Some("deny_harm"),
        /// A role, a service or a load balancer lacks the access that a reference needs, such as a task's role for its secret.
        /// See docs/reference/access-findings.md#missing-access.
        AccessMissing = "access-missing" => Some("deny_harm"),
        /// A principal loses some actions or resources, or gets a new condition. See docs/reference/access-findings.md#missing-access.
        AccessReduced = "access-reduced" => Some("deny_harm"),
        /// A separate rule or route belongs to a group, an ACL or a table that also has inline ones, so applies undo each
        /// other. See docs/reference/access-findings.md#missing-access.
        RulesConflict = "rules-conflict" => Some("deny_harm"),
        /// An index of a table is deleted and built again. See docs/reference/harm-findings.md#firewalls-indexes-and-public-settings.
        IndexRebuilt = "index-rebuilt" => Some("deny_harm"),
        /// A rule of a firewall stops blocking. See docs/reference/harm-findings.md#firewalls-indexes-and-public-settings.
        FirewallWeakened = "firewall-weakened" => Some("access_widening"),
        /// A setting makes something private public. See docs/reference/harm-findings.md#firewalls-indexes-and-public-settings.
        MadePublic = "made-public" => Some("access_widening"),
        /// AWS refuses a setting that the provider accepts, or the setting cannot work. See
        /// docs/reference/harm-findings.md#settings-that-cannot-work.
        SettingInvalid = "setting-invalid" => None,
        /// The change names an object that does not exist or cannot be used, or one that it creates without waiting for
        /// it. See docs/guides/lookups.md.
        ReferenceBroken = "reference-broken" => None,
        /// Two resource addresses, in this workspace or in two workspaces, manage the same real object, or a creation
        /// takes over an object that exists. See
        /// docs/guides/objects.md#fix-two-resources-that-manage-the-same-object.
        SameObject = "same-object" => None,
        /// The provider or AWS may reject one of the changes, so the apply may fail halfway. See
        /// docs/guides/objects.md#fix-an-apply-that-would-fail.
        ApplyMayFail = "apply-may-fail" => None,
        /// One of the policy's custom Rego rules denies the plan. The finding's `path` is the id of that rule.
        CustomRuleDenied = "own-rule-denied" => Some("own_rules"),
        /// The policy's custom Rego rules returned no result, because of an error, an undefined value or an exceeded
        /// limit. If the finding has a `path`, one rule cannot work: the path says why, or names a field that the rule
        /// reads and no input has.
        CustomRuleError = "own-rule-error" => Some("own_rules"),
    }
}

impl FindingCode {
    /// The field of a policy that decides whether there is a finding. `None` if a person always decides.
    pub const fn setting(self) -> Option<&'static str> {
        self.value()
    }

    /// Returns the related reason that records from before this one have in its place.
    pub(crate) const fn stand_in(self) -> Option<Self> {
        Some(match self {
            Self::PlanRoleGranted => Self::TouchesGate,
            _ if self.is_breakage() => Self::ProtectedChanged,
            _ if self.is_outage() => Self::ProtectedChanged,
            _ if self.is_harm() => Self::ProtectedChanged,
            Self::CredentialInPlainText => Self::ProtectedChanged,
            Self::PolicyPatternUseless => Self::TypeNotAllowed,
            _ if self.is_about_objects() => Self::ProtectedChanged,
            Self::ProviderChanged => Self::ProviderNotAllowed,
            Self::OutputRemoved => Self::OutputChanged,
            Self::StateMayExist => Self::DriftPresent,
            Self::ResourceNotFound => Self::DriftPresent,
            Self::NextPlanFails => Self::ProtectedChanged,
            _ => return None,
        })
    }

    /// Whether it is about what the plan role can read.
    pub const fn is_about_reading(self) -> bool {
        matches!(self, Self::ResourceNotFound | Self::NextPlanFails)
    }

    /// Whether `deny_harm` decides on it.
    pub const fn is_harm(self) -> bool {
        matches!(self, Self::SafeguardRemoved | Self::ServiceStopped | Self::MonitoringReduced) || self.is_outage()
    }

    /// Whether it is about lost access or a disrupted service. These have codes of their own, so that an entry of `forbid` or
    /// `approvals` for another harm does not cover them.
    pub const fn is_outage(self) -> bool {
        matches!(self, Self::AccessLost | Self::ServiceDisrupted)
    }

    /// Whether it comes from the needs, constraints and references of the catalog, or from a partial loss of access. These have codes of their
    /// own for the same reason.
    pub const fn is_breakage(self) -> bool {
        matches!(
            self,
            Self::AccessMissing
                | Self::AccessReduced
                | Self::RulesConflict
                | Self::IndexRebuilt
                | Self::FirewallWeakened
                | Self::MadePublic
                | Self::SettingInvalid
                | Self::ReferenceBroken
        )
    }

    /// Whether the projection can tell more about such a finding.
    pub const fn is_described(self) -> bool {
        let is_access = matches!(self, Self::AccessWidened | Self::AccessNotUnderstood | Self::PlanRoleGranted);
        is_access || self.is_harm() || self.is_breakage() || self.is_about_objects()
    }

    /// Whether it comes from what is known about the objects of AWS.
    pub const fn is_about_objects(self) -> bool {
        matches!(self, Self::SameObject | Self::ApplyMayFail)
    }

    /// Whether it is about what the plan changes, and not about history, a failed check or plangate itself. Only such a finding can
    /// be accepted by the review of a pull request, so each new reason has to be sorted here.
    pub const fn is_about_change(self) -> bool {
        match self {
            Self::PlanIncomplete
            | Self::ProviderChanged
            | Self::ProviderRoleUnconfirmed
            | Self::ProviderVersionUnlocked
            | Self::CredentialInPlainText
            | Self::PolicyPatternUseless
            | Self::UnknownAction
            | Self::ProtectedDeleted
            | Self::ProtectedReplaced
            | Self::ProtectedForgotten
            | Self::ProtectedChanged
            | Self::ChangeCountExceeded
            | Self::ProjectionOverBudget
            | Self::CostExceeded
            | Self::CostUnknown
            | Self::TypeNotAllowed
            | Self::ProviderNotAllowed
            | Self::OutputChanged
            | Self::OutputRemoved
            | Self::DriftPresent
            | Self::MovedOrImported
            | Self::ProgramExecution
            | Self::DestroyRequested
            | Self::ReplacementRequested
            | Self::CheckFailed
            | Self::AccessWidened
            | Self::AccessNotUnderstood
            | Self::SafeguardRemoved
            | Self::ServiceStopped
            | Self::MonitoringReduced
            | Self::AccessLost
            | Self::ServiceDisrupted
            | Self::AccessMissing
            | Self::AccessReduced
            | Self::RulesConflict
            | Self::IndexRebuilt
            | Self::FirewallWeakened
            | Self::MadePublic
            | Self::SettingInvalid
            | Self::ReferenceBroken
            | Self::SameObject
            | Self::ApplyMayFail
            | Self::ResourceNotFound
            | Self::ReadDenied
            | Self::NextPlanFails
            | Self::LocksChanged
            | Self::CustomRuleDenied => true,
            Self::PlanUnparseable
            | Self::PlanFormatUnsupported
            | Self::PlanErrored
            | Self::PlanInconsistent
            | Self::GuardrailError
            | Self::CustomRuleError
            | Self::ManagesGate
            | Self::TouchesGate
            | Self::PlanRoleGranted
            | Self::Rollback
            | Self::StoppedChange
            | Self::StateWrittenOutside
            | Self::UpstreamChanged
            | Self::MergeOutdated
            | Self::CommitUnreviewed
            | Self::MergedByBot
            | Self::PullRequestBypassed
            | Self::WorkspacePaused
            | Self::MadeCurrent
            | Self::EngineChanged
            | Self::StateMayExist
            | Self::RefreshOnly
            | Self::RefreshSkipped
            | Self::PartialPlan
            | Self::UnlockRequested => false,
        }
    }

    /// Whether it is a broken condition of auto-approval. These follow from a workspace's history, and not from a plan.
    pub const fn is_broken_condition(self) -> bool {
        matches!(
            self,
            Self::StateWrittenOutside
                | Self::UpstreamChanged
                | Self::MergeOutdated
                | Self::CommitUnreviewed
                | Self::MergedByBot
                | Self::PullRequestBypassed
                | Self::WorkspacePaused
        )
    }
}
