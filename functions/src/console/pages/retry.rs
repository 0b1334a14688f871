//! Waits for the retry of a pull request's run, which the function `pull-requests` carries out.

use askama::Template;
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::pull_requests::{records, retries};
use plangate_page::Prose;
use plangate_records::settings::grant::Action;

use crate::api::reading::readable;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;

#[derive(Template)]
#[template(path = "retry.html")]
struct RetryPage {
    run: RunId,
    /// Why there will be no new run.
    refusal: Option<Prose>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>, run: &str, request: &str) -> Result<Answer, Error> {
    let Visit { api, caller, .. } = *visit;
    let run = readable(api, caller, run, Action::Read).await?;
    let id = run.pull_request_id().ok_or_else(not_permitted)?;
    let record = records::find(api.store, &id).await?;
    let request = retries::find(api.store, &id, request).await?;

    let newest = record.runs.get(&run.workspace);
    let request = request.filter(|request| request.run == run.id && request.session.person == *caller.person());
    let request = match request {
        Some(request) if newest == Some(&run.id) => request,
        _ => return Ok(visit.redirect(&ConsoleUrls::RELATIVE.run(newest.unwrap_or(&run.id)))),
    };

    let is_answered = record.seen_presses.contains(&request.id) && record.accepted.is_none();
    let answer = record.answers.iter().rfind(|answer| answer.at == request.at && answer.by == caller.person().as_str());
    let text = answer.map_or("See plangate's comment in the pull request for the reason.", |answer| &answer.text);

    let content = RetryPage { run: run.id, refusal: is_answered.then(|| Prose::new(&inert(text))) };
    let mut page = Page::of("Retry", Area::Runs, &content)?;
    page.is_live = !is_answered;
    Ok(page.into())
}
