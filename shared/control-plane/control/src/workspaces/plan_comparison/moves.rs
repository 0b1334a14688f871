//! The moves that applies have made of resources with a stopped change, which has to follow them to their new addresses.

use std::collections::BTreeSet;

use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use super::touched::{Touched, may_be_same};
use crate::ports::objects::{Objects, read_to_compare};

/// They share one item with the stops of their workspace.
const MAX_MOVES_BYTES: usize = 16 * 1024;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Move {
    from: String,
    to: String,
}

/// Those of a workspace. A stopped change keeps its old addresses too, because a failed apply may have saved only some moves.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Moves {
    known: BTreeSet<Move>,
    /// When an apply last made moves that are not known. What was stopped before can have any address.
    lost_at: Option<Timestamp>,
}

impl Move {
    /// The moves in the plan of `run`. `None` if that cannot be read.
    pub(crate) async fn in_plan_of(objects: &dyn Objects, run: &Run) -> Option<Vec<Self>> {
        let bytes = read_to_compare(objects, &run.projection.as_ref()?.object).await?;
        Some(Self::in_plan(&RedactedPlanView::parse(&bytes).ok()?))
    }

    pub(super) fn in_plan(plan: &RedactedPlanView<'_>) -> Vec<Self> {
        let moves = plan.resources.iter().filter_map(|resource| {
            let from = resource.details.previous_address.as_deref()?.to_owned();
            Some(Self { from, to: resource.address.to_string() })
        });
        moves.collect()
    }
}

impl Moves {
    /// Adds the `applied` moves, and keeps only those that begin at an address of a `stopped` change.
    pub(crate) fn add(&mut self, applied: Vec<Move>, stopped: &[Touched], now: Timestamp) {
        let mut all = self.known.clone();
        for Move { from, to } in applied {
            all.extend(self.former(&from).map(|first| Move { from: first.to_owned(), to: to.clone() }));
            all.insert(Move { from, to });
        }
        all.retain(|one| {
            let from = Touched::These([one.from.clone()].into());
            stopped.iter().any(|touched| touched.may_overlap(&from))
        });

        if serde_json::to_vec(&all).is_ok_and(|bytes| bytes.len() <= MAX_MOVES_BYTES) {
            self.known = all;
        } else {
            self.lose(now);
        }
    }

    /// Notes that an apply may have moved anything.
    pub(crate) fn lose(&mut self, now: Timestamp) {
        *self = Self { known: BTreeSet::new(), lost_at: Some(now) };
    }

    /// Whether all moves of a change that was stopped `at` this time are known.
    pub(crate) fn are_known_since(&self, at: Timestamp) -> bool {
        self.lost_at.is_none_or(|lost_at| lost_at < at)
    }

    /// What a plan touches, also by the addresses that its resources had when a change was stopped.
    pub(crate) fn with_former(&self, touched: &Touched, stopped_at: Timestamp) -> Touched {
        match touched {
            Touched::These(addresses) if addresses.is_empty() || self.are_known_since(stopped_at) => {
                let former = addresses.iter().flat_map(|address| self.former(address));
                Touched::These(former.map(str::to_owned).chain(addresses.iter().cloned()).collect())
            }
            _ => Touched::Unknown,
        }
    }

    pub(super) fn former<'a>(&'a self, address: &'a str) -> impl Iterator<Item = &'a str> {
        self.known.iter().filter(move |one| may_be_same(&one.to, address)).map(|one| one.from.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn these(address: &str) -> Touched {
        Touched::These([address.to_owned()].into())
    }

    fn moved(from: &str, to: &str) -> Move {
        Move { from: from.to_owned(), to: to.to_owned() }
    }

    #[test]
    fn a_stop_follows_each_move_of_its_resources_and_no_other() {
        let (stopped, at) = ([these("a.one")], Timestamp::EPOCH);
        let mut moves = Moves::default();
        moves.add(vec![moved("a.one", "a.two"), moved("b.one", "b.two")], &stopped, at);
        moves.add(vec![moved("a.two", r#"a.all["x"]"#)], &stopped, at);

        for (address, is_stopped) in [
            ("a.one", true),
            ("a.two", true),
            (r#"a.all["x"]"#, true),
            (r#"a.all["(sensitive key 1)"]"#, true),
            (r#"a.all["y"]"#, false),
            ("b.two", false),
        ] {
            assert_eq!(moves.with_former(&these(address), at).may_overlap(&stopped[0]), is_stopped, "{address}");
        }
        assert_eq!(moves.known.len(), 2);
    }

    #[test]
    fn beyond_the_limit_an_earlier_stop_covers_every_resource() {
        let names: Vec<String> = (0..1_000).map(|number| format!("a.number_{number}")).collect();
        let (stopped, at) = ([Touched::These(names.iter().cloned().collect())], Timestamp::EPOCH);
        let mut moves = Moves::default();
        moves.add(names.iter().map(|name| moved(name, &format!("module.new.{name}"))).collect(), &stopped, at);

        assert!(moves.with_former(&these("b.other"), at).may_overlap(&stopped[0]));
        assert!(!moves.with_former(&these("b.other"), at.plus_seconds(1)).may_overlap(&stopped[0]));
        assert!(!moves.with_former(&Touched::These(BTreeSet::new()), at).may_overlap(&stopped[0]));
    }
}
