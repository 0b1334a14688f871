//! `config`: the configuration of the gate as a folder.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_api::{
    ConfigurationAnswer, ConfigurationRequest, Document, DocumentAction, DocumentProblem, DocumentProgress,
    DocumentResult, ErrorCode, FolderDocument,
};
use plangate_base::digest::Digest;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::{Effect, EffectKind};
use plangate_records::settings::published_schema;
use plangate_records::settings::source::Source;
use serde_json::json;

use crate::gate::{Gate, Reply, Request, Said, ok, refuse, write};
use crate::runs::workspace_id;
use crate::saved_files::utf16;
use crate::terminal::Terminal;

const POLICY: &str = "kind: policy\nid: strict\nnamespace: platform\nowner: platform\nspec:\n  schema: plangate.policy.v1\n  max_changes:\n    total: 10\n";
const GROUP: &str = "kind: group\nid: security\nnamespace: platform\nowner: platform\nspec:\n  members: [ana]\n";
const GRANT: &str = "kind: grant\nid: ana-shop\nnamespace: shop\nowner: platform\nspec:\n  person: ana\n  workspaces: ['*']\n  actions: [read, approve]\n";
const CHANGE: &str = "chg-0123456789abcdef";

type Documents = BTreeMap<(DocumentKind, String), FolderDocument>;

fn documents(documents: &[FolderDocument]) -> Documents {
    documents.iter().map(|document| ((document.kind, document.id.clone()), document.clone())).collect()
}

fn policy(total: u32) -> FolderDocument {
    FolderDocument {
        kind: DocumentKind::Policy,
        id: "strict".to_owned(),
        namespace: "platform".to_owned(),
        owner: "platform".to_owned(),
        spec: json!({ "schema": "plangate.policy.v1", "max_changes": { "total": total } }),
    }
}

fn group(id: &str) -> FolderDocument {
    let spec = json!({ "members": ["ana"] });
    FolderDocument { kind: DocumentKind::Group, id: id.to_owned(), spec, ..policy(0) }
}

fn result(kind: DocumentKind, id: &str, action: DocumentAction) -> DocumentResult {
    DocumentResult {
        kind,
        id: id.to_owned(),
        action,
        progress: DocumentProgress::Planned,
        waits: false,
        before: None,
        effects: Vec::new(),
        warnings: Vec::new(),
    }
}

fn answer(results: Vec<DocumentResult>, problems: Vec<DocumentProblem>) -> ConfigurationAnswer {
    let complete = problems.is_empty();
    ConfigurationAnswer { results, unchanged: 0, problems, warnings: Vec::new(), digest: None, complete }
}

/// The digest of the documents that differ.
fn digest(gate: &Documents, folder: &Documents) -> Digest {
    let names: BTreeSet<_> = gate.keys().chain(folder.keys()).collect();
    let changes = names.into_iter().map(|name| (gate.get(name), folder.get(name))).filter(|(old, new)| old != new);
    Digest::of(format!("{:?}", changes.collect::<Vec<_>>()).as_bytes())
}

/// The answer of a gate that writes only what a person has seen.
fn reply(gate: &mut Documents, request: &ConfigurationRequest) -> Reply {
    match request.digest.is_some_and(|seen| seen != digest(gate, &documents(&request.documents))) {
        true => refuse(ErrorCode::ChangeMoved, "the configuration was changed"),
        false => ok(&apply(gate, request)),
    }
}

