//! Configuration: documents are read before they are written.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use plangate_api::{
    Document, DocumentAnswer, DocumentsAnswer, ErrorCode, FreezeScope, LockStatus, LockView, RunsAnswer,
    WorkspaceStatus,
};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::profile::ProfileUse;
use plangate_records::settings::source::Source;
use serde_json::json;

use crate::gate::{Gate, Request, ok, refuse};
use crate::runs::{run_id, workspace_id};
use crate::terminal::Terminal;

fn workspace() -> Document {
    Document {
        source: None,
        profile: None,
        status: Some(WorkspaceStatus {
            has_ci_job: false,
            standing: None,
            refused_credentials: Vec::new(),
            rate_limited: None,
            paused: Vec::new(),
            stops_unreadable: false,
            failed_apply: None,
            unfinished_applies: Vec::new(),
            failed_retry: None,
            partial_apply: None,
            last_apply: None,
            changed_inputs: None,
            drift_checked_at: None,
            drift: None,
            failed_check: None,
            stops: Vec::new(),
            lock: LockStatus::Quarantined,
            run: Some(run_id()),
            frozen: vec![FreezeScope::Workspace],
            last_run: None,
            renewable: None,
            last_approver: None,
            holder_has_ended: None,
            holder_status: None,
            reserved_for: None,
            unapplied: Vec::new(),
            current_pull_request: None,
            cannot_roll_back: false,
            checklist: None,
            migration: None,
            destroyed: false,
        }),
        kind: DocumentKind::Workspace,
        id: workspace_id().to_string(),
        namespace: "shop".to_owned(),
        owner: "team-pay".to_owned(),
        etag: "e-7".to_owned(),
        spec: json!({"name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"}}),
        lock: Some(LockView {
            state: LockStatus::Quarantined,
            run: Some(run_id()),
            fence: 4,
            waiting: 2,
            next_step: Some("look at the estate".to_owned()),
            ..LockView::default()
        }),
        known: None,
        baseline: None,
        migration: None,
        drift: None,
        automatic_approvals: None,
        shadow_reviews: None,
        standing: None,
    }
}

#[test]
fn a_workspace_with_a_profile_is_shown_as_people_write_it() {
    let set = json!({"name": "payments"}).as_object().unwrap().clone();
    let profile = Some(ProfileUse { profile: "standard".parse().unwrap(), set });
    let document = Document { profile, ..workspace() };
    let answer = DocumentAnswer {
        console: None,
        deletion: None,
        effective: Some(document.spec.clone()),
        document,
        change: None,
        committed: true,
        warnings: Vec::new(),
        platform: None,
        reassembly: None,
    };
    let gate = Gate::answering(move |_, _| ok(&answer));
    let shown = gate.run(&["workspace", "get", workspace_id().as_str()]).out;
    assert!(shown.contains("#     version: 1.11.6\n"), "the fixed fields are comments: {shown}");
    let answer = gate.run(&["--json", "workspace", "get", workspace_id().as_str()]).out;
    assert_eq!(put(&gate, &shown, &[]).code, 0);
    assert_eq!(written(&gate)["spec"], json!({"profile": "standard", "name": "payments"}));
    // The control plane keeps the profile if the whole spec is unchanged.
    assert_eq!(put(&gate, &answer, &[]).code, 0);
    assert_eq!(gate.seen().last().unwrap().json()["spec"], workspace().spec);
}

/// A gate that holds that workspace, or none.
fn holding(there: bool) -> Gate {
    Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
        ("GET", "/v1/workspaces") => {
            ok(&DocumentsAnswer { documents: vec![workspace()], cursor: None, revision: None })
        }
        ("GET", _) if !there => refuse(ErrorCode::NotFound, "there is no such workspace"),
        ("GET", _) => ok(&DocumentAnswer {
            console: None,
            deletion: None,
            change: None,
            document: workspace(),
            committed: false,
            warnings: Vec::new(),
            platform: None,
            reassembly: None,
            effective: None,
        }),
        ("POST", _) => ok(&json!({})),
        _ => ok(&DocumentAnswer {
            console: None,
            deletion: None,
            change: None,
            document: workspace(),
            committed: request.json()["validate_only"] == false,
            warnings: vec!["no such engine".to_owned()],
            platform: None,
            reassembly: None,
            effective: None,
        }),
    })
}

