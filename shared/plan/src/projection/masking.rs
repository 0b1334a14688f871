//! Decides for each path of a change whether its value is known, unknown or sensitive, and where a value is split into
//! its parts.

mod shift;

use std::borrow::Cow;

use plangate_base::pattern::Pattern;

use crate::document::{OutputRow, RowChange};
use crate::json::key_order;
use crate::mask::{CLEAR, Mask};
use crate::path::{self, OwnedPathStep, PathStep};
use crate::projection::changes::{Attribute, OutputChange, Shown};
use crate::projection::echo::{Echoes, MaskedStrings};
use crate::projection::masking::shift::Shift;
use crate::projection::outline::Outline;
use crate::projection::rules::Rules;
use crate::projection::user_data::decoded_beside;
use crate::value::Value;

type Side<'m, 'd> = Option<&'m Value<'d>>;
static NULL: Value<'static> = Value::Null;

/// One path of a change: the values on both sides, with their masks.
#[derive(Clone, Copy)]
struct DiffNode<'m, 'd> {
    before: Side<'m, 'd>,
    after: Side<'m, 'd>,
    before_sensitive: &'m Mask<'d>,
    after_sensitive: &'m Mask<'d>,
    unknown: &'m Mask<'d>,
}

impl<'m, 'd> DiffNode<'m, 'd> {
    const fn root(change: &'m RowChange<'m, 'd>) -> Self {
        Self {
            before: change.before.as_ref(),
            after: change.after.as_ref(),
            before_sensitive: change.before_sensitive,
            after_sensitive: change.after_sensitive,
            unknown: change.after_unknown,
        }
    }

    /// Whether a sensitivity mask hides the whole node. A mark on one side hides both sides, because the previous value
    /// of a newly marked attribute must not be shown.
    fn is_sensitive(&self) -> bool {
        self.before_sensitive.hides(self.before)
            || self.after_sensitive.hides(self.after)
            || self.before_sensitive.hides_across(self.after, self.after_sensitive)
            || self.after_sensitive.hides_across(self.before, self.before_sensitive)
    }

    /// Whether no mask marks any part of this node.
    const fn is_unmasked(&self) -> bool {
        self.before_sensitive.is_clear() && self.after_sensitive.is_clear() && self.unknown.is_clear()
    }

    /// Whether the path exists after the change.
    const fn has_after(&self) -> bool {
        self.after.is_some() || !self.unknown.is_clear()
    }

    /// The node without its value after the change. The masks of that value still apply to the value before.
    fn before_only(&self) -> Self {
        Self { after: None, unknown: &CLEAR, ..*self }
    }

    /// The fields and elements of this node, from both sides. Fields come first.
    fn children(&self) -> Vec<(PathStep<'m>, Self)> {
        // The fields are sorted on both sides and in the mask, so each step takes the lowest key that is left.
        let [mut before, mut after] = [self.before, self.after].map(|side| side.map_or(&[][..], Value::fields));
        let mut unknown = self.unknown.keys();
        let mut children = Vec::with_capacity(before.len().max(after.len()) + unknown.len());
        while let Some(key) = lowest(lowest(first_key(before), first_key(after)), first_key(unknown)) {
            let node = Self {
                before: take(&mut before, key),
                after: take(&mut after, key),
                before_sensitive: self.before_sensitive.field(key),
                after_sensitive: self.after_sensitive.field(key),
                unknown: take(&mut unknown, key).unwrap_or(&CLEAR),
            };
            children.push((PathStep::Key(key), node));
        }
        let sides = [self.before, self.after].into_iter().flatten();
        let longest = sides.map(|value| value.elements().len()).max().unwrap_or_default();
        children.extend((0..longest).map(|position| (PathStep::Position(position), self.element(position))));
        children
    }

    fn field(&self, key: &str) -> Self {
        Self {
            before: self.before.and_then(|value| value.field(key)),
            after: self.after.and_then(|value| value.field(key)),
            before_sensitive: self.before_sensitive.field(key),
            after_sensitive: self.after_sensitive.field(key),
            unknown: self.unknown.field(key),
        }
    }

    fn element(&self, position: usize) -> Self {
        Self {
            before: self.before.and_then(|value| value.element(position)),
            after: self.after.and_then(|value| value.element(position)),
            before_sensitive: self.before_sensitive.element(position),
            after_sensitive: self.after_sensitive.element(position),
            unknown: self.unknown.element(position),
        }
    }

    /// The values on both sides. Equal ones come once.
    fn values(&self) -> impl Iterator<Item = &'m Value<'d>> {
        self.before.into_iter().chain(self.after.filter(|_| self.after != self.before))
    }
}

/// Fields that are sorted by their keys.
type Fields<'m, 'd, T> = &'m [(Cow<'d, str>, T)];

