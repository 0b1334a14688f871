//! Tests of the whole crate: with signatures of the real `ssh-keygen`, and with keys in memory.

mod approvals;
mod forms;
mod lists;
mod ssh_keygen;
mod vectors;

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::time::Timestamp;

use crate::test_keys::TestKey;
use crate::{
    APPROVAL_NAMESPACE, Approver, Approvers, ApproversError, ApproversParameter, Expected, SignedApproval, Statement,
    next_version,
};

const NOW: &str = "2026-11-30T05:10:00Z";

fn at(time: &str) -> Timestamp {
    time.parse().unwrap()
}

fn workspace() -> WorkspaceId {
    "ws-0000000000000001".parse().unwrap()
}

fn person(name: &str) -> Person {
    name.parse().unwrap()
}

fn approver((name, key): (&str, &TestKey)) -> Approver {
    Approver { person: person(name), key: key.public().parse().unwrap() }
}

/// The first version of a list.
fn first(required: u8, people: &[(&str, &TestKey)]) -> Result<Approvers, ApproversError> {
    let people: Vec<Approver> = people.iter().copied().map(approver).collect();
    let approvers = next_version(&workspace(), None, required, &people)?;
    Ok(Approvers::of(&workspace(), &BTreeMap::from([(1, parameter(&approvers, &[]))]))?.unwrap())
}

/// The value of a parameter.
fn parameter(approvers: &str, signatures: &[String]) -> String {
    let parameter = ApproversParameter { approvers: approvers.to_owned(), signatures: signatures.to_vec() };
    serde_json::to_string(&parameter).unwrap()
}

/// What the approvals of the tests are for.
struct Subject {
    workspace: WorkspaceId,
    run: RunId,
    bundle: Digest,
    artifact: Digest,
    projection: Digest,
}

impl Subject {
    fn new() -> Self {
        let run = "run-00000000000000000000000001".parse().unwrap();
        let [bundle, artifact, projection] =
            ["bundle", "artifact", "projection"].map(|text| Digest::of(text.as_bytes()));
        Self { workspace: workspace(), run, bundle, artifact, projection }
    }

    const fn expected(&self) -> Expected<'_> {
        let Self { workspace, run, bundle, artifact, projection } = self;
        Expected { workspace, run, bundle, artifact, projection }
    }

    fn statement(&self) -> Statement {
        Statement::approving(&self.expected(), at("2026-11-30T05:00:00Z"), at("2026-11-30T06:00:00Z"))
    }

    fn signed(&self, key: &TestKey) -> SignedApproval {
        sign(key, self.statement().text())
    }
}

fn sign(key: &TestKey, statement: String) -> SignedApproval {
    SignedApproval { signature: key.sign(APPROVAL_NAMESPACE, &statement), statement }
}
