//! Finds changes of resources that plangate itself depends on: those of its installation, and the roles, state and keys of
//! the workspaces (`R35`).

use std::sync::Arc;

use plangate_base::arn;
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::pattern::Pattern;
use plangate_findings::{Finding, FindingCode};
use plangate_plan::document::PlanDocument;
use plangate_plan::restrictions::matches_address;
use plangate_plan::value::Value;
use plangate_policy::Policy;

use crate::prices::Prices;
use crate::references::EarlierChanges;

/// What the guardrails need to know about a run in addition to its plan document and its policy. It comes from the
/// records and the settings of the control plane, never from the proposer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct GuardContext {
    /// Whether the workspace manages the infrastructure, the rules or the policy of plangate (`R35`).
    pub manages_gate: bool,
    /// Names and ARNs of the workspace's own roles, state bucket and keys. A change of a resource that contains one of
    /// them is a finding.
    pub workspace_resources: Vec<String>,
    /// The ARN of the workspace's plan role.
    pub plan_role: Option<String>,
    /// The account in which the plan acts, to grade access.
    pub account: Option<String>,
    /// The account of the workspace's own roles.
    pub workspace_account: Option<String>,
    /// Whether the plan is that of a run, which the runner has made.
    pub is_run: bool,
    /// The installation that the run belongs to. `None` outside the control plane.
    pub installation: Option<Installation>,
    /// The result of [`findings`](crate::providers::findings), which needs the last applied run.
    pub provider_findings: Vec<Finding>,
    /// The findings that follow from what the workspace runs at present.
    pub history_findings: Vec<Finding>,
    /// The digest of the providers' `exec` blocks in the last applied run.
    pub applied_exec_blocks: Option<Digest>,
    /// What other workspaces apply first as a part of the same change.
    pub earlier: EarlierChanges,
    /// The price file, if there is one.
    pub prices: Option<Arc<Prices>>,
}

/// How the guardrails recognize the resources of a plangate installation.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Installation {
    name: String,
    resources: Vec<OwnResource>,
}

/// A resource whose name does not contain the name of the installation, such as a key.
#[derive(Debug, Clone, PartialEq, Eq)]
struct OwnResource {
    /// The service in the ARN, such as `kms`. The names of the service's resource types contain it.
    service: String,
    /// The last part of the ARN.
    name: String,
}

/// The path of the roles, policies and parameters of all installations.
const COMMON_PATH: &str = "plangate";

/// Fields that describe a resource. Their texts may contain the name of the installation without naming a resource of it.
const DESCRIPTIONS: [&str; 6] = ["annotations", "comment", "description", "labels", "tags", "tags_all"];

impl Installation {
    /// The installation `name`, with the ARNs of its resources that have other names.
    pub fn new(name: &str, arns: &[&str]) -> Self {
        let resource = |arn: &&str| {
            let service = arn::service(arn)?.to_owned();
            let name = arn.rsplit(['/', ':']).next()?.to_owned();
            (!service.is_empty() && !name.is_empty()).then_some(OwnResource { service, name })
        };
        Self { name: name.to_owned(), resources: arns.iter().filter_map(resource).collect() }
    }

    /// Whether `text`, in a resource of the type `kind`, names a resource of the installation or of a workspace. The type
    /// and the attribute of the name do not matter, because providers have different ones.
    fn is_named_in(&self, kind: &str, text: &str) -> bool {
        let own = |resource: &OwnResource| kind.contains(&resource.service) && has_word(text, &resource.name);
        self.resources.iter().any(own)
            || text == self.name
            || text.split(is_separator).any(|part| self.is_reference(part))
    }

    /// Whether a name, a path, a URL or an ARN refers to the installation or to a workspace.
    fn is_reference(&self, text: &str) -> bool {
        let is_path = ["/", "*", "arn:", "role/"].iter().any(|start| text.starts_with(start));
        text.split(['/', ':']).any(|part| {
            let own = part.strip_prefix(self.name.as_str()).is_some_and(|rest| rest.starts_with(['-', '_', '*']));
            own || is_path && (part == self.name || part == COMMON_PATH) || has_workspace_id(part)
        })
    }
}

