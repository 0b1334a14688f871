//! One workspace: its history, what it has published, and its settings.

use askama::Template;
use askama::filters::HtmlSafe;
use percent_encoding::percent_decode_str;
use plangate_api::{CurrentView, Document, DocumentAnswer, ErrorCode, FreezeView, LockStatus, OutputsAnswer};
use plangate_base::digest::Digest;
use plangate_base::display::{inert, shell_word};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::access::not_permitted;
use plangate_control::approvals::candidates::Candidates;
use plangate_control::documents::workspace_named;
use plangate_control::retry_run::Recovery;
use plangate_control::{Error, Refusal};
use plangate_page::Time;
use plangate_plan::address::is_managed;
use plangate_records::protocol::keys::resources_key;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use serde_json::Value;

use super::condition::ConditionBadge;
use super::dismissals::Dismissals;
use super::problems::Problems;
use super::reader::has_cli;
use super::run_lines::{RunLines, described};
use super::setting_rows::SettingRows;
use crate::api::run_list::Filter;
use crate::api::{document_list, outputs, run_list, settings};
use crate::browser::PROJECTION_LIMIT;
use crate::console::action_form::{ActionForm, Offered};
use crate::console::action_token::ConsoleAction;
use crate::console::answers::{Answer, Area, Page};
use crate::console::visit::Visit;
use crate::console::words::Link;

/// The runs of a page of the history.
const RUNS: usize = 25;
/// The most resources that are listed.
const RESOURCES: usize = 1000;

/// The name of the workspace, and the links to its three pages.
#[derive(Template)]
#[template(path = "workspace_head.html")]
struct Head {
    link: Link,
    owner: String,
    namespace: String,
    /// The end of the path of the present page.
    tab: &'static str,
}

impl HtmlSafe for Head {}

#[derive(Template)]
#[template(path = "workspace.html")]
struct History {
    head: Head,
    id: WorkspaceId,
    condition: ConditionBadge,
    standing: Option<String>,
    current: Option<CurrentView>,
    current_pull_request: Option<Link>,
    lock: LockStatus,
    holder: Option<RunId>,
    queued: u64,
    freezes: Vec<FreezeView>,
    drift_checked: Option<Time>,
    has_drifted: bool,
    check_drift: Option<ActionForm>,
    roll_back: Option<ActionForm>,
    open_rollback: Option<RunId>,
    dismissals: Dismissals,
    approvers: Vec<String>,
    problems: Problems,
    runs: RunLines,
    /// The query of the next page.
    older: Option<String>,
}

#[derive(Template)]
#[template(path = "outputs.html")]
struct Outputs {
    head: Head,
    /// `Err` has the reason why there is nothing to show.
    published: Result<Published, &'static str>,
}

struct Published {
    run: RunId,
    is_outdated: bool,
    has_failed: bool,
    values: Vec<(String, String)>,
    withheld: Vec<(String, String)>,
    search: String,
    /// A data source has no page.
    resources: Vec<(Link, bool)>,
    /// The number of resources that the search finds.
    found: usize,
}

#[derive(Template)]
#[template(path = "settings.html")]
struct Settings {
    head: Head,
    /// The workspace as a word of a command, for a reader who can edit it with the CLI.
    argument: Option<String>,
    approvers: Vec<String>,
    needs_second_person: bool,
    /// For a person who may read it.
    policy: Option<Link>,
    settings: SettingRows,
}

/// Finds the readable workspace and the tab that the rest of a path names. A name can have slashes.
pub(in crate::console) async fn find<'p>(
    visit: &Visit<'_>,
    path: &[&'p str],
) -> Result<Option<(WorkspaceId, &'p str)>, Error> {
    let with_tab = path.split_last().filter(|(tab, _)| matches!(**tab, "outputs" | "settings"));
    for (tab, segments) in with_tab.into_iter().chain([(&"", path)]) {
        let name = percent_decode_str(&segments.join("/")).decode_utf8_lossy().into_owned();
        let id = match name.parse() {
            Ok(id) => Some(id),
            Err(_) => workspace_named(visit.api.store, &name).await?,
        };
        if let Some(id) = id.filter(|id| visit.caller.may(Action::Read, Some(id))) {
            return Ok(Some((id, tab)));
        }
    }
    Ok(None)
}

