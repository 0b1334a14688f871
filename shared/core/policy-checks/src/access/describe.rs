//! Says how a change widens access, by the rules of the access table. `sentences.rs` has the other descriptions.

use std::collections::BTreeSet;

use plangate_base::arn;
use plangate_findings::{Grade, Severity, Text, text};
use plangate_plan::actions::Actions;
use plangate_plan::network::{ListKind, Peers, Rule, is_outgoing};
use plangate_plan::value::Value;

use crate::access::evaluate::merged_policies;
use crate::access::iam::IamPolicy;
use crate::access::row_shape::permission;
use crate::access::step_budget::StepBudget;
use crate::access::table::{AccessType, AttributeRule, RowShape};
use crate::access::{iam, network, table};
use crate::description::{Description, OBJECT, any_holder, codes};
use crate::sentence::{Sentence, say};
use crate::sides::{Change, without_unseen};

/// Attributes with the ARNs of attached policies.
const ATTACHED: [&str; 4] = ["managed_policy_arn", "managed_policy_arns", "policy_arn", "policy_arns"];
/// Attributes that name with whom something is shared.
const GRANTEES: [&str; 9] = [
    "account_id",
    "allowed_principals",
    "grantee_principal",
    "group",
    "organization_arn",
    "organizational_unit_arn",
    "principal",
    "principal_arn",
    "shared_accounts",
];
/// Types that share something with one of [`GRANTEES`].
const SHARES: [&str; 7] = [
    "aws_ami_launch_permission",
    "aws_cloudwatch_event_permission",
    "aws_kms_grant",
    "aws_lambda_layer_version_permission",
    "aws_ram_principal_association",
    "aws_snapshot_create_volume_permission",
    "aws_vpc_endpoint_service_allowed_principal",
];

/// The lists of address ranges in a security group's rule.
const RANGES: [&str; 2] = ["cidr_blocks", "ipv6_cidr_blocks"];

/// Describes the finding about the attribute `path`, or about the whole resource.
pub(crate) fn describe(
    change: Change<'_>,
    path: Option<&str>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Option<Description> {
    let Change { kind, actions, before, after } = change;
    if before.is_unseen() || after.is_unseen() {
        return Some(unseen());
    }
    let entry = table::find(kind);
    let subject = Subject { kind, is_new: *actions == Actions::Create, entry, account, budget };
    let described = |before, after| match path {
        _ if entry.is_some_and(|entry| entry.shape != RowShape::Attributes) => subject.shape(before, after),
        Some(name) => subject.attribute(name, Value::get(before, name), Value::get(after, name)),
        None => subject.whole(before, after),
    };
    // As in the comparison, a grant on one object does not justify the same on another.
    let has_both_sides = !matches!(actions, Actions::Create | Actions::Delete);
    let has_new_target =
        has_both_sides && entry.is_some_and(|entry| before.differing(after).iter().any(|name| entry.is_target(name)));
    if has_new_target || (has_both_sides && actions.forgets()) {
        let mut all = described(&Value::Null, after)?;
        let mut former = described(before, &Value::Null)?;
        if has_new_target && let Some(owner) = plangate_catalog::owner(kind) {
            // The finding is named after the new target.
            for text in former.iter_mut().flat_map(|one| one.text.texts_mut()) {
                text.substitute(&OBJECT, &text!("the former {noun}", noun = owner.noun));
                text.make_singular();
            }
        }
        all.extend(former);
        return Description::joined(all);
    }
    Description::joined(described(before, after)?)
}

fn unseen() -> Description {
    Description::unseen("widen access")
}

/// The rules in the blocks of a security group, as far as they can be read, and whether there may be others.
fn readable_rules(blocks: &Value<'_>) -> (Vec<Rule>, bool) {
    let (mut rules, mut is_partial) = (Vec::new(), false);
    for block in blocks.as_list() {
        let Some(traffic) = ListKind::Group.parse_traffic(block) else {
            is_partial = true;
            continue;
        };
        let peers = Peers::parse(block);
        is_partial |= !peers.is_complete;
        rules.extend(peers.found.into_iter().map(|peer| Rule::allowing(traffic.clone(), peer)));
    }
    (rules, is_partial)
}

struct Subject<'s> {
    kind: &'s str,
    is_new: bool,
    entry: Option<AccessType>,
    account: Option<&'s str>,
    budget: &'s StepBudget,
}

