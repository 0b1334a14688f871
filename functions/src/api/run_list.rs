//! `GET /v1/runs`: a page of runs, newest first.

use std::collections::BTreeSet;

use futures_util::future::join_all;
use plangate_api::{ErrorCode, MOST_RUN_IDS, MOST_RUNS_OF_A_PAGE, RUNS_OF_A_PAGE, RunView, RunsAnswer};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_control::access::{Caller, not_permitted};
use plangate_control::documents;
use plangate_control::ports::store::MOST_KEYS;
use plangate_control::pull_requests::checklists;
use plangate_control::runs::confirmations;
use plangate_control::runs::judgements;
use plangate_control::runs::run_lists::{self, Content, ListedRun, RunLists, StatusLists};
use plangate_control::{Error, Refusal};
use plangate_overview::{Judgement, RunContext, Severity};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Run, Surface};
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;
use crate::api::reading::within;
use crate::api::waiting::add_hours;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// How many entries of lists a request compares with its filters. If they do not fill the page, the client continues with the cursor.
const COMPARED: usize = 10_000;
/// How many entries the record of a run counts as, because it is that much larger.
const RECORD: usize = 10;
/// The same for the headlines of a run, which take a request of their own.
const HEADLINES: usize = 25;
const MAX_CONCURRENT_READS: usize = 10;
/// The most workspaces whose own lists are read. Each costs a request, so a reader of more gets the lists by status.
const FEW_WORKSPACES: usize = 25;

/// Which runs are wanted.
#[derive(Default)]
pub(crate) struct Filter {
    /// The workspace, or all that the caller may read.
    pub(crate) workspace: Option<WorkspaceId>,
    /// The statuses, or all if there are none.
    pub(crate) statuses: Vec<Status>,
    /// The person that proposed the run, or for whom a bot did.
    pub(crate) proposer: Option<Person>,
    /// Any of the proposers, also the author of a pull request.
    pub(crate) contributor: Option<Person>,
    /// The run has a finding of this severity, or of a higher one.
    pub(crate) severity: Option<Severity>,
    /// Words in lower case that the message of the run has, or one of its headlines.
    pub(crate) words: Vec<String>,
    /// Whether the run is a check that has found drift.
    pub(crate) has_found_drift: Option<bool>,
}

impl Filter {
    fn read(event: &HttpRequest, caller: &Caller) -> Result<Self, Refusal> {
        let query = event.query()?;
        let workspace = query.get("workspace").map(|text| text.parse()).transpose().map_err(|_| not_permitted())?;
        let proposer = match query.get("proposer").map(String::as_str) {
            None => None,
            Some("me") => Some(caller.person().clone()),
            Some(text) => Some(text.parse().map_err(|_| invalid("`proposer` must be a person or `me`"))?),
        };
        // API Gateway joins repeated parameters with commas.
        let statuses = query.get("status").map_or("", String::as_str).split(',').filter(|name| !name.is_empty());
        Ok(Self { workspace, statuses: statuses.map(status).collect::<Result<_, _>>()?, proposer, ..Self::default() })
    }

    fn allows_status(&self, status: Status) -> bool {
        self.statuses.is_empty() || self.statuses.contains(&status)
    }

    /// Whether the caller may read runs of this workspace, and wants them.
    fn allows_workspace(&self, workspace: &WorkspaceId, caller: &Caller) -> bool {
        match &self.workspace {
            Some(wanted) => workspace == wanted,
            None => caller.may(Action::Read, Some(workspace)),
        }
    }

    fn allows_proposer(&self, proposer: &Person, on_behalf_of: Option<&Person>) -> bool {
        self.proposer.as_ref().is_none_or(|wanted| proposer == wanted || on_behalf_of == Some(wanted))
    }

    fn allows_message(&self, run: &Run) -> bool {
        let messages = || run.urgent().into_iter().chain(run.purpose.iter().filter_map(|one| one.message.as_ref()));
        self.words.iter().all(|word| messages().any(|message| message.as_str().to_lowercase().contains(word)))
    }

    fn allows(&self, run: &Run, caller: &Caller) -> bool {
        self.allows_status(run.status)
            && self.allows_workspace(&run.workspace, caller)
            && self.allows_proposer(&run.proposer.person, run.proposer.on_behalf_of.as_ref())
            && self.contributor.as_ref().is_none_or(|person| run.proposer.includes(person))
            && self.has_found_drift.is_none_or(|wanted| run.has_found_drift() == wanted)
            && (self.allows_message(run) || run.findings_total() > 0)
            && self.severity.is_none_or(|least| {
                Judgement::of_run(run, None, RunContext::default())
                    .verdict
                    .worst()
                    .is_some_and(|worst| worst.is_at_least(least))
            })
    }

