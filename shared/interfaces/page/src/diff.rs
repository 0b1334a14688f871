//! The diff: a section for each effect, and one for each of the other parts of a plan.

mod lines;
mod resource_group;

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_overview::{DiffSection, Effect, Group, Invocation, Line, Mark, Overview};

use self::lines::{LineValue, Lines};
use self::resource_group::{ResourceGroup, line_count};
use crate::resource_links::{NO_LINKS, ResourceLinks};
use crate::search::SearchForm;

/// A longer diff begins with its large groups folded.
const MAX_UNFOLDED_LINES: usize = 400;
const DRIFT_SECTION: &str = "outside";

/// The diff of one plan.
#[derive(Debug, Template)]
#[template(path = "diff.html")]
pub struct Diff<'a> {
    sections: Vec<Section<'a>>,
    is_long: bool,
    /// Whether it is the only diff of its page.
    has_ids: bool,
    links: &'a ResourceLinks,
}

impl HtmlSafe for Diff<'_> {}

#[derive(Debug)]
struct Section<'a> {
    id: &'static str,
    heading: String,
    content: SectionContent<'a>,
}

#[derive(Debug)]
enum SectionContent<'a> {
    Groups(Vec<&'a Group>),
    Invocations(&'a [Invocation]),
    Lines(&'a [Line]),
    Texts(&'a [String]),
}

impl<'a> Diff<'a> {
    pub fn new(overview: &'a Overview) -> Self {
        let is_long = overview.groups.iter().map(line_count).sum::<usize>() > MAX_UNFOLDED_LINES;
        Self { sections: sections(overview), is_long, has_ids: true, links: &NO_LINKS }
    }

    /// Marks the resources that have findings.
    #[must_use]
    pub fn linked(self, links: &'a ResourceLinks) -> Self {
        Self { links, ..self }
    }

    /// For a page with further diffs.
    #[must_use]
    pub fn among_others(self) -> Self {
        Self { has_ids: false, ..self }
    }

    pub fn search(&self) -> SearchForm<'_> {
        let sections = self.sections.iter().map(|section| (section.id, section.heading.as_str())).collect();
        SearchForm { subject: "addresses and values", sections }
    }

    fn group(&self, section: &Section<'_>, group: &'a Group) -> ResourceGroup<'a> {
        let links = if section.id == DRIFT_SECTION { &NO_LINKS } else { self.links };
        ResourceGroup { group, links, is_in_long_diff: self.is_long }
    }
}

/// What several workspaces change alike, with the tables of the values that differ.
#[derive(Debug, Template)]
#[template(path = "grouped_diff.html")]
pub struct GroupedDiff<'a> {
    section: &'a DiffSection,
    diff: Diff<'a>,
}

impl HtmlSafe for GroupedDiff<'_> {}

impl<'a> GroupedDiff<'a> {
    pub fn new(section: &'a DiffSection) -> Self {
        Self { section, diff: Diff::new(&section.overview).among_others() }
    }

    /// Marks the resources that have findings.
    #[must_use]
    pub fn linked(self, links: &'a ResourceLinks) -> Self {
        Self { diff: self.diff.linked(links), ..self }
    }
}

fn sections(overview: &Overview) -> Vec<Section<'_>> {
    let mut sections = Vec::new();
    let mut add = |id, count: usize, heading: String, content| {
        if count > 0 {
            sections.push(Section { id, heading, content });
        }
    };
    let counted = |count: usize, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
    let count = overview.invocations.len();
    add("run", count, counted(count, "provider action"), SectionContent::Invocations(&overview.invocations));
    for effect in Effect::ALL {
        let groups: Vec<&Group> = overview.groups.iter().filter(|group| group.effect == effect).collect();
        let count = overview.resources(effect).count();
        add(effect.word(), count, format!("{} ({count})", effect.title()), SectionContent::Groups(groups));
    }
    let count = overview.outputs.len();
    add("outputs", count, counted(count, "output"), SectionContent::Lines(&overview.outputs));
    let count = overview.drift.len();
    let drift = SectionContent::Groups(overview.drift.iter().collect());
    add(DRIFT_SECTION, count, format!("{count} changed outside of the configuration"), drift);
    add(
        "redacted",
        overview.redactions.len(),
        overview.redactions_heading(),
        SectionContent::Texts(&overview.redactions),
    );
    let count = overview.deferred.len();
    add("later", count, format!("{count} deferred to a later run"), SectionContent::Texts(&overview.deferred));
    let count = overview.variables.len();
    add("variables", count, counted(count, "variable"), SectionContent::Lines(&overview.variables));
    sections
}