pub(in crate::console) async fn page(visit: &Visit<'_>, id: &WorkspaceId, tab: &str) -> Result<Answer, Error> {
    match tab {
        "outputs" => outputs(visit, id.as_str()).await,
        "settings" => settings(visit, id.as_str()).await,
        _ => history(visit, id.as_str()).await,
    }
}

/// What every tab of a workspace begins with.
struct WorkspaceTab {
    workspace: WorkspaceId,
    head: Head,
    answer: DocumentAnswer,
}

async fn read(visit: &Visit<'_>, id: &str, tab: &'static str) -> Result<WorkspaceTab, Error> {
    let workspace = id.parse().map_err(|_| not_permitted())?;
    let answer = settings::read(visit.api, visit.caller, DocumentKind::Workspace, id).await?;
    let Document { owner, namespace, .. } = &answer.document;
    let head = Head {
        link: Link::workspace(id, answer.document.name()),
        owner: inert(owner),
        namespace: inert(namespace),
        tab,
    };
    Ok(WorkspaceTab { workspace, head, answer })
}

/// The people with a grant to approve. The API names them to a reader too, when it refuses an approval.
async fn approvers(visit: &Visit<'_>, workspace: &WorkspaceId) -> Result<Vec<String>, Error> {
    let store = visit.api.store;
    let people = Candidates::load(store, visit.api.now).await?.of(store, workspace).await?;
    Ok(people.iter().map(ToString::to_string).collect())
}

async fn history(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let (api, caller) = (visit.api, visit.caller);
    let WorkspaceTab { workspace, head, answer } = read(visit, id, "").await?;
    let mut documents = [answer.document];
    document_list::add_status(api, caller, &mut documents).await?;
    let filter = Filter { workspace: Some(workspace.clone()), ..Filter::default() };
    let before: Option<RunId> = visit.query.get("before").parse().ok();
    let page = run_list::page(api, caller, &filter, before.as_ref(), RUNS).await?;
    let open = Vec::from_iter(page.runs.iter().filter(|view| !view.run.status.is_terminal()).cloned());
    let problems = Problems::for_workspace(visit, &documents, &open).await;
    let [document] = documents;
    let condition = ConditionBadge::new(&document);
    let Document { lock, known, drift, status, .. } = document;
    let (lock, current) = (lock.unwrap_or_default(), known.and_then(|known| known.current));
    let open_rollback =
        open.iter().map(|view| &view.run).find(|run| run.is_proposed_as_rollback() && !run.is_preview());
    // After a failed apply, its problem has the button.
    let roll_back = if open_rollback.is_none() && status.as_ref().is_some_and(|status| status.failed_apply.is_none()) {
        Offered::new(visit, ConsoleAction::Recover(Recovery::Rollback, workspace.clone())).await.into_form()
    } else {
        None
    };
    let content = History {
        roll_back,
        open_rollback: open_rollback.map(|run| run.id.clone()),
        check_drift: Offered::new(visit, ConsoleAction::CheckDrift(workspace.clone())).await.into_form(),
        dismissals: Dismissals::read(visit, &workspace).await?,
        head,
        current_pull_request: current
            .as_ref()
            .and_then(|current| current.pull_request.as_ref())
            .map(Link::pull_request),
        current,
        lock: lock.state,
        holder: lock.run,
        queued: lock.waiting,
        freezes: lock.frozen,
        drift_checked: drift.and_then(|drift| drift.looked_at).map(|at| Time::from_now(at, api.now)),
        standing: status.as_ref().and_then(|status| status.standing.as_ref()).map(|one| inert(&one.to_string())),
        has_drifted: status.is_some_and(|status| status.drift.is_some()),
        approvers: approvers(visit, &workspace).await?,
        id: workspace,
        condition,
        problems,
        runs: RunLines::of_workspace(described(visit, page.runs).await, api.now),
        older: page.cursor.map(|cursor| visit.query.query_with("before", &cursor)),
    };
    Ok(Page::of(&content.head.link.text, Area::Workspaces, &content)?.into())
}

