//! What each hole stands for.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};

use plangate_hcl::exact::{ExactValue, MASK, hole, hole_number};
use plangate_plan::document::HOLE_BRACKETS;

#[derive(Clone, PartialEq, Eq, Hash)]
pub(in crate::predictions) enum Hole {
    /// A part that AWS or a provider chooses. People read its `name`, and its `owner` tells equal names apart: a provider, or an address and
    /// an attribute with a space between them.
    Generated { name: String, owner: String },
    /// `path.module` or `path.root`. The engine spells it in its own way, so it only serves to find a template.
    Directory(String),
}

#[derive(Default)]
pub(in crate::predictions) struct Holes {
    all: RefCell<Vec<Hole>>,
    numbers: RefCell<HashMap<Hole, usize>>,
    /// For each name, the holes that have it and that a prediction has shown.
    shown: RefCell<HashMap<String, Vec<usize>>>,
}

impl Holes {
    pub(in crate::predictions) fn value(&self, wanted: Hole) -> ExactValue {
        let number = *self.numbers.borrow_mut().entry(wanted).or_insert_with_key(|new| {
            self.all.borrow_mut().push(new.clone());
            self.all.borrow().len() - 1
        });
        hole(number).map_or(ExactValue::Unknown, |character| ExactValue::with_holes(character.into(), false))
    }

    /// Writes each hole as `⟨name⟩`, and each mask as `⟨⟩`. `None` if another part of the text could be taken for a hole.
    pub(in crate::predictions) fn to_text(&self, text: &str) -> Option<String> {
        if text.contains(HOLE_BRACKETS) || text.to_ascii_lowercase().contains("\\u27e") {
            return None;
        }
        let [open, close] = HOLE_BRACKETS;
        self.replace(&text.replace(MASK, &format!("{open}{close}")), |number, hole| {
            let Hole::Generated { name, .. } = hole else { return None };
            let mut shown = self.shown.borrow_mut();
            let namesakes = shown.entry(name.clone()).or_default();
            if !namesakes.contains(&number) {
                namesakes.push(number);
            }
            Some(format!("{open}{}{close}", numbered(name, namesakes.iter().position(|one| *one == number)?)))
        })
    }

    /// The resource behind each hole that a prediction has shown.
    pub(in crate::predictions) fn addresses(&self) -> BTreeMap<String, String> {
        let (all, shown) = (self.all.borrow(), self.shown.borrow());
        let holes = shown.values().flat_map(|numbers| numbers.iter().enumerate()).filter_map(|(position, number)| {
            let Hole::Generated { name, owner } = all.get(*number)? else { return None };
            Some((numbered(name, position), owner.rsplit_once(' ')?.0.to_owned()))
        });
        holes.collect()
    }

    pub(in crate::predictions) fn to_path(&self, text: &str) -> Option<String> {
        // Only at the start do both spellings of a directory lead to the same file.
        if text.chars().skip(1).any(|character| hole_number(character).is_some()) {
            return None;
        }
        self.replace(text, |_, hole| if let Hole::Directory(path) = hole { Some(path.clone()) } else { None })
    }

    fn replace(&self, text: &str, with: impl Fn(usize, &Hole) -> Option<String>) -> Option<String> {
        let mut result = String::with_capacity(text.len());
        for character in text.chars() {
            match hole_number(character) {
                Some(number) => result.push_str(&with(number, self.all.borrow().get(number)?)?),
                None => result.push(character),
            }
        }
        Some(result)
    }
}

fn numbered(name: &str, position: usize) -> String {
    if position == 0 { name.to_owned() } else { format!("{name}#{}", position + 1) }
}
