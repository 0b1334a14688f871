//! Reads the resources of a plan, and finds them by the texts that name them.

use std::cell::{LazyCell, OnceCell, RefCell};
use std::collections::BTreeMap;
use std::rc::Rc;

use plangate_base::hashing::HashMap;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::clauses::values::{from_json, values_at};
use plangate_plan::document::{HOLE_BRACKETS, PlanDocument, Prediction, Reference, Referred, Row, Secrecy};
use plangate_plan::path;
use plangate_plan::references::{Block, Unproven};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Excerpts, RedactedPlan};
use plangate_secrets::RedactionPolicy;

use super::identifiers::{self, Identifiers};
use super::object::{Kept, Named, Object, Side};
use crate::index::WorkspaceIndex;
use crate::sides;
use crate::subject::Subjects;
use crate::withheld::{has_unknown_withheld, reads_withheld};

pub(crate) struct Workspace<'m, 'd> {
    pub(crate) document: &'m PlanDocument<'d>,
    pub(crate) projection: &'m RedactedPlan,
    pub(crate) rows: Subjects<'m, Row<'d>>,
    pub(crate) excerpts: Excerpts<'m, 'd>,
    pub(crate) unproven: Unproven<'m, 'd>,
    redactions: &'m RedactionPolicy,
    index: OnceCell<Option<WorkspaceIndex<'m, 'm>>>,
    /// The managed resources that are in use.
    by_kind: OnceCell<BTreeMap<&'m str, Vec<Object<'m, 'd>>>>,
    /// Those without any secret, by their addresses.
    predictions: OnceCell<HashMap<&'m str, Vec<&'m Prediction>>>,
    identifiers: RefCell<HashMap<(&'m str, Side), Rc<Identifiers>>>,
    /// By the type of the parts.
    parts: RefCell<HashMap<(&'m str, Side), Parts<'m>>>,
    has_defaults: bool,
}

/// The positions of the resources of one type, by the address of the object that they belong to.
#[derive(Default)]
struct Parts<'m> {
    by_owner: HashMap<&'m str, Vec<usize>>,
    /// Whether one may belong to any object.
    has_unclear: bool,
}

impl<'m, 'd> Workspace<'m, 'd> {
    pub(crate) fn new(
        document: &'m PlanDocument<'d>,
        projection: &'m RedactedPlan,
        redactions: &'m RedactionPolicy,
    ) -> Self {
        Self {
            document,
            projection,
            rows: Subjects::new(&document.planned().rows),
            excerpts: Excerpts::new(document, redactions, projection.secrets()),
            unproven: Unproven::of(document),
            redactions,
            index: OnceCell::new(),
            by_kind: OnceCell::new(),
            predictions: OnceCell::new(),
            identifiers: RefCell::default(),
            parts: RefCell::default(),
            has_defaults: false,
        }
    }

    /// Makes every argument null that the configuration leaves to the provider, so that a reader can put in AWS's default.
    pub(crate) fn with_defaults(mut self) -> Self {
        // Only unknown values are read in another way.
        let objects = self.by_kind.get_mut().into_iter().flat_map(BTreeMap::values_mut).flatten();
        for object in objects.filter(|object| !object.row.unknown().is_clear()) {
            object.values = Kept::default();
        }
        Self { has_defaults: true, identifiers: RefCell::default(), parts: RefCell::default(), ..self }
    }

    /// The changed resources with their origins, as the checks see them. `None` if a value is nested too deeply.
    pub(crate) fn index(&self) -> Option<&WorkspaceIndex<'m, 'm>> {
        self.index.get_or_init(|| self.projection.for_checks().expose().ok().map(WorkspaceIndex::new)).as_ref()
    }

    fn by_kind(&self) -> &BTreeMap<&'m str, Vec<Object<'m, 'd>>> {
        self.by_kind.get_or_init(|| {
            let mut all = BTreeMap::<_, Vec<_>>::new();
            for row in self.document.planned().rows.iter().filter(|row| !row.is_deposed() && is_managed(&row.address)) {
                let kind = plangate_catalog::canonical(&row.kind);
                let object = Object { kind, row, values: Kept::default(), may_break: OnceCell::new() };
                all.entry(kind).or_default().push(object);
            }
            all
        })
    }

