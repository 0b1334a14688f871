//! `plangate approvers`: shows and changes the list of people who can sign approvals of a workspace.
//!
//! Only people with access to the workspace's SSM parameters can store a version, so the commands write files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_base::ids::{Person, WorkspaceId};
use plangate_records::protocol::keys::approvers_parameter;
use plangate_signed_approvals::{
    APPROVERS_NAMESPACE, Approver, Approvers, ApproversParameter, ApproversSummary, next_version,
};
use plangate_terminal::style::{Paint, Tone};
use serde::Serialize;

use crate::api::credentials;
use crate::approval::approver_lists::{self, VersionedList, read_parameters};
use crate::approval::ssh_key;
use crate::args::approvers::{ApproversCommand, Change, Sign};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, shell_word};
use crate::output::console::Console;

/// The output with `--json`.
#[derive(Serialize)]
struct ApproversOutput<'a> {
    workspace: &'a WorkspaceId,
    /// The version that counts, or the one that was written or signed.
    approvers: Option<ApproversSummary>,
    #[serde(flatten)]
    next: Option<Prerequisites>,
}

/// What must happen before a version counts.
#[derive(Serialize)]
struct Prerequisites {
    signed_by: Vec<Person>,
    missing_signatures: usize,
    /// The name of the SSM parameter that will contain the version.
    parameter: String,
    /// The value of the parameter.
    file: String,
}

/// Runs a command. `find` finds a workspace by its name.
///
/// # Errors
/// A file, the list or a key cannot be used, or SSM refuses.
pub(crate) fn approvers(
    console: &Console,
    command: ApproversCommand,
    find: impl Fn(&str) -> Result<WorkspaceId, CliError>,
) -> Result<Exit, CliError> {
    match command {
        ApproversCommand::Show(args) => each(console, &args.workspace, |name| {
            let workspace: WorkspaceId = name.parse().or_else(|_| find(name))?;
            let own = |folder: &PathBuf| {
                if args.workspace.len() > 1 { folder.join(workspace.as_str()) } else { folder.clone() }
            };
            show(console, &workspace, args.save.as_ref().map(own).as_deref())
        }),
        ApproversCommand::Change(args) => each(console, &args.folder, |folder| change(console, folder, &args)),
        ApproversCommand::Sign(args) => each(console, &args.folder, |folder| sign(console, folder, &args)),
    }
}

/// Runs a command for each list, until one does not succeed.
fn each<T>(console: &Console, lists: &[T], run: impl Fn(&T) -> Result<Exit, CliError>) -> Result<Exit, CliError> {
    if console.json && lists.len() > 1 {
        return Err(usage("`--json` can print only one approver list: pass only one workspace or directory"));
    }
    lists.iter().map(run).find(|result| !matches!(result, Ok(Exit::Success))).unwrap_or(Ok(Exit::Success))
}

fn show(console: &Console, workspace: &WorkspaceId, save: Option<&Path>) -> Result<Exit, CliError> {
    let (runtime, config) = credentials::load(None)?;
    let stored = runtime.block_on(read_parameters(&aws_sdk_ssm::Client::new(&config), workspace))?;
    let values: BTreeMap<u32, String> = stored.into_iter().map(|stored| (stored.version, stored.value)).collect();
    let approvers = Approvers::of(workspace, &values).map_err(|error| CliError::File {
        path: approvers_parameter(workspace, error.version),
        detail: format!(
            "{error}. plangate applies nothing in the workspace until this SSM parameter is corrected or deleted"
        ),
    })?;
    if let Some(folder) = save {
        for (version, value) in &values {
            approver_lists::write(folder, *version, value)?;
        }
    }
    if console.json {
        let approvers = approvers.as_ref().map(Approvers::summary);
        console.out_json(&ApproversOutput { workspace, approvers, next: None })?;
    } else if let Some(approvers) = &approvers {
        console.out(&text(workspace, Some(approvers), approvers, console.paint))?;
    } else {
        console.out(&format!("{workspace} has no approver list, so it does not require signed approvals\n"))?;
    }
    Ok(Exit::Success)
}

