//! How much a new statement matters, where that differs from what its grades suggest.

use plangate_base::arn::Arn;
use plangate_base::words::has_word;
use plangate_findings::{Grade, Severity};
use plangate_plan::document::OWN_ACCOUNT;

use crate::access::iam::gains::GIVE_RIGHTS;
use crate::access::iam::metadata::{is_account_wide, reveals_only_metadata};
use crate::access::iam::name_set::{NamePattern as _, NameSet};
use crate::access::iam::policy::Statement;
use crate::access::iam::principal::Principal;
use crate::access::step_budget::StepBudget;

/// Stands for the account of the plan's own resources, if the plan does not reveal it.
pub(in crate::access) const UNKNOWN_ACCOUNT: &str = "000000000000";
/// Services in which full access to one resource is a way to other rights.
const IDENTITY_SERVICES: [&str; 8] =
    ["account", "cloudformation", "eks", "iam", "identitystore", "organizations", "sso", "sts"];
const DELIVERY_ACTIONS: [&str; 4] = ["s3:GetBucketAcl", "s3:GetBucketPolicy", "s3:PutObject", "s3:PutObjectAcl"];

impl Statement {
    /// Returns `None` if the grades decide. `own` are the accounts that count as the plan's, and `account` is the known one.
    pub(super) fn severity(&self, own: &[&str], account: Option<&str>, budget: &StepBudget) -> Option<Severity> {
        match (self.reach(&[own, &[UNKNOWN_ACCOUNT]].concat()), self.administers(budget)) {
            (None, true) if !self.only_controls_named_resources(account) => Some(Severity::Critical),
            (None, false) if self.is_on_all_resources() => Some(Severity::High),
            (None, _) => Some(Severity::Medium),
            (Some(Grade::OtherAccount), false) if self.only_admits_named_subjects() => Some(Severity::Medium),
            (Some(Grade::OtherAccount), false) if self.only_admits_own_services(account) => Some(Severity::Medium),
            (Some(Grade::OtherAccount), false) if self.only_admits_log_delivery() => Some(Severity::Medium),
            _ => None,
        }
    }

    fn only_admits_log_delivery(&self) -> bool {
        let accounts =
            plangate_catalog::provider_of("aws_s3_bucket").map_or(&[][..], |rules| &rules.log_delivery_accounts);
        let delivers = |principal: &Principal| accounts.iter().any(|id| principal.account() == Some(id));
        let is_needed = |action: &String| DELIVERY_ACTIONS.iter().any(|one| one.eq_ignore_ascii_case(action));
        matches!((&self.principals, &self.actions), (NameSet::In(all), NameSet::In(_)) if all.iter().all(delivers))
            && self.action_names.iter().all(is_needed)
    }

    /// A bucket's ARN has no account, and a plan may not reveal its own. Such a source still admits less than none.
    fn only_admits_own_services(&self, account: Option<&str>) -> bool {
        let is_id = |owner: &&str| owner.len() == 12 && owner.bytes().all(|byte| byte.is_ascii_digit());
        let mut owners = self.conditions.iter().filter_map(|one| one.accounts()).flatten().filter(is_id);
        matches!(&self.principals, NameSet::In(all) if all.iter().all(|principal| principal.kind == "Service"))
            && account.is_none_or(|own| owners.all(|owner| owner == own))
    }

    /// Whether all its actions accept only `*`, and only list, read metadata, log in or send telemetry.
    pub(super) fn takes_no_resource(&self) -> bool {
        matches!(self.actions, NameSet::In(_)) && self.action_names.iter().all(|name| is_account_wide(name))
    }

    fn is_on_all_resources(&self) -> bool {
        let is_everything = match &self.resources {
            NameSet::In(resources) => {
                resources.iter().any(|resource| resource.is_everything())
                    || self.resource_names.iter().any(|arn| names_all_of_a_kind(arn))
            }
            other => *other != NameSet::Unnamed,
        };
        let is_harmless =
            matches!(self.actions, NameSet::In(_)) && self.action_names.iter().all(|name| reveals_only_metadata(name));
        self.principals == NameSet::Unnamed && is_everything && !is_harmless
    }

    /// As `s3:*` on one bucket does. A resource policy only covers its own resource.
    fn only_controls_named_resources(&self, account: Option<&str>) -> bool {
        let is_confined = |name: &String| {
            let name = name.to_lowercase();
            let service = name.split_once(':').map(|(service, _)| service).filter(|one| !one.contains(['*', '?']));
            service.is_some_and(|service| !IDENTITY_SERVICES.contains(&service)) && !has_word(GIVE_RIGHTS, &name)
        };
        let are_named = matches!(self.resources, NameSet::In(_))
            && self.resource_names.iter().all(|arn| names_one_resource(arn, account));

        matches!(self.actions, NameSet::In(_))
            && self.action_names.iter().all(is_confined)
            && (are_named || matches!(self.principals, NameSet::In(_)))
    }

    /// As a trust policy does that names a repository and a branch, or a service account. Anybody can open a pull request.
    fn only_admits_named_subjects(&self) -> bool {
        let is_exact = |subject: &String| !subject.contains(['*', '?', '$']) && !subject.contains("pull_request");
        let subjects = self.conditions.iter().filter(|one| one.key.ends_with(":sub")).map(|one| one.required(&one.key));
        matches!(&self.principals, NameSet::In(all) if all.iter().all(|principal| principal.kind == "Federated"))
            && subjects.into_iter().any(|values| !values.is_empty() && values.iter().all(is_exact))
    }
}

/// As `arn:aws:kms:*:*:key/*` does. Log groups are left out, because that is how every workload gets to write its logs.
fn names_all_of_a_kind(arn: &str) -> bool {
    let Some(Arn { service, resource, .. }) = Arn::parse(arn) else { return false };
    let (first, rest) = resource.split_once(['/', ':']).unwrap_or((resource, ""));
    service != "logs" && (first == "*" || service != "s3" && rest == "*")
}

/// Whether an ARN is that of one resource of the account, or of the objects, indexes, streams or versions in it.
fn names_one_resource(arn: &str, account: Option<&str>) -> bool {
    let Some(Arn { service, account: owner, resource, .. }) = Arn::parse(arn) else { return false };
    let name = match service {
        "s3" if owner.is_empty() => resource.split('/').next().unwrap_or_default().to_owned(),
        "dynamodb" => Vec::from_iter(resource.split('/').take(2)).join("/"),
        "lambda" | "logs" => Vec::from_iter(resource.split(':').take(2)).join(":"),
        _ => resource.to_owned(),
    };

    let is_own =
        owner.is_empty() || [UNKNOWN_ACCOUNT, OWN_ACCOUNT].contains(&owner) || account.is_none_or(|own| own == owner);
    is_own && [service, owner, &name].iter().all(|part| !part.contains(['*', '?', '$'])) && !name.is_empty()
}