    /// Iterates over the types, each with its resources.
    pub(crate) fn kinds(&self) -> impl Iterator<Item = (&'m str, &[Object<'m, 'd>])> {
        self.by_kind().iter().map(|(kind, objects)| (*kind, objects.as_slice()))
    }

    pub(crate) fn all(&self, kind: &str) -> &[Object<'m, 'd>] {
        self.by_kind().get(kind).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn existing(&self, kind: &str, side: Side) -> impl Iterator<Item = &Object<'m, 'd>> + use<'_, 'm, 'd> {
        self.all(kind).iter().filter(move |object| object.exists(side))
    }

    pub(crate) fn displayed(&self, object: &Object<'_, '_>) -> String {
        self.projection.addresses().displayed(object.address()).to_owned()
    }

    pub(crate) fn configuration_of(&self, object: &Object<'_, '_>) -> Option<Block<'m, 'd>> {
        self.unproven.block_of(object.row)
    }

    /// The values of a resource without its tags, which are kept for the next question. A pass over all resources of a type uses
    /// [`Self::read`] instead, or its memory would grow with the unchanged ones.
    pub(crate) fn values<'o>(&self, object: &'o Object<'m, 'd>, side: Side) -> &'o Value<'m> {
        let [before, after] = self.sides(object);
        if side == Side::Before { before } else { after }
    }

    /// The same before and after the apply.
    pub(crate) fn sides<'o>(&self, object: &'o Object<'m, 'd>) -> &'o [Rc<Value<'m>>; 2] {
        object.values.both(|| self.read(object, |name| !matches!(name, "tags" | "tags_all")))
    }

    /// Some attributes of both sides. An unknown value has its prediction, or is a reference to the address that it comes from.
    pub(crate) fn read(&self, object: &Object<'m, 'd>, is_wanted: impl Fn(&str) -> bool) -> [Value<'m>; 2] {
        let row = object.row;
        let excerpt = self.excerpts.row(row, &is_wanted);
        let unproven = LazyCell::new(|| self.unproven.of_row(row));
        let resolve = |attribute: &Attribute<Value<'d>>| {
            let references = match self.document.sole_references() {
                Some(proven) => proven.0.get(object.address()),
                None => Some(&*unproven),
            };
            let path = &attribute.path;
            let referred = references.and_then(|all| all.get(path)).and_then(as_holes);
            let template = || if self.has_defaults { template_block(path, references?) } else { None };
            referred.or_else(template).or_else(|| self.is_left_out(object, path).then_some(Value::Null))
        };

        let [before, mut after]: [Value<'m>; 2] = sides::of_projection_with(&excerpt, resolve).map(without_holes);
        if let Value::Object(fields) = &mut after {
            for prediction in self.predictions(object) {
                if let Some((_, field)) = fields.iter_mut().find(|(name, _)| *name == prediction.attribute)
                    && !field.has_redacted()
                {
                    *field = from_json(&prediction.value);
                }
            }
        }
        if row.actions == Actions::Forget { [before.clone(), before] } else { [before, after] }
    }

    /// Whether a new object has nothing in an attribute, because the configuration does not set it.
    fn is_left_out(&self, object: &Object<'_, '_>, path: &str) -> bool {
        let is_listed =
            plangate_catalog::find(object.kind).is_some_and(|entry| entry.unset.iter().any(|name| name == path));
        let is_wanted = is_listed || (self.has_defaults && !identifiers::is_result(path));
        is_wanted && object.row.actions.creates() && self.unproven.is_unset(object.row, path)
    }

    fn predictions(&self, object: &Object<'_, '_>) -> &[&'m Prediction] {
        let all = self.predictions.get_or_init(|| {
            let mut all = HashMap::<_, Vec<_>>::default();
            let values = &self.document.predictions().values;
            if values.is_empty() || has_unknown_withheld(self.document, self.redactions) {
                return all;
            }
            let is_public = |one: &&Prediction| {
                one.secrecy == Secrecy::Public
                    && !one.value.is_null()
                    && !reads_withheld(one, self.redactions)
                    && !self.excerpts.secrets().is_in(&one.value.to_string())
            };
            values.iter().filter(is_public).for_each(|one| all.entry(one.address.as_str()).or_default().push(one));
            all
        });
        all.get(object.address()).map_or(&[], Vec::as_slice)
    }

    /// Finds the resource of a type by its ARN, id, URL or name, or by a hole that stands for it.
    pub(crate) fn find(&self, kind: &str, value: &Value<'_>, side: Side) -> Named<'_, 'm, 'd> {
        let Some(text) = value.text_with_holes() else { return Named::Unclear };
        match self.find_all(kind, text, side)[..] {
            [] => Named::Outside,
            [only] => Named::Managed(only),
            _ => Named::Unclear,
        }
    }

    /// All resources of a type that `text` can name.
    pub(crate) fn find_all(&self, kind: &str, text: &str, side: Side) -> Vec<&Object<'m, 'd>> {
        let Some((kind, objects)) = self.by_kind().get_key_value(kind) else { return Vec::new() };

        let known = self.identifiers.borrow().get(&(*kind, side)).cloned();
        let identifiers =
            known.unwrap_or_else(|| Rc::new(Identifiers::new(objects, side, |object| self.values(object, side))));
        self.identifiers.borrow_mut().insert((*kind, side), Rc::clone(&identifiers));
        let positions = identifiers.find(text, &self.document.predictions().holes);
        positions.iter().filter_map(|position| objects.get(*position)).collect()
    }

    /// The resources of a type whose attribute names `owner`, and whether another one may.
    pub(crate) fn parts_of(
        &self,
        owner: &Object<'m, 'd>,
        (kind, link): (&str, &str),
        side: Side,
    ) -> (Vec<&Object<'m, 'd>>, bool) {
        let Some((kind, all)) = self.by_kind().get_key_value(kind) else { return (Vec::new(), false) };
        let mut known = self.parts.borrow_mut();
        let parts = known.entry((*kind, side)).or_insert_with(|| {
            let mut parts = Parts::default();
            for (position, part) in all.iter().enumerate().filter(|(_, part)| part.exists(side)) {
                for name in values_at(self.values(part, side), &[link.to_owned()]) {
                    match self.find(owner.kind, &name, side) {
                        Named::Managed(owner) => parts.by_owner.entry(owner.address()).or_default().push(position),
                        Named::Outside => {}
                        Named::Unclear => parts.has_unclear = true,
                    }
                }
            }
            parts
        });
        let positions = parts.by_owner.get(owner.address()).into_iter().flatten();
        (positions.filter_map(|position| all.get(*position)).collect(), parts.has_unclear)
    }

    /// The ARN, or another result of a resource. That of a new one has holes.
    pub(crate) fn expected(&self, object: &Object<'m, 'd>, attribute: &str, side: Side) -> String {
        identifiers::expected(object, self.values(object, side), attribute)
    }
}

