//! The resources of a workspace before and after the apply, by their addresses, ids, ARNs and names. It has only redacted values, and no decision
//! depends on it.

mod entry;

use std::collections::{HashMap, HashSet};

use plangate_plan::address::{AddressParts, is_data_source};
use plangate_projection::ProjectionView;

pub use entry::{Entry, UnchangedResources};
use entry::{Link, Rules};

/// What a supporting resource, such as a rule or an attachment, belongs to.
#[derive(Debug, Clone, Copy)]
pub enum Owner<'i> {
    Known(&'i Entry),
    /// This new resource, or another new one of its type.
    Likely(&'i Entry),
    /// An object that the workspace does not manage: its type, and its name or id.
    Outside(&'static str, &'i str),
}

/// Finds resources by what other resources and sentences call them.
#[derive(Default)]
pub struct WorkspaceIndex<'u> {
    /// In the order of the redacted plan.
    changed: Vec<Entry>,
    unchanged: &'u [Entry],
    by_address: HashMap<String, usize>,
    by_identifier: HashMap<String, usize>,
    /// By type and name.
    by_name: HashMap<(String, String), Vec<usize>>,
    /// The resources that the apply creates, by their type and each module around them.
    new_in_module: HashMap<(String, String), Vec<usize>>,
    /// The same by their type and label, which is how predictions name them.
    new_by_block: HashMap<String, Vec<usize>>,
    /// The attachments that remain of each policy.
    attachments: HashMap<String, Vec<usize>>,
    /// The types of the data sources that the apply reads.
    read_types: HashSet<String>,
}

