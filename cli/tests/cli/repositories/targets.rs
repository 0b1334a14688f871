//! A report names the target branch for which its plans were made.

use plangate_api::ErrorCode;
use serde_json::{Value, json};

use super::{Job, answer, plan, planning, proposed, pull_request, shop, widen};
use crate::gate::{Gate, refuse, write};

fn targets(gate: &Gate) -> Vec<Value> {
    gate.seen_at("PUT", "/v1/pull-requests").iter().map(|request| request.json()["target"].clone()).collect()
}

#[test]
fn a_job_names_its_target_and_never_reports_without_it() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let gate = planning(Some(true));
    plan(&gate, &repository, &[], &job.variables());
    assert_eq!(targets(&gate), ["main", "main"]);

    let gate = Gate::answering(|request, _| match request.method == "PUT" && request.json().get("target").is_some() {
        true => refuse(ErrorCode::InvalidRequest, "`target` is invalid"),
        false => answer(request, Some(true)),
    });
    let said = plan(&gate, &repository, &["--json"], &job.variables());
    assert_eq!(serde_json::from_str::<Value>(&said.out).unwrap()["published"], false, "{said:?}");
    assert_eq!(targets(&gate), ["main", "main"]);
}

#[test]
fn the_option_names_a_target_only_if_it_is_a_branch() {
    let repository = shop();
    let hash = repository.git(&["rev-parse", "main"]);
    repository.git(&["update-ref", "refs/remotes/origin/release/1", "main"]);
    repository.git(&["checkout", "-q", "-b", "wider"]);
    let release = Some("release/1");
    for (given, named) in [("main", Some("main")), ("release/1", release), ("origin/release/1", release), (&hash, None)]
    {
        let gate = planning(Some(true));
        plan(&gate, &repository, &["--target", given, "--pull-request", "https://github.com/acme/infra/pull/7"], &[]);
        assert_eq!(targets(&gate), [json!(named)], "{given}");
    }
}

#[test]
fn a_merge_with_the_former_target_is_not_planned_for_the_new_one() {
    let repository = shop();
    repository.git(&["checkout", "-q", "-b", "wider"]);
    widen(repository.folder.path());
    let head = repository.commit("Widen the queue");
    repository.git(&["checkout", "-q", "-b", "wip", "main"]);
    write(repository.folder.path(), "environments/production/hidden.tf", "");
    repository.commit("Add what the diff does not show");
    repository.git(&["checkout", "-q", "--detach"]);
    repository.git(&["merge", "-q", "--no-ff", "-m", "Merge", "wider"]);
    let merge = repository.git(&["rev-parse", "HEAD"]);
    let ended = |base: &str, stack: Value| {
        let request = json!({ "number": 42, "title": "Widen", "head": { "sha": head, "ref": "wider" }, "base": { "ref": base }, "stack": stack });
        let event = json!({ "pull_request": request, "changes": { "base": { "ref": { "from": "other" } } } });
        let gate = planning(Some(true));
        let said = plan(&gate, &repository, &[], &Job::new(&event, &merge, "refs/pull/42/merge").variables());
        assert_eq!(said.code == 0, !proposed(&gate).is_empty() || !targets(&gate).is_empty(), "{said:?}");
        (said.code, said.err)
    };
    let (code, said) = ended("main", Value::Null);
    assert!(code == 2 && said.contains("fetch-depth: 0"), "{said}");
    for branch in ["main", "wip"] {
        repository.git(&["update-ref", &format!("refs/remotes/origin/{branch}"), branch]);
    }
    let (code, said) = ended("main", Value::Null);
    assert!(code == 2 && said.contains("target branch changed: push a commit"), "{said}");
    assert_eq!(ended("main", json!({ "base": { "ref": "main" } })).0, 2, "the lowest of a stack");
    assert_eq!(ended("wip", Value::Null).0, 0);
    assert_eq!(ended("lower", json!({ "base": { "ref": "main" } })).0, 0, "the merge of a stack has those below");
}
