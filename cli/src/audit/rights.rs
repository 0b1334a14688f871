//! The rights of people in a period, from the versions of grants, groups, principals and workspaces.
//!
//! A right lasts while all documents that it depends on are in effect together.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{DocumentId, Person};
use plangate_base::time::Timestamp;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::PrincipalSpec;
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::ledgers::{Ledgers, Version};
use crate::args::moment::Period;

/// The name of the role `AdministratorRoleArn` in grants. It needs no principal.
const FIRST_ADMINISTRATOR: &str = "administrator";

/// What a grant allowed one person in one place.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct Right {
    pub(super) person: String,
    pub(super) bot: bool,
    /// `*` is everything. `None` is the namespace itself, with its future workspaces and its other documents.
    pub(super) workspace: Option<String>,
    pub(super) workspace_name: Option<String>,
    pub(super) namespace: Option<String>,
    pub(super) actions: Vec<String>,
    pub(super) grant: String,
    /// The group that the grant names.
    pub(super) group: Option<String>,
    /// The first and the last second within the period.
    pub(super) from: Timestamp,
    pub(super) to: Timestamp,
}

/// A document about which the events cannot answer, so rights may be missing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct Gap {
    pub(super) document: DocumentKind,
    pub(super) id: String,
    pub(super) name: Option<String>,
    pub(super) from: Timestamp,
    pub(super) to: Timestamp,
    pub(super) why: &'static str,
}

/// The answer to a [`Question`].
#[derive(Debug, Default, Serialize)]
pub(super) struct Rights {
    pub(super) rights: Vec<Right>,
    pub(super) unanswered: Vec<Gap>,
}

/// Which rights are asked for.
pub(super) struct Question<'a> {
    pub(super) period: Period,
    pub(super) workspaces: Option<BTreeSet<&'a str>>,
    pub(super) action: Option<Action>,
}

/// A version, with the part of the period in which it was in effect.
#[derive(Clone, Copy)]
struct InEffect<'a> {
    id: &'a str,
    version: &'a Version,
    period: Period,
}

/// The spec of a version, with the part of the period in which it was in effect.
struct SpecInEffect<'a, T> {
    id: &'a str,
    spec: T,
    period: Period,
}

/// A workspace or a namespace, and when a grant covered it.
struct Place<'a> {
    workspace: Option<&'a str>,
    name: Option<&'a str>,
    namespace: Option<&'a str>,
    period: Period,
}

impl Question<'_> {
    pub(super) fn answer(&self, ledgers: &Ledgers) -> Rights {
        let mut found = Rights::default();
        let people = People::of(ledgers, self.period, &mut found.unanswered);
        let mut workspaces = Workspaces::default();
        for entry @ InEffect { id, version, .. } in in_effect(ledgers, DocumentKind::Workspace, self.period) {
            if self.workspaces.as_ref().is_none_or(|wanted| wanted.contains(id)) {
                workspaces.by_id.entry(id).or_default().push(entry);
                workspaces.by_namespace.entry(version.namespace.as_deref()).or_default().push(entry);
            }
        }
        let mut needs_namespaces = false;
        let grants = specs::<GrantSpec>(ledgers, DocumentKind::Grant, self.period, &mut found.unanswered);
        for SpecInEffect { id, spec: grant, period } in grants {
            let Some(period) = before(period, grant.until) else { continue };
            if self.action.is_some_and(|action| !grant.has_action(action)) {
                continue;
            }
            needs_namespaces |= !grant.namespaces.is_empty();
            let places = self.places(&grant, period, &workspaces);
            for holder in people.holders(&grant, period) {
                let actions = self.actions(&grant, holder.bot);
                if actions.is_empty() {
                    continue;
                }
                for place in &places {
                    found.rights.extend(common(place.period, holder.period).map(|period| Right {
                        person: holder.person.to_owned(),
                        bot: holder.bot,
                        workspace: place.workspace.map(str::to_owned),
                        workspace_name: place.name.map(str::to_owned),
                        namespace: place.namespace.map(str::to_owned),
                        actions: actions.clone(),
                        grant: id.to_owned(),
                        group: holder.group.map(str::to_owned),
                        from: period.first,
                        to: period.last,
                    }));
                }
            }
        }
        if needs_namespaces && let Some(unplaced) = workspaces.by_namespace.get(&None) {
            let why = "the audit log does not record this workspace's namespace, so permissions granted by namespace may be missing";
            found.unanswered.extend(unplaced.iter().map(|entry| gap(DocumentKind::Workspace, *entry, why)));
        }
        found.rights.sort();
        found.rights.dedup_by(|next, right| right.absorb(next));
        found
    }

    /// The actions of a grant that are asked for, and that its holder can take.
    fn actions(&self, grant: &GrantSpec, is_bot: bool) -> Vec<String> {
        let wanted = grant.actions.iter().filter(|action| self.action.is_none_or(|only| action.includes(only)));
        let possible = wanted.filter(|action| !is_bot || **action != Action::Approve);
        let names = possible.filter_map(|action| Some(serde_json::to_value(action).ok()?.as_str()?.to_owned()));
        names.collect::<BTreeSet<_>>().into_iter().collect()
    }

    fn places<'a>(&self, grant: &'a GrantSpec, period: Period, workspaces: &Workspaces<'a>) -> Vec<Place<'a>> {
        let mut places = Vec::new();
        let mut covered: Vec<&InEffect<'a>> = Vec::new();
        for scope in &grant.workspaces {
            match scope {
                Scope::Workspace(id) => covered.extend(workspaces.by_id.get(id.as_str()).into_iter().flatten()),
                Scope::Everywhere(_) => {
                    return vec![Place { workspace: Some("*"), name: None, namespace: None, period }];
                }
            }
        }
        // A workspace without a known namespace can be in any of them.
        let lists_namespaces = self.workspaces.is_none() || workspaces.by_namespace.contains_key(&None);
        for namespace in grant.namespaces.iter().map(|name| Some(name.as_str())) {
            covered.extend(workspaces.by_namespace.get(&namespace).into_iter().flatten());
            places.extend(lists_namespaces.then_some(Place { workspace: None, name: None, namespace, period }));
        }
        places.extend(covered.into_iter().map(|&InEffect { id, version, period }| Place {
            workspace: Some(id),
            name: version.name(),
            namespace: version.namespace.as_deref(),
            period,
        }));
        places
    }
}

