//! What a plan needs besides `ReadOnlyAccess` and port 443, and which values it freezes into the plan file: `plan_needs.yaml`.
//!
//! A plan has another identity than its apply. `repo check`, the installer, the findings and the hints after a failure all read this.

use plangate_base::pattern::Pattern;
use serde::Deserialize;

use crate::data_reads::DataKind;
use crate::texts::{NamesOfTypes, has_type};

/// The whole file.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlanNeeds {
    /// The providers that need no credentials but those of AWS.
    pub self_sufficient: Vec<String>,
    /// The providers that fail if they may not read an object, apart from the `hidden_denials`. Any other one can take it for deleted.
    pub reports_denials: Vec<String>,
    /// The hosts from which the runner installs providers without a token.
    pub public_registries: Vec<String>,
    /// The actions that the plan role is denied outside `plan_reads`, as the templates have them.
    pub data_actions: Vec<Pattern>,
    pub needs: Vec<PlanNeed>,
    pub hidden_denials: Vec<HiddenDenial>,
    pub frozen: Vec<FrozenValue>,
    /// The attributes of data sources that differ in every plan, although nothing has changed: names of sessions, tokens and times.
    pub volatile: Vec<NamesOfTypes>,
    pub token_lifetimes: Vec<TokenLifetime>,
}

/// Something that the plans of some blocks need.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct PlanNeed {
    /// The code in `repo check --json`. It never changes.
    pub code: String,
    /// The kinds of block, such as `data`. Empty means all.
    pub blocks: Vec<String>,
    /// It holds for these types, and for every block of the `providers`.
    pub types: Vec<String>,
    pub providers: Vec<String>,
    /// If not empty, it holds only for a block that sets one of these arguments, at any depth.
    pub with: Vec<String>,
    /// The IAM action that the plan role needs.
    pub action: Option<String>,
    /// What its types read of the account's data, if `plan_reads` has to list that.
    pub reads: Option<DataKind>,
    /// The setting that provides it.
    pub setting: Option<String>,
    /// Whether the configuration has to change.
    pub edit: bool,
    /// Whether the advice takes the place of the general one about a provider's credentials.
    pub replaces_credentials: bool,
    /// Texts in the errors of its types that it explains. An `action` explains a denial by itself.
    pub explains: Vec<String>,
    /// The argument that names the key on which the `action` is needed.
    pub on: Option<String>,
    /// What to do, as a clause. `{on}` stands for that key.
    pub advice: String,
}

impl PlanNeed {
    /// What to do, as a clause. `key` is the value of the argument [`Self::on`], if it is known.
    pub fn advice_on(&self, key: Option<&str>) -> String {
        let key = match key {
            Some(key) => format!("the key `{key}`"),
            None => format!("the key in `{}`", self.on.as_deref().unwrap_or_default()),
        };
        self.advice.replace("{on}", &key)
    }
}

/// A read whose denial the provider does not report. The object or its attributes then look as if somebody had removed them.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct HiddenDenial {
    pub types: Vec<String>,
    /// The attributes that are empty after a denial. Without any, the whole object is not found.
    pub attributes: Vec<String>,
    /// Whether a denial leaves a block without content, where a removal leaves none. The runner then asks the service.
    pub leaves_block: bool,
    /// The IAM action that the read needs.
    pub action: Option<String>,
    /// The attribute with the key on which it is needed.
    pub key: Option<String>,
    /// Why the provider finds nothing, as a sentence, if no `action` tells.
    pub because: Option<String>,
}

impl HiddenDenial {
    /// What to do, as a clause.
    pub fn advice(&self, needs: &PlanNeeds) -> String {
        let Some(action) = &self.action else {
            let mut of_types =
                needs.needs.iter().filter(|need| need.types.iter().any(|kind| self.types.contains(kind)));
            return of_types.next().map_or("check that the plan role can read it", |need| &need.advice).to_owned();
        };
        let key = self.key.as_ref().map(|name| format!(" on the key in `{name}`")).unwrap_or_default();
        format!("check that plans can call `{action}`{key}, or allow it by a policy in `PlanPolicyArns`")
    }
}

