//! Says how a change widens access by unknown values, from the resources of the same plan to which they refer.
//!
//! With a proof, the sentence and the grade are those of the resource. Without one, a sentence only names what the value is made from, and
//! keeps every grade that the attribute allows.

mod open_policy;
mod stand_ins;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Grade, Text};
use plangate_plan::actions::Actions;
use plangate_plan::document::Reference;
use plangate_plan::network::excludes_source_group;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

use crate::access::describe::describe;
use crate::access::origins::open_policy::OldArn;
use crate::access::origins::stand_ins::{StandIns, is_group, made_from, name_of};
use crate::access::step_budget::StepBudget;
use crate::access::table;
use crate::access::table::{AttributeRule, RowShape};
use crate::description::{Description, OBJECT, codes};
use crate::index::WorkspaceIndex;
use crate::objects::arn_of_namesake;
use crate::reference_types::proven;
use crate::sentence::{Sentence, say};
use crate::sides;
use crate::sides::Change;
use crate::subject::Resource;

/// Blocks that connect a workload to a network. Their flags open access only while they are true.
const NETWORK_BLOCKS: [&str; 4] = ["network_configuration", "network_interfaces", "vpc_config", "vpc_options"];
/// Where a workload is. Its security groups and its public address decide who reaches it.
pub(crate) const PLACEMENT: [&str; 4] = ["subnet_id", "subnet_ids", "subnets", "vpc_id"];

type Unknown<'r, 'a> = &'r Attribute<Value<'a>>;

/// The resources of a projection, as the targets of references.
pub(crate) struct Origins<'v, 'a> {
    index: &'v WorkspaceIndex<'v, 'a>,
    account: Option<&'v str>,
    budget: &'v StepBudget,
}

impl<'v, 'a> Origins<'v, 'a> {
    pub(crate) const fn of(
        index: &'v WorkspaceIndex<'v, 'a>,
        account: Option<&'v str>,
        budget: &'v StepBudget,
    ) -> Self {
        Self { index, account, budget }
    }

    /// Both sides of a resource, with the policies that documents give.
    pub(crate) fn sides(&self, resource: &Resource<'a>) -> [Value<'a>; 2] {
        sides::of_projection_with(resource, |attribute| {
            self.index.policy_of(resource, attribute).map(|text| Value::String(text.into()))
        })
    }

    /// Describes the finding about the attribute `name`, or about the whole resource. `None` if no unknown value matters for it, or if
    /// nothing is known about that value.
    pub(crate) fn describe(
        &self,
        resource: &Resource<'a>,
        change: Change<'_>,
        name: Option<&str>,
    ) -> Option<Description> {
        let entry = table::find(change.kind);
        let shape = entry.map_or(RowShape::Attributes, |entry| entry.shape);
        let matters = |attribute: &Unknown<'_, 'a>| match name {
            _ if shape != RowShape::Attributes => shape.attributes().contains(&path::top(&attribute.path)),
            Some(name) => path::is_in(&attribute.path, name),
            None => attribute.origin.is_some(),
        };
        let all = resource.attributes.iter().filter(|attribute| matches!(attribute.after, Some(Shown::Unknown)));
        let unknown: Vec<Unknown<'_, 'a>> =
            all.filter(matters).filter(|one| self.index.policy_of(resource, one).is_none()).collect();
        let first = *unknown.first()?;
        let is_group_rule = name.and_then(|name| entry?.rule(name)) == Some(AttributeRule::GroupRules);
        let specific = match name {
            _ if shape != RowShape::Attributes || is_group_rule => {
                self.with_stand_ins(resource, change, name, &unknown)
            }
            None => self.attachment(change, &unknown),
            Some(name) if open_policy::is_policy(change.kind, name) => self.policy(resource, first, change),
            Some(name) => self.memberships(resource, change, name, &unknown),
        };
        specific.map(|one| Description { is_of_references: true, ..one }).or_else(|| {
            let names = only_names(&unknown)?;
            let ordinary = describe(change, name, self.account, self.budget)?;
            let says_nothing = ordinary.text.claim == Description::unseen("widen access").text.claim;
            (says_nothing && ordinary.details.is_empty()).then_some(names)
        })
    }

    /// Describes a policy with unknown parts. A statement that only follows a replaced resource grants nothing new.
    fn policy(&self, resource: &Resource<'a>, attribute: Unknown<'_, 'a>, change: Change<'_>) -> Option<Description> {
        let followed = RefCell::new(BTreeSet::new());
        let old_arn = |reference: &Reference| {
            if reference.attribute != "arn" {
                return None;
            }
            let target = self.index.in_use(&reference.address)?;
            let arn = arn_of_namesake(target, self.account)?;
            followed.borrow_mut().insert(reference.address.clone());
            Some(arn.to_owned())
        };
        let gains = |old_arn: OldArn<'_>| {
            open_policy::gains(self.index, resource, attribute, change, old_arn, self.account, self.budget)
        };
        let or_only_denials = |gains: Option<Description>| {
            gains.unwrap_or_else(|| further(say!("only-denials", "The policy only gains denials")))
        };

