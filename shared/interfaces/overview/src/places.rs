//! Names attributes in a sentence.

use plangate_base::display::{and_more, inert};

use crate::members::ROOM;

const MAX_LISTED_PLACES: usize = 5;

/// `aws_iam_role.deploy (assume_role_policy)`, safe to print.
pub(crate) fn attribute_place(address: &str, path: &str) -> String {
    if path.is_empty() { inert(address) } else { format!("{} ({})", inert(address), inert(path)) }
}

/// Lists as many places as fit on a first screen, and counts the others.
pub(crate) fn list_places(mut places: impl Iterator<Item = String>) -> String {
    let mut listed: Vec<String> =
        places.by_ref().take(MAX_LISTED_PLACES).map(|place| place.chars().take(ROOM).collect()).collect();
    let total = listed.len() + places.count();

    while listed.len() > 1 && listed.iter().map(String::len).sum::<usize>() > ROOM {
        listed.pop();
    }

    and_more(&listed.join(", "), total - listed.len())
}
