//! The warning about policies, network rules and container definitions that are unknown until apply.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use plangate_policy_checks::unknown_values::{DefinitionKind, UnknownValues, UnreviewableValue};
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use crate::fact::{Fact, FactKind, Weight};
use crate::places::{attribute_place, list_places};
use crate::warning::Warning;

/// What cannot be reviewed, and how to get a plan in which it can. Both texts are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnreviewableWarning {
    /// `1 policy cannot be reviewed, because it is unknown until apply: a.b (policy)`
    pub headline: Warning,
    /// The way out.
    pub remedy: String,
}

impl UnreviewableWarning {
    /// Returns `None` if nothing in the plan is unreviewable.
    pub fn from_plan(plan: &RedactedPlanView<'_>) -> Option<Self> {
        Self::new(&UnknownValues::from_plan(plan).unreviewable)
    }

    /// Returns `None` if `values` is empty.
    pub fn new(values: &[UnreviewableValue]) -> Option<Self> {
        let (subject, dependency) = match definitions(values).len() {
            0 => return None,
            1 => ("it is", "it depends"),
            _ => ("they are", "they depend"),
        };
        let places =
            list_places(values.iter().map(|value| attribute_place(&value.location.address, &value.location.path)));
        let headline = Warning::new(format!("{}, because {subject} unknown until apply", summary(values)?), places);

        // Targeting one of these would apply an unreviewable value.
        let affected: BTreeSet<&String> = values.iter().map(|value| &value.location.address).collect();
        let dependencies = values.iter().flat_map(|value| &value.dependencies);
        let dependencies: BTreeSet<&String> = dependencies.filter(|address| !affected.contains(address)).collect();
        let examples = if dependencies.is_empty() {
            String::new()
        } else {
            format!(" (such as {})", list_places(dependencies.into_iter().map(|address| inert(address))))
        };

        let mut remedy =
            format!("First apply what {dependency} on{examples} in a partial plan with --target, then plan again");
        if values.iter().any(|value| value.needs_configuration) {
            remedy.push_str(". With --configuration DIRECTORY, plangate may be able to render more of this plan");
        }
        Some(Self { headline, remedy })
    }

    /// The headline and the remedy, as lines of a first screen.
    pub fn to_facts(&self) -> [Fact; 2] {
        let remedy = Fact::new("to review", &self.remedy, Weight::Plain).with_kind(FactKind::Unreviewable);
        [self.headline.to_fact("unknown", Weight::Notice), remedy]
    }

    /// The warning as one paragraph.
    pub fn to_note(&self) -> String {
        format!("Warning: {}. {}.", self.headline, self.remedy)
    }
}

/// `2 policies and 1 network rule cannot be reviewed`, unless `values` is empty.
fn summary(values: &[UnreviewableValue]) -> Option<String> {
    let definitions = definitions(values);
    let nouns = [
        (DefinitionKind::Policy, "policy", "policies"),
        (DefinitionKind::NetworkRule, "network rule", "network rules"),
        (DefinitionKind::ContainerDefinition, "container definition", "container definitions"),
    ];
    let counts = nouns.into_iter().filter_map(|(kind, singular, plural)| {
        let count = definitions.iter().filter(|definition| definition.kind == kind).count();
        (count > 0).then(|| format!("{count} {}", if count == 1 { singular } else { plural }))
    });

    let mut counts = Vec::from_iter(counts);
    let last = counts.pop()?;
    let others = if counts.is_empty() { String::new() } else { format!("{} and ", counts.join(", ")) };
    Some(format!("{others}{last} cannot be reviewed"))
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Definition<'a> {
    kind: DefinitionKind,
    address: &'a str,
    block: &'a str,
}

/// Several unknown fields of one block count as one definition.
fn definitions(values: &[UnreviewableValue]) -> BTreeSet<Definition<'_>> {
    let blocks = values.iter().map(|UnreviewableValue { kind, location, .. }| {
        let block = location.path.rsplit_once('.').map_or("", |(block, _)| block);
        Definition { kind: *kind, address: location.address.as_str(), block }
    });
    blocks.collect()
}
