//! The parts of an overview. All text in them is [`inert`](plangate_base::display::inert).

use std::collections::BTreeSet;

use plangate_policy_checks::objects::Remains;
use plangate_policy_checks::unknown_values::UnknownValues;
use plangate_records::run::change_counts::ChangeCounts;
use plangate_redacted_plan::Users;

/// What an apply does to a resource. The order is that of the overview.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Effect {
    /// It is destroyed.
    Destroy,
    /// It is destroyed and created again, in either order.
    Replace,
    /// It leaves the state and continues to exist.
    Forget,
    /// The plan has actions that are not known here.
    Unknown,
    /// It is replaced by design: the provider registers the next revision under the same name.
    Revise,
    /// It is changed in place.
    Update,
    /// It is created.
    Create,
    /// It is only moved or imported.
    Relocate,
    /// It is read or opened during the apply.
    Read,
}

impl Effect {
    /// All effects, in their order.
    pub const ALL: [Self; 9] = [
        Self::Destroy,
        Self::Replace,
        Self::Forget,
        Self::Unknown,
        Self::Revise,
        Self::Update,
        Self::Create,
        Self::Relocate,
        Self::Read,
    ];

    /// One word for people, who filter by it.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Destroy => "destroy",
            Self::Replace => "replace",
            Self::Forget => "forget",
            Self::Unknown => "unknown",
            Self::Revise => "revise",
            Self::Update => "update",
            Self::Create => "create",
            Self::Relocate => "move",
            Self::Read => "read",
        }
    }

    /// The heading of the resources with this effect. It avoids the engine's words, which count a replacement twice.
    pub const fn title(self) -> &'static str {
        match self {
            Self::Destroy => "Deletions",
            Self::Replace => "Replacements",
            Self::Forget => "Removed from the state",
            Self::Unknown => "Unknown actions",
            Self::Revise => "New revisions",
            Self::Update => "Updates",
            Self::Create => "New resources",
            Self::Relocate => "Moves and imports",
            Self::Read => "Data sources",
        }
    }

    /// The mark that goes without saying: all values of a new resource are added, and all of a destroyed one removed.
    pub const fn usual_mark(self) -> Mark {
        match self {
            Self::Create | Self::Read => Mark::Add,
            Self::Destroy | Self::Forget => Mark::Remove,
            _ => Mark::None,
        }
    }
}

/// What happens to a part of a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Mark {
    /// It stays, or it is not known whether it changes.
    None,
    /// It is added.
    Add,
    /// It is removed.
    Remove,
    /// It changes.
    Change,
}

impl Mark {
    /// The character before the part.
    pub const fn sign(self) -> char {
        match self {
            Self::None => ' ',
            Self::Add => '+',
            Self::Remove => '-',
            Self::Change => '~',
        }
    }
}

/// One changed path.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Line {
    /// What happens.
    pub mark: Mark,
    /// The path, such as `ingress[0].cidr`, or the name of an output or a variable.
    pub path: String,
    /// The change of the value.
    pub content: Content,
    /// A remark behind the value.
    pub remark: Option<String>,
}

/// How a value, or the change of a value, is written.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Content {
    /// One value.
    Value(String),
    /// The value before and after the change.
    Change(String, String),
    /// A long value or text, by lines.
    Rows(Vec<Row>),
}

/// A line of a long text.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Row {
    /// A line, which is added, removed, or the same before and after.
    Text(Mark, String),
    /// The number of equal lines that are left out here.
    Equal(usize),
}

/// One or more resources with the same change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Group {
    /// What happens to each of them.
    pub effect: Effect,
    /// The marks before it, such as `-/+`.
    pub mark: &'static str,
    /// The resource type.
    pub kind: String,
    /// What happens, after the address: `will be created`.
    pub phrase: String,
    /// Why.
    pub reason: Option<String>,
    /// The paths that cause a replacement, if the plan names them.
    pub causes: Vec<String>,
    /// The resources, in the order of the plan. Never empty.
    pub members: Vec<Member>,
    /// The changes that all of them have.
    pub lines: Vec<Line>,
    /// The paths that share one line, because they have no value to read.
    pub folded: Folded,
    /// The number of attributes without a line, because they do not change or have no value.
    pub unchanged: usize,
}