fn written(gate: &Gate) -> serde_json::Value {
    let puts: Vec<Request> = gate.seen().into_iter().filter(|request| request.method == "PUT").collect();
    assert_eq!(puts.len(), 1);
    puts[0].json()
}

fn put(gate: &Gate, text: &str, more: &[&str]) -> crate::gate::Said {
    put_bytes(gate, text.as_bytes(), more)
}

fn put_bytes(gate: &Gate, bytes: &[u8], more: &[&str]) -> crate::gate::Said {
    let folder = tempfile::tempdir().unwrap();
    let file = folder.path().join("document.json");
    std::fs::write(&file, bytes).unwrap();
    gate.run(&[&["workspace", "put", file.to_str().unwrap()], more].concat())
}

fn file() -> String {
    json!({"id": workspace_id(), "namespace": "shop", "owner": "team-pay", "spec": {"name": "payments"}}).to_string()
}

#[test]
fn a_write_names_the_etag_that_was_read() {
    let gate = holding(true);
    let said = put(&gate, &file(), &[]);
    assert_eq!(said.code, 0, "{said:?}");
    assert_eq!(said.err, format!("workspace payments ({}) written\nwarning: no such engine\n", workspace_id()));
    let sent = written(&gate);
    assert_eq!(
        (&sent["etag"], &sent["spec"], &sent["validate_only"]),
        (&json!("e-7"), &json!({"name": "payments"}), &json!(false))
    );
}

#[test]
fn a_document_that_powershell_saved_is_written_like_any_other() {
    let gate = holding(true);
    assert_eq!(put_bytes(&gate, &crate::saved_files::utf16(&file(), true), &[]).code, 0);
    assert_eq!(written(&gate)["spec"], json!({"name": "payments"}));
}

#[test]
fn a_new_document_has_no_etag_and_a_given_one_is_taken_as_it_is() {
    let gate = holding(false);
    assert_eq!(put(&gate, &file(), &[]).code, 0);
    assert_eq!(written(&gate)["etag"], json!(null));
    for (etag, sent) in [("e-6", json!("e-6")), ("none", json!(null))] {
        let gate = holding(true);
        assert_eq!(put(&gate, &file(), &["--etag", etag]).code, 0);
        assert_eq!(written(&gate)["etag"], sent);
        assert!(gate.seen().iter().all(|request| request.method == "PUT"));
    }
}

#[test]
fn everything_that_get_prints_can_be_put_back_under_its_own_etag() {
    let printed = holding(true).run(&["workspace", "get", "payments", "--json"]);
    let document = printed.json()["document"].to_string();
    for text in [document, printed.out, holding(true).run(&["workspace", "get", "payments"]).out] {
        let gate = holding(true);
        let said = put(&gate, &text, &["--validate-only"]);
        assert_eq!(said.code, 0, "{said:?}");
        assert!(
            said.err.starts_with(&format!("workspace payments ({}) valid, and not written\n", workspace_id())),
            "{}",
            said.err
        );
        let sent = written(&gate);
        assert_eq!((&sent["etag"], &sent["spec"]), (&json!("e-7"), &workspace().spec));
        assert_eq!(gate.seen().len(), 1, "the file's own etag needs no reading");
    }
}

#[test]
fn get_shows_the_values_that_the_document_leaves_out() {
    let gate = Gate::answering(|_, _| {
        let effective =
            json!({"name": "payments", "engine": {"name": "opentofu", "version": "1.11.6"}, "distinct_approver": true});
        let document = Document { lock: None, ..workspace() };
        ok(&json!({"document": document, "committed": false, "effective": effective}))
    });
    let id = workspace_id();
    let expected = format!(
        "\
kind: workspace
id: {id}
namespace: shop
owner: team-pay
etag: e-7
spec:
  engine:
    name: opentofu
    version: 1.11.6
  name: payments
# These values apply too, because the document does not set them:
#   distinct_approver: true
"
    );
    assert_eq!(gate.run(&["workspace", "get", id.as_str()]).out, expected);
}

