//! One resource: its id and ARN, what uses it, and the runs that changed it.

use askama::Template;
use plangate_api::{ResourceAnswer, ResourceHistoryEntry};
use plangate_base::display::inert;
use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::access::not_permitted;
use plangate_control::runs::projections;
use plangate_overview::Overview;
use plangate_page::{Diff, Time};
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use crate::api::resource;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::Link;

#[derive(Template)]
#[template(path = "resource.html")]
struct ResourcePage<'a> {
    resource: &'a ResourceAnswer,
    workspace: Link,
    used_by: Vec<Link>,
    used_in: Vec<Link>,
    changes: Vec<Change<'a>>,
    /// The query of the next page.
    older: Option<String>,
}

struct Change<'a> {
    entry: &'a ResourceHistoryEntry,
    at: Time,
    pull_request: Option<Link>,
    diff: Option<Diff<'a>>,
}

pub(in crate::console) async fn page(visit: &Visit<'_>) -> Result<Answer, Error> {
    let Visit { api, caller, query, .. } = visit;
    let id = query.get("workspace");
    id.parse::<WorkspaceId>().map_err(|_| not_permitted())?;
    let resource = resource::read(api, caller, id, query.get("address"), query.get("before")).await?;

    let overview = |entry: &ResourceHistoryEntry| {
        let plan = entry.projection.as_ref().map(|plan| RedactedPlanView::parse(plan.get().as_bytes()));
        Ok(plan.transpose().map_err(projections::invalid)?.as_ref().map(Overview::of))
    };
    let overviews = resource.changes.iter().map(overview).collect::<Result<Vec<_>, Error>>()?;
    let changes = resource.changes.iter().zip(&overviews).map(|(entry, overview)| Change {
        entry,
        at: Time::from_now(entry.at, api.now),
        pull_request: entry.pull_request.as_ref().map(|id| Link::pull_request_with(id, &entry.run)),
        diff: overview.as_ref().map(|overview| Diff::new(overview).among_others()),
    });

    let content = ResourcePage {
        resource: &resource,
        workspace: Link::workspace(id, &resource.workspace_name),
        used_by: resource.used_by.names.iter().map(|address| Link::resource(id, address)).collect(),
        used_in: resource.used_in.names.iter().map(|name| Link::workspace(name, name)).collect(),
        changes: changes.collect(),
        older: resource.cursor.as_ref().map(|cursor| query.query_with("before", cursor)),
    };
    Ok(Page::of(&resource.address, Area::Workspaces, &content)?.into())
}
