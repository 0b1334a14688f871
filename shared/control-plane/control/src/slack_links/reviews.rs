//! What a person has read behind a review link, and so can approve in Slack's dialog.
//!
//! ```text
//! slack: the person presses the link's button ─ console: a browser opens the link ─ console: its pages show plans
//! ```
//!
//! A plan counts as read only after all three, in this order. A link that somebody else has opened first never counts.

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_overview::{RunSummary, Severity};
use plangate_records::run::approval_digest::approval_digest;
use plangate_records::run::{Actor, Run};
use serde::{Deserialize, Serialize};

use super::{LinkKind, StoredLink, nobody, unexpired_link};
use crate::access::Caller;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::sessions::SESSION_SECONDS;
use crate::table::keys::{link_press_key, run_key, shown_plan_key, used_key};
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{self, RunRow};

/// More than a dialog has room for. With [`PLANS_PER_TRANSACTION`], it keeps the limits of an item and of a transaction.
const MAX_HEADLINE_BYTES: usize = 40_000;
const PLANS_PER_TRANSACTION: usize = 25;

/// A plan as a page has shown it. `slack` cannot read plans, so this has all that its dialog says of one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ShownPlan {
    /// The digest that approves the plan with exactly the findings that were shown.
    pub digest: Digest,
    /// The headline of each critical finding, with its further severe sentences. `None` if there are too many to list them all.
    pub critical: Option<Vec<String>>,
}

impl ShownPlan {
    /// `projection` is the redacted plan on the page.
    pub fn new(summary: &RunSummary<'_>, projection: Digest) -> Self {
        let critical = summary.findings.iter().filter(|finding| finding.severity == Severity::Critical);
        let headlines: Vec<String> = critical.map(|finding| finding.to_severe_sentences()).collect();

        let recorded = summary.run.severities.map_or(0, |stored| stored.critical);
        let is_complete = headlines.len() as u64 >= summary.judgement.verdict.critical().max(recorded);
        let fits = headlines.iter().map(String::len).sum::<usize>() <= MAX_HEADLINE_BYTES;
        Self {
            digest: approval_digest(projection, summary.run.findings_total()),
            critical: (is_complete && fits).then_some(headlines),
        }
    }
}

/// How far a person has got with a link.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Opening {
    /// No browser has opened it yet.
    Pending,
    /// The person has pressed its button, and then a browser has opened it.
    ByItsButton,
    /// It was opened in another way, was not opened in time, or its session was ended.
    Void,
}

/// A review link, as its person finds it.
#[derive(Debug)]
pub struct Review {
    /// How it was opened.
    pub opening: Opening,
    /// The runs that the person may still decide on, by the names of their workspaces.
    pub runs: Vec<ReviewedRun>,
}

/// A run of a review.
#[derive(Debug)]
pub struct ReviewedRun {
    /// The run as it is now.
    pub run: Run,
    /// What the link has last shown of it. Always `None` unless the link was opened by its button.
    pub shown: Option<ShownPlan>,
}

/// The link, if it was made for this very Slack user and has not expired.
async fn own_link(
    store: &dyn Store,
    caller: &Caller,
    link: &Digest,
    now: Timestamp,
) -> Result<Option<StoredLink>, Error> {
    Ok(unexpired_link(store, link, now).await?.filter(|StoredLink { person, team, user, .. }| {
        *caller.actor() == Actor::Slack { person: person.clone(), team: team.clone(), user: user.clone() }
    }))
}

/// Records that `caller` has pressed the button of their own link, unless a browser has the link already.
pub async fn record_press(store: &dyn Store, caller: &Caller, link: &Digest, now: Timestamp) -> Result<(), Error> {
    let Some(stored) = own_link(store, caller, link, now).await? else { return Ok(()) };
    let mark = Item::new(link_press_key(link), rows::write("a press", &now)?);
    let mark = Item { ttl: Some(stored.until.unix_seconds()), ..mark };

    commit(store, &mark.key.pk, async || {
        let is_settled = store.get_all(&[link_press_key(link), used_key(link)]).await?.iter().any(Option::is_some);
        Ok(if is_settled { Attempt::Done(()) } else { Attempt::Write(vec![Write::Put(mark.clone())], ()) })
    })
    .await
}

/// Records what a page has shown to the browser that has the link.
pub async fn record_shown(
    store: &dyn Store,
    link: &Digest,
    plans: &[(RunId, ShownPlan)],
    now: Timestamp,
) -> Result<(), Error> {
    let ttl = Some(now.plus_seconds(SESSION_SECONDS).unix_seconds());
    for plans in plans.chunks(PLANS_PER_TRANSACTION) {
        let keys: Vec<_> = plans.iter().map(|(run, _)| shown_plan_key(link, run)).collect();
        commit(store, &link.hex(), async || {
            let mut writes = Vec::new();
            for ((run, plan), stored) in plans.iter().zip(store.get_all(&keys).await?) {
                let item = Item::new(shown_plan_key(link, run), rows::write("a shown plan", plan)?);
                if stored.as_ref().is_none_or(|stored| stored.body != item.body) {
                    writes.push(Write::Put(Item { version: stored.map_or(0, |stored| stored.version), ttl, ..item }));
                }
            }
            Ok(if writes.is_empty() { Attempt::Done(()) } else { Attempt::Write(writes, ()) })
        })
        .await?;
    }
    Ok(())
}

/// The review behind a link of `caller`. `None` if the link is somebody else's, or has expired.
pub async fn find(store: &dyn Store, caller: &Caller, link: &Digest, now: Timestamp) -> Result<Option<Review>, Error> {
    let Some(stored) = own_link(store, caller, link, now).await? else { return Ok(None) };
    let opened_by = store.get(&used_key(link)).await?.as_ref().map(rows::read::<Digest>).transpose()?;
    let opening = match opened_by {
        None if now < stored.opens_until => Opening::Pending,
        Some(session) if session != nobody() && store.get(&link_press_key(link)).await?.is_some() => {
            Opening::ByItsButton
        }
        _ => Opening::Void,
    };

    // A link has no more runs than a batch, which one read can take.
    let permitted = stored.runs.iter().filter(|(_, workspace)| LinkKind::Review.allows(caller, workspace));
    let (run_keys, plan_keys): (Vec<_>, Vec<_>) =
        permitted.map(|(run, _)| (run_key(run), shown_plan_key(link, run))).unzip();
    if run_keys.is_empty() {
        return Ok(None);
    }

    let mut runs = Vec::new();
    for (run, shown) in store.get_all(&run_keys).await?.iter().zip(store.get_all(&plan_keys).await?) {
        let Some(run) = run else { continue };
        let shown = if opening == Opening::ByItsButton { shown.as_ref().map(rows::read).transpose()? } else { None };
        runs.push(ReviewedRun { run: RunRow::from_item(run)?.run, shown });
    }
    runs.sort_by(|one, other| one.run.workspace_name().cmp(other.run.workspace_name()));
    Ok(Some(Review { opening, runs }))
}
