//! `plangate reassemble`: a change with findings is planned again with other variables.

use std::fs;
use std::path::Path;

use plangate_api::{BundleAnswer, ErrorCode, ProposeRequest, RunAnswer, RunView};
use plangate_base::digest::Digest;
use plangate_bundle::{Bundle, Limits};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::gate::{Gate, Said, ok, refuse, run as run_program, write};
use crate::runs::{projection, run as recorded, run_id, workspace_id};

const MAIN: &str = "variable \"public\" {\n  default = true\n}\nvariable \"size\" {\n  default = 1\n}\n";

fn digest(folder: &Path) -> Digest {
    Bundle::build(folder, &Limits::default()).unwrap().digest()
}

/// A configuration with a variable file.
fn configuration() -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "main.tf", MAIN);
    write(folder.path(), "terraform.tfvars", "# the shop\npublic = true # for tests\n");
    folder
}

/// A run of a configuration that is not eligible, or that is.
fn judged(bundle: Digest, findings: &[(&str, &str)]) -> Run {
    let mut run = recorded(Status::Planned);
    run.bundle.digest = bundle;
    let judged = run.guardrails.as_mut().unwrap();
    judged.eligible = findings.is_empty();
    judged.findings_total = findings.len() as u64;
    judged.findings = serde_json::from_value(
        findings.iter().map(|(reason, address)| json!({ "reason": reason, "address": address })).collect(),
    )
    .unwrap();
    run
}

/// A gate with these toggles in its policy. The bundle `passing` has no findings, and each other bundle has those of `first`.
fn gate(first: Run, toggles: Value, passing: Digest) -> Gate {
    Gate::answering(move |request, _| {
        let answer = |run: Run| ok(&RunAnswer { run: RunView::from(run) });
        match (request.method.as_str(), request.path()) {
            ("GET", path) if path.starts_with("/v1/workspaces/") => ok(&json!({
                "committed": false, "reassembly": { "toggles": toggles },
                "document": {
                    "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "ana", "etag": "e",
                    "spec": { "variables": { "size": 3 } },
                },
            })),
            ("GET", path) if path.ends_with("/projection") => ok(&projection()),
            ("GET", _) => answer(first.clone()),
            ("POST", "/v1/bundles") => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
            _ => {
                let proposed: ProposeRequest = serde_json::from_slice(&request.body).unwrap();
                let mut run = first.clone();
                if proposed.bundle == passing {
                    run = judged(passing, &[]);
                    if first.findings().iter().all(|finding| finding.address.as_deref() == Some("taken.back")) {
                        run = Run { guardrails: None, ..recorded(Status::NoChanges) };
                    }
                }
                answer(run)
            }
        }
    })
}

fn reassemble(gate: &Gate, folder: &Path, options: &[&str]) -> Said {
    let id = run_id();
    run_program(Some(&gate.address()), &[&["reassemble", id.as_str(), folder.to_str().unwrap()], options].concat(), &[])
}

#[test]
fn a_variant_that_passes_is_shown_as_a_change_of_the_variable_file() {
    let (before, after) = (configuration(), configuration());
    let changed = "# the shop\npublic = false # for tests\n";
    write(after.path(), "terraform.tfvars", changed);
    let first = judged(digest(before.path()), &[("access-widened", "aws_db_instance.main")]);
    let toggle = json!({
        "types": ["aws_db_*"], "set": { "public": false }, "automatic": true, "note": "Keeps the database private.",
    });
    let gate = gate(first, json!([toggle]), digest(after.path()));
    let said = reassemble(&gate, before.path(), &[]);
    assert_eq!(said.code, 0, "{said:?}");
    for part in [
        "a variant passes",
        "Keeps the database private.",
        "-public = true # for tests",
        "+public = false # for tests",
        "aws_db_instance.main",
    ] {
        assert!(said.out.contains(part), "{part}: {}", said.out);
    }
    let proposed = gate.seen_at("POST", "/v1/runs").remove(0).json();
    assert_eq!((&proposed["kind"], &proposed["origin"]), (&json!("plan-only"), &json!("reassembly")));
    assert_eq!(proposed["derived_from"], json!(run_id()));
    assert_ne!(fs::read_to_string(before.path().join("terraform.tfvars")).unwrap(), changed);

    let said = reassemble(&gate, before.path(), &["--write", "--json"]);
    let report: Value = serde_json::from_str(&said.out).unwrap();
    assert_eq!((&report["passes"], &report["suggest"]), (&json!(true), &json!(false)), "{report}");
    assert_eq!(fs::read_to_string(before.path().join("terraform.tfvars")).unwrap(), changed);
}

