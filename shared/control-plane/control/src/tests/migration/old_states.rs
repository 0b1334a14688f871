//! Settings and the old state: a new workspace awaits it, its location has one workspace, and its only copy is kept.

use plangate_api::{DocumentDelete, DocumentPut};
use plangate_base::ids::WorkspaceId;
use serde_json::Value;

use super::*;
use crate::documents;
use crate::settings::document_write::ConfigurationRules;
use crate::settings::{change_document, configure};

const REFUSED: Option<ErrorCode> = Some(ErrorCode::WrongMigrationStatus);

fn beside(key: &str) -> Value {
    json!({ "beside": { "bucket": "acme-states", "key": key, "region": "eu-central-1" } })
}

fn old_state(location: &str) -> Value {
    json!({ "old_state": location })
}

impl World {
    async fn awaiting() -> Self {
        Self::with(|spec| spec["old_state"] = json!(OLD_STATE)).await
    }

    async fn retired() -> Self {
        let world = Self::awaiting().await;
        world.copies("copy").await;
        world.verifies(1).await;
        assert_eq!(world.records("administrator", "retire", MigrationStep::Retire {}).await, None);
        world
    }

    /// Writes workspace `number` with these fields. The world's own is 5.
    pub(super) async fn sets(&self, number: u8, fields: Value) -> Option<ErrorCode> {
        let id = WorkspaceId::new([number; 10]).to_string();
        let mut spec = match number {
            5 => Self::spec(&id, "payments", "sealed"),
            _ => Self::spec(&id, &format!("other-{number}"), &format!("sealed-{number}")),
        };
        spec.as_object_mut().unwrap().extend(fields.as_object().unwrap().clone());

        let etag = documents::get(self, DocumentKind::Workspace, &id).await.unwrap().map(|document| document.etag);
        let request_id =
            format!("sets-{:.16}", Digest::of(format!("{spec}{etag:?}").as_bytes()).hex()).parse().unwrap();
        let (namespace, owner) = ("default".to_owned(), "platform".to_owned());
        let put = DocumentPut { etag, request_id, validate_only: false, namespace, owner, spec };
        let (context, caller) = (self.context(at(20)), self.caller("administrator").await);
        reason(configure::put(&context, &caller, DocumentKind::Workspace, &id, &put).await)
    }

    pub(super) async fn deletes(&self, validate_only: bool) -> Option<ErrorCode> {
        let (kind, id) = (DocumentKind::Workspace, self.workspace.as_str());
        let etag = documents::get(self, kind, id).await.unwrap().unwrap().etag;
        let request = DocumentDelete { request_id: format!("delete-{etag}").parse().unwrap(), etag, validate_only };
        let (rules, caller) = (ConfigurationRules::default(), self.caller("administrator").await);
        reason(change_document::delete(&self.context(at(20)), &rules, &caller, kind, id, &request).await)
    }

    /// What the uninstaller is told. A deletion must agree with it.
    pub(super) async fn holds_only_copy(&self) -> bool {
        let answer = migrate::read(self, &self.caller("ana").await, &self.workspace).await.unwrap();
        let only_copy = answer.only_copy.unwrap();
        assert_eq!(self.deletes(true).await, if only_copy { REFUSED } else { None });
        only_copy
    }

    pub(super) async fn exports(&self) {
        let exported = self.state(&self.workspace).digest();
        assert_eq!(self.records("administrator", "export", MigrationStep::Leave { exported }).await, None);
    }
}

#[tokio::test]
async fn a_new_workspace_awaits_the_state_that_its_settings_name() {
    for location in [OLD_STATE, "unknown", "local:network/terraform.tfstate"] {
        let world = World::with(|spec| spec["old_state"] = json!(location)).await;
        assert!(world.is_refused_at_admission(1).await, "{location}");
        assert_eq!(world.sets(5, json!({})).await, None);
        assert!(world.is_refused_at_admission(2).await, "without the setting");

        assert_eq!(world.records("administrator", "1", MigrationStep::StartEmpty {}).await, None);
        world.applied_run(3).await;
        assert!(!world.holds_only_copy().await, "nothing was migrated");
    }
}

