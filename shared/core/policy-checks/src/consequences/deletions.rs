//! Describes resources that are destroyed, replaced or removed from the state.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use plangate_base::display::capital;
use plangate_catalog::canonical;
use plangate_catalog::deletion::Fate;
use plangate_findings::{Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::network::{ListKind, Peer, Peers, is_outgoing};

use super::consequence::{Consequence, ConsequenceKind};
use crate::access::StepBudget;
use crate::access::losses::{Losses, gives_access};
use crate::description::{Description, OBJECT, codes, listed};
use crate::index::WorkspaceIndex;
use crate::object_name::name_resource;
use crate::objects::{Remains, is_deletion_skipped, remains};
use crate::revisions::{is_release_replacement, reads_as_revision};
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::subject::{Resource, subject_key};

const MAX_NAMED_USERS: usize = 3;

pub(super) fn describe<'v>(workspace: &WorkspaceIndex<'v, '_>, budget: &StepBudget) -> Vec<Consequence<'v>> {
    let resources = &workspace.plan.resources;
    let losses = LazyCell::new(|| Losses::from_index(workspace, budget));
    let Dependencies { users, owners } = Dependencies::new(workspace);
    let all = resources.iter().zip(remains(workspace)).enumerate();
    let removed =
        all.filter(|(_, (one, _))| (one.actions.destroys() || one.actions.forgets()) && !reads_as_revision(one));

    let consequences = removed.map(|(index, (resource, remains))| {
        let object = name_resource(resource);
        let users = users.get(&index).map_or(&[][..], Vec::as_slice);
        let is_only_a_setting = remains.is_none() && resource.details.users.is_none();
        let is_dispensable = gives_access(&resource.kind)
            && resource.details.deposed.is_none()
            && losses.is_dispensable(&resource.address);
        let removal = removal(resource, users);
        let removal = if is_dispensable { removal.with_severity(Severity::Medium) } else { removal };
        Consequence {
            address: &resource.address,
            deposed: subject_key(resource).1,
            kind: ConsequenceKind::Removal,
            description: with_data_loss(removal, remains).name_object(&object),
            object,
            owner: if is_only_a_setting { owners.get(&index).copied() } else { None },
        }
    });
    consequences.collect()
}

/// How the changed resources depend on the destroyed ones. Keys are positions in the plan.
#[derive(Default)]
struct Dependencies<'v> {
    /// For a destroyed resource, those that use it now and still exist after the apply.
    users: BTreeMap<usize, Vec<&'v str>>,
    /// For a setting, the resource that it is destroyed with.
    owners: BTreeMap<usize, &'v str>,
}

impl<'v> Dependencies<'v> {
    fn new(workspace: &WorkspaceIndex<'v, '_>) -> Self {
        let mut found = Self::default();
        for (index, user) in
            workspace.plan.resources.iter().enumerate().filter(|(_, one)| one.details.deposed.is_none())
        {
            let named = workspace.destroyed_named_by(user);
            for (target, used) in
                named.filter(|(_, used)| used.details.deposed.is_none() && used.address != user.address)
            {
                let is_setting =
                    canonical(&user.kind).strip_prefix(canonical(&used.kind)).is_some_and(|rest| rest.starts_with('_'));
                if is_setting && (user.actions == used.actions || user.actions.replaces() && used.actions.replaces()) {
                    found.owners.insert(index, &used.address);
                } else if user.actions != Actions::Delete && used.actions == Actions::DeleteThenCreate {
                    found.users.entry(target).or_default().push(&user.address);
                }
            }
        }
        found
    }
}

fn removal(resource: &Resource<'_>, changed_users: &[&str]) -> Description {
    let details = &resource.details;
    let is_destroyed = is_destroyed(resource);
    let (claim, what) = match resource.actions {
        Actions::Delete | Actions::Forget if !is_destroyed => {
            ("forgotten", "{OBJECT} will|will be removed from the state, but not destroyed")
        }
        _ if !is_destroyed => ("left-behind", "{OBJECT} will be replaced, and the old one stays behind unmanaged"),
        Actions::Delete => ("destroyed", "{OBJECT} will|will be destroyed"),
        Actions::DeleteThenCreate => ("destroyed-first", "{OBJECT} is destroyed before its replacement exists"),
        _ => ("replaced", "{OBJECT} will|will be replaced"),
    };
    let subject =
        if details.deposed.is_some() { text!("{OBJECT} is deposed (left over), and", OBJECT) } else { OBJECT.into() };
    let words = Text::from_template(what, &[("OBJECT", &subject)]);
    let text = Sentence::new(claim, &[&OBJECT, &details.deposed.is_some()], words);
    let mut description = Description::graded(text, []);

    description.details.extend(match (details.replaced_by.as_slice(), details.reason.as_deref()) {
        ([], Some("replace_because_tainted")) => Some(say!("tainted", "It|Each is tainted")),
        ([], _) => None,
        (causes, _) => Some(say!("replaced-by", "Changing {causes} forces the replacement", causes = codes(causes))),
    });

    if resource.actions == Actions::Delete
        && let Some(traffic) = allowed_traffic(resource)
    {
        description.text.words.make_singular();
        description.text.append(&say!("allowed", "~: it allows {traffic}", traffic));
    }

    let users = users_sentence(resource, changed_users);
    let is_outage = users.is_some() || is_destroyed && !is_disposable(resource);
    description.details.extend(users);

    let is_lost = resource.actions == Actions::Forget
        && plangate_catalog::find(&resource.kind).is_some_and(|entry| entry.deletion.secret_only_in_state);
    if is_lost {
        description.text =
            say!("secret-forgotten", "The secret of {OBJECT} will be lost~: only the state has it", OBJECT);
        description.remedy = Some(say!(
            "move-entry",
            "Move its state entry instead (docs/guides/move-resources.md#move-keys-and-passwords)"
        ));
    }
    description.with_severity(if is_outage || is_lost { Severity::High } else { Severity::Medium })
}

