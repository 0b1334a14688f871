//! Describes findings from the projection, and orders them by severity.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use plangate_findings::{Detail, FindingCode, FindingRecord, Grade, Severity, other_workspaces_use};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::losses::Losses;
use crate::access::{Origins, StepBudget};
use crate::description::{Description, OBJECT};
use crate::index::WorkspaceIndex;
use crate::object_name::ObjectName;
use crate::objects::Sentences;
use crate::revisions::reads_as_revision;
use crate::sentence::{Sentence, say};
use crate::{access, breakage, frozen_values, harm, hidden_denials, permissions, sides};

const PLAN_ROLE_REMEDY: &str = "Name the apply role or your administrators instead of `aws_caller_identity`";
const EKS: &str = " (EKS module: `enable_cluster_creator_admin_permissions = false`, `access_entries`, \
    `kms_key_administrators`)";

/// A finding with what the projection tells about it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Described<'f> {
    /// The finding.
    pub finding: &'f FindingRecord,
    /// `None` if its reason says all that is known.
    pub description: Option<Description>,
    /// What the description calls the resource.
    pub object: Option<ObjectName>,
    /// Whether the comparisons ran out of steps, so that the severity can be too low.
    pub is_over_budget: bool,
}

/// The descriptions that the decision about a plan has needed, if they are also those that people see.
#[derive(Debug, Clone, Default)]
pub struct Descriptions(BTreeMap<FindingRecord, (Option<Description>, Option<ObjectName>)>);

impl Descriptions {
    /// None of `described` may be over budget.
    pub(crate) fn new(described: Vec<Described<'_>>) -> Self {
        Self(described.into_iter().map(|one| (one.finding.clone(), (one.description, one.object))).collect())
    }

    /// Returns `None` unless it has all `findings`, because a sentence can be about several.
    pub fn get<'f>(&self, findings: &'f [FindingRecord]) -> Option<Vec<Described<'f>>> {
        let described = |finding: &'f FindingRecord| {
            let (description, object) = self.0.get(finding)?.clone();
            Some(Described { finding, description, object, is_over_budget: false })
        };
        findings.iter().map(described).collect()
    }
}

/// Describes findings, in their order. `account` is the one in which the plan acts, if it is known.
pub fn describe<'f>(
    findings: &'f [FindingRecord],
    index: Option<&WorkspaceIndex<'_, '_>>,
    account: Option<&str>,
) -> Vec<Described<'f>> {
    // Each result says whether the steps have lasted until it.
    StepBudget::run(|budget| describe_within(findings, index, account, budget)).found
}