/// Makes the documents of `gate` those of a request, but writes only one document. Grants wait for a second administrator.
fn apply(gate: &mut Documents, request: &ConfigurationRequest) -> ConfigurationAnswer {
    let folder = documents(&request.documents);
    let mut answer = answer(Vec::new(), Vec::new());
    let mut written = request.validate_only;
    let names: Vec<_> = folder.keys().chain(gate.keys().filter(|name| !folder.contains_key(name))).cloned().collect();
    for name in names {
        let (before, after) = (gate.get(&name).cloned(), folder.get(&name));
        let action = match (&before, after) {
            (before, after) if before.as_ref() == after => {
                answer.unchanged += 1;
                continue;
            }
            (None, _) => DocumentAction::Create,
            (_, None) => DocumentAction::Delete,
            _ => DocumentAction::Update,
        };
        let mut result = result(name.0, &name.1, action);
        result.before = if request.validate_only { before } else { None };
        if name.0 == DocumentKind::Grant {
            let text = "`ana` can approve runs of `payments`".to_owned();
            result.effects =
                vec![Effect { workspace: Some(workspace_id()), ..Effect::new(EffectKind::NewRight, text) }];
            result.waits = true;
            if !request.validate_only {
                result.progress = DocumentProgress::Waiting { change: CHANGE.parse().unwrap() };
            }
        } else if !written {
            written = true;
            result.progress = DocumentProgress::Written;
            match after {
                Some(after) => gate.insert(name, after.clone()),
                None => gate.remove(&name),
            };
        } else {
            answer.complete = false;
        }
        answer.results.push(result);
    }
    answer.complete &= !request.validate_only || answer.results.is_empty();
    answer.digest = Some(digest(gate, &folder));
    answer
}

/// A gate with documents that all belong to the source.
fn gate(kept: &[FolderDocument]) -> Gate {
    let mut kept = documents(kept);
    Gate::answering(move |request, _| reply(&mut kept, &asked(request)))
}

fn asked(request: &Request) -> ConfigurationRequest {
    assert!(request.is("POST", "/v1/configuration"), "{request:?}");
    serde_json::from_slice(&request.body).unwrap()
}

/// A gate that finds problems.
fn refusing(problems: &[(DocumentKind, &str, ErrorCode, &str)]) -> Gate {
    let problem = |(kind, id, reason, message): &(DocumentKind, &str, ErrorCode, &str)| DocumentProblem {
        kind: *kind,
        id: (*id).to_owned(),
        reason: reason.code().to_owned(),
        message: (*message).to_owned(),
    };
    let problems = problems.iter().map(problem).collect();
    let answer = answer(Vec::new(), problems);
    Gate::answering(move |_, _| ok(&answer))
}

fn folder(files: &[(&str, &str)]) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    files.iter().for_each(|(name, text)| write(folder.path(), name, text));
    folder
}

/// Runs a command on a folder, without questions. The folder's own path is left out of the output.
fn config(gate: &Gate, command: &str, folder: &Path, more: &[&str]) -> Said {
    let path = folder.to_str().unwrap();
    let yes: &[&str] = if command == "apply" { &["--yes"] } else { &[] };
    let mut said = gate.run(&[&["config", command, path, "--source", "acme/gate"], yes, more].concat());
    said.out = said.out.replace(&format!("{path}/"), "");
    said
}

#[test]
fn a_plan_shows_documents_with_their_changed_lines_and_effects() {
    let folder = folder(&[("shop/all.yaml", &format!("{POLICY}---\n{GRANT}---\n{GROUP}"))]);
    let gate = gate(&[policy(5), group("former")]);
    let said = config(&gate, "plan", folder.path(), &[]);
    let expected = "\
~ policy strict  shop/all.yaml:1
    owner: platform
    spec:
      max_changes:
  -     total: 5
  +     total: 10
      schema: plangate.policy.v1
+ grant ana-shop  shop/all.yaml:10  needs a second administrator
+ group security  shop/all.yaml:19
- group former

Effects:
  `ana` can approve runs of `payments`

2 to create, 1 to change, 1 to delete, 0 unchanged
1 document will wait for a second administrator
";
    assert_eq!((said.code, said.out.as_str()), (0, expected), "{said:?}");
    let sent = asked(&gate.seen()[0]);
    assert_eq!((sent.source.as_str(), sent.validate_only, sent.take_over), ("acme/gate", true, false));
}

