//! The decisions about the runs that the person may read, as a page and as CSV. They come from the records of runs, not from the audit archive.

use std::cmp::Reverse;

use askama::Template;
use plangate_api::{ErrorCode, MOST_RUNS_OF_A_PAGE, RunView};
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_control::access::not_permitted;
use plangate_control::documents::workspace_named;
use plangate_control::{Error, Refusal};
use plangate_page::csv::csv;
use plangate_page::{Badge, Time};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;
use plangate_records::run::{Choice, DecisionRecord, Run};
use plangate_records::settings::grant::Action;

use crate::api::run_list::{self, Filter};
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::{Link, place, title};

/// A page ends with the run at which it has this many decisions.
const ROWS: usize = 50;
/// The most pages of the API that are read for a page, and for a file.
const PAGES: usize = 10;
const PAGES_OF_FILE: usize = 100;
const DAY: u32 = 86_400;

/// The statuses that a run with a decision or an approval can have. After its merge, an approved plan can be in the queue. The
/// approvals of a plan that ended before its merge had no effect, and all previews would have to be read to find them.
const DECIDED: [Status; 10] = [
    Status::Proposed,
    Status::Queued,
    Status::AwaitingApproval,
    Status::Approved,
    Status::Applying,
    Status::Applied,
    Status::Rejected,
    Status::Expired,
    Status::Failed,
    Status::Canceled,
];

const COLUMNS: [&str; 14] = [
    "decided_at",
    "decision",
    "person",
    "surface",
    "reason",
    "signed_with",
    "workspace",
    "workspace_id",
    "run",
    "status",
    "purpose",
    "proposer",
    "proposed_at",
    "projection",
];

/// Which decisions are wanted.
struct Wanted {
    runs: Filter,
    person: String,
    choice: Option<Choice>,
    /// The first second in which a run may be proposed, and the first in which it may not.
    from: Option<Timestamp>,
    until: Option<Timestamp>,
}

#[derive(Template)]
#[template(path = "decisions.html")]
struct Decisions {
    workspace: String,
    person: String,
    choice: String,
    from: String,
    until: String,
    /// The filters as a query.
    query: String,
    problem: Option<String>,
    rows: Vec<Row>,
    /// The query of the next page.
    older: Option<String>,
}

struct Row {
    at: Time,
    choice: Badge,
    person: String,
    place: Option<&'static str>,
    reason: Option<String>,
    workspace: Link,
    run: RunId,
    title: String,
    proposer: String,
    status: String,
}

fn invalid(message: &str) -> Error {
    Refusal::new(ErrorCode::InvalidRequest, message).into()
}

impl Wanted {
    async fn of(visit: &Visit<'_>) -> Result<Self, Error> {
        let day = |name| match visit.query.get(name) {
            "" => Ok(None),
            text => format!("{text}T00:00:00Z")
                .parse::<Timestamp>()
                .map(Some)
                .map_err(|_| invalid("Enter a date such as 2026-11-30.")),
        };
        let workspace = match visit.query.get("workspace") {
            "" => None,
            text => {
                let id = workspace_named(visit.api.store, text).await?.or_else(|| text.parse().ok());
                let readable = id.filter(|id| visit.caller.may(Action::Read, Some(id)));
                Some(readable.ok_or_else(|| invalid("No workspace that you can read has exactly this name."))?)
            }
        };
        let choice = match visit.query.get("choice") {
            "" => None,
            "approve" => Some(Choice::Approve),
            "reject" => Some(Choice::Reject),
            _ => return Err(invalid("The decision must be approve or reject.")),
        };
        Ok(Self {
            runs: Filter { workspace, statuses: DECIDED.to_vec(), ..Filter::default() },
            person: visit.query.get("person").to_owned(),
            choice,
            from: day("from")?,
            until: day("until")?.map(|last| last.plus_seconds(DAY)),
        })
    }

