//! What resources of Azure grant: roles, and traffic through security rules and firewalls.

use std::net::Ipv4Addr;

use plangate_findings::{Grade, Text, text};
use plangate_plan::value::Value;

use crate::access::sentences::sources;
use crate::access::sentences::wording::{at, named, quoted, visible};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::say;

/// Built-in roles have the same id in every tenant.
const ROLES: [(&str, &str); 5] = [
    ("8e3af657-a8ff-443c-a75c-2fe8c4bcb635", "Owner"),
    ("b24988ac-6180-42a0-ab88-20f7382dd24c", "Contributor"),
    ("18d7d88d-d35e-4fb5-a5c3-7773c20a72d9", "User Access Administrator"),
    ("f58310d9-a9f6-439a-9e8d-f62e7b41a168", "Role Based Access Control Administrator"),
    ("acdd72a7-3385-48ef-bd42-f606fba81ae7", "Reader"),
];
/// More addresses than those of one company, as in a /16.
const VAST: u32 = 1 << 16;

/// `kind` is the type without its prefix.
pub(super) fn grants(kind: &str, resource: &Value<'_>, budget: &StepBudget) -> Vec<Description> {
    let grants = match kind {
        _ if resource.is_empty() => None,
        "role_assignment" | "pim_active_role_assignment" | "pim_eligible_role_assignment" => {
            Some(vec![assignment(resource)])
        }
        "role_definition" => Some(definition(resource)),
        "network_security_rule" => security_rule(resource, budget),
        "network_security_group" => {
            let rules: Option<Vec<_>> =
                at(resource, "security_rule").into_iter().map(|rule| security_rule(rule, budget)).collect();
            rules.map(|rules| rules.concat())
        }
        _ if kind.ends_with("_firewall_rule") => firewall_rule(resource).map(|one| vec![one]),
        _ => None,
    };
    grants.unwrap_or_default()
}

fn assignment(resource: &Value<'_>) -> Description {
    let id = visible(resource.get("role_definition_id")).and_then(|id| id.rsplit('/').next());
    let built_in = ROLES.iter().find(|(known, _)| id.is_some_and(|id| id.eq_ignore_ascii_case(known)));
    let role = visible(resource.get("role_definition_name")).or(built_in.map(|(_, name)| *name)).or(id);
    let scope = match visible(resource.get("scope")).map(|scope| Vec::from_iter(scope.split('/'))).as_deref() {
        Some(["", "subscriptions", id]) => text!("subscription {id}", id = Text::name(id)),
        Some([.., kind, name]) => Text::name(&format!("{kind}/{name}")),
        _ => named(resource.get("scope"), "scope"),
    };
    let what = role.map_or("an unknown or redacted role".into(), quoted);
    let text = say!(
        "assigns",
        "Gives {what} on {scope} to {principal}",
        what,
        scope,
        principal = named(resource.get("principal_id"), "principal")
    );
    let role = role.unwrap_or_default().to_lowercase();
    // A principal can be a guest from another tenant.
    let outside = &[Grade::OtherAccount];
    if role == "contributor" || role.contains("owner") || role.contains("admin") {
        let description = Description::graded(text, [Grade::Administrative]).possibly(outside);
        return Description { is_unlimited: role == "owner", ..description };
    }
    Description::graded(text, []).possibly(if role == "reader" {
        outside
    } else {
        &[Grade::Administrative, Grade::OtherAccount]
    })
}

fn definition(role: &Value<'_>) -> Vec<Description> {
    let actions = at(role, "permissions.actions").into_iter().filter_map(visible);
    let wide = actions
        .filter(|action| action.ends_with('*') || action.starts_with("Microsoft.Authorization/roleAssignments/w"));
    let grant = |action| {
        Description::graded(
            say!("role-allows", "The role allows {action}", action = Text::name(action)),
            [Grade::Administrative],
        )
    };
    wide.map(|action| grant(action).possibly(Grade::ALL)).collect()
}

/// `None` if the effect of the rule cannot be seen.
fn security_rule(rule: &Value<'_>, budget: &StepBudget) -> Option<Vec<Description>> {
    if visible(rule.get("access"))?.eq_ignore_ascii_case("deny") {
        return Some(Vec::new());
    }
    let all = |names: &[&str]| Vec::from_iter(names.iter().flat_map(|name| at(rule, name)));
    let ports = all(&["destination_port_range", "destination_port_ranges"]);
    let ports: Vec<_> = ports.into_iter().map(|port| sources::ports(rule.get("protocol"), port)).collect();
    if visible(rule.get("direction"))?.eq_ignore_ascii_case("outbound") {
        let outgoing = |ports| {
            Description::graded(say!("egress", "Allows outgoing traffic on {ports}", ports), [Grade::FurtherActions])
        };
        return Some(ports.into_iter().map(outgoing).collect());
    }
    let sources = all(&["source_address_prefix", "source_address_prefixes", "source_application_security_group_ids"]);
    sources::all_opened(&ports, &sources, budget).filter(|all| !all.is_empty() || !rule.has_unseen())
}

fn firewall_rule(rule: &Value<'_>) -> Option<Description> {
    let address =
        |names: [&str; 2]| names.into_iter().find_map(|name| visible(rule.get(name)))?.parse::<Ipv4Addr>().ok();
    let first = address(["start_ip_address", "start_ip"])?;
    let last = address(["end_ip_address", "end_ip"])?;
    let range = if first == last { first.to_string() } else { format!("{first}-{last}") };
    let (whom, grade) = match last.to_bits().checked_sub(first.to_bits())? {
        u32::MAX => ("the internet".to_owned(), Grade::Public),
        0 if first.is_unspecified() => ("all of Azure, including other customers".to_owned(), Grade::Public),
        _ if first.is_private() && last.is_private() && first.octets().first() == last.octets().first() => {
            (range, Grade::FurtherActions)
        }
        further if further >= VAST => (range, Grade::Public),
        _ => (range, Grade::OtherAccount),
    };
    Some(Description::graded(say!("server-opens", "The server opens to {whom}", whom), [grade]))
}
