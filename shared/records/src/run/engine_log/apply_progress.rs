//! What an apply that failed has done, from its log and from the projection of its plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_plan::projection::ProjectionView;

/// The maximum number of addresses in one line.
const SHOWN: usize = 10;

/// How far the apply has come with a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// It was begun, or an error names it.
    Unfinished,
    Destroyed,
    Done,
}

/// What the engine reports after an address.
const EVENTS: [(&str, Stage); 10] = [
    (": Creating...", Stage::Unfinished),
    (": Modifying...", Stage::Unfinished),
    (": Destroying...", Stage::Unfinished),
    (": Reading...", Stage::Unfinished),
    (": Importing...", Stage::Unfinished),
    (": Creation complete", Stage::Done),
    (": Modifications complete", Stage::Done),
    (": Destruction complete", Stage::Destroyed),
    (": Read complete", Stage::Done),
    (": Import complete", Stage::Done),
];

/// The resources that the log of an apply names.
#[derive(Debug, Default)]
pub struct ApplyProgress {
    stages: BTreeMap<String, Stage>,
    in_error: bool,
}

impl ApplyProgress {
    /// Reads more lines of the log.
    pub fn read(&mut self, log: &[String]) {
        for line in log.iter().flat_map(|line| line.lines()) {
            let text = line.trim_start_matches(['│', ' ']);
            if text.starts_with("Error: ") || text.starts_with("Warning: ") {
                self.in_error = text.starts_with("Error: ");
            } else if let Some(address) = text.strip_prefix("with ").and_then(|rest| rest.strip_suffix(',')) {
                // A resource can fail before the engine reports its beginning.
                self.stages.extend(self.in_error.then(|| (address.to_owned(), Stage::Unfinished)));
            } else {
                // The key of an instance and the id behind the event can both contain a colon.
                let event = EVENTS.iter().find_map(|(event, stage)| Some((line.split_once(event)?.0, *stage)));
                self.stages.extend(event.map(|(address, stage)| (address.to_owned(), stage)));
            }
        }
    }

    /// One line each for the resources that are done, that failed and that were not begun, and one for replacements that have
    /// only destroyed. `planned` are all of the plan.
    #[must_use]
    pub fn text(&self, planned: &ProjectionView<'_>) -> String {
        let (mut not_begun, mut half) = (Vec::new(), BTreeSet::new());
        for change in &planned.resources {
            let address = change.address.as_ref();
            let deposed = change.details.deposed.as_ref().map(|key| format!("{address} (deposed object {key})"));
            match (self.stages.get(deposed.as_deref().unwrap_or(address)), &change.actions) {
                // The log does not mention what changes only in the state.
                (None, Actions::NoOp | Actions::Forget | Actions::Open) => {}
                (None, _) => not_begun.push(address),
                (Some(Stage::Destroyed), Actions::DeleteThenCreate) => half.extend([address]),
                (Some(_), _) => {}
            }
        }
        let named = self.stages.keys().map(String::as_str).filter(|address| !half.contains(address));
        let (failed, done): (Vec<&str>, Vec<&str>) =
            named.partition(|address| self.stages.get(*address) == Some(&Stage::Unfinished));
        // A condition or an output fails after the change of its resource is complete.
        let failed =
            if failed.is_empty() { "no change of a resource; see the error".to_owned() } else { list(&failed) };
        let lines = [("done", list(&done)), ("failed", failed), ("not begun", list(&not_begun))];
        let mut text: String = lines.iter().map(|(label, all)| format!("{label:<10} {all}\n")).collect();
        if !half.is_empty() {
            text += &format!("destroyed and not created again: {}\n", list(&Vec::from_iter(half)));
        }
        text
    }
}

fn list(addresses: &[&str]) -> String {
    let shown = addresses.iter().take(SHOWN).map(|address| inert(address)).collect::<Vec<_>>().join(", ");
    match addresses.len() {
        0 => "nothing".to_owned(),
        count if count > SHOWN => format!("{shown} and {} more", count - SHOWN),
        _ => shown,
    }
}

#[cfg(test)]
mod tests {
    use plangate_plan::document::PlanDocument;
    use plangate_plan::projection::{Projection, Redactions};

    use super::*;

    #[test]
    fn reads_early_errors_and_half_replacements_are_told_as_they_are() {
        let rows = [
            ("data.a.read", &["read"][..]),
            ("data.a.bad", &["read"]),
            ("a.early", &["update"]),
            ("a.half", &["delete", "create"]),
            ("a.forgotten", &["forget"]),
        ];
        let rows = rows.map(|(address, actions)| {
            serde_json::json!({"address": address, "type": "a", "change": {"actions": actions, "before": {}, "after": {}}})
        });
        let document = serde_json::json!({"format_version": "1.2", "resource_changes": rows}).to_string();
        let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
        let projection = Projection::of(&document, &Redactions::nothing());
        let log = "data.a.read: Reading...\ndata.a.read: Read complete after 0s [id=x: y]\ndata.a.bad: Reading...\n\
                   a.half: Destroying... [id=1]\na.half: Destruction complete after 0s\n\
                   Warning: Old\n\n  with data.a.read,\nError: Bad\n\n  with a.early,\n";
        let mut progress = ApplyProgress::default();
        progress.read(&[log.to_owned()]);
        assert_eq!(
            progress.text(&ProjectionView::parse(projection.bytes()).unwrap()),
            "done       data.a.read\nfailed     a.early, data.a.bad\nnot begun  nothing\n\
             destroyed and not created again: a.half\n"
        );
    }

    #[test]
    fn an_interrupted_apply_is_summed_up() {
        let rows = ["a.one", "a.two[\"x: y\"]", "a.three"].map(|address| {
            serde_json::json!({"address": address, "mode": "managed", "type": "a", "name": "x", "provider_name": "p",
                               "change": {"actions": ["create"], "before": null, "after": {}, "after_unknown": {},
                                          "before_sensitive": false, "after_sensitive": {}}})
        });
        let document = serde_json::json!({"format_version": "1.2", "resource_changes": rows}).to_string();
        let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
        let projection = Projection::of(&document, &Redactions::of(&[]).unwrap());
        let mut progress = ApplyProgress::default();
        progress.read(
            &[
                "a.one: Creating...",
                "a.one: Creation complete after 0s [id=1]",
                "a.two[\"x: y\"]: Destroying... [id=2]",
                "a.two[\"x: y\"]: Destruction complete after 0s",
                "a.two[\"x: y\"]: Creating...",
                "Error: Bad",
            ]
            .map(str::to_owned),
        );
        let text = progress.text(&ProjectionView::parse(projection.bytes()).unwrap());
        assert_eq!(text, "done       a.one\nfailed     a.two[\"x: y\"]\nnot begun  a.three\n");
        progress
            .read(&["a.two[\"x: y\"]: Creation complete after 0s\nError: Resource postcondition failed".to_owned()]);
        let text = progress.text(&ProjectionView::parse(projection.bytes()).unwrap());
        assert!(text.contains("\nfailed     no change of a resource; see the error\n"), "{text}");
    }
}
