//! The signed approvals of an audit: exported from made-up stores, and verified offline.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::{Chain, ChainHead, EventKind, PolicyChecksStatus, SealedEvent};
use plangate_records::protocol::order::Roles;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Actor, Origin, PlanRecord, Run};
use plangate_signed_approvals::{
    APPROVAL_NAMESPACE, APPROVERS_NAMESPACE, Approver, Approvers, ApproversParameter, Expected, SignedApproval,
    Statement, next_version,
};
use serde_json::{Value, json};

use crate::approval::approvers::parameters;
use crate::approval::signed_approvals::Home;
use crate::audit::receipts::receipt;
use crate::gate::{Gate, Reply, Request, Said, ok, run as run_binary};
use crate::runs::{now, run, workspace_id};

const ARCHIVE: &str = "plangate-audit-111122223333-eu-central-1";
const EXCHANGE: &str = "plangate-exchange-111122223333-eu-central-1";

/// A workspace whose approvers are ana and ben, and two applied runs: one from before it had approvers, and one that ben has signed.
#[derive(Clone)]
pub(crate) struct Stores {
    homes: Arc<[Home; 2]>,
    lists: BTreeMap<u32, String>,
    events: Vec<SealedEvent>,
    heads: BTreeMap<String, ChainHead>,
    approvals: String,
    /// The two runs.
    pub(crate) runs: [Run; 2],
}

impl Stores {
    pub(crate) fn new() -> Self {
        let homes = [Home::new(), Home::new()];
        let people = [("ana", &homes[0]), ("ben", &homes[1])].map(|(person, home)| Approver {
            person: person.parse().unwrap(),
            key: home.key("id", "").parse().unwrap(),
        });
        let approvers = next_version(&workspace_id(), None, 1, &people).unwrap();
        let first = serde_json::to_string(&ApproversParameter { approvers, signatures: vec![] }).unwrap();
        let lists = BTreeMap::from([(1, first)]);
        let list = Approvers::of(&workspace_id(), &lists).unwrap().unwrap();
        let mut signed = run(Status::Applied);
        signed.plan.as_mut().unwrap().approvers = Some(list.summary());
        let at = before_the_list();
        let before = Run { id: RunId::new(at, [1; 10]), proposed_at: at, ..run(Status::Applied) };
        let runs = [before, signed].map(|mut run| {
            let receipt = serde_json::to_vec(&receipt(&run, Phase::Plan)).unwrap();
            run.plan.as_mut().unwrap().receipt = Digest::of(&receipt);
            run
        });
        let signed = runs[1].clone();
        let (events, heads) = (vec![], BTreeMap::new());
        let mut stores = Self { homes: Arc::new(homes), lists, events, heads, approvals: String::new(), runs };
        let plan = signed.plan.as_ref().unwrap();
        let expected = Expected {
            workspace: &signed.workspace,
            run: &signed.id,
            bundle: &signed.bundle.digest,
            artifact: &plan.artifact.digest,
            projection: &signed.projection.as_ref().unwrap().object.digest,
        };
        let statement = Statement::approving(&expected, now(), plan.expires_at).text();
        let signature = stores.homes[1].sign(APPROVAL_NAMESPACE, &statement);
        stores.approvals = serde_json::to_string(&[SignedApproval { statement, signature }]).unwrap();

        for run in stores.runs.clone() {
            stores.apply(run);
        }
        stores
    }

    /// Adds the events of an applied run.
    fn apply(&mut self, run: Run) {
        let at = run.proposed_at;
        let opened = EventKind::RunOpened { run: run.id.clone(), partial: false };
        self.add(&Chain::Workspace(run.workspace.clone()), at, [opened]);
        let chain = Chain::Run(run.id.clone());
        self.add(&chain, at, story(&run));
        let chain = self.heads[&chain.to_string()].clone();
        let closed = EventKind::RunClosed { run: run.id, status: Status::Applied, chain };
        self.add(&Chain::Workspace(run.workspace), at, [closed]);
    }

    fn add(&mut self, chain: &Chain, at: Timestamp, story: impl IntoIterator<Item = EventKind>) {
        for what in story {
            let head = self.heads.get(&chain.to_string());
            let event = SealedEvent::next(chain.clone(), head, at, Actor::gate("test"), what).unwrap();
            self.heads.insert(chain.to_string(), event.head());
            self.events.push(event);
        }
    }

    /// An export of them, which lasts as long as its temporary folder.
    pub(crate) fn export(self) -> (tempfile::TempDir, PathBuf) {
        self.export_with(&[])
    }

