//! Which changes of the configuration loosen control, so that a second person must accept them.
//!
//! Each comparison is an order: if neither of two changes loosens anything, both together do not either. So no sequence of harmless steps has
//! the effect of a change that waits. Whatever cannot be compared counts as looser, and so does every field that a release adds until somebody
//! decides about it here: the comparisons name all fields.
//!
//! Only live workspaces count, those in which a run was applied. People, groups, and grants for workspaces that do not exist yet count as soon as
//! there is a live workspace, because other documents name them.
//!
//! Each document is compared alone: a grant that duplicates another one would remain after that one is deleted. A
//! person without permissions counts too, because one human with two identities could write a change as one and approve
//! it as the other.

mod controls;
mod people;
mod policy;
mod rights;
mod workspace;

pub use controls::{Controls, relaxed_controls};
pub use people::{
    ended_identities, ended_members, fewer_approvers, lost_roles, new_identities, new_members, takes_over,
};
pub use policy::weaker_policy_for;
pub use rights::{Live, ended_rights, new_rights};
pub use workspace::{Governed, rules_for_one_person, weaker_workspace};

/// The texts in one: `a, b and c`.
fn listed<T: AsRef<str>>(texts: &[T]) -> String {
    let texts: Vec<&str> = texts.iter().map(AsRef::as_ref).collect();
    match texts.split_last() {
        Some((last, rest)) if !rest.is_empty() => format!("{} and {last}", rest.join(", ")),
        _ => texts.concat(),
    }
}

/// Names of fields in one text.
fn in_code(fields: &[&str]) -> String {
    listed(&fields.iter().map(|field| format!("`{field}`")).collect::<Vec<_>>())
}