fn describe_within<'f>(
    findings: &'f [FindingRecord],
    index: Option<&WorkspaceIndex<'_, '_>>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Vec<Described<'f>> {
    let resource_of = |finding: &'f FindingRecord| {
        let subject = finding.object()?;
        let mut at_address = index?.at_address(subject.0);
        match (at_address.next(), at_address.next()) {
            // Before 0.7, most findings about a deposed object lack its key.
            (only, None) if subject.1.is_none() => only,
            _ => index?.resource(subject),
        }
    };
    let has_cluster =
        index.is_some_and(|index| index.plan.resources.iter().any(|one| one.kind.starts_with("aws_eks_")));
    // Better words must not use up the steps on which grades depend.
    let budget_for_words = budget.another();
    let origins = index.map(|index| Origins::of(index, account, budget));
    let objects = index.map(Sentences::of);
    let losses = LazyCell::new(|| index.map(|index| Losses::from_index(index, budget)).unwrap_or_default());
    let later_reads = permissions::LaterReads::new(findings, index);
    let mut tables = harm::Tables::default();
    let mut last = None;
    let mut description = |finding: &'f FindingRecord| {
        let real = finding
            .to_real_finding()
            .filter(|real| !matches!(real.detail, Some(Detail::UsedBy(_) | Detail::WritesMetricOf(_))))?;
        let reason = Some(real.reason).filter(|reason| reason.is_described())?;
        if reason == FindingCode::PlanRoleGranted {
            let text = say!("plan-role", "Unreviewed plans gain access to the resource, through the plan role");
            let text = text.about(Sentence::ANY_OWNER);
            let remedy = [PLAN_ROLE_REMEDY, if has_cluster { EKS } else { "" }].concat();
            return Some(Description::ungraded(text).with_remedy(Sentence::new(
                "name-apply-role",
                &[&has_cluster],
                remedy,
            )));
        }
        let subject = finding.object()?;
        let resource = resource_of(finding)?;
        let is_in_use = resource.details.deposed.is_none();
        if let Some(Detail::UsedElsewhere(count)) = real.detail {
            return Some(Description::ungraded(say!(
                "used-elsewhere",
                "{users} {OBJECT}",
                users = other_workspaces_use(count),
                OBJECT
            )));
        }
        if real.detail == Some(Detail::UnknownName) {
            return Some(Description::unseen("name an existing object").with_severity(Severity::Medium));
        }
        if let Some(Detail::Breaks(rule)) = &real.detail {
            return breakage::describe(reason, rule, resource);
        }
        if reason == FindingCode::AccessReduced {
            let general =
                || Description::reduction(say!("takes-some-access", "{OBJECT} takes some access away", OBJECT));
            return Some(losses.describe_reduction(subject.0, finding.attribute().as_deref()).unwrap_or_else(general));
        }
        if reason.is_breakage() {
            return None;
        }
        if reason.is_about_objects() {
            return objects.as_ref()?.describe(finding, resource);
        }
        let attribute = finding.attribute();
        let path = attribute.as_deref();
        let origins = origins.as_ref()?;
        last.take_if(|(known, _)| *known != subject);
        let (_, [before, after]) = &*last.get_or_insert_with(|| (subject, origins.sides(resource)));
        let change = sides::Change { kind: &resource.kind, actions: &resource.actions, before, after };
        let of_harm = harm::describe(change, tables.of(&resource.kind), reason, path, budget);
        if reason == FindingCode::AccessLost {
            let lost = Description::joined(
                of_harm.into_iter().chain(losses.describe(subject.0, path).filter(|_| is_in_use)).collect(),
            );
            if lost.is_none()
                && resource.actions == Actions::Update
                && [before, after].into_iter().any(Value::has_redacted)
            {
                return Some(Description::unseen("take access away"));
            }
            // The policy that an attachment brings can be an unchanged resource.
            let general = if resource.actions.creates() {
                say!("brings-denials", "{OBJECT} gets a policy with new denials", OBJECT)
            } else {
                say!("takes-access", "{OBJECT} takes access away", OBJECT)
            };
            let lost = lost.unwrap_or_else(|| Description::loss(general));
            let is_minor = matches!(real.detail, Some(Detail::MinorLoss | Detail::MinorLossIn(_)));
            return Some(if is_minor { lost.with_severity(Severity::Medium) } else { lost });
        }
        let of_partial_values = || {
            if reason.is_harm() {
                return None;
            }
            let of_unknown = origins.describe(resource, change, path);
            of_unknown.or_else(|| access::describe_visible_part(resource, path?, account, budget))
        };
        let found =
            of_harm.or_else(of_partial_values).unwrap_or_else(|| access::describe(change, path, account, budget));
        if reason.is_harm() {
            return Some(found);
        }
        let found = access::with_context(found, change, path, account, &budget_for_words);
        Some(if is_in_use && access::losses::gives_access(&resource.kind) {
            losses.correct(resource, path, found)
        } else {
            found
        })
    };
    let described = |finding: &'f FindingRecord| {
        let resource = resource_of(finding);
        let is_replaced = finding.reason == FindingCode::ProtectedReplaced.code() && finding.path.is_none();
        let description = if is_replaced && resource.is_some_and(reads_as_revision) {
            let text = say!("new-revision", "A new revision of {OBJECT} requires manual approval", OBJECT);
            Some(Description::graded(text, []).with_severity(Severity::Low))
        } else {
            let of_permissions = later_reads.describe(finding).or_else(|| permissions::describe(finding));
            let of_reads = || frozen_values::describe(finding).or_else(|| hidden_denials::describe(finding));
            of_permissions.or_else(of_reads).or_else(|| description(finding))
        };

        let is_about_itself = FindingCode::of_code(&finding.reason).is_some_and(FindingCode::is_about_objects)
            || finding.detail().is_some_and(|detail| detail.is_about_users());
        let name = if is_about_itself { ObjectName::from_resource } else { ObjectName::from_target };
        let object = resource.filter(|_| description.is_some()).map(name);
        let description = description.map(|description| object.iter().fold(description, Description::name_object));
        Described { finding, description, object, is_over_budget: budget.has_given_up() }
    };
    findings.iter().map(described).collect()
}

impl Described<'_> {
    /// Returns how much the finding matters.
    pub fn severity(&self) -> Severity {
        let described = self.description.as_ref().and_then(Description::severity);
        described.unwrap_or_else(|| self.finding.severity())
    }

    /// Returns a key that sorts by severity, and then by how far access reaches.
    pub fn rank(&self) -> (u8, u8) {
        let position = match &self.description {
            Some(one) if !one.is_certain => 3,
            Some(one) if one.is_unlimited || one.grades.contains(&Grade::Public) => 0,
            Some(_) => 1,
            None => 2,
        };
        (self.severity().sort_key(), position)
    }
}
