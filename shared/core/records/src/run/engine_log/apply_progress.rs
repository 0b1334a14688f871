//! What an apply has done, from its log and from the projection of its plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::{inert, list_some};
use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange};

use crate::protocol::progress::ProgressCounts;

/// The maximum number of addresses in one line.
const SHOWN: usize = 10;

/// What the engine reports after an address when it begins a step, and when it has completed one.
const BEGINNINGS: [&str; 5] = [": Creating...", ": Modifying...", ": Destroying...", ": Reading...", ": Refreshing..."];
const ENDS: [&str; 5] = [
    ": Creation complete",
    ": Modifications complete",
    ": Destruction complete",
    ": Read complete",
    ": Refresh complete",
];

/// What it reports every ten seconds in between.
const WAITS: [&str; 5] = [
    ": Still creating...",
    ": Still modifying...",
    ": Still destroying...",
    ": Still reading...",
    ": Still refreshing...",
];

/// How a hidden instance key reads in a log, and in a projection.
const HIDDEN_KEYS: [&str; 2] = ["(secret)", "(sensitive "];

/// The steps that the log reports for an address. A replacement has two.
#[derive(Debug, Clone, Copy, Default)]
struct Steps {
    begun: usize,
    completed: usize,
    /// A resource can fail before the engine reports its beginning.
    has_error: bool,
    /// The time of the completed steps.
    seconds: u32,
    /// The time of the step in progress.
    waited: u32,
}

impl Steps {
    const fn add(&mut self, other: Self) {
        self.begun += other.begun;
        self.completed += other.completed;
        self.has_error |= other.has_error;
        self.seconds = self.seconds.saturating_add(other.seconds);
        self.waited = self.waited.saturating_add(other.waited);
    }
}

/// How far the apply has come with a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Outcome {
    /// The engine works on it.
    InProgress,
    /// All of its steps are complete.
    Done,
    /// It has an error, or the apply has ended within a step.
    Failed,
    /// The log does not name it.
    NotBegun,
    /// A replacement has destroyed the old object, and not created the new one.
    OnlyDestroyed,
    /// A replacement has created the new object, and not destroyed the old one.
    OnlyCreated,
    /// The log cannot be matched with one of several changes.
    Unclear,
}

