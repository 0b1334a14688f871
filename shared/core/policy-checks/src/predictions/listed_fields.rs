//! The fields of a prediction that are shown as text: those that the checks judge.
//!
//! The engine prints no prediction, so nobody has had a reason to mark a secret in one. Any other field shows only public forms.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::words::has_word;
use plangate_plan::document::{HOLE_BRACKETS, OWN_ACCOUNT_HOLE, REGION_HOLE};
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, RedactedPlanView, Shown};
use plangate_secrets::free_text::{is_only_mask, is_public, is_public_in_policy, last_placeholder, placeholder};

use crate::access::definitions::{Definition, DefinitionKind};
use crate::index::WorkspaceIndex;

const POLICY: &str = "policy";
const CONTAINER: &str = "container";
/// Fields, and those that are listed inside them. The names are in lower case and without underscores.
const LISTED: [(&str, &str); 9] = [
    (POLICY, "name policy statement version"),
    ("statement", "action effect notaction notprincipal notresource principal resource"),
    ("principal notprincipal", "aws canonicaluser federated service"),
    (
        "container containers initcontainer initcontainers noderangeproperties podproperties spec taskproperties template",
        "container containers dependson env environment image initcontainer initcontainers ipcmode linuxparameters \
         logconfiguration mountpoints name networkmode noderangeproperties pidmode podproperties portmappings runasuser secrets \
         securitycontext spec taskproperties template user volumes volumesfrom efsvolumeconfiguration hostpath",
    ),
    ("env environment", "name"),
    ("secrets secretoptions", "name valuefrom"),
    (
        "capabilities linuxparameters logconfiguration securitycontext",
        "add capabilities devices drop logdriver secretoptions",
    ),
    (
        "dependson portmappings",
        "appprotocol condition containername containerport containerportrange hostport name protocol",
    ),
    (
        "devices host hostpath mountpoints volumes volumesfrom",
        "containerpath host hostpath name path sourcecontainer sourcepath sourcevolume",
    ),
];
/// The last words of the plain attributes that are listed, and of the fields of a network rule.
const LISTED_WORDS: &str =
    "action actions bucket group groups image name names port principal principals protocol role roles user users";

/// Predictions without the texts of other fields.
pub struct ListedTexts {
    /// For [`RedactedPlanView::with_expected`].
    pub expected: String,
    /// The omitted texts, by address and top-level attribute.
    pub omitted: BTreeMap<(String, String), BTreeSet<String>>,
}

impl ListedTexts {
    /// Puts placeholders into `expected`. A text stays if the attribute has it before the change, or in the redacted `plan`.
    pub fn new(expected: &str, plan: Option<&RedactedPlanView<'_>>) -> Option<Self> {
        let planned = plan.map(WorkspaceIndex::new);
        let mut view = RedactedPlanView::from_excerpt(expected)?;
        let mut omitted = BTreeMap::new();

        for resource in &mut view.resources {
            let planned = planned
                .as_ref()
                .and_then(|index| index.in_use(&resource.address))
                .map_or(&[][..], |planned| &planned.attributes);
            for parts in resource.attributes.chunk_by_mut(|one, next| one.name() == next.name()) {
                let name = parts.first()?.name().to_owned();
                let known = planned.iter().filter(|part| part.name() == name).flat_map(|part| sides(part).1);
                let shown = parts.iter().flat_map(|part| sides(part).0).chain(known).flat_map(all_texts).collect();
                let own = parts.iter().chain(planned).flat_map(|part| <[_; 2]>::from(sides(part))).flatten();
                let taken = own.flat_map(Value::texts).filter_map(last_placeholder).max().unwrap_or_default();

                let mut omitter = Omitter { shown, taken, omitted: BTreeMap::new() };
                parts.iter_mut().for_each(|part| omitter.omit_in(&resource.kind, part));
                if !omitter.omitted.is_empty() {
                    omitted.insert((resource.address.to_string(), name), omitter.omitted.into_keys().collect());
                }
            }
        }
        Some(Self { expected: view.to_excerpt()?, omitted })
    }
}

/// The texts in a prediction that have a hole, and will be an ARN or an id.
pub(super) fn new_identifiers(prediction: &serde_json::Value) -> Vec<String> {
    let json = prediction.to_string();
    let mut texts = Value::of_document(&format!("[{json}]")).map(|value| all_texts(&value)).unwrap_or_default();
    texts.retain(|text| text.contains(HOLE_BRACKETS) && is_public(&fill_holes(text, "0123456789abcdef0")));
    texts
}

/// What can be read of an attribute before and after the change.
fn sides<'v, 'd>(part: &'v Attribute<Value<'d>>) -> (Option<&'v Value<'d>>, Option<&'v Value<'d>>) {
    let known =
        |side: &'v Option<Shown<Value<'d>>>| if let Some(Shown::Known(value)) = side { Some(value) } else { None };
    match &part.outline {
        Some(outline) => (outline.before.as_ref(), outline.after.as_ref()),
        None => (known(&part.before), known(&part.after)),
    }
}

