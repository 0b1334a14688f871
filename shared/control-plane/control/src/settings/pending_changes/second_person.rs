//! Who may accept a change, and when one person is enough.

use plangate_api::ErrorCode;
use plangate_base::ids::{Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;

use crate::access::Caller;
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::principals::person_named;
use crate::settings::administrators::{Administrators, Subject};
use crate::settings::document_write::ConfigurationRules;
use crate::settings::pending_changes::record::{Change, PendingDocument};

/// One day, in seconds.
const DAY: u32 = 24 * 3600;

/// The person for whom a pipeline asks for a change. With a second person, the pipeline must name one.
pub(super) async fn person_behind(
    store: &dyn Store,
    rules: &ConfigurationRules,
    caller: &Caller,
    named: Option<&Person>,
) -> Result<Option<Person>, Error> {
    match named {
        Some(_) if !caller.is_bot() => {
            let message = "only a bot can make a change on behalf of a person: leave out `--on-behalf-of`, or set `\"bot\": \
                 true` on the pipeline's principal";
            Err(Refusal::new(ErrorCode::InvalidRequest, message).into())
        }
        Some(name) => {
            let person = person_named(store, name).await?;
            let message = format!("the change is made on behalf of `{name}`, who is not a person with a principal");
            Ok(Some(person.ok_or_else(|| Refusal::new(ErrorCode::InvalidRequest, message))?))
        }
        None if caller.is_bot() && rules.second_person => {
            let message = "this change requires a second administrator, so a pipeline must specify the person that it acts \
                 for: use `plangate config apply --on-behalf-of PERSON`";
            Err(Refusal::new(ErrorCode::InvalidRequest, message).into())
        }
        None => Ok(None),
    }
}

/// When one person alone is enough for this change, because there has never been another one who could accept any part of it.
pub(super) async fn alone_at(
    store: &dyn Store,
    rules: &ConfigurationRules,
    caller: &Caller,
    on_behalf_of: Option<&Person>,
    documents: &[PendingDocument],
    now: Timestamp,
) -> Result<Option<Timestamp>, Error> {
    if !rules.second_person {
        return Ok(None);
    }
    let administrators = Administrators::load(store).await?;
    let refuse = |message: String| Err(Refusal::new(ErrorCode::DistinctApproverRequired, message).into());
    if caller.is_first_administrator()
        && !administrators.knows(caller.person())
        && let Some(person) = administrators.any()
    {
        let message =
            "your role has no principal, so plangate cannot verify that a different person accepts this change";
        return refuse(format!("{message}; act as an administrator with a principal, such as `{person}`"));
    }
    let is_other = |person: &&Person| *person != caller.person() && Some(*person) != on_behalf_of;
    let subjects = subjects(documents);
    if administrators.of(&subjects, now).into_iter().any(|person| is_other(&person)) {
        return Ok(None);
    }
    let part = |subject| administrators.of(std::slice::from_ref(subject), now).into_iter().find(is_other);
    if let Some(person) = subjects.iter().find_map(part) {
        return refuse(format!(
            "no other administrator is allowed to accept all of this change. `{person}` can accept part of it: \
             change the configuration documents one at a time, or make `{person}` an administrator of the rest"
        ));
    }
    if let Some(person) = administrators.ever(&subjects).into_iter().find(is_other) {
        return refuse(format!(
            "no other administrator is left to accept this change. Because `{person}` once could, you cannot make it \
             alone: set the CloudFormation parameter `ConfigurationReview` to `DISABLED`, add an administrator, and \
             enable the parameter again"
        ));
    }
    // Such an author, for example a pipeline whose principal is no bot, always needs somebody who administers.
    if !caller.is_bot() && !may_administer(caller, documents) {
        return Ok(None);
    }
    Ok(Some(now.plus_seconds(DAY)))
}

/// Whether nobody can accept any part of the change except those who have asked for it, and nobody ever could. An author whose rights somebody
/// else has ended is not alone.
pub(super) async fn is_alone(
    store: &dyn Store,
    change: &Change,
    documents: &[PendingDocument],
    now: Timestamp,
) -> Result<bool, Error> {
    let administrators = Administrators::load(store).await?;
    let was_removed = change.by.person().is_some_and(|author| administrators.has_removed(author, now));
    Ok(!was_removed && administrators.ever(&subjects(documents)).into_iter().all(|person| change.includes(person)))
}

/// Requires that the caller is a person, and with a second person another one than those who have asked for the change.
pub(super) async fn require_second_person(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    change: &Change,
    documents: &[PendingDocument],
) -> Result<(), Error> {
    let person = caller.person();
    let refuse = |message: String| Err(Refusal::new(ErrorCode::DistinctApproverRequired, message).into());
    if caller.is_bot() {
        return refuse(format!("`{person}` is a bot, and only a person can accept a configuration change"));
    }
    if !rules.second_person {
        return Ok(());
    }
    if change.includes(person) {
        // A pipeline never decides. So the only administrator, for whom it has asked, has to accept the change after a day.
        let alone = if change.bot { change.alone_at } else { None };
        return match alone {
            Some(alone_at) if alone_at <= context.now => Ok(()),
            Some(alone_at) => refuse(format!(
                "`{person}` requested this change, and can accept it without a second administrator only from {alone_at}"
            )),
            None => refuse(format!("`{person}` requested this change, so another administrator must accept it")),
        };
    }
    if !caller.is_first_administrator() {
        return Ok(());
    }
    // Several people can have the role that administers without a grant. The author can come to it by losing an identity.
    let administrators = Administrators::load(context.store).await?;
    if administrators.of(&subjects(documents), context.now).contains(person) {
        return Ok(());
    }
    let message =
        "your role is an administrator without a grant, so plangate cannot verify that you are not the change's author";
    refuse(format!("{message}: accept the change as a person with a principal and a grant for `administer`"))
}

/// What the documents concern.
fn subjects(documents: &[PendingDocument]) -> Vec<Subject> {
    let mut subjects = Vec::new();
    for PendingDocument { write, before, .. } in documents {
        if write.kind == DocumentKind::Workspace
            && let Ok(id) = write.id.parse::<WorkspaceId>()
        {
            let contents = before.iter().chain(&write.content);
            subjects.extend(contents.map(|content| Some((id.clone(), content.namespace.clone()))));
        } else {
            subjects.push(None);
        }
    }
    subjects
}

/// Whether the caller may administer everything that the documents concern.
pub(super) fn may_administer(caller: &Caller, documents: &[PendingDocument]) -> bool {
    let administers = |subject: &Subject| match subject {
        Some((workspace, namespace)) => {
            caller.grants().any(|grant| grant.allows_on(Action::Administer, workspace, namespace))
        }
        None => false,
    };
    caller.may(Action::Administer, None) || subjects(documents).iter().all(administers)
}

/// Whether the caller may read the change.
pub(super) fn may_read(caller: &Caller, change: &Change, documents: &[PendingDocument]) -> bool {
    change.includes(caller.person()) || may_administer(caller, documents)
}
