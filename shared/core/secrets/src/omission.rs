//! Leaves out texts that nothing marks, and that are not known to be harmless: values from outside the reviewed files, and the words
//! of program settings. Unlike a secret, such a text stays visible to the checks.

mod outside;
mod readable;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::OnceLock;

use plangate_base::hashing::NameCache;
use plangate_plan::document::{PlanDocument, TextOrigins};
use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::state::State;
use plangate_plan::value::Value;

use crate::free_text::{TextOmitter, has_omission};
use crate::harmless::{doubtful_parts, is_harmless, replace_parts, runs};
use crate::policy::RedactionPolicy;
use crate::search::SecretSearch;
use crate::search::user_data::{decode_user_data, is_user_data};
use outside::OutsideValues;
pub use outside::outside_words;
use readable::Readable;
pub(crate) use readable::uuids;

/// Version 5 of the AWS provider stores only this digest of an instance's user data.
const USER_DATA_DIGEST_BYTES: usize = 40;

/// What is left out of one plan.
#[derive(Default)]
pub struct Omissions<'p> {
    outside: OutsideValues,
    /// Finding these takes another pass over the `plan`, which most plans do not need.
    readable: OnceLock<Readable>,
    plan: Option<(&'p PlanDocument<'p>, &'p RedactionPolicy)>,
}

impl<'p> Omissions<'p> {
    /// Finds the values from outside in `plan`.
    pub fn from_plan(plan: &'p PlanDocument<'p>, policy: &'p RedactionPolicy) -> Self {
        let omissions = Self { plan: Some((plan, policy)), ..Self::default() };
        omissions.with_outside(outside::values(plan), &plan.text_origins().committed)
    }

    fn with_outside<'d>(self, values: impl Iterator<Item = Value<'d>>, committed: &BTreeSet<String>) -> Self {
        let outside = OutsideValues::new(values, |text| {
            let mut words = self.doubtful_words(text);
            words.retain(|word| !committed.contains(*word));
            words
        });
        Self { outside, ..self }
    }

    /// Returns the search for copies of the values from outside.
    pub const fn outside(&self) -> &SecretSearch {
        &self.outside.search
    }

    fn doubtful_parts(&self, text: &str) -> Vec<std::ops::Range<usize>> {
        let parts = doubtful_parts(text, &|_| false);
        if parts.is_empty() {
            return parts;
        }

        let readable = self
            .readable
            .get_or_init(|| self.plan.map(|(plan, policy)| Readable::from_plan(plan, policy)).unwrap_or_default());
        if readable.has_text(text) {
            Vec::new()
        } else if runs(text).any(|run| readable.has_run(run)) {
            doubtful_parts(text, &|run| readable.has_run(run))
        } else {
            parts
        }
    }

    fn doubtful_words<'t>(&self, text: &'t str) -> Vec<&'t str> {
        self.doubtful_parts(text).into_iter().filter_map(|part| text.get(part)).collect()
    }

    /// Lists what is left out of these objects, each with its type. An output has none.
    fn into_texts<'d>(self, objects: impl Iterator<Item = (&'d str, Value<'d>)>) -> BTreeSet<String> {
        let mut texts = BTreeSet::new();
        for (kind, attributes) in objects {
            let mut omitter = Omitter::new(&self, kind);
            omitter.omit("", &attributes);
            texts.extend(omitter.texts.into_omitted());
        }
        texts.extend(self.outside.texts.into_iter().map(|one| one.text));
        texts
    }
}

