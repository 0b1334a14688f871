//! Showing a pull request's state on its forge: one comment, and the statuses of the newest commit. Nothing is written that is there
//! already.

use std::collections::BTreeMap;

use plangate_api::{QueueView, RunView};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_comment::{OtherReader, PullRequestComment, Rejection, Section, SectionContent, with_whole_plans};
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::documents::judged_limits;
use plangate_control::ports::objects::Objects;
use plangate_control::ports::store::Store;
use plangate_control::runs::page_links::PageLinks;
use plangate_control::runs::{direct_messages, judgements};
use plangate_control::table::metered::emit;
use plangate_control::table::rows::LockRow;
use plangate_control::waiting::{apply_hours, queue};
use plangate_control::workspaces::upstream_comparisons;
use plangate_git_hosts::{CallError, GitHost, PullRequestFacts, ShownStatus, State, Status, WrittenComment};
use plangate_records::audit::measure::{Measurement, Metric};
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status as RunStatus;
use plangate_redacted_plan::RedactedPlanView;

use crate::approval_places::ApprovalPlaces;
use crate::display::{PullRequestView, Row};
use crate::side::Side;
use crate::slack_cards::SlackCards;

/// The largest change of which the comment has details, in bytes. A comment has room for much less.
const MAX_PLAN_BYTES: u64 = 1_000_000;

/// How many bytes of changes a comment is made of.
const MAX_TOTAL_PLAN_BYTES: u64 = 10_000_000;

/// Finding the recipients of a rejection costs several reads, and those of one pull request are mostly the same.
const MAX_READ_REJECTIONS: usize = 3;

/// After so many statuses that the forge refuses for good, it will refuse the others, too.
const MAX_REFUSED_STATUSES: usize = 3;

/// A run whose plan was ordered later than this has been in the queue.
const MAX_ADMISSION_SECONDS: u32 = 10;

/// What is needed to show something.
#[derive(Clone, Copy)]
pub(crate) struct Publisher<'a> {
    pub(crate) forge: &'a dyn GitHost,
    pub(crate) store: &'a dyn Store,
    pub(crate) objects: &'a dyn Objects,
    /// Makes links to pages, unless this installation has none.
    pub(crate) pages: Option<PageLinks<'a>>,
    pub(crate) console: Option<ConsoleUrls<'a>>,
    /// Whether the console needs AWS credentials, which some people do not have.
    pub(crate) some_lack_credentials: bool,
    /// Whether the installation has a Slack app.
    pub(crate) has_slack: bool,
    /// Whether the cards in Slack have *Review*.
    pub(crate) has_review_links: bool,
    pub(crate) id: &'a PullRequestId,
    pub(crate) now: Timestamp,
}

/// A run with what the comment tells of it.
struct RunDetails {
    view: RunView,
    /// The bytes of its projection.
    change: Option<Vec<u8>>,
}

impl RunDetails {
    fn change(&self) -> Option<RedactedPlanView<'_>> {
        RedactedPlanView::parse(self.change.as_ref()?).ok().map(RedactedPlanView::for_public)
    }
}

