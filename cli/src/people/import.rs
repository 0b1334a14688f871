//! `plangate people import`: groups of IAM Identity Center and their members become one file of a configuration folder.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write as _;
use std::path::Path;

use plangate_api::{DOCUMENTS_OF_A_KIND, FOLDER_LIMIT, FolderDocument};
use plangate_base::digest::Digest;
use plangate_base::ids::{DocumentId, Person};
use plangate_base::suggestion::nearest;
use plangate_files::yaml;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::{IamMatch, PrincipalSpec};
use serde_json::{Value, json};

use super::identity_store::{Group, IdentityStore, User};
use super::slack_users::SlackUsers;
use crate::args::people::Import;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{bytes, count, inert, shell_word};
use crate::output::console::Console;
use crate::settings::config_folder::ConfigFolder;

const FILE: &str = "identity-center.yaml";
const HEADER: &str = "# Written by `plangate people import`, which replaces this file.\n";
/// Room for the fields of a request besides its documents, in bytes.
const REQUEST_FRAME: usize = 1024;

/// The principals that the folder has already.
#[derive(Default)]
struct Known {
    /// Those of the last import with their ids, by the session in small letters.
    imported: BTreeMap<String, (String, PrincipalSpec)>,
    /// The people of other files, by their sessions.
    sessions: BTreeMap<String, Person>,
    /// All people. A new user never gets one of these names, because rights belong to names.
    people: BTreeSet<Person>,
    /// The people of other files.
    written: BTreeSet<String>,
    /// The documents of other files.
    documents: BTreeSet<(DocumentKind, String)>,
    /// Their size in a request.
    bytes: usize,
}

impl Known {
    fn read(folder: &Path, file: &Path) -> Result<Self, CliError> {
        let mut known = Self::default();
        if !folder.exists() {
            return Ok(known);
        }
        let read = ConfigFolder::read(folder)?;
        if let Some(problem) = read.problems.first() {
            return Err(CliError::File { path: problem.place(), detail: problem.message.clone() });
        }
        for document in read.documents() {
            let is_imported = read.is_in(&document, file);
            known.documents.extend((!is_imported).then(|| (document.kind, document.id.clone())));
            known.bytes += if is_imported { 0 } else { size(&document) };
            let Ok(spec) = serde_json::from_value::<PrincipalSpec>(document.spec) else { continue };
            known.people.insert(spec.person.clone());
            known.written.extend((!is_imported).then(|| spec.person.to_string()));
            for session in spec.iam.iter().filter_map(|iam| iam.session.as_deref()).map(str::to_lowercase) {
                match is_imported {
                    true => drop(known.imported.insert(session, (document.id.clone(), spec.clone()))),
                    false => drop(known.sessions.insert(session, spec.person.clone())),
                }
            }
        }
        Ok(known)
    }

    /// Refuses documents with which the folder could not be applied any more. Then no leaver would lose a right.
    fn require_room(&self, imported: &[FolderDocument]) -> Result<(), CliError> {
        let refuse =
            |problem: String| Err(CliError::Usage(format!("{problem}. Import fewer groups. The file is unchanged")));
        let kinds = self.documents.iter().map(|(kind, _)| *kind).chain(imported.iter().map(|document| document.kind));
        let principals = kinds.filter(|kind| *kind == DocumentKind::Principal).count() as u64;
        if principals > DOCUMENTS_OF_A_KIND {
            return refuse(format!(
                "the directory would contain {principals} principals, over the limit of {DOCUMENTS_OF_A_KIND}"
            ));
        }
        let total = REQUEST_FRAME + self.bytes + imported.iter().map(size).sum::<usize>();
        if total > FOLDER_LIMIT {
            let (total, limit) = (bytes(total as u64), bytes(FOLDER_LIMIT as u64));
            return refuse(format!("the directory would contain {total} of documents, over the limit of {limit}"));
        }
        Ok(())
    }

    /// A free name for a new user: `ana` for `Ana@example.com`, or else the whole user name.
    fn new_person(&mut self, user: &str) -> Option<Person> {
        let whole = simplified(user, "._-@");
        let short = whole.split('@').next().unwrap_or_default();
        if self.written.contains(short) || self.written.contains(&whole) {
            // If this is the same human, a second name would allow approving the own runs.
            return None;
        }
        let is_free = |person: &Person| {
            !self.people.contains(person) && !["plangate", "administrator"].contains(&person.as_str())
        };
        let person = [short, &whole].iter().filter_map(|name| name.parse().ok()).find(is_free)?;
        self.people.insert(Person::clone(&person));
        Some(person)
    }
}