#[test]
fn apply_continues_until_everything_is_written_or_waits() {
    let folder =
        folder(&[("a.yaml", POLICY), ("b.yml", GROUP), ("c.json", &serde_json::to_string(&group("other")).unwrap())]);
    let with_grant = folder.path().join("grant.YAML");
    let gate = gate(&[policy(5), group("former")]);
    let said = config(&gate, "apply", folder.path(), &[]);
    assert_eq!(said.code, 0, "{said:?}");
    assert!(said.out.ends_with("2 created, 1 changed, 1 deleted, 0 unchanged\n"), "{said:?}");
    assert_eq!(gate.seen().len(), 4, "each request writes one document");
    assert!(gate.seen().iter().all(|request| !asked(request).validate_only));

    let said = config(&gate, "apply", folder.path(), &["--json"]);
    assert_eq!((said.code, &said.json()["results"], &said.json()["unchanged"]), (0, &json!([]), &json!(3)), "{said:?}");

    std::fs::write(with_grant, GRANT).unwrap();
    let said = config(&gate, "apply", folder.path(), &["--on-behalf-of", "Ben"]);
    let expected =
        "3 unchanged\n1 document waits for a second administrator\n  plangate config accept chg-0123456789abcdef\n";
    assert!(said.code == 8 && said.out.ends_with(expected), "{said:?}");
    assert_eq!(asked(gate.seen().last().unwrap()).on_behalf_of.unwrap().as_str(), "ben");
}

#[test]
fn an_apply_continues_after_an_interruption_and_a_limit() {
    let folder = folder(&[("a.yaml", POLICY), ("b.yaml", GROUP)]);
    let (mut kept, mut requests) = (Documents::new(), 0);
    let gate = Gate::answering(move |request, _| {
        requests += 1;
        if requests == 2 {
            let details = json!({ "retry_after_seconds": 0 });
            let error = json!({ "reason": ErrorCode::LimitReached, "message": "`ana` has written 1000 documents", "details": details });
            return Reply::new(429, json!({ "error": error }).to_string());
        }
        let answer = apply(&mut kept, &asked(request));
        if requests == 1 { Reply::HangUp } else { ok(&answer) }
    });
    let said = config(&gate, "apply", folder.path(), &[]);
    assert_eq!((said.code, gate.seen().len()), (0, 3), "{said:?}");
    assert!(said.out.ends_with("1 created, 1 unchanged\n"), "{said:?}");
}

#[test]
fn a_person_sees_the_changes_before_they_are_applied() {
    let folder = folder(&[("a.yaml", POLICY)]);
    let path = folder.path().to_str().unwrap();
    for (answer, code, shown, requests) in [("y", 0, "1 changed, 0 unchanged", 2), ("", 7, "not applied", 1)] {
        let gate = gate(&[policy(5)]);
        let mut terminal = Terminal::start(&gate, &["config", "apply", path, "--source", "acme/gate"]);
        terminal.wait_for("Apply these configuration changes? [y/N]");
        terminal.enter(answer);
        let (screen, ended) = terminal.end();
        assert!(screen.contains("+     total: 10") && screen.contains(shown), "{screen}");
        assert_eq!((ended, gate.seen().len()), (Some(code), requests), "{screen}");
    }
    let gate = gate(&[policy(5)]);
    let said = gate.run(&["config", "apply", path, "--source", "acme/gate"]);
    assert!(said.code == 2 && said.err.contains("add --yes") && gate.seen().is_empty(), "{said:?}");
}

#[test]
fn only_the_changes_that_a_person_has_seen_are_applied() {
    let folder = folder(&[("a.yaml", POLICY), ("b.yaml", GROUP)]);
    let path = folder.path().to_str().unwrap();
    // While the question is open, a pipeline writes a group with the same source. Or the first answer is lost, and nothing is new.
    for (is_new, questions, code) in [(true, 2, 7), (false, 1, 0)] {
        let (mut kept, mut requests) = (documents(&[policy(5)]), 0);
        let gate = Gate::answering(move |request, _| {
            requests += 1;
            if requests == 2 && is_new {
                kept.extend(documents(&[group("new")]));
            }
            let reply = reply(&mut kept, &asked(request));
            if requests == 2 && !is_new { Reply::HangUp } else { reply }
        });
        let mut terminal = Terminal::start(&gate, &["config", "apply", path, "--source", "acme/gate"]);
        terminal.wait_for("[y/N]");
        terminal.enter("y");
        if is_new {
            terminal.wait_for("- group new");
            terminal.enter("");
        }
        let (screen, ended) = terminal.end();
        assert_eq!((screen.matches("[y/N]").count(), ended), (questions, Some(code)), "{screen}");
    }
}