/// Whether the character cannot be part of a name, a path, a URL or an ARN. It separates them in texts such as policies.
fn is_separator(character: char) -> bool {
    character.is_whitespace()
        || matches!(character, '"' | '\'' | '`' | ',' | ';' | '=' | '(' | ')' | '[' | ']' | '{' | '}')
}

fn has_workspace_id(text: &str) -> bool {
    const LENGTH: usize = 19;
    let is_id =
        |(start, _): (usize, &str)| text.get(start..start + LENGTH).is_some_and(|id| id.parse::<WorkspaceId>().is_ok());
    text.match_indices("ws-").any(is_id)
}

/// Whether `text` contains `word`, and not as a part of a longer word.
fn has_word(text: &str, word: &str) -> bool {
    let continues = |character: Option<char>| character.is_some_and(|c| c.is_alphanumeric() || c == '-' || c == '_');
    text.match_indices(word).any(|(start, _)| {
        let (before, rest) = text.split_at(start);
        !continues(before.chars().next_back()) && !continues(rest.chars().nth(word.chars().count()))
    })
}

/// Adds a finding for each changed resource that contains a protected name.
pub(super) fn check(document: &PlanDocument<'_>, policy: &Policy, context: &GuardContext, findings: &mut Vec<Finding>) {
    let resources = context.workspace_resources.iter();
    let exact: Vec<&str> = resources.flat_map(|name| [Some(name.as_str()), name_in_arn(name)]).flatten().collect();
    let protected = ProtectedNames { patterns: &policy.gate_resources, exact: &exact };
    if protected.patterns.is_empty() && protected.exact.is_empty() && context.installation.is_none() {
        return;
    }
    for row in &document.planned().rows {
        if row.is_unchanged() {
            continue;
        }
        let previous = row.details.as_ref().and_then(|details| details.previous.as_deref());
        if protected.in_address(&row.address) || previous.is_some_and(|old| protected.in_address(old)) {
            findings.push(Finding::about(FindingCode::TouchesGate, row.object()));
        }
        let change = row.change();
        let named = |value: &Value<'_>| {
            let own = context.installation.as_ref();
            own.is_some_and(|own| has_text(value, &DESCRIPTIONS, &|text| own.is_named_in(&row.kind, text)))
        };
        for (name, value) in [&change.before, &change.after].into_iter().flatten().flat_map(Value::fields) {
            let is_description = DESCRIPTIONS.contains(&name.as_ref());
            if protected.in_text(name)
                || has_text(value, &[], &|text| protected.in_text(text))
                || !is_description && named(value)
            {
                findings.push(Finding::about(FindingCode::TouchesGate, row.object()).attribute(name));
            }
        }
    }
}

/// Whether a text in `value` meets the condition. Fields with the names in `left_out` do not count.
fn has_text(value: &Value<'_>, left_out: &[&str], condition: &dyn Fn(&str) -> bool) -> bool {
    let counts = |name: &str| !left_out.contains(&name);
    value.text().is_some_and(condition)
        || value.elements().iter().any(|item| has_text(item, left_out, condition))
        || value
            .fields()
            .iter()
            .any(|(name, field)| counts(name) && (condition(name) || has_text(field, left_out, condition)))
}

/// The name at the end of an ARN. Many attributes contain only this part.
fn name_in_arn(name: &str) -> Option<&str> {
    let arn = name.strip_prefix("arn:")?;
    arn.rsplit(['/', ':']).next().filter(|part| part.len() > 3)
}

/// The names that identify resources of the workspace, and those that its policy lists.
struct ProtectedNames<'n> {
    /// From the policy.
    patterns: &'n [Pattern],
    /// From the context. They match anywhere in a text.
    exact: &'n [&'n str],
}