/// The bytes of a document in a request, with its comma.
fn size(document: &FolderDocument) -> usize {
    json!(document).to_string().len() + 1
}

/// A document as the file has it.
fn to_yaml(document: &FolderDocument) -> String {
    let FolderDocument { kind, id, namespace, owner, spec } = document;
    let content = json!({ "id": id, "namespace": namespace, "owner": owner, "spec": spec });
    format!("kind: {}\n{}", kind.as_str(), yaml::to_text(&content))
}

/// The text in small letters and digits. Other characters than `kept` become hyphens.
fn simplified(text: &str, kept: &str) -> String {
    let lower = text.to_lowercase();
    let words = lower.split(|c: char| !c.is_ascii_alphanumeric() && !kept.contains(c)).filter(|word| !word.is_empty());
    words.collect::<Vec<_>>().join("-")
}

/// The id of a person's principal. `a.b` and `a-b` get different ones, whichever comes first.
fn principal_id(person: &Person) -> String {
    let plain = simplified(person.as_str(), "");
    let mark: String = Digest::of(person.as_str().as_bytes()).hex().chars().take(6).collect();
    format!("{}-{mark}", plain.chars().take(57).collect::<String>())
}

/// Replaces the file of imported people and groups.
///
/// # Errors
/// The folder, IAM Identity Center or Slack cannot be read, or a group does not exist. The file is then unchanged.
pub(crate) fn import(console: &Console, args: &Import) -> Result<Exit, CliError> {
    let file = args.folder.join(FILE);
    let mut known = Known::read(&args.folder, &file)?;
    let (store, slack) = (IdentityStore::new(args.store.trim())?, SlackUsers::of_process()?);
    let all = store.groups()?;
    let mut groups = BTreeMap::new();
    for (id, group) in chosen(&all, &args.group, &known)? {
        groups.insert(id, store.members(group)?);
    }
    let wanted: BTreeSet<&String> = groups.values().flatten().collect();
    let mut users = store.users()?;
    users.retain(|user| wanted.contains(&user.user_id) && !user.is_disabled());
    users.sort_by(|one, other| one.user_name.cmp(&other.user_name));

    let (mut people, mut principals, mut warnings) = (BTreeMap::new(), BTreeMap::new(), Vec::new());
    for (number, user) in users.iter().enumerate() {
        console.status(&format!("{number} of {} people", users.len()));
        if let Some(person) = known.sessions.get(&user.user_name.to_lowercase()) {
            people.insert(&user.user_id, person.clone());
            continue;
        }
        let (id, mut spec) = match principal(user, &args.role, &mut known) {
            Ok(found) => found,
            Err(problem) => {
                warnings.push(format!("`{}` is left out: {problem}", user.user_name));
                continue;
            }
        };
        if let Some(slack) = &slack {
            spec.slack = Vec::from_iter(user.email().map(|email| slack.find(email)).transpose()?.flatten());
            warnings.extend(
                spec.slack.is_empty().then(|| {
                    format!("Slack has no user with a confirmed email address that matches `{}`", spec.person)
                }),
            );
        }
        people.insert(&user.user_id, spec.person.clone());
        principals.insert(id, spec);
    }

    let document = |kind: DocumentKind, id: &str, spec: Value| FolderDocument {
        kind,
        id: id.to_owned(),
        namespace: args.namespace.to_string(),
        owner: "IAM Identity Center".to_owned(),
        spec,
    };
    let mut documents = Vec::new();
    for (id, members) in &groups {
        let members: BTreeSet<Person> = members.iter().filter_map(|user| people.get(user)).cloned().collect();
        let spec = GroupSpec { members: Vec::from_iter(members) };
        spec.validate().map_err(|error| CliError::Usage(format!("the group `{id}`: {error}")))?;
        documents.push(document(DocumentKind::Group, id.as_str(), json!(spec)));
    }
    documents.extend(principals.iter().map(|(id, spec)| document(DocumentKind::Principal, id, json!(spec))));
    known.require_room(&documents)?;
    let texts: Vec<String> = documents.iter().map(to_yaml).collect();
    replace(&args.folder, &file, &format!("{HEADER}{}", texts.join("---\n")))?;

    let present: BTreeSet<&Person> = people.values().collect();
    let before: BTreeSet<&Person> = known.imported.values().map(|(_, spec)| &spec.person).collect();
    let removed: Vec<&str> = before.difference(&present).map(|person| person.as_str()).collect();
    if console.json {
        let (file, groups) = (file.to_string_lossy(), Vec::from_iter(groups.keys()));
        console.out_json(
            &json!({ "file": file, "groups": groups, "people": present, "removed": removed, "warnings": warnings }),
        )?;
    }
    let counts = [count(groups.len() as u64, "group"), count(principals.len() as u64, "principal")];
    console.note(&format!("`{}` has {}", inert(&file.to_string_lossy()), counts.join(" and ")));
    if !removed.is_empty() {
        console.note(&format!("removed: {}", removed.join(", ")));
    }
    warnings.iter().for_each(|warning| console.note(&format!("warning: {}", inert(warning))));
    if slack.is_none() {
        console.note("SLACK_BOT_TOKEN is not set, so Slack users were not looked up or updated");
    }
    console.note(&format!("next: plangate config plan {}", shell_word(&inert(&args.folder.to_string_lossy()))));
    Ok(Exit::Success)
}

