//! Says what a policy newly permits, and to whom.

use std::sync::LazyLock;

use plangate_findings::{Grade, Severity, Text};
use plangate_plan::display::SENSITIVE;
use plangate_plan::document::OWN_ACCOUNT;

use crate::access::iam::compare::is_covered;
use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NamePattern as _, NameSet};
use crate::access::iam::policy::{Effect, IamPolicy, Statement};
use crate::access::iam::principal::Principal;
use crate::access::iam::sentences::{actions, grant_sentence, lifted_denial_sentence};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::say;

/// Actions with which a caller can give rights, also to itself.
pub(super) const GIVE_RIGHTS: &str = "eks:associateaccesspolicy eks:createaccessentry iam:addusertogroup iam:attachgrouppolicy \
    iam:attachrolepolicy iam:attachuserpolicy iam:createaccesskey iam:createloginprofile iam:createpolicyversion \
    iam:deleterolepermissionsboundary iam:deleteuserpermissionsboundary iam:putgrouppolicy iam:putrolepermissionsboundary \
    iam:putrolepolicy iam:putuserpermissionsboundary iam:putuserpolicy iam:setdefaultpolicyversion \
    iam:updateassumerolepolicy iam:updateloginprofile kms:putkeypolicy lambda:addpermission organizations:detachpolicy \
    organizations:updatepolicy s3:putbucketacl s3:putbucketpolicy secretsmanager:putresourcepolicy \
    sso:attachmanagedpolicytopermissionset sso:createaccountassignment sso:putinlinepolicytopermissionset";
/// The same, if they are allowed on a wildcard: they assume a role, or run code under the role of an existing workload.
/// The latter cover the escalation paths of <https://github.com/DataDog/pathfinding.cloud>.
const TAKE_ROLES: &str = "iam:passrole sts:assumerole apprunner:updateservice bedrock-agentcore:invokecodeinterpreter \
    cloudformation:executechangeset cloudformation:updatestack cloudformation:updatestackset codebuild:startbuild \
    codebuild:startbuildbatch ec2-instance-connect:sendsshpublickey ec2:createlaunchtemplateversion \
    ec2:modifyinstanceattribute ecs:executecommand glue:updatedevendpoint lambda:updatefunctioncode \
    lambda:updatefunctionconfiguration sagemaker:createpresignednotebookinstanceurl sagemaker:updatenotebookinstance \
    ssm:sendcommand ssm:startsession";
/// Actions without which a resource is of no use.
const ORDINARY_USE: &str = "dynamodb:getitem dynamodb:putitem ecr:batchgetimage elasticfilesystem:clientmount es:eshttpget \
    events:putevents execute-api:invoke kms:decrypt s3:getobject s3:putobject secretsmanager:getsecretvalue sns:publish \
    sqs:receivemessage sqs:sendmessage sts:assumerole";

static GIVES: LazyLock<Vec<NameSet<Glob>>> = LazyLock::new(|| parse_actions(GIVE_RIGHTS));
static TAKES: LazyLock<Vec<NameSet<Glob>>> = LazyLock::new(|| parse_actions(TAKE_ROLES));
static USES: LazyLock<Vec<NameSet<Glob>>> = LazyLock::new(|| parse_actions(ORDINARY_USE));

fn parse_actions(actions: &str) -> Vec<NameSet<Glob>> {
    actions.split(' ').map(|action| NameSet::In(vec![Glob::literal(action, false)])).collect()
}

/// The statements of `policy` with this effect that `known` does not cover. Each has only the principals
/// and actions that are not covered.
pub(super) fn uncovered(
    policy: &IamPolicy,
    effect: Effect,
    known: &[&Statement],
    budget: &StepBudget,
) -> Vec<Statement> {
    let reduced = |whole: &Statement| {
        let mut rest = whole.clone();
        // Each test copies the statement.
        let is_new =
            |part: &dyn Fn() -> Statement| !budget.spend_many(whole.size) || !is_covered(&part(), known, budget);
        if let NameSet::In(principals) = &mut rest.principals {
            principals
                .retain(|one| is_new(&|| Statement { principals: NameSet::In(vec![one.clone()]), ..whole.clone() }));
        }
        if let NameSet::In(actions) = &whole.actions {
            let all = actions.iter().cloned().zip(whole.action_names.iter().cloned());
            let new = all
                .filter(|(one, _)| is_new(&|| Statement { actions: NameSet::In(vec![one.clone()]), ..whole.clone() }));
            let (actions, names) = new.unzip();
            (rest.actions, rest.action_names) = (NameSet::In(actions), names);
        }
        rest
    };
    policy
        .statements()
        .filter(|one| Effect::of(one) == effect && !is_covered(one, known, budget))
        .map(reduced)
        .collect()
}

fn new_grants(before: &IamPolicy, after: &IamPolicy, budget: &StepBudget) -> Vec<Statement> {
    uncovered(
        after,
        Effect::Allow,
        &[before.with_effect(Effect::Allow), after.with_effect(Effect::Deny)].concat(),
        budget,
    )
}

/// The principals that may do more, also those that a condition names.
pub(in crate::access) fn new_callers(before: &IamPolicy, after: &IamPolicy, budget: &StepBudget) -> Vec<String> {
    let mut callers = Vec::new();
    for grant in new_grants(before, after, budget) {
        callers.extend(grant.named().iter().map(|one| one.name.clone()));
        callers.extend(grant.conditions.iter().flat_map(|one| one.required("aws:principalarn")).cloned());
    }
    callers
}