impl Subject<'_> {
    /// A resource that is one rule or statement.
    fn shape(&self, before: &Value<'_>, after: &Value<'_>) -> Option<Vec<Description>> {
        let shape = self.entry?.shape;
        // An unknown group or source does not hide what the other attributes open.
        let mut deciding =
            shape.attributes().iter().filter(|name| !name.ends_with("_group_id") && **name != "source_arn");
        // Nor does one unknown range of a list hide the others.
        if deciding.any(|name| before.get(name).has_unseen() || !RANGES.contains(name) && after.get(name).has_unseen())
        {
            return Some(vec![unseen()]);
        }
        match shape {
            RowShape::GroupRule | RowShape::SingleRule => {
                // Incoming traffic is the graver reading of an unknown direction.
                self.traffic(before, after, is_outgoing(self.kind, after).unwrap_or(false))
            }
            RowShape::LambdaPermission => {
                let gains = self.permission(before, after)?;
                if !after.get("source_arn").has_unseen() {
                    return Some(gains);
                }
                let graded = Description::joined([gains, vec![unseen()]].concat())?;
                // A source only limits a permission, so without one it is at its widest.
                let widest = self.permission(&Value::Null, &without_unseen(after)).and_then(Description::joined);
                let Some(mut widest) = widest else { return Some(vec![graded]) };
                let how = if after.get("source_arn").is_redacted() { "redacted" } else { "unknown until apply" };
                widest.text.append(&say!("unseen-source", "~, for a source that is {how}", how));
                let has_unseen_part = widest.severity().is_some_and(|severity| severity.is_above(Severity::Medium));
                Some(vec![Description { has_unseen_part, ..graded.reworded(widest) }])
            }
            RowShape::AclRule | RowShape::Attributes => None,
        }
    }

    fn permission(&self, before: &Value<'_>, after: &Value<'_>) -> Option<Vec<Description>> {
        let [old, new] = [before, after].map(|side| permission(Some(side).filter(|side| !side.is_empty())).ok());
        Some(iam::gains([&old?, &new?], &OBJECT.into(), self.account, self.budget))
    }

    fn traffic(&self, before: &Value<'_>, after: &Value<'_>, is_outgoing: bool) -> Option<Vec<Description>> {
        if before.is_unseen() {
            return Some(vec![unseen()]);
        }
        let (old, _) = readable_rules(before);
        let (new, is_partial) = readable_rules(after);
        if is_partial && !after.has_unseen() {
            return None;
        }
        let mut all = network::openings(&old, &new, is_outgoing, self.budget);
        all.extend(is_partial.then(unseen));
        Some(all)
    }

    /// A resource whose creation or removal widens access.
    fn whole(&self, before: &Value<'_>, after: &Value<'_>) -> Option<Vec<Description>> {
        let grantees: &[&str] = if SHARES.contains(&self.kind) { &GRANTEES } else { &[] };
        let mut names = ATTACHED.iter().chain(grantees);
        if let Some(name) = names.find(|name| !before.get(name).is_empty() || !after.get(name).is_empty()) {
            let mut all = self.attribute(name, before.get(name), after.get(name))?;
            if let ([only], Some(sentence)) = (all.as_mut_slice(), cluster_access(self.kind, after)) {
                only.text = sentence;
            }
            return Some(all);
        }
        let described = match self.kind {
            kind if after.is_empty()
                && (kind.contains("public_access_block") || kind.contains("block_public_access")) =>
            {
                Description::graded(
                    say!("unblocked", "{OBJECT} no longer blocks|block public access", OBJECT),
                    [Grade::Public],
                )
            }
            _ => return None,
        };
        Some(vec![described])
    }

    fn attribute(&self, name: &str, before: &Value<'_>, after: &Value<'_>) -> Option<Vec<Description>> {
        let rule = self.entry.map_or_else(|| table::common_rule(name), |entry| entry.rule(name));
        if rule == Some(AttributeRule::GroupRules) {
            return self.traffic(before, after, name == "egress");
        }
        if before.has_unseen() || after.has_unseen() {
            return Some(vec![unseen()]);
        }
        let [old, new] = [before, after].map(|side| side.texts().collect::<BTreeSet<_>>());
        let holder = if self.kind == "aws_iam_policy" { any_holder() } else { OBJECT.into() };
        let gains =
            |[old, new]: [Option<IamPolicy>; 2]| Some(iam::gains([&old?, &new?], &holder, self.account, self.budget));
        let public = |text| Description::graded(text, [Grade::Public]);
        let one = match (rule, after.text()) {
            (Some(AttributeRule::Document(_)), _) => return gains([before, after].map(IamPolicy::of_attribute)),
            (Some(AttributeRule::Documents), _) => {
                return gains([before, after].map(|side| merged_policies(Some(side)).ok()));
            }
            _ if ATTACHED.contains(&name) => {
                let detached = old.difference(&new).map(|arn| Description {
                    possible: &[Grade::Administrative],
                    ..Description::graded(iam::lost_policy(&OBJECT.into(), arn), [])
                });
                return Some(new.difference(&old).map(|arn| attached(arn)).chain(detached).collect());
            }
            _ if GRANTEES.contains(&name) => return Some(new.difference(&old).map(|who| self.shared(who)).collect()),
            (Some(AttributeRule::Closes), _) if name.contains("public") => {
                public(say!("unblocked", "{OBJECT} no longer blocks|block public access", OBJECT))
            }
            (Some(AttributeRule::Limit), None) if name == "permissions_boundary" && after.is_empty() => {
                Description::graded(
                    say!("no-boundary", "{OBJECT} loses its permissions boundary", OBJECT),
                    [Grade::Administrative],
                )
            }
            _ if after.is_empty() && rule != Some(AttributeRule::Exact) => return None,
            (Some(AttributeRule::Opens), _) if name == "map_public_ip_on_launch" => {
                public(say!("public-subnet", "New instances in {OBJECT} get a public IP address", OBJECT))
                    .with_severity(Severity::Medium)
            }
            (Some(AttributeRule::Opens), _) if name.contains("public_ip") => {
                public(say!("public-address", "{OBJECT} gets|get a public IP address", OBJECT)).into_website()
            }
            (Some(AttributeRule::Opens), _) if name.contains("public") => {
                public(say!("reachable", "{OBJECT} becomes|become reachable from the internet", OBJECT))
            }
            (_, Some("public-read")) => public(say!("public-read", "Anyone can read {OBJECT}", OBJECT)),
            (_, Some("public-read-write")) => {
                public(say!("public-write", "Anyone can read and write {OBJECT}", OBJECT))
            }
            (_, Some("authenticated-read")) => {
                public(say!("authenticated-read", "Every AWS account can read {OBJECT}", OBJECT))
            }
            (_, Some("NONE")) if name.starts_with("authorization") => {
                public(say!("no-authorization", "Anyone can call {OBJECT} without authentication", OBJECT))
            }
            _ if self.kind.starts_with("aws_") && matches!(name, "tags" | "tags_all") => {
                let text = say!(
                    "tags",
                    "Tags of {OBJECT} change~ ({keys})~, which matters if a policy selects by them",
                    OBJECT,
                    keys = codes(before.differing(after))
                );
                // Who can use a new role is the finding about its trust policy.
                let tags = if self.is_new {
                    Description::graded(text, [Grade::FurtherActions])
                } else {
                    Description::ungraded(text)
                };
                Description { is_certain: false, is_minor: self.is_new, ..tags }
            }
            (Some(AttributeRule::Groups), _) => Description::ungraded(say!(
                "joins",
                "{OBJECT} joins|join {groups}",
                OBJECT,
                groups = codes(new.difference(&old))
            )),
            (Some(AttributeRule::Grant), Some(what)) => Description::ungraded(say!(
                "permissions-of",
                "{OBJECT} is|are associated with {grant}",
                OBJECT,
                grant = Text::name(what)
            )),
            _ => return None,
        };
        Some(vec![one])
    }

    fn shared(&self, grantee: &str) -> Description {
        if matches!(grantee, "*" | "all") {
            return Description::graded(
                say!("shared-with-all", "{OBJECT} is|are shared with everyone", OBJECT),
                [Grade::Public],
            );
        }
        let is_own = self.account.is_some_and(|own| !own.is_empty() && arn::account(grantee).unwrap_or(grantee) == own);
        let grade =
            if is_own && !grantee.contains(":organizations:") { Grade::FurtherActions } else { Grade::OtherAccount };
        Description::graded(
            say!("shared", "{OBJECT} is|are shared with {grantee}", OBJECT, grantee = Text::name(grantee)),
            [grade],
        )
    }
}

