//! An apply that a pipeline proposes outside any pull request. Whoever can edit its job has chosen both the files and the name.

use plangate_findings::{Detail, Finding, FindingCode};
use plangate_records::run::Run;

use crate::access::is_pipeline;
use crate::context::StepContext;
use crate::error::Error;

/// Returns the finding of such a run, in a workspace that has pull requests.
pub(crate) async fn finding(context: &StepContext<'_>, run: &Run) -> Result<Option<Finding>, Error> {
    let has_pull_requests = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.pull_requests.is_some());
    if !has_pull_requests || run.is_from_forge() || run.awaits_merge() || run.unlocks() {
        return Ok(None);
    }
    let claim = match &run.proposer.on_behalf_of {
        Some(person) => format!(", and only claims to act for {person}"),
        None if is_pipeline(context.store, &run.proposer).await? => String::new(),
        None => return Ok(None),
    };

    let cause = format!("the bot {} proposed this run outside any pull request{claim}", run.proposer.person);
    Ok(Some(Finding::plan(FindingCode::PullRequestBypassed).with(Detail::Cause(cause))))
}
