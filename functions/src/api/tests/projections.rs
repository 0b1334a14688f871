//! The formats of a redacted plan, in new runs and in those that old releases have stored.

use plangate_api::{RedactedPlanAnswer, RunAnswer};
use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use super::*;

fn redacted(change: &Value) -> RedactedPlan {
    let row = json!({ "address": "aws_s3_bucket.logs", "type": "aws_s3_bucket", "change": change });
    let plan = json!({ "format_version": "1.2", "resource_changes": [row] }).to_string();
    RedactedPlan::from_plan(&PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(), &RedactionPolicy::default())
}

/// The redacted plan of a creation, in format 1 and in format 2.
fn creation() -> (Vec<u8>, Vec<u8>) {
    let whole = redacted(&json!({ "actions": ["create"], "after": { "id": "logs" } }));
    (whole.view().unwrap().to_format_1().unwrap(), whole.bytes().to_vec())
}

/// The digest of the plan that the API returns, or the status of its refusal.
async fn fetched(world: &World, run: &Run, query: &str) -> Result<Digest, u16> {
    let (status, body) = world.ask("ana", "GET", &format!("/v1/runs/{}/projection{query}", run.id), None).await;
    let answer: RedactedPlanAnswer = serde_json::from_str(&body).map_err(|_| status)?;
    assert_eq!(Digest::of(answer.projection.unwrap().get().as_bytes()), answer.digest);
    Ok(answer.digest)
}

/// The digests in `projection` and `whole_projection` of the run.
async fn named(world: &World, run: &Run) -> (Digest, Option<Digest>) {
    let (_, body) = world.ask("ana", "GET", &format!("/v1/runs/{}", run.id), None).await;
    let view = serde_json::from_str::<RunAnswer>(&body).unwrap().run;
    let projection = view.run.projection.unwrap();
    assert_eq!((projection.format, projection.format_1), (None, None));
    (projection.object.digest, view.whole_projection.map(|whole| whole.digest))
}

/// Stores the plan of a run as releases before 0.9 did, with the `copy` in format 1.
async fn store_as_before(world: &World, run: &Run, bytes: &[u8], copy: Option<&[u8]>) {
    world.project(run, bytes).await;
    let stored = world.store.get(&run_key(&run.id)).await.unwrap().unwrap();
    let mut record: Value = serde_json::from_str(&stored.body).unwrap();
    let projection = record["projection"].as_object_mut().unwrap();
    projection.remove("format");
    if let Some(copy) = copy {
        let object = json!({ "bucket": "exchange", "key": "v1.json", "digest": Digest::of(copy), "bytes": copy.len() });
        projection.insert("format_1".to_owned(), json!({ "object": object, "whole": true }));
    }
    world.store.transact(vec![Write::Put(Item { body: record.to_string(), ..stored })]).await.unwrap();
}

#[tokio::test]
async fn a_run_has_one_digest_and_format_1_is_a_view_on_request() {
    let (world, (view, whole)) = (World::new().await, creation());
    let (new, old) = (world.run(1).await, world.run(2).await);
    world.project(&new, &whole).await;
    store_as_before(&world, &old, &whole, Some(&view)).await;

    let digest = Digest::of(&whole);
    for run in [new, old] {
        assert_eq!(named(&world, &run).await, (digest, Some(digest)));
        assert_eq!(fetched(&world, &run, "").await, Ok(digest));
        assert_eq!(fetched(&world, &run, "?format=2").await, Ok(digest));
        assert_eq!(fetched(&world, &run, "?format=1").await, Ok(Digest::of(&view)));
    }
}

#[tokio::test]
async fn format_1_is_refused_if_it_would_omit_a_change_or_is_too_large() {
    let world = World::new().await;
    let bucket = json!({ "id": "logs" });
    let import = redacted(&json!({ "actions": ["no-op"], "before": bucket, "after": bucket, "importing": bucket }));
    let run = world.run(1).await;
    world.project(&run, import.bytes()).await;
    assert_eq!(fetched(&world, &run, "").await, Ok(import.digest()));
    assert_eq!(fetched(&world, &run, "?format=1").await, Err(400));

    let large = world.run(2).await;
    world.project(&large, &vec![b' '; 5_000_000]).await;
    assert_eq!(fetched(&world, &large, "?format=1").await, Err(400));
}

#[tokio::test]
async fn a_plan_that_was_stored_in_format_1_alone_is_returned_and_never_called_whole() {
    let (world, (stored, _)) = (World::new().await, creation());
    let run = world.run(1).await;
    store_as_before(&world, &run, &stored, None).await;

    let digest = Digest::of(&stored);
    assert_eq!(named(&world, &run).await, (digest, None));
    assert_eq!(fetched(&world, &run, "").await, Ok(digest));
    assert_eq!(fetched(&world, &run, "?format=1").await, Ok(digest));
    assert_eq!(fetched(&world, &run, "?format=2").await, Err(400));
}
