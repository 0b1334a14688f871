//! The format of stored records (parameter `RecordFormat`), and what each format may contain.
//!
//! Readers refuse what they do not know, and functions of two releases run during an update and after a return. So a
//! release writes nothing new until the format is raised.

/// The newest format that all functions of an installation can read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RecordFormat {
    /// What release 0.1 reads.
    V1,
    /// What release 0.2 reads.
    V2,
    /// What release 0.3 reads.
    V3,
    /// What release 0.4 reads.
    V4,
    /// What release 0.5 reads.
    V5,
    /// What release 0.6 reads.
    V6,
    /// What release 0.7 reads.
    V7,
    /// What release 0.8 reads.
    V8,
}

/// Something that not every format can store.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "the table in `row` describes each of them")]
pub enum FormatFeature {
    Purpose,
    PlanOptions,
    PartialPlans,
    UnknownPerson,
    FailedPlan,
    ReviewDetails,
    Projection2,
    StatusLists,
    SignedApprovals,
    PullRequestCommands,
    ManagedDocuments,
    HeldChanges,
    Adoption,
    Purge,
    LapsedApprovals,
    Provenance,
    AuditDetails,
    TeamRules,
    Operations,
    SlackOnly,
    ProviderTargets,
    PlanSetup,
    CapacityWait,
    HarmFindings,
    Layers,
    Readers,
    Targets,
    MaskingFindings,
    Stops,
    WaysOut,
    TokenExpiry,
    CutPrompts,
    Interruptions,
    StateUnlock,
    Objects,
    Console,
    Uploads,
    CleanMerges,
    RedactionNotes,
    Summaries,
    ConsoleRetries,
    RepositoryFiles,
    RemoteOutputs,
    Pauses,
    Migrations,
    EffectCodes,
    ErrorFiles,
    Verdicts,
    OutageFindings,
    ReviewsAtMerge,
    FailureCauses,
    ApplyWarnings,
    ReviewedRollbacks,
    FewerRequests,
    Guests,
    Inventory,
    SourceLines,
    OldStates,
    BypassFindings,
    DiscountedReviews,
    RuleWarnings,
    PreviewCaveats,
    OnMerge,
    ShownFindings,
    Revocations,
    RepeatedPlans,
    RedactedReviews,
    FailureProgress,
    ExpectedMerges,
    FirstApplies,
    BreakageFindings,
    Refreshes,
    ConfigurationNotes,
    CommentOptions,
    Prices,
}