/// Edits the workspace with a command as the editor.
fn edit(gate: &Gate, editor: &str) -> crate::gate::Said {
    let variables = [("VISUAL", ""), ("EDITOR", editor), ("PATH", "/usr/bin:/bin")];
    crate::gate::run(Some(&gate.address()), &["workspace", "edit", "payments"], &variables)
}

#[test]
fn a_document_is_changed_in_the_editor() {
    let expected = (json!("team-shop"), json!("e-7"), workspace().spec);
    // Ctrl-C in the editor is for the editor.
    for before in ["", "kill -INT $PPID; "] {
        let gate = holding(true);
        let said = edit(&gate, &format!("{before}sed -i.old 's/team-pay/team-shop/'"));
        assert_eq!(said.code, 0, "{said:?}");
        let sent = written(&gate);
        assert_eq!((sent["owner"].clone(), sent["etag"].clone(), sent["spec"].clone()), expected);
    }
    for editor in ["true", "truncate -s 0"] {
        let gate = holding(true);
        let said = edit(&gate, editor);
        assert_eq!((said.code, said.err.as_str()), (0, "nothing was changed\n"));
        assert!(gate.seen_at("PUT", &format!("/v1/workspaces/{}", workspace_id())).is_empty());
    }
    let said = edit(&holding(true), "false");
    assert!(said.code == 1 && said.err.contains("the editor `false` failed"), "{said:?}");
}

/// The folder with the text that `edit` has kept, and the text.
fn kept(shown: &str) -> (Permissions, Vec<u8>) {
    let file = Path::new(shown.split('`').find(|part| part.ends_with("/workspace.yaml")).unwrap());
    let (folder, text) = (file.parent().unwrap(), std::fs::read(file).unwrap());
    let permissions = std::fs::metadata(folder).unwrap().permissions();
    std::fs::remove_dir_all(folder).unwrap();
    (permissions, text)
}

#[test]
fn the_edited_text_is_kept_after_an_error() {
    let (put, again) = ("`plangate workspace put /", "edit ws-0c1g60r30c1g60r3` again, and copy your change from `/");
    for (editor, reason, error, next) in [
        ("sed -i s/team-pay/x/", ErrorCode::InvalidDocument, "no such team", put),
        ("sed -i 's/owner: team-pay/ownr: x/'", ErrorCode::InvalidDocument, "line 4: unknown field `ownr`", put),
        ("sed -i s/team-pay/x/", ErrorCode::EtagMismatch, "fetch the latest version", again),
        (
            "sh -c 'sed -i s/team-pay/x/ \"$1\"; exit 1' sh",
            ErrorCode::InvalidDocument,
            "failed, so nothing was written",
            put,
        ),
    ] {
        let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
            ("GET", "/v1/workspaces") => {
                ok(&DocumentsAnswer { documents: vec![workspace()], cursor: None, revision: None })
            }
            ("GET", _) => ok(&json!({"document": workspace(), "committed": false})),
            _ => refuse(reason, "no such team"),
        });
        let said = edit(&gate, editor);
        assert!(said.code != 0 && said.err.contains(error) && said.err.contains(next), "{said:?}");
        let (permissions, text) = kept(&said.err);
        assert!(String::from_utf8(text).unwrap().contains(": x\n"), "{said:?}");
        assert_eq!(permissions.mode() & 0o777, 0o700);
    }
}

#[test]
fn a_text_in_another_encoding_stays_as_the_editor_has_saved_it() {
    let gate = holding(true);
    let variables = [("EDITOR", "printf '# gr\\374n\\n' >>"), ("PATH", "/usr/bin:/bin")];
    let mut terminal = Terminal::start_with(&gate, &["workspace", "edit", workspace_id().as_str()], &variables);
    terminal.wait_for("edit the text again? [y/N]");
    terminal.enter("y");
    terminal.enter("");
    let (screen, _) = terminal.end();
    let (_, text) = kept(&screen);
    assert!(text.ends_with(b"\n# gr\xfcn\n# gr\xfcn\n"), "{}", String::from_utf8_lossy(&text));
}

