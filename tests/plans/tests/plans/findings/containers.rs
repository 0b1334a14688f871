//! New revisions of task and job definitions.

use super::*;

const UNSEEN: &str = "May give containers privileges, secrets or mounts:";

fn container(changes: &str) -> Value {
    let mut container = json!({
        "name": "app", "image": "shop:1", "user": "1000", "readonlyRootFilesystem": true,
        "secrets": [{ "name": "A", "valueFrom": "/shop/a" }],
    });
    container.as_object_mut().unwrap().extend(parsed(changes).as_object().cloned().unwrap());
    container
}

/// A replacement as the provider plans it. `cause` is the attribute that forces it.
fn revision(cause: &str, changes: Value) -> Value {
    let before = json!({
        "arn": "a", "container_definitions": json!([container("{}")]).to_string(), "enable_fault_injection": false,
        "family": "shop", "network_mode": "bridge", "pid_mode": "", "revision": 1, "tags_all": {}, "task_role_arn": "old",
    });
    let mut after = before.clone();
    for computed in ["arn", "enable_fault_injection", "network_mode", "revision", "tags_all"] {
        after[computed] = "?".into();
    }
    after["pid_mode"] = Value::Null;
    after[cause] = changes;
    let mut row = row("ecs_task_definition", before, after);
    row["change"]["actions"] = json!(["delete", "create"]);
    row["change"]["replace_paths"] = json!([[cause]]);
    row
}

fn said(row: Value) -> String {
    let texts = judge_by(&plan([row]), json!({ "protect": [] }), GuardContext::default()).texts;
    texts.iter().map(|text| text.rsplit_once(", in ").unwrap().0.trim_end_matches(" (further-actions)")).collect()
}

#[test]
fn only_further_rights_of_a_container_are_findings() {
    for (changes, text) in [
        (r#"{"image":"999988887777.dkr.ecr.eu-west-1.amazonaws.com/b:2","cpu":512,"memory":9,"mountPoints":[]}"#, ""),
        (r#"{"environment":[{"name":"privileged","value":"true"}],"healthCheck":{"retries":2}}"#, ""),
        (r#"{"secrets":[],"user":"2000","privileged":false}"#, ""),
        (r#"{"Privileged":true}"#, "Enables privileged mode for `app`"),
        (r#"{"user":"0:0"}"#, "Sets the user to root for `app`. No longer sets a non-root user for `app`"),
        (r#"{"readonlyRootFilesystem":null}"#, "Makes the root file system writable for `app`"),
        (
            r#"{"name":"new","secrets":[],"readonlyRootFilesystem":false}"#,
            "Makes the root file system writable for `new`",
        ),
        (r#"{"linuxParameters":{"capabilities":{"add":["SYS_ADMIN"]}}}"#, "Adds capability `SYS_ADMIN` for `app`"),
        (r#"{"linuxParameters":{"devices":[{"hostPath":"/dev/a"}]}}"#, "Exposes host device `/dev/a` for `app`"),
        (r#"{"secrets":[{"name":"A","valueFrom":"/bank/a"}]}"#, "Reads secret `/bank/a` for `app`"),
        (r#"{"logConfiguration":{"secretOptions":[{"valueFrom":"/b"}]}}"#, "Reads secret `/b` for `app`"),
        (r#"{"repositoryCredentials":{"credentialsParameter":"c"}}"#, "Signs in to the registry with `c` for `app`"),
        (r#"{"environmentFiles":[{"type":"s3","value":"f"}]}"#, "Reads variables from `f` for `app`"),
        (r#"{"mountPoints":[{"sourceVolume":"v"}]}"#, "Mounts volume `v` for `app`"),
        (r#"{"settingOfTomorrow":"on"}"#, "Sets `settingOfTomorrow` to `on` for `app`"),
    ] {
        let task = revision("container_definitions", json!([container(changes)]).to_string().into());
        assert_eq!(said(task), text, "{changes}");
        let job = |changes| json!({ "container_properties": container(changes).to_string() });
        assert_eq!(said(row("batch_job_definition", job("{}"), job(changes))), text, "{changes}");
    }
}

#[test]
fn roles_and_the_host_are_findings() {
    for (name, value, text) in [
        ("cpu", json!("512"), ""),
        ("task_role_arn", json!("new"), "Task definition `shop` runs as role `new`"),
        ("execution_role_arn", json!("new"), "Task definition `shop` uses execution role `new`"),
        ("network_mode", json!("host"), "Uses the host's network"),
        ("network_mode", json!("awsvpc"), ""),
        ("pid_mode", json!("host"), "Uses the host's PID namespace"),
        ("volume", json!([{ "name": "v", "host_path": "/" }]), "Mounts host path `/` for `v`"),
        ("volume", json!([{ "name": "scratch" }]), ""),
    ] {
        assert_eq!(said(revision(name, value)), text, "{name}");
    }
}

#[test]
fn a_text_that_cannot_be_compared_is_a_finding_if_it_changes() {
    let hidden = |mut row: Value| {
        for mask in ["before_sensitive", "after_sensitive"] {
            row["change"][mask] = json!({ "container_definitions": true });
        }
        said(row)
    };
    let release = json!([container(r#"{"image":"shop:2"}"#)]).to_string();
    assert!(hidden(revision("container_definitions", release.into())).starts_with(UNSEEN));
    assert_eq!(hidden(revision("cpu", "512".into())), "");
    for (name, value) in [("container_definitions", "?"), ("container_definitions", "[{"), ("network_mode", "?")] {
        assert!(said(revision(name, value.into())).starts_with(UNSEEN), "{name}");
    }
}

#[test]
fn logs_that_leave_the_account_are_a_finding() {
    let logging = |driver: &str| {
        let changes =
            json!({ "logConfiguration": { "logDriver": driver, "options": { "url": "https://example.org" } } });
        said(revision("container_definitions", json!([container(&changes.to_string())]).to_string().into()))
    };
    assert_eq!(logging("awslogs"), "");
    assert_eq!(
        logging("splunk"),
        "Sends logs elsewhere with driver `splunk` for `app`. It involves the address `example.org` (other-account)"
    );
}