fn change(console: &Console, folder: &Path, args: &Change) -> Result<Exit, CliError> {
    let (workspace, current, replaced) = match VersionedList::read(folder)? {
        Some(list) => (list.workspace, list.current, list.next),
        None => match args.id.clone() {
            Some(id) => (id, None, None),
            None => {
                return Err(usage(
                    "the directory has no approver list yet: pass the workspace ID with --workspace to create one",
                ));
            }
        },
    };
    if args.id.as_ref().is_some_and(|id| *id != workspace) {
        return Err(usage(&format!("the directory contains the approver list of another workspace: {workspace}")));
    }
    let before = current.as_ref().map_or(&[][..], Approvers::people);
    let mut people = before.to_vec();
    for name in &args.remove {
        let number = people.len();
        people.retain(|approver| approver.person.as_str() != name && approver.key.fingerprint() != *name);
        if people.len() == number {
            return Err(usage(&format!(
                "the approver list has no person or key `{}` to remove; `plangate approvers show` lists the people and keys",
                inert(name)
            )));
        }
    }
    for new in &args.add {
        people.extend(new.keys.iter().cloned().map(|key| Approver { person: new.person.clone(), key }));
    }
    let former = current.as_ref().map(Approvers::required);
    let required = args.require.or(former).unwrap_or(1);
    if people == before && former == Some(required) {
        return Err(usage("the approver list would not change: use --add, --remove or --require"));
    }
    let list =
        next_version(&workspace, current.as_ref(), required, &people).map_err(|error| usage(&error.to_string()))?;
    let version = current.as_ref().map_or(1, |current| current.version() + 1);
    let list = write(folder, version, &ApproversParameter { approvers: list, signatures: Vec::new() })?;
    if let Some(latest) = list.latest() {
        console.note(text(&workspace, current.as_ref(), latest, console.err_paint).trim_end());
    }
    if let (Some(current), Some(replaced)) = (&current, replaced) {
        let signed = match current.signers_of_next(&replaced.parameter).as_slice() {
            [] => String::new(),
            people => format!(" and the signatures of {}", names(people)),
        };
        console.note(&format!(
            "this overwrites the pending version {version} in the directory, discarding its changes{signed}"
        ));
    }
    report(console, folder, &list, Vec::new())
}

fn sign(console: &Console, folder: &Path, args: &Sign) -> Result<Exit, CliError> {
    let list = VersionedList::read(folder)?;
    let Some(VersionedList { workspace, current: Some(current), next: Some(next) }) = list else {
        return Err(usage(
            "no version of the approver list in this directory needs a signature: create a new version with `plangate approvers change`",
        ));
    };
    console.note(text(&workspace, Some(&current), &next.approvers, console.err_paint).trim_end());
    if !args.yes {
        if !console.can_ask() {
            return Err(usage(
                "cannot ask for confirmation without a terminal: review the approver list above, and use --yes",
            ));
        }
        if !console.ask("Sign this list?")? {
            console.note("not signed");
            return Ok(Exit::Canceled);
        }
    }
    let mut parameter = next.parameter;
    let signature =
        ssh_key::sign(console, args.key.as_deref(), current.people(), APPROVERS_NAMESPACE, &parameter.approvers)?;
    let signed = current.signers_of_next(&parameter);
    parameter.signatures.push(signature);
    if current.signers_of_next(&parameter).len() == signed.len() {
        let names = names(&signed);
        let version = current.version();
        return Err(CliError::NotSigned(format!(
            "your signature does not count: either your key is not in version {version} of the approver list, or you have already signed \
             (signed by: {names})"
        )));
    }
    let list = write(folder, next.approvers.version(), &parameter)?;
    report(console, folder, &list, current.signers_of_next(&parameter))
}

fn usage(message: &str) -> CliError {
    CliError::Usage(message.to_owned())
}

/// Writes a version into a folder, and checks the list again.
fn write(folder: &Path, version: u32, parameter: &ApproversParameter) -> Result<VersionedList, CliError> {
    let value = serde_json::to_string(parameter).map_err(|error| CliError::Output(error.into()))?;
    approver_lists::write(folder, version, &value)?;
    VersionedList::read(folder)?.ok_or_else(|| usage("the directory has no approver list"))
}

