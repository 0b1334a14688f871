//! The resources and data sources that exist after the apply.

use std::collections::{BTreeSet, HashMap};

use plangate_plan::actions::Actions;
use plangate_plan::address::{is_managed, steps_of_address};
use plangate_plan::document::{PlanDocument, Row, StoredObject};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

#[derive(Clone, Copy)]
pub(crate) enum Object<'p> {
    Planned(&'p Row<'p>),
    /// A data source that the plan has read, or a resource that a partial plan leaves out.
    Stored(&'p StoredObject<'p>),
}

pub(crate) struct Objects<'p> {
    by_address: HashMap<&'p str, Object<'p>>,
    /// The instance keys, as an address has them, by the address without its last key.
    keys: HashMap<&'p str, BTreeSet<&'p str>>,
}

impl<'p> Objects<'p> {
    pub(crate) fn of(plan: &'p PlanDocument<'p>) -> Self {
        let stored = plan.sources().stored.iter().filter(|object| plan.is_partial() || !is_managed(&object.address));
        let mut by_address = HashMap::from_iter(stored.map(|object| (object.address.as_ref(), Object::Stored(object))));
        for row in plan.planned().rows.iter().filter(|row| !row.is_deposed()) {
            match row.actions {
                Actions::Delete | Actions::Forget => by_address.remove(row.address.as_ref()),
                _ => by_address.insert(row.address.as_ref(), Object::Planned(row)),
            };
        }

        let mut keys = HashMap::<_, BTreeSet<_>>::new();
        for address in by_address.keys().copied() {
            let key = steps_of_address(address).last().map_or("", |(_, key)| *key);
            keys.entry(address.strip_suffix(key).unwrap_or(address)).or_default().insert(key);
        }
        Self { by_address, keys }
    }

    pub(crate) fn get(&self, address: &str) -> Option<Object<'p>> {
        self.by_address.get(address).copied()
    }

    pub(crate) fn keys(&self, block: &str) -> impl Iterator<Item = &'p str> {
        self.keys.get(block).into_iter().flatten().copied()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&'p str, Object<'p>)> {
        self.by_address.iter().map(|(address, object)| (*address, *object))
    }
}

impl<'p> Object<'p> {
    pub(crate) fn kind(self) -> &'p str {
        match self {
            Self::Planned(row) => &row.kind,
            Self::Stored(object) => &object.kind,
        }
    }

    /// Its row, if the apply changes or reads it.
    pub(crate) fn change(self) -> Option<&'p Row<'p>> {
        if let Self::Planned(row) = self { Some(row).filter(|row| !row.actions.is_no_op()) } else { None }
    }

    /// The attributes with a wanted name as planned, and the marks of all.
    pub(crate) fn values(self, is_wanted: impl Fn(&str) -> bool) -> (Value<'p>, &'p Mask<'p>) {
        match self {
            Self::Planned(row) => {
                let change = row.excerpt(is_wanted);
                (change.after.unwrap_or(Value::Null), change.after_sensitive)
            }
            Self::Stored(object) => (object.change(is_wanted).before.unwrap_or(Value::Null), &object.sensitive),
        }
    }
}
