//! Pages for auditors: facts from audit events, with or without a change.

use askama::Template;
use plangate_base::display::inert;
use plangate_overview::{Overview, Severity};

use crate::diff::Diff;
use crate::inline::Prose;

/// Texts with their labels. A label that repeats the one before it is left out.
pub type Facts = Vec<(String, String)>;

/// Facts under a heading.
#[derive(Debug, Clone, Default)]
pub struct Section {
    /// The heading.
    pub heading: String,
    /// The file to which the heading leads.
    pub link: Option<String>,
    /// The findings, which come first.
    pub findings: Vec<FindingRow>,
    /// The facts.
    pub facts: Facts,
}

/// A finding that a person was shown.
#[derive(Debug, Clone)]
pub struct FindingRow {
    /// The severity.
    pub severity: Severity,
    /// What happens, with names in backticks.
    pub headline: String,
    /// Its codes and addresses.
    pub detail: String,
}

/// Sections of one kind.
#[derive(Debug, Clone)]
pub struct Group {
    /// The heading.
    pub heading: String,
    /// The sections. They need no heading of their own.
    pub sections: Vec<Section>,
}

/// A page of evidence.
#[derive(Debug, Clone, Default, Template)]
#[template(path = "evidence.html")]
pub struct Evidence {
    /// The beginning of the page.
    pub head: Section,
    /// What a reader must not miss.
    pub notices: Vec<String>,
    /// What precedes the change.
    pub groups: Vec<Group>,
    /// The change.
    pub overview: Option<Overview>,
    /// What follows the change.
    pub sections: Vec<Section>,
}

impl Evidence {
    /// The page as an HTML file.
    pub fn html(&self) -> String {
        self.to_string()
    }

    fn all_notices(&self) -> impl Iterator<Item = String> {
        self.notices.iter().chain(self.overview.iter().flat_map(|overview| &overview.notes)).map(|text| inert(text))
    }
}

impl Section {
    /// Creates a section without a link or findings.
    pub fn new(heading: impl Into<String>, facts: Facts) -> Self {
        Self { heading: heading.into(), facts, ..Self::default() }
    }

    fn rows(&self) -> impl Iterator<Item = (Option<String>, String)> {
        let mut last = None;
        self.facts
            .iter()
            .map(move |(label, text)| ((last.replace(label) != Some(label)).then(|| inert(label)), inert(text)))
    }
}