fn first_key<'m, T>(fields: Fields<'m, '_, T>) -> Option<&'m str> {
    fields.first().map(|(key, _)| key.as_ref())
}

fn lowest<'m>(one: Option<&'m str>, other: Option<&'m str>) -> Option<&'m str> {
    match (one, other) {
        (Some(one), Some(other)) => Some(std::cmp::min_by(one, other, |one, other| key_order(one, other))),
        (one, other) => one.or(other),
    }
}

/// Takes the first field if its key is `key`.
fn take<'m, T>(fields: &mut Fields<'m, '_, T>, key: &str) -> Option<&'m T> {
    let ((name, field), rest) = fields.split_first()?;
    if name != key {
        return None;
    }
    *fields = rest;
    Some(field)
}

/// Collects every string of `change` that is hidden by a sensitivity mask or a redaction.
pub(super) fn collect_masked_strings<'d>(
    change: &RowChange<'_, 'd>,
    redacted: &[&Pattern],
    masked: &mut MaskedStrings<'d>,
) {
    collect_below(DiffNode::root(change), redacted, &mut String::with_capacity(64), masked);
}

fn collect_below<'d>(node: DiffNode<'_, 'd>, redacted: &[&Pattern], path: &mut String, masked: &mut MaskedStrings<'d>) {
    if is_redacted(redacted, path) {
        node.before.into_iter().chain(node.after).for_each(|value| masked.add_withheld(path, value));
    } else if redacted.is_empty()
        && !node.is_unmasked()
        && masked.rules() >= Rules::V3
        && let Some(shift) = Shift::of(node, |_| false)
    {
        shift.sides(|secret, _| {
            masked.add_at(path, secret);
            Value::Null
        });
    } else if node.is_sensitive() {
        node.before.into_iter().chain(node.after).for_each(|value| masked.add_at(path, value));
    } else if !(redacted.is_empty() && node.before_sensitive.is_clear() && node.after_sensitive.is_clear()) {
        let length = path.len();
        for (step, child) in node.children() {
            path::push(path, step);
            collect_below(child, redacted, path, masked);
            path.truncate(length);
        }
    }
}

/// Whether a redaction hides `path`. Redactions apply to paths inside a resource and never to the whole resource.
pub(super) fn is_redacted(redacted: &[&Pattern], path: &str) -> bool {
    !path.is_empty() && redacted.iter().any(|pattern| pattern.matches(path))
}

/// Projects the changes of one resource type.
pub(super) struct ChangeProjector<'l> {
    echoes: &'l Echoes,
    redacted: &'l [&'l Pattern],
}

/// The form that all parts of one side have in common. `None` if the path does not exist on this side.
type CommonForm = Option<Shown<()>>;