/// The paths of a created, replaced or destroyed resource that have no line of their own.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Folded {
    /// Those of a replacement that had `false`, `0` or an empty value, and that the new object does not set.
    pub unset: Vec<String>,
    /// Those that are known after the apply.
    pub unknown: Vec<String>,
}

/// An Auto Scaling group in which the apply starts replacing the instances.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct InstanceRefresh {
    /// The address.
    pub address: String,
    /// The changed attributes that start it.
    pub causes: Vec<String>,
    /// Whether the triggers can be read.
    pub is_certain: bool,
}

/// What the plan itself does not show about a destroyed object.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Loss {
    /// What remains of its data, if it holds any.
    pub(crate) remains: Option<Remains>,
    /// The resources that still name it.
    pub(crate) users: Option<Users>,
}

/// A resource of a group.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Member {
    /// The address.
    pub address: String,
    /// Where it comes from, if it is moved or imported: `has moved from a.b`.
    pub origin: Option<String>,
    /// The attributes that identify the object, such as its id and its name, if they stay.
    pub identity: Vec<Line>,
    /// Changes that only this one has.
    pub lines: Vec<Line>,
}

/// An action of a provider that the apply runs.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Invocation {
    /// The address, and the event that starts the action.
    pub title: String,
    /// Its configuration.
    pub lines: Vec<Line>,
}

/// A hidden value that changes, or may change. Its texts are those of the projection: [`Self::place`] makes them inert.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Unreadable {
    /// The address of the resource or action, as the projection has it. `None` for an output.
    pub address: Option<String>,
    /// The path of the attribute, or the name of the output.
    pub path: String,
    /// Whether it is a policy, a network rule or something else that grants or limits access.
    pub is_access: bool,
}

/// A change as people read it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Overview {
    /// The number of changes: `Plan: 1 to add, 0 to change, 0 to destroy.`
    pub summary: String,
    /// The numbers in that line.
    pub counts: ChangeCounts,
    /// The number of imported resources, whether or not they change too.
    pub imports: usize,
    /// The number of resources that are only moved.
    pub moves: usize,
    /// The number of resources that leave the state only because the refresh did not find them.
    pub vanished: usize,
    /// What a reader must know before the changes, one sentence or two each.
    pub notes: Vec<String>,
    /// Actions of providers.
    pub invocations: Vec<Invocation>,
    /// The resources.
    pub groups: Vec<Group>,
    /// The outputs.
    pub outputs: Vec<Line>,
    /// What was changed outside the configuration.
    pub drift: Vec<Group>,
    /// What the apply leaves to a later one.
    pub deferred: Vec<String>,
    /// The variables that got a value.
    pub variables: Vec<Line>,
    /// The hidden values that change.
    pub unreadable: Vec<Unreadable>,
    /// The lines that say why they are redacted, and how to avoid that.
    pub redactions: Vec<String>,
    /// The values that are unknown until apply. Their texts are not inert yet.
    pub unknown: UnknownValues,
    /// For each limit, a sentence with the values that it has kept from being predicted.
    pub prediction_limits: Vec<crate::Warning>,
    /// The groups of instances that are replaced, although no resource of the plan is.
    pub refreshes: Vec<InstanceRefresh>,
    /// The `moved` blocks that findings advise, each with several lines.
    pub moved_blocks: Vec<String>,
    /// Whether the run removes the lock of the state.
    pub unlocks: bool,
    /// The addresses of the resources that were not checked.
    pub unchecked: BTreeSet<String>,
}

impl Overview {
    /// The resources with an effect, each with its group.
    pub fn resources(&self, effect: Effect) -> impl Iterator<Item = (&Group, &Member)> {
        let groups = self.groups.iter().filter(move |group| group.effect == effect);
        groups.flat_map(|group| group.members.iter().map(move |member| (group, member)))
    }
}
