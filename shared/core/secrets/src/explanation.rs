//! Explains why a value is redacted, and how to avoid that. An explanation names places and never values.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use plangate_plan::address::block_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::addresses::DisplayedAddresses;
use crate::change::DiffNode;
use crate::policy::{RedactionPolicy, is_withheld};
use crate::search::{SecretOrigin, SecretSearch};
use crate::set::SecretCause;
use crate::sources::marks::MarkVisitor;

/// A longer source is left out, so that a run's record stays small.
const MAX_SOURCE_BYTES: usize = 200;

/// A changed value that is redacted, and the reason.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct RedactionNote {
    /// The redacted attribute or output, such as `aws_db_instance.main (password)`.
    pub place: String,
    /// Why the value is redacted.
    pub reason: RedactionReason,
}

/// The reason why a value is redacted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct RedactionReason {
    /// Why plangate treats the value, or a part of it, as a secret.
    pub cause: SecretCause,
    /// Where the secret comes from, if the value contains an unmarked copy of it. The string is empty if that location
    /// cannot be shown.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub source: Option<String>,
}

impl RedactionReason {
    /// Completes a sentence that begins with the redacted attribute.
    pub fn describe(&self) -> String {
        let source = inert(self.source.as_deref().filter(|source| !source.is_empty()).unwrap_or("another value"));
        match (self.cause, self.source.is_some()) {
            (SecretCause::Withheld, false) => "is redacted by the policy's `withhold`".to_owned(),
            // The runner passes on what it finds without a place.
            (SecretCause::Withheld, true) if self.source.as_deref() == Some("") => {
                "contains a secret, a field of a secret, or a value computed from a secret".to_owned()
            }
            (SecretCause::Withheld, true) => {
                format!("contains {source}, which is a workspace secret or is redacted by the policy's `withhold`")
            }
            (SecretCause::Marked, false) => "is marked as sensitive".to_owned(),
            (SecretCause::Marked, true) => format!("contains {source}, which is marked as sensitive"),
            (SecretCause::Contained, _) => format!("contains a part of {source}, which is marked as sensitive"),
            (SecretCause::Former, _) => "contains a value that was a secret before this change".to_owned(),
            (SecretCause::Random, _) => {
                format!("is redacted because it contains a value of {source}, which also generates a secret")
            }
            (SecretCause::Computed, _) => format!("contains a value that {source} may compute from a secret"),
            (SecretCause::Undecodable, _) => "is too large or too deeply encoded to be checked for secrets".to_owned(),
            (SecretCause::Unrecorded, _) => "loses a line that may have held a secret".to_owned(),
            (SecretCause::RemoteOutput, _) => {
                format!("contains {source}, which may be sensitive: `terraform_remote_state` drops that mark")
            }
            (_, false) => "has the format or the name of a credential".to_owned(),
            (_, true) => format!("contains {source}, which has the format or the name of a credential"),
        }
    }

    /// Says how to make the value readable.
    pub const fn advice(&self) -> &'static str {
        match (self.cause, self.source.is_some()) {
            (SecretCause::Withheld, false) => "To make the value readable, change the policy's `withhold`.",
            (SecretCause::Marked, false) => {
                "OpenTofu and Terraform mark a whole string or set as sensitive if any part of it is. To keep the rest \
                 readable, pass the secret by its ARN or path."
            }
            (SecretCause::Marked | SecretCause::Contained | SecretCause::Former, _) => {
                "Pass the secret by its ARN or path. If the value is not a secret, list it in the policy's `public_values`."
            }
            (SecretCause::Random, _) => {
                "To make the value readable, generate the secret with a separate `random_*` resource."
            }
            (SecretCause::Undecodable, _) => {
                "Such a value is redacted. To keep the rest readable, put large content into a file."
            }
            (SecretCause::Unrecorded, _) => {
                "Such lines are shown once plangate has applied the workspace and recorded its secrets."
            }
            (SecretCause::RemoteOutput, _) => {
                "If the value is not a secret, list it in the policy's `public_values`. A run also shows it if the workspace \
                 has that state under `reads`, or if the plan role can read it in S3."
            }
            _ => {
                "To make the value readable, keep the secret in Secrets Manager or Parameter Store, and use its ARN or path in the configuration."
            }
        }
    }
}