impl<'u> WorkspaceIndex<'u> {
    /// `plan` must not have its predictions, because those replace the origins of unknown values.
    #[must_use]
    pub fn new(plan: &ProjectionView<'_>, unchanged: Option<&'u UnchangedResources>) -> Self {
        let mut rules = Rules::default();
        let changed: Vec<Entry> = plan.resources.iter().map(|one| Entry::new(one, &one.address, &mut rules)).collect();
        let unchanged = unchanged.map_or(&[][..], UnchangedResources::as_slice);

        let mut index = Self { unchanged, ..Self::default() };
        for (position, entry) in changed.iter().chain(unchanged).enumerate() {
            index.insert(position, entry);
        }
        index.changed = changed;

        let mut attachments = HashMap::<_, Vec<_>>::new();
        for (position, entry) in index.changed.iter().chain(unchanged).enumerate().filter(|(_, one)| !one.ends) {
            if let Some(policy) = entry.policy.as_ref().and_then(|link| index.follow(link, "aws_iam_policy")) {
                attachments.entry(policy.address.clone()).or_default().push(position);
            }
        }
        Self { attachments, ..index }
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
            self.by_name.entry((entry.kind.clone(), name.clone())).or_default().push(position);
        }
        if let Some(parts) = AddressParts::of(&entry.address).filter(|_| entry.is_created) {
            self.new_by_block.entry(format!("{}.{}", parts.kind, parts.name)).or_default().push(position);
            for module in modules_around(&entry.address) {
                self.new_in_module.entry((entry.kind.clone(), module.to_owned())).or_default().push(position);
            }
        }
    }

    /// The resources of the redacted plan, in its order.
    #[must_use]
    pub fn changed(&self) -> &[Entry] {
        &self.changed
    }

    /// The object in use at a displayed address.
    #[must_use]
    pub fn at(&self, address: &str) -> Option<&Entry> {
        self.get(*self.by_address.get(address)?)
    }

    /// The resource with this generated id, ARN or URL.
    #[must_use]
    pub fn identified_by(&self, text: &str) -> Option<&Entry> {
        self.get(*self.by_identifier.get(text)?)
    }

    /// The only new resource with this type and label, or else the only one in the module of the resource at `near`.
    #[must_use]
    pub fn new_block(&self, block: &str, near: &str) -> Option<&Entry> {
        const MAX_CANDIDATES: usize = 100;
        let all = self.new_by_block.get(block).filter(|all| all.len() <= MAX_CANDIDATES)?;
        let module = modules_around(near).next();
        let neighbors = all.iter().filter_map(|one| self.get(*one));
        match (
            all.as_slice(),
            neighbors.filter(|one| modules_around(&one.address).next() == module).collect::<Vec<_>>().as_slice(),
        ) {
            ([only], _) => self.get(*only),
            (_, [only]) => Some(only),
            _ => None,
        }
    }

    /// The name of a resource, unless another one of its type has it too.
    #[must_use]
    pub fn unique_name<'e>(&self, entry: &'e Entry) -> Option<&'e str> {
        let name = entry.name.as_ref()?;
        let namesakes = self.by_name.get(&(entry.kind.clone(), name.clone()));
        namesakes.is_none_or(|all| all.len() == 1).then_some(name)
    }

    /// `None` for a resource that supports no other, and if the plan does not tell which.
    #[must_use]
    pub fn owner<'i>(&'i self, entry: &'i Entry) -> Option<Owner<'i>> {
        let (kind, link) = entry.link.as_ref()?;
        if let Some(owner) = self.follow(link, kind) {
            return Some(Owner::Known(owner));
        }
        match link {
            Link::Text(text) => Some(Owner::Outside(kind, text)),
            // The apply can look up an existing object.
            _ if self.read_types.contains(*kind) || !entry.is_created => None,
            Link::Reference(_) | Link::Unknown | Link::Redacted => {
                let mut modules = modules_around(&entry.address);
                let all =
                    modules.find_map(|module| self.new_in_module.get(&((*kind).to_owned(), module.to_owned())))?;
                let first = self.get(*all.first()?)?;
                Some(if all.len() == 1 && *link != Link::Redacted { Owner::Known(first) } else { Owner::Likely(first) })
            }
        }
    }

    /// The roles, users and groups to which the workspace attaches a policy after the apply. `None` if one of them is not known.
    #[must_use]
    pub fn holders(&self, policy: &Entry) -> Option<Vec<Owner<'_>>> {
        let owners = self.attachments.get(&policy.address)?.iter().map(|position| self.owner(self.get(*position)?));
        owners.map(|owner| owner.filter(|owner| !matches!(owner, Owner::Likely(_)))).collect()
    }

    /// The policy of an attachment, if the workspace manages it.
    #[must_use]
    pub fn attached_by(&self, attachment: &Entry) -> Option<&Entry> {
        self.follow(attachment.policy.as_ref()?, "aws_iam_policy")
    }

    fn follow(&self, link: &Link, kind: &str) -> Option<&Entry> {
        let by_name = |name: &String| match self.by_name.get(&(kind.to_owned(), name.clone()))?.as_slice() {
            [only] => self.get(*only),
            _ => None,
        };
        let is_of_kind = |entry: &&Entry| entry.kind == kind;
        match link {
            Link::Text(text) => self.identified_by(text).filter(is_of_kind).or_else(|| by_name(text)),
            Link::Reference(addresses) => {
                let mut found = addresses.iter().filter_map(|address| self.at(address)).filter(is_of_kind);
                found.next().filter(|first| found.all(|other| other.address == first.address))
            }
            Link::Unknown | Link::Redacted => None,
        }
    }

    fn get(&self, position: usize) -> Option<&Entry> {
        self.changed.get(position).or_else(|| self.unchanged.get(position.checked_sub(self.changed.len())?))
    }
}

/// The modules that contain a resource, the innermost first. The root module is empty.
fn modules_around(address: &str) -> impl Iterator<Item = &str> {
    let own = AddressParts::of(address).and_then(|parts| parts.module).unwrap_or_default();
    std::iter::successors(Some(own), |module| {
        (!module.is_empty()).then(|| module.rsplit_once(".module.").map_or("", |(parent, _)| parent))
    })
}