#[test]
fn a_document_of_a_folder_is_shown_with_its_source_and_not_edited() {
    let source = Some(Source::folder("acme/gate").unwrap());
    let document = Document { source, lock: None, ..workspace() };
    let answer = json!({"document": document, "committed": false, "warnings": ["a bot can change who approves"]});
    let gate = Gate::answering(move |_, _| ok(&answer));
    let id = workspace_id();
    let said = gate.run(&["workspace", "get", id.as_str()]);
    let comments = "# source     acme/gate\n# warning    a bot can change who approves\nkind: workspace\n";
    assert!(said.out.starts_with(comments), "{said:?}");
    let said = crate::gate::run(Some(&gate.address()), &["workspace", "edit", id.as_str()], &[("EDITOR", "false")]);
    assert!(said.code == 3 && said.err.contains("(owned-elsewhere)"), "{said:?}");
}

#[test]
fn a_deletion_needs_a_confirmation_and_names_the_version_that_was_read() {
    let gate = Gate::answering(|request, _| match (request.method.as_str(), request.path()) {
        ("GET", _) => ok(&json!({"document": workspace(), "committed": false})),
        _ => ok(&json!({"document": workspace(), "committed": true})),
    });
    let id = workspace_id();
    let said = gate.run(&["workspace", "delete", id.as_str()]);
    assert_eq!((said.code, said.err.as_str()), (2, "error: confirm the deletion with --yes\n"));
    let mut terminal = Terminal::start(&gate, &["workspace", "delete", id.as_str(), "--json"]);
    terminal.wait_for(&format!("delete the workspace payments ({id}) (its waiting runs"));
    terminal.enter("");
    let (screen, code) = terminal.end();
    assert!(code == Some(7) && screen.contains("\"committed\":false}\nnothing was deleted\n"), "{screen}");
    let said = gate.run(&["workspace", "delete", id.as_str(), "--yes"]);
    assert_eq!((said.code, said.err), (0, format!("workspace payments ({id}) deleted\n")));
    let mut previews = gate.seen_at("DELETE", &format!("/v1/workspaces/{id}"));
    let sent = previews.pop().unwrap();
    assert!(previews.iter().all(|one| one.target.contains("validate_only=true")) && !sent.target.contains("validate"));
    assert!(sent.target.contains("?etag=e-7&request_id=") && sent.body.is_empty(), "{sent:?}");
}

#[test]
fn a_deletion_names_its_runs_and_resources_before_the_question_and_in_its_result() {
    let run = json!({"run": run_id(), "status": "awaiting_approval", "destroys": true});
    let deletion = json!({"canceled_runs": [run], "remaining_resources": 2});
    let expected = deletion.clone();
    let gate = Gate::answering(move |request, _| match request.method.as_str() {
        "GET" => ok(&json!({"document": workspace(), "committed": false})),
        _ => ok(
            &json!({"document": workspace(), "committed": !request.target.contains("validate"), "deletion": deletion}),
        ),
    });
    let id = workspace_id();
    let is_told = |text: &str| text.contains(run_id().as_str()) && text.contains("2 resources remain");

    let mut terminal = Terminal::start(&gate, &["workspace", "delete", id.as_str()]);
    terminal.wait_for("delete the workspace payments");
    terminal.enter("");
    let (screen, _) = terminal.end();
    assert!(is_told(screen.split_once("delete the workspace payments").unwrap().0), "{screen}");

    assert!(is_told(&gate.run(&["workspace", "delete", id.as_str(), "--yes"]).err));
    assert_eq!(gate.run(&["--json", "workspace", "delete", id.as_str(), "--yes"]).json()["deletion"], expected);
}

#[test]
fn a_document_that_waits_for_a_second_person_is_not_written() {
    let change = format!("chg-{}", "0".repeat(16));
    let answer = json!({"document": workspace(), "committed": false, "change": change});
    let gate = Gate::answering(move |_, _| ok(&answer));
    let said = put(&gate, &file(), &[]);
    assert_eq!(said.code, 8, "{said:?}");
    assert!(said.err.contains(&format!("is unchanged until a second administrator accepts {change}")), "{said:?}");
}

#[test]
fn a_list_is_read_again_if_a_document_was_written_between_two_pages() {
    let mut requests = 0;
    let gate = Gate::answering(move |request, _| {
        requests += 1;
        let last = request.target.contains("cursor=");
        // Another document is written after the first page.
        let revision = if requests == 1 { 1 } else { 2 };
        let id = if last { "b" } else { "a" };
        let document = json!({"kind": "policy", "id": id, "namespace": "n", "owner": "o", "etag": "e", "spec": {}});
        let cursor = if last { json!(null) } else { json!("a") };
        ok(&json!({"documents": [document], "cursor": cursor, "revision": revision}))
    });
    assert_eq!(gate.run(&["policy", "list"]).out, "ID  OWNER\na   o\nb   o\n");
    assert_eq!(gate.seen().len(), 4);
}

