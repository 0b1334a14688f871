//! The routes that only read: runs, projections, logs, audit chains.

use std::slice;

use plangate_api::{AuditAnswer, ErrorCode, EventView, LogAnswer, RedactedPlanAnswer, RunAnswer, RunView};
use plangate_base::digest::Digest;
use plangate_base::types::Phase;
use plangate_control::Error;
use plangate_control::Refusal;
use plangate_control::access::{Caller, hide_missing_run};
use plangate_control::actions::purge::{purged_bundle, refuse_if_purged};
use plangate_control::approvals::agreements::drop_lapsed;
use plangate_control::approvals::places;
use plangate_control::documents::judged_limits;
use plangate_control::ports::logs::LogPage;
use plangate_control::ports::objects::log_part_key;
use plangate_control::pull_requests::checklists;
use plangate_control::pull_requests::merge_status::MergeStatus;
use plangate_control::runs::confirmations;
use plangate_control::runs::judgements;
use plangate_control::runs::phase_logs::PART_LIMIT;
use plangate_control::runs::projections;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::upstream_comparisons;
use plangate_records::audit::Chain;
use plangate_records::protocol::log_parts::{MAX_PARTS, names_next_part};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_redacted_plan::{FORMAT, RedactedPlanView};
use plangate_secrets::log::redact_generated_ids;
use serde_json::value::RawValue;

use crate::api::context::RequestContext;
use crate::api::runs::id;
use crate::api::{next_steps, owners, waiting};
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// The largest projection in an answer, in bytes. For a larger one, the answer has a presigned address. Lambda allows an answer of
/// 6 MB, in which the body is a JSON text: each quotation mark in it needs two bytes.
const INLINE_LIMIT: u64 = 3_000_000;
/// How many lines of an archived log a page has.
const LOG_LINES: usize = 2_000;
/// The most bytes of lines in a page.
const LOG_BYTES: usize = 2_000_000;
/// The most bytes of records in a page. Lambda limits an answer to six megabytes.
pub(crate) const ANSWER_BYTES: usize = 4_000_000;
/// How many events a page has.
const EVENTS: usize = 100;

/// A run that the caller may do `action` on.
pub(crate) async fn readable(
    context: &RequestContext<'_>,
    caller: &Caller,
    run: &str,
    action: Action,
) -> Result<Run, Error> {
    let row = RunRow::load(context.store, &id(run)?).await.map_err(hide_missing_run)?;
    caller.require(action, Some(&row.run.workspace))?;
    Ok(row.run)
}

/// How many of `items`, at most `limit` and at least one, fit into an answer.
pub(crate) fn within<T: serde::Serialize>(items: &[T], limit: usize) -> usize {
    let mut bytes = 0;
    let fits = |item: &&T| {
        bytes += serde_json::to_string(item).map_or(0, |text| text.len());
        bytes <= ANSWER_BYTES
    };
    items.iter().take(limit).take_while(fits).count().max(1).min(items.len())
}

/// `GET /v1/runs/{id}`.
pub(crate) async fn run(context: &RequestContext<'_>, caller: &Caller, run: &str) -> Result<HttpAnswer, Error> {
    Ok(HttpAnswer::of(200, &RunAnswer { run: run_view(context, caller, run).await? })?)
}

/// `GET /v1/runs/{id}/approvers`. It lists all people, so it is no part of the run, which clients poll.
pub(crate) async fn approvers(context: &RequestContext<'_>, caller: &Caller, run: &str) -> Result<HttpAnswer, Error> {
    let mut run = readable(context, caller, run, Action::Read).await?;
    drop_lapsed(context.store, &mut run, context.now).await?;
    Ok(HttpAnswer::of(200, &places::find(context.store, &context.decisions, &run, context.now).await?)?)
}

/// A run, with all that the caller may know of it.
pub(crate) async fn run_view(context: &RequestContext<'_>, caller: &Caller, run: &str) -> Result<RunView, Error> {
    let mut run = readable(context, caller, run, Action::Read).await?;
    drop_lapsed(context.store, &mut run, context.now).await?;
    let mut run = context.view(run);
    waiting::add_to(context, &mut run, None).await?;
    checklists::add_to(context.store, [&mut run]).await?;
    run.earlier_applies = Box::pin(ApplyHistory::unfinished_before(context.store, &run.run)).await?;
    next_steps::add_to(context, caller, &mut run).await;
    owners::add_to(context, caller, &mut run).await?;
    run.upstream = upstream_comparisons::find(context.store, &run.run).await?;
    run.upstream.retain(|comparison| caller.may(Action::Read, Some(&comparison.workspace)));
    run.judgement = judgements::find(context.objects, &run.run).await;
    run.limits = judged_limits(context.store, &run.run).await;
    if run.run.status.is_terminal() {
        run.bundle_purged = purged_bundle(context.store, &run.run.workspace, &run.run.bundle.digest).await?;
        run.merged = MergeStatus::find(context.store, &run.run).await?.map(|status| status != MergeStatus::Unmerged);
    }
    if let Err(error) = confirmations::add_to(context.store, slice::from_mut(&mut run)).await {
        tracing::warn!(%error, "the answer does not say whether the apply was confirmed");
    }
    if let Some(links) = &context.pages {
        match links.of(&run.run, context.now).await {
            Ok(page) => run.page = page,
            // The run is useful without its page.
            Err(error) => tracing::warn!(%error, "the answer has no link to the page"),
        }
    }
    Ok(run)
}

