//! Who can sign in, and what each person may do, for those who administer all workspaces. Nothing here changes that.

use std::collections::{BTreeMap, BTreeSet};

use askama::Template;
use plangate_api::Document;
use plangate_base::display::{inert, list_some};
use plangate_control::Error;
use plangate_control::settings::document_pages::Listed;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec};
use serde::Deserialize as _;
use serde_json::Value;

use crate::api::document_list;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;

const LISTED_PEOPLE: usize = 200;
const NAMED_WORKSPACES: usize = 10;
/// The fields of a principal that list its identities.
const IDENTITIES: [(&str, &str); 4] =
    [("iam", "AWS"), ("oidc", "single sign-on"), ("slack", "Slack"), ("forge", "GitHub or GitLab")];

#[derive(Template)]
#[template(path = "people.html")]
struct People {
    search: String,
    people: Vec<PersonRow>,
    found: usize,
}

struct PersonRow {
    name: String,
    is_bot: bool,
    identities: Vec<&'static str>,
    groups: Vec<String>,
    /// Each in words, and whether it has expired.
    grants: Vec<(String, bool)>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    visit.caller.require(Action::Administer, None)?;
    let all = async |kind| document_list::all(visit.api, Listed::All(kind)).await;
    let principals = all(DocumentKind::Principal).await?;
    let groups = all(DocumentKind::Group).await?;
    let grants = all(DocumentKind::Grant).await?;
    let workspaces = all(DocumentKind::Workspace).await?;
    let names = BTreeMap::from_iter(workspaces.iter().map(|one| (one.id.as_str(), one.name())));

    let search = visit.query.get("search");
    let people = BTreeSet::from_iter(principals.iter().chain(&grants).filter_map(|one| text(one, "person")));
    let found = Vec::from_iter(people.into_iter().filter(|name| name.to_lowercase().contains(&search.to_lowercase())));

    let has_expired =
        |grant: &Document| GrantSpec::deserialize(&grant.spec).is_ok_and(|spec| spec.has_ended(visit.api.now));
    let row = |name: &&str| {
        let own = Vec::from_iter(principals.iter().filter(|one| text(one, "person") == Some(name)));
        let has = |field: &str| own.iter().any(|one| items(one, field).next().is_some());
        let groups = groups.iter().filter(|group| items(group, "members").any(|member| member == name));
        let groups = Vec::from_iter(groups.map(|group| group.id.clone()));
        let is_own = |grant: &&Document| {
            text(grant, "person") == Some(name) || groups.iter().any(|group| text(grant, "group") == Some(group))
        };
        PersonRow {
            name: inert(name),
            is_bot: own.iter().any(|one| one.spec.get("bot") == Some(&Value::Bool(true))),
            identities: IDENTITIES.iter().filter(|(field, _)| has(field)).map(|(_, words)| *words).collect(),
            grants: grants.iter().filter(is_own).map(|grant| (describe(grant, &names), has_expired(grant))).collect(),
            groups,
        }
    };
    let content = People {
        search: inert(search),
        people: found.iter().take(LISTED_PEOPLE).map(row).collect(),
        found: found.len(),
    };
    Ok(Page::of("People", Area::Administration, &content)?.into())
}

fn text<'d>(document: &'d Document, field: &str) -> Option<&'d str> {
    document.spec.get(field)?.as_str()
}

fn items<'d>(document: &'d Document, field: &str) -> impl Iterator<Item = &'d Value> + use<'d> {
    document.spec.get(field).and_then(Value::as_array).into_iter().flatten()
}

/// For example "read, approve in payments, through the group ops".
fn describe(grant: &Document, names: &BTreeMap<&str, &str>) -> String {
    let texts = |field| items(grant, field).filter_map(Value::as_str);
    let workspaces = texts("workspaces")
        .map(|id| if id == "*" { "all workspaces" } else { names.get(id).unwrap_or(&id) }.to_owned());
    let places = workspaces.chain(texts("namespaces").map(|namespace| format!("the namespace {namespace}")));

    let mut words =
        format!("{} in {}", Vec::from_iter(texts("actions")).join(", "), list_some(places, NAMED_WORKSPACES));
    words.extend(text(grant, "group").map(|group| format!(", through the group {group}")));
    words.extend(text(grant, "until").map(|end| format!(", until {end}")));
    inert(&words)
}