impl FormatFeature {
    /// The first format with the feature, and its name in messages.
    const fn row(self) -> (RecordFormat, &'static str) {
        match self {
            Self::Purpose => (RecordFormat::V2, "recording why a run was proposed"),
            Self::PlanOptions => (RecordFormat::V2, "a plan with options"),
            Self::PartialPlans => (RecordFormat::V4, "a partial plan"),
            Self::UnknownPerson => (RecordFormat::V2, "a run that a bot proposes for an unknown person"),
            Self::FailedPlan => (RecordFormat::V2, "recording the details of a failed plan"),
            Self::ReviewDetails => (RecordFormat::V2, "the exact cause of a failed review"),
            Self::Projection2 => (RecordFormat::V2, "format 2 of the redacted plan"),
            Self::StatusLists => (RecordFormat::V2, "a list of runs by status"),
            Self::SignedApprovals => (RecordFormat::V2, "a signed approval"),
            Self::PullRequestCommands => (RecordFormat::V2, "a command in a pull request"),
            Self::ManagedDocuments => (
                RecordFormat::V2,
                "deleting a configuration document, or managing it with `plangate config apply` or a profile",
            ),
            Self::HeldChanges => (RecordFormat::V2, "a change that requires a second administrator"),
            Self::Adoption => (RecordFormat::V2, "migrating a state"),
            Self::Purge => (RecordFormat::V2, "purging an uploaded configuration"),
            Self::HarmFindings => {
                (RecordFormat::V3, "a finding about safeguards, services, monitoring or the plan role")
            }
            Self::MaskingFindings => (RecordFormat::V4, "a finding about a credential or a policy pattern"),
            Self::Stops => (RecordFormat::V4, "recording a stopped change"),
            Self::WaysOut => {
                (RecordFormat::V4, "renewing a plan, recording a revert, or an additional option of an urgent run")
            }
            Self::TokenExpiry => (RecordFormat::V4, "a plan that expires with a short-lived token"),
            Self::Interruptions => (RecordFormat::V4, "interrupting an apply"),
            Self::StateUnlock => (RecordFormat::V4, "removing a state lock"),
            Self::CutPrompts => (RecordFormat::V4, "the cause `prompt-cut` of a review"),
            Self::Objects => {
                (RecordFormat::V4, "recording the AWS objects that a workspace manages, or a finding about them")
            }
            Self::Console => (RecordFormat::V4, "a decision in the console"),
            Self::Uploads => (RecordFormat::V4, "a merge without a plan-only run"),
            Self::CleanMerges => {
                (RecordFormat::V5, "counting approvals per merge, or verifying the history and checks of a branch")
            }
            Self::RedactionNotes => (RecordFormat::V5, "recording why values are redacted"),
            Self::Summaries => {
                (RecordFormat::V5, "recording finding severities, or a comparison with an upstream workspace")
            }
            Self::ConsoleRetries => (RecordFormat::V5, "retrying the run of a pull request in the console"),
            Self::RepositoryFiles => (RecordFormat::V5, "recording whether an upload includes the repository's files"),
            Self::RemoteOutputs => (RecordFormat::V6, "recording that a redacted value comes from another state"),
            Self::Pauses => (RecordFormat::V6, "the finding and the audit events of a paused workspace"),
            Self::Migrations => (RecordFormat::V6, "the codes and the audit events of a migration's status"),
            Self::EffectCodes => (RecordFormat::V6, "recording the codes of a configuration change's effects"),
            Self::ErrorFiles => (RecordFormat::V6, "recording the file of a failure's first error"),
            Self::Verdicts => (RecordFormat::V6, "recording which changes are routine, and which were not checked"),
            Self::OutageFindings => (RecordFormat::V6, "a finding about lost access or a disrupted service"),
            Self::ReviewsAtMerge => (RecordFormat::V6, "recording who had reviewed a pull request at its merge"),
            Self::FailureCauses => (RecordFormat::V6, "recording the cause of a failure"),
            Self::ApplyWarnings => (RecordFormat::V6, "recording what can interrupt an apply"),
            Self::ReviewedRollbacks => (RecordFormat::V6, "recording that a rollback returns to a reviewed merge"),
            Self::FewerRequests => (RecordFormat::V6, "reading and writing pull requests less often"),
            Self::Guests => (RecordFormat::V6, "signing in to the console as a member of a group"),
            Self::Inventory => (RecordFormat::V6, "publishing the ids of resources, and which objects they use"),
            Self::SourceLines => (RecordFormat::V6, "recording the file and line of a finding"),
            Self::RuleWarnings => (RecordFormat::V7, "recording the warnings of custom rules"),
            Self::PreviewCaveats => (RecordFormat::V7, "recording how a preview can differ from the merge"),
            Self::OnMerge => (RecordFormat::V7, "a plan that the merge of its pull request applies"),
            Self::ShownFindings => (RecordFormat::V7, "recording the findings that an approver was shown"),
            Self::Revocations => (RecordFormat::V7, "recording that an approval was revoked"),
            Self::OldStates => (RecordFormat::V7, "recording which workspace an old state belongs to"),
            Self::BypassFindings => (RecordFormat::V7, "the finding `pull-request-bypassed`"),
            Self::DiscountedReviews => (RecordFormat::V7, "recording why the review of a merge does not count"),
            Self::RepeatedPlans => (RecordFormat::V8, "recording how two plans of one commit compare"),
            Self::RedactedReviews => (RecordFormat::V8, "a review that covers redacted values"),
            Self::FailureProgress => (RecordFormat::V8, "recording how much of a failed apply was done"),
            Self::ExpectedMerges => {
                (RecordFormat::V8, "approving earlier merges with the plan of an open pull request")
            }
            Self::FirstApplies => (RecordFormat::V8, "the finding `state-may-exist`"),
            Self::BreakageFindings => {
                (RecordFormat::V8, "a finding about missing access or a setting that cannot work")
            }
            Self::Refreshes => (RecordFormat::V8, "a plan without a refresh, or a finding about a refresh"),
            Self::ConfigurationNotes => {
                (RecordFormat::V8, "recording the engine that files ask for, and what recurs in every plan")
            }
            Self::CommentOptions => (RecordFormat::V8, "`--replace`, `--destroy` or `--refresh-only` in a comment"),
            Self::Prices => (RecordFormat::V8, "recording the price file of a cost estimate"),
            Self::Readers => (RecordFormat::V4, "recording which workspaces read changed outputs"),
            Self::Layers => (RecordFormat::V3, "sharing outputs between workspaces, or a dependency order"),
            Self::Targets => (RecordFormat::V4, "recording the target branch of a pull request's plans"),
            Self::PlanSetup => (RecordFormat::V3, "recording the provider versions, paths and warnings of a plan"),
            Self::CapacityWait => (RecordFormat::V3, "recording that a run is waiting for Fargate capacity"),
            Self::Operations => (RecordFormat::V3, "an urgent run, or a run that undoes drift"),
            Self::SlackOnly => (RecordFormat::V3, "a principal without `iam`"),
            Self::LapsedApprovals => (RecordFormat::V2, "the failure `approvals-lapsed`"),
            Self::Provenance => (RecordFormat::V3, "recording where a run comes from"),
            Self::AuditDetails => {
                (RecordFormat::V3, "recording a namespace, a person or a source run in an audit event")
            }
            Self::TeamRules => (
                RecordFormat::V3,
                "a rollback, or recording a missing approver, a missing permission or a directory without a workspace",
            ),
            Self::ProviderTargets => (RecordFormat::V3, "recording the accounts, roles and regions of providers"),
        }
    }
}

