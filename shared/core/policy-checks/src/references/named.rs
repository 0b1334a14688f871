//! Reads the objects that one resource of a redacted plan names: those that it refers to, and its own.

use std::cell::RefCell;
use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::hashing::{HashMap, HashSet};
use plangate_catalog::lookups::{Kind, ObjectId};
use plangate_catalog::reference::{Needed, Reference};
use plangate_catalog::{canonical, lookups};
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::{entered, values_at};
use plangate_plan::path;
use plangate_plan::provider_target::{account_of, is_region};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Shown};

use crate::subject::Resource;

/// Enough to tell the objects of one attribute apart.
const DIGEST_CHARS: usize = 12;
const MAX_PART_BYTES: usize = 2048;
/// No known part is empty, so this matches only an owner whose part is unknown too.
const UNKNOWN_PART: &str = "";

/// An object of AWS.
#[derive(Clone)]
pub(super) struct Target {
    pub(super) kind: &'static Kind,
    pub(super) id: ObjectId,
}

/// An object that a resource needs after its change.
pub(super) struct Use {
    pub(super) attribute: String,
    pub(super) target: Target,
    pub(super) needed: Needed,
    pub(super) same_region: bool,
    /// Whether AWS checks it anew. Otherwise only its partner is new.
    pub(super) is_new: bool,
    /// The object that it must agree with.
    pub(super) partner: Option<Target>,
}

impl Target {
    /// `parts` complete the name.
    fn with_parts(mut self, resource: &Value<'_>, parts: &[String]) -> Option<Self> {
        for (number, attribute) in (1..).zip(parts) {
            let is_usable = |text: &&str| !text.is_empty() && !text.starts_with('.') && text.len() <= MAX_PART_BYTES;
            let value = resource.get(attribute);
            let text = if *value == Value::Unknown { UNKNOWN_PART } else { value.text().filter(is_usable)? };
            self.id.account = self.id.account.or_else(|| account_of(text).map(str::to_owned));
            self.id.parts.insert(format!("{number}"), text.to_owned());
        }
        Some(self)
    }

    /// The values that complete its name.
    pub(super) fn parts(&self) -> impl Iterator<Item = &str> {
        ["1", "2"].into_iter().filter_map(|number| self.id.parts.get(number)).map(String::as_str)
    }

    /// Whether its whole name is known.
    pub(super) fn is_complete(&self) -> bool {
        self.parts().all(|part| part != UNKNOWN_PART)
    }

    /// The first value that completes its name, such as the bucket of an object.
    pub(super) fn owner(&self) -> Option<&str> {
        self.parts().next().filter(|part| *part != UNKNOWN_PART)
    }

    /// Stands for it in a finding.
    pub(super) fn digest(&self) -> String {
        let ObjectId { name, arn, account, region, parts } = &self.id;
        let mut digest =
            Digest::of(format!("{:?}", (&self.kind.key, name, arn, account, region, parts)).as_bytes()).hex();
        digest.truncate(DIGEST_CHARS);
        digest
    }
}

/// Remembers what each text names, because large plans repeat a few.
#[derive(Default)]
pub(super) struct NameReader {
    parsed: RefCell<HashMap<(&'static str, String), Option<ObjectId>>>,
    mentioned: RefCell<HashMap<String, Option<Target>>>,
}

impl NameReader {
    fn parse(&self, kind: &'static Kind, text: &str) -> Option<Target> {
        let mut parsed = self.parsed.borrow_mut();
        let id = parsed.entry((&kind.key, text.to_owned())).or_insert_with(|| kind.parse(text));
        Some(Target { kind, id: id.clone().filter(|id| !kind.is_built_in(&id.name))? })
    }

    /// Lists the references that a creation or an update changes.
    pub(super) fn uses(&self, resource: &Resource<'_>) -> Vec<Use> {
        let mut uses = self.mentions(resource);
        let all = plangate_catalog::find(&resource.kind).map_or(&[][..], |entry| &entry.refers);
        let may_be_new = |one: &Attribute<Value<'_>>| {
            let has_text =
                matches!(&one.after, Some(Shown::Known(value)) if !value.is_empty()) || one.outline.is_some();
            has_text && (resource.actions.creates() || !one.stays())
        };
        let changed: Vec<&str> =
            resource.attributes.iter().filter(|one| may_be_new(one)).map(Attribute::name).collect();
        let references: Vec<_> =
            all.iter().filter(|one| one.attributes().any(|name| changed.contains(&name))).collect();
        if references.is_empty() {
            return uses;
        }

        let wanted: BTreeSet<&str> = references.iter().flat_map(|one| one.attributes()).collect();
        let [before, after] = sides(resource, |name| wanted.contains(name));
        for reference in references {
            let is_excused = reference.unless.as_ref().is_some_and(|clauses| after.holds(clauses) == Some(true));
            let needed = if is_excused { Needed::Perhaps } else { reference.needed };
            // A replacement sends everything again.
            let is_sent_again = resource.actions.creates() && needed == Needed::ToApply;
            let old = if is_sent_again { Vec::new() } else { self.targets(reference, &before) };
            let old: HashSet<String> = old.iter().map(Target::digest).collect();

            let partner = all.iter().find(|one| reference.fits.as_deref() == Some(one.to.attribute(None)));
            let partner = partner.and_then(|one| self.targets(one, &after).pop());
            let has_new_partner = reference.fits.as_deref().is_some_and(|name| before.get(name) != after.get(name));
            for target in self.targets(reference, &after) {
                let is_new = old.is_empty() || !old.contains(&target.digest());
                if is_new || has_new_partner {
                    uses.push(Use {
                        attribute: reference.to.attribute(None).to_owned(),
                        needed: if target.kind.is_only_listed(&target.id.name) { Needed::Perhaps } else { needed },
                        same_region: reference.same_region,
                        is_new,
                        partner: partner.clone(),
                        target,
                    });
                }
            }
        }
        uses
    }

