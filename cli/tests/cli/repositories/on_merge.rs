//! The job of a pull request in a workspace whose merges apply its plan. Of the shop's, that is `shop-staging`.

use std::path::Path;

use plangate_api::ErrorCode;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use super::{Job, SETTINGS, WORKSPACES, answer, document, id_of, plan, pull_request, shop, widen};
use crate::gate::{Gate, Reply, Request, ok, refuse, write};
use crate::runs::{now, run};

/// What marks a run of the pull request.
pub(super) fn on_merge() -> Value {
    json!({"pull_request": {"repository": "github.com/acme/infra", "number": 42}, "commit": "1".repeat(40), "uploaded_by": "job"})
}

/// Answers as a gate in which the run of staging comes to rest with `status`.
fn answer_on_merge(request: &Request, status: Status) -> Reply {
    let id = RunId::new(now(), [2; 10]);
    let record = |status| {
        let mut record = json!(run(status));
        (record["id"], record["fence"], record["on_merge"]) = (json!(id), json!(0), on_merge());
        if status != Status::Proposed && status != Status::Failed {
            record["guardrails"] = json!(run(Status::AwaitingApproval).guardrails);
        }
        ok(&json!({ "run": record }))
    };
    match (request.method.as_str(), request.path()) {
        ("GET", "/v1/workspaces") => {
            let mut documents = WORKSPACES.map(|(name, number)| document(number, name));
            documents[1]["spec"]["pull_requests"]["apply"] = json!("on-merge");
            ok(&json!({ "documents": documents }))
        }
        ("PUT", "/v1/pull-requests") => ok(&json!({"published": true, "on_merge": [id_of("shop-staging")]})),
        ("POST", "/v1/runs") if request.json().get("on_merge").is_some() => record(Status::Proposed),
        ("GET", path) if path.ends_with(id.as_str()) => record(status),
        _ => answer(request, Some(true)),
    }
}

fn gate(status: Status) -> Gate {
    Gate::answering(move |request, _| answer_on_merge(request, status))
}

fn proposals(gate: &Gate, workspace: &str) -> Vec<Value> {
    let all = gate.seen_at("POST", "/v1/runs").into_iter().map(|request| request.json());
    all.filter(|one| one["workspace"] == json!(id_of(workspace))).collect()
}

fn kinds(gate: &Gate, workspace: &str) -> Value {
    proposals(gate, workspace).iter().map(|one| one["kind"].clone()).collect()
}

#[test]
fn the_job_asks_for_a_plan_that_the_merge_applies_and_the_job_of_the_merge_uploads_the_same_bundle() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let before = gate(Status::AwaitingApproval);
    let said = plan(&before, &repository, &["--json"], &job.variables());
    assert_eq!((said.code, &said.json()["caveats"]), (0, &json!([])), "{said:?}");
    assert_eq!(
        [kinds(&before, "shop-staging"), kinds(&before, "production")],
        [json!(["applicable"]), json!(["plan-only"])]
    );
    let proposal = proposals(&before, "shop-staging").remove(0);
    let commit = json!({"pull_request": on_merge()["pull_request"], "commit": repository.git(&["rev-parse", "wider"])});
    assert_eq!((&proposal["on_merge"], &proposal["origin"]), (&commit, &json!("ci")));

    let base = repository.git(&["rev-parse", "main"]);
    repository.git(&["checkout", "-q", "main"]);
    repository.git(&["merge", "-q", "--squash", "wider"]);
    let merge = Job::of_push(&repository.commit("Widen the queue (#42)"), &base, "Widen the queue (#42)");
    let after = gate(Status::AwaitingApproval);
    plan(&after, &repository, &["--no-wait"], &merge.variables());
    assert_eq!(kinds(&after, "shop-staging"), json!(["plan-only"]));
    assert_eq!(proposals(&after, "shop-staging")[0]["bundle"], proposal["bundle"]);
}

#[test]
fn scripts_read_a_finished_plan_as_planned_whatever_people_decide_about_it() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    for (status, expected, code) in
        [(Status::AwaitingApproval, "planned", 0), (Status::Rejected, "planned", 0), (Status::Failed, "failed", 4)]
    {
        let said = plan(&gate(status), &repository, &["--json"], &job.variables());
        let staging = &said.json()["workspaces"][1];
        let read = (said.code, &staging["status"], &staging["kind"], &staging["on_merge"]);
        assert_eq!(read, (code, &json!(expected), &json!("plan-only"), &json!(true)), "{said:?}");
        assert_eq!(staging["summary"].as_str().unwrap().starts_with("1 to add"), code == 0, "{staging}");
    }
}