#[tokio::test]
async fn a_corrected_location_is_awaited_only_by_a_workspace_without_a_state() {
    let world = World::awaiting().await;
    assert_eq!(world.records("administrator", "1", MigrationStep::StartEmpty {}).await, None);
    assert_eq!(world.sets(5, json!({ "old_state": OLD_STATE, "drift_hours": 6 })).await, None);
    assert_eq!(world.migration_status().await, None, "the location is the same");
    assert_eq!(world.sets(5, old_state("s3://right/key")).await, None);
    assert_eq!(world.migration().await.source.as_deref(), Some("s3://right/key"));
    assert!(world.is_refused_at_admission(1).await);

    let world = World::new().await;
    world.applied_run(1).await;
    assert_eq!(world.sets(5, old_state(OLD_STATE)).await, None);
    world.applied_run(2).await;
}

#[tokio::test]
async fn a_location_belongs_to_one_workspace_until_that_is_corrected_or_deleted() {
    let world = World::awaiting().await;
    for fields in [old_state(OLD_STATE), beside("payments.tfstate")] {
        assert_eq!(world.sets(6, fields).await, Some(ErrorCode::NotUnique));
    }
    assert_eq!(world.sets(5, old_state("s3://right/key")).await, None);
    assert_eq!(world.sets(6, old_state(OLD_STATE)).await, None);

    world.copies("copy").await;
    assert_eq!(world.sets(5, json!({})).await, None);
    assert_eq!(world.sets(7, old_state("s3://right/key")).await, Some(ErrorCode::NotUnique), "it was adopted");
    assert_eq!(world.deletes(false).await, None);
    assert_eq!(world.sets(7, old_state("s3://right/key")).await, None);
    assert_eq!(
        world.sets(5, json!({ "drift_hours": 6 })).await,
        Some(ErrorCode::NotUnique),
        "it would come back with its copy"
    );

    for number in [8, 9] {
        assert_eq!(world.sets(number, old_state("local:terraform.tfstate")).await, None, "in two repositories");
    }
}

#[tokio::test]
async fn the_only_copy_is_kept_until_it_is_given_back() {
    let world = World::retired().await;
    assert!(world.holds_only_copy().await);
    assert_eq!(world.sets(5, beside("payments.tfstate")).await, REFUSED);
    assert_eq!(world.migration_status().await, Some(MigrationStatus::Retired));

    assert_eq!(world.records("administrator", "1", MigrationStep::Leave { exported: None }).await, None);
    assert!(world.holds_only_copy().await, "the old backend still has the marker");
    world.exports().await;
    assert!(!world.holds_only_copy().await);
    assert_eq!(world.sets(5, beside("payments.tfstate")).await, None);
    assert_eq!(world.deletes(false).await, None);
}

#[tokio::test]
async fn a_copy_becomes_the_only_one_when_an_apply_begins() {
    let world = World::awaiting().await;
    assert!(!world.holds_only_copy().await);
    world.copies("copy").await;
    let run = world.propose(Kind::Applicable, 1).await;
    world.to_approval(&run).await;
    assert!(!world.holds_only_copy().await);

    world.decide("bob", &run, Choice::Approve, at(7)).await.unwrap();
    world.authorize(&run, at(7)).await.unwrap();
    assert_eq!(world.sets(5, beside("payments.tfstate")).await, REFUSED);
    world.runner_applies(&run, 1);
    world.conclude(&run, None).await.unwrap();
    assert!(world.holds_only_copy().await);
}

#[tokio::test]
async fn a_workspace_whose_state_is_empty_can_be_deleted() {
    let world = World::retired().await;
    let grant = json!({ "person": "ana", "workspaces": [world.workspace], "actions": ["read", "propose", "destroy"] });
    world.put(DocumentKind::Grant, "ana", grant).await;
    world.options.lock().unwrap().destroy = true;
    world.applied_run(3).await;
    assert!(!world.holds_only_copy().await);

    world.options.lock().unwrap().destroy = false;
    world.applied_run(4).await;
    assert!(world.holds_only_copy().await);
}

#[tokio::test]
async fn a_migration_of_release_0_5_is_protected_too() {
    let world = World::retired().await;
    world.forgets_migration().await;
    assert!(world.holds_only_copy().await);
}

#[tokio::test]
async fn a_side_by_side_plan_says_first_that_its_state_is_missing() {
    for has_state in [false, true] {
        let world = World::with(|spec| spec["beside"] = beside("payments.tfstate")["beside"].clone()).await;
        if has_state {
            world.write_state(&world.workspace, "of the other tool");
        }
        let look = world.looking(1).await;
        let run = world.looks(&look, Some(CREATES)).await;
        let summary = plangate_overview::RunSummary::new(&run, None, plangate_overview::RunContext::default());
        assert_eq!(summary.facts[0].text.contains(OLD_STATE), !has_state, "{:?}", summary.facts);
    }
}
