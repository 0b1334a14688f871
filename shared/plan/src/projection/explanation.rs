//! Tells why an attribute is hidden, by places and rules and never by values.

use std::cell::{OnceCell, RefCell};
use std::collections::HashMap;
use std::ops::Range;

use crate::address::block_of_address;
use crate::document::{PlanDocument, RowChange};
use crate::mask::Mask;
use crate::path::{self, OwnedPathStep};
use crate::projection::addresses::DisplayedAddresses;
use crate::projection::echo::v4::{MaskedStrings, Origin};
use crate::projection::echo::{Cause, Echoes, Secrets};
use crate::projection::masking::is_redacted;
use crate::projection::redactions::Redactions;
use crate::value::Value;

/// Why a value is hidden.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Explanation {
    /// The plan marks its place.
    Marked,
    /// The policy withholds its place.
    Withheld,
    /// It is or contains a secret with this cause. The place of that secret can be empty.
    Copy(Cause, String),
}

/// Explains the hidden values of one plan.
pub struct Explainer<'e, 'd> {
    document: &'e PlanDocument<'d>,
    redactions: &'e Redactions,
    addresses: DisplayedAddresses,
    masked: MaskedStrings<'d>,
    /// Only a copy needs them.
    origins: OnceCell<Vec<Origin>>,
    echoes: Echoes,
    /// The searches for ranges of the origins. Most values of a plan are hidden for the same few.
    searches: RefCell<HashMap<Range<usize>, Echoes>>,
}

impl<'e, 'd> Explainer<'e, 'd> {
    /// `masked` has kept its places. `echoes` and `addresses` are those of the document's projection.
    pub(super) fn new(
        document: &'e PlanDocument<'d>,
        redactions: &'e Redactions,
        addresses: DisplayedAddresses,
        masked: MaskedStrings<'d>,
        echoes: Echoes,
    ) -> Self {
        Self { document, redactions, addresses, masked, origins: OnceCell::new(), echoes, searches: RefCell::default() }
    }

    /// Why the value at `path` of the resource with this displayed `address` is hidden. Its time grows with all secrets of the plan.
    #[must_use]
    pub fn of_attribute(&self, address: &str, path: &str) -> Option<Explanation> {
        let rows = self.document.planned().rows.iter().filter(|row| !row.is_unchanged());
        let mut rows = rows
            .chain(&self.document.additions().drift)
            .filter(|row| self.addresses.displayed(&row.address) == address);
        rows.find_map(|row| match is_redacted(&self.redactions.paths_for(&row.kind), path) {
            true => Some(Explanation::Withheld),
            false => self.of_change(&row.change(), path),
        })
    }

    /// The same for an output.
    #[must_use]
    pub fn of_output(&self, name: &str) -> Option<Explanation> {
        let output = self.document.planned().outputs.iter().find(|output| output.name == name)?;
        if output.is_masked() {
            Some(Explanation::Marked)
        } else {
            self.of_copy(&[output.after.as_ref(), output.before.as_ref()])
        }
    }

    fn of_change(&self, change: &RowChange<'_, '_>, path: &str) -> Option<Explanation> {
        let mut values = [change.after.as_ref(), change.before.as_ref()];
        let mut masks: [&Mask<'_>; 2] = [change.after_sensitive, change.before_sensitive];
        for step in path::parse(path)? {
            (values, masks) = match &step {
                OwnedPathStep::Key(key) => (values.map(|value| value?.field(key)), masks.map(|mask| mask.field(key))),
                OwnedPathStep::Position(at) => {
                    (values.map(|value| value?.element(*at)), masks.map(|mask| mask.element(*at)))
                }
            };
        }
        if masks.iter().all(|mask| mask.is_clear()) { self.of_copy(&values) } else { Some(Explanation::Marked) }
    }

    /// The first origin with a copy in `values`. It halves the origins, because building a search takes as long as they are many.
    fn of_copy(&self, values: &[Option<&Value<'_>>]) -> Option<Explanation> {
        let origins = self.origins.get_or_init(|| self.masked.origins(&self.redactions.public));
        let has_copy = |range: &Range<usize>| {
            let mut searches = self.searches.borrow_mut();
            let echoes = searches.entry(range.clone()).or_insert_with(|| {
                let origins = origins.get(range.clone()).unwrap_or_default();
                let texts: Vec<_> = origins.iter().flat_map(|origin| origin.texts.iter().cloned()).collect();
                Echoes::of(Secrets::of_texts(&texts))
            });
            values.iter().flatten().any(|value| echoes.in_value(value))
        };
        let mut range = 0..origins.len();
        while range.len() > 1 {
            let middle = range.start + range.len() / 2;
            range = if has_copy(&(range.start..middle)) { range.start..middle } else { middle..range.end };
        }
        let origin = origins.get(range.start).filter(|_| has_copy(&range))?;
        Some(Explanation::Copy(origin.cause, self.shown(&origin.place)))
    }

    /// A place without the keys that have a secret.
    fn shown(&self, place: &str) -> String {
        let places = [place.to_owned(), block_of_address(place)];
        places.into_iter().find(|place| !self.echoes.in_text(place)).unwrap_or_default()
    }
}
