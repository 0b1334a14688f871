//! The policies, for those who administer all workspaces. Nothing here changes one.

use askama::Template;
use plangate_api::Document;
use plangate_base::display::inert;
use plangate_control::Error;
use plangate_control::settings::document_pages::Listed;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;

use super::reader::has_cli;
use super::setting_rows::SettingRows;
use crate::api::{document_list, settings};
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::Link;

#[derive(Template)]
#[template(path = "policies.html")]
struct Policies {
    /// Each with its owner.
    policies: Vec<(Link, String)>,
}

#[derive(Template)]
#[template(path = "policy.html")]
struct PolicyPage {
    id: String,
    workspaces: Vec<Link>,
    settings: SettingRows,
    has_cli: bool,
}

pub(in crate::console) async fn list(visit: &Visit<'_>) -> Result<Answer, Error> {
    visit.caller.require(Action::Administer, None)?;
    let documents = document_list::all(visit.api, Listed::All(DocumentKind::Policy)).await?;
    let policies = documents.iter().map(|policy| (Link::policy(&policy.id), inert(&policy.owner))).collect();
    Ok(Page::of("Policies", Area::Administration, &Policies { policies })?.into())
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let answer = settings::read(visit.api, visit.caller, DocumentKind::Policy, id).await?;
    let workspaces = document_list::workspaces(visit.api, visit.caller).await?;
    let uses_it = |one: &&Document| one.spec.get("policy").is_some_and(|policy| policy == id);

    let written = &answer.document.spec;
    let content = PolicyPage {
        id: inert(id),
        workspaces: workspaces.iter().filter(uses_it).map(|one| Link::workspace(&one.id, one.name())).collect(),
        settings: SettingRows::new(written, answer.effective.as_ref().unwrap_or(written), &workspaces),
        has_cli: has_cli(visit).await,
    };
    Ok(Page::of(&format!("Policy {id}"), Area::Administration, &content)?.into())
}
