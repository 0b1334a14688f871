//! Users: the resources with the id or the ARN of a destroyed object in their visible values.
//!
//! `depends_on` in the state is no substitute, because it also lists resources that only need to be applied in order.

use std::borrow::{Borrow, Cow};
use std::collections::{BTreeMap, BTreeSet};

use aho_corasick::AhoCorasick;
use plangate_base::parallel;
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::json::plain_length;
use plangate_plan::value::Value;
use plangate_secrets::{MIN_PATTERN_BYTES, PatternSet};

use crate::assemble::Assembler;
use crate::attributes::ChangeProjector;
use crate::changes::{Attribute, Shown, Users};

/// The key of the entry among the attributes of a resource. No path begins with a bracket of this kind.
pub(super) const KEY: &str = "(still used by)";
pub(super) const MAX_NAMED_USERS: usize = 20;
/// A shorter id is not taken for a generated one.
const MIN_GENERATED_ID_BYTES: usize = 8;
/// An automaton takes hundreds of bytes for each byte of a name, so the rest of a longer one is compared at each match.
const MAX_INDEXED_BYTES: usize = 256;
/// Attributes that mention an object without using it.
const DESCRIPTIVE_ATTRIBUTES: [&str; 6] = ["annotations", "comment", "description", "labels", "tags", "tags_all"];

/// Finds the users of each object that a plan destroys, by the position of its row.
pub(super) fn find(plan: &PlanDocument<'_>, assembler: Assembler<'_>) -> BTreeMap<usize, Users> {
    let rows = &plan.planned().rows;
    let stays = |row: &Row<'_>| matches!(row.actions, Actions::NoOp | Actions::Update);
    let mut users = BTreeMap::new();
    let destroyed = Vec::from_iter(rows.iter().enumerate().filter(|(_, row)| row.actions.destroys()));
    let candidates = find_candidates(&destroyed, rows.iter().filter(|row| stays(row)).collect());
    if candidates.is_empty() {
        return users;
    }

    let mut names = Names::default();
    for (position, row) in destroyed {
        let withheld = assembler.policy.paths_for(&row.kind);
        names.add(position, &row.kind, &ChangeProjector::new(assembler.search, &withheld).attributes(&row.change()));
    }
    let Some(search) = names.into_search() else { return users };

    for row in candidates.into_iter().filter(|row| row.sources().any(|json| search.automaton.is_match(json))) {
        let change = row.change();
        let withheld = assembler.policy.paths_for(&row.kind);
        let attributes = ChangeProjector::new(assembler.search, &withheld).attributes(&change);
        for used in search.used_in(&attributes, |attribute| attribute.after.as_ref()) {
            // A leftover of an interrupted replacement can have the name of the object in use.
            if rows.get(used).is_some_and(|destroyed| destroyed.address != row.address) {
                let found = users.entry(used).or_insert(Users { addresses: Vec::new(), total: 0 });
                found.total += 1;
                if found.addresses.len() < MAX_NAMED_USERS {
                    found.addresses.push(assembler.addresses.displayed(&row.address).to_owned());
                }
            }
        }
    }
    users
}

