//! Proposing: one bundle, one upload, one run, however often the network fails.

use plangate_api::{BundleAnswer, DocumentAnswer, DocumentsAnswer, ErrorCode};
use plangate_base::digest::Digest;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use crate::gate::{Gate, Reply, Request, folder, ok, refuse, write};
use crate::runs::{answer, run_id, workspace_id};

fn place(base: &str) -> BundleAnswer {
    let headers =
        vec![("x-amz-checksum-sha256".to_owned(), "c2lnbmVk".to_owned()), ("Host".to_owned(), "elsewhere".to_owned())];
    BundleAnswer {
        paths: None,
        present: false,
        url: Some(format!("{base}/exchange/bundle?X-Amz-Signature=s3cret")),
        headers,
    }
}

/// A gate to propose to, for somebody who may do that and nothing else.
fn proposing(mut answer: impl FnMut(&Request, &str) -> Reply + Send + 'static) -> Gate {
    Gate::answering(move |request, base| match request.method.as_str() {
        "GET" => refuse(ErrorCode::NotPermitted, "ana may not read here"),
        _ => answer(request, base),
    })
}

/// A folder that needs a provider, with this lock file.
fn with_provider(lock: Option<&str>) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    write(
        folder.path(),
        "main.tf",
        "terraform {\n  required_providers {\n    null = { source = \"hashicorp/null\" }\n  }\n}\n",
    );
    if let Some(hashes) = lock {
        let text = format!(
            "provider \"registry.terraform.io/hashicorp/null\" {{\n  version = \"3.2.3\"\n  hashes = [{hashes}]\n}}\n"
        );
        write(folder.path(), ".terraform.lock.hcl", &text);
    }
    folder
}

#[test]
fn a_lock_file_without_the_hashes_of_the_runner_is_reported_with_its_platform() {
    let engine = json!({"engine": {"name": "terraform", "version": "1.11.4"}});
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => {
            let (id, owner) = (workspace_id(), "ana");
            let document =
                json!({"kind": "workspace", "id": id, "namespace": "n", "owner": owner, "etag": "e", "spec": engine});
            ok(&json!({"document": document, "committed": false, "platform": "plan9_mips"}))
        }
        _ => refuse(ErrorCode::NotPermitted, "ana may not propose here"),
    });
    let propose = |lock: Option<&str>| {
        let folder = with_provider(lock);
        gate.run(&["propose", folder.path().to_str().unwrap(), "--workspace", workspace_id().as_str()]).err
    };
    assert!(propose(None).contains("plangate runs OpenTofu/Terraform on plan9_mips"));
    let single = propose(Some("\"h1:a=\""));
    assert!(single.contains("the hash of only one platform for `registry.terraform.io/hashicorp/null`"), "{single}");
    assert!(single.contains("on plan9_mips") && single.contains("`terraform providers lock -platform="), "{single}");
    assert!(!propose(Some("\"h1:a=\", \"h1:b=\"")).contains("only one platform"));
}

#[test]
fn a_proposal_is_sent_again_under_its_own_id_until_there_is_an_answer() {
    let mut attempts = 0;
    let gate = proposing(move |request, base| {
        if request.is("POST", "/v1/bundles") {
            return ok(&place(base));
        }
        if request.is("PUT", "/exchange/bundle") {
            return Reply::new(200, String::new());
        }
        attempts += 1;
        match attempts {
            1 => Reply::HangUp,
            2 => refuse(ErrorCode::Unavailable, "the table is busy"),
            _ => Reply::new(201, serde_json::to_string(&answer(Status::Proposed)).unwrap()),
        }
    });
    let folder = folder();
    let said = gate.run(&["propose", folder.path().to_str().unwrap(), "--workspace", workspace_id().as_str()]);
    assert_eq!((said.code, said.out.as_str()), (0, format!("{}\n", run_id()).as_str()), "{said:?}");
    assert!(said.err.contains("trying again (3 of 6)"), "{said:?}");

    let proposals = gate.seen_at("POST", "/v1/runs");
    assert_eq!(proposals.len(), 3);
    assert!(proposals.iter().all(|proposal| proposal.json() == proposals[0].json()));
    let asked = gate.seen_at("POST", "/v1/bundles")[0].json();
    let uploads = gate.seen_at("PUT", "/exchange/bundle");
    assert_eq!(uploads.len(), 1);
    let digest = Digest::of(&uploads[0].body).to_string();
    assert_eq!(asked, json!({"workspace": workspace_id(), "digest": digest, "bytes": uploads[0].body.len()}));
    let proposal = proposals[0].json();
    assert_eq!(
        (&proposal["bundle"], &proposal["kind"], &proposal["origin"]),
        (&json!(digest), &json!("applicable"), &json!("person"))
    );
    // The upload goes under its own signature, with the headers that it covers and no identity of the proposer.
    assert_eq!(uploads[0].header("x-amz-checksum-sha256"), Some("c2lnbmVk"));
    assert_eq!(uploads[0].header("authorization"), None);
    assert_ne!(uploads[0].header("host"), Some("elsewhere"));
}

