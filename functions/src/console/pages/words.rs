//! Small parts that several pages show: states, times and links.

use std::fmt;

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::{age, inert, moment_utc};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_http::address::encoded;
use plangate_records::run::wording::State;
use plangate_records::run::{Actor, Run, Surface};

use crate::browser::pull_request_path;

/// A few words on the colour of their state.
#[derive(Template)]
#[template(ext = "html", source = r#"<span class="{{ self.class() }}">{{ text }}</span>"#)]
pub(super) struct Badge {
    state: State,
    text: String,
}

impl HtmlSafe for Badge {}

impl Badge {
    pub(super) fn new(state: State, text: impl fmt::Display) -> Self {
        Self { state, text: inert(&text.to_string()) }
    }

    pub(super) fn of(run: &Run) -> Self {
        Self::new(run.status.state(), run.qualified(&run.status_in_words()).replace('`', ""))
    }

    const fn class(&self) -> &'static str {
        match self.state {
            State::Failed => "ended",
            State::Waiting => "waits",
            State::Running => "status",
            State::Passed => "passed",
        }
    }
}

/// A time as its distance from now, or in UTC.
#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<time class="exact" datetime="{{ at }}" title="{{ self::moment_utc(*at) }}">{{ text }}</time>"#
)]
pub(super) struct Time {
    pub(super) at: Timestamp,
    text: String,
}

impl HtmlSafe for Time {}

impl Time {
    pub(super) fn from_now(at: Timestamp, now: Timestamp) -> Self {
        let text = if at > now {
            format!("in {}", age(now.seconds_until(at)))
        } else {
            format!("{} ago", age(at.seconds_until(now)))
        };
        Self { at, text }
    }

    pub(super) fn utc(at: Timestamp) -> Self {
        Self { at, text: moment_utc(at) }
    }
}

/// A link to a page of the console.
pub(super) struct Link {
    pub(super) path: String,
    pub(super) text: String,
}

impl Link {
    pub(super) fn pull_request(id: &PullRequestId) -> Self {
        Self { path: pull_request_path(id), text: format!("#{}", id.number) }
    }

    pub(super) fn workspace(id: &str, name: &str) -> Self {
        Self { path: format!("/workspaces/{}", encoded(id)), text: inert(name) }
    }
}

/// What a run is for, in one line.
pub(super) fn title(run: &Run) -> String {
    if let Some(message) = run.urgent().or_else(|| run.purpose.as_ref()?.message.as_ref()) {
        return inert(message.subject());
    }
    let words = match run {
        _ if run.looks_for_drift() => "Check for drift",
        _ if run.unlocks() => "Unlock the state",
        _ if run.options.destroy => "Destroy everything",
        _ if run.is_rollback() => "Roll back",
        _ if run.undoes_drift() => "Undo drift",
        _ => "Run without a message",
    };
    words.to_owned()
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
