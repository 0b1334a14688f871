//! Decides which questions a plan raises. The plan phase and the checks both use this, so they arrive at the same keys.

use std::cell::{LazyCell, OnceCell};

use plangate_base::digest::Digest;
use plangate_base::hashing::HashMap;
use plangate_catalog::lookups::Users;
use plangate_catalog::name::{Collision, Scope};
use plangate_catalog::reference::Needed;
use plangate_catalog::{canonical, lookups};
use plangate_plan::actions::Actions;
use plangate_plan::address::{block_of_address, is_managed};
use plangate_plan::clauses::Subject as _;
use plangate_plan::document::{Lookup, LookupQuestion, Row};
use plangate_plan::provider_target::is_region;
use plangate_plan::value::Value;
use plangate_redacted_plan::Shown;

use super::named::{self, NameReader, Target, Use};
use super::owners::{AWS_ACCOUNT, Owners, Ownership};
use crate::objects::is_deletion_skipped;
use crate::objects::places::{Place, Places};
use crate::subject::Resource;
use crate::workspace::Workspace;

const KEY_CHARS: usize = 24;

/// A managed resource of AWS that the plan changes.
#[derive(Clone, Copy)]
pub(super) struct Change<'m, 'd> {
    pub(super) row: &'m Row<'d>,
    pub(super) shown: &'m Resource<'m>,
}

/// Where a resource's provider acts, as far as that is known.
#[derive(PartialEq, Eq)]
pub(super) struct Location {
    pub(super) account: Option<String>,
    pub(super) region: Option<String>,
}

pub(super) struct Survey<'w, 'm, 'd> {
    pub(super) workspace: &'w Workspace<'m, 'd>,
    owners: Owners<'w, 'm, 'd>,
    names: NameReader,
    account: Option<&'m str>,
    places: OnceCell<Places<'m>>,
    /// By each text that a changed resource had: the types of those resources.
    former_users: OnceCell<HashMap<&'m str, Vec<&'m str>>>,
}

impl Location {
    /// Whether the account and the region in the name of `target` are known to be these.
    pub(super) fn has(&self, target: &Target) -> bool {
        let agrees = |named: &Option<String>, own: &Option<String>| named.is_none() || named == own;
        agrees(&target.id.account, &self.account) && agrees(&target.id.region, &self.region)
    }

    /// Whether `target` is here, unless its name says otherwise.
    pub(super) fn may_have(&self, target: &Target) -> bool {
        let account = target.id.account.as_ref().filter(|account| *account != AWS_ACCOUNT);
        let agrees = |named: Option<&String>, own: &Option<String>| {
            named.zip(own.as_ref()).is_none_or(|(named, own)| named == own)
        };
        agrees(account, &self.account) && agrees(target.id.region.as_ref(), &self.region)
    }
}

impl<'w, 'm, 'd> Survey<'w, 'm, 'd> {
    pub(super) fn new(workspace: &'w Workspace<'m, 'd>, account: Option<&'m str>) -> Self {
        Self {
            workspace,
            owners: Owners::new(workspace),
            names: NameReader::default(),
            account,
            places: OnceCell::new(),
            former_users: OnceCell::new(),
        }
    }

    pub(super) fn changes(&self) -> impl Iterator<Item = Change<'m, 'd>> + use<'m, 'd> {
        // A redacted plan has these rows, in their order.
        let rows = self.workspace.document.planned().rows.iter().filter(|row| !row.is_unchanged());
        let shown = self.workspace.projection.view().map_or(&[][..], |view| &view.resources);
        let changes = rows.zip(shown).map(|(row, shown)| Change { row, shown });
        changes.filter(|Change { row, .. }| row.kind.starts_with("aws_") && is_managed(&row.address))
    }

    pub(super) fn uses(&self, change: Change<'m, 'd>) -> Vec<Use> {
        let actions = &change.row.actions;
        if actions.creates() || *actions == Actions::Update { self.names.uses(change.shown) } else { Vec::new() }
    }

    pub(super) fn outside_uses(&self, change: Change<'m, 'd>) -> Vec<Use> {
        let mut uses = self.uses(change);
        uses.retain(|one| self.ownership(change, &one.target).is_outside());
        uses
    }

