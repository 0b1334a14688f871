//! The status of all workspaces as a page.

use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use plangate_overview::TopFinding;

use crate::head::{time, value_tag};
use crate::markup::Html;
use crate::{SCRIPT, begin};

/// What the page shows.
#[derive(Debug, Clone)]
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
    /// The gravest finding of a run.
    pub finding: Option<&'a TopFinding>,
    /// The commands for the next step.
    pub next: &'a [String],
}

impl StatusPage<'_> {
    /// The page as an HTML file.
    #[must_use]
    pub fn html(&self) -> String {
        let mut html = Html::new();
        begin(&mut html, &format!("plangate: {}", self.summary));
        html.raw("<header>\n<h1>Status</h1>\n<p class=tally>").text(self.summary);
        html.raw("\n<dl>\n<dt>for<dd>").text(&inert(self.reader)).raw("\n<dt>as of<dd>");
        time(&mut html, self.at);
        html.raw("</dl>\n</header>\n<form role=search hidden>\n");
        html.raw("<input type=search aria-label=Search placeholder=\"Search workspaces, runs and people\" autocomplete=off spellcheck=false>\n");
        html.raw("<fieldset><legend>Show only</legend>");
        let sections = || self.sections.iter().filter(|section| !section.entries.is_empty());
        for section in sections() {
            html.raw("<label><input type=checkbox value=")
                .raw(section.id)
                .raw(">")
                .raw(section.heading)
                .raw("</label>");
        }
        html.raw("</fieldset>\n<button type=button>Unfold all</button>\n<output></output>\n</form>\n<main>\n");
        for section in sections() {
            html.raw("<section id=")
                .raw(section.id)
                .raw(">\n<h2>")
                .raw(section.heading)
                .raw("</h2>\n<dl class=entries>\n");
            for entry in &section.entries {
                html.raw("<div><dt>").text(&inert(entry.name)).raw("</dt> <dd>").text(&inert(entry.text)).raw("</dd>");
                if let Some(fact) = entry.finding.map(TopFinding::to_fact) {
                    html.raw(" ").raw(value_tag(fact.weight)).text(fact.label).raw(": ").prose(&fact.text).raw("</dd>");
                }
                for next in entry.next {
                    html.raw(" <dd><code>").text(&inert(next)).raw("</code></dd>");
                }
                html.raw("</div>\n");
            }
            html.raw("</dl>\n</section>\n");
        }
        html.raw("</main>\n<script>").raw(SCRIPT).raw("</script>\n");
        html.finish()
    }
}