#[test]
fn whoami_shows_the_rights_or_what_a_principal_lacks() {
    let identity = "arn:aws:sts::111122223333:assumed-role/ana/session";
    let grants = json!([{"person": "ana", "workspaces": ["*"], "actions": ["read", "propose"]}]);
    let gate = Gate::answering(move |_, _| ok(&json!({"identity": identity, "person": "ana", "grants": grants})));
    let said = gate.run(&["whoami"]);
    assert_eq!(said.out, format!("ana\n  identity {identity}\n  may      read, propose everywhere\n"));
    let entry = json!({"account": "111122223333", "role": "ana"});
    let gate = Gate::answering(move |_, _| ok(&json!({"identity": identity, "iam": entry})));
    let said = gate.run(&["whoami"]);
    assert_eq!(said.code, 0);
    assert!(said.out.starts_with("nobody: ") && said.out.contains("- account: \"111122223333\"\n"), "{}", said.out);
    assert!(said.out.contains("deploy.json") && said.out.contains(" \"role\": \"ana\"\n"), "{}", said.out);
}

#[test]
fn schema_prints_the_schema_of_a_file() {
    let said = crate::gate::run(None, &["schema", "grant"], &[]);
    let schema = said.json();
    assert_eq!(schema["properties"]["kind"], json!({"const": "grant"}));
    assert!(schema["$defs"]["grant"]["properties"]["actions"].is_object());
    assert_eq!(crate::gate::run(None, &["schema", "run"], &[]).code, 2);
}

#[test]
fn a_file_with_a_mistake_is_refused_before_anything_is_sent() {
    let gate = holding(true);
    let said = put(&gate, &file().replace("owner", "ownr"), &[]);
    assert_eq!(said.code, 1, "{said:?}");
    assert!(said.err.contains("unknown field `ownr`"), "{said:?}");
    assert!(gate.seen().is_empty());
}

#[test]
fn a_quarantined_workspace_says_so_and_is_opened_by_who_has_looked() {
    let gate = holding(true);
    let (id, run) = (workspace_id(), run_id());
    let said = gate.run(&["workspace", "list"]);
    assert_eq!(
        said.out,
        format!(
            "\
ID                   OWNER     NAME      ENGINE           LOCK                 LAST RUN  STATUS
{id}  team-pay  payments  opentofu 1.11.6  quarantined, frozen  -         quarantined
"
        )
    );
    let said = gate.run(&["workspace", "get", id.as_str()]);
    assert!(
        said.out.contains(&format!(
            "# lock       quarantined by {run}, 2 waiting, fence 4\n# next       look at the estate\n"
        )),
        "{said:?}"
    );

    let said = gate.run(&["workspace", "acknowledge", "payments", "--run", run.as_str(), "--note", "all there"]);
    assert_eq!(said.code, 0, "{said:?}");
    let sent = gate.seen_at("POST", &format!("/v1/workspaces/{id}/acknowledge"))[0].json();
    assert_eq!((&sent["run"], &sent["note"]), (&json!(run), &json!("all there")));
}

#[test]
fn a_name_costs_one_request() {
    let gate = Gate::answering(|request, _| match request.path() {
        "/v1/workspaces" => ok(&DocumentsAnswer { documents: vec![workspace()], cursor: None, revision: None }),
        _ => ok(&RunsAnswer { runs: Vec::new(), cursor: None }),
    });
    let said = gate.run(&["runs", "--workspace", "payments"]);
    assert_eq!(said.code, 0, "{said:?}");
    let asked: Vec<String> = gate.seen().into_iter().map(|request| request.target).collect();
    assert_eq!(asked, ["/v1/workspaces?name=payments", &format!("/v1/runs?limit=20&workspace={}", workspace_id())]);
}

