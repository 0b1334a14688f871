//! An installation in memory. The tests of each function add their own doubles to it.

#![allow(clippy::unwrap_used, reason = "only tests call this")]

use std::sync::Mutex;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};

use async_trait::async_trait;
use plangate_api::{DocumentPut, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::run::{Proposer, Run};
use plangate_records::settings::DocumentKind;
use serde_json::{Value, json};

use crate::StepContext;
use crate::access::{Caller, CallerIdentity, identify};
use crate::actions::propose;
use crate::memory::{MemoryObjects, MemoryStore, MemoryWorkflow};
use crate::ports::objects::bundle_key;
use crate::ports::parameters::Parameters;
use crate::ports::store::{Store, Write};
use crate::ports::workflow::WorkflowError;
use crate::settings::configure;
use crate::table::keys::run_key;

/// The role that administers before there are any principals.
pub const ADMINISTRATOR: &str = "arn:aws:iam::111122223333:role/administrator";

/// A caller with that role.
pub async fn administrator(store: &dyn Store) -> Caller {
    let arn = "arn:aws:sts::111122223333:assumed-role/administrator/session";
    identify(store, &CallerIdentity::parse(arn, None).unwrap(), ADMINISTRATOR, Timestamp::from_unix_seconds(0).unwrap())
        .await
        .unwrap()
}

/// The time at which each test begins.
pub fn now() -> Timestamp {
    "2026-11-30T05:00:00Z".parse().unwrap()
}

pub fn workspace() -> WorkspaceId {
    WorkspaceId::new([5; 10])
}

/// A workspace with only the required fields.
pub fn workspace_spec(id: &str, name: &str) -> Value {
    json!({
        "name": name, "engine": { "name": "opentofu", "version": "1.11.6" },
        "state": { "bucket": name, "key": "state/terraform.tfstate", "region": "eu-central-1" },
        "plan_role": format!("arn:aws:iam::111122223333:role/plangate/plan/{id}-plan"),
        "apply_role": format!("arn:aws:iam::111122223333:role/plangate/apply/{id}-apply"),
        "sealed_bucket": name, "sealed_key": "arn:aws:kms:eu-central-1:111122223333:key/1", "policy": "default",
    })
}

/// Creates a document as the administrator.
pub async fn put(context: &StepContext<'_>, kind: DocumentKind, id: &str, spec: Value) {
    let request_id = format!("put-{}-{id}", kind.as_str()).parse().unwrap();
    let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
    let put = DocumentPut { etag: None, request_id, validate_only: false, namespace, owner, spec };
    configure::put(context, &administrator(context.store).await, kind, id, &put).await.unwrap();
}

/// Changes a stored run in place of its steps.
pub async fn edit_run(store: &dyn Store, id: &RunId, edit: impl FnOnce(&mut Run)) {
    let mut item = store.get(&run_key(id)).await.unwrap().unwrap();
    let mut run: Run = serde_json::from_str(&item.body).unwrap();
    edit(&mut run);
    item.body = serde_json::to_string(&run).unwrap();
    store.transact(vec![Write::Put(item)]).await.unwrap();
}

pub struct Fixture<S = MemoryStore> {
    pub store: S,
    pub objects: MemoryObjects,
    pub workflow: MemoryWorkflow,
    seconds: AtomicU32,
}

impl<S: Default> Default for Fixture<S> {
    fn default() -> Self {
        let (store, objects, workflow, seconds) = Default::default();
        Self { store, objects, workflow, seconds }
    }
}

impl<S: Store> Fixture<S> {
    pub fn now(&self) -> Timestamp {
        now().plus_seconds(self.seconds.load(Ordering::SeqCst))
    }

    /// Advances the clock.
    pub fn wait(&self, seconds: u32) {
        self.seconds.fetch_add(seconds, Ordering::SeqCst);
    }

    pub fn context(&self) -> StepContext<'_> {
        let Self { store, objects, workflow, .. } = self;
        StepContext { store, objects, workflow, now: self.now() }
    }

    pub async fn put(&self, kind: DocumentKind, id: &str, spec: Value) {
        put(&self.context(), kind, id, spec).await;
    }

    /// Uploads a bundle, and returns the request for an applicable run of it.
    pub fn proposal(&self, number: u32, workspace: WorkspaceId, content: &[u8]) -> ProposeRequest {
        let bundle = Digest::of(content);
        self.objects.replace(&bundle_key(&workspace, &bundle), content);
        ProposeRequest {
            request_id: format!("request-{number}").parse().unwrap(),
            make_current: false,
            rollback: false,
            undo_drift: false,
            urgent: None,
            cancel_waiting: false,
            workspace,
            kind: Kind::Applicable,
            bundle,
            origin: Default::default(),
            derived_from: None,
            on_behalf_of: None,
            options: Default::default(),
            purpose: None,
            after: Vec::new(),
            on_merge: None,
        }
    }

    pub async fn propose(&self, person: &str, request: &ProposeRequest, id: &RunId, now: Timestamp) -> Run {
        let (person, arn) = (person.parse().unwrap(), "arn".into());
        let proposer = Proposer { person, arn, on_behalf_of: None, unknown_person: false, changed_by: Vec::new() };
        propose::propose(&StepContext { now, ..self.context() }, "exchange", request, &proposer, &[], id).await.unwrap()
    }
}

/// Parameter Store. It counts the reads.
#[derive(Default)]
pub struct MemoryParameters {
    values: Mutex<Vec<(&'static str, String)>>,
    pub asked: AtomicUsize,
}

impl MemoryParameters {
    pub fn holding(values: &[(&'static str, &str)]) -> Self {
        let parameters = Self::default();
        parameters.put(values);
        parameters
    }

    pub fn put(&self, values: &[(&'static str, &str)]) {
        *self.values.lock().unwrap() = values.iter().map(|(name, value)| (*name, (*value).to_owned())).collect();
    }
}

#[async_trait]
impl Parameters for MemoryParameters {
    async fn secret(&self, name: &str) -> Result<Option<String>, WorkflowError> {
        self.asked.fetch_add(1, Ordering::SeqCst);
        let values = self.values.lock().unwrap();
        Ok(values.iter().find(|(known, _)| *known == name).map(|(_, value)| value.clone()))
    }
}
