//! Finds resources, the unchanged ones too, by what other resources and sentences call them. No decision depends on it.

use plangate_base::hashing::{HashMap, HashSet};
use plangate_plan::address::{AddressParts, is_data_source};
use plangate_redacted_plan::RedactedPlanView;

use super::entry::{ATTACHED_POLICY, Entry, Link};
use super::supplement::{IndexSupplement, identifying_hole};

/// Modules often add rules and policies to those of other modules.
const SHARED_OWNERS: [&str; 2] = ["aws_iam_role", "aws_security_group"];

/// What a supporting resource, such as a rule or an attachment, belongs to.
#[derive(Debug, Clone, Copy)]
pub enum Owner<'i> {
    Known(&'i Entry),
    /// This new resource, or another new one of its type.
    Likely(&'i Entry),
    /// An object that the workspace does not manage: its type, and its name or id.
    Outside(&'static str, &'i str),
}

/// Positions in `entries`, by a type and a text.
#[derive(Default)]
struct ByType(HashMap<String, HashMap<String, Vec<usize>>>);

impl ByType {
    fn add(&mut self, kind: &str, text: &str, position: usize) {
        self.0.entry(kind.to_owned()).or_default().entry(text.to_owned()).or_default().push(position);
    }

    fn get(&self, kind: &str, text: &str) -> &[usize] {
        self.0.get(kind).and_then(|all| all.get(text)).map_or(&[], Vec::as_slice)
    }
}

#[derive(Default)]
pub struct Directory {
    /// Those of the redacted plan in its order, and then the unchanged ones.
    entries: Vec<Entry>,
    supplement: IndexSupplement,
    by_address: HashMap<String, usize>,
    by_identifier: HashMap<String, usize>,
    by_name: ByType,
    by_exact_name: ByType,
    /// The resources that the apply creates, by each module around them.
    new_in_module: ByType,
    /// By the address of a resource, its parts after the apply. Those of a policy are its attachments.
    parts: HashMap<String, Vec<usize>>,
    /// The types of the data sources that the apply reads.
    read_types: HashSet<String>,
}

impl Directory {
    pub(super) fn new(plan: &RedactedPlanView<'_>, mut supplement: IndexSupplement) -> Self {
        let mut entries: Vec<Entry> = plan.resources.iter().map(|one| Entry::new(one, &one.address)).collect();
        entries.append(&mut supplement.unchanged);

        let mut directory = Self { supplement, ..Self::default() };
        for (position, entry) in entries.iter().enumerate() {
            directory.insert(position, entry);
        }
        directory.entries = entries;

        let mut parts = HashMap::<_, Vec<_>>::default();
        for (position, entry) in directory.entries.iter().enumerate().filter(|(_, one)| !one.ends) {
            let owner = if let Some(Owner::Known(owner)) = directory.owner(entry) { Some(owner) } else { None };
            for whole in owner.into_iter().chain(directory.attached_by(entry)) {
                parts.entry(whole.address.clone()).or_default().push(position);
            }
        }
        Self { parts, ..directory }
    }

    fn insert(&mut self, position: usize, entry: &Entry) {
        if is_data_source(&entry.address) {
            self.read_types.insert(entry.kind.clone());
            return;
        }
        if entry.is_deposed {
            return;
        }

        self.by_address.insert(entry.address.clone(), position);
        for identifier in &entry.identifiers {
            // The policy of a bucket has the id of the bucket.
            if entry.link.is_none() || !self.by_identifier.contains_key(identifier) {
                self.by_identifier.insert(identifier.clone(), position);
            }
        }
        if let Some(name) = &entry.name {
            self.by_name.add(&entry.kind, name, position);
        }
        if let Some(name) = &entry.exact_name {
            self.by_exact_name.add(&entry.kind, name, position);
        }
        if entry.is_created {
            modules_around(&entry.address).for_each(|module| self.new_in_module.add(&entry.kind, module, position));
        }
    }

    /// The resources of the redacted plan in its order, and then the unchanged ones.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }

    /// Whether the workspace has no resources yet.
    pub fn is_all_new(&self) -> bool {
        self.entries.iter().all(|entry| entry.is_created || is_data_source(&entry.address))
    }

    /// Whether a new resource is known to have a provisioner.
    pub const fn runs_provisioner(&self) -> bool {
        self.supplement.runs_provisioner
    }

    /// The object in use at a displayed address.
    pub fn at(&self, address: &str) -> Option<&Entry> {
        self.entries.get(*self.by_address.get(address)?)
    }

    /// The resource that has this generated id, ARN or URL, or is predicted to get it.
    pub fn identified_by(&self, text: &str) -> Option<&Entry> {
        match self.by_identifier.get(text) {
            Some(position) => self.entries.get(*position),
            None => self.at(self.supplement.holes.get(identifying_hole(text)?)?),
        }
    }

    /// The resource whose id an unknown attribute is predicted to get.
    pub fn predicted(&self, address: &str, attribute: &str) -> Option<&Entry> {
        self.at(self.supplement.references.get(&(address.to_owned(), attribute.to_owned()))?)
    }

    /// The only resource of a type with exactly this name.
    pub fn named(&self, kind: &str, name: &str) -> Option<&Entry> {
        let [only] = self.by_exact_name.get(kind, name) else { return None };
        self.entries.get(*only)
    }

    /// Whether a resource that people call `noun` has exactly this name.
    pub fn has_name(&self, noun: &str, name: &str) -> bool {
        self.by_exact_name.0.iter().any(|(kind, all)| all.contains_key(name) && plangate_catalog::noun(kind) == noun)
    }

    /// The name of a resource, unless another one of its type has it too. A key has that of its alias.
    pub fn unique_name<'e>(&'e self, entry: &'e Entry) -> Option<&'e str> {
        match &entry.name {
            Some(name) => (self.by_name.get(&entry.kind, name).len() <= 1).then_some(name),
            None if entry.kind == "aws_kms_key" => {
                self.parts_of(entry).find_map(|part| part.name.as_ref()?.strip_prefix("alias/"))
            }
            None => None,
        }
    }

    /// `None` for a resource that supports no other, and if the plan does not tell which.
    pub fn owner<'i>(&'i self, entry: &'i Entry) -> Option<Owner<'i>> {
        let (attribute, link) = entry.link.as_ref()?;
        let mut kinds = entry.rule?.1.part_of.get(*attribute)?.split('|');
        if let Some(owner) = kinds.clone().find_map(|kind| self.follow(entry, attribute, link, kind)) {
            return Some(Owner::Known(owner));
        }
        match link {
            // The name can be that of a neighbor whose own name is redacted.
            Link::Text(_) if kinds.clone().any(|kind| self.has_nameless_neighbor(entry, kind)) => None,
            Link::Text(text) if kinds.clone().count() == 1 => Some(Owner::Outside(kinds.next()?, text)),
            Link::Text(_) => None,
            // The apply can look up an existing object.
            _ if !entry.is_created || kinds.clone().any(|kind| self.read_types.contains(kind)) => None,
            _ => kinds.find_map(|kind| self.nearest_new(entry, kind)),
        }
    }

    fn has_nameless_neighbor(&self, part: &Entry, kind: &str) -> bool {
        let module = modules_around(&part.address).next().unwrap_or_default();
        let [only] = self.new_in_module.get(kind, module) else { return false };
        !module.is_empty() && self.entries.get(*only).is_some_and(|neighbor| neighbor.name.is_none())
    }

    fn nearest_new(&self, part: &Entry, kind: &str) -> Option<Owner<'_>> {
        let nearest = modules_around(&part.address)
            .map(|module| self.new_in_module.get(kind, module))
            .find(|all| !all.is_empty())?;
        let candidates = if SHARED_OWNERS.contains(&kind) { self.new_in_module.get(kind, "") } else { nearest };
        let first = self.entries.get(*nearest.first()?)?;
        Some(if candidates.len() == 1 && !part.hides_owner() { Owner::Known(first) } else { Owner::Likely(first) })
    }

    /// What supports a resource after the apply: the policies of a role, the rules of a group.
    pub fn parts_of(&self, whole: &Entry) -> impl Iterator<Item = &Entry> + use<'_> {
        self.parts.get(&whole.address).into_iter().flatten().filter_map(|position| self.entries.get(*position))
    }

    /// The roles, users and groups to which the workspace attaches a policy after the apply. `None` without any, or if one is not known.
    pub fn holders(&self, policy: &Entry) -> Option<Vec<Owner<'_>>> {
        if policy.kind != "aws_iam_policy" {
            return None;
        }
        let owners = self
            .parts_of(policy)
            .map(|attachment| self.owner(attachment).filter(|owner| !matches!(owner, Owner::Likely(_))));
        owners.collect::<Option<Vec<_>>>().filter(|all| !all.is_empty())
    }

    /// The policy of an attachment, if the workspace manages it.
    pub fn attached_by(&self, attachment: &Entry) -> Option<&Entry> {
        self.follow(attachment, ATTACHED_POLICY, attachment.policy.as_ref()?, "aws_iam_policy")
    }

    fn follow(&self, from: &Entry, attribute: &str, link: &Link, kind: &str) -> Option<&Entry> {
        let is_of_kind = |entry: &&Entry| entry.kind == kind;
        let predicted = || self.predicted(&from.address, attribute).filter(is_of_kind);
        match link {
            Link::Text(text) => {
                // Application Auto Scaling writes `service/CLUSTER/NAME`.
                let name = if attribute == "resource_id" { text.rsplit(['/', ':']).next()? } else { text };
                self.identified_by(text).filter(is_of_kind).or_else(|| self.named(kind, name))
            }
            Link::Reference(addresses) => predicted().or_else(|| {
                let mut found = addresses.iter().filter_map(|address| self.at(address)).filter(is_of_kind);
                found.next().filter(|first| found.all(|other| other.address == first.address))
            }),
            Link::Unknown => predicted(),
            Link::Redacted => None,
        }
    }
}

/// The modules that contain a resource, the innermost first. The root module is empty.
fn modules_around(address: &str) -> impl Iterator<Item = &str> {
    let own = AddressParts::of(address).and_then(|parts| parts.module).unwrap_or_default();
    std::iter::successors(Some(own), |module| {
        (!module.is_empty()).then(|| module.rsplit_once(".module.").map_or("", |(parent, _)| parent))
    })
}
