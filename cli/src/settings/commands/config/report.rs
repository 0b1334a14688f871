//! What a folder changes in the gate, for people and for programs.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{
    ChangedDocumentView, ConfigurationAnswer, DocumentAction, DocumentProgress, DocumentResult, ErrorCode,
};
use plangate_base::digest::Digest;
use plangate_base::ids::ChangeId;
use plangate_terminal::style::{Paint, Tone};
use serde::Serialize;

use crate::exit::Exit;
use crate::format::{count, inert};
use crate::settings::changed_document_view::{changed_document, effects, name};
use crate::settings::config_folder::{ConfigFolder, Problem};

/// How many problems with the same reason are shown to people.
const SHOWN_PROBLEMS: usize = 20;

/// The actions in the order of the summary, with their words.
const ACTIONS: [(DocumentAction, &str, &str); 4] = [
    (DocumentAction::Create, "to create", "created"),
    (DocumentAction::Update, "to change", "changed"),
    (DocumentAction::Delete, "to delete", "deleted"),
    (DocumentAction::TakeOver, "to take over", "taken over"),
];

/// The result of `config plan` and `config apply`.
#[derive(Debug, Default, Serialize)]
pub(super) struct Report {
    source: String,
    results: Vec<DocumentResult>,
    /// The number of documents that were already as the folder has them.
    unchanged: u64,
    problems: Vec<Problem>,
    /// What the control plane warns of, besides the warnings about documents.
    warnings: Vec<String>,
    /// Whether nothing remains to be written.
    complete: bool,
    /// The digest of the changes that are not written.
    #[serde(skip)]
    digest: Option<Digest>,
}

impl Report {
    /// A folder with problems in its files. Nothing was sent.
    pub(super) fn of_files(problems: Vec<Problem>) -> Self {
        Self { problems, ..Self::default() }
    }

    /// The answer to a request.
    pub(super) fn new(source: &str, folder: &ConfigFolder, answer: ConfigurationAnswer) -> Self {
        let ConfigurationAnswer { results, unchanged, problems, warnings, digest, complete } = answer;
        let mut problems: Vec<Problem> = problems.into_iter().map(|problem| folder.located(problem)).collect();
        problems.sort();
        Self { source: source.to_owned(), results, unchanged, problems, warnings, complete, digest }
    }

    /// Adds the answer to a further request. Documents that it does not have were written before, unless they have a problem now.
    pub(super) fn add(&mut self, further: Self) {
        // Later answers also count what was written.
        let unchanged = if self.results.is_empty() { further.unchanged } else { self.unchanged };
        let mut results = std::mem::take(&mut self.results);
        let places: BTreeMap<_, _> =
            (0..).zip(&results).map(|(place, result)| ((result.kind, result.id.clone()), place)).collect();
        for known in &mut results {
            let has_problem =
                |problem: &Problem| problem.kind == Some(known.kind) && problem.id.as_ref() == Some(&known.id);
            let is_left = further.problems.iter().any(has_problem);
            known.progress = if is_left { DocumentProgress::Planned } else { DocumentProgress::Written };
        }
        for result in further.results {
            let place: Option<&usize> = places.get(&(result.kind, result.id.clone()));
            match place.and_then(|place| results.get_mut(*place)) {
                // Only a plan has the former document.
                Some(known) => *known = DocumentResult { before: result.before.or(known.before.take()), ..result },
                None => results.push(result),
            }
        }
        *self = Self { results, unchanged, ..further };
    }

    /// Whether this report contains all changes of `other`, whatever their progress.
    pub(super) fn has_all_of(&self, other: &Self) -> bool {
        let known: BTreeMap<_, _> = self.results.iter().map(|result| ((result.kind, &result.id), result)).collect();
        other.results.iter().all(|result| {
            known.get(&(result.kind, &result.id)).is_some_and(|known| {
                let progress = result.progress.clone();
                DocumentResult { progress, ..(*known).clone() } == *result
            })
        })
    }

    /// The digest of the changes that are not written.
    pub(super) const fn digest(&self) -> Option<Digest> {
        self.digest
    }

    /// Whether no further request is needed or possible.
    pub(super) fn is_over(&self) -> bool {
        self.complete || !self.problems.is_empty()
    }

    pub(super) fn has_changes(&self) -> bool {
        !self.results.is_empty()
    }

    pub(super) fn has_problems(&self) -> bool {
        !self.problems.is_empty()
    }

    /// The number of documents that are written or wait.
    pub(super) fn done(&self) -> usize {
        self.results.iter().filter(|result| result.progress != DocumentProgress::Planned).count()
    }

    /// How many documents are written.
    pub(super) fn progress(&self) -> String {
        format!("{} of {} are written", self.done(), count(self.results.len() as u64, "document"))
    }