async fn outputs(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let WorkspaceTab { workspace, head, .. } = read(visit, id, "/outputs").await?;
    let published = if visit.caller.may(Action::ReadOutputs, Some(&workspace)) {
        match outputs::read(visit.api, visit.caller, id).await {
            Ok(answer) => Ok(published(visit, &workspace, answer).await?),
            Err(Error::Refused(Refusal { reason: ErrorCode::NotThereYet, .. })) => Err(
                "The workspace has not published its outputs and resources yet. Each apply of the whole configuration publishes them.",
            ),
            Err(error) => return Err(error),
        }
    } else {
        Err("To see outputs and resources, you need the read-outputs permission.")
    };
    let content = Outputs { head, published };
    Ok(Page::of(&format!("{}: outputs", content.head.link.text), Area::Workspaces, &content)?.into())
}

async fn published(visit: &Visit<'_>, workspace: &WorkspaceId, answer: OutputsAnswer) -> Result<Published, Error> {
    let invalid =
        |error: &str| Error::RecordInvalid { what: "the resource addresses of a workspace", error: error.to_owned() };
    let object = visit.api.objects.get(&resources_key(workspace, &answer.run), None, PROJECTION_LIMIT).await?;
    let object = object.filter(|object| Digest::of(&object.bytes) == answer.resources.digest);
    let bytes = object.ok_or_else(|| invalid("they are missing, or have another digest"))?.bytes;
    let mut addresses: Vec<String> = serde_json::from_slice(&bytes).map_err(|_| invalid("they are not a list"))?;
    let search = visit.query.get("search");
    let wanted = search.to_lowercase();
    addresses.retain(|address| address.to_lowercase().contains(&wanted));
    let runs = run_list::with_ids(visit.api, visit.caller, [answer.run.clone()].into()).await?;
    Ok(Published {
        has_failed: runs.iter().any(|view| view.run.status == Status::Failed),
        run: answer.run,
        is_outdated: answer.outdated,
        values: answer.outputs.values.iter().map(|(name, output)| (inert(name), text(&output.value))).collect(),
        withheld: answer.outputs.withheld.iter().map(|(name, why)| (inert(name), why.to_string())).collect(),
        search: inert(search),
        resources: addresses
            .iter()
            .take(RESOURCES)
            .map(|address| (Link::resource(workspace.as_str(), address), is_managed(address)))
            .collect(),
        found: addresses.len(),
    })
}

async fn settings(visit: &Visit<'_>, id: &str) -> Result<Answer, Error> {
    let WorkspaceTab { workspace, head, answer } = read(visit, id, "/settings").await?;
    let written = answer.document.spec;
    let mut effective = answer.effective.unwrap_or_default();
    // `state` is required, but has no effect beside `backend`.
    if let Some(fields) = effective.as_object_mut()
        && fields.get("backend").is_some_and(Value::is_object)
    {
        fields.remove("state");
    }
    let workspaces = document_list::workspaces(visit.api, visit.caller).await?;
    let is_administrator = visit.caller.may(Action::Administer, None);
    let policy = if is_administrator { effective.get("policy").and_then(Value::as_str) } else { None };
    let may_edit =
        [Action::Administer, Action::Configure].iter().any(|action| visit.caller.may(*action, Some(&workspace)));
    let argument = shell_word(if head.link.text.starts_with('-') { id } else { &head.link.text });
    let content = Settings {
        argument: (may_edit && has_cli(visit).await).then_some(argument),
        head,
        approvers: approvers(visit, &workspace).await?,
        needs_second_person: effective.get("distinct_approver") != Some(&Value::Bool(false)),
        policy: policy.map(Link::policy),
        settings: SettingRows::new(&written, &effective, &workspaces),
    };
    Ok(Page::of(&format!("{}: settings", content.head.link.text), Area::Workspaces, &content)?.into())
}

/// A text as it is, and everything else as JSON: in one line if that is short.
fn text(value: &Value) -> String {
    let text = match value {
        Value::String(text) if !text.is_empty() => text.clone(),
        short if short.to_string().len() <= 80 => short.to_string(),
        long => format!("{long:#}"),
    };
    Vec::from_iter(text.split('\n').map(inert)).join("\n")
}
