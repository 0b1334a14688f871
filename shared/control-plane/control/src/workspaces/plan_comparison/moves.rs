//! The moves that applies have made. A stopped change follows those since its plan, also if it was stopped only after them.

use std::collections::BTreeSet;

use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use super::parsed::PlanBytes;
use super::touched::{Touched, may_be_same};
use crate::ports::objects::Objects;

/// They share one item with the stops of their workspace.
const MAX_MOVES_BYTES: usize = 16 * 1024;
const MAX_PRUNINGS: usize = 20;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Move {
    from: String,
    to: String,
    /// When the resource left `from`. Without a time, the move counts for every plan.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    at: Option<Timestamp>,
}

/// Those of a workspace. A stopped change keeps its old addresses too, because a failed apply may have saved only some moves.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Moves {
    known: BTreeSet<Move>,
    /// When an apply last made moves that are not known. What was planned before can have any address.
    lost_at: Option<Timestamp>,
    /// When all moves were forgotten but those of the changes that were stopped by then, oldest first.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pruned_at: Vec<Timestamp>,
}

/// The moves since a plan was made. `None` if some are not known.
#[derive(Debug, Clone)]
pub(super) struct LaterMoves(Option<Vec<Move>>);

impl Move {
    /// The moves in the plan of `run`, whose apply ends `now`. `None` if that cannot be read.
    pub(crate) async fn in_plan_of(objects: &dyn Objects, run: &Run, now: Timestamp) -> Option<Vec<Self>> {
        let bytes = PlanBytes::read(objects, run).await;
        Some(Self::in_plan(&bytes.view()?, now))
    }

    pub(super) fn in_plan(plan: &RedactedPlanView<'_>, now: Timestamp) -> Vec<Self> {
        let moves = plan.resources.iter().filter_map(|resource| {
            let from = resource.details.previous_address.as_deref()?.to_owned();
            Some(Self { from, to: resource.address.to_string(), at: Some(now) })
        });
        moves.collect()
    }
}

impl Moves {
    /// Adds the moves of one apply. They may not [fit](Self::fit) then.
    pub(crate) fn add(&mut self, applied: Vec<Move>) {
        let mut new = Vec::new();
        for last in applied {
            let earlier = self.known.iter().filter(|first| may_be_same(&first.to, &last.from));
            new.extend(earlier.map(|first| Move { to: last.to.clone(), ..first.clone() }));
            new.push(last);
        }
        self.known.extend(new);
    }

    pub(crate) fn fit(&self) -> bool {
        serde_json::to_vec(&self.known).is_ok_and(|bytes| bytes.len() <= MAX_MOVES_BYTES)
    }

    /// Keeps only those that begin at an address of a `stopped` change, if they fit.
    pub(crate) fn prune(&mut self, stopped: &[Touched], now: Timestamp) {
        self.known.retain(|one| {
            let from = Touched::These([one.from.clone()].into());
            stopped.iter().any(|touched| touched.may_overlap(&from))
        });
        self.pruned_at.push(now);
        if self.pruned_at.len() > MAX_PRUNINGS {
            self.lost_at = Some(self.pruned_at.remove(0));
        }
        if !self.fit() {
            self.lose(now);
        }
    }

    /// Notes that an apply may have moved anything.
    pub(crate) fn lose(&mut self, now: Timestamp) {
        *self = Self { lost_at: Some(now), ..Self::default() };
    }

    /// Those that a change has to follow.
    pub(super) fn since(&self, planned_at: Timestamp, stopped_at: Timestamp) -> LaterMoves {
        let was_pruned = self.pruned_at.iter().any(|at| (planned_at..=stopped_at).contains(at));
        if was_pruned || self.lost_at.is_some_and(|at| at >= planned_at) {
            return LaterMoves(None);
        }
        LaterMoves(Some(self.known.iter().filter(|one| one.at.is_none_or(|at| at >= planned_at)).cloned().collect()))
    }
}

impl LaterMoves {
    pub(super) const fn are_known(&self) -> bool {
        self.0.is_some()
    }

    /// What a later plan touches, also by the addresses that its resources had before.
    pub(super) fn with_former(&self, touched: &Touched) -> Touched {
        match touched {
            Touched::These(addresses) if addresses.is_empty() || self.are_known() => {
                let former = addresses.iter().flat_map(|address| self.former(address));
                Touched::These(former.map(str::to_owned).chain(addresses.iter().cloned()).collect())
            }
            _ => Touched::Unknown,
        }
    }

    pub(super) fn former<'a>(&'a self, address: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().flatten().filter(move |one| may_be_same(&one.to, address)).map(|one| one.from.as_str())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn these(address: &str) -> Touched {
        Touched::These([address.to_owned()].into())
    }

    fn at(second: u32) -> Timestamp {
        Timestamp::EPOCH.plus_seconds(second)
    }

    fn moved(from: &str, to: &str, second: u32) -> Move {
        Move { from: from.to_owned(), to: to.to_owned(), at: Some(at(second)) }
    }

    /// Whether a change of `a.one` that was planned and stopped at these times concerns `address`.
    fn concerns(moves: &Moves, [planned, stopped]: [u32; 2], address: &str) -> bool {
        moves.since(at(planned), at(stopped)).with_former(&these(address)).may_overlap(&these("a.one"))
    }

    #[test]
    fn a_stop_follows_each_move_of_its_resources_since_its_plan_and_no_other() {
        let mut moves = Moves::default();
        moves.add(vec![moved("a.one", "a.two", 10), moved("b.one", "b.two", 10)]);
        moves.add(vec![moved("a.two", r#"a.all["x"]"#, 20)]);

        for (address, is_stopped) in [
            ("a.one", true),
            ("a.two", true),
            (r#"a.all["x"]"#, true),
            (r#"a.all["(sensitive key 1)"]"#, true),
            (r#"a.all["y"]"#, false),
            ("b.two", false),
        ] {
            assert_eq!(concerns(&moves, [5, 6], address), is_stopped, "{address}");
            assert_eq!(concerns(&moves, [5, 30], address), is_stopped, "{address}");
            assert_eq!(concerns(&moves, [15, 30], address), address == "a.one", "another resource has the old name");
        }
    }

    #[test]
    fn beyond_the_limit_a_stop_whose_moves_are_forgotten_covers_every_resource() {
        let names: Vec<String> = (0..1_000).map(|number| format!("a.number_{number}")).collect();
        let mut moves = Moves::default();
        moves.add(names.iter().map(|name| moved(name, &format!("module.new.{name}"), 10)).collect());
        moves.add(vec![moved("a.one", "a.two", 10)]);
        assert!(!moves.fit());

        let mut pruned = moves.clone();
        pruned.prune(&[these("a.one")], at(10));
        assert!(pruned.fit() && concerns(&pruned, [5, 6], "a.two"));
        let times = [[5, 6], [5, 11], [11, 12]];
        assert_eq!(times.map(|times| concerns(&pruned, times, "b.other")), [false, true, false]);

        moves.prune(&[Touched::These(names.into_iter().collect())], at(10));
        assert_eq!(times.map(|times| concerns(&moves, times, "b.other")), [true, true, false]);
        let no_changes = Touched::These(BTreeSet::new());
        assert!(!moves.since(at(5), at(6)).with_former(&no_changes).may_overlap(&these("a.one")));
    }
}
