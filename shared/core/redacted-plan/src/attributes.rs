//! Splits a change into attributes, each known, unknown or sensitive as a whole. `plangate-secrets` decides what is sensitive.

use plangate_base::pattern::Pattern;
use plangate_plan::document::{OutputRow, RowChange};
use plangate_plan::json::key_order;
use plangate_plan::mask::Mask;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_secrets::SecretSearch;
use plangate_secrets::change::outline::Outline;
use plangate_secrets::change::{ChangeRedactor, DiffNode, is_leaf};

use crate::changes::{Attribute, OutputChange, Shown};

type SideValue<'m, 'd> = Option<&'m Value<'d>>;
static NULL: Value<'static> = Value::Null;

/// Projects the changes of one resource type.
pub(super) struct ChangeProjector<'l> {
    pub(super) redactor: ChangeRedactor<'l>,
}

/// The form that all parts of one side have in common. `None` if the path does not exist on this side.
type CommonForm = Option<Shown<()>>;

impl<'l> ChangeProjector<'l> {
    pub(super) const fn new(search: &'l SecretSearch, withheld: &'l [&'l Pattern]) -> Self {
        Self { redactor: ChangeRedactor { search, withheld } }
    }

    /// The attributes of a change, sorted by path.
    pub(super) fn attributes<'m, 'd>(&self, change: &'m RowChange<'m, 'd>) -> Vec<Attribute<&'m Value<'d>>> {
        let root = DiffNode::from_change(change);
        let mut path = String::with_capacity(64);
        let are_objects =
            [root.before, root.after].into_iter().flatten().all(|value| matches!(value, Value::Object(_)));
        let children = root.children();

        let mut out = Vec::with_capacity(children.len() * 2);
        let has_secret_key = |(step, _): &(PathStep<'_>, _)| match step {
            PathStep::Key(key) => self.redactor.search.is_in(key),
            PathStep::Position(_) => false,
        };
        if !are_objects {
            self.project(root, &mut path, &mut out);
        } else if root.is_sensitive() || children.iter().any(has_secret_key) {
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
                if self.redactor.is_fully_known(&node) {
                    push(&mut out, &path, node.before.map(Shown::Known), node.after.map(Shown::Known));
                } else {
                    self.project(node, &mut path, &mut out);
                }
                path.clear();
            }
        }

        out.sort_unstable_by(|one, other| key_order(&one.path, &other.path));
        for attribute in out.iter_mut().filter(|one| one.before.or(one.after) == Some(Shown::Sensitive)) {
            attribute.outline = self.outline(root, attribute).filter(Outline::says_something).map(Box::new);
        }
        out
    }

    /// The outline of a redacted attribute. It has none if a part of it is unknown.
    fn outline<V>(&self, root: DiffNode<'_, '_>, attribute: &Attribute<V>) -> Option<Outline> {
        let node = root.descendant(&attribute.path)?;
        let node = if attribute.after.is_some() { node } else { node.before_only() };
        node.unknown.is_clear().then(|| self.redactor.outline(node, &mut attribute.path.clone()))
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
        if self.redactor.is_redacted(&node, path) {
            push(out, path, node.before.map(|_| Shown::Sensitive), has_after.then_some(Shown::Sensitive));
            return Some((node.before.map(|_| Shown::Sensitive), has_after.then_some(Shown::Sensitive)));
        }
        let unknown = node.unknown.makes_unknown(node.after);
        let visited = if unknown { node.before_only() } else { node };
        let children = visited.children();

        // The form of a side that has no children of its own: a scalar, an empty container, or an unknown value.
        let before = node.before.filter(|value| children.is_empty() || is_leaf(value));
        // If all parts of an empty container are unknown, the container is not shown as empty.
        let fills = !visited.unknown.is_clear();
        let after = visited.after.filter(|value| children.is_empty() || (is_leaf(value) && !fills));
        let before_form = before.map(|_| Shown::Known(()));
        let after_form = if unknown { Some(Shown::Unknown) } else { after.map(|_| Shown::Known(())) };
        let start = out.len();
        push(out, path, before.map(Shown::Known), after_form.and_then(|form| form.with_value(after)));
        if children.is_empty() {
            return Some((before_form, after_form));
        }

        let mut forms = CommonForms::default();
        forms.add(before_form, after_form);
        let length = path.len();
        for (step, child) in children {
            path::push(path, step);
            match self.project(child, path, out) {
                Some((before, after)) => forms.add(before, after),
                None => forms.is_mixed = true,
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
    /// Attaches `value` to this form.
    fn with_value<'m, 'd>(self, value: SideValue<'m, 'd>) -> Option<Shown<&'m Value<'d>>> {
        Some(match self {
            Self::Known(()) => Shown::Known(value?),
            Self::Unknown => Shown::Unknown,
            Self::Sensitive => Shown::Sensitive,
        })
    }
}

/// The forms of all parts of a node, for both sides.
#[derive(Default)]
struct CommonForms {
    before: CommonForm,
    after: CommonForm,
    is_mixed: bool,
}

impl CommonForms {
    fn add(&mut self, before: CommonForm, after: CommonForm) {
        for (common, new) in [(&mut self.before, before), (&mut self.after, after)] {
            match (*common, new) {
                (None, _) => *common = new,
                (Some(one), Some(other)) if one != other => self.is_mixed = true,
                _ => {}
            }
        }
    }

    /// The common form of each side. There is none if one side is sensitive and the other is not: then both sides are
    /// split, so that no path is redacted on one side only.
    fn common(&self) -> Option<(CommonForm, CommonForm)> {
        let is_sensitive = |side: CommonForm| side.map(|form| form == Shown::Sensitive);
        let only_one_redacted =
            matches!((is_sensitive(self.before), is_sensitive(self.after)), (Some(b), Some(a)) if a != b);
        (!self.is_mixed && !only_one_redacted).then_some((self.before, self.after))
    }
}

/// Projects an output as a whole. Both values are sensitive if any part of one is. A value is unknown if any part of it is.
pub(super) fn project_output<'m, 'd>(
    output: &'m OutputRow<'d>,
    search: &SecretSearch,
) -> OutputChange<'m, &'m Value<'d>> {
    let is_masked = output.is_masked();
    let shown = |value: &'m Value<'d>| match is_masked || search.is_in_value(value) {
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
        before: output.before.as_ref().map(shown),
        after,
        outline: None,
    }
}