        let real = gains(&old_arn);
        let followed = followed.take();
        if followed.is_empty() {
            return real.map(or_only_denials);
        }

        // The grades stay those of an unknown resource, because approvals and `forbid` depend on them.
        let graded = or_only_denials(gains(&|_| None)?);
        let Some(real) = real else { return Some(graded) };
        let words = real.unwrap_or_else(|| {
            further(say!(
                "follows-replacement",
                "The policy of {OBJECT} follows the replacement of {replaced}~, which keeps its name",
                OBJECT,
                replaced = codes(followed)
            ))
        });
        Some(graded.reworded(words))
    }

    /// The ordinary description of a rule in which names stand in for the unknown values.
    fn with_stand_ins(
        &self,
        resource: &Resource<'a>,
        change: Change<'_>,
        name: Option<&str>,
        unknown: &[Unknown<'_, 'a>],
    ) -> Option<Description> {
        let mut stand_ins = StandIns::new(self.account, [change.before, change.after])?;
        let has_other_peer = change.kind == "aws_security_group_rule" && excludes_source_group(change.after);
        let mut values = BTreeMap::new();
        for attribute in unknown {
            let value = match name_of(&attribute.path) {
                "source_security_group_id" if has_other_peer && attribute.origin.is_none() => continue,
                "source_arn" | "principal" => stand_ins.arns(attribute),
                name if is_group(name) => Some(stand_ins.groups(attribute)),
                _ => None,
            };
            values.extend(value.map(|value| (attribute.path.as_str(), value)));
        }
        if values.is_empty() {
            return None;
        }
        let [_, after] = sides::of_projection_with(resource, |attribute| values.remove(attribute.path.as_str()));
        let described = describe(Change { after: &after, ..change }, name, self.account, self.budget)?;
        if described.is_certain { Some(stand_ins.restored(described)) } else { None }
    }

    /// A new attachment of a policy.
    fn attachment(&self, change: Change<'_>, unknown: &[Unknown<'_, 'a>]) -> Option<Description> {
        let policy = unknown.iter().find(|attribute| attribute.path == "policy_arn")?;
        let is_attachment = change.kind.starts_with("aws_iam_") && change.kind.ends_with("_policy_attachment");
        let [only] = self.referred(policy, "aws_iam_policy", &["arn", "id"])? else { return None };
        if !is_attachment || *change.actions != Actions::Create {
            return None;
        }
        // A new policy has a finding of its own, with the grades of what it permits.
        let possible: &[Grade] = if self.is_new(only) { &[] } else { &[Grade::Administrative] };
        Some(Description {
            possible,
            ..further(say!(
                "gains-policy",
                "{OBJECT} gains|gain policy {policy}",
                OBJECT,
                policy = Text::name(&only.address)
            ))
        })
    }

    /// An attribute or a block that names the roles or the security groups of a resource.
    fn memberships(
        &self,
        resource: &Resource<'a>,
        change: Change<'_>,
        name: &str,
        unknown: &[Unknown<'_, 'a>],
    ) -> Option<Description> {
        let is_network_block = NETWORK_BLOCKS.contains(&name);
        let mut all = Vec::new();
        for attribute in unknown {
            match name_of(&attribute.path) {
                _ if !change.kind.starts_with("aws_") => return None,
                part if is_network_block && PLACEMENT.contains(&part) => {}
                part if is_group(part) && (is_network_block || part == name) => all.push(self.joins(attribute)),
                part if part == name && is_role(change.kind, name) => all.push(self.runs_as(change.kind, attribute)),
                _ => return None,
            }
        }
        if all.is_empty() {
            return None;
        }
        let others = other_changes(resource, name);
        if !others.is_empty() {
            all.push(if others == ["assign_public_ip"] || others == ["associate_public_ip_address"] {
                let is_public = change.after.get(name).leaves().contains(&&Value::Bool(true));
                let text = if is_public {
                    say!("public-address", "{OBJECT} gets|get a public IP address", OBJECT)
                } else {
                    say!("no-public-address", "{OBJECT} has|have no public IP address", OBJECT)
                };
                Description { possible: Grade::ALL, ..further(text) }
            } else {
                Description {
                    is_vague: true,
                    ..Description::ungraded(say!("not-checked", "Not checked: {others}", others = codes(others)))
                }
            });
        }
        Description::joined(all)
    }

    fn joins(&self, attribute: Unknown<'_, 'a>) -> Description {
        match self.referred(attribute, "aws_security_group", &["id", "name"]) {
            // The rules of a new group have findings of their own.
            Some(groups) => Description {
                possible: if groups.iter().all(|group| self.is_new(group)) { &[] } else { &[Grade::OtherAccount] },
                ..further(say!(
                    "joins",
                    "{OBJECT} joins|join {groups}",
                    OBJECT,
                    groups = codes(groups.iter().map(|group| &group.address))
                ))
            },
            None => unproven(say!(
                "joins-unknown",
                "{OBJECT} joins|join a security group {origin}",
                OBJECT,
                origin = made_from(attribute)
            )),
        }
    }

    fn runs_as(&self, kind: &str, attribute: Unknown<'_, 'a>) -> Description {
        let verb = match (kind, attribute.path.as_str()) {
            ("aws_iam_instance_profile", _) => "gives instances",
            (_, "iam_instance_profile" | "role" | "task_role_arn") => "runs as",
            // The provider also computes an optional role that is not configured.
            _ if attribute.origin.as_ref().is_none_or(|origin| origin.referred.all().is_empty()) => "may use",
            _ => "uses",
        };
        let role = self.referred(attribute, "aws_iam_role", &["arn", "id", "name"]);
        match (role, self.referred(attribute, "aws_iam_instance_profile", &["arn", "id", "name"])) {
            // The rights of a new role have findings of their own, and so has the role of a new profile.
            (Some([only]), _) | (_, Some([only])) => Description {
                possible: if self.is_new(only) { &[] } else { &[Grade::Administrative] },
                ..further(say!("runs-as", "{OBJECT} {verb} {role}", OBJECT, verb, role = Text::name(&only.address)))
            },
            _ => unproven(say!(
                "runs-as-unknown",
                "{OBJECT} {verb} a role {origin}",
                OBJECT,
                verb,
                origin = made_from(attribute)
            )),
        }
    }

    /// The references of an attribute, if each is proven to be one of these `attributes` of a resource of this type.
    fn referred<'r>(&self, attribute: Unknown<'r, 'a>, kind: &str, attributes: &[&str]) -> Option<&'r [Reference]> {
        let all = proven(attribute)?.referred.all();
        if all.iter().all(|one| stand_ins::is_attribute_of(one, kind, attributes)) { Some(all) } else { None }
    }

    fn is_new(&self, reference: &Reference) -> bool {
        self.index.in_use(&reference.address).is_some_and(|resource| resource.actions == Actions::Create)
    }
}