    /// How to continue an apply that does not end, or ends with problems.
    pub(super) fn next_step(&self) -> String {
        let progress = if self.has_changes() {
            self.progress()
        } else {
            "some of the directory's documents may already be saved".to_owned()
        };
        format!("{progress}; run the same command again")
    }

    pub(super) fn exit(&self) -> Exit {
        if !self.problems.is_empty() {
            Exit::Refused
        } else if self.changes_that_wait().is_empty() {
            Exit::Success
        } else {
            Exit::Waiting
        }
    }

    /// The changed documents, what they make possible, and the problems.
    pub(super) fn details(&self, folder: &ConfigFolder, paint: Paint) -> String {
        let mut text = String::new();
        for result in &self.results {
            text += &document(result, folder, paint);
        }
        text += &effects(self.results.iter().flat_map(|result| &result.effects), paint);
        let of_documents = self.results.iter().flat_map(|result| {
            let place = folder.place(result.kind, &result.id).unwrap_or_else(|| name(result.kind, &result.id, None));
            result.warnings.iter().map(move |warning| format!("{place}: {}", inert(warning)))
        });
        let warnings: Vec<String> = of_documents.chain(self.warnings.iter().map(|warning| inert(warning))).collect();
        if !warnings.is_empty() {
            text.push('\n');
            let word = paint.tone(Tone::Wait, "warning:");
            text.extend(warnings.iter().map(|warning| format!("{word} {warning}\n")));
        }
        text + &self.problems(paint)
    }

    /// What has to be corrected.
    pub(super) fn problems(&self, paint: Paint) -> String {
        if self.problems.is_empty() {
            return String::new();
        }
        let mut text = format!("\n{}\n", paint.tone(Tone::Bad, "Problems:"));
        let mut of_reason: BTreeMap<&str, usize> = BTreeMap::new();
        for problem in &self.problems {
            let number = of_reason.entry(&problem.reason).or_default();
            *number += 1;
            if *number <= SHOWN_PROBLEMS {
                text += &format!("  {}: {}\n", problem.place(), inert(&problem.message));
            }
        }
        for (reason, number) in &of_reason {
            if *number > SHOWN_PROBLEMS {
                let more = number - SHOWN_PROBLEMS;
                text += &format!("  {more} more `{}` problems are not shown. Use --json to list all.\n", inert(reason));
            }
        }
        if of_reason.contains_key(ErrorCode::OwnedElsewhere.code()) {
            text +=
                "  To manage these documents from this directory instead of their current source, add --take-over\n";
        }
        text
    }

    /// The numbers of documents, and the next commands.
    pub(super) fn summary(&self, stage: Stage) -> String {
        let applied = stage == Stage::Applied;
        if !self.problems.is_empty() {
            let written = if self.done() == 0 { "nothing is written".to_owned() } else { self.next_step() };
            return format!("{}; {written}\n", count(self.problems.len() as u64, "problem"));
        }
        let waits =
            |result: &&DocumentResult| result.waits || matches!(result.progress, DocumentProgress::Waiting { .. });
        let waiting = self.results.iter().filter(waits).count() as u64;
        let mut parts: Vec<String> = Vec::new();
        for (action, planned, written) in ACTIONS {
            let concerned = self.results.iter().filter(|result| result.action == action);
            let number = concerned.filter(|result| !applied || !waits(result)).count();
            if number > 0 {
                parts.push(format!("{number} {}", if applied { written } else { planned }));
            }
        }
        parts.push(format!("{} unchanged", self.unchanged));
        let mut text = format!("{}\n", parts.join(", "));
        if waiting > 0 {
            let verb = if waiting == 1 { "waits" } else { "wait" };
            let verb = if applied { verb } else { "will wait" };
            text += &format!("{} {verb} for a second administrator\n", count(waiting, "document"));
        }
        for change in self.changes_that_wait() {
            text += &format!("  plangate config accept {change}\n");
        }
        text
    }

    fn changes_that_wait(&self) -> BTreeSet<&ChangeId> {
        let changes = self.results.iter().filter_map(|result| match &result.progress {
            DocumentProgress::Waiting { change } => Some(change),
            _ => None,
        });
        changes.collect()
    }
}

/// Whether a report is that of a plan or of an apply.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Planned,
    Applied,
}

/// A document that changes, with its place in the folder.
fn document(result: &DocumentResult, folder: &ConfigFolder, paint: Paint) -> String {
    let DocumentResult { kind, id, action, waits, before, .. } = result.clone();
    let place = folder.place(kind, &id).map(|place| paint.tone(Tone::Dim, &format!("  {place}")));
    let waits = if waits { paint.tone(Tone::Wait, "  needs a second administrator") } else { String::new() };
    let after = folder.document(kind, &id);
    let remark = format!("{}{waits}", place.unwrap_or_default());
    changed_document(&ChangedDocumentView { kind, id, action, before, after }, &remark, paint)
}
