//! The controls that search, filter and unfold a page.

use askama::Template;
use askama::filters::HtmlSafe;

/// The form. It acts on the sections in the element after it.
#[derive(Debug, Template)]
#[template(path = "search.html")]
pub struct SearchForm<'a> {
    pub(crate) subject: &'static str,
    /// The id and the heading of each section.
    pub(crate) sections: Vec<(&'static str, &'a str)>,
}

impl HtmlSafe for SearchForm<'_> {}