#[test]
fn the_result_names_a_run_that_holds_the_lock_and_a_toggle_that_takes_the_change_back() {
    let (before, after) = (configuration(), configuration());
    write(after.path(), "terraform.tfvars", "# the shop\npublic = false # for tests\n");
    let cancel = format!("`plangate cancel {}`", run_id());
    for (address, expected) in
        [("aws_db_instance.main", cancel.as_str()), ("taken.back", "the plan has no changes at all")]
    {
        let first =
            Run { status: Status::AwaitingApproval, ..judged(digest(before.path()), &[("access-widened", address)]) };
        let toggles = json!([{ "types": ["*"], "set": { "public": false }, "automatic": true }]);
        let said = reassemble(&gate(first, toggles, digest(after.path())), before.path(), &[]);
        assert!(said.out.contains(expected), "{said:?}");
    }
}

#[test]
fn nothing_is_planned_without_a_toggle_for_each_finding() {
    let folder = configuration();
    let findings = [("access-widened", "aws_db_instance.main"), ("type-not-allowed", "aws_instance.web")];
    let first = judged(digest(folder.path()), &findings);
    let toggle = json!({ "types": ["aws_db_*"], "set": { "public": false } });
    let gate = gate(first, json!([toggle]), Digest::of(b"other"));
    let said = reassemble(&gate, folder.path(), &["--yes"]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(
        said.out.contains("no toggle (a set of variable values to try) for one of the findings")
            && said.out.contains("aws_instance.web"),
        "{}",
        said.out
    );
    assert!(gate.seen_at("POST", "/v1/runs").is_empty());
}

#[test]
fn a_toggle_that_is_not_automatic_waits_for_consent_and_one_without_effect_ends_the_search() {
    let folder = configuration();
    let first = judged(digest(folder.path()), &[("access-widened", "aws_db_instance.main")]);
    let gate = gate(first, json!([{ "types": ["*"], "set": { "public": false } }]), Digest::of(b"other"));
    let said = reassemble(&gate, folder.path(), &[]);
    assert!(said.code == 3 && said.out.contains("`--yes`"), "{said:?}");
    assert!(gate.seen_at("POST", "/v1/runs").is_empty());
    let said = reassemble(&gate, folder.path(), &["--yes"]);
    assert!(said.code == 3 && said.out.contains("the finding is still there"), "{said:?}");
    assert_eq!(gate.seen_at("POST", "/v1/runs").len(), 1);
}

#[test]
fn another_configuration_and_values_of_other_places_are_refused() {
    let folder = configuration();
    let first = judged(digest(folder.path()), &[("access-widened", "aws_db_instance.main")]);
    let gate = gate(first, json!([{ "types": ["*"], "set": { "size": 1 }, "automatic": true }]), Digest::of(b"other"));
    let said = reassemble(&gate, folder.path(), &[]);
    assert!(said.code == 2 && said.err.contains("`size` is set by the workspace"), "{said:?}");
    write(folder.path(), "more.tf", "locals {}\n");
    let said = reassemble(&gate, folder.path(), &[]);
    assert!(said.code == 2 && said.err.contains("is not the configuration of"), "{said:?}");
}

#[test]
fn a_proposal_can_be_followed_by_the_search() {
    let (before, after) = (configuration(), configuration());
    write(after.path(), "terraform.tfvars", "# the shop\npublic = false # for tests\n");
    let first = judged(digest(before.path()), &[("access-widened", "aws_db_instance.main")]);
    let gate =
        gate(first, json!([{ "types": ["*"], "set": { "public": false }, "automatic": true }]), digest(after.path()));
    let (folder, workspace) = (before.path().to_str().unwrap(), workspace_id());
    let said =
        gate.run(&["propose", folder, "--workspace", workspace.as_str(), "--plan-only", "--watch", "--reassemble"]);
    assert!(said.code == 0 && said.out.contains("a variant passes"), "{said:?}");
    assert_eq!(gate.seen_at("POST", "/v1/runs").len(), 2);
}

#[test]
fn a_value_is_changed_where_it_is_set_also_beside_the_files_of_the_settings() {
    let folder = configuration();
    write(
        folder.path(),
        "plangate.yaml",
        &format!("folders:\n  .: {{workspace: {}, var_files: [a.tfvars]}}\n", workspace_id()),
    );
    write(folder.path(), "a.tfvars", "size = 3\n");
    let proposed = Gate::answering(|request, _| match request.path() {
        _ if request.method == "GET" => refuse(ErrorCode::NotPermitted, "ana may not read here"),
        "/v1/bundles" => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&RunAnswer { run: RunView::from(judged(Digest::of(b"any"), &[])) }),
    });
    proposed.run(&["propose", folder.path().to_str().unwrap(), "--plan-only"]);
    let bundle = proposed.seen_at("POST", "/v1/runs").remove(0).json()["bundle"].as_str().unwrap().parse().unwrap();
    let toggles = json!([{ "types": ["*"], "set": { "public": false }, "automatic": true }]);
    let gate = gate(judged(bundle, &[("access-widened", "aws_db_instance.main")]), toggles, Digest::of(b"other"));
    let said = reassemble(&gate, folder.path(), &["--json"]);
    let diff = said.json()["changes"][0]["diff"].as_str().unwrap().to_owned();
    assert!(diff.contains("+public = false # for tests") && !diff.contains("a.tfvars"), "{diff}");
}