#[test]
fn a_pipeline_does_not_wait_behind_another_run() {
    let mut looks = 0;
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
        ("GET", path) if path.starts_with("/v1/runs/") => {
            looks += 1;
            ok(&answer(if looks < 2 { Status::Proposed } else { Status::Queued }))
        }
        ("GET", _) => refuse(ErrorCode::NotPermitted, "the pipeline may not read here"),
        (_, "/v1/bundles") => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&answer(Status::Proposed)),
    });
    let folder = folder();
    let workspace = workspace_id();
    let arguments = ["--workspace", workspace.as_str(), "--until-queued", "--interval", "0.01", "--json"];
    let said = gate.run(&[&["propose", folder.path().to_str().unwrap()], &arguments[..]].concat());
    assert_eq!((said.code, said.json()["run"]["status"].as_str()), (8, Some("queued")), "{said:?}");
}

#[test]
fn two_proposals_are_two() {
    let gate = proposing(|request, _| match request.target.as_str() {
        "/v1/bundles" => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&answer(Status::Proposed)),
    });
    let folder = folder();
    for _ in 0..2 {
        let path = folder.path().to_str().unwrap();
        let said = gate.run(&["propose", path, "--workspace", workspace_id().as_str(), "--plan-only", "--json"]);
        assert_eq!(said.json()["run"]["id"], json!(run_id()), "{said:?}");
    }
    let proposals = gate.seen_at("POST", "/v1/runs");
    assert_ne!(proposals[0].json()["request_id"], proposals[1].json()["request_id"]);
    assert_eq!(proposals[0].json()["kind"], "plan-only");
    // The bundle was there already: nothing was uploaded.
    assert!(gate.seen().iter().all(|request| request.method != "PUT"));
}

#[test]
fn a_workspace_may_be_called_by_its_name() {
    let gate = Gate::answering(|request, _| match (request.method.as_str(), request.path()) {
        ("GET", "/v1/workspaces") => ok(&DocumentsAnswer {
            documents: vec![
                serde_json::from_value(json!({
                    "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e",
                    "spec": {"name": "payments"}
                }))
                .unwrap(),
            ],
            cursor: None,
            revision: None,
        }),
        ("GET", _) => refuse(ErrorCode::NotPermitted, "ben may not read here"),
        (_, "/v1/bundles") => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&answer(Status::Proposed)),
    });
    let folder = folder();
    let path = folder.path().to_str().unwrap();
    let said = gate.run(&["propose", path, "--workspace", "payments"]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(gate.seen_at("POST", "/v1/runs")[0].json()["workspace"], json!(workspace_id()));
    let said = gate.run(&["propose", path, "--workspace", "paymnts"]);
    assert_eq!(said.code, 2, "{said:?}");
    assert!(
        said.err.contains("`paymnts` does not exist, or you are not allowed to read it; did you mean `payments`?"),
        "{said:?}"
    );
    let said = gate.run(&["propose", path, "--workspace", "web"]);
    assert!(
        said.err.contains("`web` does not exist, or you are not allowed to read it; see `plangate workspace list`"),
        "{said:?}"
    );
    // The engines read it from the proposed folder after `-chdir`.
    write(folder.path(), "eu.tfvars", "size = 3\n");
    let said = gate.run(&["propose", path, "--workspace", "payments", "--var-file", "eu.tfvars"]);
    assert!(
        said.err.contains("relative to the current directory; did you mean `") && said.err.contains("/eu.tfvars`?"),
        "{said:?}"
    );
    // A folder is proposed, not one of its files.
    let file = folder.path().join("main.tf");
    let said = gate.run(&["propose", file.to_str().unwrap(), "--workspace", "payments"]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("main.tf`: this is a file; specify its directory"), "{said:?}");
}

#[test]
fn a_refusal_is_told_with_what_to_do_next_and_for_programs_as_json() {
    let gate = Gate::answering(|_, _| refuse(ErrorCode::NotPermitted, "ana may not propose here\u{1b}[2J"));
    let folder = folder();
    let said = gate.run(&["propose", folder.path().to_str().unwrap(), "-w", workspace_id().as_str(), "--json"]);
    assert_eq!(said.code, 3, "{said:?}");
    assert_eq!(said.json()["error"]["reason"], "not-permitted");
    assert!(said.err.contains("error: ana may not propose here\\u{1b}[2J; ask an administrator of the workspace for the permission (not-permitted)"), "{said:?}");
    assert!(!said.err.contains('\u{1b}'));
    assert_eq!(gate.seen_at("POST", "/v1/bundles").len(), 1, "a refusal is not asked for again");
}

