//! The credentials that a plan newly writes in plain text.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use crate::document::PlanDocument;
use crate::mask::Mask;
use crate::path::{self, OwnedPathStep};
use crate::projection::collect::{marked_strings, newest};
use crate::projection::credentials::{Search, Sign};
use crate::projection::echo::MaskedStrings;
use crate::projection::redactions::Redactions;
use crate::projection::rules::Rules;
use crate::projection::unmarked::Extent;
use crate::value::Value;

/// Where such a credential stands.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlainCredential {
    /// The address of the resource, or `output.NAME`.
    pub address: String,
    /// The attribute. `None` for an output, and if its keys have a secret.
    pub path: Option<String>,
}

/// The credentials that a resource or an output has after the change and not before, and that nothing marks or withholds.
#[must_use]
pub fn plain_credentials(document: &PlanDocument<'_>, redactions: &Redactions) -> Vec<PlainCredential> {
    // Most plans have no candidate, and need neither search.
    let marked = LazyCell::new(|| {
        let mut masked = MaskedStrings::new(Rules::NEWEST);
        marked_strings(document, redactions, &mut masked);
        masked.into_echoes(&redactions.public)
    });
    let all = LazyCell::new(|| newest(document, redactions, Extent::All, false));
    let search = Search::default();
    let mut found = Vec::new();
    let mut compare = |address: &str, name: &str, [before, after]: [Option<&Value<'_>>; 2], mask: &Mask<'_>| {
        let mut known = BTreeSet::new();
        if let Some(before) = before {
            search.in_value(name, before, &mut |_, text, _| known.extend([text.to_owned()]));
        }
        search.in_value(name, after.unwrap_or(&Value::Null), &mut |path, text, sign| {
            let is_new = sign != Sign::Undecodable && !is_marked(mask, path) && known.insert(text.to_owned());
            if is_new && !marked.in_text(text) && all.0.is_secret(text, sign.cause(), &redactions.public) {
                let path = Some(path.to_owned()).filter(|path| name.is_empty() && !all.1.in_text(path));
                found.push(PlainCredential { address: address.to_owned(), path });
            }
        });
    };
    for row in document.planned().rows.iter().filter(|row| !row.actions.is_no_op()) {
        let change = row.change();
        compare(&row.address, "", [change.before.as_ref(), change.after.as_ref()], change.after_sensitive);
    }
    for output in document.planned().outputs.iter().filter(|output| !output.actions.is_no_op()) {
        let sides = [output.before.as_ref(), output.after.as_ref()];
        compare(&format!("output.{}", output.name), &output.name, sides, &output.after_sensitive);
    }
    found
}

fn is_marked(mask: &Mask<'_>, path: &str) -> bool {
    let mut mask = mask;
    for step in path::parse(path).unwrap_or_default() {
        mask = match step {
            _ if *mask == Mask::Whole => break,
            OwnedPathStep::Key(key) => mask.field(&key),
            OwnedPathStep::Position(position) => mask.element(position),
        };
    }
    *mask == Mask::Whole
}
