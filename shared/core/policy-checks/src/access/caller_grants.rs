//! Tells which grants to the plan role are new and come from `aws_caller_identity`. Their authors mean whoever applies, so such a run
//! fails. A grant that names the role is meant, and remains a finding.

use std::cell::OnceCell;

use plangate_base::hashing::HashMap;
use plangate_plan::actions::Actions;
use plangate_plan::address::{block_of_address, type_of_address};
use plangate_plan::document::callers::CallerRoles;
use plangate_plan::document::{CALLER_SOURCE, Input, InputGraph, InputStep, PlanDocument, Row};
use plangate_plan::value::Value;

use crate::access::diff::ResourceDiff;
use crate::access::iam::{self, IamPolicy};
use crate::access::step_budget::StepBudget;
use crate::access::table;

const SESSION: &str = ":assumed-role/";
/// The data source that turns the ARN of a session into that of its role.
const SESSION_SOURCE: &str = "aws_iam_session_context";

pub(super) struct CallerGrants<'m, 'd> {
    document: &'m PlanDocument<'d>,
    roles: CallerRoles,
    graph: OnceCell<InputGraph>,
    /// Whether only the data source names the role in the plan JSON.
    is_caller_the_only_source: OnceCell<bool>,
    /// Whether all policies that are made of a document had the role before: by its address, or without a graph by its module.
    documents_with_role: OnceCell<HashMap<String, bool>>,
}

impl<'m, 'd> CallerGrants<'m, 'd> {
    pub(super) fn of(document: &'m PlanDocument<'d>) -> Self {
        Self {
            document,
            roles: CallerRoles::from_plan(document),
            graph: OnceCell::new(),
            is_caller_the_only_source: OnceCell::new(),
            documents_with_role: OnceCell::new(),
        }
    }

    /// Whether the attribute `name`, which gives rights to a plan role, is such a grant.
    pub(super) fn is_one(&self, row: &Row<'_>, diff: ResourceDiff<'_, '_>, name: &str, budget: &StepBudget) -> bool {
        let after = diff.attribute(name).after.unwrap_or(&Value::Null);
        if !self.is_named(after) {
            return false;
        }
        let is_new =
            if row.actions == Actions::Read { self.is_document_new(row) } else { self.is_new(diff, name, budget) };
        // Nobody can know the name of a session beforehand.
        let has_session = after.texts().any(|text| self.roles.have_session_in(text));
        is_new && (has_session || self.comes_from_caller(row, name))
    }

    fn is_named(&self, value: &Value<'_>) -> bool {
        value.texts().any(|text| self.roles.are_named_in(text))
    }

    fn graph(&self) -> &InputGraph {
        self.graph.get_or_init(|| self.document.input_graph())
    }

    /// Whether the role gets more than it had. A replacement with the same grant gives it nothing.
    fn is_new(&self, diff: ResourceDiff<'_, '_>, name: &str, budget: &StepBudget) -> bool {
        let attribute = diff.attribute(name);
        let [before, after] = [attribute.before, attribute.after].map(|side| side.unwrap_or(&Value::Null));
        let policy = |side: &Value<'_>| IamPolicy::parse(&without_sessions(side.text()?)).ok();
        if let Some(new) = policy(after) {
            let callers = iam::new_callers(&policy(before).unwrap_or_default(), &new, budget);
            return callers.iter().any(|one| self.roles.are_named_in(one));
        }

        // A resource with a single principal is the grant, so its other attributes say what is granted.
        let differs = |other: &&str| {
            let attribute = diff.attribute(other);
            let is_set = attribute.after.is_some_and(|value| !value.is_empty()) && attribute.unknown.is_clear();
            *other != name && is_set && !table::is_harmless(other) && !attribute.is_unchanged()
        };
        !self.is_named(before) || (after.text().is_some() && diff.names().iter().any(differs))
    }

    /// A document that waits for the apply has no former value, but the policies that are made of it have.
    fn is_document_new(&self, document: &Row<'_>) -> bool {
        let key = if self.graph().nodes.is_empty() { module_of(document) } else { document.address.to_string() };
        self.documents_with_role.get_or_init(|| self.find_documents_with_role()).get(&key) != Some(&true)
    }