/// Keeps the `remaining` resources whose JSON may have the id or the ARN of a `destroyed` one. Only those need to be redacted.
fn find_candidates<'r, 'd>(destroyed: &[(usize, &Row<'_>)], remaining: Vec<&'r Row<'d>>) -> Vec<&'r Row<'d>> {
    let identities = parallel::map(destroyed, |(_, row)| row.excerpt(|name| name == "id" || name == "arn").before);
    let names = Vec::from_iter(identities.iter().flatten().flat_map(Value::texts));
    if names.is_empty() {
        return Vec::new();
    }
    if names.iter().any(|name| name.len() < MIN_PATTERN_BYTES || plain_length(name.as_bytes()) < name.len()) {
        return remaining;
    }

    let patterns = PatternSet::new(names.iter().collect(), MIN_PATTERN_BYTES);
    let may_have_name = |json: &str| {
        let mut ends = patterns.find_iter(json.as_bytes()).flatten().map(|found| json.as_bytes().get(found.end));
        // These escapes can stand for any part of a name.
        json.contains("\\u") || json.contains("\\/") || ends.any(|next| !next.is_some_and(u8::is_ascii_alphanumeric))
    };

    parallel::map_halves(&remaining, |rows| {
        rows.iter().copied().filter(|row| row.sources().last().is_some_and(may_have_name)).collect()
    })
}

/// One way to name an object.
struct ObjectName {
    object: usize,
    /// For an id that people have chosen, such as `app`: the type of the object.
    chosen_for: Option<String>,
}

/// The ids and ARNs of objects, each with a number that the caller gives to its object.
#[derive(Default)]
pub struct Names(BTreeMap<String, Vec<ObjectName>>);

impl Names {
    /// Adds the visible id and ARN that an object of the type `kind` has before its change.
    pub fn add<'v, V: Borrow<Value<'v>>>(&mut self, object: usize, kind: &str, attributes: &[Attribute<V>]) {
        let texts: BTreeMap<&str, String> =
            attributes.iter().filter_map(|one| Some((one.path.as_str(), text_before(one)?))).collect();
        let is_on = |one: &Attribute<V>| matches!(&one.before, Some(Shown::Known(value)) if *value.borrow() == Value::Bool(true));

        // Such an object only leaves the state.
        if attributes.iter().any(|one| one.path == "skip_destroy" && is_on(one)) {
            return;
        }

        // The policy of a topic has the topic's id and ARN.
        if kind.ends_with("_policy") && texts.contains_key("policy") && !texts.contains_key("name") {
            return;
        }
        if let Some(arn) = texts.get("arn") {
            self.0.entry(arn.clone()).or_default().push(ObjectName { object, chosen_for: None });
        }

        let Some(id) = texts.get("id").filter(|id| texts.get("arn") != Some(id)) else { return };
        let copies = || texts.iter().filter(|(key, text)| **key != "id" && *text == id).map(|(key, _)| *key);
        // The versioning of a bucket has the id of the bucket, in its attribute `bucket` too.
        if copies().any(|key| !stem(key).is_empty() && !is_about(key, kind)) {
            return;
        }

        let is_generated = |key: &str| key.ends_with("_id") || key == "url";
        let is_chosen = id.len() < MIN_GENERATED_ID_BYTES || !copies().all(is_generated);
        let chosen_for = if is_chosen { Some(kind.to_owned()) } else { None };
        self.0.entry(id.clone()).or_default().push(ObjectName { object, chosen_for });
    }

    /// Adds the names of `other`, whose objects get numbers from `first` on.
    pub fn extend(&mut self, other: &Self, first: usize) {
        for (text, names) in &other.0 {
            let moved = names
                .iter()
                .map(|name| ObjectName { object: first + name.object, chosen_for: name.chosen_for.clone() });
            self.0.entry(text.clone()).or_default().extend(moved);
        }
    }

    /// The ids and ARNs.
    pub(super) fn texts(&self) -> impl Iterator<Item = &str> {
        self.0.keys().map(String::as_str)
    }

    /// Compiles the names into a search. Returns `None` if there are none.
    pub fn into_search(self) -> Option<NameSearch> {
        if self.0.is_empty() {
            return None;
        }
        let starts = self.0.keys().map(|text| text.as_bytes().get(..MAX_INDEXED_BYTES).unwrap_or(text.as_bytes()));
        Some(NameSearch { automaton: AhoCorasick::new(starts).ok()?, names: self.0.into_iter().collect() })
    }
}

/// Finds the names of objects in the values of other resources.
pub struct NameSearch {
    automaton: AhoCorasick,
    /// The whole text and the names for each pattern of the automaton.
    names: Vec<(String, Vec<ObjectName>)>,
}

impl NameSearch {
    /// The objects that the known values on one `side` of these attributes name.
    pub fn used_in<'v, V: Borrow<Value<'v>>>(
        &self,
        attributes: &[Attribute<V>],
        side: impl Fn(&Attribute<V>) -> Option<&Shown<V>>,
    ) -> BTreeSet<usize> {
        let mut used = BTreeSet::new();
        visit_texts(attributes, side, &mut |key, text| self.search(key, text, &|_| true, &mut used));
        used
    }

    /// The objects that one resource mentions. A chosen name counts only if `may_be_meant` accepts its object.
    pub fn mentioned_in(&self, mentions: &Mentions, may_be_meant: &dyn Fn(usize) -> bool) -> BTreeSet<usize> {
        let mut used = BTreeSet::new();
        for (key, text) in mentions.0.split_terminator('\0').filter_map(|entry| entry.split_once('\u{1}')) {
            self.search(key, text, may_be_meant, &mut used);
        }
        used
    }

    fn search(&self, key: &str, text: &str, may_be_meant: &dyn Fn(usize) -> bool, used: &mut BTreeSet<usize>) {
        for found in self.automaton.find_overlapping_iter(text) {
            let Some((whole, names)) = self.names.get(found.pattern().as_usize()) else { continue };
            let (start, end) = (found.start(), found.start() + whole.len());
            for name in names {
                let is_use = match &name.chosen_for {
                    // `role = "app"` uses the role `app`, and `bucket = "app"` does not.
                    Some(kind) => whole.len() == text.len() && is_about(key, kind) && may_be_meant(name.object),
                    None => is_whole_name(text, start, end),
                };
                if is_use && text.get(start..end) == Some(whole) {
                    used.insert(name.object);
                }
            }
        }
    }
}

/// The visible texts of a resource after its change, each with its key. One string has them all, because a review keeps those of
/// every resource until it has read all plans.
pub struct Mentions(Box<str>);

impl Mentions {
    /// Collects the texts that can name another object.
    pub fn new<'v, V: Borrow<Value<'v>>>(attributes: &[Attribute<V>]) -> Self {
        let mut all = String::new();
        visit_texts(attributes, |one| one.after.as_ref(), &mut |key, text| all.extend([key, "\u{1}", text, "\0"]));
        Self(all.into())
    }
}

/// Calls `visit` with the key and the text of each known string on one `side`, unless it only describes the resource.
pub(super) fn visit_texts<'v, V: Borrow<Value<'v>>>(
    attributes: &[Attribute<V>],
    side: impl Fn(&Attribute<V>) -> Option<&Shown<V>>,
    visit: &mut dyn FnMut(&str, &str),
) {
    fn descend(key: &str, value: &Value<'_>, visit: &mut dyn FnMut(&str, &str)) {
        value.elements().iter().for_each(|element| descend(key, element, visit));
        value.fields().iter().for_each(|(key, field)| descend(key, field, visit));
        value.text().into_iter().filter(|text| !text.is_empty()).for_each(|text| visit(key, text));
    }

    for attribute in attributes {
        let keys = || attribute.path.split(['.', '[']).filter(|key| !key.ends_with(']'));
        if let Some(Shown::Known(value)) = side(attribute)
            && !keys().any(|key| DESCRIPTIVE_ATTRIBUTES.contains(&key))
        {
            descend(keys().next_back().unwrap_or_default(), value.borrow(), visit);
        }
    }
}

/// The visible text of an attribute before the change, unless it is empty.
fn text_before<'v, V: Borrow<Value<'v>>>(attribute: &Attribute<V>) -> Option<String> {
    let Some(Shown::Known(value)) = &attribute.before else { return None };
    value.borrow().text().filter(|text| !text.is_empty()).map(str::to_owned)
}

/// The name of an attribute without the words for the form of a name: `function` of `function_name`, and nothing of `name`.
fn stem(key: &str) -> &str {
    let singular = key.strip_suffix('s').unwrap_or(key);
    let forms = ["name", "identifier", "id", "arn", "url"];
    let (rest, last) = singular.rsplit_once('_').unwrap_or(("", singular));
    if forms.contains(&last) { rest } else { singular }
}

/// Whether an attribute with this name refers to objects of the type `kind`, as `target_bucket` does to `aws_s3_bucket`.
pub(super) fn is_about(key: &str, kind: &str) -> bool {
    let stem = stem(key);
    let noun = kind.rsplit('_').next().unwrap_or_default();
    // Groups of subnets, parameters and logs often have the same name.
    let has_noun = noun != "group" && stem.rsplit('_').next() == Some(noun);
    !stem.is_empty() && (has_noun || kind.strip_suffix(stem).is_some_and(|rest| rest.ends_with('_')))
}

/// Whether the part of `text` is no part of a longer name, as the ARN of the queue `jobs` is in that of `jobs-failed`.
fn is_whole_name(text: &str, start: usize, end: usize) -> bool {
    let continues = |byte: &u8| byte.is_ascii_alphanumeric() || b"-_".contains(byte);
    if start.checked_sub(1).and_then(|before| text.as_bytes().get(before)).is_some_and(continues) {
        return false;
    }
    let name = text.get(start..end).unwrap_or_default();
    let rest = text.get(end..).unwrap_or_default().as_bytes();

    // After the ARN of a bucket or a table, a slash begins a key or an index. In other ARNs it belongs to the name.
    let has_parts = !name.starts_with("arn:") || name.contains(":s3:::") || name.contains(":table/");
    match rest {
        [b'/', ..] => has_parts,
        [b'.', next, ..] => !(name.starts_with("arn:") && continues(next)),
        [next, ..] => !continues(next),
        [] => true,
    }
}

/// Converts `users` to the value of the entry [`KEY`].
pub(super) fn to_entry<'u>(users: &'u Users, total: &'u str) -> Value<'u> {
    let addresses = users.addresses.iter().map(|address| Value::String(Cow::Borrowed(address)));
    Value::Object(
        [("addresses".into(), Value::Array(addresses.collect())), ("total".into(), Value::Number(total))].into(),
    )
}

/// Parses a value that [`to_entry`] has written.
pub(super) fn parse_entry(value: &Value<'_>) -> Option<Users> {
    serde_json::from_str(&value.to_json()).ok()
}
