//! Describes findings from the projection, and orders them by severity.

use std::cell::LazyCell;

use plangate_findings::{Detail, FindingRecord, Grade, Reason, Severity, other_workspaces_use};
use plangate_plan::actions::Actions;
use plangate_projection::ProjectionView;

use crate::access::losses::Losses;
use crate::access::{Origins, StepBudget};
use crate::description::{Description, OBJECT};
use crate::object_name::ObjectName;
use crate::objects::Sentences;
use crate::revisions::reads_as_revision;
use crate::subject::by_subject;
use crate::{access, harm, permissions, sides};

const PLAN_ROLE: &str = "The plan role gains permissions, which every plan can use before it is reviewed";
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

/// Describes findings, in their order. `account` is the one in which the plan acts, if it is known.
#[must_use]
pub fn describe<'f>(
    findings: &'f [FindingRecord],
    view: Option<&ProjectionView<'_>>,
    account: Option<&str>,
) -> Vec<Described<'f>> {
    let resources = view.map(by_subject).unwrap_or_default();
    let resource_of = |finding: &'f FindingRecord| {
        let subject = finding.object()?;
        let mut at_address = resources.range((subject.0, None)..).take_while(|((address, _), _)| *address == subject.0);
        // Before 0.7, most findings about a deposed object lack its key.
        let only = at_address.next().filter(|_| subject.1.is_none() && at_address.next().is_none());
        resources.get(&subject).or(only.map(|(_, resource)| resource)).copied()
    };
    let has_cluster = resources.values().any(|one| one.kind.starts_with("aws_eks_"));
    // Better words must not use up the steps on which grades depend.
    let (budget, budget_for_words) = (StepBudget::new(), StepBudget::new());
    let origins = view.map(|view| Origins::of(view, account, &budget));
    let objects = view.map(Sentences::of);
    let losses = LazyCell::new(|| view.map(Losses::from_view).unwrap_or_default());
    let mut tables = harm::Tables::default();
    let mut last = None;
    let mut description = |finding: &'f FindingRecord| {
        let real = finding
            .to_real_finding()
            .filter(|real| !matches!(real.detail, Some(Detail::UsedBy(_) | Detail::WritesMetricOf(_))))?;
        let reason = Some(real.reason).filter(|reason| reason.is_described())?;
        if reason == Reason::PlanRoleGranted {
            let remedy = [PLAN_ROLE_REMEDY, if has_cluster { EKS } else { "" }].concat();
            return Some(Description::ungraded(PLAN_ROLE).with_remedy(remedy));
        }
        let subject = finding.object()?;
        let resource = resource_of(finding)?;
        let is_in_use = resource.details.deposed.is_none();
        if let Some(Detail::UsedElsewhere(count)) = real.detail {
            return Some(Description::ungraded(format!("{} {OBJECT}", other_workspaces_use(count))));
        }
        if real.detail == Some(Detail::UnknownName) {
            return Some(Description::unseen("name an existing object").with_severity(Severity::Medium));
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
        let of_harm = harm::describe(change, tables.of(&resource.kind), reason, path, &budget);
        if reason == Reason::AccessLost {
            let lost = Description::joined(
                of_harm.into_iter().chain(losses.describe(subject.0, path).filter(|_| is_in_use)).collect(),
            );
            if lost.is_none()
                && resource.actions == Actions::Update
                && [before, after].into_iter().any(sides::has_hidden)
            {
                return Some(Description::unseen("take access away"));
            }
            // The policy that an attachment brings can be an unchanged resource.
            let what =
                if resource.actions.creates() { "brings a policy with new denials" } else { "takes access away" };
            let lost = lost.unwrap_or_else(|| Description::loss(format!("{OBJECT} {what}")));
            let is_minor = matches!(real.detail, Some(Detail::MinorLoss | Detail::MinorLossIn(_)));
            return Some(if is_minor { lost.with_severity(Severity::Medium) } else { lost });
        }
        let of_partial_values = || {
            if reason.is_harm() {
                return None;
            }
            let of_unknown = origins.describe(resource, change, path);
            of_unknown.or_else(|| access::describe_visible_part(resource, path?, account, &budget))
        };
        let found =
            of_harm.or_else(of_partial_values).unwrap_or_else(|| access::describe(change, path, account, &budget));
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
        let is_replaced = finding.reason == Reason::ProtectedReplaced.code() && finding.path.is_none();
        let description = if is_replaced && resource.is_some_and(reads_as_revision) {
            let text = format!("A new revision of {OBJECT} requires manual approval");
            Some(Description::graded(text, []).with_severity(Severity::Low))
        } else {
            permissions::describe(finding).or_else(|| description(finding))
        };

        let is_about_itself = Reason::of_code(&finding.reason).is_some_and(Reason::is_about_objects)
            || finding.detail().is_some_and(|detail| detail.is_about_users());
        let name = if is_about_itself { ObjectName::from_resource } else { ObjectName::from_target };
        let object = resource.filter(|_| description.is_some()).map(name);
        let description = description.map(|description| object.iter().fold(description, Description::name_object));
        Described { finding, description, object, is_over_budget: budget.is_spent() }
    };
    findings.iter().map(described).collect()
}

impl Described<'_> {
    /// Returns how much the finding matters.
    #[must_use]
    pub fn severity(&self) -> Severity {
        let described = self.description.as_ref().and_then(Description::severity);
        described.unwrap_or_else(|| self.finding.severity())
    }

    /// Returns a key that sorts by severity, and then by how far access reaches.
    #[must_use]
    pub fn rank(&self) -> (Severity, u8) {
        let position = match &self.description {
            Some(one) if !one.is_certain => 3,
            Some(one) if one.is_unlimited || one.grades.contains(&Grade::Public) => 0,
            Some(_) => 1,
            None => 2,
        };
        (self.severity(), position)
    }
}