    fn targets(&self, reference: &Reference, side: &Value<'_>) -> Vec<Target> {
        let regions = reference.region.iter().flat_map(|path| values_at(side, &path.names)).collect::<Vec<_>>();
        let region = match regions.as_slice() {
            [] => None,
            [first, rest @ ..] => match first.text().filter(|text| is_region(text)) {
                Some(region) if rest.iter().all(|other| other == first) => Some(region),
                _ => return Vec::new(),
            },
        };

        let target = |value: &Value<'_>| {
            let mut kinds = reference.kinds.iter().filter_map(|key| lookups().kinds.get(key));
            let mut target =
                kinds.find_map(|kind| self.parse(kind, value.text()?))?.with_parts(side, &reference.with)?;
            target.id.region = target.id.region.or_else(|| region.map(str::to_owned));
            Some(target)
        };
        values_at(side, &reference.to.names).iter().filter_map(target).collect()
    }

    /// The ARNs that its policies newly have.
    fn mentions(&self, resource: &Resource<'_>) -> Vec<Use> {
        let mut uses = Vec::new();
        for attribute in resource.attributes.iter().filter(|one| one.name().ends_with("policy") && !one.stays()) {
            let old: HashSet<&str> = arns(attribute.before.as_ref()).collect();
            for arn in arns(attribute.after.as_ref()).filter(|arn| !old.contains(arn)) {
                let mut mentioned = self.mentioned.borrow_mut();
                let find = || lookups().kinds.values().find_map(|kind| Some(Target { kind, id: kind.parse(arn)? }));
                uses.extend(mentioned.entry(arn.to_owned()).or_insert_with(find).clone().map(|target| Use {
                    attribute: attribute.name().to_owned(),
                    target,
                    needed: Needed::Perhaps,
                    same_region: false,
                    is_new: true,
                    partner: None,
                }));
            }
        }
        uses
    }
}

fn arns<'v>(side: Option<&'v Shown<Value<'_>>>) -> impl Iterator<Item = &'v str> {
    let value = if let Some(Shown::Known(value)) = side { Some(value) } else { None };
    let policies = value.into_iter().flat_map(Value::texts).filter(|text| text.contains("\"Statement\""));
    policies.flat_map(|text| text.split('"')).filter(|word| word.starts_with("arn:"))
}

/// The objects that a resource manages before and after its change, each with the first attribute of its name.
pub(super) fn own(resource: &Resource<'_>) -> [Vec<(&'static str, Target)>; 2] {
    let kind_name = canonical(&resource.kind);
    let kinds = lookups().kinds.values().filter_map(|kind| Some((kind, kind.made_by.get(kind_name)?)));
    let kinds: Vec<_> = kinds.collect();
    if kinds.is_empty() {
        return Default::default();
    }

    sides(resource, |_| true).map(|side| {
        let target = |(kind, attributes): &(&'static Kind, &'static Vec<String>)| {
            let (name, parts) = attributes.split_first()?;
            let may_repeat = kind.may_repeat_if.as_ref().is_some_and(|clauses| side.holds(clauses) != Some(false));
            if may_repeat {
                return None;
            }
            let id = kind.parse(side.get(name).text()?)?;
            Some((name.as_str(), Target { kind, id }.with_parts(&side, parts)?))
        };
        kinds.iter().filter_map(target).collect()
    })
}

/// Some attributes before and after the change. Of a JSON text with redacted parts, the rest stays readable, as it does for people.
pub(super) fn sides<'a>(resource: &Resource<'a>, is_wanted: impl Fn(&str) -> bool) -> [Value<'a>; 2] {
    let value = |shown: &Shown<Value<'a>>, outline: Option<&Value<'static>>| {
        let is_list = |value: &Value<'_>| value.text().is_some_and(|text| text.starts_with('['));
        match (shown, outline) {
            (Shown::Known(value), _) if is_list(value) => Value::Array(entered(value.clone()).into()),
            (Shown::Known(value), _) => value.clone(),
            (Shown::Sensitive, Some(outline)) if is_list(outline) => Value::Array(entered(outline.clone()).into()),
            (Shown::Sensitive | Shown::Unknown, _) => Value::Unknown,
        }
    };
    let wanted = || resource.attributes.iter().filter(|one| is_wanted(one.name()));
    let before = wanted().filter_map(|one| {
        let outline = one.outline.as_ref().and_then(|outline| outline.before.as_ref());
        Some((one.path.as_str(), value(one.before.as_ref()?, outline)))
    });
    let after = wanted().filter_map(|one| {
        let outline = one.outline.as_ref().and_then(|outline| outline.after.as_ref());
        Some((one.path.as_str(), value(one.after.as_ref()?, outline)))
    });
    [path::join(before), path::join(after)].map(|side| side.unwrap_or(Value::Unknown))
}

/// Two spellings of a name that may be one object have the same result.
pub(super) fn normalized(name: &str) -> String {
    name.trim_start_matches('/').trim_end_matches('.').to_ascii_lowercase()
}
