//! What the steps see of the world: every call takes a moment, in which others have their turn.

use std::collections::BTreeSet;

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::types::{Kind, Phase};
use plangate_records::audit::Chain;
use plangate_records::protocol::order::Signature;
use plangate_records::run::Run;

use super::super::schedule::{draw, turn};
use super::Busy;
use crate::ports::objects::{Object, ObjectError, Objects, PutOutcome};
use crate::ports::signer::Signer;
use crate::ports::store::{Item, Key, OpenPage, Store, StoreError, StoredEvent, Write};
use crate::ports::tasks::{AwaitedTask, TaskState, Tasks};
use crate::ports::workflow::{Execution, Workflow, WorkflowError};

#[async_trait]
impl Store for Busy {
    async fn get(&self, key: &Key) -> Result<Option<Item>, StoreError> {
        turn().await;
        Store::get(&self.world, key).await
    }
    /// In any order, with a moment between one and the next: a batch promises no more.
    async fn get_all(&self, keys: &[Key]) -> Result<Vec<Option<Item>>, StoreError> {
        let mut found = vec![None; keys.len()];
        let first = usize::try_from(draw(keys.len() as u64)).unwrap();
        for place in (0..keys.len()).map(|place| (first + place) % keys.len()).rev() {
            found[place] = Store::get(self, &keys[place]).await?;
        }
        Ok(found)
    }
    async fn partition(&self, pk: &str, prefix: &str, limit: usize) -> Result<Vec<Item>, StoreError> {
        turn().await;
        self.world.partition(pk, prefix, limit).await
    }
    async fn list(
        &self,
        list: &str,
        before: Option<&str>,
        newest: bool,
        limit: usize,
    ) -> Result<Vec<Item>, StoreError> {
        turn().await;
        self.world.list(list, before, newest, limit).await
    }
    async fn open(&self, page: Option<OpenPage>) -> Result<(Vec<Key>, Option<OpenPage>), StoreError> {
        turn().await;
        self.world.open(page).await
    }
    async fn transact(&self, writes: Vec<Write>) -> Result<(), StoreError> {
        turn().await;
        Store::transact(&self.world, writes.clone()).await?;
        self.watch(&writes);
        turn().await;
        Ok(())
    }
    async fn events(&self, chain: &Chain, from: u64, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
        turn().await;
        self.world.events(chain, from, limit).await
    }
}

#[async_trait]
impl Objects for Busy {
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError> {
        turn().await;
        self.world.head(key).await
    }
    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError> {
        turn().await;
        Objects::get(&self.world, key, version, limit).await
    }
    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError> {
        turn().await;
        self.world.put_new(key, bytes).await
    }
}

#[async_trait]
impl Workflow for Busy {
    async fn start(&self, run: &Run) -> Result<(), WorkflowError> {
        turn().await;
        let fresh = !self.world.workflow.executions.lock().unwrap().contains_key(&run.id);
        if fresh {
            self.started.lock().unwrap().push_back(run.id.clone());
        }
        self.world.workflow.start(run).await
    }
    async fn execution(&self, kind: Kind, run: &RunId) -> Result<Execution, WorkflowError> {
        turn().await;
        self.world.workflow.execution(kind, run).await
    }
    async fn running(&self, kind: Kind) -> Result<BTreeSet<RunId>, WorkflowError> {
        turn().await;
        self.world.workflow.running(kind).await
    }
    async fn stop(&self, kind: Kind, run: &RunId) -> Result<(), WorkflowError> {
        turn().await;
        self.world.workflow.stop(kind, run).await
    }
    async fn wake(&self, token: &str) -> Result<(), WorkflowError> {
        turn().await;
        if self.loses_a_wake_up_of > 0 && draw(self.loses_a_wake_up_of) == 0 {
            return Err(WorkflowError { call: "SendTaskSuccess", error: "lost".to_owned() });
        }
        self.world.workflow.wake(token).await
    }
    async fn fail(&self, token: &str, error: &str, cause: &str) -> Result<(), WorkflowError> {
        turn().await;
        self.world.workflow.fail(token, error, cause).await
    }
}

#[async_trait]
impl Tasks for Busy {
    async fn stop(&self, run: &RunId, phase: Phase) -> Result<TaskState, WorkflowError> {
        turn().await;
        // Stopping takes a moment. A task that is listed may still do anything.
        Ok(match self.tasks.lock().unwrap().get_mut(&(run.clone(), phase.as_str())) {
            Some(asked) => {
                *asked = true;
                TaskState::Stopping
            }
            None => TaskState::Stopped,
        })
    }
    async fn awaited(&self, run: &RunId, phase: Phase) -> Result<Option<AwaitedTask>, WorkflowError> {
        self.world.tasks.awaited(run, phase).await
    }
}

#[async_trait]
impl Signer for Busy {
    async fn sign(&self, digest: &Digest) -> Result<Signature, WorkflowError> {
        turn().await;
        self.world.sign(digest).await
    }
}
