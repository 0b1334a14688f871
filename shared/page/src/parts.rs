//! Parts of the page of a change, for the pages of the console.

use std::fmt;

use plangate_overview::{DiffSection, Fact, Finding, Overview};

use crate::markup::Html;
use crate::{change, head};

/// HTML in which all text is escaped.
#[derive(Debug, Clone)]
pub struct Markup(String);

impl Markup {
    fn of(write: impl FnOnce(&mut Html)) -> Self {
        let mut html = Html::new();
        write(&mut html);
        Self(html.finish())
    }
}

impl fmt::Display for Markup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// Facts as a list.
#[must_use]
pub fn facts(facts: &[Fact]) -> Markup {
    Markup::of(|html| {
        head::write_facts(html.raw("<dl>\n"), facts);
        html.raw("</dl>\n");
    })
}

/// A change.
#[must_use]
pub fn change(overview: &Overview) -> Markup {
    Markup::of(|html| {
        change::write_controls(html, overview);
        change::write_sections(html.raw("<div"), overview, true);
        html.raw("</div>\n");
    })
}

/// A sentence with names in backticks.
#[must_use]
pub fn prose(text: &str) -> Markup {
    Markup::of(|html| _ = html.prose(text))
}

/// What several workspaces change alike, with the tables of the values that differ.
#[must_use]
pub fn diff_section(section: &DiffSection) -> Markup {
    Markup::of(|html| write_diff_section(html, section))
}

/// Findings with the settings behind them.
#[must_use]
pub fn settings(findings: &[Finding]) -> Markup {
    Markup::of(|html| head::write_settings(html, findings))
}

pub(crate) fn write_diff_section(html: &mut Html, section: &DiffSection) {
    html.raw("<h2>").text(&section.title).raw("</h2>\n");
    if !section.workspaces.is_empty() {
        html.raw("<p class=soft>in ").text(&section.workspaces).raw("</p>\n");
    }
    for note in &section.overview.notes {
        html.raw("<p class=notice>").text(note).raw("</p>\n");
    }

    change::write_sections(html.raw("<div"), &section.overview, false);
    for table in &section.tables {
        html.raw("<section><h2><code>").text(&table.place).raw("</code></h2>\n<dl>");
        for row in &table.rows {
            html.raw("<dt>").text(&row.workspaces).raw("<dd>").text(&row.value);
        }
        html.raw("</dl></section>\n");
    }
    html.raw("</div>\n");
}