/// Explains what must happen until the last version in a folder counts, which these people have signed.
fn report(console: &Console, folder: &Path, list: &VersionedList, signed_by: Vec<Person>) -> Result<Exit, CliError> {
    let Some(latest) = list.latest() else { return Ok(Exit::Success) };
    let missing_signatures = match &list.current {
        Some(current) if list.next.is_some() => current.required_for_change().saturating_sub(signed_by.len()),
        _ => 0,
    };
    let file = approver_lists::file(folder, latest.version());
    let parameter = approvers_parameter(&list.workspace, latest.version());
    let folder = quoted_path(folder);
    if missing_signatures == 0 {
        let command = format!(
            "aws ssm put-parameter --name {parameter} --type String --tier Intelligent-Tiering --value file://{}",
            quoted_path(&file)
        );
        console.note(&format!(
            "To activate this approver list, someone with write access to the workspace's SSM parameters must run:\n  {command}"
        ));
        if latest.version() > 1 {
            console.note(&format!(
                "If the parameter already exists, do not overwrite it: someone else has changed the list. Start over with:\n  plangate \
                 approvers show {} --save {folder}",
                list.workspace
            ));
        }
    } else {
        let people = list.current.iter().flat_map(Approvers::people).map(|approver| approver.person.clone());
        let people: BTreeSet<Person> = people.filter(|person| !signed_by.contains(person)).collect();
        let people: Vec<Person> = people.into_iter().collect();
        let number =
            if missing_signatures == people.len() { String::new() } else { format!("{missing_signatures} of ") };
        console.note(&format!(
            "{number}{} must sign the new approver list:\n  plangate approvers sign {folder}",
            names(&people)
        ));
    }
    if console.json {
        let file = file.to_string_lossy().into_owned();
        let next = Prerequisites { signed_by, missing_signatures, parameter, file };
        console.out_json(&ApproversOutput {
            workspace: &list.workspace,
            approvers: Some(latest.summary()),
            next: Some(next),
        })?;
    }
    Ok(Exit::Success)
}

fn names(people: &[Person]) -> String {
    people.iter().map(Person::as_str).collect::<Vec<_>>().join(", ")
}

/// A path as a word of a shell.
fn quoted_path(path: &Path) -> String {
    shell_word(&path.to_string_lossy())
}

/// The people of a list, with marks at what differs from the version before.
fn text(workspace: &WorkspaceId, before: Option<&Approvers>, list: &Approvers, paint: Paint) -> String {
    let former = before.map_or(&[][..], Approvers::people);
    let removed = former.iter().filter(|approver| !list.people().contains(approver));
    let mut people: Vec<(&Approver, char, Tone)> = removed.map(|approver| (approver, '-', Tone::Bad)).collect();
    people.extend(list.people().iter().map(|approver| match former.contains(approver) {
        true => (approver, ' ', Tone::Strong),
        false => (approver, '+', Tone::Good),
    }));
    people.sort_by(|(one, ..), (other, ..)| one.person.cmp(&other.person));
    let width = people.iter().map(|(approver, ..)| approver.person.as_str().len()).max().unwrap_or_default();
    let signatures = match list.required() {
        0 => "no signatures".to_owned(),
        required => count(u64::from(required), "signature"),
    };
    let changed = before.filter(|before| before.required() != list.required());
    let changed = changed.map_or(String::new(), |before| format!(", before: {}", before.required()));
    let mut text =
        format!("version {} of the approvers of {workspace}: an apply needs {signatures}{changed}\n", list.version());
    for (Approver { person, key }, mark, tone) in people {
        let line = format!("{mark} {:width$}", person.as_str());
        text += &format!("{}  {}  {}\n", paint.tone(tone, &line), key.fingerprint(), key.kind());
    }
    let persons: BTreeSet<&Person> = list.people().iter().map(|approver| &approver.person).collect();
    if persons.len() <= usize::from(list.required()) {
        let warning = "Everyone on this list must sign each approval. By default proposers cannot approve their own runs, so a run proposed by any \
         of these people cannot be approved";
        text += &format!("{}\n", paint.tone(Tone::Wait, warning));
    }
    text
}
