//! Workspaces that read files which git does not track.

use std::path::Path;

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use super::on_merge::on_merge;
use super::previews::{Preview, branch, overtake};
use super::{WORKSPACES, answer, document, id_of, plan, proposed, shop};
use crate::gate::{Gate, ok, refuse, write};
use crate::purposes::Repository;
use crate::runs::{now, run};

const READS: &str = "locals { hash = filebase64sha256(\"${path.module}/../../dist/handler.zip\") }\n";

/// The shop with this file in its test environment, and a branch that changes only the README.
fn shop_with(configuration: &str) -> Repository {
    let repository = shop();
    write(repository.folder.path(), ".gitignore", "dist\n*.gen.*\n.terraform*\n*.log\n");
    write(repository.folder.path(), "environments/test/function.tf", configuration);
    repository.commit("Add a function");
    branch(&repository, |top| write(top, "README.md", "The shop\n"));
    repository
}

fn build(top: &Path) {
    write(top, "dist/handler.zip", "version 1");
}

#[test]
fn only_untracked_files_that_the_configuration_reads_cause_a_plan() {
    let packs = "locals { files = fileset(\"${path.module}/../../dist\", \"**\") }\n";
    for (configuration, file, is_planned) in [
        (READS, "dist/handler.zip", true),
        (READS, "the build is missing.log", true),
        (packs, "dist/site/index.html", true),
        ("", "environments/test/tags.gen.tf", true),
        ("", "environments/test/not_added.tf", true),
        ("", "environments/test/image.gen.auto.tfvars", true),
        ("", "dist/handler.zip", false),
        ("", "environments/test/crash.log", false),
        ("", "environments/test/.terraform.lock.hcl", false),
        ("", "environments/test/.terraform/modules/a/main.tf", false),
    ] {
        let repository = shop_with(configuration);
        write(repository.folder.path(), file, "");
        let expected = if is_planned { vec!["shop-test"] } else { vec![] };
        assert_eq!(Preview::of_branch(&repository).planned(), expected, "{file}");
        assert_eq!(Preview::after_merge(&repository).planned(), expected, "{file}");
    }
}

#[test]
fn built_files_survive_the_merge_with_the_target_and_are_named() {
    let repository = shop_with(READS);
    overtake(&repository, |top| write(top, "environments/test/fast.tf", ""));
    build(repository.folder.path());
    let preview = Preview::of_branch(&repository);
    assert_eq!(preview.caveats(), &json!([{"cause": "built-before-merge", "names": ["dist/handler.zip"]}]));
    assert_eq!(preview.bundles, Preview::after_merge(&repository).bundles);
}

#[test]
fn equal_digests_skip_the_plan_unless_the_workspace_has_had_another_configuration_since() {
    let repository = shop_with(READS);
    build(repository.folder.path());
    let (same, other) = (Preview::of_branch(&repository).bundles["shop-test"].clone(), json!(Digest::of(b"other")));
    let run_of = |number: u8, status, bundle: &Value, branch: &str| {
        let mut record = json!(run(status));
        (record["id"], record["bundle"]["digest"]) = (json!(RunId::new(now(), [number; 10])), bundle.clone());
        record["purpose"] = json!({ "branch": branch });
        record
    };
    let applied = |bundle| run_of(9, Status::Applied, bundle, "main");
    let mut collecting = run_of(8, Status::AwaitingApproval, &other, "theirs");
    collecting["on_merge"] = on_merge();
    let mut merged = collecting.clone();
    merged["provenance"] = json!({"pull_request": {"id": on_merge()["pull_request"], "commit": "2".repeat(40), "branch": "main", "merged": true, "includes": []}});
    let (free, failed) = (json!({"lock": "free"}), json!({"lock": "free", "failed_apply": RunId::new(now(), [7; 10])}));

    for (case, runs, status, is_planned) in [
        ("the same build", vec![applied(&same)], &free, false),
        ("another build", vec![applied(&other)], &free, true),
        ("another pull request", vec![run_of(8, Status::Planned, &other, "theirs"), applied(&same)], &free, false),
        ("an unapplied merge", vec![run_of(8, Status::Planned, &other, "main"), applied(&same)], &free, true),
        ("a waiting apply", vec![run_of(8, Status::AwaitingApproval, &other, "theirs"), applied(&same)], &free, true),
        ("a plan that awaits its merge", vec![collecting, applied(&same)], &free, false),
        ("a merged plan that is older than the apply", vec![applied(&same), merged], &free, true),
        ("a failed apply", vec![applied(&same)], &failed, true),
        ("no run", vec![], &free, true),
    ] {
        let mut own = document(3, WORKSPACES[2].0);
        own["status"] = status.clone();
        own["spec"]["pull_requests"]["apply"] = json!("on-merge");
        own["known"] = json!({"current": {"run": RunId::new(now(), [9; 10]), "bundle": same}});
        let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
            ("GET", "/v1/runs") => ok(&json!({ "runs": runs })),
            ("GET", "/v1/workspaces") => ok(&json!({ "documents": [own] })),
            ("GET", path) if path.ends_with(id_of("shop-test").as_str()) => {
                ok(&json!({"document": own, "committed": false}))
            }
            _ => answer(request, Some(true)),
        });
        let said = plan(&gate, &repository, &["--target", "main", "--no-wait"], &[]);
        assert_eq!((said.code, proposed(&gate).len()), (0, usize::from(is_planned)), "{case}: {said:?}");
    }
}

#[test]
fn a_file_that_a_job_has_built_for_the_last_apply_and_builds_no_longer_causes_a_plan() {
    let repository = shop_with("");
    for (origin, uncommitted, is_planned) in [("ci", true, true), ("ci", false, false), ("person", true, false)] {
        let mut applied = json!(run(Status::Applied));
        (applied["origin"], applied["purpose"]) = (json!(origin), json!({ "uncommitted": uncommitted }));
        let mut own = document(3, WORKSPACES[2].0);
        own["status"] = json!({"lock": "free", "last_apply": applied["id"]});
        let address = format!("/v1/runs/{}", applied["id"].as_str().unwrap());
        let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
            ("GET", "/v1/workspaces") => ok(&json!({ "documents": [own] })),
            ("GET", path) if path == address => ok(&json!({ "run": applied })),
            _ => answer(request, Some(true)),
        });
        let said = plan(&gate, &repository, &["--target", "main", "--no-wait"], &[]);
        assert_eq!((said.code, proposed(&gate).len()), (0, usize::from(is_planned)), "{origin}: {said:?}");
    }
}

#[test]
fn a_request_that_fails_does_not_prove_that_no_file_was_built() {
    let repository = shop_with("");
    for (refused, reason, planned) in [
        ("/v1/runs/", ErrorCode::NoSuchRoute, 1),
        ("status=true", ErrorCode::NoSuchRoute, 3),
        ("status=true", ErrorCode::NotPermitted, 0),
    ] {
        let mut documents = WORKSPACES.map(|(name, number)| document(number, name));
        documents[2]["status"] = json!({"lock": "free", "last_apply": RunId::new(now(), [9; 10])});
        let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
            ("GET", _) if request.target.contains(refused) => refuse(reason, "not now"),
            ("GET", "/v1/workspaces") => ok(&json!({ "documents": documents })),
            _ => answer(request, Some(true)),
        });
        let said = plan(&gate, &repository, &["--target", "main", "--no-wait"], &[]);
        assert_eq!(proposed(&gate).len(), planned, "{refused} {reason}: {said:?}");
    }
}
