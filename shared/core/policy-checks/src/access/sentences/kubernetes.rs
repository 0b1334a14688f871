//! What resources of Kubernetes grant: roles, their bindings, services and privileges of pods. Blocks and manifests have the
//! same fields, in two spellings.

use plangate_findings::{Grade, Text, text};
use plangate_plan::value::Value;

use crate::access::pods;
use crate::access::sentences::sources;
use crate::access::sentences::wording::{all_quoted, at, named, visible};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::say;

const EVERYBODY: [(&str, &str); 3] = [
    ("system:anonymous", "anonymous users"),
    ("system:authenticated", "all authenticated users"),
    ("system:unauthenticated", "anonymous users"),
];

/// `kind` is the type without its prefix.
pub(super) fn grants(kind: &str, resource: &Value<'_>, budget: &StepBudget) -> Vec<Description> {
    let (kind, object) = match kind {
        "manifest" => (visible(resource.get("manifest").get("kind")).unwrap_or_default(), resource.get("manifest")),
        _ => (kind.trim_end_matches("_v1"), resource),
    };
    match kind {
        "cluster_role_binding" | "ClusterRoleBinding" => binding(object, "the whole cluster"),
        "role_binding" | "RoleBinding" => binding(object, "its namespace"),
        "cluster_role" | "role" | "ClusterRole" | "Role" => role(object),
        "service" | "Service" => service(object, budget),
        _ => pods::privileges(object.get("spec")),
    }
}

fn either<'v>(object: &'v Value<'v>, in_block: &str, in_manifest: &str) -> Vec<&'v Value<'v>> {
    [at(object, in_block), at(object, in_manifest)].concat()
}

fn binding(object: &Value<'_>, scope: &str) -> Vec<Description> {
    let Some(role) = either(object, "role_ref.name", "roleRef.name").first().copied() else { return Vec::new() };
    let grant = |subject: &Value<'_>| {
        let name = subject.get("name");
        let everybody = EVERYBODY.iter().find(|(known, _)| visible(name) == Some(known));
        let whom = everybody.map_or_else(
            || named(name, "subject"),
            |(name, words)| text!("{words} ({name})", words, name = Text::name(name)),
        );
        let text = say!("binds", "Gives {role} to {whom}, in {scope}", role = named(role, "role"), scope, whom);
        let mut description = match visible(subject.get("kind")) {
            _ if everybody.is_some() => Description::graded(text, [Grade::Public]),
            Some("ServiceAccount") => Description::graded(text, []),
            _ if visible(name).is_some() => Description::graded(text, []).possibly(&[Grade::OtherAccount]),
            _ => Description::ungraded(text),
        };
        if !matches!(visible(role), Some("cluster-admin" | "admin")) {
            return description.possibly(&[Grade::Administrative]);
        }
        description.grades.insert(Grade::Administrative);
        Description { is_unlimited: visible(role) == Some("cluster-admin"), ..description }
    };
    either(object, "subject", "subjects").into_iter().map(grant).collect()
}

/// Who has the role is not known here.
fn role(object: &Value<'_>) -> Vec<Description> {
    let grant = |rule: &Value<'_>| {
        let verbs: Vec<&str> = at(rule, "verbs").into_iter().filter_map(visible).collect();
        let objects = [at(rule, "resources"), either(rule, "non_resource_urls", "nonResourceURLs")].concat();
        let objects: Vec<&str> = objects.into_iter().filter_map(visible).collect();
        if verbs.is_empty() || objects.is_empty() {
            return None;
        }
        let gives_rights = verbs.iter().any(|verb| ["*", "bind", "escalate", "impersonate"].contains(verb));
        let grade = (gives_rights || objects.contains(&"*")).then_some(Grade::Administrative);
        let what = if verbs.contains(&"*") { "every action (`*`)".into() } else { all_quoted(verbs) };
        let on = if objects.contains(&"*") { "every resource (`*`)".into() } else { all_quoted(objects) };
        Some(Description::graded(say!("role-allows", "Allows {what} on {on}", what, on), grade).possibly(Grade::ALL))
    };
    either(object, "rule", "rules").into_iter().filter_map(grant).collect()
}

fn service(object: &Value<'_>, budget: &StepBudget) -> Vec<Description> {
    let ports = either(object, "spec.port.port", "spec.ports.port");
    let ports: Vec<_> = ports.into_iter().map(|port| sources::ports(&Value::Null, port)).collect();
    let each = |describe: &dyn Fn(&sources::Ports) -> Description| ports.iter().map(describe).collect();
    let kind = at(object, "spec.type");
    match kind.first().map_or(Some("ClusterIP"), |kind| visible(kind)) {
        Some("LoadBalancer") if is_internal(object) => each(&|port| {
            Description::ungraded(say!("internal-port", "Opens {port} through an internal load balancer", port))
        }),
        Some("LoadBalancer") => {
            let ranges = either(object, "spec.load_balancer_source_ranges", "spec.loadBalancerSourceRanges");
            let any = Value::String("*".into());
            let ports: Vec<_> = ports.iter().map(|port| port.of("a load balancer")).collect();
            let opened = sources::all_opened(&ports, &if ranges.is_empty() { vec![&any] } else { ranges }, budget);
            // Not every controller enforces the ranges.
            opened.into_iter().flatten().map(|one| one.possibly(&[Grade::Public])).collect()
        }
        Some("NodePort") => each(&|port| Description::ungraded(say!("node-port", "Opens {port} on every node", port))),
        Some("ClusterIP") if either(object, "spec.external_ips", "spec.externalIPs").is_empty() => {
            // Annotations can ask a controller for an outside address.
            let possible = if at(object, "metadata.annotations").is_empty() { &[] } else { Grade::ALL };
            each(&|port| {
                Description::graded(
                    say!("cluster-port", "Opens {port} inside the cluster", port),
                    [Grade::FurtherActions],
                )
                .possibly(possible)
            })
        }
        Some("ExternalName") => {
            let names = either(object, "spec.external_name", "spec.externalName").into_iter().filter_map(visible);
            names
                .map(|name| {
                    Description::ungraded(say!(
                        "external-name",
                        "The service points to {name}",
                        name = Text::name(name)
                    ))
                })
                .collect()
        }
        _ => Vec::new(),
    }
}

/// The clouds have different annotations: `…/aws-load-balancer-internal: "true"`, `…/load-balancer-type: Internal`.
fn is_internal(service: &Value<'_>) -> bool {
    let annotations = at(service, "metadata.annotations").into_iter().flat_map(Value::fields);
    annotations.filter(|(key, value)| key.contains("load-balancer") && !value.has_unseen()).any(|(key, value)| {
        let value = visible(value).unwrap_or_default();
        value.eq_ignore_ascii_case("internal") || key.ends_with("-internal") && value == "true"
    })
}
