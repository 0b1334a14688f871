//! Whether the reviews of a pull request stand for the approval of its run (`reviewer.reviewed_plans`).
//!
//! The reconciler records what people were shown and who reviewed it, in the facts about the branch. This compares the run with that plan,
//! and checks the reviewers' rights. Both happen in the step `review`, and again before the apply.

use plangate_base::time::Timestamp;
use plangate_records::automated_review::reviewed_plan::{Doubt, ReviewedPlan};
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::{Actor, Run};
use plangate_redacted_plan::RedactedPlanView;

use crate::access::may_still_approve;
use crate::documents;
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::branch_facts::BranchFacts;

/// The reviewed plan with the reviews that count, or why there is none.
pub type Evidence = Result<ReviewedPlan, Doubt>;

/// The first thing in which the plans of two runs differ.
pub fn difference(one: &Run, other: &Run) -> Option<Doubt> {
    let (Some(plan), Some(other_plan)) = (&one.plan, &other.plan) else { return Some(Doubt::OtherChanges) };
    let settings = |run: &Run| run.pinned.as_ref().map(|pinned| (pinned.spec.clone(), pinned.policy));
    let projection = |run: &Run| run.projection.as_ref().map(|projection| projection.object.digest);
    [
        // The bundle has the variable values too.
        (Doubt::OtherBundle, one.bundle.digest == other.bundle.digest),
        (Doubt::OtherSettings, one.workspace == other.workspace && settings(one) == settings(other)),
        (Doubt::OtherVersions, plan.engine == other_plan.engine && plan.lock_file == other_plan.lock_file),
        (Doubt::OtherVersions, one.provider_versions == other.provider_versions),
        (Doubt::OtherAccounts, one.providers == other.providers && one.account() == other.account()),
        (Doubt::OtherOutputs, plan.reads == other_plan.reads),
        (Doubt::OtherState, plan.state == other_plan.state),
        // The redacted plan has the drift too.
        (Doubt::OtherChanges, one.options == other.options && projection(one) == projection(other)),
    ]
    .into_iter()
    .find_map(|(doubt, is_same)| (!is_same).then_some(doubt))
}

/// Judges an eligible run whose redacted plan is `projection`. `None` if it is not a merge, or its workspace does not accept reviewed plans.
pub(crate) async fn judge(
    store: &dyn Store,
    run: &Run,
    projection: &[u8],
    now: Timestamp,
) -> Result<Option<Evidence>, Error> {
    let is_accepted = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.accepts_reviewed_plans());
    if !is_accepted || run.pull_request().is_none_or(|source| !source.merged) {
        return Ok(None);
    }
    if RedactedPlanView::parse(projection).map_or(true, |view| view.hides_changes()) {
        return Ok(Some(Err(Doubt::Redacted)));
    }
    evidence(store, run, now).await.map(Some)
}

