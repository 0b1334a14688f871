//! The stored judgement of a run. Without it, readers judge the plan as for an older run, or call its severities unknown. So a failure
//! here stops nothing.

use futures_util::future::join_all;
use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_overview::{Judgement, MAX_JUDGEMENT_BYTES};
use plangate_records::protocol::keys::{judgement_key, projection_key};
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use crate::ports::objects::{Objects, PutOutcome};

const MAX_CONCURRENT_READS: usize = 25;

/// Stores a judgement, unless an earlier attempt has stored one. Returns the digest of the stored one.
pub(crate) async fn put(objects: &dyn Objects, run: &Run, judgement: &Judgement) -> Option<Digest> {
    let key = judgement_key(&run.workspace, &run.id);
    let bytes = serde_json::to_vec(judgement).unwrap_or_default();
    let digest = Digest::of(&bytes);

    let outcome = objects.put_new(&key, bytes).await;
    match outcome.inspect_err(|error| tracing::warn!(run = %run.id, %error, "the judgement was not stored")).ok()? {
        PutOutcome::Written { .. } => Some(digest),
        PutOutcome::Exists => Some(Digest::of(&objects.get(&key, None, MAX_JUDGEMENT_BYTES).await.ok()??.bytes)),
    }
}

/// Reads the judgement of a run, if it has one. [`Judgement::of_run`] checks that it is about the run's plan.
pub async fn find(objects: &dyn Objects, run: &Run) -> Option<Box<Judgement>> {
    run.guardrails.as_ref().and(run.projection.as_ref())?;
    let object = objects.get(&judgement_key(&run.workspace, &run.id), None, MAX_JUDGEMENT_BYTES).await;
    let object =
        object.inspect_err(|error| tracing::warn!(run = %run.id, %error, "the judgement cannot be read")).ok()??;
    Judgement::read_untrusted(&mut serde_json::Deserializer::from_slice(&object.bytes)).ok()?
}

/// Gives each view what a list shows of its stored judgement.
pub async fn add_briefs(objects: &dyn Objects, mut views: Vec<&mut RunView>) {
    for some in views.chunks_mut(MAX_CONCURRENT_READS) {
        let found = join_all(Vec::from_iter(some.iter().map(|view| find(objects, &view.run)))).await;
        for (view, judgement) in some.iter_mut().zip(found) {
            view.judgement = judgement.map(|judgement| Box::new(judgement.into_brief()));
        }
    }
}

/// Returns the judgement of a view. For an older run with a severe finding, it reads the plan if that is small.
pub async fn for_list(objects: &dyn Objects, view: &RunView) -> Judgement {
    let run = &view.run;
    let mut bytes = None;
    if view.is_worth_describing(view.top_finding(None).as_ref()) {
        let object =
            objects.get(&projection_key(&run.workspace, &run.id), None, view.projection_bytes().unwrap_or(0)).await;
        bytes = object
            .ok()
            .flatten()
            .map(|object| object.bytes)
            .filter(|bytes| Some(Digest::of(bytes)) == view.projection_digest());
    }
    let plan = bytes.as_deref().and_then(|bytes| RedactedPlanView::parse(bytes).ok()).map(RedactedPlanView::for_public);
    Judgement::of_run(run, plan.as_ref(), view.context())
}
