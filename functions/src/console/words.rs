//! Small parts that several pages show: links, titles and names.

use plangate_base::display::{inert, truncate};
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_control::console_urls::ConsoleUrls;
use plangate_http::address::encoded;
use plangate_records::run::{Actor, Run, Surface};

/// A heading must leave room for critical findings on a phone's first screen. A longer title is among the facts of its page too.
const MAX_TITLE_CHARS: usize = 100;

/// A link to a page of the console.
pub(super) struct Link {
    pub(super) path: String,
    pub(super) text: String,
}

impl Link {
    pub(super) fn pull_request(id: &PullRequestId) -> Self {
        Self { path: ConsoleUrls::RELATIVE.pull_request(id), text: format!("#{}", id.number) }
    }

    /// Names the run too. Otherwise the page could not find an old run that the pull request has not recorded.
    pub(super) fn pull_request_of(run: &Run) -> Option<Self> {
        Some(Self::pull_request_with(&run.listed_pull_request()?, &run.id))
    }

    pub(super) fn pull_request_with(id: &PullRequestId, run: &RunId) -> Self {
        let link = Self::pull_request(id);
        Self { path: format!("{}&run={run}", link.path), ..link }
    }

    pub(super) fn resource(workspace: &str, address: &str) -> Self {
        Self { path: format!("/resource?workspace={workspace}&address={}", encoded(address)), text: inert(address) }
    }

    pub(super) fn policy(id: &str) -> Self {
        Self { path: format!("/policies/{}", encoded(id)), text: inert(id) }
    }

    pub(super) fn workspace(id: &str, name: &str) -> Self {
        Self { path: format!("/workspaces/{}", encoded(id)), text: inert(name) }
    }
}

/// What a run is for, in one line.
pub(super) fn title(run: &Run) -> String {
    truncate(&inert(run.title().unwrap_or("Run without a message")), MAX_TITLE_CHARS)
}

/// Where a decision was made.
pub(super) const fn place(surface: Surface) -> &'static str {
    match surface {
        Surface::Api => "with the CLI or the API",
        Surface::Slack => "in Slack",
        Surface::PullRequest => "in the pull request",
        Surface::Console => "in the console",
        Surface::Automatic => "through the automated reviewer",
    }
}

/// The person, or `plangate` for its own functions.
pub(super) fn name(actor: &Actor) -> &str {
    actor.person().map_or("plangate", |person| person.as_str())
}