/// Why the reviews because of which a run was auto-approved no longer count, if so.
pub(crate) async fn lapse(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Option<Doubt>, Error> {
    let recorded = run.review.as_ref().and_then(|review| review.reviewed_plan.as_ref());
    let is_automatic = run.decision.as_ref().is_some_and(|decision| decision.by == Actor::Automatic);
    let Some(recorded) = recorded.filter(|_| is_automatic) else { return Ok(None) };

    Ok(match evidence(store, run, now).await? {
        Err(doubt) => Some(doubt),
        // The audit log has to name a review that stands.
        Ok(present) => {
            let stands = present.reviews.iter().any(|one| recorded.reviews.iter().any(|named| named.user == one.user));
            (!stands).then_some(Doubt::NotReviewed)
        }
    })
}

async fn evidence(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Evidence, Error> {
    let recorded = BranchFacts::find(store, run).await?.and_then(|facts| facts.reviewed);
    let (mut reviewed, source) = match (recorded, run.pull_request()) {
        (Some((_, Err(doubt))), _) => return Ok(Err(doubt)),
        // Several pull requests can be merged with one commit.
        (Some((number, Ok(reviewed))), Some(source)) if source.id.number == number => (reviewed, source),
        _ => return Ok(Err(Doubt::NotRecorded)),
    };
    if !run.merges().is_empty() {
        return Ok(Err(Doubt::OtherMerge));
    }
    let Some(plan) = RunRow::find(store, &reviewed.run).await? else { return Ok(Err(Doubt::NotRecorded)) };
    if let Some(doubt) = difference(run, &plan.run) {
        return Ok(Err(doubt));
    }
    let (_, workspace) = documents::workspace(store, &run.workspace).await?;
    if !workspace.accepts_reviewed_plans() {
        return Ok(Err(Doubt::OtherSettings));
    }

    let rights = ApprovalRights::of(run, Some(&workspace));
    let host = source.id.repository.host().to_ascii_lowercase();
    for review in std::mem::take(&mut reviewed.reviews) {
        let actor = Actor::Forge { person: review.person.clone(), host: host.clone(), user: review.user };
        if rights.allow(Approver::human(&review.person))
            && may_still_approve(store, &actor, &run.workspace, now).await?
        {
            reviewed.reviews.push(review);
        }
    }
    // A run that needs a group is never auto-approved, so no groups are read.
    let people = Vec::from_iter(reviewed.reviews.iter().map(|review| (review.person.clone(), Vec::new())));
    Ok(if rights.are_enough(&people) { Ok(reviewed) } else { Err(Doubt::NotAnApprover) })
}

#[cfg(test)]
mod tests {
    use plangate_base::digest::Digest;
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn each_input_of_a_plan_is_compared_and_nothing_else() {
        let examples: Vec<Value> =
            serde_json::from_str(include_str!("../../../../../docs/schemas/examples/run.v1.json")).unwrap();
        let read = |record: &Value| serde_json::from_value::<Run>(record.clone()).unwrap();
        let mut record = examples.into_iter().find(|record| record.get("providers").is_some()).unwrap();
        record["plan"]["state"] = json!({ "state": "none" });
        record["plan"]["lock_file"] = json!("none");
        let digest = json!(Digest::of(b"other"));
        let state = json!({ "state": "present", "lineage": "l", "serial": 2, "version_id": "2", "digest": digest });
        let outputs = json!([{ "workspace": record["workspace"], "outputs": { "run": record["id"], "digest": digest }, "name": "network" }]);

        for (place, field, value, expected) in [
            ("", "fence", json!(77), None),
            ("/plan/artifact", "digest", digest.clone(), None),
            ("/pinned", "etag", json!("other"), None),
            ("/bundle", "digest", digest.clone(), Some(Doubt::OtherBundle)),
            ("/pinned", "policy", digest.clone(), Some(Doubt::OtherSettings)),
            ("/pinned/spec", "variables", json!({ "size": 77 }), Some(Doubt::OtherSettings)),
            ("/plan/engine", "version", json!("1.99.0"), Some(Doubt::OtherVersions)),
            ("/plan", "lock_file", digest.clone(), Some(Doubt::OtherVersions)),
            (
                "",
                "provider_versions",
                json!([{ "provider": "a/b/c", "version": "9.9.9", "committed": true }]),
                Some(Doubt::OtherVersions),
            ),
            ("/providers/0", "region", json!("ap-south-1"), Some(Doubt::OtherAccounts)),
            ("/plan", "estate_caller", json!("arn:aws:sts::999999999999:assumed-role/a/b"), Some(Doubt::OtherAccounts)),
            ("/plan", "reads", outputs, Some(Doubt::OtherOutputs)),
            ("/plan", "state", state, Some(Doubt::OtherState)),
            ("/projection/object", "digest", digest.clone(), Some(Doubt::OtherChanges)),
            ("", "options", json!({ "target": ["a.b"] }), Some(Doubt::OtherChanges)),
        ] {
            let mut changed = record.clone();
            changed.pointer_mut(place).unwrap()[field] = value;
            assert_eq!(difference(&read(&record), &read(&changed)), expected, "{place}/{field}");
        }
    }
}
