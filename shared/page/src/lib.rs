//! A change, or the status of all workspaces, as one HTML file, for browsers.
//!
//! The file needs nothing from elsewhere, and its content security policy permits nothing else. Its script only folds, filters
//! and searches, so everything can be read without it. Text of a plan is escaped by the only function that writes text
//! ([`markup`]).

mod change;
pub mod csv;
pub mod evidence;
mod head;
mod lines;
mod markup;
pub mod parts;
mod review;
mod status;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use plangate_overview::{Overview, RunSummary, Tense};

use markup::Html;
pub use review::review_page;
pub use status::{StatusEntry, StatusPage, StatusSection};

/// The style of all pages.
pub const STYLE: &str = include_str!("page.css");
/// Their script.
pub const SCRIPT: &str = include_str!("page.js");

/// What a page shows.
#[derive(Debug, Clone, Copy)]
pub struct Page<'a> {
    /// The heading: the name of the workspace or of the plan's file.
    pub heading: &'a str,
    /// The run, if the plan belongs to one.
    pub run: Option<RunPart<'a>>,
    /// The change.
    pub overview: &'a Overview,
    /// The digest of the projection.
    pub projection: Digest,
}

/// What a page shows of a run.
#[derive(Debug, Clone, Copy)]
pub struct RunPart<'a> {
    /// The summary.
    pub summary: &'a RunSummary<'a>,
    /// The time at which the page is written.
    pub at: Timestamp,
}

impl Page<'_> {
    /// The page as an HTML file.
    #[must_use]
    pub fn html(&self) -> String {
        let mut html = Html::new();
        begin(&mut html, &format!("{}: {}", inert(self.heading), self.tally()));
        head::write(&mut html, self);
        change::write(&mut html, self.overview);
        head::write_end(&mut html, self);
        html.raw("<script>").raw(SCRIPT).raw("</script>\n");
        html.finish()
    }

    /// What happens to how many resources.
    fn tally(&self) -> String {
        let tense = self.run.map_or(Tense::Planned, |part| Tense::of(part.summary.run));
        let tally = self.overview.tally(tense);
        if tally.is_empty() { self.overview.summary.clone() } else { tally }
    }
}

/// A page with a heading and one sentence, in place of a change.
#[must_use]
pub fn notice(heading: &str, text: &str) -> String {
    let mut html = Html::new();
    begin(&mut html, heading);
    html.raw("<header>\n<h1>").text(heading).raw("</h1>\n<p>").text(text).raw("\n</header>\n");
    html.finish()
}

/// Writes everything before the visible part.
fn begin(html: &mut Html, title: &str) {
    html.raw("<!doctype html>\n<html lang=en>\n<meta charset=utf-8>\n<meta http-equiv=Content-Security-Policy");
    html.attribute("content", &content_security_policy());
    html.raw(">\n<meta name=viewport content=\"width=device-width,initial-scale=1\">\n");
    html.raw("<meta name=robots content=noindex>\n<meta name=referrer content=no-referrer>\n<title>");
    html.text(title).raw("</title>\n<style>").raw(STYLE).raw("</style>\n");
}

/// The content security policy of the page, which permits its style and its script. A server can send it as a header, too.
#[must_use]
pub fn content_security_policy() -> String {
    format!(
        "default-src 'none'; style-src {}; script-src {}; base-uri 'none'; form-action 'none'",
        hash_source(STYLE),
        hash_source(SCRIPT)
    )
}

/// The source in a content security policy that permits exactly this style or script.
#[must_use]
pub fn hash_source(text: &str) -> String {
    format!("'sha256-{}'", STANDARD.encode(Digest::of(text.as_bytes()).raw()))
}

#[cfg(test)]
mod tests;