#[test]
fn a_freeze_names_a_workspace_or_the_whole_gate_and_says_why() {
    let by = |scope| json!({"scope": scope, "by": "ana", "at": "2026-11-30T05:00:00Z", "reason": "an incident"});
    let shown = json!({"state": "free", "fence": 1, "waiting": 2, "frozen": [by("workspace")]});
    let whole = json!({"frozen": by("gate")});
    let gate = Gate::answering(move |request, _| match (request.method.as_str(), request.path()) {
        ("GET", "/v1/workspaces") => {
            ok(&DocumentsAnswer { documents: vec![workspace()], cursor: None, revision: None })
        }
        ("GET", "/v1/gate") => ok(&whole),
        ("GET", _) => {
            let lock = serde_json::from_value(shown.clone()).unwrap();
            ok(&DocumentAnswer {
                console: None,
                deletion: None,
                change: None,
                document: Document { lock: Some(lock), ..workspace() },
                committed: false,
                warnings: Vec::new(),
                platform: None,
                reassembly: None,
                effective: None,
            })
        }
        ("POST", "/v1/freeze" | "/v1/unfreeze") => ok(&json!({})),
        _ => ok(&shown),
    });
    let id = workspace_id();
    for (verb, told) in [
        (
            "freeze",
            "payments is frozen: no run can start or be approved; plans and applies in progress finish normally\n\
             lift the freeze with `plangate unfreeze payments --reason TEXT`\n",
        ),
        (
            "unfreeze",
            "the freeze of payments is lifted; waiting runs continue\nthe whole installation is still frozen, so runs cannot start yet\n",
        ),
    ] {
        let said = gate.run(&[verb, "payments", "--reason", "an incident"]);
        assert_eq!((said.code, said.err.as_str()), (0, told));
        let sent = gate.seen_at("POST", &format!("/v1/workspaces/{id}/{verb}"))[0].json();
        assert_eq!(sent["reason"], "an incident");
        let said = gate.run(&[verb, "--gate", "--reason", "an incident"]);
        assert_eq!(said.code, 0, "{said:?}");
        assert_eq!(gate.seen_at("POST", &format!("/v1/{verb}")).len(), 1);
        for wrong in [&[verb, "--reason", "x"][..], &[verb, "payments", "--gate", "--reason", "x"], &[verb, "payments"]]
        {
            assert_eq!(gate.run(wrong).code, 2, "{wrong:?}");
        }
    }
    let line = "by ana since 2026-11-30 05:00:00 UTC: an incident\n";
    assert_eq!(gate.run(&["gate"]).out, format!("the whole installation, {line}"));
    let said = gate.run(&["workspace", "get", "payments"]);
    assert!(said.out.contains(&format!("# lock       free, 2 waiting, fence 1\n# frozen     {line}")), "{said:?}");
}

/// A quarantined and frozen workspace whose state was changed outside plangate and whose resources have drifted.
pub(crate) fn workspace_in_trouble() -> serde_json::Value {
    let run = run_id();
    let sighting = |serial: u64, second: u32| {
        let at = format!("2026-11-30T05:00:{second:02}Z");
        json!({"state": {"state": "present", "lineage": "l\u{9b}", "serial": serial, "version_id": "v",
                         "digest": format!("sha256:{}", "0".repeat(64))},
               "run": run, "phase": "plan", "from": at, "to": at})
    };
    let step = |what: &str, command: &str| json!({"what": what, "command": command});
    json!({"document": {
        "kind": "workspace", "id": workspace_id(), "namespace": "shop", "owner": "team-pay", "etag": "e-7", "spec": {"name": "payments"},
        "lock": {"state": "quarantined", "run": run, "fence": 4, "waiting": 2, "since": "2026-11-30T05:00:00Z",
                 "reason": "apply-outcome-unknown", "detail": "no result",
                 "evidence": [{"what": "claim", "value": "s3://exchange/claims/1"}],
                 "frozen": [{"scope": "workspace", "by": "ana", "at": "2026-11-30T05:00:00Z", "reason": "an incident", "lift": "plangate unfreeze x"}],
                 "next_step": "look", "steps": [step("see", "plangate show x"), step("open", "plangate workspace acknowledge x")]},
        "known": {"seen": sighting(9, 3), "outside": {"before": sighting(4, 1), "after": sighting(9, 2),
                  "who": [step("who took the role", "aws cloudtrail lookup-events")]}},
        "drift": {"hours": 24, "run": run, "status": "failed", "failure": "plan-errored", "due": "2026-12-01T05:00:00Z",
                  "finding": {"projection": format!("sha256:{}", "1".repeat(64)), "since": "2026-11-29T05:00:00Z", "run": run,
                              "counts": {"create": 1, "update": 2, "delete": 3, "replace": 4}}},
    }, "committed": false})
}

