//! Asks a reviewer each question at most once about a run.
//!
//! A function can die between the answer of a model and the record of the review, and the state machine then calls it again. A
//! second answer could differ from the first. So the question is recorded before it is asked, and the answer as soon as it is
//! there.

use plangate_automated_reviewer::function::ReviewAnswer;
use plangate_automated_reviewer::{Question, Report, Reviewer, Submission};
use plangate_base::digest::Digest;
use plangate_base::time::Timestamp;
use plangate_policy_checks::Eligible;
use plangate_records::automated_review::Cause;
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::{question_key, warning_question_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{read, write};

/// A question to a reviewer.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Asked {
    /// When it was asked.
    asked_at: Timestamp,
    /// The answer, as soon as there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    answer: Option<ReviewAnswer>,
}

/// The answer of `reviewer` about `run`. If an earlier call has asked, this is the recorded answer, or a cause to ask a person if
/// that call ended without one.
pub(super) async fn ask_once(
    store: &dyn Store,
    reviewer: &dyn Reviewer,
    run: &Run,
    eligible: &Eligible,
    submission: Submission<'_>,
    now: Timestamp,
) -> Result<Report, Error> {
    if reviewer.is_repeatable() {
        return Ok(reviewer.review(eligible, submission).await);
    }
    let projection = Digest::of(submission.projection);
    let key = match submission.question {
        Question::Verdict => question_key(&run.id),
        Question::Warning => warning_question_key(&run.id),
    };
    let mut item = Item::new(key, body(now, None)?);
    // Nothing is approved after this time.
    item.ttl = run.plan.as_ref().map(|plan| plan.expires_at.unix_seconds());
    let mut written = false;
    let earlier = commit(store, run.id.as_str(), async || {
        Ok(match store.get(&item.key).await? {
            // The outcome of the write below was unknown.
            Some(found) if written && found.body == item.body => Attempt::Done(None),
            Some(found) => Attempt::Done(Some(read::<Asked>(&found)?)),
            None => {
                written = true;
                Attempt::Write(vec![Write::Put(item.clone())], None)
            }
        })
    })
    .await?;
    if let Some(earlier) = earlier {
        let answer = earlier.answer.filter(|answer| answer.projection == projection);
        return Ok(answer.map_or_else(|| Report::escalated(Cause::Interrupted), ReviewAnswer::into_report));
    }

    let report = reviewer.review(eligible, submission).await;
    item.body = body(now, Some(ReviewAnswer::of(report.clone(), projection)))?;
    item.version = 1;
    commit(store, run.id.as_str(), async || {
        let stored = store.get(&item.key).await?.is_some_and(|found| found.body == item.body);
        Ok(if stored { Attempt::Done(()) } else { Attempt::Write(vec![Write::Put(item.clone())], ()) })
    })
    .await?;
    Ok(report)
}

fn body(asked_at: Timestamp, answer: Option<ReviewAnswer>) -> Result<String, Error> {
    write("a question to a reviewer", &Asked { asked_at, answer })
}