/// Lists the texts that the redacted form of `plan` leaves out, for its logs.
pub fn omitted_in_plan(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> BTreeSet<String> {
    let rows = plan.planned().rows.iter().filter(|row| !row.is_unchanged()).chain(&plan.additions().drift);
    let resources = rows.flat_map(|row| {
        let change = row.change();
        change.before.into_iter().chain(change.after).map(|side| (row.kind.as_ref(), side))
    });
    let outputs = plan.planned().outputs.iter().flat_map(|output| output.before.iter().chain(&output.after));
    Omissions::from_plan(plan, policy).into_texts(resources.chain(outputs.map(|value| ("", value.clone()))))
}

/// The same for a state, with the `variables` from outside. A plan that fails has no plan JSON.
pub fn omitted_in_state(state: &State<'_>, variables: &Value<'_>, origins: &TextOrigins) -> BTreeSet<String> {
    let objects = || state.objects.iter().map(|object| (object.kind.as_ref(), object.attributes()));
    let read = state.objects.iter().filter(|object| !object.is_managed);
    let contents = read.flat_map(|object| outside::contents(&object.kind, |_| Some(object.attributes())));
    let values = contents.chain([variables.clone()]);

    let readable = Readable::new(objects().map(|(_, attributes)| attributes).chain([variables.clone()]), origins);
    let omissions = Omissions { readable: readable.into(), ..Omissions::default() };
    omissions.with_outside(values, &origins.committed).into_texts(objects())
}

/// Puts placeholders into the values of one resource or output. They are equal only if the texts are.
pub struct Omitter<'o> {
    omissions: &'o Omissions<'o>,
    /// The type, or nothing for an output, all of which is a setting.
    kind: &'o str,
    /// The further names of settings in this type.
    own_settings: OnceCell<Vec<&'static str>>,
    texts: TextOmitter,
    omits_free_text: bool,
    /// The attributes that count as settings in this resource.
    replaced: BTreeSet<String>,
}

/// The keys above a value, the nearest first.
struct Place<'k> {
    key: &'k str,
    parent: Option<&'k Self>,
}

impl<'o> Omitter<'o> {
    /// Creates one for a resource of the type `kind`. An output has an empty one.
    pub fn new(omissions: &'o Omissions<'o>, kind: &'o str) -> Self {
        Self {
            omissions,
            kind,
            own_settings: OnceCell::new(),
            texts: TextOmitter::default(),
            omits_free_text: false,
            replaced: BTreeSet::new(),
        }
    }

    /// From now on, also leaves out the free text that the engine does not print.
    pub const fn omit_free_text(&mut self) {
        self.omits_free_text = true;
    }

    /// Keeps the free text that the engine prints for a change from `before` to `after`.
    pub fn keep_changed(&mut self, before: Option<&Value<'_>>, after: Option<&Value<'_>>) {
        let top = Place { key: "", parent: None };
        let [old, new] = [before, after].map(|side| self.omit_below(&top, side?));
        self.texts.keep_changed(before, after);
        self.texts.keep_changed(old.as_ref().or(before), new.as_ref().or(after));
    }

    /// Notes a change of the top-level attribute `name`. What a value from outside replaces can be its predecessor, of which the plan
    /// knows nothing. So such an attribute counts as a setting.
    pub fn note_change(&mut self, name: &str, after: &Value<'_>) {
        if self.omissions.outside().is_in_value(after) {
            self.replaced.insert(name.to_owned());
        }
    }

