//! All resources of a plan, the unchanged ones too, before and after the apply. The checks of one pass share it, and each resource is
//! read when one of them first asks for it.
//!
//! Its values are redacted, but its addresses are not, and it has texts that people may not see. So it only decides: sentences are made
//! from a [`crate::index::WorkspaceIndex`].

mod identifiers;
mod policies;
mod rule_lists;

use std::cell::{LazyCell, OnceCell, RefCell};
use std::collections::{BTreeMap, HashMap};
use std::rc::Rc;

use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::clauses::values::from_json;
use plangate_plan::document::{HOLE_BRACKETS, PlanDocument, Prediction, Reference, Referred, Row, Secrecy};
use plangate_plan::path;
use plangate_plan::references::{Block, Unproven};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Excerpts, RedactedPlan};
use plangate_secrets::RedactionPolicy;

use self::identifiers::Identifiers;
use self::policies::Parts;
use crate::sides;
use crate::subject::Subjects;
use crate::withheld::{has_unknown_withheld, reads_withheld};

pub(crate) use identifiers::fill;
pub(crate) use policies::{HeldPolicy, ROLE};
pub(crate) use rule_lists::RuleLists;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Side {
    Before,
    After,
}

impl Side {
    pub(crate) const fn other(self) -> Self {
        match self {
            Self::Before => Self::After,
            Self::After => Self::Before,
        }
    }
}

pub(crate) struct Workspace<'m, 'd> {
    pub(crate) document: &'m PlanDocument<'d>,
    pub(crate) projection: &'m RedactedPlan,
    pub(crate) rows: Subjects<'m, Row<'d>>,
    pub(crate) excerpts: Excerpts<'m, 'd>,
    pub(crate) unproven: Unproven<'m, 'd>,
    redactions: &'m RedactionPolicy,
    /// The managed resources that are in use.
    by_kind: OnceCell<BTreeMap<&'m str, Vec<Object<'m, 'd>>>>,
    /// Those without any secret, by their addresses.
    predictions: OnceCell<HashMap<&'m str, Vec<&'m Prediction>>>,
    identifiers: RefCell<HashMap<(&'m str, Side), Rc<Identifiers>>>,
    /// By the type of the parts.
    parts: RefCell<HashMap<(&'m str, Side), Parts<'m>>>,
    has_defaults: bool,
}

pub(crate) struct Object<'m, 'd> {
    /// The type, or the one that it is an alias of.
    pub(crate) kind: &'m str,
    pub(crate) row: &'m Row<'d>,
    values: Kept<'m>,
    may_break: OnceCell<bool>,
}

/// Attributes of both sides, once they have been read. An unchanged resource has them only once.
#[derive(Default)]
pub(crate) struct Kept<'m>(OnceCell<Box<[Rc<Value<'m>>; 2]>>);

impl<'m> Kept<'m> {
    pub(crate) fn get_or_read(&self, side: Side, read: impl FnOnce() -> [Value<'m>; 2]) -> &Value<'m> {
        let [before, after] = self.both(read);
        if side == Side::Before { before } else { after }
    }

    fn both(&self, read: impl FnOnce() -> [Value<'m>; 2]) -> &[Rc<Value<'m>>; 2] {
        self.0.get_or_init(|| {
            let [before, after] = read().map(Rc::new);
            let after = if after == before { Rc::clone(&before) } else { after };
            Box::new([before, after])
        })
    }
}

/// What a text names.
#[derive(Clone, Copy)]
pub(crate) enum Named<'w, 'm, 'd> {
    Managed(&'w Object<'m, 'd>),
    Outside,
    /// It is unknown or redacted, or fits several.
    Unclear,
}

impl<'w, 'm, 'd> Named<'w, 'm, 'd> {
    pub(crate) const fn managed(self) -> Option<&'w Object<'m, 'd>> {
        if let Self::Managed(object) = self { Some(object) } else { None }
    }
}

impl<'m> Object<'m, '_> {
    pub(crate) fn address(&self) -> &'m str {
        &self.row.address
    }

    /// A forgotten object stays as it is.
    pub(crate) fn is_changed(&self) -> bool {
        !self.row.actions.is_no_op() && self.row.actions != Actions::Forget
    }

    /// Whether it changes in more than its tags and its description.
    pub(crate) fn may_break(&self) -> bool {
        if self.row.actions != Actions::Update {
            return self.is_changed();
        }
        *self.may_break.get_or_init(|| {
            let [before, after] = sides::of_row(&self.row.difference(), &[]);
            before.differing(&after).iter().any(|name| !matches!(*name, "description" | "tags" | "tags_all"))
        })
    }

    pub(crate) fn exists(&self, side: Side) -> bool {
        self.row.actions != if side == Side::Before { Actions::Create } else { Actions::Delete }
    }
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
            let template = || references.filter(|_| self.has_defaults).and_then(|all| template_block(path, all));
            referred.or_else(template).or_else(|| self.is_left_out(object, path).then_some(Value::Null))
        };

        let [before, mut after]: [Value<'m>; 2] = sides::of_projection_with(&excerpt, resolve);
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
            let mut all = HashMap::<_, Vec<_>>::new();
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
        let identifiers = known.unwrap_or_else(|| Rc::new(Identifiers::new(self, objects, side)));
        self.identifiers.borrow_mut().insert((*kind, side), Rc::clone(&identifiers));
        let positions = identifiers.find(text, &self.document.predictions().holes);
        positions.iter().filter_map(|position| objects.get(*position)).collect()
    }

    /// The ARN, or another result of a resource. That of a new one has holes.
    pub(crate) fn expected(&self, object: &Object<'m, 'd>, attribute: &str, side: Side) -> String {
        identifiers::expected(object, self.values(object, side), attribute)
    }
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
