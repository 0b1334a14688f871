//! The small parts that every page uses: sentences, statuses, severities and times.

use std::fmt;

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::{age, capital, inert, moment_utc};
use plangate_base::time::Timestamp;
use plangate_overview::{Fact, FactKind, Severity, TopFinding, Weight};
use plangate_records::run::Run;
use plangate_records::run::wording::State;

/// A sentence whose names in backticks are set as code.
#[derive(Debug, Template)]
#[template(
    ext = "html",
    source = "{% for piece in text.split('`') %}{% if loop.index0 % 2 == 0 %}{{ piece }}{% else %}<code>{{ piece }}</code>{% endif %}{% endfor %}"
)]
pub struct Prose {
    text: String,
}

impl HtmlSafe for Prose {}

impl Prose {
    pub fn new(text: &str) -> Self {
        Self { text: text.to_owned() }
    }
}

/// A few words on the color of their state.
#[derive(Debug, Template)]
#[template(ext = "html", source = r#"<span class="{{ self.class() }}">{{ text }}</span>"#)]
pub struct Badge {
    state: State,
    text: String,
}

impl HtmlSafe for Badge {}

impl Badge {
    pub fn new(state: State, text: impl fmt::Display) -> Self {
        Self { state, text: inert(&text.to_string()) }
    }

    pub fn from_run(run: &Run) -> Self {
        if run.forbidden_by().is_some() {
            return Self::new(State::Failed, "forbidden by policy");
        }
        Self::new(run.state(), run.qualified(&run.status_in_words()).replace('`', ""))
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

/// A label on the color of a severity.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Template)]
#[template(ext = "html", source = r#"<span class="severity {{+ severity }}">{{ self.text() }}</span>"#)]
pub(crate) struct Pill {
    severity: Severity,
    label: &'static str,
}

impl HtmlSafe for Pill {}

impl Pill {
    pub(crate) const fn from_fact(fact: &Fact) -> Self {
        let severity = match (fact.kind, fact.weight) {
            (FactKind::Finding(severity), _) => severity,
            (FactKind::Unchecked, _) | (_, Weight::Plain) => Severity::Low,
            (_, Weight::Danger) => Severity::High,
            (_, Weight::Notice) => Severity::Medium,
        };
        Self { severity, label: fact.label }
    }

    pub(crate) fn graver(self, other: Self) -> Self {
        std::cmp::min_by_key(self, other, |pill| (pill.severity.sort_key(), pill.label))
    }

    fn text(&self) -> String {
        capital(&self.label.to_lowercase())
    }
}

/// The most severe finding of a run, in a list.
#[derive(Debug, Template)]
#[template(ext = "html", source = "{{ pill +}} {{+ text }}")]
pub struct FindingLine {
    pill: Pill,
    text: Prose,
}

impl HtmlSafe for FindingLine {}

impl FindingLine {
    pub fn new(top: &TopFinding) -> Self {
        let fact = top.to_fact();
        Self { pill: Pill::from_fact(&fact), text: Prose { text: fact.text } }
    }
}

/// A time.
#[derive(Debug, Template)]
#[template(
    ext = "html",
    source = r#"<time datetime="{{ at }}"{% if is_final +%} class=exact title="{{ self::moment_utc(*at) }}"{% endif %}>{{ text }}</time>"#
)]
pub struct Time {
    pub at: Timestamp,
    text: String,
    /// Whether the script leaves the text as it is.
    is_final: bool,
}

impl HtmlSafe for Time {}

impl Time {
    /// Shows the distance from `now`.
    pub fn from_now(at: Timestamp, now: Timestamp) -> Self {
        let text = if at > now {
            format!("in {}", age(now.seconds_until(at)))
        } else {
            format!("{} ago", age(at.seconds_until(now)))
        };
        Self { at, text, is_final: true }
    }

    pub fn utc(at: Timestamp) -> Self {
        Self { at, text: moment_utc(at), is_final: true }
    }

    /// Shows the reader's time zone, or UTC without the script.
    pub fn local(at: Timestamp) -> Self {
        Self { at, text: at.to_string().replace('T', " ").replace('Z', " UTC"), is_final: false }
    }
}