/// `GET /v1/runs/{id}/projection`: the exact bytes, which are the same for every reader (`R28`). Without the parameter
/// `format` they are the stored ones.
pub(crate) async fn projection(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let query = event.query()?;
    let format = match query.get("format").map(String::as_str) {
        None => None,
        Some("1") => Some(1),
        Some("2") => Some(FORMAT),
        Some(_) => return Err(Refusal::new(ErrorCode::InvalidRequest, "`format` must be 1 or 2").into()),
    };
    let run = readable(context, caller, run, Action::Read).await?;
    refuse_if_purged(context.store, &run).await?;
    let Some(record) = run.projection else {
        return Err(Refusal::new(
            ErrorCode::NotThereYet,
            format!("the run has no redacted plan: its status is `{}`", run.status),
        )
        .into());
    };
    let refused = |message: String| Error::from(Refusal::new(ErrorCode::InvalidRequest, message));
    if format == Some(FORMAT) && record.has_only_format_1() {
        let message =
            "the run's redacted plan exists only in format 1, because the plan was made before format 2 was available";
        return Err(refused(message.to_owned()));
    }
    let is_view = format == Some(1) && !record.has_only_format_1();

    let stored = &record.object;
    if stored.bytes > INLINE_LIMIT {
        // A view is not stored, so no URL can lead to it.
        if is_view {
            return Err(refused("the redacted plan is too large for format 1; use format 2".to_owned()));
        }
        let url = Some(context.presigner.get(&stored.key).await?.url);
        let answer = RedactedPlanAnswer { digest: stored.digest, bytes: stored.bytes, projection: None, url };
        return Ok(HttpAnswer::of(200, &answer)?);
    }

    let mut exact = projections::read(context.objects, stored, INLINE_LIMIT).await?;
    if is_view {
        let view = RedactedPlanView::parse(&exact).map_err(projections::invalid)?;
        exact = view.to_format_1().map_err(|error| refused(error.to_string()))?;
    }
    let (digest, bytes) = (Digest::of(&exact), exact.len() as u64);
    let text = String::from_utf8(exact).map_err(|_| projections::invalid("it is not valid UTF-8"))?;
    let projection = RawValue::from_string(text).map_err(|_| projections::invalid("it is not valid JSON"))?;
    Ok(HttpAnswer::of(200, &RedactedPlanAnswer { digest, bytes, projection: Some(projection), url: None })?)
}

/// `GET /v1/runs/{id}/log/{phase}`: the archived log, or else the live one (`R53`).
pub(crate) async fn log(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
    phase: &str,
) -> Result<HttpAnswer, Error> {
    let query = event.query()?;
    let phase: Phase = phase.parse().map_err(|error| Refusal::new(ErrorCode::InvalidRequest, format!("{error}")))?;
    let run = readable(context, caller, run, Action::ReadLogs).await?;
    refuse_if_purged(context.store, &run).await?;
    let cursor = query.get("cursor").map(String::as_str);
    // The cursor names the kind of log, so a client that began with the live log continues with it.
    let (archived, live) = match cursor.map(|text| text.split_once(':')) {
        None => (Some(Place { part: 1, line: 0 }), None),
        Some(Some(("line", line))) => (line.parse().ok().map(|line| Place { part: 1, line }), None),
        Some(Some(("part", place))) => (Place::in_later_part(place), None),
        Some(Some(("live", token))) => (None, Some(token)),
        Some(_) => return Err(Refusal::new(ErrorCode::InvalidRequest, "`cursor` is invalid").into()),
    };
    if let Some(from) = archived {
        let key = log_part_key(&run.workspace, &run.id, phase, from.part);
        if let Some(object) = context.objects.get(&key, None, PART_LIMIT).await? {
            return Ok(HttpAnswer::of(200, &archived_page(&String::from_utf8_lossy(&object.bytes), from))?);
        }
        if from.part > 1 {
            let lines = vec![format!("(part {} of the log is missing)", from.part)];
            return Ok(HttpAnswer::of(200, &LogAnswer { lines, cursor: None, complete: true })?);
        }
    }
    // Looking for a task that ECS has refused would list the whole cluster.
    let page = match run.lacks_task(phase) {
        true => LogPage::default(),
        false => context.logs.page(&run.id, phase, live).await?,
    };
    let still = page.next.as_deref() == live || page.next.is_none();
    let over = match phase {
        Phase::Plan => {
            run.has_merged_plan() || !matches!(run.status, Status::Proposed | Status::Queued | Status::Planning)
        }
        Phase::Apply => run.status.is_terminal(),
    };
    let complete = still && over;
    let cursor = match page.next {
        _ if complete => None,
        Some(token) => Some(format!("live:{token}")),
        None => Some("line:0".to_owned()),
    };
    let lines = page.lines.iter().map(|line| redact_generated_ids(line)).collect();
    Ok(HttpAnswer::of(200, &LogAnswer { lines, cursor, complete })?)
}

