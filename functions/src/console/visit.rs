//! What a request to the console works with.

use std::sync::OnceLock;

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::access::Caller;
use plangate_control::console_urls::ConsoleUrls;
use plangate_control::refused_callers::RefusedRequest;
use plangate_control::sessions::Session;
use plangate_control::slack_links::LinkKind;
use plangate_control::slack_links::reviews::ShownPlan;
use plangate_overview::RunSummary;
use plangate_records::run::lifecycle::Status;

use super::answers::{Answer, Page, ShownByLink};
use super::provider::Provider;
use super::request::Fields;
use crate::api::context::RequestContext;
use crate::events::api_gateway::HttpRequest;
use crate::secret::Secret;

/// The parameters `ConsoleDecisions`, `ConsoleActions`, `ConsoleErrors` and `ConsoleLogs`.
#[derive(Clone, Copy)]
pub(super) struct Enabled {
    pub(super) decisions: bool,
    pub(super) actions: bool,
    pub(super) errors: bool,
    pub(super) logs: bool,
}

/// The console of an installation.
pub(super) struct Console<'a> {
    /// What the code of the API needs.
    pub(super) api: RequestContext<'a>,
    pub(super) enabled: Enabled,
    /// The team's OpenID Connect provider, if there is one.
    pub(super) provider: Option<&'a dyn Provider>,
}

impl Console<'_> {
    /// Records an unauthorized request, as the API does.
    pub(super) async fn record_refusal(&self, identity: &str, request: &HttpRequest) {
        let asked = format!("{}:{}", request.method(), request.path().join("/"));
        let reason = ErrorCode::NotPermitted.code();
        let refused = RefusedRequest { function: "console", identity: Some(identity), asked: &asked, reason };
        self.api.refused_callers.record(self.api.store, &refused, self.api.now).await;
    }
}

/// How a person has got in.
#[derive(Clone, Copy)]
pub(super) enum Entry<'a> {
    SignedIn(&'a Session),
    /// With a link from Slack's Review button, which shows only `runs`.
    ReviewLink {
        link: &'a Secret,
        runs: &'a [RunId],
    },
    /// With a link from See why, which shows only why its runs have failed.
    FailureLink {
        link: &'a Secret,
    },
}

/// A request of a person who has signed in, or opened a review link.
pub(super) struct Visit<'a> {
    pub(super) api: &'a RequestContext<'a>,
    pub(super) enabled: Enabled,
    /// The person, with the rights of this moment.
    pub(super) caller: &'a Caller,
    /// The secret of the session.
    pub(super) session: &'a Secret,
    pub(super) entry: Entry<'a>,
    pub(super) query: Fields,
    /// Whether the person has an IAM role, once a page has asked.
    pub(super) has_cli: OnceLock<bool>,
}

impl Visit<'_> {
    pub(super) fn takes_decisions(&self) -> bool {
        self.enabled.decisions
    }

    pub(super) fn takes_actions(&self) -> bool {
        self.enabled.actions
    }

    pub(super) const fn is_review(&self) -> bool {
        matches!(self.entry, Entry::ReviewLink { .. })
    }

    /// Whether it is a review of several runs, which have a page together.
    pub(super) const fn reviews_several(&self) -> bool {
        matches!(self.entry, Entry::ReviewLink { runs: [_, _, ..], .. })
    }

    /// The path of the page with all that awaits the person.
    pub(super) fn home_path(&self) -> String {
        match self.entry {
            Entry::SignedIn(_) => "/".to_owned(),
            Entry::ReviewLink { link, .. } => ConsoleUrls::RELATIVE.link(LinkKind::Review, &link.reveal()),
            Entry::FailureLink { link } => ConsoleUrls::RELATIVE.link(LinkKind::Failure, &link.reveal()),
        }
    }

    pub(super) fn run_path(&self, run: &RunId) -> String {
        match self.entry {
            Entry::SignedIn(_) => ConsoleUrls::RELATIVE.run(run),
            Entry::ReviewLink { .. } | Entry::FailureLink { .. } => format!("{}&run={run}", self.home_path()),
        }
    }

    /// Adds to a page what a review link shows with it: the `plans`, each with the digest of its redacted plan if that is on the page.
    pub(super) fn note_shown<'s>(
        &self,
        page: &mut Page,
        plans: impl IntoIterator<Item = (&'s RunSummary<'s>, Option<Digest>)>,
    ) {
        let Entry::ReviewLink { link, .. } = self.entry else { return };
        let waiting = plans.into_iter().filter(|(summary, _)| summary.run.status == Status::AwaitingApproval);
        let plans = waiting
            .filter_map(|(summary, projection)| Some((summary.run.id.clone(), ShownPlan::new(summary, projection?))));
        page.shown = Some(ShownByLink { link: link.digest(), plans: plans.collect() });
        // A page that reloads itself would count as read.
        page.is_live = false;
    }

    /// Sends the browser to a page of the console.
    pub(super) fn redirect(&self, path: &str) -> Answer {
        Answer::Redirect { address: format!("{}{path}", self.api.console), cookies: Vec::new() }
    }
}