/// A redacted `skip_destroy` can be off.
fn is_destroyed(resource: &Resource<'_>) -> bool {
    let can_be_skipped =
        plangate_catalog::find(&resource.kind).is_some_and(|entry| entry.deletion.skipped_by.is_some());
    let is_skipped = || is_deletion_skipped(&resource.kind, &sides::before(resource)) == Some(true);
    resource.actions.destroys() && !(can_be_skipped && is_skipped())
}

fn is_disposable(resource: &Resource<'_>) -> bool {
    plangate_catalog::is_disposable(&resource.kind) || is_release_replacement(resource)
}

/// Describes a security group rule, whose address rarely says what it is for.
fn allowed_traffic(resource: &Resource<'_>) -> Option<Text> {
    if ListKind::of_rule(&resource.kind) != Some(ListKind::Group) {
        return None;
    }
    let rule = sides::before(resource);
    let traffic = ListKind::Group.parse_traffic(&rule).map(|traffic| Text::from(traffic.to_string()));

    let name = |peer: &Peer| match peer {
        Peer::Addresses(range) => Some(Text::name(&range.to_string())),
        Peer::Named(id) => Some(Text::name(id)),
        Peer::Itself => Some("the group itself".into()),
        Peer::Unseen { .. } => None,
    };
    let peers: Vec<Text> = Peers::parse(&rule).found.iter().filter_map(name).collect();
    match is_outgoing(&resource.kind, &rule) {
        Some(is_outgoing) if !peers.is_empty() => {
            let direction = if is_outgoing { "to" } else { "from" };
            let traffic = traffic.unwrap_or_else(|| "traffic".into());
            Some(text!("{traffic} {direction} {peers}", traffic, direction, peers = listed(peers)))
        }
        _ => traffic,
    }
}

fn users_sentence(resource: &Resource<'_>, changed_users: &[&str]) -> Option<Sentence> {
    let recorded = resource.details.users.as_ref();
    let named = recorded.map_or(&[][..], |users| &users.addresses);
    let unnamed = recorded.map_or(0, |users| usize::try_from(users.total).unwrap_or(0).saturating_sub(named.len()));

    // The diff lists those that will still name it. The others get the new object's values.
    let staying = named.iter().map(|user| Text::name(user)).chain(std::iter::repeat_n(Text::default(), unnamed));
    let staying = Text::list(staying, MAX_NAMED_USERS);
    let changed = changed_users.iter().copied().filter(|user| named.iter().all(|known| known != user));
    let changed = Text::list(changed.map(Text::name), MAX_NAMED_USERS);

    match (staying.is_empty(), changed.is_empty()) {
        (true, true) => None,
        // They have the ARN that it points to, as a function has that in its event target.
        _ if plangate_catalog::has_foreign_arn(&resource.kind) => {
            let others = Text::list([staying, changed].into_iter().filter(|list| !list.is_empty()), 2);
            Some(say!("same-target", "It refers to the same object as {others}", others))
        }
        (false, false) => Some(say!(
            "old-and-changed-users",
            "It|Each is still used by {staying}~. This plan changes how it is used by {changed}",
            staying,
            changed
        )),
        _ => Some(say!(
            "users",
            "It|Each is used by {users}",
            users = if staying.is_empty() { changed } else { staying }
        )),
    }
}

/// Makes lost data the headline.
fn with_data_loss(mut removal: Description, remains: Option<Remains>) -> Description {
    let Some(remains) = remains else { return removal };
    let what_remains = say!("remains", "What remains: {what}", what = remains.words);
    let (headline, detail) = match remains.fate {
        Fate::Recoverable | Fate::NamedSnapshot | Fate::Kept => {
            removal.details.push(what_remains);
            return removal.with_severity(if remains.fate == Fate::Kept { Severity::Medium } else { Severity::High });
        }
        Fate::Unknown => (
            say!("data-at-risk", "Data in {OBJECT} may be lost", OBJECT),
            say!("backup-unknown", "The plan does not show whether a backup exists"),
        ),
        Fate::PartlyLost => (say!("some-data-lost", "Data in {OBJECT} will be lost", OBJECT), what_remains),
        Fate::Lost => (
            say!("all-data-lost", "All data in {OBJECT} will be lost", OBJECT),
            say!("nothing-remains", "{why}", why = capital(&remains.words)),
        ),
    };

    let mut what = std::mem::replace(&mut removal.text, headline);
    what.words.make_singular();
    what.substitute(&OBJECT, &text!("it|each"));
    removal.details.insert(0, what);
    removal.details.push(detail);
    removal.with_severity(Severity::Critical)
}
