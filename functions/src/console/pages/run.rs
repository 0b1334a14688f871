//! A run: its change, the decision, the progress of its apply, and its timeline.

use askama::Template;
use plangate_base::display::inert;
use plangate_base::ids::RunId;
use plangate_control::Error;
use plangate_records::run::lifecycle::Status;

use super::change::{self, Details, Projection, Summary};
use super::offer::Offer;
use super::problems::commands;
use super::progress::Progress;
use super::timeline::{self, Moment};
use super::words::{Badge, Link, title};
use crate::api::reading::run_view;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;

#[derive(Template)]
#[template(path = "run.html")]
struct RunPage {
    id: RunId,
    title: String,
    status: Status,
    badge: Badge,
    workspace: Link,
    pull_request: Option<Link>,
    /// The runs that this one waits for, and its renewal.
    related: Vec<Link>,
    summary: Summary,
    details: Option<Details>,
    progress: Option<Progress>,
    offer: Offer,
    commands: Vec<String>,
    timeline: Vec<Moment>,
}

impl RunPage {
    const fn offers_nothing(&self) -> bool {
        matches!(self.offer, Offer::Nothing)
    }
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let view = run_view(visit.api, visit.caller, id).await?;
    let run = &view.run;
    let projection = Projection::read(visit, &view).await?;
    let (summary, details) = change::draw(&view, projection.as_ref())?;
    let progress = match projection.as_ref().filter(|_| run.apply.is_some()) {
        Some(projection) => Progress::of(visit, run, &projection.view()?).await?,
        None => None,
    };
    let link = |run: &RunId, text: &str| Link { path: format!("/runs/{run}"), text: inert(text) };
    let holder = view.queue.as_ref().and_then(|queue| queue.holder.as_ref());
    let mut related = Vec::from_iter(run.renewed_as.as_ref().map(|renewal| link(renewal, "Its renewal")));
    related.extend(holder.map(|holder| link(&holder.run, "The run that holds the lock")));
    related.extend(run.awaited().iter().map(|earlier| link(&earlier.run, &format!("The run of {}", earlier.name))));
    let name = view.workspace_name.as_deref().unwrap_or(run.workspace_name());
    let content = RunPage {
        id: run.id.clone(),
        title: title(run),
        status: run.status,
        badge: Badge::of(run),
        workspace: Link::workspace(run.workspace.as_str(), name),
        pull_request: run.pull_request_id().as_ref().map(Link::pull_request),
        related,
        offer: Offer::of(visit, &view, details.as_ref().map(|details| details.digest)).await?,
        commands: commands(&view.next_steps),
        timeline: timeline::of(visit, run).await?,
        summary,
        details,
        progress,
    };
    let mut page = Page::of(&format!("{name}: {}", content.title), Area::Workspaces, &content)?;
    // A page never changes while a person decides on it.
    page.is_live = !run.status.is_terminal() && run.status != Status::AwaitingApproval;
    Ok(page.into())
}