impl<'l> ChangeProjector<'l> {
    pub(super) const fn new(echoes: &'l Echoes, redacted: &'l [&'l Pattern]) -> Self {
        Self { echoes, redacted }
    }

    /// The attributes of a change, sorted by path.
    pub(super) fn attributes<'m, 'd>(&self, change: &'m RowChange<'m, 'd>) -> Vec<Attribute<&'m Value<'d>>> {
        let root = DiffNode::root(change);
        let mut path = String::with_capacity(64);
        let objects = [root.before, root.after].into_iter().flatten().all(|value| matches!(value, Value::Object(_)));
        let children = root.children();
        let mut out = Vec::with_capacity(children.len() * 2);
        let hides_key = |(step, _): &(PathStep<'_>, _)| match step {
            PathStep::Key(key) => self.echoes.in_text(key),
            PathStep::Position(_) => false,
        };
        if !objects {
            self.project(root, &mut path, &mut out);
        } else if root.is_sensitive() || children.iter().any(hides_key) {
            push(&mut out, "", root.before.map(|_| Shown::Sensitive), root.has_after().then_some(Shown::Sensitive));
        } else {
            // A resource is always split into its attributes, even if all have the same form. If there is no value
            // after the change, only the unknown mask names the attributes.
            let unknown =
                *root.unknown == Mask::Whole || (root.after.is_some() && root.unknown.makes_unknown(root.after));
            if unknown {
                push(&mut out, "", None, Some(Shown::Unknown));
            }
            for (step, node) in if unknown { root.before_only().children() } else { children } {
                path::push(&mut path, step);
                if self.is_fully_known(&node) {
                    push(&mut out, &path, node.before.map(Shown::Known), node.after.map(Shown::Known));
                } else {
                    self.project(node, &mut path, &mut out);
                }
                path.clear();
            }
        }
        out.sort_unstable_by(|one, other| key_order(&one.path, &other.path));
        if self.echoes.rules() >= Rules::V3 {
            for attribute in out.iter_mut().filter(|one| one.before.or(one.after) == Some(Shown::Sensitive)) {
                attribute.outline = self.outline_of(root, attribute).filter(Outline::says_something).map(Box::new);
            }
        }
        out
    }

    /// The outline of a hidden attribute. It has none if a part of it is unknown.
    fn outline_of<V>(&self, root: DiffNode<'_, '_>, attribute: &Attribute<V>) -> Option<Outline> {
        let node = path::parse(&attribute.path)?.iter().fold(root, |node, step| match step {
            OwnedPathStep::Key(key) => node.field(key),
            OwnedPathStep::Position(position) => node.element(*position),
        });
        let node = if attribute.after.is_some() { node } else { node.before_only() };
        node.unknown.is_clear().then(|| self.outline(node, &mut attribute.path.clone()))
    }

    fn outline(&self, node: DiffNode<'_, '_>, path: &mut String) -> Outline {
        let whole = || Outline::of_whole(node.before, node.after);
        if let Some(shift) = self.shift(node).filter(|_| !path.is_empty()) {
            return shift.outline();
        }
        if node.before == node.after && node.before_sensitive != node.after_sensitive {
            return whole().with_other_mark(node.after_sensitive.is_clear());
        }
        if path.is_empty() || node.before == node.after || node.is_sensitive() || is_redacted(self.redacted, path) {
            return whole();
        }
        if self.hides(&node, path) {
            return self.outline_of_texts(node, path).unwrap_or_else(whole);
        }
        // A container has one entry if all its parts are hidden.
        let length = path.len();
        let mut parts = Vec::new();
        for (step, child) in node.children() {
            path::push(path, step);
            parts.push((step, self.outline(child, path)));
            path.truncate(length);
        }
        Outline::of_parts(&parts).unwrap_or_else(whole)
    }

    /// Since rules 4, the outline of user data has its script.
    fn outline_of_texts(&self, node: DiffNode<'_, '_>, path: &str) -> Option<Outline> {
        let secrets = self.echoes.secrets();
        let script = |side: Side<'_, '_>| {
            let text = side?.text().filter(|_| self.echoes.rules() >= Rules::V4)?;
            Some(Value::String(decoded_beside(secrets, path, text)?.into()))
        };
        let [before, after] = [node.before, node.after].map(script);
        let is_decoded = before.is_some() || after.is_some();
        let outline = Outline::of_texts(before.as_ref().or(node.before), after.as_ref().or(node.after), secrets)?;
        // Only the encoding differs, and equal sides would read as no change.
        let hides_change = is_decoded && outline.before == outline.after;
        let shows_secret = outline.before.iter().chain(&outline.after).any(|side| self.echoes.newest_is_in(side));
        (!hides_change && !shows_secret).then_some(outline)
    }

    /// Whether the id or the identity of an imported object is hidden: `value` repeats a masked string, or the object has
    /// a hidden attribute of the same name.
    pub(super) fn hides_import(&self, change: &RowChange<'_, '_>, value: &Value<'_>) -> bool {
        let names = value.fields().iter().map(|(name, _)| name.as_ref());
        let names = if value.fields().is_empty() { vec!["id"] } else { names.collect() };
        let is_marked = |name: &str| {
            !change.before_sensitive.field(name).is_clear()
                || !change.after_sensitive.field(name).is_clear()
                || is_redacted(self.redacted, name)
        };
        self.echoes.in_value(value) || names.into_iter().any(is_marked)
    }

    fn hides(&self, node: &DiffNode<'_, '_>, path: &str) -> bool {
        node.is_sensitive()
            || is_redacted(self.redacted, path)
            || node.values().any(|value| self.echoes.in_node(value))
            || self.echoes.in_keys(node.unknown)
            || self.shift(*node).is_some()
    }

    fn shift<'m, 'd>(&self, node: DiffNode<'m, 'd>) -> Option<Shift<'m, 'd, impl Fn(&Value<'_>) -> bool>> {
        // A redaction can name a position.
        (self.echoes.rules() >= Rules::V3 && self.redacted.is_empty()).then_some(())?;
        Shift::of(node, |value| self.echoes.in_node(value))
    }

    /// Appends the entries for a node and its children. Returns the common form of both sides if all parts share one;
    /// the node then has a single entry.
    fn project<'m, 'd>(
        &self,
        node: DiffNode<'m, 'd>,
        path: &mut String,
        out: &mut Vec<Attribute<&'m Value<'d>>>,
    ) -> Option<(CommonForm, CommonForm)> {
        let has_after = node.has_after();
        if self.hides(&node, path) {
            push(out, path, node.before.map(|_| Shown::Sensitive), has_after.then_some(Shown::Sensitive));
            return Some((node.before.map(|_| Shown::Sensitive), has_after.then_some(Shown::Sensitive)));
        }
        let unknown = node.unknown.makes_unknown(node.after);
        let visited = if unknown { node.before_only() } else { node };
        let children = visited.children();

        // The form of a side that has no children of its own: a scalar, an empty container, or an unknown value.
        let before = node.before.filter(|value| children.is_empty() || is_leaf(value));
        // If all parts of an empty container are unknown, the container is not shown as empty. Rules 1 showed it.
        let fills = self.echoes.rules() >= Rules::V2 && !visited.unknown.is_clear();
        let after = visited.after.filter(|value| children.is_empty() || (is_leaf(value) && !fills));
        let before_form = before.map(|_| Shown::Known(()));
        let after_form = if unknown { Some(Shown::Unknown) } else { after.map(|_| Shown::Known(())) };
        let start = out.len();
        push(out, path, before.map(Shown::Known), after_form.and_then(|form| form.with_value(after)));
        if children.is_empty() {
            return Some((before_form, after_form));
        }
        let mut forms = Forms::default();
        forms.add(before_form, after_form);
        let length = path.len();
        for (step, child) in children {
            path::push(path, step);
            match self.project(child, path, out) {
                Some((before, after)) => forms.add(before, after),
                None => forms.mixed = true,
            }
            path.truncate(length);
        }
        let (before, after) = forms.common()?;
        out.truncate(start);
        push(
            out,
            path,
            before.and_then(|form| form.with_value(node.before)),
            after.and_then(|form| form.with_value(node.after)),
        );
        Some((before, after))
    }

    /// Whether a node is known as a whole. This is the usual case, and needs no split.
    fn is_fully_known(&self, node: &DiffNode<'_, '_>) -> bool {
        node.is_unmasked() && self.redacted.is_empty() && !node.values().any(|value| self.echoes.in_value(value))
    }
}

/// Whether a value has no fields and no elements.
fn is_leaf(value: &Value<'_>) -> bool {
    value.elements().is_empty() && value.fields().is_empty()
}

fn push<'m, 'd>(
    out: &mut Vec<Attribute<&'m Value<'d>>>,
    path: &str,
    before: Option<Shown<&'m Value<'d>>>,
    after: Option<Shown<&'m Value<'d>>>,
) {
    // Both are `None` if both values are null and a mask marks them.
    if before.is_some() || after.is_some() {
        out.push(Attribute { path: path.to_owned(), before, after, outline: None, origin: None });
    }
}

impl Shown<()> {
    /// The same form, with a value.
    fn with_value<'m, 'd>(self, value: Side<'m, 'd>) -> Option<Shown<&'m Value<'d>>> {
        Some(match self {
            Self::Known(()) => Shown::Known(value?),
            Self::Unknown => Shown::Unknown,
            Self::Sensitive => Shown::Sensitive,
        })
    }
}

/// The forms of all parts of a node, for both sides.
#[derive(Default)]
struct Forms {
    before: CommonForm,
    after: CommonForm,
    mixed: bool,
}

impl Forms {
    fn add(&mut self, before: CommonForm, after: CommonForm) {
        for (common, new) in [(&mut self.before, before), (&mut self.after, after)] {
            match (*common, new) {
                (None, _) => *common = new,
                (Some(one), Some(other)) if one != other => self.mixed = true,
                _ => {}
            }
        }
    }