    /// What the workspace has to do with an object that `change` names. One of that name in another place is another object.
    pub(super) fn ownership(&self, change: Change<'m, 'd>, target: &Target) -> Ownership<'w, 'm, 'd> {
        let user = LazyCell::new(|| self.location(change));
        self.owners.of(target, |owner| {
            if owner.scope == Scope::Global || (owner.arn.is_some() && owner.arn == target.id.arn) {
                return false;
            }
            let place = self.locate(owner.object.address(), owner.arn.as_deref(), owner.region.as_deref());
            let differs = |named: &Option<String>, default: &Option<String>, own: &Option<String>| {
                named.as_ref().or(default.as_ref()).zip(own.as_ref()).is_some_and(|(wanted, own)| wanted != own)
            };
            let is_regional = owner.scope == Scope::Region && !target.kind.can_have_replicas;
            differs(&target.id.account, &user.account, &place.account)
                || (is_regional && differs(&target.id.region, &user.region, &place.region))
        })
    }

    pub(super) fn location(&self, change: Change<'m, 'd>) -> Location {
        let text = |name: &str| {
            let attribute = change.shown.attributes.iter().find(|one| one.path == name)?;
            // A deletion is in the old place, and everything else in the new one.
            let side = if change.row.actions == Actions::Delete { &attribute.before } else { &attribute.after };
            if let Some(Shown::Known(value)) = side { value.text() } else { None }
        };
        self.locate(&change.row.address, text("arn"), text("region"))
    }

    fn locate(&self, address: &str, arn: Option<&str>, region: Option<&str>) -> Location {
        let Workspace { document, excerpts, .. } = self.workspace;
        let places = self.places.get_or_init(|| Places::of(document, excerpts.secrets(), self.account));
        let known = |place| if let Some(Place::Known(text)) = place { Some(text) } else { None };

        let region = region.filter(|region| is_region(region)).or_else(|| known(places.region(address, arn)));
        Location { account: known(places.account(address, arn)).map(str::to_owned), region: region.map(str::to_owned) }
    }

    /// `None` for an object that is only listed, or that is elsewhere.
    pub(super) fn lookup_of_use(&self, change: Change<'m, 'd>, one: &Use) -> Option<Lookup> {
        let has_remark = one.target.kind.facts.values().any(|fact| fact.remark.is_some());
        match one.needed {
            Needed::ToApply | Needed::ToRun => self.lookup(change, &one.target, LookupQuestion::Exists),
            Needed::Perhaps if has_remark => self.lookup(change, &one.target, LookupQuestion::Remarks),
            Needed::Perhaps => None,
        }
    }

    pub(super) fn lookup_of_partner(&self, change: Change<'m, 'd>, one: &Use) -> Option<Lookup> {
        self.lookup(change, one.partner.as_ref()?, LookupQuestion::Exists)
    }

    /// The names that a creation takes, unless the plan frees or imports them, or the configuration asks to overwrite.
    pub(super) fn new_names(&self, change: Change<'m, 'd>) -> Vec<((&'static str, Target), Lookup)> {
        if !change.row.actions.creates() {
            return Vec::new();
        }
        let rule = plangate_catalog::find(&change.row.kind).and_then(|entry| entry.name.as_ref());
        if let Some(rule) = rule.filter(|rule| rule.second_creation != Collision::Overwrites)
            && let Some(clauses) = &rule.overwrites_if
            && let [_, after] = named::sides(change.shown, |_| true)
            // The provider computes such a flag if it is not written.
            && after.holds(clauses) == Some(true)
        {
            return Vec::new();
        }

        let [_, names] = named::own(change.shown);
        let asked = names.into_iter().filter_map(|(attribute, target)| {
            let ownership = self.ownership(change, &target);
            let is_new = target.kind.has_chosen_name && !ownership.exists && !ownership.redacted.before;
            let lookup = is_new.then(|| self.lookup(change, &target, LookupQuestion::Exists))??;
            Some(((attribute, target), lookup))
        });
        asked.collect()
    }

    /// The object that a change deletes, if it can have users, and the plan's own could be told from others.
    pub(super) fn deleted(&self, change: Change<'m, 'd>) -> Option<((&'static str, Target), Lookup)> {
        let kind = canonical(&change.row.kind);
        let users = lookups().kinds.values().find_map(|one| one.users.as_ref().filter(|users| users.of == kind))?;
        let [before, _] = named::sides(change.shown, |_| true);
        if !change.row.actions.destroys() || is_deletion_skipped(kind, &before) == Some(true) {
            return None;
        }

        let [names, _] = named::own(change.shown);
        let (attribute, target) = names.into_iter().find(|(_, target)| target.kind.users.is_some())?;
        let former = self.former_users().get(target.id.arn.as_ref().unwrap_or(&target.id.name).as_str());
        if former.into_iter().flatten().any(|other| *other != kind && !users.shown_by.contains_key(*other)) {
            return None;
        }
        let lookup = self.lookup(change, &target, LookupQuestion::Users { changed: self.changed_users(users)? })?;
        Some(((attribute, target), Lookup { call: &users.call, ..lookup }))
    }

    fn former_users(&self) -> &HashMap<&'m str, Vec<&'m str>> {
        self.former_users.get_or_init(|| {
            let mut all = HashMap::<_, Vec<_>>::default();
            for Change { shown, .. } in self.changes() {
                for attribute in &shown.attributes {
                    let Some(Shown::Known(value)) = &attribute.before else { continue };
                    // Lists of ids can be written with commas.
                    for text in value.texts().flat_map(|text| text.split(',')) {
                        all.entry(text).or_default().push(canonical(&shown.kind));
                    }
                }
            }
            all
        })
    }

    /// The texts by which a response shows the resources that the plan changes. `None` if one is redacted.
    fn changed_users(&self, users: &Users) -> Option<Vec<String>> {
        let mut texts = Vec::new();
        for change in self.changes().filter(|change| change.row.actions != Actions::Create) {
            let Some(names) = users.shown_by.get(canonical(&change.row.kind)).filter(|names| !names.is_empty()) else {
                continue;
            };
            let [before, _] = named::sides(change.shown, |name| names.iter().any(|one| one == name));
            if before.has_unseen() {
                return None;
            }
            texts.extend(Value::texts(&before).filter(|text| !text.is_empty()).map(str::to_owned));
        }
        Some(texts)
    }

    fn lookup(&self, change: Change<'m, 'd>, target: &Target, question: LookupQuestion) -> Option<Lookup> {
        let location = self.location(change);
        let call = target.kind.call.as_ref()?;
        if !target.is_complete() || !location.may_have(target) {
            return None;
        }

        // The account is left out, because only a run knows that of the workspace.
        let provider = self.workspace.document.facts().aws.of_blocks.get(&block_of_address(&change.row.address));
        let is_about_users = matches!(question, LookupQuestion::Users { .. });
        let mut key =
            Digest::of(format!("{:?}", (provider, &location.region, target.digest(), is_about_users)).as_bytes()).hex();
        key.truncate(KEY_CHARS);
        let Location { account, region } = location;
        Some(Lookup { key, account, region, kind: target.kind, call, object: target.id.clone(), question })
    }
}
