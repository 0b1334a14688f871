//! A signature is in the request of its approver, beside the decision, and nowhere else.

use std::io;
use std::sync::{Arc, Mutex};

use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_signed_approvals::test_keys::TestKey;
use plangate_signed_approvals::{APPROVAL_NAMESPACE, Expected, Statement};
use plangate_slack::{Message, Subject};

use super::*;
use crate::testing::plan_to_sign;

/// What the functions log, on all levels.
#[derive(Clone, Default)]
struct Log(Arc<Mutex<Vec<u8>>>);

impl io::Write for Log {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap().extend(bytes);
        Ok(bytes.len())
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[tokio::test]
async fn nothing_that_anybody_reads_has_a_signature() {
    let log = Log::default();
    let writer = log.clone();
    let lines = tracing_subscriber::fmt().with_max_level(tracing::Level::TRACE).with_writer(move || writer.clone());
    let _guard = tracing::subscriber::set_default(lines.finish());

    let world = World::new().await;
    let iam = json!([{ "account": "111122223333", "role": "bob" }]);
    world.put(DocumentKind::Principal, "bob", json!({ "person": "bob", "iam": iam })).await;
    let grant = json!({ "person": "bob", "workspaces": [workspace()], "actions": ["read", "approve"] });
    world.put(DocumentKind::Grant, "bob", grant).await;
    let plan = Some(plan_to_sign(now().plus_seconds(3600)));
    let run = Run { plan, status: Status::AwaitingApproval, ..world.run(1).await };
    world.project(&run, b"{}").await;

    let (plan, projection) = (run.plan.as_ref().unwrap(), Digest::of(b"{}"));
    let (bundle, artifact) = (&run.bundle.digest, &plan.artifact.digest);
    let subject = Expected { workspace: &run.workspace, run: &run.id, bundle, artifact, projection: &projection };
    let statement = Statement::approving(&subject, now(), plan.expires_at).text();
    let path = format!("/v1/runs/{}/decision", run.id);
    let (mut read, mut signatures) = (Vec::new(), Vec::new());
    // The first key is that of another approver.
    for (key, status) in [(2, 409), (1, 200)] {
        let signature = TestKey::new(key).sign(APPROVAL_NAMESPACE, &statement);
        let signed = json!({ "statement": statement, "signature": signature });
        let decision = json!({ "decision": "approve", "projection": projection, "signed": signed });
        let (answered, body) = world.ask("bob", "POST", &path, Some(decision)).await;
        assert_eq!(answered, status, "{body}");
        read.push(body);
        signatures.push(signature.lines().nth(1).unwrap().to_owned());
    }
    for path in [format!("/v1/runs/{}", run.id), format!("/v1/runs/{}/audit", run.id), "/v1/runs".to_owned()] {
        let (status, body) = world.ask("bob", "GET", &path, None).await;
        assert!(status == 200 && body.contains("SHA256:"), "it names the key: {body}");
        read.push(body);
    }
    let stored = world.store.get(&run_key(&run.id)).await.unwrap().unwrap();
    let run: Run = serde_json::from_str(&stored.body).unwrap();
    let message = Message::of(
        &Subject { run: &run, workspace: "payments", projection: Some(b"{}"), limits: None, next: &[] },
        &Default::default(),
    );
    read.extend([serde_json::to_string(&message).unwrap(), plangate_comment::of_run(&run.into(), None)]);
    read.extend(world.store.all_events().into_iter().map(|event| event.bytes));
    let written = log.0.lock().unwrap().clone();
    assert!(!written.is_empty());
    read.push(String::from_utf8(written).unwrap());

    let (beside, others): (Vec<_>, Vec<_>) =
        world.store.items().into_iter().partition(|item| item.key.sk == "SIGNED#bob");
    assert!(beside.len() == 1 && beside[0].body.contains(&signatures[1]));
    read.extend(others.into_iter().map(|item| format!("{item:?}")));
    for text in read {
        // Also not a part of one.
        let found = signatures.iter().find(|signature| text.contains(&signature[signature.len() - 40..]));
        assert_eq!(found, None, "{text}");
    }
}
