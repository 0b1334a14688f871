//! The two kinds of content that the files have: the entry of one type, and the rules for many.

use std::collections::BTreeMap;

use plangate_base::pattern::Pattern;
use serde::Deserialize;

use crate::access::{AccessClass, AccessRules, PolicySize, Sends, Sentence};
use crate::constraint::Constraint;
use crate::deletion::{Deletion, RoutineReplacement};
use crate::harm::{HarmRule, SettingOf};
use crate::name::{NameRule, Owner};
use crate::need::{Need, ResourcePolicy};
use crate::reference::Reference;
use crate::summary::SummaryRule;
use crate::terms::Clauses;
use crate::unsent::UnsentGroup;

/// Everything that is known about one resource type. Each field is optional.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ResourceType {
    /// The key of the entry.
    #[serde(skip)]
    pub kind: &'static str,
    /// Other names under which the provider offers the same type.
    pub aliases: Vec<String>,
    /// Why the pinned version of the provider lacks the type.
    pub not_in_schema: Option<Unpinned>,
    /// The attributes of this entry that only earlier versions of the provider have.
    pub former_attributes: Vec<String>,
    /// What a sentence calls it, if the last words of the type do not say it.
    pub noun: Option<String>,
    /// The attributes that name its object. Leave it out if objects with equal names can coexist.
    pub name: Option<NameRule>,
    /// Another type that manages the same objects, and whose `name` applies. Workspaces publish digests that contain it.
    pub same_object_as: Option<String>,
    /// The attribute whose value its `id` has.
    pub id_repeats: Option<String>,
    /// What the attributes of a new resource will be that the configuration leaves to the provider. `{attribute}` inserts another
    /// one, `{attribute?}` one that can be unset, and `{https://url}` one without that start.
    /// `{account}`, `{region}`, `{partition}` and `{dns_suffix}` are the provider's.
    /// `{generated}` is a part that is not empty, that nobody can choose, and that has only letters, digits and `-.:`.
    pub results: BTreeMap<String, String>,
    /// When the `results` hold.
    pub results_if: Clauses,
    /// Whether its `arn` is an argument, which can be any text.
    pub arn_is_argument: bool,
    /// How it affects access. Without a class, most changes to a type of a `complete` provider are not understood.
    pub access: Option<AccessClass>,
    /// Whether the class only adds findings to those of a type without one, so that an upgrade lets nothing more through.
    pub keeps_manual_approval: bool,
    /// How its single attributes affect access.
    pub access_rules: Option<AccessRules>,
    /// What its access findings say. The first sentence that fits is used.
    pub access_sentences: Vec<Sentence>,
    /// The data that it sends to other places.
    pub sends: Option<Sends>,
    /// Whether its purpose is to take requests from the internet.
    pub is_entry_point: bool,
    /// Attributes that grant nothing unless the configuration sets them, although they are unknown in a new resource.
    pub unset: Vec<String>,
    /// The same for attributes that are harmless only if these others are unset or off too.
    pub unset_with: BTreeMap<String, Vec<String>>,
    /// How large its policy can be.
    pub policy_size: Option<PolicySize>,
    /// The object of which it is only a setting. Its creation can then be harmful too.
    pub setting_of: Option<SettingOf>,
    /// Its harmful changes.
    pub harms: Vec<HarmRule>,
    /// A type whose harmful changes apply instead.
    pub same_harms_as: Option<String>,
    /// Attributes that nobody can set: AWS measures them, or derives them from others that are compared. Their changes are no drift.
    pub readings: Vec<String>,
    /// What an update in place does not send while it stays.
    pub unsent: Vec<UnsentGroup>,
    /// What its deletion does.
    pub deletion: Deletion,
    /// The replacement that a policy can treat as an update.
    pub routine_replacement: Option<RoutineReplacement>,
    /// The settings that cannot work, and the changes that are judged by comparing values.
    pub constraints: Vec<Constraint>,
    /// The access that its references need.
    pub needs: Vec<Need>,
    /// The objects that its attributes name.
    pub refers: Vec<Reference>,
    /// Who may use it, besides those whose IAM policies allow that.
    pub resource_policy: Option<ResourcePolicy>,
}

/// Why the pinned version of a provider lacks a type.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Unpinned {
    /// Only earlier versions have it.
    Former,
    /// Only later versions have it.
    Later,
}

/// The rules for many types of one provider, or of every provider.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct SharedRules {
    /// Whether all types of one version have an access class, so that a type without one is new, and may affect access.
    pub complete: bool,
    /// The attributes of these rules that only earlier versions of the provider have.
    pub former_attributes: Vec<String>,
    /// The attributes of these rules that only providers without a pinned schema have.
    pub foreign_attributes: Vec<String>,
    /// The types that sentences call by the object that they configure.
    pub owners: Vec<Owner>,
    /// How a summary names the types.
    pub summaries: Vec<SummaryRule>,
    /// The fields by which blocks are paired before and after a change. Only `_common.yaml` has them.
    pub block_keys: Vec<String>,
    /// The types that are [`Deletion::disposable`].
    pub disposable: Vec<Pattern>,
    /// The attributes that have one meaning everywhere. Only `_common.yaml` has them.
    pub access_rules: AccessRules,
    /// Sentences for access findings.
    pub access_sentences: Vec<Sentence>,
    /// Harmful changes.
    pub harms: Vec<HarmRule>,
    /// What AWS's usual managed policies allow, by their names. Resources and conditions are left out, so each may allow less.
    pub managed_policies: BTreeMap<String, Vec<String>>,
    /// The accounts from which AWS itself delivers logs to a bucket.
    pub log_delivery_accounts: Vec<String>,
}