/// The actions of ordinary use that nobody may take any more.
pub(in crate::access) fn lockout(before: &IamPolicy, after: &IamPolicy, budget: &StepBudget) -> Option<Text> {
    let mut denials = uncovered(after, Effect::Deny, &before.with_effect(Effect::Deny), budget).into_iter();
    denials.find_map(|one| {
        let is_for_all = one.named().iter().any(|principal| principal.name == "*") || one.is_unlimited();
        (is_for_all && one.conditions.is_empty() && one.has_any(&USES, budget)).then(|| actions(&one))
    })
}

/// What `after` permits beyond `before`. `holder` is who has the policy, if it names no principals.
pub(in crate::access) fn gains(
    [before, after]: [&IamPolicy; 2],
    holder: &Text,
    account: Option<&str>,
    budget: &StepBudget,
) -> Vec<Description> {
    let allowed = before.with_effect(Effect::Allow);
    // If the own account is not known, those count as others that the policy has not admitted so far.
    let admitted = allowed.iter().flat_map(|one| one.named()).filter_map(Principal::account);
    let mut own: Vec<&str> = account.map_or_else(|| admitted.collect(), |own| vec![own]);
    own.push(OWN_ACCOUNT);
    let grants = new_grants(before, after, budget).into_iter().map(|grant| {
        let reach = grant.reach(&own);
        let grades: Vec<Grade> =
            reach.into_iter().chain(grant.administers(budget).then_some(Grade::Administrative)).collect();
        let grades = if grades.is_empty() { vec![Grade::FurtherActions] } else { grades };

        let text = grant_sentence(&grant, &allowed, holder, &own);
        let severity = grant.severity(&own, account, budget);
        let mut description =
            Description { is_unlimited: grant.is_unlimited(), severity, ..Description::graded(text, grades) };

        let is_own_root = |one: &Principal| {
            one.name.ends_with(":root") && one.account().is_some_and(|own| own == OWN_ACCOUNT || Some(own) == account)
        };
        if matches!(grant.named(), [only] if is_own_root(only)) {
            description
                .details
                .push(say!("own-account", "That is this account~, so its IAM policies decide who has access"));
            description.severity = Some(Severity::Medium);
        }
        description
    });

    // What a denial has held back depends on other policies.
    let lifted = uncovered(before, Effect::Deny, &after.with_effect(Effect::Deny), budget);
    grants.chain(lifted.iter().map(|denial| Description::ungraded(lifted_denial_sentence(denial)))).collect()
}

/// Whether strangers can have accounts at an identity provider. An issuer with a path belongs to one cluster or company.
fn is_shared_issuer(provider: &str) -> bool {
    !provider.contains(":saml-provider/") && provider.trim_end_matches('/').matches('/').count() < 2
}

impl Statement {
    fn has_any(&self, actions: &[NameSet<Glob>], budget: &StepBudget) -> bool {
        actions.iter().any(|action| self.actions.covers(action, budget))
    }

    fn is_unlimited(&self) -> bool {
        self.principals == NameSet::Unnamed
            && matches!(&self.actions, NameSet::In(all) if all.iter().any(Glob::is_everything))
            && matches!(&self.resources, NameSet::In(all) if all.iter().any(|one| one.is_everything()))
    }

    pub(super) fn administers(&self, budget: &StepBudget) -> bool {
        let is_for_many = match &self.resources {
            NameSet::In(resources) => resources.iter().any(|one| one.has_wildcard()),
            other => *other != NameSet::Unnamed,
        };
        let is_whole_service =
            |name: &String| name.rsplit(':').next().is_some_and(|verb| verb.chars().all(|c| "*?".contains(c)));
        matches!(self.actions, NameSet::NotIn(_))
            || self.action_names.iter().any(is_whole_service)
            || self.has_any(&GIVES, budget)
            || is_for_many && self.has_any(&TAKES, budget)
    }

    /// How far beyond the accounts `own` the statement reaches.
    pub(super) fn reach(&self, own: &[&str]) -> Option<Grade> {
        let of_accounts = |accounts: Vec<&str>| {
            // A redacted value is no evidence of another account, and AWS accepts no account with this text.
            accounts.iter().any(|one| !own.contains(one) && *one != SENSITIVE).then_some(Grade::OtherAccount)
        };
        // All conditions have to hold, so the narrowest one decides.
        let confined = self.conditions.iter().filter_map(|one| one.accounts()).map(of_accounts).min();
        let of_anybody = confined.unwrap_or(Some(Grade::Public));
        if matches!(self.principals, NameSet::NotIn(_)) {
            return of_anybody;
        }
        let reach = |principal: &Principal| match principal.kind {
            _ if principal.name == "*" => of_anybody,
            _ if principal.name == SENSITIVE => None,
            "Service" => confined.flatten(),
            "Federated"
                if is_shared_issuer(&principal.name) && !self.conditions.iter().any(|one| one.names_subject()) =>
            {
                Some(Grade::Public)
            }
            "AWS" => of_accounts(vec![principal.account().unwrap_or("?")]),
            _ => Some(Grade::OtherAccount),
        };
        self.named().iter().filter_map(reach).min()
    }
}