#[test]
fn an_apply_that_stops_tells_how_far_it_has_come() {
    let folder = folder(&[("a.yaml", POLICY), ("b.yaml", GROUP)]);
    let next = "1 of 2 documents are written; run the same command again\n";
    // After the first document, the gate finds a problem, or the command has to wait.
    let gate = |has_problem: bool| {
        let (mut kept, mut requests) = (Documents::new(), 0);
        Gate::answering(move |request, _| {
            requests += 1;
            if requests == 1 {
                return ok(&apply(&mut kept, &asked(request)));
            }
            if !has_problem {
                let error = json!({ "reason": ErrorCode::LimitReached, "message": "", "details": { "retry_after_seconds": 60 } });
                return Reply::new(429, json!({ "error": error }).to_string());
            }
            let (kind, id, reason) = (DocumentKind::Group, "security".to_owned(), "not-permitted".to_owned());
            ok(&answer(Vec::new(), vec![DocumentProblem { kind, id, reason, message: "no".to_owned() }]))
        })
    };
    let said = config(&gate(true), "apply", folder.path(), &[]);
    assert!(said.code == 3 && said.out.ends_with(&format!("1 problem; {next}")), "{said:?}");
    let results = config(&gate(true), "apply", folder.path(), &["--json"]).json()["results"].clone();
    let progress = |number: usize| (&results[number]["id"], &results[number]["progress"]["state"]);
    assert_eq!(progress(0), (&json!("strict"), &json!("written")), "{results}");
    assert_eq!(progress(1), (&json!("security"), &json!("planned")), "{results}");

    let gate = gate(false);
    let arguments = ["config", "apply", folder.path().to_str().unwrap(), "--source", "acme/gate", "--yes"];
    let mut terminal = Terminal::start(&gate, &arguments);
    terminal.wait_for("continuing in 60 s");
    let process = rustix::process::Pid::from_child(&terminal.program);
    rustix::process::kill_process(process, rustix::process::Signal::INT).unwrap();
    let (screen, code) = terminal.end();
    assert!(code.is_none() && screen.ends_with(next), "{screen}");
}

#[test]
fn files_are_read_as_people_save_them() {
    let expected = gate(&[policy(10), group("security")]);
    let text = format!("{POLICY}---\n{GROUP}");
    let lines = text.replace('\n', "\r\n");
    let variants: [(&str, Vec<u8>); 7] = [
        ("windows.yaml", lines.clone().into_bytes()),
        ("marked.yaml", format!("\u{feff}{lines}").into_bytes()),
        ("utf16.yaml", utf16(&lines, true)),
        ("commented.yml", format!("# all\n---\n{text}\n---\n# nothing more\n").into_bytes()),
        ("capitals.YAML", text.replace("kind: policy", "kind: Policy").into_bytes()),
        ("ended.yaml", format!("{text}...\n").into_bytes()),
        ("list.json", serde_json::to_vec_pretty(&[policy(10), group("security")]).unwrap()),
    ];
    let schema = published_schema::of_document(DocumentKind::Group).to_string();
    for (name, bytes) in variants {
        let folder = folder(&[
            ("README.md", "Our gate"),
            (".github/job.yaml", "on: push"),
            ("later.yaml", "# nothing yet\n"),
            ("group.schema.json", &schema),
        ]);
        std::fs::write(folder.path().join(name), bytes).unwrap();
        let said = config(&expected, "plan", folder.path(), &[]);
        assert_eq!((said.code, said.out.as_str()), (0, "\n2 unchanged\n"), "{name}: {said:?}");
    }
}