/// One change of the plan, and its progress. It has no text of the log.
#[derive(Debug, Clone, Copy)]
pub struct ResourceProgress<'p> {
    /// The address in the projection.
    pub address: &'p str,
    /// The planned actions.
    pub actions: &'p Actions,
    /// How far the apply has come.
    pub outcome: Outcome,
    /// The time that the engine has spent on it, if that is known.
    pub seconds: Option<u32>,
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
        let (address, event) = line.split_at(end_of_address(line));
        let after = |events: [&str; 5]| events.iter().find_map(|words| event.strip_prefix(words));
        if after(BEGINNINGS).is_some() {
            self.of(address).begun += 1;
        } else if let Some(rest) = after(ENDS) {
            // ` after 1m3s [id=x]`
            let taken = rest.split(' ').nth(2).and_then(seconds_of).unwrap_or(0);
            let steps = self.of(address);
            steps.completed += 1;
            steps.seconds = steps.seconds.saturating_add(taken);
            steps.waited = 0;
        } else if let Some(rest) = after(WAITS) {
            // ` [id=x, 1m10s elapsed]`
            let waited = rest.strip_suffix(" elapsed]").and_then(|rest| rest.rsplit([' ', '[']).next());
            self.of(address).waited = waited.and_then(seconds_of).unwrap_or(0);
        }
    }

    fn of(&mut self, address: &str) -> &mut Steps {
        let address = address.split(" (deposed object ").next().unwrap_or(address);
        self.steps.entry(address.to_owned()).or_default()
    }

    /// One line each for the resources that are done, that failed and that were not begun, and further ones for replacements that are
    /// half done. Only addresses of `planned` appear, because a provisioner can print any text.
    pub fn text(&self, planned: &RedactedPlanView<'_>) -> String {
        let mut outcomes: BTreeMap<Outcome, BTreeSet<&str>> = BTreeMap::new();
        for resource in self.resources(planned, true) {
            outcomes.entry(resource.outcome).or_default().insert(resource.address);
        }
        let listed = |outcome: Outcome| outcomes.get(&outcome).map(|all| list(&Vec::from_iter(all.iter().copied())));
        let done = listed(Outcome::Done).unwrap_or_else(|| "nothing".to_owned());
        // A condition or an output fails after the change of its resource is complete.
        let failed = listed(Outcome::Failed).unwrap_or_else(|| "no resource change failed; see the error".to_owned());
        let not_begun = listed(Outcome::NotBegun).unwrap_or_else(|| "nothing".to_owned());
        let mut text = format!("done       {done}\nfailed     {failed}\nnot begun  {not_begun}\n");
        for (outcome, label) in [
            (Outcome::OnlyDestroyed, "destroyed, but not created again"),
            (Outcome::OnlyCreated, "created, but the old object was not destroyed"),
            (Outcome::Unclear, "some of these were applied; the next plan shows which"),
        ] {
            text.extend(listed(outcome).map(|addresses| format!("{label}: {addresses}\n")));
        }
        text
    }

    /// Counts the changes of an apply that has ended. `None` if there is none, or the log does not tell them apart.
    pub fn counts(&self, planned: &RedactedPlanView<'_>) -> Option<ProgressCounts> {
        let resources = self.resources(planned, true);
        let with = |outcome| resources.iter().filter(|one| one.outcome == outcome).count() as u64;
        let total = resources.len() as u64;
        let counts = ProgressCounts { done: with(Outcome::Done), not_begun: with(Outcome::NotBegun), total };
        (total > 0 && with(Outcome::Unclear) == 0).then_some(counts)
    }

    /// One line with the changes that the engine has begun and not completed, if there are any.
    pub fn unfinished(&self, planned: &RedactedPlanView<'_>) -> Option<String> {
        let unfinished = self.resources(planned, true).into_iter().filter(|one| one.outcome == Outcome::Failed);
        let addresses = Vec::from_iter(unfinished.map(|one| one.address));
        (!addresses.is_empty()).then(|| format!("may still be in progress in AWS: {}\n", list(&addresses)))
    }

    /// The progress of each change in `planned` that the engine reports. Only an apply that has not ended has changes in progress.
    pub fn resources<'p>(&self, planned: &'p RedactedPlanView<'_>, has_ended: bool) -> Vec<ResourceProgress<'p>> {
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
        let mut resources = Vec::new();
        for group in groups.values() {
            let (outcome, seconds) = (group.outcome(has_ended), group.seconds());
            for change in &group.changes {
                resources.push(ResourceProgress {
                    address: &change.address,
                    actions: &change.actions,
                    outcome,
                    seconds,
                });
            }
        }
        resources
    }
}

/// Changes that the log does not distinguish, with their steps. Most groups have one.
#[derive(Default)]
struct Group<'p> {
    changes: Vec<&'p ResourceChange<'p, Value<'p>>>,
    steps: Steps,
}

impl Group<'_> {
    fn seconds(&self) -> Option<u32> {
        let is_known = self.changes.len() == 1 && self.steps.begun > 0;
        is_known.then(|| self.steps.seconds.saturating_add(self.steps.waited))
    }

    fn outcome(&self, has_ended: bool) -> Outcome {
        let Steps { begun, completed, has_error, .. } = self.steps;
        let needed: usize = self.changes.iter().map(|change| number_of_steps(&change.actions)).sum();
        let has_failed = has_error || begun > completed;
        match self.changes.as_slice() {
            _ if !has_failed && completed == 0 => Outcome::NotBegun,
            _ if !has_failed && completed >= needed => Outcome::Done,
            _ if !has_ended && !has_error => Outcome::InProgress,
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

/// The place of the first colon outside the keys of an address. A key can be any text: `a.b["x: Creating..."]: Creating...`.
fn end_of_address(line: &str) -> usize {
    let (mut is_in_key, mut is_escaped) = (false, false);
    for (place, letter) in line.char_indices() {
        match letter {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '"' => is_in_key = !is_in_key,
            ':' if !is_in_key => return place,
            _ => {}
        }
    }
    line.len()
}

/// The seconds of a duration as the engines write it: `3s`, `01m10s`, `1h2m3s`.
fn seconds_of(duration: &str) -> Option<u32> {
    let mut seconds: u32 = 0;
    for part in duration.split_inclusive(['h', 'm', 's']) {
        let (number, unit) = [('h', 3600), ('m', 60), ('s', 1)]
            .into_iter()
            .find_map(|(letter, unit)| Some((part.strip_suffix(letter)?, unit)))?;
        seconds = seconds.checked_add(number.parse::<u32>().ok()?.checked_mul(unit)?)?;
    }
    Some(seconds)
}

fn list(addresses: &[&str]) -> String {
    list_some(addresses.iter().map(|address| inert(address)), SHOWN)
}

#[cfg(test)]
mod tests;