fn all_texts(value: &Value<'_>) -> Vec<String> {
    let with_parts = |text: &str| {
        let parts = Value::of_document(text).into_iter().flat_map(|document| all_texts(&document));
        parts.chain([text.to_owned()]).collect::<Vec<_>>()
    };
    value.texts().flat_map(with_parts).collect()
}

/// Where a value stands in its attribute.
#[derive(Clone)]
struct Field {
    /// The nearest key, as it is written.
    key: String,
    /// Its name in [`LISTED`], if it and all fields above it are listed.
    listed: Option<String>,
    /// Whether a text in it is shown.
    is_shown: bool,
    kind: Option<DefinitionKind>,
}

impl Field {
    fn of_attribute(resource_type: &str, path: &str) -> Option<Self> {
        let steps = path::parse(path)?;
        let mut keys =
            steps.iter().filter_map(|step| if let PathStep::Key(key) = step.as_step() { Some(key) } else { None });
        let name = keys.next()?;
        let definition =
            Definition::from_path(resource_type, name).or_else(|| Definition::from_path(resource_type, path));
        let kind = definition.map(|definition| definition.kind);
        let listed = match kind {
            Some(DefinitionKind::Policy) => Some(POLICY.to_owned()),
            Some(DefinitionKind::ContainerDefinition) => Some(CONTAINER.to_owned()),
            _ => None,
        };
        let top = Self { key: name.to_owned(), listed, is_shown: has_listed_word(name), kind };
        Some(keys.fold(top, |field, key| field.child(key)))
    }

    fn child(&self, key: &str) -> Self {
        let name = key.to_lowercase().replace('_', "");
        let is_listed = self.listed.as_deref().is_some_and(|parent| {
            LISTED.iter().any(|(parents, children)| has_word(parents, parent) && has_word(children, &name))
        });
        // A text in the place of a group of fields is none of them.
        let is_group = !name.ends_with("principal")
            && name != "hostpath"
            && LISTED.iter().any(|(parents, _)| has_word(parents, &name));
        let is_shown =
            (is_listed && !is_group) || (self.kind == Some(DefinitionKind::NetworkRule) && has_listed_word(key));
        Self { key: key.to_owned(), listed: is_listed.then_some(name), is_shown, kind: self.kind }
    }

    fn shows(&self, text: &str) -> bool {
        let is_public = |text: &str| match self.kind {
            Some(DefinitionKind::Policy) => is_public_in_policy(&self.key, text),
            _ => is_public(text),
        };
        self.is_shown
            || is_only_mask(text)
            || is_public(&fill_holes(text, "0123456789abcdef0"))
            || is_public(&fill_holes(text, ""))
    }
}

struct Omitter {
    shown: BTreeSet<String>,
    /// The highest number that the redacted plan has given to a text.
    taken: usize,
    /// With their numbers. Placeholders are equal only if the texts are.
    omitted: BTreeMap<String, usize>,
}

impl Omitter {
    fn omit_in(&mut self, resource_type: &str, part: &mut Attribute<Value<'_>>) {
        let unlisted = Field { key: String::new(), listed: None, is_shown: false, kind: None };
        let field = Field::of_attribute(resource_type, &part.path).unwrap_or(unlisted);
        if let Some(Shown::Known(value)) = &mut part.after {
            *value = self.omit(value, &field);
        }
        if let Some(value) = part.outline.as_mut().and_then(|outline| outline.after.as_mut()) {
            *value = self.omit(value, &field);
        }
    }

    fn omit<'d>(&mut self, value: &Value<'d>, field: &Field) -> Value<'d> {
        match value {
            Value::Array(items) => Value::Array(items.iter().map(|item| self.omit(item, field)).collect()),
            Value::Object(fields) => Value::Object(
                fields.iter().map(|(key, one)| (key.clone(), self.omit(one, &field.child(key)))).collect(),
            ),
            Value::String(text) if !self.shown.contains(&**text) => {
                let document = if field.listed.is_some() { Value::of_document(text) } else { None };
                match document {
                    Some(document) => match self.omit(&document, &Field { is_shown: false, ..field.clone() }) {
                        shown if shown == document => value.clone(),
                        shown => Value::String(shown.to_json().into()),
                    },
                    None if field.shows(text) => value.clone(),
                    None => {
                        let next = self.taken + self.omitted.len() + 1;
                        Value::String(placeholder(*self.omitted.entry(text.to_string()).or_insert(next)).into())
                    }
                }
            }
            _ => value.clone(),
        }
    }
}

/// Gives `text` a form that it can have after the apply.
fn fill_holes(text: &str, generated: &str) -> String {
    let [open, close] = HOLE_BRACKETS;
    let mut pieces = text.split(open);
    let mut filled = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let Some((name, rest)) = piece.split_once(close) else { return text.to_owned() };
        let filling = match name.split('#').next().unwrap_or(name) {
            REGION_HOLE => "us-east-1",
            name if name.ends_with(OWN_ACCOUNT_HOLE) && !name.contains('.') => "111122223333",
            _ => generated,
        };
        filled.extend([filling, rest]);
    }
    filled
}

fn has_listed_word(name: &str) -> bool {
    name.rsplit('_').next().is_some_and(|word| has_word(LISTED_WORDS, word))
}
