//! "Why is my change waiting?", which comments link to. It reads nothing of the installation, so it needs no sign-in.

use askama::Template;
use plangate_api::StepHelp;
use plangate_control::Error;
use plangate_page::Prose;

use crate::console::answers::{Answer, Area, Page};

#[derive(Template)]
#[template(path = "waiting.html")]
struct Waiting {
    entries: Vec<StepHelp>,
}

pub(in crate::console) fn page() -> Result<Answer, Error> {
    Ok(Page::of(StepHelp::TITLE, Area::None, &Waiting { entries: StepHelp::all() })?.into())
}