/// What was asked for cannot be stored until the format is raised.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error(
    "{what} is not available while this installation keeps its records readable by release {}: an administrator has \
     to run `plangate-install --raise-format`",
    format.release()
)]
pub struct FormatTooOld {
    /// What was asked for.
    pub what: String,
    /// The format of the installation.
    pub format: RecordFormat,
}

impl RecordFormat {
    /// The format of this release.
    pub const NEWEST: Self = Self::V8;

    /// Reads the parameter. During an update, code can be newer than its settings (none: the first format) or older.
    pub fn of_parameter(text: &str) -> Self {
        match text.parse::<u32>() {
            Ok(0 | 1) | Err(_) => Self::V1,
            Ok(2) => Self::V2,
            Ok(3) => Self::V3,
            Ok(4) => Self::V4,
            Ok(5) => Self::V5,
            Ok(6) => Self::V6,
            Ok(7) => Self::V7,
            Ok(_) => Self::NEWEST,
        }
    }

    /// The first release that reads this format.
    pub const fn release(self) -> &'static str {
        match self {
            Self::V1 => "0.1",
            Self::V2 => "0.2",
            Self::V3 => "0.3",
            Self::V4 => "0.4",
            Self::V5 => "0.5",
            Self::V6 => "0.6",
            Self::V7 => "0.7",
            Self::V8 => "0.8",
        }
    }

    /// Whether records of this format may contain `feature`.
    #[must_use]
    pub fn allows(self, feature: FormatFeature) -> bool {
        self >= feature.row().0
    }

    /// Like [`Self::allows`], for what cannot be left out.
    ///
    /// # Errors
    /// The format does not allow `feature`.
    pub fn require(self, feature: FormatFeature) -> Result<(), FormatTooOld> {
        if self.allows(feature) { Ok(()) } else { Err(FormatTooOld { what: feature.row().1.to_owned(), format: self }) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_parameter_is_the_first_format_and_a_later_one_the_newest() {
        let read = ["", "x", "1", "2", "3", "4", "5", "6", "7", "8", "9"]
            .map(RecordFormat::of_parameter)
            .map(RecordFormat::release);
        assert_eq!(read, ["0.1", "0.1", "0.1", "0.2", "0.3", "0.4", "0.5", "0.6", "0.7", "0.8", "0.8"]);
    }
}