impl Right {
    /// Extends this right by `next`, if that is the same one without a pause.
    fn absorb(&mut self, next: &Self) -> bool {
        let is_same = *self == Self { from: self.from, to: self.to, ..next.clone() };
        let continues = is_same && next.from <= self.to.plus_seconds(1);
        if continues {
            self.to = self.to.max(next.to);
        }
        continues
    }
}

#[derive(Default)]
struct Workspaces<'a> {
    by_id: BTreeMap<&'a str, Vec<InEffect<'a>>>,
    by_namespace: BTreeMap<Option<&'a str>, Vec<InEffect<'a>>>,
}

/// When people had a principal, and when they were in groups.
struct People {
    /// Whether a principal is that of a bot, by its person.
    principals: BTreeMap<String, Vec<(bool, Period)>>,
    /// The members, by their group.
    members: BTreeMap<String, Vec<(String, Period)>>,
}

/// A person with a usable grant.
struct Holder<'a> {
    person: &'a str,
    bot: bool,
    group: Option<&'a str>,
    period: Period,
}

impl People {
    fn of(ledgers: &Ledgers, period: Period, gaps: &mut Vec<Gap>) -> Self {
        let principals = BTreeMap::from([(FIRST_ADMINISTRATOR.to_owned(), vec![(false, period)])]);
        let mut people = Self { principals, members: BTreeMap::new() };
        let principals = specs::<PrincipalSpec>(ledgers, DocumentKind::Principal, period, gaps);
        for SpecInEffect { spec: principal, period, .. } in principals {
            people.principals.entry(principal.person.to_string()).or_default().push((principal.bot, period));
        }
        for SpecInEffect { id, spec: group, period } in specs::<GroupSpec>(ledgers, DocumentKind::Group, period, gaps) {
            let members = group.members.iter().map(|member| (member.to_string(), period));
            people.members.entry(id.to_owned()).or_default().extend(members);
        }
        people
    }

    /// The people that a grant names, while they had a principal: without one, they could not sign in.
    fn holders<'a>(&'a self, grant: &'a GrantSpec, period: Period) -> Vec<Holder<'a>> {
        let (person, group) = (grant.person.as_ref().map(Person::as_str), grant.group.as_ref().map(DocumentId::as_str));
        let members = group.and_then(|group| self.members.get(group)).into_iter().flatten();
        let members = members.filter_map(|(member, within)| Some((member.as_str(), common(period, *within)?)));
        let with_principal = |(person, period): (&'a str, Period)| {
            let principals = self.principals.get(person).into_iter().flatten();
            principals
                .filter_map(move |&(bot, within)| Some(Holder { person, bot, group, period: common(period, within)? }))
        };
        person.map(|person| (person, period)).into_iter().chain(members).flat_map(with_principal).collect()
    }
}

fn in_effect(ledgers: &Ledgers, kind: DocumentKind, period: Period) -> impl Iterator<Item = InEffect<'_>> {
    ledgers.versions(kind).filter_map(move |(id, version)| {
        let since = common(period, Period { first: version.from, last: period.last })?;
        Some(InEffect { id, version, period: before(since, version.until)? })
    })
}

/// The specs of a kind that were in effect. One of a later release is a gap, because its new fields may limit or extend rights.
fn specs<'a, T: DeserializeOwned>(
    ledgers: &'a Ledgers,
    kind: DocumentKind,
    period: Period,
    gaps: &mut Vec<Gap>,
) -> Vec<SpecInEffect<'a, T>> {
    let mut specs = Vec::new();
    for entry @ InEffect { id, version, period } in in_effect(ledgers, kind, period) {
        match T::deserialize(&version.spec) {
            Ok(spec) => specs.push(SpecInEffect { id, spec, period }),
            Err(_) => {
                gaps.push(gap(kind, entry, "this CLI version cannot read the document, so permissions may be missing"))
            }
        }
    }
    specs
}

fn gap(document: DocumentKind, InEffect { id, version, period }: InEffect<'_>, why: &'static str) -> Gap {
    let name = version.name().map(str::to_owned);
    Gap { document, id: id.to_owned(), name, from: period.first, to: period.last, why }
}

fn common(one: Period, other: Period) -> Option<Period> {
    let (first, last) = (one.first.max(other.first), one.last.min(other.last));
    (first <= last).then_some(Period { first, last })
}

/// The part of a period before `end`.
fn before(period: Period, end: Option<Timestamp>) -> Option<Period> {
    end.map_or(Some(period), |end| common(period, Period { first: period.first, last: end.minus_seconds(1) }))
}