    /// The common form of each side. There is none if one side is sensitive and the other is not: then both sides are
    /// split, so that no path is hidden on one side only.
    fn common(&self) -> Option<(CommonForm, CommonForm)> {
        let is_sensitive = |side: CommonForm| side.map(|form| form == Shown::Sensitive);
        let one_hidden = matches!((is_sensitive(self.before), is_sensitive(self.after)), (Some(b), Some(a)) if a != b);
        (!self.mixed && !one_hidden).then_some((self.before, self.after))
    }
}

/// Projects an output as a whole. Both values are sensitive if any part of one is. A value is unknown if any part of it is.
/// By rules 1, the value before the apply has no influence.
pub(super) fn project_output<'m, 'd>(output: &'m OutputRow<'d>, echoes: &Echoes) -> OutputChange<'m, &'m Value<'d>> {
    let (is_masked, before) = match echoes.rules() {
        Rules::V1 => (!output.after_sensitive.is_clear(), None),
        Rules::V2 | Rules::V3 | Rules::V4 => (output.is_masked(), output.before.as_ref()),
    };
    let shown = |value: &'m Value<'d>| match is_masked || echoes.in_value(value) {
        true => Shown::Sensitive,
        false => Shown::Known(value),
    };
    let after = match shown(output.after.as_ref().unwrap_or(&NULL)) {
        Shown::Known(_) if !output.after_unknown.is_clear() => Shown::Unknown,
        after => after,
    };
    OutputChange {
        name: output.name.as_ref().into(),
        actions: output.actions.clone(),
        before: before.map(shown),
        after,
    }
}