    /// For a run that it [allows](Self::allows): whether the message or one headline has the words.
    async fn has_words(&self, context: &RequestContext<'_>, run: &Run) -> bool {
        if self.allows_message(run) {
            return true;
        }
        let view = RunView { judgement: judgements::find(context.objects, run).await, ..run.clone().into() };
        let judgement = judgements::for_list(context.objects, &view).await;
        let mut headlines = judgement.findings().map(|finding| finding.headline.to_lowercase());
        headlines.any(|headline| self.words.iter().all(|word| headline.contains(word)))
    }

    /// Whether it asks for something that the entries of lists do not have.
    const fn needs_records(&self) -> bool {
        self.contributor.is_some()
            || self.severity.is_some()
            || !self.words.is_empty()
            || self.has_found_drift.is_some()
    }

    /// Whether the record of a listed run may be one that is wanted.
    fn may_allow(&self, run: &ListedRun, caller: &Caller) -> bool {
        match &run.content {
            Content::Id => true,
            Content::Entry { status, workspace, proposer, on_behalf_of } => {
                self.allows_status(*status)
                    && self.allows_workspace(workspace, caller)
                    && self.allows_proposer(proposer, on_behalf_of.as_ref())
            }
            Content::Record(run) => self.allows(run, caller),
        }
    }
}

fn status(name: &str) -> Result<Status, Refusal> {
    Status::ALL.iter().find(|status| status.as_str() == name).copied().ok_or_else(|| {
        let names: Vec<&str> = Status::ALL.iter().map(|status| status.as_str()).collect();
        invalid(&format!("`status` must be one or more of {}", names.join(", ")))
    })
}

fn invalid(message: &str) -> Refusal {
    Refusal::new(ErrorCode::InvalidRequest, message)
}

/// `GET /v1/runs`.
pub(crate) async fn runs(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
) -> Result<HttpAnswer, Error> {
    let filter = Filter::read(event, caller)?;
    let query = &event.query_string_parameters;
    if let Some(ids) = query.get("id") {
        let ids: Option<BTreeSet<RunId>> = ids.split(',').map(|id| id.parse().ok()).collect();
        let ids = ids.filter(|ids| ids.len() <= MOST_RUN_IDS);
        let ids = ids.ok_or_else(|| invalid(&format!("`id` must be at most {MOST_RUN_IDS} ids of runs")))?;
        let mut runs = with_ids(context, caller, ids).await?;
        runs.retain(|view| filter.allows(&view.run, caller));
        runs.reverse();
        runs.truncate(within(&runs, MOST_RUN_IDS));
        return Ok(HttpAnswer::of(200, &RunsAnswer { runs, cursor: None })?);
    }
    let limit = match query.get("limit").map(|text| text.parse::<usize>()) {
        None => RUNS_OF_A_PAGE,
        Some(Ok(limit)) if (1..=MOST_RUNS_OF_A_PAGE).contains(&limit) => limit,
        Some(_) => return Err(invalid(&format!("`limit` must be between 1 and {MOST_RUNS_OF_A_PAGE}")).into()),
    };
    let before = match query.get("cursor") {
        None => None,
        Some(text) => Some(text.parse::<RunId>().map_err(|_| invalid("`cursor` is invalid"))?),
    };
    let mut answer = page(context, caller, &filter, before.as_ref(), limit).await?;
    judgements::add_briefs(
        context.objects,
        answer.runs.iter_mut().filter(|view| view.run.findings_total() > 0).collect(),
    )
    .await;
    if let fits @ 1.. = within(&answer.runs, limit)
        && fits < answer.runs.len()
    {
        answer.runs.truncate(fits);
        answer.cursor = answer.runs.last().map(|view| view.run.id.to_string());
    }
    Ok(HttpAnswer::of(200, &answer)?)
}

/// At most `limit` runs that the caller may read, and that are older than `before`.
pub(crate) async fn page(
    context: &RequestContext<'_>,
    caller: &Caller,
    filter: &Filter,
    before: Option<&RunId>,
    limit: usize,
) -> Result<RunsAnswer, Error> {
    let (found, cursor) = records(context, caller, filter, before, limit).await?;
    let mut runs: Vec<RunView> = found.into_iter().map(Into::into).collect();
    add_hours(context, &mut runs).await?;
    checklists::add_to(context.store, runs.iter_mut().filter(|view| !view.run.status.is_terminal())).await?;
    if let Err(error) = confirmations::add_to(context.store, &mut runs).await {
        tracing::warn!(%error, "the answer does not say which applies were confirmed");
    }
    Ok(RunsAnswer { runs, cursor: cursor.map(|run| run.to_string()) })
}

