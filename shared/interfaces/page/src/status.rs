//! The status of all workspaces as a page.

use askama::Template;
use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use plangate_overview::TopFinding;

use crate::inline::{FindingLine, Time};
use crate::search::SearchForm;

/// What the page shows.
#[derive(Debug, Clone, Template)]
#[template(path = "status.html")]
pub struct StatusPage<'a> {
    /// The most important numbers, in one line.
    pub summary: &'a str,
    /// The reader. The page has what this person may read.
    pub reader: &'a str,
    /// The time at which the page is written.
    pub at: Timestamp,
    /// The lists. Empty ones are left out.
    pub sections: Vec<StatusSection<'a>>,
}

/// A list with a heading.
#[derive(Debug, Clone)]
pub struct StatusSection<'a> {
    /// A name in small letters, for the filter and the style.
    pub id: &'static str,
    /// The heading.
    pub heading: &'static str,
    /// The entries.
    pub entries: Vec<StatusEntry<'a>>,
}

/// A run, a problem or a workspace.
#[derive(Debug, Clone, Copy)]
pub struct StatusEntry<'a> {
    /// The name of the workspace.
    pub name: &'a str,
    /// What there is to know.
    pub text: &'a str,
    /// The further problems of an incident.
    pub details: &'a [String],
    /// The gravest finding of a run.
    pub finding: Option<&'a TopFinding>,
    /// The commands for the next step.
    pub next: &'a [String],
}

impl StatusPage<'_> {
    /// The page as an HTML file.
    pub fn html(&self) -> String {
        self.to_string()
    }

    fn shown(&self) -> impl Iterator<Item = &StatusSection<'_>> {
        self.sections.iter().filter(|section| !section.entries.is_empty())
    }

    fn search(&self) -> SearchForm<'_> {
        let sections = self.shown().map(|section| (section.id, section.heading)).collect();
        SearchForm { subject: "workspaces, runs and people", sections }
    }
}
