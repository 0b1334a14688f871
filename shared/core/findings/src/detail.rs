//! What a finding says besides its reason and address, and how that is stored in the `path` of its record.
//!
//! This is the only module that writes or takes apart a stored path. Every release since 0.1 has stored these texts, and policies'
//! test cases quote them, so they never change. For other wording, edit [`crate::Headline`].

use std::borrow::Cow;

use crate::broken_reference::BrokenReference;
use crate::broken_rule::BrokenRule;
use crate::finding_code::FindingCode;

/// Declares [`Detail`] and both directions of its translation, so that they cannot disagree. A row has the stored text, or what
/// precedes its value, and the reasons for which it is read. The first row that fits is taken.
macro_rules! details {
    (
        $($(#[doc = $fixed_doc:literal])+ $fixed:ident = $text:literal for $($fixed_reason:ident)|+,)*
        ---
        $($(#[doc = $doc:literal])+ $name:ident($type:ty) = $prefix:literal for $($reason:ident)|+,)*
    ) => {
        /// What a finding says besides its reason and address. It never has a value from the plan.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Detail {
            /// The top-level name of an attribute, or a field of the policy or the plan JSON. Names below it are left out, because
            /// the proposer may choose them. Only a credential has its whole path, if the redacted plan shows that.
            Attribute(String),
            /// The real reason and detail, in a stored record from before that reason had a code. See [`FindingCode::stand_in`].
            StandsFor(FindingCode, Option<Box<Detail>>),
            $($(#[doc = $fixed_doc])+ $fixed,)*
            $($(#[doc = $doc])+ $name($type),)*
        }

        impl Detail {
            /// Writes the stored path.
            pub fn to_path(&self) -> Cow<'_, str> {
                match self {
                    Self::Attribute(name) => name.into(),
                    Self::StandsFor(reason, None) => reason.code().into(),
                    Self::StandsFor(reason, Some(detail)) => format!("{}: {reason}", detail.to_path()).into(),
                    $(Self::$fixed => $text.into(),)*
                    $(Self::$name(value) => format!("{}{}", $prefix, value.write()).into(),)*
                }
            }

            /// Reads the stored `path` of a finding with this reason. [`Self::to_path`] returns the same bytes, whatever they are.
            pub fn from_path(reason: FindingCode, path: &str) -> Self {
                if let Some(detail) = Self::read_stand_in(reason, path) {
                    return detail;
                }
                $(if matches!(reason, $(FindingCode::$fixed_reason)|+) && path == $text {
                    return Self::$fixed;
                })*
                $(if matches!(reason, $(FindingCode::$reason)|+)
                    && let Some(value) = path.strip_prefix($prefix).and_then(<$type>::read)
                {
                    return Self::$name(value);
                })*
                Self::Attribute(path.to_owned())
            }
        }
    };
}

details! {
    /// The resource is moved from an address that cannot be shown.
    Moved = "moved" for MovedOrImported,
    /// The resource is imported.
    Imported = "imported" for MovedOrImported,
    /// The provider configuration was not in the last applied run.
    NewProvider = "new" for ProviderChanged,
    /// Another workspace manages the object. It is not named, because the run's readers may have no permission there.
    InOtherWorkspace = "also in another workspace" for SameObject,
    /// The new object may be an existing one, because a name cannot be compared.
    UnknownName = "an unknown or redacted name" for SameObject,
    /// The replacement is created while the old object still has the name.
    CreatedFirst = "create_before_destroy" for ApplyMayFail,
    /// The resource only gives access, and unchanged resources give the same.
    AccessStays = "its access stays" for ProtectedDeleted | ProtectedReplaced,
    /// Unchanged resources show that the loss is no likely outage, for example because the policy is a person's.
    MinorLoss = "a minor loss" for AccessLost,
    /// No outside write of the state was noticed, but none can be ruled out.
    UnknownStateOrigin = "no full run has been applied to this state yet" for StateWrittenOutside,
    /// The commits that the run brings are not all known.
    UnknownHistory = "this is the first apply from the branch, or the commits since the last one could not all be checked"
        for CommitUnreviewed,
    /// The provider's `exec` block has the same text as in the last applied run.
    UnchangedExec = "exec, as in the last apply" for ProgramExecution,
    /// The comparisons of policies and rules have run out of steps.
    OverBudget = "too large to compare" for GuardrailError,
    /// There is no price file.
    NoPrices = "no price file" for CostUnknown,
    ---
    /// The increase and the limit, in words for people.
    CostIncrease(String) = "" for CostExceeded,
    /// The resource had this address.
    MovedFrom(String) = "moved from " for MovedOrImported,
    /// New resources go to this region, because their provider sets none.
    DefaultRegion(String) = "default region " for ProviderChanged,
    /// Terragrunt's `iam_role` is in this account, and the workspace's role is not.
    TerragruntAccount(String) = "iam_role in " for ProviderChanged,
    /// The provider acted in this account, role and region in the last applied run.
    FormerTarget(String) = "was " for ProviderChanged,
    /// The provider configuration that acted there is gone.
    RemovedTarget(String) = "removed, was " for ProviderChanged,
    /// The version that no lock file pins.
    UnpinnedVersion(VersionChange) = "" for ProviderVersionUnlocked,
    /// This address or workspace manages the same object.
    SameAs(String) = "same as " for SameObject,
    /// The replacement at this address frees the object's name.
    FreedBy(String) = "freed by " for SameObject,
    /// The alarm at this address reads the metric, unless a name is unknown or redacted.
    WritesMetricOf(String) = "may write the metric of " for MonitoringReduced,
    /// The provider has a credential or an address from a data source, which the apply does not read again. The text is the
    /// provider's argument, a space, and the address of the data source's block.
    Frozen(String) = "frozen " for ApplyMayFail,
    /// The plan role cannot call this action.
    PlanLacks(String) = "plans lack " for NextPlanFails,
    /// An object that the resource names.
    Reference(Box<BrokenReference>) = "" for ReferenceBroken | ApplyMayFail | SameObject,
    /// The role of the apply cannot call an action.
    MissingPermission(MissingPermission) = "" for ApplyMayFail,
    /// Like [`Self::MinorLoss`], for one attribute.
    MinorLossIn(String) = "a minor loss in " for AccessLost,
    /// A need or a constraint of the catalog.
    Breaks(Box<BrokenRule>) = "" for AccessMissing | RulesConflict | SettingInvalid | FirewallWeakened | IndexRebuilt | MadePublic
        | AccessLost | MonitoringReduced,
    /// These resources stay and use the object, in words for people.
    UsedBy(String) = "used by " for ServiceDisrupted,
    /// This many other workspaces use the object. They are not named, because the run's readers may have no permission there.
    UsedElsewhere(usize) = "other workspaces that use it: " for ServiceDisrupted,
    /// The id of a custom rule.
    Rule(String) = "" for CustomRuleDenied,
    /// Where and why a custom rule cannot work, in words for people. The other rules have their results.
    UnusableRule(String) = "unusable rule: " for CustomRuleError,
    /// This run was applied without a pull request, and its commit is not in the history of the pull request's.
    MayUndo(String) = "an apply from outside the branch: " for Rollback,
    /// The run can undo this applied run or pull request.
    Undoes(String) = "" for Rollback,
    /// The run changes what this stopped change touched, but sets none of its values.
    CorrectsStopped(String) = "a correction of " for StoppedChange,
    /// The run may bring back a part of this stopped change.
    RepeatsPartOfStopped(String) = "a part of " for StoppedChange,
    /// The run may bring back this stopped change.
    RepeatsStopped(String) = "" for StoppedChange,
    /// The plan has the outputs of this workspace, whose state was written outside plangate.
    OutsideOutputs(String) = "the outputs of " for StateWrittenOutside,
    /// The plan is the first to bring outputs that another pull request has changed in this workspace.
    OutputsOfOther(String) = "the new outputs of " for UpstreamChanged,
    /// What has happened, in words for people. No decision depends on it. Runs of old record formats have the last two codes in place of others.
    Cause(String) = "" for StateWrittenOutside | UpstreamChanged | MergeOutdated | CommitUnreviewed | MergedByBot
        | PullRequestBypassed | WorkspacePaused | EngineChanged | LocksChanged | DriftPresent | ProviderNotAllowed,
}

impl Detail {
    /// Returns the attribute that the finding is about, if it is about one.
    pub fn attribute(&self) -> Option<&str> {
        match self {
            Self::Attribute(name) | Self::MinorLossIn(name) => Some(name),
            Self::Breaks(rule) => Some(rule.attribute.as_str()).filter(|name| !name.is_empty()),
            Self::Reference(reference) => Some(&reference.attribute),
            Self::StandsFor(_, detail) => detail.as_ref()?.attribute(),
            _ => None,
        }
    }

    /// Whether the finding is about those who use an object, and not about what happens to it.
    pub const fn is_about_users(&self) -> bool {
        matches!(self, Self::UsedBy(_) | Self::UsedElsewhere(_))
    }

    fn read_stand_in(stored: FindingCode, path: &str) -> Option<Self> {
        // No code has a colon.
        let (detail, code) = match path.rsplit_once(':') {
            Some((detail, code)) => (Some(detail), code.strip_prefix(' ')?),
            None => (None, path),
        };
        let real = FindingCode::of_code(code).filter(|real| real.stand_in() == Some(stored))?;
        Some(Self::StandsFor(real, detail.map(|detail| Box::new(Self::from_path(real, detail)))))
    }
}

const DEPOSED_PREFIX: &str = "deposed object ";

/// Returns the key of a deposed object as a finding has it. Engines write hexadecimal keys, and any other text could be a value.
pub fn deposed_key(key: &str) -> &str {
    if key.bytes().all(|byte| byte.is_ascii_hexdigit()) { key } else { "?" }
}

/// Writes a whole stored path. The key comes first, so that a shortened path keeps it.
pub(crate) fn join_path<'d>(deposed: Option<&str>, detail: Option<&'d Detail>) -> Option<Cow<'d, str>> {
    match (deposed, detail.map(Detail::to_path)) {
        (None, path) => path,
        (Some(key), None) => Some(format!("{DEPOSED_PREFIX}{key}").into()),
        (Some(key), Some(path)) => Some(format!("{DEPOSED_PREFIX}{key}: {path}").into()),
    }
}

/// Splits a whole stored path into the key of a deposed object and the text of the detail.
pub(crate) fn split_path(path: &str) -> (Option<&str>, Option<&str>) {
    let Some(rest) = path.strip_prefix(DEPOSED_PREFIX) else { return (None, Some(path)) };
    rest.split_once(": ").map_or((Some(rest), None), |(key, detail)| (Some(key), Some(detail)))
}

/// Drops the detail of a stored path unless `keeps` accepts its text. A deposed key stays, because it is a part of the subject.
pub fn filter_path(path: Option<&str>, keeps: impl Fn(&str) -> bool) -> Option<String> {
    let (deposed, detail) = split_path(path?);
    if detail.is_some_and(keeps) { path.map(str::to_owned) } else { join_path(deposed, None).map(Cow::into_owned) }
}

/// A provider's version, and that of the last applied run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionChange {
    pub version: String,
    pub applied: Option<String>,
}

/// What a change needs, and why its role lacks that.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MissingPermission {
    /// Any one of these IAM actions would do. `service:*` is any write action of the service.
    pub actions: Vec<String>,
    pub obstacle: PermissionObstacle,
}

/// Why a role cannot call an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PermissionObstacle {
    /// No policy of a role from plangate's templates allows it.
    NotInApplyPolicies,
    /// No policy of the role that the provider assumes allows it.
    NotInProviderRole,
    /// The permissions boundary does not allow it.
    NotInBoundary,
    /// A policy denies it.
    Denied,
}

/// The part of a stored path after its prefix.
trait StoredValue: Sized {
    fn write(&self) -> Cow<'_, str>;

    fn read(text: &str) -> Option<Self>;
}

impl StoredValue for String {
    fn write(&self) -> Cow<'_, str> {
        self.into()
    }

    fn read(text: &str) -> Option<Self> {
        Some(text.to_owned())
    }
}

