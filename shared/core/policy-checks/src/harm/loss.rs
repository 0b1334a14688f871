//! A change for the worse.

pub(super) struct Loss {
    /// In words, such as `90 days → 7 days`.
    pub(super) text: String,
    /// What the object does, if that reads better than the usual sentence with the `text`.
    pub(super) predicate: Option<String>,
    /// Whether only old versions or snapshots expire.
    pub(super) spares_current_objects: bool,
    /// Whether the removed rules of a firewall only counted requests.
    pub(super) only_counted: bool,
}

impl Loss {
    pub(super) const fn new(text: String) -> Self {
        Self { text, predicate: None, spares_current_objects: false, only_counted: false }
    }
}