#[test]
fn a_draft_and_a_pull_request_that_plangate_cannot_reach_are_only_planned() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let unpublished = Gate::answering(|request, _| match request.path() {
        "/v1/pull-requests" => ok(&json!({"published": false, "on_merge": [id_of("shop-staging")]})),
        _ => answer(request, None),
    });
    assert!(plan(&unpublished, &repository, &["--json"], &job.variables()).json()["comment"].is_string());
    assert_eq!(kinds(&unpublished, "shop-staging"), json!(["plan-only"]));

    let mut event: Value = serde_json::from_slice(&std::fs::read(job.event.path()).unwrap()).unwrap();
    for (is_draft, kind) in [(true, "plan-only"), (false, "applicable")] {
        event["pull_request"]["draft"] = json!(is_draft);
        let (on_github, flag) = (Job::new(&event, &job.commit, job.reference), is_draft.to_string());
        let on_gitlab = vec![
            ("GITLAB_CI", "true"),
            ("CI_PROJECT_DIR", "/builds"),
            ("CI_COMMIT_SHA", job.commit.as_str()),
            ("CI_MERGE_REQUEST_PROJECT_URL", "https://github.com/acme/infra"),
            ("CI_MERGE_REQUEST_IID", "42"),
            ("CI_MERGE_REQUEST_TARGET_BRANCH_NAME", "main"),
            ("CI_MERGE_REQUEST_DRAFT", flag.as_str()),
        ];
        for variables in [on_github.variables(), on_gitlab] {
            let gate = gate(Status::AwaitingApproval);
            let said = plan(&gate, &repository, &["--no-wait"], &variables);
            assert_eq!(kinds(&gate, "shop-staging"), json!([kind]), "{said:?}");
        }
    }
}

#[test]
fn a_refused_proposal_becomes_a_plan_only_run_with_its_purpose() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    for reason in [ErrorCode::InvalidRequest, ErrorCode::NotPermitted] {
        let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
            ("POST", "/v1/runs") if request.json().get("on_merge").is_some() => refuse(reason, "not here"),
            ("PUT", _) => answer_on_merge(request, Status::Planned),
            _ => answer(request, Some(true)),
        });
        let said = plan(&gate, &repository, &["--json"], &job.variables());
        assert_eq!((said.code, &said.json()["workspaces"][1]["status"]), (0, &json!("planned")), "{said:?}");
        let sent = proposals(&gate, "shop-staging");
        let (first, last) = (sent.first().unwrap(), sent.last().unwrap());
        assert_eq!((&last["kind"], &last["purpose"]), (&json!("plan-only"), &first["purpose"]));
        assert_ne!(last["request_id"], first["request_id"]);
    }
}

/// An empty gzip file with this time in its header.
fn archive(top: &Path, path: &str, time: u32) {
    let packed = flate2::GzBuilder::new().mtime(time).write(Vec::new(), flate2::Compression::fast());
    std::fs::write(top.join(path), packed.finish().unwrap()).unwrap();
}

#[test]
fn what_the_job_of_the_merge_would_bundle_differently_is_reported_only_where_the_merge_applies_the_plan() {
    const SCRIPT: &str =
        "resource \"terraform_data\" \"a\" {\n  provisioner \"local-exec\" { command = \"make\" }\n}\n";
    let built = u32::try_from(std::time::UNIX_EPOCH.elapsed().unwrap().as_secs()).unwrap();
    for (folder, is_concerned) in [("environments/staging", true), ("environments/production", false)] {
        let path = |name: &str| format!("{folder}/{name}");
        let repository = shop();
        let top = repository.folder.path();
        write(top, "plangate.yaml", &format!("{SETTINGS}public_env: [TF_VAR_image]\n"));
        write(top, &path("image.tf"), "variable \"image\" {}\n");
        archive(top, &path("committed.gz"), built);
        repository.commit("Take the image from the job");
        let job = pull_request(&repository, widen);
        let caveats = |image: &str| {
            let gate = gate(Status::AwaitingApproval);
            let variables = [job.variables(), vec![("TF_VAR_image", image)]].concat();
            let said = plan(&gate, &repository, &["--json", "--no-wait"], &variables);
            let reported = gate.seen_at("PUT", "/v1/pull-requests").pop().unwrap().json()["caveats"].take();
            assert_eq!(said.json()["caveats"], if reported.is_null() { json!([]) } else { reported }, "{said:?}");
            said.json()["caveats"].take()
        };
        let only = |cause: &str, name: &str| {
            json!(Vec::from_iter(is_concerned.then(|| json!({"cause": cause, "names": [name]}))))
        };

        archive(top, &path("built.gz"), 0);
        assert_eq!(caveats("shop:1.4"), json!([]));
        for commit in [job.commit.clone(), repository.git(&["rev-parse", "--short=7", "wider"])] {
            assert_eq!(caveats(&format!("shop:{commit}")), only("commit-id", "shop-staging"));
        }
        archive(top, &path("built.gz"), built);
        assert_eq!(caveats("shop:1.4"), only("rebuilt-archives", &path("built.gz")));
        archive(top, &path("built.gz"), 0);
        write(top, &path("script.tf"), SCRIPT);
        assert_eq!(caveats("shop:1.4"), only("whole-repository", "shop-staging"));
    }
}
