//! What a deletion leaves: whether its data remains, and which resources still use the object.

use plangate_base::display::{and_more, inert};
use plangate_plan::value::Value;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::objects::{Remains, remains};
use plangate_policy_checks::revisions::reads_as_revision;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange, Users};

use crate::model::{Line, Loss, Mark};

/// For each resource, `None` if there is nothing to add about it.
pub(super) fn of(plan: &RedactedPlanView<'_>) -> Vec<Option<Loss>> {
    let all = plan.resources.iter().zip(remains(&WorkspaceIndex::new(plan)));
    all.map(|(resource, remains)| match remains {
        Some(_) if reads_as_revision(resource) => loss(resource, None),
        remains => loss(resource, remains),
    })
    .collect()
}

fn loss(resource: &ResourceChange<'_, Value<'_>>, remains: Option<Remains>) -> Option<Loss> {
    let inert_addresses =
        |users: &Users| Users { addresses: users.addresses.iter().map(|one| inert(one)).collect(), ..*users };
    // The redacted plan takes whatever has the same ARN for a user, also the function of an event target.
    let users = match &resource.details.users {
        Some(users) if !plangate_catalog::has_foreign_arn(&resource.kind) => Some(inert_addresses(users)),
        _ => None,
    };
    if remains.is_none() && users.is_none() {
        return None;
    }
    Some(Loss { remains, users })
}

/// `3 resources: a.b, a.c and 1 more`.
fn in_words(users: &Users) -> String {
    let addresses = &users.addresses;
    let noun = if users.total == 1 { "resource" } else { "resources" };
    let more = users.total.saturating_sub(addresses.len() as u64);
    format!("{} {noun}: {}", users.total, and_more(&addresses.join(", "), more))
}

impl Loss {
    /// The lines among those of the resource.
    pub(super) fn lines(&self) -> Vec<Line> {
        let remains = self.remains.iter().map(|remains| Line::value(Mark::None, "(data)", remains.to_remark()));
        remains
            .chain(self.users.iter().map(|users| Line::value(Mark::None, "(still used by)", in_words(users))))
            .collect()
    }
}
