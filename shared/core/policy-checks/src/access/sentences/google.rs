//! What resources of Google grant: roles, and traffic through firewalls.

use plangate_findings::{Grade, Text, text};
use plangate_plan::value::Value;

use crate::access::sentences::sources;
use crate::access::sentences::wording::{at, in_words, named, quoted, visible};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::{Sentence, say};

const EVERYBODY: [(&str, &str); 2] =
    [("allUsers", "anyone (`allUsers`)"), ("allAuthenticatedUsers", "every Google account (`allAuthenticatedUsers`)")];
/// Attributes that name the object of a grant, the most specific first.
const OBJECTS: &str = "bucket secret_id table_id dataset_id service_account_id crypto_key_id key_ring_id topic \
    subscription service cloud_function repository name folder org_id";
/// Parts of the names of roles with which a member may do everything in a service, or act as another one.
const ADMINISTRATIVE: [&str; 5] =
    ["admin", "owner", "roles/editor", "serviceaccounttokencreator", "serviceaccountuser"];

/// `kind` is the type without its prefix.
pub(super) fn grants(kind: &str, resource: &Value<'_>, budget: &StepBudget) -> Vec<Description> {
    match kind.rsplit_once("_iam_") {
        Some((object, "member" | "binding")) => binding(object, resource, resource),
        Some((object, "policy")) => {
            let policy = visible(resource.get("policy_data")).and_then(Value::of_document).unwrap_or(Value::Null);
            policy.get("bindings").elements().iter().flat_map(|one| binding(object, resource, one)).collect()
        }
        _ if kind == "compute_firewall" => firewall(resource, budget).unwrap_or_default(),
        // Access lists have several forms, such as `READER:allUsers`.
        _ => {
            let entries = resource.leaves().into_iter().filter_map(visible);
            let public = entries.filter_map(|entry| everybody(entry.rsplit(':').next()?));
            let grant = |whom| Description::graded(say!("public", "Gives access to {whom}", whom), [Grade::Public]);
            public.map(|whom| grant(whom).possibly(Grade::ALL)).collect()
        }
    }
}

fn everybody(member: &str) -> Option<&'static str> {
    EVERYBODY.iter().find(|(name, _)| *name == member).map(|(_, words)| *words)
}

fn binding(object: &str, resource: &Value<'_>, binding: &Value<'_>) -> Vec<Description> {
    let project = visible(resource.get("project"));
    let name =
        if object == "project" { project } else { OBJECTS.split(' ').find_map(|name| visible(resource.get(name))) };
    let name = name.map(|name| text!(" {name}", name = quoted(name))).unwrap_or_default();
    let object = in_words(object);
    let role = binding.get("role");
    let members = binding.get("member").as_list().iter().chain(binding.get("members").as_list());
    let grant = |member: &Value<'_>| {
        let whom = match visible(member) {
            Some(member) => everybody(member).map_or_else(|| Text::name(member), Text::from),
            None => named(member, "member"),
        };
        let text = say!(
            "binds",
            "Gives {role} to {whom}, on {on}",
            role = named(role, "role"),
            whom,
            on = text!("{object}{name}", object, name)
        );
        with_role(with_member(text, visible(member), project), visible(role))
    };
    members.map(grant).collect()
}

/// A plan does not have the domain of the organization, so every person counts as outside of it.
fn with_member(text: Sentence, member: Option<&str>, project: Option<&str>) -> Description {
    match member.and_then(|member| member.split_once(':')) {
        _ if member.and_then(everybody).is_some() => Description::graded(text, [Grade::Public]),
        Some(("user" | "group" | "domain", _)) => Description::graded(text, [Grade::OtherAccount]),
        Some(("serviceAccount", address)) => {
            let home = address.strip_suffix(".iam.gserviceaccount.com").and_then(|rest| rest.rsplit('@').next());
            match home.zip(project) {
                Some((home, project)) if home == project => Description::graded(text, []),
                Some((home, _)) if !home.starts_with("gcp-sa-") => Description::graded(text, [Grade::OtherAccount]),
                _ => Description::graded(text, []).possibly(&[Grade::OtherAccount]),
            }
        }
        _ => Description::ungraded(text),
    }
}

fn with_role(mut description: Description, role: Option<&str>) -> Description {
    // A custom role can have any name and any permissions.
    let predefined = role.filter(|role| role.starts_with("roles/")).unwrap_or_default().to_lowercase();
    if ADMINISTRATIVE.iter().any(|part| predefined.contains(part)) {
        description.grades.insert(Grade::Administrative);
        description.is_unlimited = predefined == "roles/owner";
        return description;
    }
    let is_narrow = ["viewer", "reader", "invoker"].iter().any(|end| predefined.ends_with(end));
    if is_narrow { description } else { description.possibly(&[Grade::Administrative]) }
}

/// The addresses of such a firewall rule are those that it blocks.
pub(super) fn only_denies(kind: &str, rule: &Value<'_>) -> bool {
    kind == "google_compute_firewall" && rule.get("allow").is_empty() && !rule.get("deny").is_empty()
}

fn firewall(rule: &Value<'_>, budget: &StepBudget) -> Option<Vec<Description>> {
    let allowed = rule.get("allow");
    if allowed.is_unseen() || *rule.get("disabled") == Value::Bool(true) {
        return None;
    }
    let mut ports = Vec::new();
    for block in allowed.elements() {
        let listed = block.get("ports").as_list();
        let listed = if listed.is_empty() { &[Value::Null] } else { listed };
        ports.extend(listed.iter().map(|port| sources::ports(block.get("protocol"), port)));
    }
    if visible(rule.get("direction")) == Some("EGRESS") {
        let outgoing = |ports| {
            Description::graded(say!("egress", "Allows outgoing traffic on {ports}", ports), [Grade::FurtherActions])
        };
        return Some(ports.into_iter().map(outgoing).collect());
    }
    let names = ["source_ranges", "source_tags", "source_service_accounts"];
    let sources: Vec<&Value<'_>> = names.into_iter().flat_map(|name| at(rule, name)).collect();
    // Without a source, a rule is for all.
    let any = Value::String("*".into());
    sources::all_opened(&ports, &if sources.is_empty() { vec![&any] } else { sources }, budget)
}
