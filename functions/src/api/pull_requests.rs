//! The route for what pipelines report about pull requests.

use plangate_api::{PullRequestAnswer, PullRequestReport, ReportedResult};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::actions::report::{applied_before, put_report};
use plangate_control::credentials::{Service, find_refused};
use plangate_control::pull_requests::pushes::origin_of_report;
use plangate_control::pull_requests::uploads::{Uploads, planned_on_merge, uploads};

use crate::api::context::RequestContext;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// The most bytes of a report: a thousand workspaces can have messages.
const REPORT_LIMIT: usize = 4 * 1024 * 1024;

/// `PUT /v1/pull-requests`.
pub(crate) async fn report(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let report: PullRequestReport = event.json_up_to(REPORT_LIMIT)?;
    put_report(&context.step(), caller, &report).await?;
    let host = report.repository().map_or("", |repository| repository.host());
    let mut published = context.forges.split(',').any(|forge| host_of(forge).eq_ignore_ascii_case(host));
    if published && let Some(repository) = report.repository() {
        // Otherwise the job writes the comment itself.
        published = find_refused(context.store, Service::Repository(repository)).await?.is_none();
    }
    // A job must not wait for a git host that plangate cannot ask.
    let (mut origin, mut uploaded) = (None, Uploads::default());
    if published {
        origin = origin_of_report(context.store, &report).await?;
        uploaded = uploads(&context.step(), caller, &report).await?;
    }
    let Uploads { undecided, proposed } = uploaded;
    // After the origin, which it depends on: the job acts on the first answer that has one.
    let applied = applied_before(context.store, &report).await?;

    let on_merge = planned_on_merge(&context.step(), caller, &report).await?;
    let has_run = report.workspaces.iter().any(|one| matches!(one.result, ReportedResult::Planned { .. }));
    let id = if published && has_run { report.pull_request.as_ref() } else { None };
    let console = context.console_urls().zip(id).map(|(urls, id)| urls.pull_request(id));
    Ok(HttpAnswer::of(200, &PullRequestAnswer { console, published, origin, applied, undecided, proposed, on_merge })?)
}

/// The host of a forge, which the settings can also give as a web address. Names of repositories contain no port.
fn host_of(forge: &str) -> &str {
    let forge = forge.trim();
    let forge = forge.split_once("://").map_or(forge, |(_, rest)| rest);
    forge.split([':', '/']).next().unwrap_or_default()
}