    fn export_with(self, arguments: &[&str]) -> (tempfile::TempDir, PathBuf) {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path().join("export");
        let aws = Gate::answering(move |request, _| self.answer(request));
        let endpoint = aws.address();
        let variables = [("AWS_ENDPOINT_URL", endpoint.as_str()), ("PLANGATE_ARCHIVE", ARCHIVE)];
        let arguments = [&["audit", "export", folder.to_str().unwrap()], arguments].concat();
        let said = run_binary(None, &arguments, &variables);
        assert_eq!(said.code, 0, "{said:?}");
        (temporary, folder)
    }

    /// AWS, as the command sees it.
    fn answer(&self, request: &Request) -> Reply {
        let text = |text: &str| json!({ "S": text });
        match request.header("x-amz-target") {
            Some("DynamoDB_20120810.Scan") => {
                let mut events: Vec<&SealedEvent> = self.events.iter().collect();
                events.sort_by_key(|event| (event.chain.to_string(), event.seq));
                let items = events.iter().map(|event| {
                    json!({"pk": text(&event.chain.to_string()), "sk": text(&format!("{:010}", event.seq)),
                        "digest": text(&event.digest.to_string()), "event": text(&event.bytes)})
                });
                ok(&json!({"Items": items.collect::<Vec<_>>()}))
            }
            Some("DynamoDB_20120810.GetItem") => {
                let chain = request.json()["Key"]["pk"]["S"].as_str().unwrap().replace("CHAIN#", "");
                ok(&json!({"Item": {"body": text(&serde_json::to_string(&self.heads[&chain]).unwrap())}}))
            }
            Some("AmazonSSM.GetParameters") => {
                let prefix = format!("/plangate/{}/approvers/", workspace_id());
                ok(&parameters(&prefix, &self.lists, &request.json()["Names"]))
            }
            _ => self.object(request),
        }
    }

    /// S3. The archive is empty.
    fn object(&self, request: &Request) -> Reply {
        let key = format!("orders/{}/{}/apply.approvals.json", workspace_id(), run(Status::Applied).id);
        let path = request.path().trim_matches('/');
        if path == ARCHIVE {
            Reply::new(200, "<ListVersionsResult><IsTruncated>false</IsTruncated></ListVersionsResult>")
        } else if path == EXCHANGE {
            assert!(request.target.contains(&format!("prefix=orders%2F{}%2F", workspace_id())), "{}", request.target);
            let keys = [key.replace("approvals.", ""), key].map(|key| format!("<Contents><Key>{key}</Key></Contents>"));
            let all = keys.concat();
            Reply::new(200, format!("<ListBucketResult><IsTruncated>false</IsTruncated>{all}</ListBucketResult>"))
        } else {
            assert_eq!(path, format!("{EXCHANGE}/{key}"));
            Reply::new(200, self.approvals.clone())
        }
    }

    /// The next version of the list, without ben, signed by both people.
    fn without_ben(&self) -> String {
        let mut people = self.list().people()[..1].to_vec();
        people.push(Approver { person: "cleo".parse().unwrap(), key: Home::new().key("id", "").parse().unwrap() });
        self.next(1, &people)
    }

    fn list(&self) -> Approvers {
        Approvers::of(&workspace_id(), &self.lists).unwrap().unwrap()
    }

    /// The next version of the list, signed by both people.
    fn next(&self, required: u8, people: &[Approver]) -> String {
        let approvers = next_version(&workspace_id(), Some(&self.list()), required, people).unwrap();
        let signatures = self.homes.iter().map(|home| home.sign(APPROVERS_NAMESPACE, &approvers)).collect();
        serde_json::to_string(&ApproversParameter { approvers, signatures }).unwrap()
    }

    /// Adds a later run that was planned and applied without a list.
    fn apply_unsigned(&mut self) {
        let at = now().plus_seconds(60);
        let plan = self.runs[1].plan.clone().map(|plan| PlanRecord { approvers: None, ..plan });
        self.apply(Run { id: RunId::new(at, [2; 10]), proposed_at: at, plan, ..self.runs[1].clone() });
    }
}

fn before_the_list() -> Timestamp {
    "2025-01-01T05:00:00Z".parse().unwrap()
}