#[test]
fn how_a_workspace_stands_is_told_with_the_commands_that_are_needed_in_their_order() {
    let run = run_id();
    let document = workspace_in_trouble();
    let gate = Gate::answering(move |_, _| ok(&document));
    let said = gate.run(&["workspace", "get", workspace_id().as_str()]);
    assert_eq!(said.code, 0, "{said:?}");
    let mut from = 0;
    for part in [
        "quarantined by".to_owned(),
        "lift it with `plangate unfreeze x`".to_owned(),
        "since      2026-11-30 05:00:00 UTC".to_owned(),
        "reason     apply-outcome-unknown: no result".to_owned(),
        "evidence   claim: s3://exchange/claims/1".to_owned(),
        "1. see:".to_owned(),
        "plangate show x".to_owned(),
        "2. open:".to_owned(),
        "plangate workspace acknowledge x".to_owned(),
        "serial 9".to_owned(),
        format!("changed outside plangate, detected by {run}"),
        "was serial 4".to_owned(),
        "is  serial 9".to_owned(),
        "between 2026-11-30 05:00:01 UTC and 2026-11-30 05:00:02 UTC".to_owned(),
        "aws cloudtrail lookup-events".to_owned(),
        "checked every 24 h, next due 2026-12-01 05:00:00 UTC".to_owned(),
        "failed, plan-errored".to_owned(),
        "drifted since 2026-11-29 05:00:00 UTC: 5 to add, 2 to change, 7 to destroy".to_owned(),
    ] {
        let found = said.out[from..].find(&part);
        from += found.unwrap_or_else(|| panic!("{part} after {from}: {}", said.out));
    }
    assert!(!said.out.contains('\u{9b}'), "what somebody wrote into a state steers no terminal");
}

#[test]
fn a_list_of_grants_resolves_groups_namespaces_and_ends() {
    let (shop, data) = (workspace_id().to_string(), "ws-00000000000000aa");
    let document = |kind, id: &str, spec| Document { kind, id: id.to_owned(), spec, ..workspace() };
    let grant = |id, spec| document(DocumentKind::Grant, id, spec);
    let grants = vec![
        grant("a", json!({"group": "team", "namespaces": ["shop"], "actions": ["approve"]})),
        grant("b", json!({"person": "ana", "workspaces": [data], "actions": ["read"], "until": "2999-01-01"})),
        grant("c", json!({"person": "ana", "workspaces": ["*"], "actions": ["read"], "until": "2020-01-31T17:00:00Z"})),
        grant("d", json!({"person": "ana", "workspaces": ["*"], "actions": ["read"], "of_a_later_release": true})),
    ];
    let groups = vec![document(DocumentKind::Group, "team", json!({"members": ["ben", "cleo"]}))];
    let workspaces = vec![workspace(), Document { id: data.to_owned(), namespace: "data".to_owned(), ..workspace() }];
    let gate = Gate::answering(move |request, _| {
        let documents = match request.path() {
            "/v1/grants" => grants.clone(),
            "/v1/groups" => groups.clone(),
            _ => workspaces.clone(),
        };
        ok(&DocumentsAnswer { documents, cursor: None, revision: None })
    });

    let listed = gate.run(&["--json", "grant", "list"]).json();
    assert_eq!(listed["documents"].as_array().unwrap().len(), 4);
    let expected = json!([
        {"grant": "a", "people": ["ben", "cleo"], "actions": ["approve"], "everywhere": false, "workspaces": [shop], "ended": false},
        {"grant": "b", "people": ["ana"], "actions": ["read"], "everywhere": false, "workspaces": [data], "ended": false},
        {"grant": "c", "people": ["ana"], "actions": ["read"], "everywhere": true, "workspaces": [], "ended": true},
    ]);
    assert_eq!(listed["permissions"], expected);
}