#[test]
fn mistakes_in_files_are_found_together_before_anything_is_sent() {
    let gate = gate(&[]);
    let typo = GROUP.replace("owner:", "ownr:");
    let folder = folder(&[
        ("all.yaml", &format!("{POLICY}---\n{GRANT}---\n{GROUP}---\n{typo}")),
        ("broken.yaml", "kind: policy\nid: [\n"),
        ("kind.yaml", "id: x\nkind: polciy\n"),
        ("other.json", "{\"on\": \"push\"}"),
        ("twice.yaml", GROUP),
        ("empty.yaml", ""),
        ("notepad.yaml.txt", GROUP),
    ]);
    std::fs::write(folder.path().join("latin.yaml"), b"kind: group\nid: gr\xfc\xdfe\n").unwrap();
    for (name, target) in [("link", folder.path()), ("broken-link.yaml", Path::new("missing.yaml"))] {
        std::os::unix::fs::symlink(target, folder.path().join(name)).unwrap();
    }
    for command in ["plan", "apply"] {
        let said = config(&gate, command, folder.path(), &[]);
        assert_eq!(said.code, 3, "{said:?}");
        for part in [
            "all.yaml:29: unknown field `ownr`",
            "broken.yaml:2: ",
            "kind.yaml:2: `polciy` is not a kind of configuration document",
            "latin.yaml:2: the file is not valid UTF-8",
            "broken-link.yaml: this symbolic link is broken",
            "empty.yaml: this file is empty; delete the file if you want its configuration documents removed",
            "notepad.yaml.txt: rename this file to `notepad.yaml`",
            "link: symbolic links to directories are not followed",
            "other.json:1: a document needs `kind`",
            "twice.yaml:1: ",
            "all.yaml:19 has the same group `security`",
            "10 problems; nothing is written",
        ] {
            assert!(said.out.contains(part), "{part}: {}", said.out);
        }
    }
    assert!(gate.seen().is_empty());
}

#[test]
fn a_problem_that_the_gate_finds_has_the_file_and_the_line_of_the_field() {
    let typo = POLICY.replace("id: strict", "id: loose").replace("max_changes", "max_chnages");
    let folder = folder(&[("gate/all.yaml", &format!("{POLICY}---\n{GRANT}---\n{GROUP}---\n{typo}"))]);
    let schema = "the policy does not follow its schema: unknown field `max_chnages` at line 1 column 14";
    let gate = refusing(&[
        (DocumentKind::Policy, "loose", ErrorCode::InvalidDocument, schema),
        (DocumentKind::Grant, "ana-shop", ErrorCode::MissingReference, "there is no principal `ana`"),
        (DocumentKind::Group, "former", ErrorCode::InUse, "the policy `strict` still names the group `former`"),
    ]);
    let said = config(&gate, "plan", folder.path(), &[]);
    assert_eq!(said.code, 3, "{said:?}");
    for line in [
        "  gate/all.yaml:32: the policy does not follow its schema: unknown field `max_chnages`\n",
        "  gate/all.yaml:10: there is no principal `ana`\n",
        "  group former: the policy `strict` still names the group `former`\n",
    ] {
        assert!(said.out.contains(line), "{line}: {}", said.out);
    }
    let answer = config(&gate, "plan", folder.path(), &["--json"]).json();
    let problem = answer["problems"].as_array().unwrap().iter().find(|problem| problem["id"] == "loose").unwrap();
    assert_eq!(
        (&problem["line"], &problem["reason"], &problem["id"]),
        (&json!(32), &json!("invalid-document"), &json!("loose"))
    );
}

