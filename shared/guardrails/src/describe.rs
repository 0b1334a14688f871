//! Describes findings from the projection, and orders them by gravity.

use std::collections::BTreeMap;

use plangate_projection::ProjectionView;

use crate::access::{self, Origins, StepBudget};
use crate::description::{Description, Grade};
use crate::finding::Reason;
use crate::objects::Sentences;
use crate::record::FindingRecord;
use crate::{harm, sides};

const PLAN_ROLE: &str = "Gives rights to the plan role, and so to unreviewed plans. Name the apply role or your \
    administrators in place of `aws_caller_identity`";
const EKS: &str = " (EKS module: `enable_cluster_creator_admin_permissions = false`, `access_entries`, \
    `kms_key_administrators`)";

/// A finding with what the projection tells about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Described<'f> {
    /// The finding.
    pub finding: &'f FindingRecord,
    /// `None` if its reason says all that is known.
    pub description: Option<Description>,
    /// Whether the finding is the protection of a resource that only gets a new revision.
    pub is_revision: bool,
}

/// Describes findings, in their order. `account` is the one in which the plan acts, if it is known.
#[must_use]
pub fn describe<'f>(
    findings: &'f [FindingRecord],
    view: Option<&ProjectionView<'_>>,
    account: Option<&str>,
) -> Vec<Described<'f>> {
    let mut resources = BTreeMap::new();
    for resource in view.into_iter().flat_map(|view| &view.resources) {
        // A leftover object has the address of the one in use, and a finding can be about either.
        resources.entry(resource.address.as_ref()).and_modify(|one| *one = None).or_insert(Some(resource));
    }
    let has_cluster = resources.values().flatten().any(|one| one.kind.starts_with("aws_eks_"));
    let budget = StepBudget::new();
    let origins = view.map(|view| Origins::of(view, account, &budget));
    let objects = view.map(Sentences::of);
    let mut tables = harm::Tables::default();
    let mut last = None;
    let mut description = |finding: &'f FindingRecord| {
        let reason = Reason::of_code(&finding.reason).filter(|reason| reason.is_described())?;
        if reason == Reason::PlanRoleGranted {
            return Some(Description::ungraded([PLAN_ROLE, if has_cluster { EKS } else { "" }].concat()));
        }
        let (address, path) = (finding.address.as_deref()?, finding.path.as_deref());
        let resource = (*resources.get(address)?)?;
        if reason.is_about_objects() {
            return objects.as_ref()?.describe(finding, resource);
        }
        let origins = origins.as_ref()?;
        last.take_if(|(known, _)| *known != address);
        let (_, [before, after]) = &*last.get_or_insert_with(|| (address, origins.sides(resource)));
        let change = sides::Change { kind: &resource.kind, actions: &resource.actions, before, after };
        let of_harm = harm::describe(change, tables.of(&resource.kind), reason, path, &budget);
        let of_partial_values = || {
            if reason.is_harm() {
                return None;
            }
            let of_unknown = origins.describe(resource, change, path);
            of_unknown.or_else(|| access::describe_visible_part(resource, path?, account, &budget))
        };
        Some(of_harm.or_else(of_partial_values).unwrap_or_else(|| access::describe(change, path, account, &budget)))
    };
    let is_revision = |finding: &FindingRecord| {
        let resource = finding.address.as_deref().and_then(|address| *resources.get(address)?);
        let is_replaced = finding.reason == Reason::ProtectedReplaced.code() && finding.path.is_none();
        is_replaced && resource.is_some_and(crate::revisions::is_revision)
    };
    let described =
        |finding| Described { finding, description: description(finding), is_revision: is_revision(finding) };
    findings.iter().map(described).collect()
}

/// The levels of [`Described::rank`] that people see, the gravest first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Gravity {
    /// Something is lost, opened wide or weakened, or the plan cannot be trusted.
    Danger,
    /// A person should look at it.
    Finding,
    /// The change is larger than the policy allows, or of a kind that it leaves to people. Nothing is known to be wrong.
    Limit,
}

impl Described<'_> {
    /// The level of the rank.
    #[must_use]
    pub fn gravity(&self) -> Gravity {
        match self.rank() {
            0..=5 => Gravity::Danger,
            6..=8 => Gravity::Finding,
            _ => Gravity::Limit,
        }
    }

    /// The lower, the graver.
    #[must_use]
    pub fn rank(&self) -> u8 {
        let reason = Reason::of_code(&self.finding.reason);
        match (reason, &self.description) {
            (Some(reason), _) if reason <= Reason::ManagesGate || reason == Reason::StoppedChange => 0,
            _ if self.is_revision => 9,
            (Some(Reason::ChangeCountExceeded | Reason::ProjectionOverBudget), _) => 9,
            // These are gaps in the set-up, and are found whatever the change is.
            (Some(Reason::ProviderVersionUnlocked | Reason::PolicyPatternUseless), _) => 7,
            (_, Some(one)) if !one.is_certain => 8,
            (_, Some(one)) if one.is_unlimited || one.grades.contains(&Grade::Public) => 1,
            (Some(Reason::PlanRoleGranted), _) => 2,
            (_, Some(one)) if one.grades.contains(&Grade::Administrative) => 3,
            (_, Some(one)) if one.grades.contains(&Grade::OtherAccount) => 4,
            // The first screen shows deletions anyway, so their findings must not displace this one.
            (Some(Reason::SameObject), _) => 4,
            (Some(reason), _) if reason <= Reason::ProtectedChanged || reason.is_harm() => 5,
            (Some(Reason::ApplyMayFail | Reason::DestroyRequested | Reason::Rollback | Reason::OutputRemoved), _) => 5,
            (Some(Reason::UpstreamChanged | Reason::MergeOutdated), _) => 5,
            (Some(reason), _) if reason.is_broken_condition() => 6,
            (_, Some(_)) => 6,
            (_, None) => 7,
        }
    }
}
