//! What an apply that failed has done, from its log and from the projection of its plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_plan::projection::{ProjectionView, ResourceChange, block_of_address};
use plangate_plan::value::Value;

/// The maximum number of addresses in one line.
const SHOWN: usize = 10;

/// What the engine reports after an address when it begins a step, and when it has completed one.
const BEGINNINGS: [&str; 4] = [": Creating...", ": Modifying...", ": Destroying...", ": Reading..."];
const ENDS: [&str; 4] =
    [": Creation complete", ": Modifications complete", ": Destruction complete", ": Read complete"];

/// How a hidden instance key reads in a log, and in a projection.
const HIDDEN_KEYS: [&str; 2] = ["(secret)", "(sensitive "];

/// The steps that the log reports for an address. A replacement has two.
#[derive(Debug, Clone, Copy, Default)]
struct Steps {
    begun: usize,
    completed: usize,
    /// A resource can fail before the engine reports its beginning.
    has_error: bool,
}

impl Steps {
    const fn add(&mut self, other: Self) {
        self.begun += other.begun;
        self.completed += other.completed;
        self.has_error |= other.has_error;
    }
}

/// How far the apply has come with a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    Done,
    Failed,
    NotBegun,
    OnlyDestroyed,
    OnlyCreated,
    /// The log cannot be matched with one of several changes.
    Unclear,
}

/// The resources that the log of an apply names.
#[derive(Debug, Default)]
pub struct ApplyProgress {
    steps: BTreeMap<String, Steps>,
    in_error: bool,
    /// Errors come last, and can quote the output of another engine.
    has_seen_error: bool,
}

impl ApplyProgress {
    /// Reads more lines of the log.
    pub fn read(&mut self, log: &[String]) {
        for line in log.iter().flat_map(|line| line.lines()) {
            let text = line.trim_start_matches(['│', ' ']);
            if text.starts_with("Error: ") || text.starts_with("Warning: ") {
                self.in_error = text.starts_with("Error: ");
                self.has_seen_error |= self.in_error;
            } else if let Some(address) = text.strip_prefix("with ").and_then(|rest| rest.strip_suffix(',')) {
                self.of(address).has_error |= self.in_error;
            } else if !self.has_seen_error {
                self.read_event(line);
            }
        }
    }

    fn read_event(&mut self, line: &str) {
        // The key of an instance and the id behind the event can both contain a colon.
        let before = |events: [&str; 4]| events.iter().find_map(|event| Some(line.split_once(event)?.0));
        if let Some(address) = before(BEGINNINGS) {
            self.of(address).begun += 1;
        } else if let Some(address) = before(ENDS) {
            self.of(address).completed += 1;
        }
    }

    fn of(&mut self, address: &str) -> &mut Steps {
        let address = address.split(" (deposed object ").next().unwrap_or(address);
        self.steps.entry(address.to_owned()).or_default()
    }

    /// One line each for the resources that are done, that failed and that were not begun, and further ones for replacements that are
    /// half done. Only addresses of `planned` appear, because a provisioner can print any text.
    #[must_use]
    pub fn text(&self, planned: &ProjectionView<'_>) -> String {
        let outcomes = self.outcomes(planned);
        let listed = |outcome: Outcome| outcomes.get(&outcome).map(|all| list(&Vec::from_iter(all.iter().copied())));
        let done = listed(Outcome::Done).unwrap_or_else(|| "nothing".to_owned());
        // A condition or an output fails after the change of its resource is complete.
        let failed = listed(Outcome::Failed).unwrap_or_else(|| "no change of a resource; see the error".to_owned());
        let not_begun = listed(Outcome::NotBegun).unwrap_or_else(|| "nothing".to_owned());
        let mut text = format!("done       {done}\nfailed     {failed}\nnot begun  {not_begun}\n");
        for (outcome, label) in [
            (Outcome::OnlyDestroyed, "destroyed and not created again"),
            (Outcome::OnlyCreated, "created, and the old object is not destroyed"),
            (Outcome::Unclear, "some of these are done; the next plan shows which"),
        ] {
            text.extend(listed(outcome).map(|addresses| format!("{label}: {addresses}\n")));
        }
        text
    }

    fn outcomes<'p>(&self, planned: &'p ProjectionView<'_>) -> BTreeMap<Outcome, BTreeSet<&'p str>> {
        // Log and projection hide a key differently, so all instances of such a block are compared together.
        let addresses = self.steps.keys().map(String::as_str).chain(planned.resources.iter().map(|one| &*one.address));
        let hidden = addresses.filter(|address| HIDDEN_KEYS.iter().any(|mask| address.contains(mask)));
        let with_hidden_key: BTreeSet<String> = hidden.map(block_of_address).collect();
        let group_of = |address: &str| {
            let block = block_of_address(address);
            if with_hidden_key.contains(&block) { block } else { address.to_owned() }
        };
        let mut groups: BTreeMap<String, Group<'p>> = BTreeMap::new();
        for change in planned.resources.iter().filter(|change| number_of_steps(&change.actions) > 0) {
            groups.entry(group_of(&change.address)).or_default().changes.push(change);
        }
        for (address, steps) in &self.steps {
            if let Some(group) = groups.get_mut(&group_of(address)) {
                group.steps.add(*steps);
            }
        }
        let mut outcomes: BTreeMap<Outcome, BTreeSet<&str>> = BTreeMap::new();
        for group in groups.values() {
            outcomes.entry(group.outcome()).or_default().extend(group.changes.iter().map(|change| &*change.address));
        }
        outcomes
    }
}

/// Changes that the log does not distinguish, with their steps. Most groups have one.
#[derive(Default)]
struct Group<'p> {
    changes: Vec<&'p ResourceChange<'p, Value<'p>>>,
    steps: Steps,
}

impl Group<'_> {
    fn outcome(&self) -> Outcome {
        let Steps { begun, completed, has_error } = self.steps;
        let needed: usize = self.changes.iter().map(|change| number_of_steps(&change.actions)).sum();
        let has_failed = has_error || begun > completed;
        match self.changes.as_slice() {
            _ if !has_failed && completed == 0 => Outcome::NotBegun,
            _ if !has_failed && completed >= needed => Outcome::Done,
            [_] if has_failed => Outcome::Failed,
            [change] if change.actions == Actions::DeleteThenCreate => Outcome::OnlyDestroyed,
            [change] if change.actions == Actions::CreateThenDelete => Outcome::OnlyCreated,
            _ => Outcome::Unclear,
        }
    }
}

const fn number_of_steps(actions: &Actions) -> usize {
    match actions {
        // The log does not mention what changes only in the state.
        Actions::NoOp | Actions::Forget | Actions::Open => 0,
        Actions::DeleteThenCreate | Actions::CreateThenDelete => 2,
        _ => 1,
    }
}

fn list(addresses: &[&str]) -> String {
    let shown = addresses.iter().take(SHOWN).map(|address| inert(address)).collect::<Vec<_>>().join(", ");
    if addresses.len() > SHOWN { format!("{shown} and {} more", addresses.len() - SHOWN) } else { shown }
}

#[cfg(test)]
mod tests;