/// The events of an applied run.
fn story(run: &Run) -> [EventKind; 6] {
    let projection = run.projection.as_ref().unwrap().object.digest;
    let (plan, apply) = (run.plan.clone().unwrap(), run.apply.clone().unwrap());
    [
        EventKind::RunProposed {
            renews: None,
            on_merge: false,
            urgent: None,
            kind: Kind::Applicable,
            bundle: run.bundle.digest,
            proposer: run.proposer.clone(),
            origin: Origin::Person,
            purpose: None,
            derived_from: None,
            pull_request: None,
        },
        EventKind::PlanOrdered {
            order: Digest::of(b"plan order"),
            workspace_etag: "1".to_owned(),
            roles: Roles { plan: "plan".to_owned(), apply: "apply".to_owned() },
        },
        EventKind::PlanReceived { plan: Box::new(plan.clone()) },
        EventKind::ApplyOrdered { order: Digest::of(b"order"), artifact: plan.artifact.digest, projection },
        EventKind::ApplyReceived { apply: Box::new(apply) },
        EventKind::RunEnded {
            status: Status::Applied,
            failure: None,
            guardrails: PolicyChecksStatus::Ineligible,
            note: None,
            failed_plan: None,
        },
    ]
}

/// Verifies an export offline. Its events are not archived yet.
pub(crate) fn verify(folder: &Path, arguments: &[&str]) -> Said {
    let lag = ["audit", "verify", folder.to_str().unwrap(), "--lag", "4000000000"];
    run_binary(None, &[&lag[..], arguments].concat(), &[])
}

/// The code of the only finding, and its chain.
fn finding(folder: &Path) -> (String, String) {
    let said = verify(folder, &["--json"]);
    let report = said.json();
    let [finding] = report["findings"].as_array().unwrap().as_slice() else { panic!("{said:?}") };
    assert_eq!((said.code, &finding["source"]), (1, &json!("approvals")));
    (finding["chain"].as_str().unwrap().to_owned(), finding["fault"]["code"].as_str().unwrap().to_owned())
}

#[test]
fn an_export_has_the_signatures_and_verify_names_who_signed() {
    let stores = Stores::new();
    let later = stores.without_ben();
    let lists = stores.lists.clone();
    let (_temporary, folder) = stores.export();

    let (id, workspace) = (run(Status::Applied).id, workspace_id());
    let text = verify(&folder, &[]);
    let signed = format!("{id} was applied with the signature of ben with SHA256:");
    assert!(text.code == 0 && text.out.starts_with(&signed) && text.out.contains("verified"), "{text:?}");
    let report = verify(&folder, &["--json"]).json();
    let [approval] = report["approvals"].as_array().unwrap().as_slice() else { panic!("{report}") };
    assert_eq!((&approval["run"], &approval["workspace"]), (&json!(id), &json!(workspace)));
    assert_eq!((&approval["approvers"], &approval["signed_by"][0]["person"]), (&json!(1), &json!("ben")));

    let version = |version: u32, written_at: &str, value: &str| {
        json!({"workspace": workspace, "version": version, "written_at": written_at, "value": value}).to_string() + "\n"
    };
    let (approvers, approvals) = (folder.join("approvers.jsonl"), folder.join("approvals.jsonl"));
    let first = version(1, "2026-11-01T00:00:00Z", &lists[&1]);
    let (of_run, of_workspace) = (format!("run/{id}"), format!("ws/{workspace}"));
    let write = |file: &Path, text: &str| std::fs::write(file, text).unwrap();

    // Ben left the list after the run, and not before it.
    write(&approvers, &(first.clone() + &version(2, "2026-12-01T00:00:00Z", &later)));
    assert_eq!(verify(&folder, &[]).code, 0);
    write(&approvers, &(first.clone() + &version(2, "2026-11-02T00:00:00Z", &later)));
    assert_eq!(finding(&folder), (of_run.clone(), "approval-not-signed".to_owned()));
    // The second version of the list has no signatures.
    let unsigned = serde_json::from_str::<ApproversParameter>(&later).unwrap();
    let unsigned = serde_json::to_string(&ApproversParameter { signatures: vec![], ..unsigned }).unwrap();
    write(&approvers, &(first.clone() + &version(2, "2026-12-01T00:00:00Z", &unsigned)));
    assert_eq!(finding(&folder), (of_workspace, "approvers-invalid".to_owned()));
    // The parameter was stored again, so it looks younger than the run.
    write(&approvers, &version(1, "2026-12-01T00:00:00Z", &lists[&1]));
    assert_eq!(verify(&folder, &[]).code, 0);

    write(&approvers, &first);
    let exported = std::fs::read_to_string(&approvals).unwrap();
    for changed in [String::new(), exported.replace("05:00:00Z", "05:00:01Z")] {
        assert_ne!(changed, exported);
        write(&approvals, &changed);
        assert_eq!(finding(&folder), (of_run.clone(), "approval-not-signed".to_owned()));
    }
    // As release 0.1 has exported it.
    std::fs::remove_file(&approvers).unwrap();
    let old = verify(&folder, &["--json"]);
    assert_eq!((old.code, &old.json()["approvals"]), (0, &Value::Null), "{old:?}");
}

