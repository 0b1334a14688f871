//! Pages for auditors: facts from audit events, with or without a change.

use plangate_base::display::inert;
use plangate_overview::Overview;

use crate::markup::Html;
use crate::{SCRIPT, begin, change};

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
#[derive(Debug, Clone, Default)]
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
        let mut html = Html::new();
        begin(&mut html, &inert(&self.head.heading));
        heading(html.raw("<header>\n<h1>"), &self.head).raw("</h1>\n");
        for notice in self.notices.iter().chain(self.overview.iter().flat_map(|overview| &overview.notes)) {
            html.raw("<p class=notice>").text(&inert(notice)).raw("\n");
        }
        facts(&mut html, &self.head.facts).raw("</header>\n");
        if let Some(overview) = &self.overview {
            change::write(&mut html, overview);
        }
        for section in &self.sections {
            heading(html.raw("<section>\n<h2>"), section).raw("</h2>\n");
            facts(&mut html, &section.facts).raw("</section>\n");
        }
        if self.overview.is_some() {
            html.raw("<script>").raw(SCRIPT).raw("</script>\n");
        }
        html.finish()
    }
}

fn heading<'h>(html: &'h mut Html, section: &Section) -> &'h mut Html {
    match &section.link {
        Some(link) => html.raw("<a").attribute("href", link).raw(">").text(&inert(&section.heading)).raw("</a>"),
        None => html.text(&inert(&section.heading)),
    }
}

fn facts<'h>(html: &'h mut Html, facts: &Facts) -> &'h mut Html {
    html.raw("<dl>");
    let mut last = None;
    for (label, text) in facts {
        if last.replace(label) != Some(label) {
            html.raw("<dt>").text(&inert(label)).raw("</dt>");
        }
        html.raw("<dd>").text(&inert(text)).raw("</dd>\n");
    }
    html.raw("</dl>\n")
}
