//! A change for the worse.

use plangate_findings::Text;

pub(super) struct Loss {
    /// In words, such as `90 days → 7 days`.
    pub(super) text: Text,
    pub(super) result: LossResult,
    /// Words that read better than the usual sentence with the `text`.
    pub(super) own_sentence: Option<Text>,
    /// Whether only old versions or snapshots expire.
    pub(super) spares_current_objects: bool,
    /// Whether the removed rules of a firewall only counted requests.
    pub(super) only_counted: bool,
}

/// What the words of a loss end with, as far as that decides the sentence.
pub(super) enum LossResult {
    /// An amount falls to none.
    Nothing,
    /// A number without a unit.
    BareNumber,
    /// A list lacks these elements.
    Without(Text),
    Other,
}

impl Loss {
    pub(super) fn new(text: impl Into<Text>) -> Self {
        Self {
            text: text.into(),
            result: LossResult::Other,
            own_sentence: None,
            spares_current_objects: false,
            only_counted: false,
        }
    }

    pub(super) fn with_result(self, result: LossResult) -> Self {
        Self { result, ..self }
    }
}