impl Publisher<'_> {
    /// Writes the comment, or replaces `existing`. Returns the response and the runs whose whole change it now shows, unless
    /// the forge refuses it for good.
    ///
    /// # Errors
    /// The forge wants to be called later.
    pub(crate) async fn comment(
        &self,
        display: &PullRequestView<'_>,
        places: &ApprovalPlaces,
        cards: &SlackCards,
        existing: Option<u64>,
    ) -> Result<Option<(WrittenComment, Vec<RunId>)>, CallError> {
        let (text, whole) = self.text(display, places, cards).await;
        match self.forge.write_comment(self.id.number, existing, &text).await {
            Ok(written) => Ok(Some((written, whole))),
            Err(CallError::Never { code }) => {
                given_up(&code, "the comment was not written");
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    async fn text(
        &self,
        display: &PullRequestView<'_>,
        places: &ApprovalPlaces,
        cards: &SlackCards,
    ) -> (String, Vec<RunId>) {
        let affected: Vec<_> = display.rows.iter().filter(|row| row.is_affected()).collect();
        let (mut told, mut room) = (Vec::with_capacity(affected.len()), MAX_TOTAL_PLAN_BYTES);
        for row in &affected {
            told.push(match row.run() {
                Some(run) => {
                    let mut details = self.tell(run, &mut room).await;
                    details.view.earlier_applies.clone_from(&row.unfinished);
                    Some(details)
                }
                None => None,
            });
        }
        let rejections = self.rejections(&affected).await;
        let changes: Vec<Option<RedactedPlanView<'_>>> = told.iter().map(|told| told.as_ref()?.change()).collect();
        let notes: Vec<Vec<String>> = affected.iter().map(|row| row.notes()).collect();
        let sections: Vec<Section<'_>> = affected
            .iter()
            .zip(&notes)
            .zip(told.iter().zip(&changes))
            .map(|((row, notes), (told, change))| Section {
                name: row.name,
                folder: row.folder,
                content: match (row.outcome, told) {
                    (Outcome::NotPlanned(why), _) => SectionContent::Failed(why),
                    (_, Some(RunDetails { view, .. })) => SectionContent::Run { view, change: change.as_ref() },
                    (_, None) => SectionContent::NoRun,
                },
                state: row.checklist.state,
                remark: row.remark(),
                notes,
                can_decide: row.can_decide,
                approvers: row.run().and_then(|run| places.of(run).1),
                card: cards.url(row.id),
                approval: row.approval(),
                rejection: rejections.get(row.id),
            })
            .collect();
        with_whole_plans(&PullRequestComment {
            commit: display.commit,
            workspaces: &sections,
            checklist: &display.checklist,
            answers: display.answers,
            shows_last_answer: display.shows_last_answer,
            takes_commands: display.takes_commands,
            notice: display.notice.as_deref(),
            warnings: &display.warnings,
            procedures: &display.procedures,
            other_readers: &Vec::from_iter(display.other_readers.iter().map(|(id, side)| self.other_reader(id, side))),
            console: self.console_url(display).as_deref(),
            help: self.console.map(ConsoleUrls::help).as_deref(),
            some_lack_credentials: self.some_lack_credentials,
            has_review_links: self.has_review_links,
        })
    }

    /// Where people read the reasons of the rejections.
    async fn rejections<'r>(&self, rows: &[&Row<'r>]) -> BTreeMap<&'r WorkspaceId, Rejection> {
        let mut rejections = BTreeMap::new();
        for row in rows {
            let Some(run) = row.rejected else { continue };
            let mut informed = Vec::new();
            if self.has_slack && row.has_direct_messages && rejections.len() < MAX_READ_REJECTIONS {
                informed = direct_messages::reachable(self.store, run, self.now).await.unwrap_or_default();
            }
            let console = self.open_console().map(|urls| urls.run(&run.id));
            rejections.insert(row.id, Rejection { run: run.id.clone(), console, informed });
        }
        rejections
    }

    /// The link leads only to places that check who opens them. The page of a run does not.
    fn other_reader(&self, workspace: &WorkspaceId, side: &Side) -> OtherReader {
        let in_console = |urls: ConsoleUrls<'_>| match &side.entry.run {
            Some(run) => urls.run(run),
            None => urls.workspace(workspace),
        };
        let in_slack = side.spec.slack.as_ref().map(|slack| format!("https://slack.com/archives/{}", slack.channel));
        let repository = side.spec.pull_requests.as_ref().map(|rules| format!("https://{}", rules.repository));
        let url = self.open_console().map(in_console).or(in_slack).or(self.console.map(in_console)).or(repository);
        OtherReader { name: side.spec.name.clone(), url }
    }

    /// Reads what the comment tells of a run. It is useful without what cannot be read. `room` is what is left for changes.
    async fn tell(&self, run: &Run, room: &mut u64) -> RunDetails {
        let mut view = RunView::from(run.clone());
        view.limits = judged_limits(self.store, run).await;
        view.judgement = judgements::find(self.objects, run).await;
        view.page = self.page(run).await;
        view.console = self.open_console().map(|urls| urls.run(&run.id));
        if run.status == RunStatus::AwaitingApproval {
            view.apply_hours = apply_hours::view(self.store, &run.workspace, self.now).await.ok().flatten();
            view.queue = self.queue(run).await;
            view.upstream = upstream_comparisons::find(self.store, run).await.unwrap_or_default();
        }
        RunDetails { view, change: self.change(run, room).await }
    }

    async fn queue(&self, run: &Run) -> Option<QueueView> {
        let lock = LockRow::load(self.store, &run.workspace).await.ok()?;
        let (length, _) = queue::count(self.store, &lock.lock, None).await.ok()?;
        Some(QueueView { length, ..QueueView::default() })
    }

    /// The console, if everybody can sign in. Otherwise it gets one link, which says what it needs.
    fn open_console(&self) -> Option<ConsoleUrls<'_>> {
        if self.some_lack_credentials { None } else { self.console }
    }

    /// The console has no page for a pull request without a run.
    fn console_url(&self, display: &PullRequestView<'_>) -> Option<String> {
        let has_run = display.rows.iter().any(|row| row.run().is_some());
        if has_run { self.console.map(|urls| urls.pull_request(self.id)) } else { None }
    }

    /// The link to the page of a run.
    async fn page(&self, run: &Run) -> Option<String> {
        self.pages.as_ref()?.of(run, self.now).await.unwrap_or_else(|error| {
            tracing::warn!(run = %run.id, %error, "the pull request has no link to the page");
            None
        })
    }

    /// The bytes of the run's projection, if there is room for them.
    async fn change(&self, run: &Run, room: &mut u64) -> Option<Vec<u8>> {
        let stored = &run.projection.as_ref()?.object;
        if stored.bytes > MAX_PLAN_BYTES.min(*room) {
            return None;
        }
        let object = self.objects.get(&stored.key, stored.version_id.as_deref(), MAX_PLAN_BYTES).await;
        let object =
            object.inspect_err(|error| tracing::warn!(run = %run.id, %error, "the change cannot be read")).ok()??;
        *room -= stored.bytes;
        (Digest::of(&object.bytes) == stored.digest).then_some(object.bytes)
    }

    /// Sets the statuses that differ from what the forge shows.
    ///
    /// # Errors
    /// The forge wants to be called later.
    pub(crate) async fn statuses(
        &self,
        facts: &PullRequestFacts,
        display: &PullRequestView<'_>,
    ) -> Result<(), CallError> {
        let shown = self.forge.statuses(facts).await?;
        let mut refused = 0;
        for wanted in display.statuses() {
            let present = shown.iter().find(|shown| shown.name == wanted.status.name);
            // What is in progress can have any text, but a wait in the queue can be long. The one status for all keeps its heading.
            let is_running = |present: &ShownStatus| {
                let is_news = match wanted.run {
                    Some(run) => has_long_wait(run),
                    None => wanted.heading.as_ref().is_some_and(|heading| !present.summary.starts_with(heading)),
                };
                [present.state, wanted.status.state] == [State::Running; 2] && !is_news
            };
            if present.map_or(wanted.is_optional, |present| present.shows(&wanted.status) || is_running(present)) {
                continue;
            }
            let page = match (wanted.run, self.open_console()) {
                (Some(run), Some(urls)) => Some(urls.run(&run.id)),
                (Some(run), None) => self.page(run).await,
                (None, Some(_)) => self.console_url(display),
                (None, None) => None,
            };
            match self.forge.set_status(facts, &Status { page, ..wanted.status }, present).await {
                Ok(()) => {}
                Err(CallError::Never { code }) => {
                    given_up(&code, "a status was not set");
                    refused += 1;
                    if refused == MAX_REFUSED_STATUSES {
                        break;
                    }
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

/// Whether a run waits for the lock or for upstream workspaces, or has done so.
fn has_long_wait(run: &Run) -> bool {
    let was_queued = run.plan_ordered_at.is_some_and(|at| run.proposed_at.seconds_until(at) > MAX_ADMISSION_SECONDS);
    run.status == RunStatus::Queued || was_queued || !run.after.is_empty()
}

/// Replaces a status whose button was pressed. GitHub's message about the next press would otherwise be the same, and count as a repetition.
pub(crate) async fn renew(forge: &dyn GitHost, facts: &PullRequestFacts, name: &str) -> Result<(), CallError> {
    let Some(ShownStatus { name, state, summary, .. }) =
        forge.statuses(facts).await?.into_iter().find(|one| one.name == name)
    else {
        return Ok(());
    };
    let summary = if state == State::Running { summary } else { "Processing the command".to_owned() };
    forge.set_status(facts, &Status { name, state, summary, page: None, has_actions: true }, None).await
}

/// Records that the forge refuses something for good. It is tried again when there is something new to show.
fn given_up(code: &str, what: &'static str) {
    tracing::error!(code, what, "the forge refuses a call");
    emit(&Measurement::of(Metric::NotificationsFailed, 1.0));
}