impl ProtectedNames<'_> {
    fn in_address(&self, address: &str) -> bool {
        self.in_text(address) || self.patterns.iter().any(|pattern| matches_address(pattern, address))
    }

    fn in_text(&self, text: &str) -> bool {
        self.exact.iter().any(|name| text.contains(name)) || self.patterns.iter().any(|pattern| pattern.matches(text))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: &str = "0f0f0f0f-0000-4000-8000-000000000001";

    fn installation(name: &str) -> Installation {
        let key = format!("arn:aws:kms:eu-central-1:111122223333:key/{KEY}");
        Installation::new(name, &[&key, "arn:aws:ecr:eu-central-1:111122223333:repository/tools/runner", ""])
    }

    #[test]
    fn resources_of_an_installation_are_recognized_by_every_form_of_their_names() {
        let gate = installation("acme");
        for (kind, text) in [
            ("aws_lambda_function", "acme-authorize"),
            ("aws_lambda_alias", "arn:aws:lambda:eu-central-1:111122223333:function:acme-authorize:3"),
            ("aws_dynamodb_table", "acme"),
            ("aws_dynamodb_table", "arn:aws:dynamodb:eu-central-1:111122223333:table/acme"),
            ("aws_s3_bucket", "acme-exchange-111122223333-eu-central-1"),
            ("aws_s3_bucket", "acme-code-111122223333-eu-central-1.s3.amazonaws.com"),
            ("aws_sqs_queue_policy", "https://sqs.eu-central-1.amazonaws.com/111122223333/acme-archive-failures"),
            ("aws_cloudwatch_log_group", "/acme/functions"),
            ("aws_glue_catalog_database", "acme_audit"),
            ("aws_cloudwatch_metric_alarm", "acme-audit-tampering"),
            ("aws_sfn_state_machine", "arn:aws:states:eu-central-1:111122223333:stateMachine:acme-applicable"),
            ("aws_iam_role", "/plangate/control/"),
            ("aws_iam_role_policy_attachment", "arn:aws:iam::111122223333:role/plangate/acme/apply/x"),
            ("aws_iam_role_policy_attachment", "ws-0123456789abcdef-apply"),
            ("aws_s3_bucket", "plangate-ws-0123456789abcdef-111122223333"),
            ("aws_ssm_parameter", "/plangate/ws-0123456789abcdef/password"),
            ("aws_iam_policy", r#"{"Resource":["arn:aws:s3:::other","arn:aws:lambda:*:*:function:acme-*"]}"#),
            ("aws_iam_policy", r#"{"Resource":"arn:aws:iam::*:role/plangate/*"}"#),
            ("aws_kms_key", KEY),
            ("aws_kms_alias", &format!("arn:aws:kms:eu-central-1:111122223333:key/{KEY}")),
            ("aws_ecr_lifecycle_policy", "tools/runner"),
        ] {
            assert!(gate.is_named_in(kind, text), "{kind} {text}");
        }
    }

    #[test]
    fn other_resources_are_not_taken_for_those_of_the_installation() {
        let gate = installation("acme");
        for (kind, text) in [
            ("aws_lambda_function", "acmeshop-authorize"),
            ("aws_lambda_function", "my-acme-function"),
            ("aws_instance", "installed by acme for the shop"),
            ("aws_lambda_function", "https://acme.example.com/hook"),
            ("aws_lambda_function", "releases/acme/shop.zip"),
            ("aws_s3_bucket", "ws-payments"),
            // Encrypted with a key that an administrator chose for plangate too.
            ("aws_s3_bucket", &format!("arn:aws:kms:eu-central-1:111122223333:key/{KEY}")),
            ("aws_kms_key", "0f0f0f0f-0000-4000-8000-0000000000011"),
            ("aws_codebuild_project", "runner"),
        ] {
            assert!(!gate.is_named_in(kind, text), "{kind} {text}");
        }
    }
}
