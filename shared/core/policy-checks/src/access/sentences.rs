//! Chooses the sentence for a finding about access. If none fits, the description is vague, and people see "not checked".

mod azure;
pub(super) mod exposures;
mod google;
mod kubernetes;
mod sources;
mod templates;
mod wording;

use std::collections::BTreeSet;

use plangate_findings::{Grade, Severity};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::outsiders::Outsider;
use crate::access::step_budget::StepBudget;
use crate::access::{containers, describe as by_rules, destinations, outsiders, table};
use crate::description::{Description, OBJECT};
use crate::sentence::say;
use crate::sides::Change;

pub(super) use sources::ADDRESS_LISTS;

/// Types in which a URL is the site's own origin or its issuer of tokens, and receives no data.
const SIGN_IN_AND_CORS_TYPES: [&str; 4] = [
    "aws_apigatewayv2_api",
    "aws_apigatewayv2_authorizer",
    "aws_iam_openid_connect_provider",
    "aws_s3_bucket_cors_configuration",
];

/// Describes the finding about the attribute `path`, or about the whole resource.
pub(crate) fn describe(
    change: Change<'_>,
    path: Option<&str>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Description {
    if change.before.is_unseen() || change.after.is_unseen() {
        return Description::unseen("widen access");
    }
    if let Some((description, name)) = of_containers(change, path).zip(path) {
        // A URL in an environment variable still counts for the grade, but is no reason for a higher severity.
        let [before, after] = [change.before, change.after].map(|side| containers::without_harmless(name, side));
        let weighed =
            with_outsiders(description.clone(), Change { before: &before, after: &after, ..change }, path, account);
        return with_outsiders(description, change, path, account)
            .with_severity(weighed.severity().unwrap_or(Severity::Medium));
    }
    let description = of_grants(change, path, budget)
        .or_else(|| templates::describe(change, path))
        .or_else(|| destinations::describe(change, path?, account))
        .or_else(|| by_rules::describe(change, path, account, budget));
    description
        .map_or_else(|| without_sentence(change, path, account), |one| with_outsiders(one, change, path, account))
}

/// Even a setting that plangate does not understand can name another account.
fn without_sentence(change: Change<'_>, path: Option<&str>, account: Option<&str>) -> Description {
    let is_minor = path.is_none() && !matches!(change.actions, Actions::Create | Actions::Update);
    let found = with_outsiders(Description { is_minor, ..Description::not_understood() }, change, path, account);
    if !found.grades.contains(&Grade::OtherAccount) {
        return found;
    }

    let names = attributes(change, path);
    let new = names.iter().flat_map(|name| outsiders::new_in(change, name, account)).collect();
    let text =
        say!("names-outsiders", "{OBJECT} now refers to {outsiders}", OBJECT, outsiders = outsiders::in_words(&new));
    found.reworded(Description::graded(text, [Grade::OtherAccount]))
}

/// The attributes that a finding is about.
fn attributes<'v>(change: Change<'v>, path: Option<&'v str>) -> Vec<&'v str> {
    let changed = || change.before.differing(change.after).into_iter().filter(|name| !table::is_harmless(name));
    path.map_or_else(|| changed().collect(), |name| vec![name])
}

fn of_containers(change: Change<'_>, path: Option<&str>) -> Option<Description> {
    Description::joined(containers::privileges(change, path?))
}

/// What a resource grants after the change, and did not before.
fn of_grants(change: Change<'_>, path: Option<&str>, budget: &StepBudget) -> Option<Description> {
    let names = attributes(change, path);
    let grants = |resource: &Value<'_>| {
        let mut all = match change.kind.split_once('_') {
            Some(("azurerm", kind)) => azure::grants(kind, resource, budget),
            Some(("google", kind)) => google::grants(kind, resource, budget),
            Some(("kubernetes", kind)) => kubernetes::grants(kind, resource, budget),
            _ => Vec::new(),
        };
        if all.is_empty() && !google::only_denies(change.kind, resource) {
            all.extend(names.iter().flat_map(|name| sources::admitted(name, resource.get(name))));
        }
        all
    };
    let old: BTreeSet<String> = grants(change.before).into_iter().map(|one| one.text.claim).collect();
    let new =
        Description::joined(grants(change.after).into_iter().filter(|one| !old.contains(&one.text.claim)).collect())?;
    // Only of a new resource are the grants all that happens. A rule can also get another priority, for example.
    let is_complete = *change.actions == Actions::Create && path.is_none();
    let new = if is_complete { new } else { new.possibly(Grade::ALL) };
    let narrows = |name: &&str| sources::only_narrows(name, change.before.get(name), change.after.get(name));
    Some(if names.iter().all(narrows) { new.into_vague() } else { new })
}

/// Adds the other accounts and outside addresses that the values newly name.
fn with_outsiders(
    mut description: Description,
    change: Change<'_>,
    path: Option<&str>,
    account: Option<&str>,
) -> Description {
    let mut new: BTreeSet<Outsider> = BTreeSet::new();
    let mut is_outside = false;
    for name in attributes(change, path).into_iter().filter(|name| !table::is_harmless(name) || *name == "arn") {
        let found = outsiders::new_in(change, name, account);
        // If the own account is not known, most ARNs still have it. Only a destination then counts as another one.
        let counts = |one: &Outsider| {
            matches!(one, Outsider::Address(_))
                || account.is_some()
                || destinations::sent_by(change.kind, name).is_some()
        };
        is_outside |= found.iter().any(counts);
        new.extend(found);
    }
    if is_outside && !description.grades.contains(&Grade::Public) {
        description.grades.remove(&Grade::FurtherActions);
        // With this grade, the sentence has weighed the outsider already.
        if description.grades.insert(Grade::OtherAccount) {
            description.severity = description.severity.map(|severity| severity.at_least(Severity::High));
        }
        if SIGN_IN_AND_CORS_TYPES.contains(&change.kind) && new.iter().all(|one| matches!(one, Outsider::Address(_))) {
            description = description.into_website();
        }
    }
    if !new.is_empty() {
        description = description.possibly(&[Grade::OtherAccount]);
    }

    // An account is easy to overlook inside an ARN.
    let in_arn = new
        .iter()
        .find(|one| matches!(one, Outsider::Account(id) if description.text.claim.contains(&format!(":{id}:"))));
    if account.is_some()
        && let Some(other) = in_arn
    {
        description.details.insert(0, say!("other-account", "{account} is another account", account = other.name()));
    }

    new.retain(|one| !description.sentences().any(|text| text.claim.contains(one.name())));
    if !new.is_empty() {
        description
            .details
            .insert(0, say!("outsiders", "It involves {outsiders}", outsiders = outsiders::in_words(&new)));
        description.is_minor = false;
    }
    description
}
