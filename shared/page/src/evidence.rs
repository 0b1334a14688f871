//! Pages for auditors: facts from audit events, with or without a change.

use askama::Template;
use plangate_base::display::inert;
use plangate_overview::Overview;

use crate::diff::Diff;

/// Texts with their labels. A label that repeats the one before it is left out.
pub type Facts = Vec<(String, String)>;

/// Facts under a heading.
#[derive(Debug, Clone, Default)]
pub struct Section {
    /// The heading.
    pub heading: String,
    /// The file to which the heading leads.
    pub link: Option<String>,
    /// The facts.
    pub facts: Facts,
}

/// A page of evidence.
#[derive(Debug, Clone, Default, Template)]
#[template(path = "evidence.html")]
pub struct Evidence {
    /// The beginning of the page.
    pub head: Section,
    /// What a reader must not miss.
    pub notices: Vec<String>,
    /// The change.
    pub overview: Option<Overview>,
    /// What follows the change.
    pub sections: Vec<Section>,
}

impl Evidence {
    /// The page as an HTML file.
    #[must_use]
    pub fn html(&self) -> String {
        self.to_string()
    }

    fn all_notices(&self) -> impl Iterator<Item = String> {
        self.notices.iter().chain(self.overview.iter().flat_map(|overview| &overview.notes)).map(|text| inert(text))
    }
}

impl Section {
    fn rows(&self) -> impl Iterator<Item = (Option<String>, String)> {
        let mut last = None;
        self.facts
            .iter()
            .map(move |(label, text)| ((last.replace(label) != Some(label)).then(|| inert(label)), inert(text)))
    }
}
