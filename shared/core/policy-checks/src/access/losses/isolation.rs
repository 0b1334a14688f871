//! Finds the network policies of Kubernetes that newly deny all traffic of existing pods.

use plangate_plan::value::Value;

use crate::access::losses::ledger::Comparison;
use crate::access::losses::row::Row;
use crate::description::{Description, OBJECT};
use crate::index::Lifetimes;
use crate::sentence::say;

pub(super) fn reads(kind: &str) -> bool {
    plangate_catalog::canonical(kind) == "kubernetes_network_policy_v1"
}

pub(super) fn compare<'r>(row: &Row<'r>, objects: &Lifetimes) -> Option<Comparison<'r>> {
    let place = row.place(Some("spec"))?;
    if !reads(row.kind) {
        return None;
    }
    let namespace = block(&row.after, "metadata").get("namespace");
    let is_unseen = namespace.is_unseen();
    let namespace = namespace.text().unwrap_or("default");
    let is_new =
        ["kubernetes_namespace", "kubernetes_namespace_v1"].iter().any(|kind| objects.comes_or_goes(kind, namespace));

    let directions = [("Ingress", "ingress", "incoming"), ("Egress", "egress", "outgoing")];
    let denied = directions.into_iter().filter(|(kind, rules, _)| {
        let [denied, denies] = [&row.before, &row.after].map(|side| {
            let spec = block(side, "spec");
            spec.get("policy_types").texts().any(|listed| listed == *kind) && spec.get(rules).is_empty()
        });
        denies && !denied && !is_new && !is_unseen
    });

    let sentence = |(_, _, direction)| {
        say!("isolated", "{OBJECT} blocks all {direction} traffic that no other policy allows", OBJECT, direction)
    };
    Some(Comparison { lost: denied.map(sentence).map(Description::loss).collect(), ..Comparison::unclear(place) })
}

fn block<'v, 'a>(resource: &'v Value<'a>, name: &str) -> &'v Value<'a> {
    resource.get(name).element(0).unwrap_or(&Value::Null)
}
