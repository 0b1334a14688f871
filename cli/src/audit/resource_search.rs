//! Finds the changes of a resource in the projections of runs.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::pattern::Pattern;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::{RedactedPlanView, ResourceChange, Shown};

/// The attributes by which people know an object.
const IDENTIFYING: [&str; 5] = ["arn", "bucket", "id", "identifier", "name"];

/// A search through projections, oldest first.
///
/// A plan lacks the id of an object that it creates. So a creation is also found when the next change at its address has the id.
pub(super) struct ResourceSearch<'a> {
    wanted: &'a Pattern,
    /// The objects that were created and not changed since, each with the number of its run and its entry.
    created: BTreeMap<(WorkspaceId, String), (usize, String)>,
    /// The entries by the numbers of their runs: `aws_instance.web (update)`.
    pub(super) found: BTreeMap<usize, Vec<String>>,
}

impl<'a> ResourceSearch<'a> {
    pub(super) const fn new(wanted: &'a Pattern) -> Self {
        Self { wanted, created: BTreeMap::new(), found: BTreeMap::new() }
    }

    /// Searches the projection of the run with this number. `was_applied` includes an apply that failed.
    pub(super) fn add(&mut self, run: usize, workspace: &WorkspaceId, was_applied: bool, view: &RedactedPlanView<'_>) {
        for change in view.resources.iter().filter(|change| !change.actions.only_reads()) {
            let previous = change.details.previous_address.as_deref();
            let identifying = || change.attributes.iter().filter(|one| IDENTIFYING.contains(&one.path.as_str()));
            let was_it = identifying().any(|attribute| self.is_value(attribute.before.as_ref()));
            let by_address = self.is_address(&change.address) || previous.is_some_and(|from| self.is_address(from));
            let by_value = was_it
                || identifying().any(|attribute| self.is_value(attribute.after.as_ref()))
                || self.is_value(change.details.import.as_ref());
            if by_address || by_value {
                self.found.entry(run).or_default().push(entry(change));
            }
            // A leftover object shares its address with the one in use.
            if change.details.deposed.is_some() {
                continue;
            }
            let place = (workspace.clone(), previous.unwrap_or(&change.address).to_owned());
            if (was_it || was_applied)
                && let Some((creator, creation)) = self.created.remove(&place)
                && was_it
                && change.details.import.is_none()
            {
                self.found.entry(creator).or_default().push(creation);
            }
            let creates = change.actions == Actions::Create || change.actions.replaces();
            if was_applied && creates && !by_address && !by_value {
                self.created.insert((workspace.clone(), change.address.to_string()), (run, entry(change)));
            }
        }
    }

    /// Whether the address is wanted, or that of its block or of a module around it.
    fn is_address(&self, address: &str) -> bool {
        let beginnings = address.match_indices(['.', '[']).filter_map(|(end, _)| address.get(..end));
        beginnings.chain([address]).any(|part| self.wanted.matches(part))
    }

    fn is_value(&self, shown: Option<&Shown<Value<'_>>>) -> bool {
        matches!(shown, Some(Shown::Known(Value::String(text))) if self.wanted.matches(text))
    }
}

fn entry(change: &ResourceChange<'_, Value<'_>>) -> String {
    let mut what: Vec<String> =
        change.actions.names().into_iter().filter(|name| *name != "no-op").map(Into::into).collect();
    what.extend(change.details.import.as_ref().map(|_| "import".to_owned()));
    what.extend(change.details.previous_address.as_ref().map(|from| format!("move from {from}")));
    format!("{} ({})", change.address, what.join(", "))
}
