//! Describes findings from the projection, and orders them by severity.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use plangate_findings::{
    Detail, Finding, FindingCode, FindingRecord, Grade, ObjectName, Severity, other_workspaces_use,
};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::losses::Losses;
use crate::access::{Origins, StepBudget};
use crate::description::{Description, OBJECT};
use crate::index::WorkspaceIndex;
use crate::object_name::{name_resource, name_target};
use crate::objects::Sentences;
use crate::revisions::reads_as_revision;
use crate::sentence::{Sentence, say};
use crate::sides::Change;
use crate::subject::Resource;
use crate::{access, breakage, frozen_values, harm, hidden_denials, permissions, references};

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
    let describe_all = |budget: &StepBudget| {
        let mut describer = Describer::new(findings, index, account, budget);
        findings.iter().map(|finding| describer.describe(finding)).collect()
    };
    StepBudget::run(describe_all).found
}

/// Keeps what the findings of one plan share.
struct Describer<'d> {
    index: Option<&'d WorkspaceIndex<'d, 'd>>,
    account: Option<&'d str>,
    budget: &'d StepBudget,
    /// Better words must not use up the steps on which grades depend.
    budget_for_words: StepBudget,
    objects: Option<Sentences<'d, 'd>>,
    later_reads: permissions::LaterReads,
    losses: OnceCell<Losses<'d>>,
    has_cluster: OnceCell<bool>,
    tables: harm::Tables<'d>,
    /// Both sides of the last resource.
    sides: Option<(&'d Resource<'d>, [Value<'d>; 2])>,
}

impl<'d> Describer<'d> {
    fn new(
        findings: &'d [FindingRecord],
        index: Option<&'d WorkspaceIndex<'d, 'd>>,
        account: Option<&'d str>,
        budget: &'d StepBudget,
    ) -> Self {
        Self {
            index,
            account,
            budget,
            budget_for_words: budget.another(),
            objects: index.map(Sentences::of),
            later_reads: permissions::LaterReads::new(findings, index),
            losses: OnceCell::new(),
            has_cluster: OnceCell::new(),
            tables: harm::Tables::default(),
            sides: None,
        }
    }

    fn describe<'f>(&mut self, finding: &'f FindingRecord) -> Described<'f> {
        let resource = self.resource_of(finding);
        let real = finding.to_real_finding();
        let description = real.as_ref().and_then(|real| self.description(finding, real, resource));

        let mut described =
            Described { finding, description: None, object: None, is_over_budget: self.budget.has_given_up() };
        let Some(description) = description else { return described };
        let is_about_itself = FindingCode::of_code(&finding.reason).is_some_and(FindingCode::is_about_objects)
            || finding.detail().is_some_and(|detail| detail.is_about_users());
        described.object = resource.map(if is_about_itself { name_resource } else { name_target });
        described.description = Some(described.object.iter().fold(description, Description::name_object));
        described
    }

    fn resource_of(&self, finding: &FindingRecord) -> Option<&'d Resource<'d>> {
        let (index, subject) = (self.index?, finding.object()?);
        let mut at_address = index.at_address(subject.0);
        match (at_address.next(), at_address.next()) {
            // Before 0.7, most findings about a deposed object lack its key.
            (only, None) if subject.1.is_none() => only,
            _ => index.resource(subject),
        }
    }

    fn description(
        &mut self,
        finding: &FindingRecord,
        real: &Finding,
        resource: Option<&'d Resource<'d>>,
    ) -> Option<Description> {
        if real.reason == FindingCode::ProtectedReplaced
            && finding.path.is_none()
            && resource.is_some_and(reads_as_revision)
        {
            let text = say!("new-revision", "A new revision of {OBJECT} requires manual approval", OBJECT);
            return Some(Description::graded(text, []).with_severity(Severity::Low));
        }
        let of_record = self.later_reads.describe(finding).or_else(|| permissions::describe(finding));
        let of_record =
            of_record.or_else(|| frozen_values::describe(finding)).or_else(|| hidden_denials::describe(finding));
        if of_record.is_some() || !real.reason.is_described() {
            return of_record;
        }

        match (real.reason, &real.detail, resource) {
            (_, Some(Detail::UsedBy(_) | Detail::WritesMetricOf(_)), _) => None,
            (FindingCode::PlanRoleGranted, ..) => Some(self.of_plan_role()),
            (_, _, None) => None,
            (_, Some(Detail::Reference(broken)), Some(resource)) => {
                references::describe(broken, self.index?.without_predictions(resource)?)
            }
            (_, Some(Detail::UsedElsewhere(count)), _) => {
                let users = other_workspaces_use(*count);
                Some(Description::ungraded(say!("used-elsewhere", "{users} {OBJECT}", users, OBJECT)))
            }
            (_, Some(Detail::UnknownName), _) => {
                Some(Description::unseen("name an existing object").with_severity(Severity::Medium))
            }
            (reason, Some(Detail::Breaks(rule)), Some(resource)) => breakage::describe(reason, rule, resource),
            (FindingCode::AccessReduced, detail, Some(resource)) => {
                let found =
                    self.losses().describe_reduction(&resource.address, detail.as_ref().and_then(Detail::attribute));
                Some(found.unwrap_or_else(|| {
                    Description::reduction(say!("takes-some-access", "{OBJECT} takes some access away", OBJECT))
                }))
            }
            (reason, ..) if reason.is_breakage() => None,
            (reason, _, Some(resource)) if reason.is_about_objects() => {
                self.objects.as_ref()?.describe(finding, resource)
            }
            (_, _, Some(resource)) => self.of_values(real, resource),
        }
    }

    fn of_plan_role(&self) -> Description {
        let is_of_cluster = |one: &Resource<'_>| one.kind.starts_with("aws_eks_");
        let has_cluster = *self
            .has_cluster
            .get_or_init(|| self.index.is_some_and(|index| index.plan.resources.iter().any(is_of_cluster)));
        let text = say!("plan-role", "Unreviewed plans gain access to <the resource>~, through the plan role");
        let remedy = [PLAN_ROLE_REMEDY, if has_cluster { EKS } else { "" }].concat();
        Description::ungraded(text).with_remedy(Sentence::new("name-apply-role", &[&has_cluster], remedy))
    }

    /// Describes a finding about access or harm.
    fn of_values(&mut self, finding: &Finding, resource: &'d Resource<'d>) -> Option<Description> {
        let Self { account, budget, .. } = *self;
        let origins = Origins::of(self.index?, account, budget);
        self.sides.take_if(|(known, _)| !std::ptr::eq(*known, resource));
        self.sides.get_or_insert_with(|| (resource, origins.sides(resource)));
        let (_, [before, after]) = self.sides.as_ref()?;
        let change = Change { kind: &resource.kind, actions: &resource.actions, before, after };

        let path = finding.detail.as_ref().and_then(Detail::attribute);
        let of_harm = harm::describe(change, self.tables.of(&resource.kind), finding.reason, path, budget);
        if finding.reason == FindingCode::AccessLost {
            return Some(self.of_loss(finding, resource, change, of_harm));
        }
        if finding.reason.is_harm() {
            return of_harm;
        }

        let found = of_harm
            .or_else(|| origins.describe(resource, change, path))
            .or_else(|| access::describe_visible_part(resource, path?, account, budget))
            .unwrap_or_else(|| access::describe(change, path, account, budget));
        let found = access::with_context(found, change, path, account, &self.budget_for_words);
        let is_compared = resource.details.deposed.is_none() && access::losses::gives_access(&resource.kind);
        Some(if is_compared { self.losses().correct(resource, path, found) } else { found })
    }

    fn of_loss(
        &self,
        finding: &Finding,
        resource: &Resource<'_>,
        change: Change<'_>,
        of_harm: Option<Description>,
    ) -> Description {
        let mut all: Vec<Description> = of_harm.into_iter().collect();
        if resource.details.deposed.is_none() {
            all.extend(self.losses().describe(&resource.address, finding.detail.as_ref().and_then(Detail::attribute)));
        }
        let is_redacted = || change.before.has_redacted() || change.after.has_redacted();
        let lost = match Description::joined(all) {
            Some(lost) => lost,
            None if resource.actions == Actions::Update && is_redacted() => {
                return Description::unseen("take access away");
            }
            // The policy that an attachment brings can be an unchanged resource.
            None if resource.actions.creates() => {
                Description::loss(say!("brings-denials", "{OBJECT} gets|get a policy with new denials", OBJECT))
            }
            None => Description::loss(say!("takes-access", "{OBJECT} takes access away", OBJECT)),
        };
        let is_minor = matches!(finding.detail, Some(Detail::MinorLoss | Detail::MinorLossIn(_)));
        if is_minor { lost.with_severity(Severity::Medium) } else { lost }
    }

    fn losses(&self) -> &Losses<'d> {
        self.losses.get_or_init(|| self.index.map(|index| Losses::from_index(index, self.budget)).unwrap_or_default())
    }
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
            // Who loses all access matters more than who is named in its place.
            Some(_) if self.finding.reason == FindingCode::AccessLost.code() && self.finding.path.is_none() => 0,
            Some(_) => 1,
            None => 2,
        };
        (self.severity().sort_key(), position)
    }
}
