//! The parts of a projection: resource changes, output changes, attributes and shown values.

use std::borrow::Cow;

use plangate_base::types::{Counts, PlanOptions, VariableSource};
use plangate_plan::actions::{Actions, Counted};
use plangate_plan::document::Referred;
use plangate_plan::path;
use plangate_secrets::change::outline::Outline;
use serde::Deserialize;

/// The newest format of projections.
pub const FORMAT: u32 = 2;

/// How a projection shows one value: in exactly one of three forms (`R26`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shown<V> {
    /// `{"known": ...}`
    Known(V),
    /// `{"unknown": true}`: the value is unknown until the apply.
    Unknown,
    /// `{"sensitive": true}`: the value exists and is redacted.
    Sensitive,
}

impl<V: Clone> Shown<&V> {
    pub(crate) fn cloned(self) -> Shown<V> {
        match self {
            Self::Known(value) => Shown::Known(value.clone()),
            Self::Unknown => Shown::Unknown,
            Self::Sensitive => Shown::Sensitive,
        }
    }
}

/// One path of a resource, before and after the change. A side without this path is `None`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Attribute<V> {
    /// The path: `config.user`, `ingress[0].cidr`, `tags["a.b"]`. Empty for the whole resource.
    pub path: String,
    /// The value before the change.
    pub before: Option<Shown<V>>,
    /// The value after the change.
    pub after: Option<Shown<V>>,
    /// The readable outline of a redacted value. Always `None` in format 1.
    pub outline: Option<Box<Outline>>,
    /// Where an unknown value comes from. Always `None` in format 1.
    pub origin: Option<Box<Origin>>,
}

/// The resources of the same plan from which an unknown value comes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Origin {
    /// The referenced attributes, with displayed addresses. Empty if the value comes from any other expression.
    pub referred: Referred,
    /// Whether the value is exactly the reference.
    pub proof: Proof,
}

/// Whether the configuration shows that a value is a reference alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Proof {
    /// The expression is only the reference.
    Alone,
    /// The expression may transform the reference.
    Missing,
    /// The plan belongs to no run, so its configuration was not read.
    NotSought,
    /// The value is a prediction. Only [`crate::RedactedPlanView::with_expected`] has this, and no projection.
    Expected,
}

impl<V> Attribute<V> {
    /// Returns the top-level attribute that the path is in.
    pub fn name(&self) -> &str {
        path::top(&self.path)
    }
}

impl<V: Clone> Attribute<&V> {
    pub(crate) fn cloned(&self) -> Attribute<V> {
        Attribute {
            path: self.path.clone(),
            before: self.before.map(Shown::cloned),
            after: self.after.map(Shown::cloned),
            outline: self.outline.clone(),
            origin: self.origin.clone(),
        }
    }
}

impl<V: PartialEq> Attribute<V> {
    /// Like [`Self::stays`], even if the value gains or loses its sensitive mark.
    pub fn keeps_value(&self) -> bool {
        self.stays() || self.outline.as_deref().and_then(Outline::change_of_mark).is_some()
    }

    /// Whether the value is certain to stay the same. A redacted value is compared by its outline.
    pub fn stays(&self) -> bool {
        let is_same = |outline: &Outline| outline.before == outline.after;
        self.before == self.after
            && (matches!(self.after, Some(Shown::Known(_))) || self.outline.as_deref().is_some_and(is_same))
    }
}

/// The change of one resource.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResourceChange<'a, V> {
    /// The address in the configuration.
    pub address: Cow<'a, str>,
    /// The resource type.
    pub kind: Cow<'a, str>,
    /// The planned actions.
    pub actions: Actions,
    /// The attributes, sorted by the bytes of their paths. An object that is only moved or imported has those that
    /// identify it.
    pub attributes: Vec<Attribute<V>>,
    /// Imports, moves and reasons. Always empty in format 1.
    pub details: Details<'a, V>,
}

impl<'a, V: Clone> ResourceChange<'a, &V> {
    /// Returns it with other `attributes`, which own their values.
    pub(crate) fn with_attributes(self, attributes: Vec<Attribute<V>>) -> ResourceChange<'a, V> {
        let Details { deposed, import, previous_address, reason, replaced_by, users } = self.details;
        let details =
            Details { deposed, import: import.map(Shown::cloned), previous_address, reason, replaced_by, users };
        ResourceChange { address: self.address, kind: self.kind, actions: self.actions, attributes, details }
    }
}

impl<V> ResourceChange<'_, V> {
    /// Drops the fields that format 1 lacks.
    pub(super) fn into_format_1(mut self) -> Self {
        for attribute in &mut self.attributes {
            attribute.outline = None;
            attribute.origin = None;
        }
        Self { details: Details::default(), ..self }
    }
}

