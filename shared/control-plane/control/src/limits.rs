//! Limits for what one person or one workspace can fill the control plane with. They are far above ordinary use, and stop programs that
//! repeat themselves.

use std::collections::BTreeMap;

use plangate_api::{DOCUMENTS_OF_A_KIND, ErrorCode};
use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::run::{Actor, Proposer};
use plangate_records::settings::DocumentKind;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::written_key;
use crate::table::rows::{self, ChainRow};

/// The most documents that a person writes in a minute.
pub(crate) const WRITES: u32 = 1_000;
/// The most open runs of a workspace.
pub(crate) const OPEN_RUNS: u32 = 1_000;
/// The most open runs of a workspace that are one person's, so nobody uses up the limit of all.
pub(crate) const OPEN_RUNS_OF_PERSON: u32 = 500;

const MINUTE: u32 = 60;
/// The attribute of a ledger's head that has the open runs.
const OPEN: &str = "open_runs";

/// Checks that there can be one more document of a kind.
pub(crate) fn check_documents(kind: DocumentKind, documents: u64) -> Result<(), Refusal> {
    if documents < DOCUMENTS_OF_A_KIND {
        return Ok(());
    }
    let message = format!(
        "there are already {documents} configuration documents of the kind `{}`, which is the limit",
        kind.as_str()
    );
    Err(Refusal::new(ErrorCode::LimitReached, message))
}

/// How much a person has written since a time.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    since: Timestamp,
    documents: u32,
}

/// The write that counts `documents` that a person writes at once.
///
/// # Errors
/// The person has written too many in the last minute, or the table does not answer.
pub(crate) async fn count_writes(
    store: &dyn Store,
    person: &Person,
    documents: u32,
    now: Timestamp,
) -> Result<Write, Error> {
    let key = written_key(person);
    let current = store.get(&key).await?;
    let written: Option<Written> = current.as_ref().map(rows::read).transpose()?;
    let written = written.filter(|written| written.since.seconds_until(now) < MINUTE);
    let mut written = written.unwrap_or(Written { since: now, documents: 0 });
    if written.documents >= WRITES {
        let seconds = MINUTE - written.since.seconds_until(now);
        let message = format!(
            "`{person}` has reached the limit of {WRITES} configuration documents written per minute; continue in {seconds} seconds"
        );
        let details = serde_json::json!({ "retry_after_seconds": seconds });
        return Err(Refusal::new(ErrorCode::LimitReached, message).with(details).into());
    }
    written.documents += documents;
    let mut item = Item::new(key, rows::write("the writes of a person", &written)?);
    item.version = current.map_or(0, |item| item.version);
    item.ttl = Some(now.unix_seconds() + i64::from(MINUTE));
    Ok(Write::Put(item))
}

/// Counts a run that is proposed. Each proposal and each end of a run writes the head of the workspace's ledger anyway, so the numbers are there.
///
/// # Errors
/// The workspace or the person has too many open runs. The control plane's own runs are not refused.
pub(crate) fn count_proposal(ledger: &mut ChainRow, proposer: &Proposer, actor: &Actor) -> Result<(), Refusal> {
    let mut open = open_runs(ledger);
    let all: u32 = open.values().sum();
    let of_person = open.entry(responsible(proposer).clone()).or_default();
    let message = match actor {
        Actor::Gate { .. } | Actor::Automatic => None,
        _ if all >= OPEN_RUNS => Some(format!("the workspace has {all} unfinished runs, which is the limit")),
        _ if *of_person >= OPEN_RUNS_OF_PERSON => Some(format!(
            "`{}` has {of_person} unfinished runs in this workspace, which is the limit per person",
            responsible(proposer)
        )),
        _ => None,
    };
    if let Some(message) = message {
        return Err(Refusal::new(
            ErrorCode::LimitReached,
            format!("{message}: approve, reject or cancel some of them, or wait until they finish"),
        ));
    }
    *of_person += 1;
    store_open_runs(ledger, &open);
    Ok(())
}

/// Counts the end of a run.
pub(crate) fn count_end(ledger: &mut ChainRow, proposer: &Proposer) {
    let mut open = open_runs(ledger);
    // Runs that were proposed before there were these numbers are not in them.
    if let Some(runs) = open.get_mut(responsible(proposer)) {
        *runs = runs.saturating_sub(1);
    }
    open.retain(|_, runs| *runs > 0);
    store_open_runs(ledger, &open);
}

/// The person for whom a bot proposes, or the proposer.
fn responsible(proposer: &Proposer) -> &Person {
    proposer.on_behalf_of.as_ref().unwrap_or(&proposer.person)
}

fn open_runs(ledger: &mut ChainRow) -> BTreeMap<Person, u32> {
    ledger.attributes().get(OPEN).and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default()
}

fn store_open_runs(ledger: &mut ChainRow, open: &BTreeMap<Person, u32>) {
    if let (Ok(text), false) = (serde_json::to_string(open), open.is_empty()) {
        ledger.attributes().insert(OPEN.to_owned(), text);
    } else {
        ledger.attributes().remove(OPEN);
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::ids::WorkspaceId;
    use plangate_records::audit::Chain;

    use super::*;
    use crate::memory::MemoryStore;

    fn proposer(person: &str) -> Proposer {
        Proposer { person: person.parse().unwrap(), ..Proposer::drift() }
    }

    #[test]
    fn neither_a_workspace_nor_a_person_in_it_has_any_number_of_open_runs() {
        let mut ledger = ChainRow::fresh(Chain::Workspace(WorkspaceId::new([5; 10])));
        let propose = |ledger: &mut ChainRow, person: &str| {
            let (proposer, arn) = (proposer(person), "arn".to_owned());
            let actor = Actor::Person { person: proposer.person.clone(), arn };
            count_proposal(ledger, &proposer, &actor).map_err(|refusal| refusal.reason)
        };
        for person in ["ana", "bob"] {
            for _ in 0..OPEN_RUNS_OF_PERSON {
                propose(&mut ledger, person).unwrap();
            }
            assert_eq!(propose(&mut ledger, person), Err(ErrorCode::LimitReached));
        }
        assert_eq!(propose(&mut ledger, "cleo"), Err(ErrorCode::LimitReached), "the workspace is full");
        count_proposal(&mut ledger, &Proposer::drift(), &Actor::gate("drift")).unwrap();
        count_end(&mut ledger, &Proposer::drift());
        count_end(&mut ledger, &proposer("ana"));
        propose(&mut ledger, "cleo").unwrap();
        // The end of a run that was never counted changes nothing.
        count_end(&mut ledger, &proposer("dora"));
        assert_eq!(propose(&mut ledger, "ana"), Err(ErrorCode::LimitReached));
    }

    #[tokio::test]
    async fn a_person_writes_a_thousand_documents_a_minute() {
        let (store, person) = (MemoryStore::default(), "ana".parse().unwrap());
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        for _ in 0..WRITES {
            store.transact(vec![count_writes(&store, &person, 1, now).await.unwrap()]).await.unwrap();
        }
        let Err(Error::Refused(refusal)) = count_writes(&store, &person, 1, now.plus_seconds(20)).await else {
            panic!("it was not refused")
        };
        assert_eq!((refusal.reason, &refusal.details["retry_after_seconds"]), (ErrorCode::LimitReached, &40.into()));
        count_writes(&store, &"bob".parse().unwrap(), 1, now).await.unwrap();
        count_writes(&store, &person, 1, now.plus_seconds(MINUTE)).await.unwrap();
    }
}
