//! The functions of lists, sets and maps. They move their items, and compare only those that are known.

use std::collections::BTreeSet;

use super::scope::{ExactScope, are_equal};
use super::types::{to_scalar, to_set};
use super::value::ExactValue::{Failed, Null, Unknown};
use super::value::{ExactValue, Form, List, ScalarKind};
use crate::eval::Decimal;

impl ExactScope<'_> {
    pub(super) fn call_for_collections(&self, name: &str, arguments: &[ExactValue]) -> Option<ExactValue> {
        let lists = || Option::<Vec<&List>>::from_iter(arguments.iter().map(ExactValue::as_list));
        Some(match (name, arguments) {
            ("tostring" | "tonumber" | "tobool" | "tolist" | "toset" | "tomap", [Null { .. }]) => {
                self.doubt();
                ExactValue::NULL
            }
            ("tostring" | "tonumber" | "tobool", [value]) => to_scalar(value, name.strip_prefix("to")?)?,
            ("tomap", [map]) => {
                let fields = map.as_map()?;
                ExactValue::map(fields.keys().cloned().zip(self.unify_items(&Vec::from_iter(fields.values().cloned()))))
            }
            ("length", [ExactValue::Map(map)]) => ExactValue::from_count(map.fields.len()),
            ("length", [text @ ExactValue::Scalar(scalar)]) if scalar.kind == ScalarKind::String => {
                ExactValue::from_count(text.plain().filter(|text| text.is_ascii() && !text.contains('\r'))?.len())
            }
            ("keys", [map]) => ExactValue::tuple(map.as_map()?.keys().map(|key| ExactValue::from_text(key))),
            ("values", [map]) => ExactValue::tuple(map.as_map()?.values().cloned()),
            ("lookup", [map @ ExactValue::Map(_), key]) => self.index(map, key)?,
            ("merge", [_, ..]) => {
                let maps = Option::<Vec<_>>::from_iter(
                    arguments.iter().filter(|one| !matches!(one, Null { .. })).map(ExactValue::as_map),
                )?;
                // Nulls alone can give null, and a null can have a type that is no map.
                if maps.len() < arguments.len() {
                    maps.first()?;
                    self.doubt();
                }
                ExactValue::map(maps.into_iter().flatten().map(|(key, field)| (key.clone(), field.clone())))
            }
            ("merge", []) => ExactValue::map([]),
            ("zipmap", [keys, values]) => {
                let [keys, values] = [keys, values].map(|list| self.as_sequence(list.as_list()?).ordered());
                let (keys, values) = keys.zip(values).filter(|(keys, values)| keys.len() == values.len())?;
                let keys = Option::<Vec<_>>::from_iter(keys.iter().map(|key| key.plain().map(str::to_owned)))?;
                ExactValue::map(keys.into_iter().zip(values.iter().cloned()))
            }
            ("coalesce", _) => self.coalesce(arguments)?,
            ("coalescelist", _) => {
                let lists = Vec::from_iter(lists()?.into_iter().map(|list| self.as_sequence(list)));
                lists.iter().position(|list| !list.items.is_empty()).and_then(|first| arguments.get(first))?.clone()
            }
            ("concat", [_, ..]) => {
                let lists = Vec::from_iter(lists()?.into_iter().map(|list| self.as_sequence(list)));
                let items = Vec::from_iter(lists.iter().flat_map(|list| &list.items).cloned());
                ExactValue::list(self.unify_items(&items), Form::List, lists.iter().all(|list| list.is_ordered))
            }
            ("setunion", [_, ..]) => {
                // An empty list can have a type that fits no other.
                self.doubt();
                to_set(self.unify_items(&Vec::from_iter(lists()?.iter().flat_map(|list| &list.items).cloned())))
            }
            (_, [list, others @ ..]) => self.call_for_list(name, list.as_list()?, others)?,
            _ => return None,
        })
    }

    fn call_for_list(&self, name: &str, list: &List, others: &[ExactValue]) -> Option<ExactValue> {
        let same_order = |items| ExactValue::list(items, Form::List, list.is_ordered);
        let strings = || {
            // An empty list can be one of objects.
            if list.items.is_empty() {
                self.doubt();
            }
            let present = list.items.iter().filter(|item| name != "compact" || !matches!(item, Null { .. }));
            Option::<Vec<_>>::from_iter(present.map(|item| to_scalar(item, "string")))
        };
        let text = |item: &ExactValue| item.scalar().map(|scalar| scalar.text.clone());

        Some(match (name, others) {
            ("tolist", []) => same_order(self.unify_items(&list.items)),
            ("toset", []) => to_set(self.unify_items(&list.items)),
            ("length", []) if list.is_ordered || are_distinct(&list.items) => ExactValue::from_count(list.items.len()),
            ("contains", [wanted]) if !matches!(wanted, Null { .. }) => {
                let results = Option::<Vec<_>>::from_iter(list.items.iter().map(|item| are_equal(item, wanted)))?;
                ExactValue::from_bool(results.contains(&true))
            }
            ("alltrue" | "anytrue", []) => {
                let flags = Option::<Vec<_>>::from_iter(strings()?.iter().map(ExactValue::to_bool))?;
                self.doubt();
                ExactValue::from_bool(if name == "anytrue" { flags.contains(&true) } else { !flags.contains(&false) })
            }
            ("compact", []) => same_order(
                strings()?.into_iter().filter(|item| text(item).is_some_and(|text| !text.is_empty())).collect(),
            ),
            ("sort", []) => {
                let mut items = strings()?;
                items.sort_by_key(text);
                let is_known =
                    items.iter().all(|item| item.plain().is_some()) && (list.is_ordered || are_distinct(&items));
                ExactValue::list(items, Form::List, is_known)
            }
            ("distinct", []) if list.items.iter().all(ExactValue::is_string) => {
                let mut seen = BTreeSet::new();
                same_order(list.items.iter().filter(|item| seen.insert(text(item))).cloned().collect())
            }
            ("reverse", []) => same_order(list.items.iter().rev().cloned().collect()),
            ("flatten", []) => {
                let (mut items, mut is_ordered) = (Vec::new(), true);
                flatten(list, &mut items, &mut is_ordered)?;
                ExactValue::list(items, Form::List, is_ordered)
            }
            ("one", []) => match list.items.as_slice() {
                [] => ExactValue::NULL,
                [only] => only.clone(),
                _ => return list.is_ordered.then_some(Failed),
            },
            ("element", [position]) => {
                let items = self.as_sequence(list).ordered()?;
                position.to_count()?.checked_rem(items.len()).and_then(|at| items.get(at)).cloned().unwrap_or(Failed)
            }
            ("slice", [start, end]) => {
                let items = self.as_sequence(list).ordered()?.get(start.to_count()?..end.to_count()?);
                items.map_or(Failed, |items| ExactValue::tuple(items.iter().cloned()))
            }
            _ => return None,
        })
    }

    /// For a function that rejects a set.
    fn as_sequence<'l>(&self, list: &'l List) -> &'l List {
        if list.form != Form::List {
            self.doubt();
        }
        list
    }

    pub(super) fn lookup(&self, map: &ExactValue, key: &ExactValue, default: &ExactValue) -> Option<ExactValue> {
        map.as_map().map(drop).or(matches!(map, ExactValue::Lazy { .. }).then_some(()))?;
        // A map converts the default to the type of its items, which can fail, and can make a number of a string.
        self.doubt();
        let found = self.index(map, key)?;
        if !matches!(found, Failed) {
            return Some(found);
        }
        let mut can_change = false;
        visit(default, &mut |part| {
            let text = if part.is_string() { part.scalar().map_or("", |scalar| &scalar.text) } else { "" };
            can_change |= Decimal::parse(text).is_some() || matches!(text, "true" | "false");
        });
        // The copy is charged even if it is not used.
        let default = self.charged(default.loosen())?;
        if can_change { None } else { Some(default) }
    }

    fn coalesce(&self, arguments: &[ExactValue]) -> Option<ExactValue> {
        let is_blank = |one: &&ExactValue| matches!(one, Null { .. }) || one.plain() == Some("");
        let Some(first) = arguments.iter().find(|one| !is_blank(one)) else { return Some(Failed) };
        if matches!(first, Unknown) {
            return None;
        }
        self.unify(first, arguments)
    }
}

fn visit(value: &ExactValue, visitor: &mut dyn FnMut(&ExactValue)) {
    visitor(value);
    let items = value.as_list().into_iter().flat_map(|list| &list.items);
    items.chain(value.as_map().into_iter().flat_map(|fields| fields.values())).for_each(|part| visit(part, visitor));
}

fn are_distinct(items: &[ExactValue]) -> bool {
    let mut seen = BTreeSet::new();
    items.iter().all(|item| item.to_json().is_some_and(|(json, is_loose)| !is_loose && seen.insert(json)))
}

/// An unknown item can be a list, and the engines differ about null.
fn flatten(list: &List, items: &mut Vec<ExactValue>, is_ordered: &mut bool) -> Option<()> {
    *is_ordered &= list.is_ordered;
    for item in &list.items {
        match item {
            Unknown | Null { .. } => return None,
            ExactValue::List(inner) => flatten(inner, items, is_ordered)?,
            _ => items.push(item.clone()),
        }
    }
    Some(())
}