/// Changes an export as if the lists had been stored after all runs.
fn write_lists_later(folder: &Path) {
    let file = folder.join("approvers.jsonl");
    let written = std::fs::read_to_string(&file).unwrap();
    let later = written.replace("\"written_at\":\"2025", "\"written_at\":\"2027");
    assert_ne!(later, written);
    std::fs::write(&file, later).unwrap();
}

#[test]
fn signatures_of_a_list_that_was_replaced_count_if_an_earlier_export_has_the_list() {
    let mut stores = Stores::new();
    let (_before, mut previous) = stores.clone().export();
    // After all keys were lost, the workspace has other ones.
    stores.lists = Stores::new().lists;
    let export = |arguments: &[&str]| {
        let (temporary, folder) = stores.clone().export_with(arguments);
        write_lists_later(&folder);
        (temporary, folder)
    };
    let (_without, folder) = export(&[]);
    assert_eq!(finding(&folder).1, "approval-not-signed");
    assert_eq!(verify(&folder, &["--previous", previous.to_str().unwrap()]).code, 0);
    let mut exports = Vec::new();
    for _ in 0..3 {
        let (temporary, folder) = export(&["--previous", previous.to_str().unwrap()]);
        let said = verify(&folder, &[]);
        assert!(said.code == 0 && said.out.contains("with the signature of ben"), "{said:?}");
        exports.push(temporary);
        previous = folder;
    }
    let former = std::fs::read_to_string(previous.join("former-approvers.jsonl")).unwrap();
    assert_eq!(former.lines().count(), 2, "each list once: {former}");
}

#[test]
fn a_list_that_was_deleted_is_found_by_the_runs_that_needed_signatures() {
    let mut stores = Stores::new();
    let (_before, previous) = stores.clone().export();
    let lists = std::mem::take(&mut stores.lists);
    let (_deleted, folder) = stores.clone().export();
    let of_workspace = (format!("ws/{}", workspace_id()), "approvers-invalid".to_owned());
    assert_eq!(finding(&folder), of_workspace);
    let (_known, folder) = stores.clone().export_with(&["--previous", previous.to_str().unwrap()]);
    assert_eq!(verify(&folder, &[]).code, 0, "nothing was applied since");

    // A run was applied before the list was stored again.
    stores.lists = lists;
    stores.apply_unsigned();
    let (_restored, folder) = stores.export();
    write_lists_later(&folder);
    assert_eq!(finding(&folder), of_workspace);
}

#[test]
fn runs_need_no_signatures_after_enough_people_have_ended_the_requirement() {
    let mut stores = Stores::new();
    stores.lists.insert(2, stores.next(0, stores.list().people()));
    stores.apply_unsigned();
    let (_temporary, folder) = stores.export();
    let said = verify(&folder, &[]);
    assert!(said.code == 0 && said.out.contains("with the signature of ben"), "{said:?}");
}

#[test]
fn an_export_without_parameter_store_has_the_rest() {
    for error in ["AccessDeniedException", "ValidationException"] {
        let stores = Stores::new();
        let aws = Gate::answering(move |request, _| match request.header("x-amz-target") {
            Some("AmazonSSM.GetParameters") => Reply::new(400, json!({ "__type": error }).to_string()),
            _ => stores.answer(request),
        });
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path().join("export");
        let endpoint = aws.address();
        let variables = [("AWS_ENDPOINT_URL", endpoint.as_str()), ("PLANGATE_ARCHIVE", ARCHIVE)];
        let said = run_binary(None, &["audit", "export", folder.to_str().unwrap()], &variables);
        assert_eq!(said.code, 1, "{said:?}");
        let verified = verify(&folder, &[]);
        assert_eq!(verified.code, 0, "{verified:?}");
        for part in ["signed approvals", "signed receipts"] {
            assert!(said.err.contains(&format!("{part} are not exported")), "{said:?}");
            assert!(verified.out.contains(&format!("{part}: not in this export")), "{verified:?}");
        }
    }
}