impl StoredValue for usize {
    fn write(&self) -> Cow<'_, str> {
        self.to_string().into()
    }

    fn read(text: &str) -> Option<Self> {
        text.parse().ok().filter(|number: &Self| number.write() == text)
    }
}

impl StoredValue for Box<BrokenRule> {
    fn write(&self) -> Cow<'_, str> {
        self.to_text().into()
    }

    fn read(text: &str) -> Option<Self> {
        BrokenRule::from_text(text).map(Box::new)
    }
}

impl StoredValue for Box<BrokenReference> {
    fn write(&self) -> Cow<'_, str> {
        self.to_text().into()
    }

    fn read(text: &str) -> Option<Self> {
        BrokenReference::from_text(text).map(Box::new)
    }
}

impl StoredValue for VersionChange {
    fn write(&self) -> Cow<'_, str> {
        match &self.applied {
            Some(applied) => format!("{}, was {applied}", self.version).into(),
            None => format!("{}, new", self.version).into(),
        }
    }

    fn read(text: &str) -> Option<Self> {
        let (version, rest) = text.split_once(", ")?;
        let applied = if rest == "new" { None } else { Some(rest.strip_prefix("was ")?.to_owned()) };
        Some(Self { version: version.to_owned(), applied })
    }
}

impl PermissionObstacle {
    const ALL: [Self; 4] = [Self::NotInApplyPolicies, Self::NotInProviderRole, Self::NotInBoundary, Self::Denied];

    const fn stored(self) -> &'static str {
        match self {
            Self::NotInApplyPolicies => "is not allowed",
            Self::NotInProviderRole => "is not allowed to the provider's role",
            Self::NotInBoundary => "is outside the permissions boundary",
            Self::Denied => "is denied",
        }
    }
}

impl StoredValue for MissingPermission {
    fn write(&self) -> Cow<'_, str> {
        format!("{} {}", self.actions.join("|"), self.obstacle.stored()).into()
    }

    fn read(text: &str) -> Option<Self> {
        let (actions, obstacle) = text.split_once(' ')?;
        Some(Self {
            actions: actions.split('|').map(str::to_owned).collect(),
            obstacle: PermissionObstacle::ALL.into_iter().find(|known| known.stored() == obstacle)?,
        })
    }
}

#[cfg(test)]
mod tests;