/// Explains the redacted values of one plan.
pub struct Explainer<'e> {
    pub plan: &'e PlanDocument<'e>,
    pub policy: &'e RedactionPolicy,
    /// The search for the secrets of the plan.
    pub search: &'e SecretSearch,
    /// The addresses as the projection displays them.
    pub addresses: &'e DisplayedAddresses,
}

impl Explainer<'_> {
    /// Explains the attribute `path` of the resource with this displayed `address`, or without one the output `path`.
    pub fn explain(&self, address: Option<&str>, path: &str) -> Option<RedactionReason> {
        let own = |cause| Some(RedactionReason { cause, source: None });
        let Some(address) = address else {
            let output = self.plan.planned().outputs.iter().find(|output| output.name == path)?;
            let values = [output.before.as_ref(), output.after.as_ref()];
            return if output.is_masked() {
                own(SecretCause::Marked)
            } else {
                self.explain_copy("output", path, values)
            };
        };

        let rows =
            self.plan.planned().rows.iter().filter(|row| !row.is_unchanged()).chain(&self.plan.additions().drift);
        rows.filter(|row| self.addresses.displayed(&row.address) == address).find_map(|row| {
            let change = row.change();
            match DiffNode::from_change(&change).descendant(path)? {
                _ if is_withheld(&self.policy.paths_for(&row.kind), path) => own(SecretCause::Withheld),
                node if node.has_marks() => own(SecretCause::Marked),
                node => self.explain_copy(address, path, [node.before, node.after]),
            }
        })
    }

    fn explain_copy(&self, address: &str, path: &str, values: [Option<&Value<'_>>; 2]) -> Option<RedactionReason> {
        let SecretOrigin { cause, location, secret } = self.find_origin(values)?;

        // For most marked values, only the resource is known so far.
        let mut attribute = None;
        let mut visitor = MarkVisitor::new(self.policy, |owner, path, value, _| {
            if owner.address == location && !path.is_empty() && value.scalars().any(|text| text.contains(&secret.text))
            {
                attribute.get_or_insert_with(|| format!("{location}.{path}"));
            }
        });
        visitor.only_address = Some(location);
        visitor.visit_plan(self.plan);
        let location = attribute.as_ref().unwrap_or(location);

        // A key in the location can be a secret itself.
        let mut sources = [location.clone(), block_of_address(location)].into_iter();
        let has_secret = |source: &str| {
            self.search.is_in(source) || DisplayedAddresses::new([source].into_iter(), self.search).has_hidden()
        };
        let source = sources.find(|source| source.len() <= MAX_SOURCE_BYTES && !has_secret(source));
        let source = (*location != format!("{address}.{path}")).then(|| source.unwrap_or_default());
        Some(RedactionReason { cause: *cause, source })
    }

    /// Finds the secret in `values` that has the plainest cause, and prefers one with a known location.
    fn find_origin(&self, values: [Option<&Value<'_>>; 2]) -> Option<&SecretOrigin> {
        let texts = values.into_iter().flatten().flat_map(Value::scalars);
        let literal = texts
            .flat_map(|text| self.search.index.long.find_iter(text.as_bytes()).flatten().filter_map(|at| text.get(at)));
        let literal = BTreeSet::from_iter(literal);
        let copied = self.search.origins.iter().filter(|origin| literal.contains(origin.secret.text.as_str()));
        if let found @ Some(_) =
            copied.min_by_key(|SecretOrigin { cause, location, .. }| (location.is_empty(), cause, location))
        {
            return found;
        }

        // An encoded copy is found by bisection, because each search is expensive to build.
        let has_copy = |origins: &[&SecretOrigin]| {
            let search = SecretSearch::from_texts(&Vec::from_iter(origins.iter().map(|origin| origin.secret.clone())));
            values.iter().flatten().any(|value| search.is_in_value(value))
        };
        let mut origins = Vec::from_iter(BTreeSet::from_iter(self.search.origins.iter()));
        while origins.len() > 1 {
            let rest = origins.split_off(origins.len() / 2);
            if !has_copy(&origins) {
                origins = rest;
            }
        }
        origins.pop().filter(|origin| has_copy(&[origin]))
    }
}