/// What a data source hands to a provider. The apply does not read it again.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FrozenValue {
    pub types: Vec<Pattern>,
    #[serde(rename = "is")]
    pub kind: FrozenKind,
    /// The arguments of the provider in which that matters. Empty means all.
    #[serde(default)]
    pub into: Vec<String>,
    /// The code in `repo check --json`, if it has one of its own.
    pub code: Option<String>,
    /// What to do, as a clause.
    #[serde(default)]
    pub instead: String,
    /// How long the token of the ephemeral resource with this type lasts. It is issued once for the whole apply.
    pub ephemeral_seconds: Option<u32>,
}

/// What a frozen value is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum FrozenKind {
    /// A credential for whoever asked, so the apply acts as the plan role.
    Identity,
    /// Another credential. The apply can do only what every plan can.
    Credential,
    /// The address of a tunnel, which ends with the plan.
    Tunnel,
    /// The result of a program, which may have opened a tunnel.
    PossibleTunnel,
    /// A credential with which no provider changes anything.
    Harmless,
}

/// How long an apply can start with a token that begins with `prefix`.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TokenLifetime {
    pub prefix: String,
    pub seconds: u32,
}

/// The name of the provider in a type, or in the label of a `provider` block.
pub fn provider_name(label: &str) -> &str {
    label.split('_').next().unwrap_or(label)
}

impl PlanNeeds {
    /// The needs that a block of this kind and label can have. Those with [`PlanNeed::with`] depend on its arguments too.
    pub fn of_block<'n>(&'n self, kind: &str, label: &str) -> impl Iterator<Item = &'n PlanNeed> {
        let has = |names: &[String], name: &str| names.iter().any(|one| one == name);
        self.needs.iter().filter(move |need| {
            (need.blocks.is_empty() || has(&need.blocks, kind))
                && (has(&need.types, label) || has(&need.providers, provider_name(label)))
        })
    }

    /// What a resource or a data source of this type reads of the account's data.
    pub fn data_kind(&self, kind: &str) -> Option<DataKind> {
        self.needs.iter().find(|need| need.reads.is_some() && need.types.iter().any(|one| one == kind))?.reads
    }

    /// Whether `plan_reads` decides on this action.
    pub fn is_data_action(&self, action: &str) -> bool {
        self.data_actions.iter().any(|pattern| pattern.matches(action))
    }

    /// What is frozen if a data source of this type reaches that argument of a provider.
    pub fn frozen_value(&self, kind: &str, argument: &str) -> Option<&FrozenValue> {
        let mut entries = self.frozen_by(kind);
        let entry = entries.find(|entry| entry.into.is_empty() || entry.into.iter().any(|name| name == argument))?;
        (entry.kind != FrozenKind::Harmless).then_some(entry)
    }

    /// The entries for a data source of this type.
    pub fn frozen_by<'n>(&'n self, kind: &str) -> impl Iterator<Item = &'n FrozenValue> {
        self.frozen.iter().filter(move |entry| entry.types.iter().any(|pattern| pattern.matches(kind)))
    }

    /// Whether this attribute of a data source is [volatile](Self::volatile).
    pub fn is_volatile(&self, kind: &str, attribute: &str) -> bool {
        self.volatile
            .iter()
            .any(|entry| has_type(&entry.types, kind) && entry.names.iter().any(|name| name == attribute))
    }

    /// Whether an object of this type that a plan does not find can still exist.
    #[must_use]
    pub fn may_hide_denial(&self, kind: &str) -> bool {
        !self.reports_denials.iter().any(|name| name == provider_name(kind)) || self.to_find(kind).is_some()
    }

    /// The reads of this type whose denial its provider is known to hide.
    pub fn hidden_denials_of<'n>(&'n self, kind: &str) -> impl Iterator<Item = &'n HiddenDenial> {
        self.hidden_denials.iter().filter(move |entry| entry.types.iter().any(|one| one == kind))
    }

    /// The read without which a plan is known not to find objects of this type.
    pub fn to_find(&self, kind: &str) -> Option<&HiddenDenial> {
        self.hidden_denials_of(kind).find(|entry| entry.attributes.is_empty())
    }
}