/// An access policy of EKS is gained by the principal beside it.
fn cluster_access(kind: &str, association: &Value<'_>) -> Option<Sentence> {
    if kind != "aws_eks_access_policy_association" {
        return None;
    }
    let principal = association.get("principal_arn").text()?;
    let policy = Text::name(last_name(association.get("policy_arn").text()?));
    // Only the ARN shows whose role it is.
    let whole = say!(
        "gains-cluster-policy",
        "{who} gains policy {policy} on <the cluster>",
        who = Text::name(principal),
        policy
    );
    let who = Text::name(last_name(principal));
    Some(whole.or_briefly(text!("{who} gains policy {policy} on <the cluster>", who, policy)))
}

fn last_name(arn: &str) -> &str {
    arn.rsplit('/').next().unwrap_or(arn)
}

/// A plan does not contain an attached policy. Only the names of those that AWS manages tell something.
fn attached(arn: &str) -> Description {
    let (name, is_of_aws) = (last_name(arn), arn::account(arn) == Some("aws"));
    let has = |words: &[&str]| is_of_aws && words.iter().any(|word| name.contains(word));
    let grade =
        if has(&["Admin", "FullAccess", "PowerUserAccess"]) { Grade::Administrative } else { Grade::FurtherActions };
    Description {
        possible: if has(&["ReadOnly", "View", "BasicExecution"]) { &[] } else { &[Grade::Administrative] },
        is_unlimited: is_of_aws && name == "AdministratorAccess",
        ..Description::graded(
            say!("gains-policy", "{OBJECT} gains|gain policy {policy}", OBJECT, policy = Text::name(name)),
            [grade],
        )
    }
}
