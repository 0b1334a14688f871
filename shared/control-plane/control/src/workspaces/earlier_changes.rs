//! Finds what other workspaces of a pull request apply before a run. Its plan has asked the account before they did.

use std::collections::BTreeSet;

use plangate_api::ReportedResult;
use plangate_base::ids::RunId;
use plangate_base::types::Kind;
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::references::EarlierChanges;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::read_to_compare;
use crate::table::reports;
use crate::table::rows::RunRow;

/// Further ones count as unknown.
const MAX_READ_PLANS: usize = 20;

/// Any other run than a preview is planned after those that it waits for.
pub(crate) async fn of(
    context: &StepContext<'_>,
    run: &Run,
    plan: Option<&PlanDocument<'_>>,
) -> Result<EarlierChanges, Error> {
    let mut earlier = EarlierChanges::default();
    #[expect(clippy::disallowed_methods, reason = "only whether there are answers is read")]
    let has_answers = plan.is_some_and(|plan| !plan.facts().answers.is_empty());
    if !has_answers {
        return Ok(earlier);
    }
    let planned = match &run.on_merge {
        Some(on_merge) => Some((on_merge.pull_request.clone(), &on_merge.commit)),
        None if run.kind == Kind::PlanOnly => run.pull_request_id().zip(run.commit()),
        None => return Ok(earlier),
    };
    // In place of outputs that do not exist yet, a preview has mocks or defaults.
    if run.sources.iter().any(|offer| offer.outputs.get().is_err() && offer.live.is_none()) {
        earlier.add_unknown();
    }
    let Some((pull_request, commit)) = planned else { return Ok(earlier) };
    let Some(report) = reports::find_report(context.store, &pull_request, commit).await? else { return Ok(earlier) };

    let mut seen = BTreeSet::from([&run.workspace]);
    let mut open = vec![&run.workspace];
    let mut plans = 0;
    while let Some(workspace) = open.pop() {
        let Some(reported) = report.workspaces.iter().find(|one| one.workspace == *workspace) else { continue };
        open.extend(reported.after.iter().filter(|other| seen.insert(other)));
        match &reported.result {
            _ if *workspace == run.workspace => {}
            ReportedResult::Unaffected {} => {}
            ReportedResult::Planned { run } if plans < MAX_READ_PLANS => {
                plans += 1;
                add_plan(context, run, &mut earlier).await?;
            }
            _ => earlier.add_unknown(),
        }
    }
    Ok(earlier)
}

async fn add_plan(context: &StepContext<'_>, run: &RunId, earlier: &mut EarlierChanges) -> Result<(), Error> {
    let run = RunRow::find(context.store, run).await?.map(|row| row.run);
    if run.as_ref().is_some_and(|run| run.status == Status::NoChanges) {
        return Ok(());
    }
    let bytes = match run.and_then(|run| run.projection) {
        Some(projection) => read_to_compare(context.objects, &projection.object).await,
        None => None,
    };
    match bytes.as_deref().map(RedactedPlanView::parse) {
        Some(Ok(plan)) => earlier.add(&plan),
        Some(Err(_)) | None => earlier.add_unknown(),
    }
    Ok(())
}