fn further(text: Sentence) -> Description {
    Description::graded(text, [Grade::FurtherActions])
}

/// A sentence that cannot say which group or role it is about.
fn unproven(text: Sentence) -> Description {
    Description { possible: Grade::ALL, is_vague: true, ..further(text) }
}

/// Whether an attribute names the role with which a resource acts. In the types of IAM, `role` receives a right instead.
fn is_role(kind: &str, name: &str) -> bool {
    let names_role = matches!(name, "role" | "role_arn" | "iam_instance_profile") || name.ends_with("_role_arn");
    names_role && (!kind.starts_with("aws_iam_") || kind == "aws_iam_instance_profile")
}

/// The names of the other parts of the attribute `name` that get a new value.
fn other_changes<'r>(resource: &'r Resource<'_>, name: &str) -> Vec<&'r str> {
    let mut names = Vec::new();
    for attribute in resource.attributes.iter().filter(|attribute| path::is_in(&attribute.path, name)) {
        let is_unset = |side: &Option<Shown<Value<'_>>>| match side {
            Some(Shown::Known(value)) => value.is_zero(),
            other => other.is_none(),
        };
        let part = name_of(&attribute.path);
        let is_covered = attribute.after == Some(Shown::Unknown) || PLACEMENT.contains(&part);
        let stays_unset = is_unset(&attribute.before) && is_unset(&attribute.after);
        if !is_covered && !attribute.stays() && !stays_unset {
            names.push(part);
        }
    }
    names.dedup();
    names
}

/// A sentence that only names the resources from which the values come.
fn only_names(unknown: &[Unknown<'_, '_>]) -> Option<Description> {
    let origins = unknown.iter().filter_map(|attribute| attribute.origin.as_deref());
    let mut addresses: Vec<&str> =
        origins.flat_map(|origin| origin.referred.all()).map(|one| one.address.as_str()).collect();
    addresses.sort_unstable();
    addresses.dedup();
    if addresses.is_empty() {
        return None;
    }
    let is_proven = unknown.iter().all(|attribute| attribute.origin.is_none() || proven(attribute).is_some());
    let how = if is_proven { "comes from" } else { "depends on" };
    Some(Description {
        is_certain: false,
        has_unseen_part: true,
        is_vague: true,
        ..Description::ungraded(say!(
            "unseen-origin",
            "An unknown value that {how} {origins} may widen access",
            how,
            origins = codes(addresses)
        ))
    })
}
