//! `plangate whoami`

use plangate_api::WhoamiAnswer;
use plangate_files::yaml;
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::principal::IamMatch;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;
use serde_json::json;

use crate::api::Api;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{inert, moment};
use crate::output::console::Console;
use crate::settings::workspace_names::WorkspaceNames;

/// The width of the labels.
const LABELS: usize = 8;

/// Shows the identity that the control plane sees, and what it may do.
pub(crate) fn whoami(api: &Api<'_>, console: &Console) -> Result<Exit, CliError> {
    let answer: WhoamiAnswer = api.get(&["v1", "whoami"], &[])?;
    if console.json {
        console.out_json(&answer)?;
        return Ok(Exit::Success);
    }
    let mut sheet = Sheet::new(console.paint, LABELS);
    match &answer.person {
        Some(person) => {
            let bot = if answer.bot { " (a bot)" } else { "" };
            sheet.heading(&format!("{person}{bot}"));
            sheet.row("identity", &inert(&answer.identity));
            if !answer.groups.is_empty() {
                sheet.row("groups", &answer.groups.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "));
            }
            let ids = answer.grants.iter().flat_map(|grant| &grant.workspaces).filter_map(|scope| match scope {
                Scope::Workspace(id) => Some(id.as_str()),
                Scope::Everywhere(_) => None,
            });
            add_rights(&mut sheet, &answer, &WorkspaceNames::load(api, ids));
        }
        None => {
            sheet.heading("nobody: your AWS identity is not mapped to a person in plangate");
            sheet.row("identity", &inert(&answer.identity));
            match &answer.iam {
                Some(entry) => add_missing_entry(&mut sheet, entry),
                None => sheet.row("next", "sign in with an IAM role; plangate does not accept IAM users"),
            }
        }
    }
    console.out(&sheet.into_text())?;
    Ok(Exit::Success)
}

fn add_missing_entry(sheet: &mut Sheet, entry: &IamMatch) {
    let IamMatch { account, role, session, .. } = entry;
    let fields = [("role", Some(role)), ("session", session.as_ref())];
    let fields = fields.into_iter().filter_map(|(name, value)| Some(format!("\"{name}\": {}", json!(value?))));
    sheet.row("next", "ask an administrator to add this to your entry under `people` in `deploy.json`, and to run `plangate-install`:");
    sheet.row("", &format!("  {}", inert(&Vec::from_iter(fields).join(", "))));

    let otherwise =
        "is not the installation's account, or people are kept in a configuration directory, the entry for `iam` is:";
    sheet.row("", &format!("If {} {otherwise}", inert(account)));
    for line in yaml::to_text(&json!([entry])).lines() {
        sheet.row("", &format!("  {line}"));
    }
}

fn add_rights(sheet: &mut Sheet, answer: &WhoamiAnswer, names: &WorkspaceNames) {
    let mut label = "may";
    if answer.first_administrator {
        sheet.row(label, "read and administer everywhere, because your role is the stack's `AdministratorRoleArn`");
        label = "";
    }
    for grant in &answer.grants {
        sheet.row(label, &right(grant, names));
        label = "";
    }
    if label == "may" {
        let nothing = sheet.tone(Tone::Bad, "do nothing: you have not been granted any permissions");
        sheet.row(label, &nothing);
    }
}

/// A grant in one line: `read, approve in payments, until 2026-12-31 …`.
fn right(grant: &GrantSpec, names: &WorkspaceNames) -> String {
    let name = |action: &Action| json!(action).as_str().unwrap_or_default().to_owned();
    let actions: Vec<String> = grant.actions.iter().map(name).collect();
    let workspaces = grant.workspaces.iter().map(|scope| match scope {
        Scope::Everywhere(_) => "everywhere".to_owned(),
        Scope::Workspace(id) => format!("in {}", names.get(id.as_str())),
    });
    let namespaces = grant.namespaces.iter().map(|name| format!("in the namespace `{}`", inert(name)));
    let places: Vec<String> = workspaces.chain(namespaces).collect();
    let until = grant.until.map_or(String::new(), |until| format!(", until {}", moment(until)));
    format!("{} {}{until}", actions.join(", "), places.join(", "))
}
