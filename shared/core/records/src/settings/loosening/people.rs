//! Identities of people and bots, and members of groups: new ones, and those that end.

use plangate_base::ids::Person;

use crate::settings::effect::{Effect, EffectKind};
use crate::settings::group::GroupSpec;
use crate::settings::loosening::listed;
use crate::settings::principal::{GitHostMatch, IamMatch, OidcMatch, PrincipalSpec, SlackMatch};

/// The identities that can act as the person of `after`, and could not before.
///
/// An identity of a person without rights counts too: what this person proposes can then be approved by somebody who may be the same human.
/// For the same reason, a bot that becomes a person counts, and a person who becomes a bot, which names the people for whom it proposes.
pub fn new_identities(before: Option<&PrincipalSpec>, after: &PrincipalSpec) -> Vec<Effect> {
    // `fewer_approvers` compares `writes_on_request`.
    let PrincipalSpec { person, bot, writes_on_request: _, iam, slack, forge, oidc } = after;
    let same = before.filter(|before| before.person == *person && before.bot == *bot);
    let had_iam = |identity: &&IamMatch| same.is_some_and(|same| same.iam.iter().any(|old| includes(old, identity)));
    let had_slack = |identity: &&SlackMatch| same.is_some_and(|same| same.slack.contains(identity));
    let had_forge = |identity: &&GitHostMatch| same.is_some_and(|same| same.forge.contains(identity));
    let had_oidc = |identity: &&OidcMatch| same.is_some_and(|same| same.oidc.contains(identity));
    let whom = if *bot { "the bot " } else { "" };
    let effect = |identity: String, code| {
        Effect::new(EffectKind::NewIdentity, format!("{identity} can act as {whom}`{person}`"))
            .coded(code, &[person, bot])
    };

    let iam = iam.iter().filter(|identity| !had_iam(identity));
    let iam = iam.map(|identity| effect(role(identity), "iam-identity").with_parameters(role_parameters(identity)));
    let slack = slack.iter().filter(|identity| !had_slack(identity)).map(|SlackMatch { team, user }| {
        effect(format!("the Slack user `{user}` of the team `{team}`"), "slack-identity").with_parameters([team, user])
    });
    let forge = forge.iter().filter(|identity| !had_forge(identity)).map(|GitHostMatch { host, user }| {
        effect(format!("the account {user} on `{host}`"), "forge-identity")
            .with_parameters([host])
            .with_parameters([user])
    });
    let oidc = oidc.iter().filter(|identity| !had_oidc(identity)).map(|OidcMatch { issuer, subject }| {
        effect(format!("the user `{subject}` of `{issuer}`"), "oidc-identity")
            .with_parameters([issuer])
            .with_parameters([subject])
    });
    iam.chain(slack).chain(forge).chain(oidc).collect()
}

/// The effect if what a bot writes no longer needs two approvers. Without `after`, the principal is deleted.
///
/// An account that passes to a person, or to a bot with the name of Dependabot or Renovate, is among the [`new_identities`].
pub fn fewer_approvers(before: Option<&PrincipalSpec>, after: Option<&PrincipalSpec>) -> Option<Effect> {
    let answer =
        |spec: Option<&PrincipalSpec>, account: &GitHostMatch| spec?.writes_on_request_as(&account.host, account.user);

    // A person's account counts as `false` only because that person cannot approve what it writes.
    let old_bot = before.filter(|before| before.bot);
    if let Some(PrincipalSpec { person, writes_on_request: Some(false), forge, .. }) = after
        && forge.iter().any(|account| answer(old_bot, account) != Some(false))
    {
        let text = format!("the changes of the bot `{person}` do not need two approvers, and can be auto-approved");
        return Some(Effect::new(EffectKind::WeakerPolicy, text).coded("bot-not-on-request", &[person]));
    }

    // An account without an answer counts only for the pull requests that it opens, and not for its commits in others.
    let PrincipalSpec { person, forge, .. } = before.filter(|before| before.writes_on_request == Some(true))?;
    forge.iter().any(|account| answer(after, account) != Some(true)).then(|| {
        let text = format!("a commit or push of the bot `{person}` no longer makes a change need two approvers");
        Effect::new(EffectKind::WeakerPolicy, text).coded("bot-no-longer-on-request", &[person])
    })
}

/// The identities that could act as the person of `before`, and no longer can.
pub fn ended_identities(before: &PrincipalSpec, after: Option<&PrincipalSpec>) -> Vec<Effect> {
    ended(new_identities(after, before))
}

/// The identities of roles that a principal loses. Their callers can then be somebody else: whoever has all sessions of the role.
pub fn lost_roles<'a>(before: &'a PrincipalSpec, after: Option<&PrincipalSpec>) -> Vec<&'a IamMatch> {
    let keeps = |identity: &&IamMatch| after.is_some_and(|after| after.iam.contains(identity));
    before.iam.iter().filter(|identity| !keeps(identity)).collect()
}

/// The effect if the callers of a lost identity act as `heir` from now on.
pub fn takes_over(heir: &Person, lost: &IamMatch) -> Effect {
    let text = format!("{} acts as `{heir}`, because it belongs to nobody else any more", role(lost));
    Effect::new(EffectKind::NewIdentity, text)
        .coded("inherited-identity", &[heir])
        .with_parameters(role_parameters(lost))
}

fn role_parameters(identity: &IamMatch) -> impl Iterator<Item = &String> {
    [&identity.account, &identity.role].into_iter().chain(&identity.session)
}

fn role(IamMatch { account, role, role_id: _, session }: &IamMatch) -> String {
    let session = session.as_ref().map(|session| format!("the session `{session}` of ")).unwrap_or_default();
    format!("{session}the role `{role}` in the account {account}")
}

/// Whether `wider` matches every caller that `identity` matches.
fn includes(wider: &IamMatch, identity: &IamMatch) -> bool {
    let IamMatch { account, role, role_id, session } = wider;
    let same = (account, role, session) == (&identity.account, &identity.role, &identity.session);
    same && (role_id.is_none() || *role_id == identity.role_id)
}

/// The people who count as members of the group `id`, and did not before.
pub fn new_members(id: &str, before: Option<&GroupSpec>, after: &GroupSpec) -> Vec<Effect> {
    let GroupSpec { members } = after;
    let is_new = |member: &&_| !before.is_some_and(|before| before.members.contains(member));
    let new: Vec<String> = members.iter().filter(is_new).map(|member| format!("`{member}`")).collect();
    if new.is_empty() {
        return Vec::new();
    }
    let text = format!("{} can use the grants and give the approvals of the group `{id}`", listed(&new));
    vec![
        Effect::new(EffectKind::WeakerPolicy, text)
            .coded("members", &[&id])
            .with_parameters(members.iter().filter(is_new)),
    ]
}

/// The people who were members of the group `id`, and no longer are.
pub fn ended_members(id: &str, before: &GroupSpec, after: &GroupSpec) -> Vec<Effect> {
    ended(new_members(id, Some(after), before))
}

/// What ends if a change is the reverse of one with these effects.
fn ended(effects: Vec<Effect>) -> Vec<Effect> {
    let ended = |effect: Effect| Effect {
        kind: EffectKind::EndedRight,
        text: effect.text.replacen(" can ", " can no longer ", 1),
        ..effect.without_code()
    };
    effects.into_iter().map(ended).collect()
}