    /// Returns the value at `path` with placeholders, if it needs any.
    pub fn omit<'d>(&mut self, path: &str, value: &Value<'d>) -> Option<Value<'d>> {
        let shown = if path::is_name(path) {
            self.omit_below(&Place { key: path, parent: None }, value)
        } else {
            self.omit_at(&path::parse(path).unwrap_or_default(), &Place { key: "", parent: None }, value)
        };
        if !self.omits_free_text {
            return shown;
        }
        Some(self.texts.omit(shown.as_ref().unwrap_or(value))).filter(|shown| shown != value)
    }

    /// Returns `path` with placeholders, if a key in it comes from outside.
    pub fn omit_in_path(&mut self, path: &str) -> Option<String> {
        if !self.omissions.outside().is_in(path) {
            return None;
        }
        let mut shown = String::new();
        for step in path::parse(path)? {
            let step = match step {
                OwnedPathStep::Key(key) if self.omissions.outside().is_in(&key) => {
                    OwnedPathStep::Key(self.placeholder(&key))
                }
                step => step,
            };
            path::push(&mut shown, step.as_step());
        }
        Some(shown)
    }

    /// Returns the placeholder for all of `text`.
    pub fn placeholder(&mut self, text: &str) -> String {
        self.texts.replace(text)
    }

    fn omit_at<'d>(&mut self, steps: &[OwnedPathStep], place: &Place<'_>, value: &Value<'d>) -> Option<Value<'d>> {
        match steps.split_first() {
            Some((OwnedPathStep::Key(key), rest)) => self.omit_at(rest, &Place { key, parent: Some(place) }, value),
            Some((_, rest)) => self.omit_at(rest, place, value),
            None => self.omit_below(place, value),
        }
    }

    fn omit_below<'d>(&mut self, place: &Place<'_>, value: &Value<'d>) -> Option<Value<'d>> {
        match value {
            Value::String(text) => self.omit_in_text(place, text).map(|text| Value::String(text.into())),
            Value::Array(items) => {
                let mut shown = Cow::Borrowed(&**items);
                for (position, item) in items.iter().enumerate() {
                    if let Some(item) = self.omit_below(place, item) {
                        *shown.to_mut().get_mut(position)? = item;
                    }
                }
                matches!(shown, Cow::Owned(_)).then(|| Value::Array(shown.into()))
            }
            Value::Object(fields) if fields.iter().any(|(key, _)| self.omissions.outside().is_in(key)) => {
                Some(Value::String(self.placeholder(&value.to_json()).into()))
            }
            Value::Object(fields) => {
                let mut shown = Cow::Borrowed(&**fields);
                for (position, (key, field)) in fields.iter().enumerate() {
                    if let Some(field) = self.omit_below(&Place { key, parent: Some(place) }, field) {
                        shown.to_mut().get_mut(position)?.1 = field;
                    }
                }
                matches!(shown, Cow::Owned(_)).then(|| Value::Object(shown.into_owned().into()))
            }
            Value::Null
            | Value::Bool(_)
            | Value::Number(_)
            | Value::Unknown
            | Value::Redacted(_)
            | Value::Reference(_) => None,
        }
    }

    fn omit_in_text(&mut self, place: &Place<'_>, text: &str) -> Option<String> {
        let outside = &self.omissions.outside;
        let is_from_outside = outside.is_in(text);
        // A text that reads like a placeholder must not disguise a change.
        let is_forged = has_omission(text) && (!outside.search.is_empty() || self.is_setting(place));
        if is_forged || (is_from_outside && outside.has_whole(text)) {
            return Some(self.placeholder(text));
        }
        if !is_from_outside && !self.may_need_omission(place, text) {
            return None;
        }

        if let Some(script) = decode_user_data(place.key, text) {
            return self.omit_in_text(&Place { key: "", parent: Some(place) }, &script);
        }
        let shown = match Value::of_document(text) {
            Some(document) => self.omit_below(place, &document).map(|shown| shown.to_json()),
            None => Some(self.omit_words(text, self.is_setting(place))).filter(|shown| shown != text),
        };
        // An encoded copy has no place of its own.
        if is_from_outside && outside.search.is_in(shown.as_deref().unwrap_or(text)) {
            return Some(self.placeholder(text));
        }
        shown
    }

    fn may_need_omission(&self, place: &Place<'_>, text: &str) -> bool {
        let is_digest = place.key == "user_data"
            && text.len() == USER_DATA_DIGEST_BYTES
            && text.bytes().all(|byte| byte.is_ascii_hexdigit());
        // The words of a document or an encoded script show only once it is read.
        let is_wrapped = text.starts_with(['{', '[']) || is_user_data(place.key);
        !is_digest && self.is_setting(place) && (is_wrapped || !is_harmless(text))
    }

    fn omit_words(&mut self, text: &str, is_setting: bool) -> String {
        let mut parts = self.omissions.outside.find(text);
        if is_setting {
            let starts = [0].into_iter().chain(parts.iter().map(|copy| copy.end));
            let ends = parts.iter().map(|copy| copy.start).chain([text.len()]);
            let words = starts.zip(ends).flat_map(|(start, end)| {
                let between = self.omissions.doubtful_parts(text.get(start..end).unwrap_or_default());
                between.into_iter().map(move |word| start + word.start..start + word.end)
            });
            parts.extend(Vec::from_iter(words));
            parts.sort_by_key(|part| part.start);
        }
        replace_parts(text, parts, |word| self.texts.replace(word))
    }

    fn is_setting(&self, place: &Place<'_>) -> bool {
        thread_local! {
            static IS_SETTING: NameCache<bool> = NameCache::new(|name| plangate_catalog::texts().is_setting(name));
            static OF_TYPE: NameCache<Vec<&'static str>> = NameCache::new(|kind| plangate_catalog::texts().settings_of(kind));
        }
        let own = self.own_settings.get_or_init(|| OF_TYPE.with(|known| known.get(self.kind)));
        let is_listed = |key: &str| own.contains(&key) || IS_SETTING.with(|known| known.get(key));
        let mut keys = std::iter::successors(Some(place), |place| place.parent).map(|place| place.key);
        self.kind.is_empty() || keys.any(|key| is_listed(key) || self.replaced.contains(key))
    }
}