/// The effects of an apply on an object besides its actions, and their reasons.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Details<'a, V> {
    /// The key of an object that an interrupted replacement left over. The object in use has the same address.
    pub deposed: Option<Cow<'a, str>>,
    /// The id or the identity of the existing object that is imported.
    pub import: Option<Shown<V>>,
    /// The address from which the object moves.
    pub previous_address: Option<Cow<'a, str>>,
    /// The engine's reason for the actions, such as `replace_because_tainted`.
    pub reason: Option<Cow<'a, str>>,
    /// The paths of the attributes that cause a replacement.
    pub replaced_by: Vec<String>,
    /// The resources that still name the object, if it is destroyed.
    pub users: Option<Users>,
}

/// The resources that stay, and still name an object that the plan destroys.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Users {
    /// The first displayed addresses, in the order of the plan.
    pub addresses: Vec<String>,
    /// The number of users, including unlisted ones.
    pub total: u64,
}

// Derived, this would need a default of `V`.
impl<V> Default for Details<'_, V> {
    fn default() -> Self {
        Self { deposed: None, import: None, previous_address: None, reason: None, replaced_by: Vec::new(), users: None }
    }
}

/// The change of one output. Each value is shown as a whole, in one form.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutputChange<'a, V> {
    /// The output's name.
    pub name: Cow<'a, str>,
    /// The planned actions.
    pub actions: Actions,
    /// The value before the apply. Always `None` in format 1.
    pub before: Option<Shown<V>>,
    /// The value after the apply.
    pub after: Shown<V>,
    /// Both values with placeholders, if only omitted texts make them sensitive. Always `None` in format 1.
    pub outline: Option<Box<Outline>>,
}

impl<'a, V: Clone> OutputChange<'a, &V> {
    pub(crate) fn cloned(&self) -> OutputChange<'a, V> {
        OutputChange {
            name: self.name.clone(),
            actions: self.actions.clone(),
            before: self.before.map(Shown::cloned),
            after: self.after.cloned(),
            outline: self.outline.clone(),
        }
    }
}

/// The parts of a plan other than resource and output changes. Always empty in format 1.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlanWide<'a, V> {
    /// Changes that the apply leaves to a later one.
    pub deferred: Vec<DeferredChange<'a>>,
    /// Changes made outside the configuration: every difference if the apply only writes them to the state.
    pub drift: Vec<ResourceChange<'a, V>>,
    /// Whether planning failed, so that the plan is only a part.
    pub errored: bool,
    /// Whether the engine reports that the plan does not cover everything.
    pub incomplete: bool,
    /// Actions of providers that the apply runs.
    pub invocations: Vec<ActionInvocation<'a, V>>,
    /// The options of the plan.
    pub options: PlanOptions,
    /// The variables that got a value, sorted by name.
    pub variables: Vec<VariableValue<'a, V>>,
}

impl<V> Default for PlanWide<'_, V> {
    fn default() -> Self {
        Self {
            deferred: Vec::new(),
            drift: Vec::new(),
            errored: false,
            incomplete: false,
            invocations: Vec::new(),
            options: PlanOptions::default(),
            variables: Vec::new(),
        }
    }
}

/// A change or an action that the apply leaves out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeferredChange<'a> {
    /// The planned actions. A provider's action has none.
    pub actions: Option<Actions>,
    /// The address.
    pub address: Cow<'a, str>,
    /// The engine's reason, such as `provider_config_unknown`.
    pub reason: Option<Cow<'a, str>>,
}

/// An action of a provider that the apply runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionInvocation<'a, V> {
    /// The address of the action.
    pub address: Cow<'a, str>,
    /// The configuration of the action, by path.
    pub config: Vec<Attribute<V>>,
    /// When the action runs, such as `after_create`.
    pub event: Option<Cow<'a, str>>,
    /// The resource that triggers the action by its change.
    pub resource: Option<Cow<'a, str>>,
}

/// A variable that got a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VariableValue<'a, V> {
    /// The name.
    pub name: Cow<'a, str>,
    /// The source of the value.
    pub source: VariableSource,
    /// The value.
    pub value: Shown<V>,
}

/// Counts action sets. A replacement counts once (V6).
pub fn count<'x>(actions: impl Iterator<Item = &'x Actions>) -> Counts {
    let mut counts = Counts::default();
    for counted in actions.filter_map(Actions::counted) {
        match counted {
            Counted::Create => counts.create += 1,
            Counted::Update => counts.update += 1,
            Counted::Delete => counts.delete += 1,
            Counted::Replace => counts.replace += 1,
        }
    }
    counts
}
