//! The answers of the console: a page in its frame, a file, or a redirect.

use std::sync::LazyLock;

use askama::Template;
use plangate_base::digest::Digest;
use plangate_base::display::{capital, inert};
use plangate_base::ids::{Person, RunId};
use plangate_control::Error;
use plangate_control::access::Caller;
use plangate_control::slack_links::reviews::ShownPlan;
use plangate_page::hash_source;
use plangate_records::settings::grant::Action;

use crate::browser::BrowserAnswer;

static STYLE: LazyLock<String> = LazyLock::new(|| [plangate_page::STYLE, include_str!("console.css")].concat());
static SCRIPT: LazyLock<String> = LazyLock::new(|| [plangate_page::SCRIPT, include_str!("console.js")].concat());
static POLICY: LazyLock<String> = LazyLock::new(|| {
    format!(
        "default-src 'none'; style-src {}; script-src {}; img-src data:; connect-src 'self'; form-action 'self'; base-uri 'none'; \
         frame-ancestors 'none'",
        hash_source(&STYLE),
        hash_source(&SCRIPT)
    )
});

/// The parts of the console, each with its path and its name in the navigation.
const AREAS: [(Area, &str, &str); 4] = [
    (Area::Waiting, "/", "Inbox"),
    (Area::Runs, "/runs", "Runs"),
    (Area::Workspaces, "/workspaces", "Workspaces"),
    (Area::Decisions, "/decisions", "Decisions"),
];

/// The part of the console that a page belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Area {
    Waiting,
    Runs,
    Workspaces,
    Decisions,
    Administration,
    None,
}

/// What a route answers.
pub(super) enum Answer {
    Page(Page),
    Csv {
        name: &'static str,
        text: String,
    },
    /// The browser goes on to this address, with these cookies.
    Redirect {
        address: String,
        cookies: Vec<String>,
    },
}

/// A page without its frame.
pub(super) struct Page {
    pub(super) status: u16,
    title: String,
    area: Area,
    /// The output of a template.
    content: String,
    /// Whether the page changes without a person, and so refreshes itself.
    pub(super) is_live: bool,
    pub(super) cookies: Vec<String>,
    pub(super) shown: Option<ShownByLink>,
}

/// The plans on a page behind a review link. They are recorded once it is certain that the page can be sent.
pub(super) struct ShownByLink {
    pub(super) link: Digest,
    pub(super) plans: Vec<(RunId, ShownPlan)>,
}

#[derive(Template)]
#[template(path = "frame.html")]
struct Frame<'a> {
    page: &'a Page,
    person: Option<&'a Person>,
    is_administrator: bool,
    style: &'a str,
    script: &'a str,
}

#[derive(Template)]
#[template(path = "notice.html")]
struct Notice<'a> {
    heading: &'a str,
    text: String,
    links_inbox: bool,
}

fn rendered(template: &impl Template) -> Result<String, Error> {
    template.render().map_err(|error| Error::RecordInvalid { what: "a page", error: error.to_string() })
}

impl Page {
    pub(super) fn of(title: &str, area: Area, content: &impl Template) -> Result<Self, Error> {
        Ok(Self {
            status: 200,
            title: inert(title),
            area,
            content: rendered(content)?,
            is_live: false,
            cookies: Vec::new(),
            shown: None,
        })
    }

    fn is_in(&self, area: Area) -> bool {
        self.area == area
    }

    /// A heading and one sentence.
    pub(super) fn notice(status: u16, heading: &str, text: &str) -> Self {
        Self::notice_with_link(status, heading, text, true)
    }

    pub(super) fn notice_with_link(status: u16, heading: &str, text: &str, links_inbox: bool) -> Self {
        let content = rendered(&Notice { heading, text: sentence(text), links_inbox }).unwrap_or_default();
        Self {
            status,
            title: heading.to_owned(),
            area: Area::None,
            content,
            is_live: false,
            cookies: Vec::new(),
            shown: None,
        }
    }
}

/// A message of the API as a sentence.
pub(super) fn sentence(message: &str) -> String {
    format!("{}.", capital(&inert(message.trim_end_matches('.'))).replace('`', ""))
}

impl From<Page> for Answer {
    fn from(page: Page) -> Self {
        Self::Page(page)
    }
}

impl Answer {
    /// The answer for API Gateway. Only a person who has signed in gets the navigation.
    pub(super) fn for_browser(self, caller: Option<&Caller>) -> BrowserAnswer {
        let answer = match self {
            Self::Page(page) => {
                let person = caller.map(Caller::person);
                let is_administrator = caller.is_some_and(|caller| caller.may(Action::Administer, None));
                let frame = Frame { page: &page, person, is_administrator, style: &STYLE, script: &SCRIPT };
                let answer = BrowserAnswer::html(page.status, rendered(&frame).unwrap_or_default(), &POLICY);
                BrowserAnswer { cookies: page.cookies, ..answer }
            }
            Self::Csv { name, text } => BrowserAnswer::html(200, text, &POLICY)
                .with("content-type", "text/csv; charset=utf-8")
                .with("content-disposition", format!("attachment; filename=\"{name}\"")),
            Self::Redirect { address, cookies } => {
                BrowserAnswer { cookies, ..BrowserAnswer::html(303, String::new(), &POLICY) }.with("location", address)
            }
        };
        // With `no-referrer`, a browser would not name the origin of a form.
        answer
            .with("referrer-policy", "same-origin")
            .with("cross-origin-opener-policy", "same-origin")
            .with("cross-origin-resource-policy", "same-origin")
    }
}