/// Like [`page`], with the bare records. The id is `before` of the next page.
pub(crate) async fn records(
    context: &RequestContext<'_>,
    caller: &Caller,
    filter: &Filter,
    before: Option<&RunId>,
    limit: usize,
) -> Result<(Vec<Run>, Option<RunId>), Error> {
    if let Some(workspace) = &filter.workspace {
        caller.require(Action::Read, Some(workspace))?;
    }
    // Most records may not match, and must not be read one by one.
    let min_batch = if filter.needs_records() { MOST_KEYS } else { 0 };
    let mut lists = lists(context, caller, filter, before, min_batch.max(limit + 1)).await?;
    let (mut found, mut compared, mut cursor) = (Vec::new(), 0, None);
    // One run more than the page has shows that there is another page.
    while found.len() <= limit && cursor.is_none() {
        let mut listed = Vec::new();
        while found.len() + listed.len() <= limit || listed.len() < min_batch {
            let Some(run) = lists.next(context.store).await? else { break };
            let may_allow = filter.may_allow(&run, caller);
            let is_cheap = matches!(run.content, Content::Entry { .. }) && !(may_allow && filter.needs_records());
            compared += if is_cheap { 1 } else { RECORD };
            if compared >= COMPARED {
                cursor = Some(run.id.clone());
            }
            if may_allow {
                listed.push(run);
            }
            if cursor.is_some() {
                break;
            }
        }
        if listed.is_empty() {
            break;
        }
        let mut runs = run_lists::records(context.store, listed).await?;
        runs.retain(|run| filter.allows(run, caller));
        compared += HEADLINES * runs.iter().filter(|run| !filter.allows_message(run)).count();
        let mut matches = Vec::new();
        for some in runs.chunks(MAX_CONCURRENT_READS) {
            matches.extend(
                join_all(Vec::from_iter(some.iter().map(|run| Box::pin(filter.has_words(context, run))))).await,
            );
        }
        found.extend(runs.into_iter().zip(matches).filter_map(|(run, is_match)| is_match.then_some(run)));
    }
    let fits = within(&found, limit);
    if found.len() > fits {
        found.truncate(fits);
        cursor = found.last().map(|run| run.id.clone());
    }
    Ok((found, cursor))
}

/// Those of the runs with these ids that the caller may read.
pub(crate) async fn with_ids(
    context: &RequestContext<'_>,
    caller: &Caller,
    ids: BTreeSet<RunId>,
) -> Result<Vec<RunView>, Error> {
    let listed = ids.into_iter().map(|id| ListedRun { id, content: Content::Id }).collect();
    let runs = run_lists::records(context.store, listed).await?;
    let allowed = runs.into_iter().filter(|run| Filter::default().allows(run, caller));
    let mut views: Vec<RunView> = allowed.map(Into::into).collect();
    checklists::add_to(context.store, &mut views).await?;
    Ok(views)
}

/// The lists with the fewest runs that contain all wanted ones.
async fn lists(
    context: &RequestContext<'_>,
    caller: &Caller,
    filter: &Filter,
    before: Option<&RunId>,
    wanted: usize,
) -> Result<RunLists, Error> {
    let RequestContext { store, now, .. } = *context;
    let statuses = if filter.statuses.is_empty() { Status::ALL } else { filter.statuses.as_slice() };
    let are_open = !statuses.iter().any(|status| status.is_terminal());
    let workspaces = match &filter.workspace {
        _ if are_open => None,
        Some(workspace) => Some(BTreeSet::from([workspace.clone()])),
        None => caller.workspaces(Action::Read),
    };
    if let Some(few) = workspaces.as_ref().filter(|workspaces| workspaces.len() <= FEW_WORKSPACES) {
        return Ok(RunLists::of_workspaces(few, before, wanted));
    }
    let by_status = match context.surface {
        // Its role may not write the note.
        Surface::Console => StatusLists::noted(store).await?,
        _ => StatusLists::find(store, now).await?,
    };
    match (by_status, workspaces) {
        (Some(lists), _) => RunLists::with_status(store, &lists, statuses, before, wanted).await,
        (None, _) if are_open => RunLists::open(store, before).await,
        (None, Some(workspaces)) => Ok(RunLists::of_workspaces(&workspaces, before, wanted)),
        (None, None) => Ok(RunLists::of_workspaces(&documents::workspaces(store).await?, before, wanted)),
    }
}