    /// For each document, whether all the policies that are made of it have named the role before.
    fn find_documents_with_role(&self) -> HashMap<String, bool> {
        let mut documents_with_role = HashMap::default();
        for row in self.document.planned().rows.iter().filter(|row| !row.actions.only_reads()) {
            for (name, _) in
                row.unknown().keys().iter().filter(|(name, mask)| name.contains("polic") && !mask.is_clear())
            {
                let mut documents = Vec::new();
                if let Some(node) = self.node(row, name) {
                    for input in self.graph().sources_of(node) {
                        if let Input::Attribute { address, .. } = input {
                            documents.push(address.clone());
                        }
                    }
                } else if self.graph().nodes.is_empty() {
                    documents.push(module_of(row));
                }

                let before = row.excerpt(|one| one == name).before;
                let is_named = before.is_some_and(|before| self.is_named(before.get(name)));
                for document in documents {
                    *documents_with_role.entry(document).or_insert(true) &= is_named;
                }
            }
        }
        documents_with_role
    }

    fn node(&self, row: &Row<'_>, name: &str) -> Option<usize> {
        self.graph().arguments.get(row.address.as_ref())?.get(name).copied()
    }

    /// Whether the role's ARN comes from the data source. The trace can find too much, so anything else that names the role wins.
    fn comes_from_caller(&self, row: &Row<'_>, name: &str) -> bool {
        let graph = self.graph();
        let stored = &self.document.sources().stored;
        // Only the runner has the files.
        if self.document.setup().is_none() && graph.nodes.is_empty() {
            return *self.is_caller_the_only_source.get_or_init(|| {
                let is_resolved =
                    stored.iter().any(|one| one.kind == SESSION_SOURCE && self.roles.are_named_in(one.values));
                is_resolved && !self.roles.are_named_in_plan(self.document)
            });
        }

        // A document that waits for the apply is traced as a source of the policies that are made of it.
        let of_document = || {
            graph.nodes.iter().find_map(|input| match input {
                Input::Attribute { address, arguments, .. } if *address == row.address => *arguments,
                _ => None,
            })
        };
        let Some(node) = (if row.actions == Actions::Read { of_document() } else { self.node(row, name) }) else {
            return false;
        };
        let reads_caller = |node: usize| graph.sources_of(node).into_iter().any(is_callers_arn);
        let names_role = |input: &Input| match input {
            Input::CallerName => true,
            Input::Attribute { address, arguments, .. } => {
                let object = stored.iter().find(|one| one.address == *address && one.kind != CALLER_SOURCE);
                let is_changed = graph.arguments.contains_key(address);
                object.is_some_and(|one| self.roles.are_named_in(one.values))
                    && !is_changed
                    && !arguments.is_some_and(reads_caller)
            }
            Input::All(_) | Input::Clock | Input::Unresolved => false,
        };
        reads_caller(node) && !graph.sources_of(node).into_iter().any(names_role)
    }
}

/// The module of a resource without instance keys, with a point at its end.
fn module_of(row: &Row<'_>) -> String {
    let block = block_of_address(&row.address);
    let module = block.rsplit_once(row.kind.as_ref()).map_or("", |(module, _)| module);
    module.trim_end_matches("data.").to_owned()
}

fn is_callers_arn(input: &Input) -> bool {
    let Input::Attribute { address, path, .. } = input else { return false };
    type_of_address(address) == Some(CALLER_SOURCE)
        && !matches!(path.first(), Some(InputStep::Key(name)) if name != "arn")
}

/// The text with one name for all sessions, because each plan has another one.
fn without_sessions(text: &str) -> String {
    let mut parts = text.split(SESSION);
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (arn, rest) = part.split_at(part.find(['"', '\\', ' ']).unwrap_or(part.len()));
        let role = arn.split('/').next().unwrap_or_default();
        result.extend([SESSION, role, "/session", rest]);
    }
    result
}