    /// The wanted decisions of a run, the last one first.
    fn of_run<'r>(&self, run: &'r Run) -> Vec<&'r DecisionRecord> {
        let is_wanted = |decision: &&DecisionRecord| {
            let is_person = self.person.is_empty() || decision.by.name().eq_ignore_ascii_case(&self.person);
            is_person && self.choice.is_none_or(|choice| decision.choice == choice)
        };
        let earlier = Vec::from_iter(run.approvals().map(|one| &one.decision));
        run.decision.iter().chain(earlier.into_iter().rev()).filter(is_wanted).collect()
    }

    /// Makes a row of each decision, until there are `enough` or `pages` are read. Also returns the run behind which the search can go on.
    async fn rows<T>(
        &self,
        visit: &Visit<'_>,
        before: Option<RunId>,
        (enough, pages): (usize, usize),
        row: impl Fn(&RunView, &DecisionRecord) -> T,
    ) -> Result<(Vec<T>, Option<RunId>), Error> {
        // The id of a run begins with the time of its proposal.
        let mut before = before.into_iter().chain(self.until.map(|until| RunId::new(until, [0; 10]))).min();
        let mut rows = Vec::new();
        for _ in 0..pages {
            let page =
                run_list::page(visit.api, visit.caller, &self.runs, before.as_ref(), MOST_RUNS_OF_A_PAGE).await?;
            for view in &page.runs {
                let run = &view.run;
                if self.from.is_some_and(|from| run.proposed_at < from) {
                    return Ok((rows, None));
                }
                if rows.len() >= enough {
                    return Ok((rows, before));
                }
                rows.extend(self.of_run(run).into_iter().map(|decision| row(view, decision)));
                before = Some(run.id.clone());
            }
            before = page.cursor.map(|cursor| cursor.parse().map_err(|_| not_permitted())).transpose()?;
            if before.is_none() {
                break;
            }
        }
        Ok((rows, before))
    }
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let field = |name| inert(visit.query.get(name));
    let mut content = Decisions {
        workspace: field("workspace"),
        person: field("person"),
        choice: field("choice"),
        from: field("from"),
        until: field("until"),
        query: visit.query.query_with("before", ""),
        problem: None,
        rows: Vec::new(),
        older: None,
    };
    match Wanted::of(visit).await {
        Ok(wanted) => {
            let before = visit.query.get("before").parse().ok();
            let (mut rows, last) = wanted.rows(visit, before, (ROWS, PAGES), row).await?;
            rows.sort_by_key(|row| Reverse(row.at.at));
            content.rows = rows;
            content.older = last.map(|last| visit.query.query_with("before", last.as_str()));
        }
        Err(Error::Refused(refusal)) => content.problem = Some(refusal.message),
        Err(error) => return Err(error),
    }
    Ok(Page::of("Decisions", Area::Decisions, &content)?.into())
}

/// The file has all wanted decisions, or is refused.
pub(in crate::console) async fn file(visit: &Visit<'_>) -> Result<Answer, Error> {
    let (mut rows, last) = Wanted::of(visit).await?.rows(visit, None, (usize::MAX, PAGES_OF_FILE), cells).await?;
    if last.is_some() {
        let most = PAGES_OF_FILE * MOST_RUNS_OF_A_PAGE;
        return Err(invalid(&format!(
            "a CSV file can cover at most {most} runs. Choose fewer days or one workspace, or use `plangate audit report`"
        )));
    }
    rows.sort_by(|[one, ..], [other, ..]| other.cmp(one));
    Ok(Answer::Csv { name: "decisions.csv", text: csv(COLUMNS, rows) })
}

fn row(view: &RunView, decision: &DecisionRecord) -> Row {
    let run = &view.run;
    Row {
        at: Time::utc(decision.at),
        choice: match decision.choice {
            Choice::Approve => Badge::new(State::Passed, "approved"),
            Choice::Reject => Badge::new(State::Failed, "rejected"),
        },
        person: decision.by.name().to_owned(),
        place: decision.by.person().map(|_| place(decision.surface)),
        reason: decision.reason.as_deref().map(inert),
        workspace: Link::workspace(run.workspace.as_str(), run.workspace_name()),
        run: run.id.clone(),
        title: title(run),
        proposer: run.proposer.to_string(),
        status: inert(&view.state_in_words()).replace('`', ""),
    }
}

fn cells(RunView { run, .. }: &RunView, decision: &DecisionRecord) -> [String; 14] {
    let code = |value: serde_json::Value| value.as_str().unwrap_or_default().to_owned();
    [
        decision.at.to_string(),
        code(serde_json::json!(decision.choice)),
        decision.by.name().to_owned(),
        code(serde_json::json!(decision.surface)),
        decision.reason.clone().unwrap_or_default(),
        decision.signed_with.clone().unwrap_or_default(),
        run.workspace_name().to_owned(),
        run.workspace.to_string(),
        run.id.to_string(),
        run.qualified(run.status.as_str()),
        title(run),
        run.proposer.to_string(),
        run.proposed_at.to_string(),
        decision.projection.to_string(),
    ]
}
