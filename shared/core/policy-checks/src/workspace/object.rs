//! One resource of a workspace, before and after the apply.

use std::cell::OnceCell;
use std::rc::Rc;

use plangate_plan::actions::Actions;
use plangate_plan::document::Row;
use plangate_plan::value::Value;

use crate::sides;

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

pub(crate) struct Object<'m, 'd> {
    /// The type, or the one that it is an alias of.
    pub(crate) kind: &'m str,
    pub(crate) row: &'m Row<'d>,
    pub(super) values: Kept<'m>,
    pub(super) may_break: OnceCell<bool>,
}

/// Attributes of both sides, once they have been read. An unchanged resource has them only once.
#[derive(Default)]
pub(crate) struct Kept<'m>(OnceCell<Box<[Rc<Value<'m>>; 2]>>);

impl<'m> Kept<'m> {
    pub(crate) fn get_or_read(&self, side: Side, read: impl FnOnce() -> [Value<'m>; 2]) -> &Value<'m> {
        let [before, after] = self.both(read);
        if side == Side::Before { before } else { after }
    }

    pub(super) fn both(&self, read: impl FnOnce() -> [Value<'m>; 2]) -> &[Rc<Value<'m>>; 2] {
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

    /// The redacted plan shows these names too, even where it does not show their values.
    pub(crate) fn changed_attributes(&self) -> Vec<String> {
        let change = self.row.change();
        let (before, after) = (change.before.unwrap_or(Value::Null), change.after.unwrap_or(Value::Null));
        let unknown =
            change.after_unknown.keys().iter().filter(|(_, mask)| !mask.is_clear()).map(|(name, _)| name.as_ref());
        before.differing(&after).into_iter().chain(unknown).map(str::to_owned).collect()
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