/// The groups with these names, by the ids of their documents.
fn chosen<'a>(all: &'a [Group], names: &[String], known: &Known) -> Result<BTreeMap<DocumentId, &'a Group>, CliError> {
    let mut chosen = BTreeMap::<DocumentId, &Group>::new();
    for name in names.iter().map(|name| name.trim()) {
        let refuse = |problem: String| CliError::Usage(inert(&format!("the group `{name}` {problem}")));
        let group = all.iter().find(|group| group.display_name == name).ok_or_else(|| {
            let similar = nearest(name, all.iter().map(|group| group.display_name.as_str()));
            refuse(format!(
                "is not in the identity store{}",
                similar.map(|name| format!("; did you mean `{name}`?")).unwrap_or_default()
            ))
        })?;
        let id: DocumentId = simplified(name, "")
            .parse()
            .map_err(|_| refuse("needs 1 to 64 Latin letters or digits in its name".to_owned()))?;
        let is_taken = known.documents.contains(&(DocumentKind::Group, id.to_string()));
        if is_taken || chosen.insert(id.clone(), group).is_some_and(|other| other.group_id != group.group_id) {
            return Err(refuse(format!("would get the id `{id}`, which another group has")));
        }
    }
    Ok(chosen)
}

/// The principal of a user with its id. It keeps the name and the Slack user of the last import.
fn principal(user: &User, roles: &[IamMatch], known: &mut Known) -> Result<(String, PrincipalSpec), String> {
    let (id, person, slack) = match known.imported.get(&user.user_name.to_lowercase()) {
        Some((id, before)) => (id.clone(), before.person.clone(), before.slack.clone()),
        None => {
            let advice = "another principal has this name; if it is the same person, add the user name as `session` to that person's principal";
            let person = known.new_person(&user.user_name).ok_or(advice)?;
            (principal_id(&person), person, Vec::new())
        }
    };
    let mut iam = Vec::new();
    for identity in roles.iter().map(|role| IamMatch { session: Some(user.user_name.clone()), ..role.clone() }) {
        iam.extend((!iam.contains(&identity)).then_some(identity));
    }
    let spec =
        PrincipalSpec { person, bot: false, writes_on_request: None, iam, slack, forge: Vec::new(), oidc: Vec::new() };
    spec.validate().map_err(|error| error.to_string())?;
    Ok((id, spec))
}

/// Writes the file in one step, because applying half of it would remove people.
fn replace(folder: &Path, file: &Path, text: &str) -> Result<(), CliError> {
    let hidden = folder.join(format!(".{FILE}.new"));
    let write = || {
        std::fs::create_dir_all(folder)?;
        let mut new = std::fs::File::create(&hidden)?;
        new.write_all(text.as_bytes())?;
        new.sync_all()?;
        std::fs::rename(&hidden, file)
    };
    write().map_err(|source| CliError::Write { path: inert(&file.to_string_lossy()), source })
}