#[test]
fn documents_of_another_source_are_named_and_can_be_taken_over() {
    let folder = folder(&[("a.yaml", POLICY)]);
    let message = "the policy `strict` is managed by `plangate config apply` with the source `acme/other`";
    let gate = refusing(&[(DocumentKind::Policy, "strict", ErrorCode::OwnedElsewhere, message)]);
    let said = config(&gate, "apply", folder.path(), &[]);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.out.contains(&format!("a.yaml:1: {message}\n")), "{said:?}");
    assert!(said.out.contains("add --take-over\n"), "{said:?}");

    let taken = result(DocumentKind::Policy, "strict", DocumentAction::TakeOver);
    let mut answer = answer(vec![taken], Vec::new());
    answer.warnings.push("only `ana` can approve".to_owned());
    let gate = Gate::answering(move |request, _| {
        assert!(asked(request).take_over);
        ok(&answer)
    });
    let said = config(&gate, "plan", folder.path(), &["--take-over"]);
    assert_eq!(
        said.out, "= policy strict  a.yaml:1\n\nwarning: only `ana` can approve\n\n1 to take over, 0 unchanged\n",
        "{said:?}"
    );
}

#[test]
fn a_folder_without_documents_deletes_nothing_by_mistake() {
    let folder = folder(&[("README.md", "")]);
    let gate = gate(&[policy(5)]);
    let said = config(&gate, "apply", folder.path(), &[]);
    assert_eq!((said.code, gate.seen().len()), (2, 0), "{said:?}");
    assert!(said.err.contains("--allow-empty"), "{said:?}");
    let said = config(&gate, "apply", folder.path(), &["--allow-empty"]);
    assert!(said.code == 0 && said.out.contains("1 deleted"), "{said:?}");
    let said = config(&gate, "plan", &folder.path().join("missing"), &[]);
    assert!(said.code == 1 && said.err.contains("missing`"), "{said:?}");
}

#[test]
fn the_default_source_is_the_repository_with_the_folder() {
    let folder = folder(&[("infra/gate/a.yaml", POLICY)]);
    let path = std::env::var("PATH").unwrap();
    let gate = gate(&[]);
    let plan = || {
        let folder = folder.path().join("infra/gate");
        let arguments = ["config", "plan", folder.to_str().unwrap()];
        crate::gate::run(Some(&gate.address()), &arguments, &[("PATH", &path)])
    };
    let said = plan();
    assert!(said.code == 2 && said.err.contains("--source"), "{said:?}");
    let git = |arguments: &[&str]| {
        let mut git = std::process::Command::new("git");
        assert!(git.args(arguments).current_dir(folder.path()).status().unwrap().success());
    };
    git(&["init", "-q"]);
    git(&["remote", "add", "origin", "git@github.com:acme/config.git"]);
    assert_eq!(plan().code, 0);
    assert_eq!(asked(&gate.seen()[0]).source, "github.com/acme/config/infra/gate");
}

fn stored(document: &FolderDocument, source: Option<Source>) -> serde_json::Value {
    let FolderDocument { kind, id, namespace, owner, spec } = document;
    json!({ "kind": kind, "id": id, "namespace": namespace, "owner": owner, "etag": "e-7", "spec": spec, "source": source })
}

