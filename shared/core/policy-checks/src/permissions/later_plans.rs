//! Finds new resources that the plan role cannot refresh. Their apply succeeds, and every plan after it fails.

use std::collections::BTreeSet;

use plangate_base::display::capital;
use plangate_catalog::plan_needs;
use plangate_catalog::plan_needs::PlanNeed;
use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, Text};
use plangate_plan::actions::Actions;
use plangate_plan::address::type_of_address;
use plangate_plan::document::{PLAN_ROLE_PREFIX, PlanDocument, Referred, Row};

use super::roles::{readable_roles, role_of};
use crate::access::StepBudget;
use crate::description::Description;
use crate::sentence::{Sentence, say};
use crate::subject::Subjects;

pub(super) fn plan_roles_to_check(document: &PlanDocument<'_>) -> BTreeSet<String> {
    creations(document).map(|creation| creation.role).collect()
}

pub(super) fn check(document: &PlanDocument<'_>, budget: &StepBudget, findings: &mut Vec<Finding>) {
    let mut creations = creations(document).peekable();
    if creations.peek().is_none() {
        return;
    }

    let roles = readable_roles(document);
    let rows = Subjects::new(&document.planned().rows);
    for Creation { row, role, action } in creations {
        let Some(role) = roles.get(role.as_str()) else { continue };
        let is_unlisted = |arn: String| !role.policies.may_allow_on(action, &arn, &budget.another());
        if role.obstacle(action, budget).is_some() || secret_arn(document, &rows, row).is_some_and(is_unlisted) {
            findings.push(
                Finding::about(FindingCode::NextPlanFails, row.object()).with(Detail::PlanLacks(action.to_owned())),
            );
        }
    }
}

/// A new resource whose refresh needs an action.
struct Creation<'p, 'd> {
    row: &'p Row<'d>,
    /// The key of its plan role.
    role: String,
    action: &'static str,
}

fn creations<'p, 'd>(document: &'p PlanDocument<'d>) -> impl Iterator<Item = Creation<'p, 'd>> {
    let created = document.planned().rows.iter().filter(|row| row.actions == Actions::Create);
    created.filter_map(|row| {
        let action = need_of(&row.kind)?.action.as_deref()?;
        Some(Creation { row, role: format!("{PLAN_ROLE_PREFIX}{}", role_of(document, row)?), action })
    })
}

/// Only a need that holds for every resource of an AWS type is certain.
fn need_of(kind: &str) -> Option<&'static PlanNeed> {
    let mut needs = plan_needs().of_block("resource", kind).filter(|need| need.reads.is_none());
    needs.find(|need| need.action.is_some() && need.with.is_empty() && need.providers.is_empty())
}

/// A pattern for the ARN of the secret that a version belongs to, if its name is known.
fn secret_arn(document: &PlanDocument<'_>, rows: &Subjects<'_, Row<'_>>, version: &Row<'_>) -> Option<String> {
    let text = |row: &Row<'_>, name: &str| Some(row.excerpt(|one| one == name).after?.get(name).text()?.to_owned());
    let of_name = |name: String| format!("arn:*:secretsmanager:*:*:secret:{name}-??????");
    if let Some(id) = text(version, "secret_id") {
        return Some(if id.starts_with("arn:") { id } else { of_name(id) });
    }

    let references = document.sole_references()?.0.get(version.address.as_ref())?;
    let Referred::One(secret) = references.get("secret_id")? else { return None };
    let secret = rows.in_use(&secret.address).filter(|row| row.kind == "aws_secretsmanager_secret")?;
    text(secret, "name").or_else(|| Some(text(secret, "name_prefix")? + "?*")).map(of_name)
}

/// Describes such a finding. That needs no plan.
pub(super) fn describe(finding: &FindingRecord) -> Option<Description> {
    let Some(Detail::PlanLacks(action)) = finding.to_real_finding()?.detail else { return None };
    let kind = type_of_address(finding.address.as_deref()?)?;
    let text = say!(
        "plans-lack",
        "The next plan will fail~, because plans cannot call {action}",
        action = Text::name(&action)
    );
    let remedy = Sentence::new("allow-plans", &[&kind], capital(&need_of(kind)?.advice));
    Some(Description::graded(text, []).with_remedy(remedy))
}
