//! Finds what the pods of a Kubernetes resource may do on their node, in blocks and in manifests.

use std::collections::BTreeSet;

use plangate_findings::{Grade, Text};
use plangate_plan::value::Value;

use crate::description::Description;
use crate::sentence::say;

const TYPES: [&str; 7] =
    ["cron_job", "daemon_set", "deployment", "job", "pod", "replication_controller", "stateful_set"];

/// Each change of a manifest is a finding anyway.
pub(super) fn has_type(kind: &str) -> bool {
    plangate_catalog::canonical(kind)
        .strip_prefix("kubernetes_")
        .is_some_and(|kind| TYPES.contains(&kind.trim_end_matches("_v1")))
}

pub(super) fn gains_privileges(before: &Value<'_>, after: &Value<'_>) -> bool {
    let old: BTreeSet<String> = privileges(before).into_iter().map(|one| one.text.claim).collect();
    let is_user_hidden = !hidden_users(after).is_subset(&hidden_users(before));
    is_user_hidden || privileges(after).iter().any(|one| !old.contains(&one.text.claim))
}

/// The placeholders of hidden users. Each can be root.
fn hidden_users(value: &Value<'_>) -> BTreeSet<String> {
    let mut all = BTreeSet::new();
    for (name, field) in value.as_list().iter().flat_map(Value::fields) {
        if name == "run_as_user" && field.is_redacted() {
            all.insert(field.to_json());
        }
        all.extend(hidden_users(field));
    }
    all
}

pub(super) fn privileges(value: &Value<'_>) -> Vec<Description> {
    let mut all = Vec::new();
    search(value, &"the pod".into(), &mut all);
    all
}

fn search(value: &Value<'_>, subject: &Text, all: &mut Vec<Description>) {
    for block in value.as_list() {
        let name = block.get("name").text();
        let subject = name.map_or_else(|| subject.clone(), Text::name);
        for (name, field) in block.fields() {
            let is_on = *field == Value::Bool(true);
            let of_node = |text| Description::graded(text, [Grade::Administrative]).possibly(Grade::ALL);
            match name.to_lowercase().replace('_', "").as_str() {
                "privileged" if is_on => {
                    all.push(of_node(say!("privileged", "Runs {subject} in privileged mode", subject)))
                }
                "hostnetwork" if is_on => all.push(of_node(say!("host-network", "Pods use the node's network"))),
                "hostpid" if is_on => all.push(of_node(say!("host-pid", "Pods use the node's PID namespace"))),
                "hostipc" if is_on => all.push(of_node(say!("host-ipc", "Pods use the node's IPC namespace"))),
                "hostpath" => {
                    let paths = field.texts().filter(|text| text.starts_with('/'));
                    all.extend(paths.map(|path| {
                        of_node(say!("host-path", "Pods mount host path {path}", path = Text::name(path)))
                    }));
                }
                "add" => {
                    let added = field.texts().map(Text::name);
                    all.extend(added.map(|one| {
                        Description::ungraded(say!("capability", "Gives {subject} the capability {one}", subject, one))
                    }));
                }
                "runasuser" if field.text() == Some("0") || field.number() == Some(0.0) => {
                    all.push(Description::ungraded(say!("root", "Runs {subject} as root", subject)));
                }
                "hostport" if field.number().is_some_and(|port| port > 0.0) => {
                    all.push(Description::ungraded(say!(
                        "host-port",
                        "Port {port} opens on the node",
                        port = field.to_json()
                    )));
                }
                _ => search(field, &subject, all),
            }
        }
    }
}