#[test]
fn a_store_that_refuses_the_upload_is_told_without_the_signature() {
    let gate = proposing(|request, base| match request.method.as_str() {
        "PUT" => Reply::new(403, "<Error><Code>SignatureDoesNotMatch</Code><X>s3cret</X></Error>"),
        _ => ok(&place(base)),
    });
    let folder = folder();
    let said = gate.run(&["propose", folder.path().to_str().unwrap(), "-w", workspace_id().as_str()]);
    assert_eq!(said.code, 1, "{said:?}");
    assert!(said.err.contains("SignatureDoesNotMatch") && !said.err.contains("s3cret"), "{said:?}");
    assert!(gate.seen_at("POST", "/v1/runs").is_empty());
}

#[test]
fn options_of_the_plan_are_checked_and_sent() {
    let gate = proposing(|request, _| match request.target.as_str() {
        "/v1/bundles" => ok(&BundleAnswer { paths: None, present: true, url: None, headers: Vec::new() }),
        _ => ok(&answer(Status::Proposed)),
    });
    let folder = folder();
    let propose = |options: &[&str]| {
        let workspace = workspace_id();
        let proposal = ["propose", folder.path().to_str().unwrap(), "-w", workspace.as_str()];
        gate.run(&[proposal.as_slice(), options].concat())
    };
    for (options, sent) in [
        (["--destroy"].as_slice(), json!({"destroy": true})),
        (&["--refresh-only"], json!({"refresh_only": true})),
        (&["--replace", "a.b[0]", "--replace=a.c"], json!({"replace": ["a.b[0]", "a.c"]})),
        (&["-target=a.b", "--target", "module.c[\"x y\"]"], json!({"target": ["a.b", "module.c[\"x y\"]"]})),
        (&["-exclude", "a.b", "--replace=a.c"], json!({"exclude": ["a.b"], "replace": ["a.c"]})),
        (&[], serde_json::Value::Null),
    ] {
        let said = propose(options);
        assert_eq!(said.code, 0, "{said:?}");
        assert_eq!(gate.seen_at("POST", "/v1/runs").last().unwrap().json()["options"], sent);
    }
    let proposals = gate.seen_at("POST", "/v1/runs").len();
    for options in [
        ["--target"].as_slice(),
        &["--target=a.b,a.c"],
        &["--target=a.b", "--exclude=a.c"],
        &["--target=a.b", "--destroy"],
    ] {
        assert_eq!(propose(options).code, 2, "{options:?}");
    }
    for options in [["--destroy", "--refresh-only"].as_slice(), &["--replace", "web"], &["--replace=a.b", "--destroy"]]
    {
        assert_eq!(propose(options).code, 2, "{options:?}");
    }
    for option in ["--target", "--exclude", "--replace"] {
        let said = propose(&[option, r#"a.b["postgres://app:Zs6Kd3Hf5Jg0@db"]"#]);
        assert!(
            said.code == 2 && said.err.contains("looks like a credential") && !said.err.contains("Zs6K"),
            "{said:?}"
        );
    }
    assert_eq!(gate.seen_at("POST", "/v1/runs").len(), proposals);
}

#[test]
fn the_variable_files_of_the_workspace_are_uploaded() {
    let gate = Gate::answering(|request, base| match (request.method.as_str(), request.path()) {
        ("GET", _) => ok(&DocumentAnswer {
            console: None,
            deletion: None,
            change: None,
            document: serde_json::from_value(json!({
                "kind": "workspace", "id": workspace_id(), "namespace": "n", "owner": "o", "etag": "e",
                "spec": {"name": "payments", "var_files": ["values/test.tfvars"]}
            }))
            .unwrap(),
            committed: false,
            warnings: Vec::new(),
            platform: None,
            reassembly: None,
            effective: None,
        }),
        ("PUT", _) => Reply::new(200, String::new()),
        (_, "/v1/bundles") => ok(&place(base)),
        _ => ok(&answer(Status::Proposed)),
    });
    let folder = folder();
    let propose = || gate.run(&["propose", folder.path().to_str().unwrap(), "-w", workspace_id().as_str()]);
    let said = propose();
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("reads variables from `values/test.tfvars`"), "{said:?}");
    write(folder.path(), "values/test.tfvars", "size = 1\n");
    let said = propose();
    assert_eq!(said.code, 0, "{said:?}");
}

#[test]
fn to_end_follows_the_run_without_watch() {
    let gate = Gate::answering(|request, base| match request.method.as_str() {
        _ if request.is("POST", "/v1/bundles") => ok(&place(base)),
        "PUT" => Reply::new(200, String::new()),
        "POST" => ok(&answer(Status::Proposed)),
        _ if request.target.ends_with("/projection") => ok(&crate::runs::projection()),
        _ if request.target.starts_with("/v1/runs/") => ok(&answer(Status::Failed)),
        _ => refuse(ErrorCode::NotPermitted, "ana may not read here"),
    });
    let (folder, workspace) = (folder(), workspace_id());
    let said = gate.run(&[
        "propose",
        folder.path().to_str().unwrap(),
        "--workspace",
        workspace.as_str(),
        "--to-end",
        "--interval",
        "0.01",
    ]);
    assert_eq!(said.code, 4, "{said:?}");
}