/// Names and ARNs are put together from texts and references, so a text of the plan must not have the brackets of a hole.
fn without_holes(value: Value<'_>) -> Value<'_> {
    let has_bracket =
        |leaf: &Value<'_>| leaf.text().is_some_and(|text| !text.is_ascii() && text.contains(HOLE_BRACKETS));
    if !value.has_leaf(has_bracket) {
        return value;
    }
    value.map_leaves(&|leaf| match leaf {
        Value::String(text) => Value::String(text.replace(HOLE_BRACKETS, "\u{fffd}").into()),
        other => other.clone(),
    })
}

fn as_holes<'d>(referred: &Referred) -> Option<Value<'d>> {
    let [open, close] = HOLE_BRACKETS;
    let hole = |one: &Reference| Value::Reference(format!("{open}{}{close}", one.address).into());
    match referred {
        Referred::One(one) => Some(hole(one)),
        Referred::List(all) if !all.is_empty() => Some(Value::Array(all.iter().map(hole).collect())),
        _ => None,
    }
}

/// A block in which the id and the version of a launch template are both unknown is one unknown value. This restores its references.
fn template_block<'d>(block: &str, references: &BTreeMap<String, Referred>) -> Option<Value<'d>> {
    if !block.rsplit('.').next()?.starts_with("launch_template") {
        return None;
    }
    let fields = references.iter().filter_map(|(path, referred)| {
        let name = path.strip_prefix(block)?.trim_start_matches("[0]").strip_prefix('.')?;
        Some((name, as_holes(referred)?))
    });
    let fields: Vec<_> = fields.collect();
    let has_template = fields.iter().any(|(name, _)| name.ends_with("id") || name.ends_with("name"));
    if has_template { path::join(fields.into_iter()) } else { None }
}
