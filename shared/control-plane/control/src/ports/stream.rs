//! The stream of the audit table: each change of an item, in the order of its chain.

/// An item of the audit table before or after a change.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Image {
    /// The bytes of the event, if the item has any.
    pub event: Option<String>,
    /// The digest that is stored with them.
    pub digest: Option<String>,
}

/// A change of the audit table.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct TableChange {
    /// The id of the stream record, which is the same at every delivery.
    pub id: String,
    /// The partition key: the chain.
    pub pk: String,
    /// The sort key: the number of the event.
    pub sk: String,
    /// The item before the change, if it existed.
    pub before: Option<Image>,
    /// The item after the change, if it exists.
    pub after: Option<Image>,
}
