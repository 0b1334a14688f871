//! Decides for each path of a resource change whether its value is redacted, and what can still be said about it.

pub(crate) mod node;
pub mod outline;
pub(crate) mod shift;

use plangate_base::pattern::Pattern;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;

use crate::policy::is_withheld;
use crate::search::SecretSearch;
pub use node::{DiffNode, is_leaf};
use outline::Outline;
use shift::ShiftedList;

/// Redacts the changes of one resource type.
pub struct ChangeRedactor<'r> {
    pub search: &'r SecretSearch,
    /// The paths that the policy withholds in this type.
    pub withheld: &'r [&'r Pattern],
}

impl ChangeRedactor<'_> {
    /// Whether the whole node at `path` is redacted: it is marked or withheld, or has an unmarked copy of a secret.
    pub fn is_redacted(&self, node: &DiffNode<'_, '_>, path: &str) -> bool {
        node.is_sensitive()
            || is_withheld(self.withheld, path)
            || node.values().any(|value| self.is_copy(value, path))
            // Only the mask has the keys of an unknown value.
            || node.unknown.keys().iter().any(|(key, _)| self.search.is_in(key))
            || self.to_shifted_list(*node, path).is_some()
    }

    /// Whether nothing in the node is redacted or unknown. This is the usual case, and saves visiting its children.
    pub fn is_fully_known(&self, node: &DiffNode<'_, '_>) -> bool {
        node.is_unmasked() && self.withheld.is_empty() && !node.values().any(|value| self.search.is_in_value(value))
    }

    /// Whether the `id` or identity of an import has a secret, or the resource has a redacted attribute of the same name.
    pub fn is_import_redacted(&self, resource: &DiffNode<'_, '_>, id: &Value<'_>) -> bool {
        let mut names = id.fields().iter().map(|(name, _)| name.as_ref()).chain(id.fields().is_empty().then_some("id"));
        self.search.is_in_value(id)
            || names.any(|name| resource.child(PathStep::Key(name)).has_marks() || is_withheld(self.withheld, name))
    }

    /// Returns both sides of a redacted node, with placeholders for its secrets.
    pub fn outline(&self, node: DiffNode<'_, '_>, path: &mut String) -> Outline {
        let whole = || Outline::from_whole(node.before, node.after);
        if !path.is_empty()
            && let Some(list) = self.to_shifted_list(node, path)
        {
            return list.outline();
        }
        if node.before == node.after && node.before_sensitive != node.after_sensitive {
            return whole().with_other_mark(node.after_sensitive.is_clear());
        }
        if path.is_empty() || node.before == node.after || node.is_sensitive() || is_withheld(self.withheld, path) {
            return whole();
        }
        if self.is_redacted(&node, path) {
            return self.outline_texts(node, path).unwrap_or_else(whole);
        }

        // The node is a container whose children are all redacted.
        let children = node.children().into_iter();
        let parts = children.map(|(step, child)| (step, path::descend(path, step, |path| self.outline(child, path))));
        Outline::from_parts(&Vec::from_iter(parts)).unwrap_or_else(whole)
    }

    fn outline_texts(&self, node: DiffNode<'_, '_>, path: &str) -> Option<Outline> {
        let [before, after] = [node.before, node.after].map(|side| {
            let text = side?.text()?;
            Some(Value::String(self.search.decode_user_data(path, text)?.into()))
        });
        // A single line with a secret is redacted as a whole.
        let is_one_line = |text: &str| !text.contains('\n') && !text.trim_start().starts_with(['{', '[']);
        let newer = after.as_ref().or(node.after).or(before.as_ref()).or(node.before)?;
        if newer.text().is_some_and(|text| is_one_line(text) && self.search.has_own_secret(text)) {
            return None;
        }
        let outline = Outline::from_texts(before.as_ref().or(node.before), after.as_ref().or(node.after), self.search)?;

        // If only the encoding differs, equal sides would read as no change.
        let hides_change = (before.is_some() || after.is_some()) && outline.before == outline.after;
        let shows_secret = self.search.other.as_ref().is_some_and(|other| {
            outline.before.iter().chain(&outline.after).flat_map(Value::texts).any(|text| other.is_in(text))
        });
        (!hides_change && !shows_secret).then_some(outline)
    }

    fn is_copy(&self, value: &Value<'_>, path: &str) -> bool {
        self.search.is_in_node(value) && !self.search.is_readable_runtime(path, value)
    }

    fn to_shifted_list<'m, 'd>(
        &self,
        node: DiffNode<'m, 'd>,
        path: &str,
    ) -> Option<ShiftedList<'m, 'd, impl Fn(&Value<'_>) -> bool>> {
        // A withheld path can name a position.
        if !self.withheld.is_empty() {
            return None;
        }
        ShiftedList::new(node, move |value| self.is_copy(value, path))
    }
}
