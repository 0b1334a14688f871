//! The order in which the documents of a folder are written.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::settings::DocumentKind;

/// The name of a document: its kind and its id.
pub type DocumentName = (DocumentKind, String);

/// The documents of a source in the order in which they become those of the folder: documents come after those that they refer to, and are
/// deleted before them. Deletions come last, because documents of the folder can still refer to them until then. `managed` are the documents
/// that the source has.
pub fn in_order(folder: &BTreeSet<DocumentName>, managed: &BTreeSet<DocumentName>) -> Vec<DocumentName> {
    let place = |(kind, _): &DocumentName| DocumentKind::ALL.iter().position(|known| known == kind);
    let mut written: Vec<DocumentName> = folder.iter().cloned().collect();
    written.sort_by_key(place);
    let mut deleted: Vec<DocumentName> = managed.difference(folder).cloned().collect();
    deleted.sort_by_key(|name| Reverse(place(name)));
    written.append(&mut deleted);
    written
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_follow_those_that_they_refer_to_and_are_deleted_before_them() {
        let names = |names: &[(DocumentKind, &str)]| names.iter().map(|(kind, id)| (*kind, (*id).to_owned())).collect();
        let folder = names(&[
            (DocumentKind::Workspace, "ws-2"),
            (DocumentKind::Workspace, "ws-1"),
            (DocumentKind::Policy, "new"),
            (DocumentKind::Grant, "ana"),
            (DocumentKind::Group, "security"),
        ]);
        let managed = names(&[
            (DocumentKind::Policy, "old"),
            (DocumentKind::Group, "former"),
            (DocumentKind::Workspace, "ws-1"),
            (DocumentKind::Workspace, "ws-3"),
            (DocumentKind::Grant, "ben"),
        ]);
        let order: Vec<String> = in_order(&folder, &managed).into_iter().map(|(_, id)| id).collect();
        assert_eq!(order, ["security", "new", "ws-1", "ws-2", "ana", "ben", "ws-3", "old", "former"]);
    }
}