/// The next line of an archived log that a client wants.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Place {
    /// Counted from 1.
    part: usize,
    line: usize,
}

impl Place {
    /// Reads the place in a cursor of a later part.
    fn in_later_part(text: &str) -> Option<Self> {
        let (part, line) = text.split_once(':')?;
        Some(Self { part: part.parse().ok().filter(|part| (2..=MAX_PARTS).contains(part))?, line: line.parse().ok()? })
    }

    fn cursor(self) -> String {
        if self.part == 1 { format!("line:{}", self.line) } else { format!("part:{}:{}", self.part, self.line) }
    }
}

fn archived_page(text: &str, from: Place) -> LogAnswer {
    let mut lines = Vec::new();
    let mut bytes = 0;
    let mut rest = text.lines().skip(from.line).peekable();
    while lines.len() < LOG_LINES
        && bytes < LOG_BYTES
        && let Some(line) = rest.next()
    {
        bytes += line.len();
        lines.push(redact_generated_ids(line));
    }
    let next = if rest.peek().is_some() {
        Some(Place { line: from.line + lines.len(), ..from })
    } else {
        let continues = from.part < MAX_PARTS && lines.pop_if(|last| names_next_part(last)).is_some();
        continues.then_some(Place { part: from.part + 1, line: 0 })
    };
    LogAnswer { lines, cursor: next.map(Place::cursor), complete: next.is_none() }
}

/// `GET /v1/runs/{id}/audit`: the run's chain of events, from the first on.
pub(crate) async fn audit(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    run: &str,
) -> Result<HttpAnswer, Error> {
    let query = event.query()?;
    let invalid = || Refusal::new(ErrorCode::InvalidRequest, "`cursor` is invalid");
    let from = match query.get("cursor") {
        None => 1,
        Some(text) => text.parse::<u64>().map_err(|_| invalid())?,
    };
    let run = readable(context, caller, run, Action::Read).await?;
    let mut stored = context.store.events(&Chain::Run(run.id), from, EVENTS).await?;
    let texts: Vec<&str> = stored.iter().map(|event| event.bytes.as_str()).collect();
    let fits = within(&texts, EVENTS);
    let more = fits < stored.len() || stored.len() == EVENTS;
    stored.truncate(fits);
    let cursor = if more { stored.last().map(|event| (event.seq + 1).to_string()) } else { None };
    let mut events = Vec::with_capacity(stored.len());
    for each in stored {
        let event = RawValue::from_string(each.bytes)
            .map_err(|error| Error::RecordInvalid { what: "an event", error: error.to_string() })?;
        events.push(EventView { event, digest: each.digest });
    }
    Ok(HttpAnswer::of(200, &AuditAnswer { events, cursor })?)
}

#[cfg(test)]
mod tests {
    use plangate_base::digest::Digest;
    use plangate_records::protocol::log_parts::next_part_line;

    use super::*;

    #[test]
    fn an_archived_log_loses_the_ids_of_random_resources() {
        let page = archived_page(
            "random_id.a: Destroying... [id=walnut]\nx.a: Destroying... [id=walnut]",
            Place { part: 1, line: 0 },
        );
        assert_eq!(Vec::from_iter(page.lines.iter().map(|line| line.contains("walnut"))), [false, true]);
    }

    #[test]
    fn an_archived_log_is_read_page_by_page_and_nothing_is_lost() {
        let text: String = (0..LOG_LINES + 5).map(|n| format!("line {n}\n")).collect();
        let start = Place { part: 1, line: 0 };
        let first = archived_page(&text, start);
        assert_eq!((first.lines.len(), first.complete), (LOG_LINES, false));
        let from = first.cursor.unwrap().strip_prefix("line:").unwrap().parse().unwrap();
        let last = archived_page(&text, Place { line: from, ..start });
        assert_eq!((last.lines.len(), last.complete, last.cursor), (5, true, None));
        assert_eq!(last.lines[4], format!("line {}", LOG_LINES + 4));
    }

    #[test]
    fn after_the_last_line_of_a_part_comes_the_next_part() {
        let text = format!("one\n{}", next_part_line(2, Some(&Digest::of(b""))));
        let page = archived_page(&text, Place { part: 1, line: 0 });
        assert_eq!(
            (page.lines, page.cursor.as_deref(), page.complete),
            (vec!["one".to_owned()], Some("part:2:0"), false)
        );
        assert_eq!(Place::in_later_part("2:0"), Some(Place { part: 2, line: 0 }));
        assert_eq!([Place::in_later_part("1:0"), Place::in_later_part("17:0"), Place::in_later_part("x")], [None; 3]);
        let page = archived_page("two\n", Place { part: 2, line: 0 });
        assert_eq!((page.cursor, page.complete), (None, true));
    }
}