#[test]
fn an_exported_gate_is_a_folder_that_changes_nothing() {
    let workspace = |number: u8, name: &str| FolderDocument {
        kind: DocumentKind::Workspace,
        id: plangate_base::ids::WorkspaceId::new([number; 10]).to_string(),
        namespace: "shop / EU".to_owned(),
        owner: "team-pay".to_owned(),
        spec: json!({ "name": name, "engine": { "name": "opentofu", "version": "1.11" }, "variables": { "rate": 1.5, "country": "no", "note": "a:\u{a0}b", "lines": "a:\u{a0}b\n\u{a0}c" } }),
    };
    let mine =
        [policy(10), group("security"), workspace(1, "payments"), workspace(2, "Payments"), workspace(3, ".hidden")];
    let mut all: Vec<serde_json::Value> = mine.iter().map(|document| stored(document, None)).collect();
    all.push(stored(&group("theirs"), Some(Source::folder("acme/other").unwrap())));
    let mut kept = documents(&mine);
    let gate = Gate::answering(move |request, _| {
        if request.method == "POST" {
            return ok(&apply(&mut kept, &asked(request)));
        }
        let kind = DocumentKind::ALL.into_iter().find(|kind| {
            let name = kind.as_str();
            request.path() == format!("/v1/{name}s") || (name == "policy" && request.path() == "/v1/policies")
        });
        let documents: Vec<_> = all.iter().filter(|document| document["kind"] == json!(kind.unwrap())).collect();
        ok(&json!({ "documents": documents }))
    });
    let place = tempfile::tempdir().unwrap();
    let folder = place.path().join("gate");
    let said = gate.run(&["config", "export", folder.to_str().unwrap()]);
    assert_eq!(said.code, 0, "{said:?}");
    for part in ["has 1 group, 1 policy, 3 workspaces\n", "1 not exported", "`acme/other`", "--take-over"] {
        assert!(said.err.contains(part), "{part}: {}", said.err);
    }
    let text = std::fs::read_to_string(folder.join("platform/policies/strict.yaml")).unwrap();
    assert!(text.starts_with("kind: policy\nid: strict\n"), "{text}");
    assert!(folder.join("shop---EU/workspaces/payments.yaml").exists());
    let said = config(&gate, "plan", &folder, &["--take-over"]);
    assert_eq!((said.code, said.out.as_str()), (0, "\n5 unchanged\n"), "{said:?}");

    let said = gate.run(&["config", "export", folder.to_str().unwrap()]);
    assert!(said.code == 2 && said.err.contains("is not empty"), "{said:?}");
}

#[test]
fn documents_get_another_source_one_by_one() {
    let document: Document = serde_json::from_value(stored(&policy(5), None)).unwrap();
    let gate = Gate::answering(move |_, _| ok(&json!({ "document": document, "committed": true })));
    for (name, source) in [
        ("acme/gate", json!({"channel": "folder", "name": "acme/gate"})),
        ("default", json!({"channel": "single", "name": "default"})),
    ] {
        let said = gate.run(&["config", "transfer", "policy", "strict", "--to", name]);
        assert!(said.code == 0 && said.err.contains("policy strict is now managed by"), "{said:?}");
        let sent = gate.seen().last().unwrap().clone();
        assert!(sent.is("POST", "/v1/policies/strict/transfer"));
        assert_eq!((&sent.json()["etag"], &sent.json()["source"]), (&json!("e-7"), &source));
    }
    assert_eq!(gate.run(&["config", "transfer", "polcy", "strict", "--to", "default"]).code, 2);
}

#[test]
fn the_example_is_valid() {
    let example = Path::new(env!("CARGO_MANIFEST_DIR")).join("../examples/configuration");
    let gate = gate(&[]);
    let said = config(&gate, "plan", &example, &[]);
    assert_eq!(said.code, 0, "{said:?}");
    let documents = asked(&gate.seen()[0]).documents;
    let administer = json!(["administer"]);
    let administrators = documents.iter().filter(|document| document.spec["actions"] == administer).count();
    assert_eq!(administrators, 2, "each accepts the changes of the other");
    for document in documents {
        let text = document.spec.to_string();
        let read = match document.kind {
            DocumentKind::Workspace => {
                serde_json::from_str::<plangate_records::settings::workspace::WorkspaceSpec>(&text).map(|_| ())
            }
            DocumentKind::Policy => serde_json::from_str::<plangate_policy::Policy>(&text).map(|_| ()),
            DocumentKind::Grant => {
                serde_json::from_str::<plangate_records::settings::grant::GrantSpec>(&text).map(|_| ())
            }
            DocumentKind::Principal => {
                serde_json::from_str::<plangate_records::settings::principal::PrincipalSpec>(&text).map(|_| ())
            }
            DocumentKind::Group => {
                serde_json::from_str::<plangate_records::settings::group::GroupSpec>(&text).map(|_| ())
            }
            DocumentKind::Profile => {
                serde_json::from_str::<plangate_records::settings::profile::ProfileSpec>(&text).map(|_| ())
            }
        };
        read.unwrap_or_else(|error| panic!("{} {}: {error}", document.kind.as_str(), document.id));
    }
}
