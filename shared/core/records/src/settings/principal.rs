//! Principals: the identities of a person or a bot in IAM, Slack, GitHub, GitLab and OpenID Connect (`R50`).

use plangate_base::ids::Person;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, require, slack_id};

/// How the names of roles of IAM Identity Center begin. It sets the names of their sessions.
pub const SINGLE_SIGN_ON: &str = "AWSReservedSSO_";

/// An IAM identity, as it appears in a request.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "principal.v1.iam")]
#[schemars(extend("if" = { "required": ["session"], "properties": { "session": { "type": "string" } } }))]
#[schemars(extend("then" = { "properties": { "role": { "pattern": "^AWSReservedSSO_" } } }))]
pub struct IamMatch {
    /// The 12-digit id of the AWS account that the role is in.
    #[schemars(pattern("^[0-9]{12}$"))]
    pub account: String,
    /// The name of the IAM role that the person or bot assumes, without its path.
    #[schemars(pattern("^[A-Za-z0-9_+=,.@-]{1,64}$"))]
    pub role: String,
    /// The unique id of the IAM role (`AROA...`). If set, a role that is created again with the same name does not
    /// match. If omitted, only the name is compared.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^[A-Za-z0-9]{16,64}$"))]
    pub role_id: Option<String>,
    /// The role session name that identifies the person. Allowed only for IAM Identity Center roles
    /// (`AWSReservedSSO_...`), because with other roles callers choose the name and could impersonate someone. If
    /// omitted, every session of the role matches.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^[A-Za-z0-9_+=,.@-]{1,64}$"))]
    pub session: Option<String>,
}

/// A Slack user, as they appear in a signed request from Slack.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SlackMatch {
    /// The id of the user's Slack team, such as `T024BE7LD`.
    #[schemars(pattern("^[TE][A-Z0-9]{2,31}$"))]
    pub team: String,
    /// The Slack user id, such as `U024BE7LH`. User names and display names are ignored.
    #[schemars(pattern("^[UW][A-Z0-9]{2,31}$"))]
    pub user: String,
}

/// A GitHub or GitLab account.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct GitHostMatch {
    /// The GitHub or GitLab host, such as `github.com`, without a port.
    #[schemars(length(max = 253), pattern("^[A-Za-z0-9][A-Za-z0-9.-]*$"))]
    pub host: String,
    /// The numeric id of the GitHub or GitLab account. The login is not used, because it can be changed and then taken
    /// by someone else.
    #[schemars(range(min = 1))]
    pub user: u64,
}

/// A user of an OpenID Connect provider, for signing in to the console. Email addresses and groups are ignored.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OidcMatch {
    /// The URL of the OpenID Connect provider, exactly as in the stack parameter `ConsoleIssuer`.
    #[schemars(length(max = 255), pattern("^https?://[!-~]+$"))]
    pub issuer: String,
    /// The user's id at the OpenID Connect provider (the `sub` claim). `plangate people link` fills it in.
    #[schemars(pattern("^[!-~]{1,255}$"))]
    pub subject: String,
}

impl OidcMatch {
    fn validate(&self) -> Result<(), SpecError> {
        let is_word = |text: &str| (1..=255).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic());
        let address = self.issuer.strip_prefix("https://").or_else(|| self.issuer.strip_prefix("http://"));
        let is_address = is_word(&self.issuer) && address.is_some_and(|rest| !rest.is_empty());
        require("oidc.issuer", is_address, "must be a URL such as `https://accounts.google.com`")?;
        require("oidc.subject", is_word(&self.subject), "must have 1 to 255 ASCII characters, without spaces")
    }
}

/// A principal links the IAM, Slack, GitHub, GitLab and OpenID Connect identities of one person or bot. These are the
/// fields of its `spec`, which can have at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "principal.v1", title = "A principal")]
#[schemars(extend("anyOf" = [
    schema::has_items("iam"),
    schema::has_items("slack"),
    schema::has_items("forge"),
    schema::has_items("oidc"),
]))]
#[schemars(extend("if" = schema::all_true(&["bot"])))]
#[schemars(extend("then" = { "properties": { "slack": { "maxItems": 0 }, "oidc": { "maxItems": 0 } } }))]
#[schemars(extend("else" = { "properties": { "writes_on_request": { "type": "null" } } }))]
pub struct PrincipalSpec {
    /// The name of the person or bot, as used in grants, groups and run records.
    pub person: Person,
    /// Whether this principal is a bot, such as a CI job. A bot can propose runs on behalf of a person, and cannot
    /// approve them.
    #[serde(default)]
    pub bot: bool,
    /// Whether a person can ask this bot to write a change, as with a coding agent. Its changes then need two
    /// approvers, and are never auto-approved. Allowed only for a bot. If omitted, it is `false` for Dependabot and
    /// Renovate, and `true` for other new bots with a GitHub or GitLab account. See docs/guides/bots.md.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub writes_on_request: Option<bool>,
    /// The IAM roles that identify this person or bot to the CLI and the API. A person who uses only Slack, pull
    /// requests or the console needs none.
    #[serde(default)]
    #[schemars(length(max = 20))]
    pub iam: Vec<IamMatch>,
    /// The person's Slack accounts. Not allowed for a bot.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 20))]
    pub slack: Vec<SlackMatch>,
    /// The GitHub and GitLab accounts of this person or bot.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 20))]
    pub forge: Vec<GitHostMatch>,
    /// The OpenID Connect identities with which the person signs in to the console. Not allowed for a bot.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = 20))]
    pub oidc: Vec<OidcMatch>,
}

/// Recognizes Dependabot and Renovate by their accounts on github.com, or by name if a team runs them itself.
fn is_dependency_bot(person: &Person, account: &GitHostMatch) -> bool {
    const NAMES: [&str; 2] = ["dependabot", "renovate"];
    const SUFFIXES: [&str; 5] = ["", "bot", "-bot", "-github", "-gitlab"];

    let is_hosted = account.host.eq_ignore_ascii_case("github.com") && matches!(account.user, 49_699_333 | 29_139_614);
    let suffix = NAMES.iter().find_map(|name| person.as_str().strip_prefix(name));
    is_hosted || suffix.is_some_and(|suffix| SUFFIXES.contains(&suffix))
}

impl PrincipalSpec {
    /// Whether a person can choose what this principal writes with a GitHub or GitLab account. `None` if no
    /// administrator has answered that, or if the account is not the principal's.
    pub fn writes_on_request_as(&self, host: &str, user: u64) -> Option<bool> {
        let account = self.forge.iter().find(|one| one.user == user && one.host.eq_ignore_ascii_case(host))?;
        if !self.bot {
            return Some(false);
        }
        self.writes_on_request.or_else(|| is_dependency_bot(&self.person, account).then_some(false))
    }

    /// Whether this is a bot with a GitHub or GitLab account for which `writes_on_request` is not known.
    pub fn is_unanswered_bot(&self) -> bool {
        self.forge.iter().any(|account| self.writes_on_request_as(&account.host, account.user).is_none())
    }

    /// Checks the spec.
    ///
    /// # Errors
    /// A list is empty or too long, or an identity is invalid.
    pub fn validate(&self) -> Result<(), SpecError> {
        require(
            "person",
            self.person != Person::gate(),
            "cannot be `plangate`, which is reserved for plangate itself",
        )?;
        require("writes_on_request", self.bot || self.writes_on_request.is_none(), "is only allowed for a bot")?;
        require("iam", self.iam.len() <= 20, "must have at most 20 entries")?;
        let is_empty = self.iam.is_empty() && self.slack.is_empty() && self.forge.is_empty() && self.oidc.is_empty();
        require("iam", !is_empty, "must have an entry, unless `slack`, `forge` or `oidc` has one")?;
        for each in &self.iam {
            let account = each.account.len() == 12 && each.account.bytes().all(|b| b.is_ascii_digit());
            require("iam.account", account, "must be an AWS account id of twelve digits")?;
            let name = |text: &str| {
                (1..=64).contains(&text.len())
                    && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"_+=,.@-".contains(&b))
            };
            require("iam.role", name(&each.role), "must be a role name without its path")?;
            require(
                "iam.session",
                each.session.as_deref().is_none_or(name),
                "must be a user name of at most 64 ASCII letters, digits and `_+=,.@-`",
            )?;
            let pinned = each.session.is_none() || each.role.starts_with(SINGLE_SIGN_ON);
            require("iam.session", pinned, "is only allowed for IAM Identity Center roles, `AWSReservedSSO_...`")?;
            let id = |text: &str| (16..=64).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric());
            require(
                "iam.role_id",
                each.role_id.as_deref().is_none_or(id),
                "must be the unique id of a role, such as `AROA...`",
            )?;
        }
        require("slack", self.slack.len() <= 20, "must have at most 20 entries")?;
        require(
            "slack",
            !self.bot || self.slack.is_empty(),
            "is not allowed for a bot, because bots cannot approve or reject runs in Slack",
        )?;
        for each in &self.slack {
            require(
                "slack.team",
                slack_id(&each.team, "TE"),
                "must be a Slack team id such as `T024BE7LD`, not the team's name",
            )?;
            require(
                "slack.user",
                slack_id(&each.user, "UW"),
                "must be a Slack user id such as `U024BE7LH`, not the user's name",
            )?;
        }
        require("forge", self.forge.len() <= 20, "must have at most 20 entries")?;
        for each in &self.forge {
            let host = (1..=253).contains(&each.host.len())
                && each.host.starts_with(|first: char| first.is_ascii_alphanumeric())
                && each.host.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'.' || b == b'-');
            require("forge.host", host, "must be a host such as `github.com`, without a port")?;
            require("forge.user", each.user > 0, "must be the numeric id of the account, not its login")?;
        }
        require("oidc", self.oidc.len() <= 20, "must have at most 20 entries")?;
        require(
            "oidc",
            !self.bot || self.oidc.is_empty(),
            "is not allowed for a bot, because bots cannot use the console",
        )?;
        self.oidc.iter().try_for_each(OidcMatch::validate)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ana(role: &str, session: Option<&str>) -> PrincipalSpec {
        let (account, role, session) = ("123456789012".into(), role.into(), session.map(Into::into));
        PrincipalSpec {
            person: "ana".parse().unwrap(),
            bot: false,
            writes_on_request: None,
            iam: vec![IamMatch { account, role, role_id: None, session }],
            slack: Vec::new(),
            forge: Vec::new(),
            oidc: Vec::new(),
        }
    }

    #[test]
    fn the_name_plangate_is_reserved() {
        let principal = |person| PrincipalSpec { person, ..ana("ana", None) };
        principal("plangate-admin".parse().unwrap()).validate().unwrap();
        assert_eq!(principal(Person::gate()).validate().unwrap_err().field, "person");
    }

    #[test]
    fn a_slack_user_is_given_by_ids_and_only_for_a_person() {
        let principal = |team: &str, user: &str, bot: bool| {
            let slack = vec![SlackMatch { team: team.into(), user: user.into() }];
            PrincipalSpec { bot, slack, ..ana("ana", None) }
        };
        principal("T024BE7LD", "U024BE7LH", false).validate().unwrap();
        PrincipalSpec { iam: Vec::new(), ..principal("E024BE7LD", "W024BE7LH", false) }.validate().unwrap();
        assert_eq!(principal("T024BE7LD", "U024BE7LH", true).validate().unwrap_err().field, "slack");
        for (team, user, field) in [
            ("acme", "U024BE7LH", "slack.team"),
            ("T024BE7LD", "ana", "slack.user"),
            ("T024BE7LD", "U1/2#3", "slack.user"),
        ] {
            assert_eq!(principal(team, user, false).validate().unwrap_err().field, field, "{team} {user}");
        }
    }

    #[test]
    fn an_account_of_a_forge_is_given_by_host_and_number() {
        let principal = |host: &str, user: u64| {
            let forge = vec![GitHostMatch { host: host.into(), user }];
            PrincipalSpec { forge, iam: Vec::new(), ..ana("ana", None) }
        };
        principal("github.com", 583_231).validate().unwrap();
        for (host, user, field) in [
            ("https://github.com", 1, "forge.host"),
            ("gitlab.example.com:8443", 1, "forge.host"),
            ("", 1, "forge.host"),
            ("github.com", 0, "forge.user"),
        ] {
            assert_eq!(principal(host, user).validate().unwrap_err().field, field, "{host} {user}");
        }
        let nobody = PrincipalSpec { iam: Vec::new(), ..ana("ana", None) };
        assert_eq!(nobody.validate().unwrap_err().field, "iam");
    }

    #[test]
    fn a_user_of_openid_connect_is_given_by_issuer_and_subject_and_only_for_a_person() {
        let principal = |issuer: &str, subject: &str, bot: bool| {
            let oidc = vec![OidcMatch { issuer: issuer.into(), subject: subject.into() }];
            PrincipalSpec { bot, oidc, iam: Vec::new(), ..ana("ana", None) }
        };
        principal("https://accounts.google.com", "107691503500061507151", false).validate().unwrap();
        for (issuer, subject, bot, field) in [
            ("accounts.google.com", "1", false, "oidc.issuer"),
            ("https://accounts.google.com ", "1", false, "oidc.issuer"),
            ("https://accounts.google.com", "", false, "oidc.subject"),
            ("https://accounts.google.com", "1", true, "oidc"),
        ] {
            assert_eq!(principal(issuer, subject, bot).validate().unwrap_err().field, field, "{issuer} {subject}");
        }
    }

    #[test]
    fn a_session_name_is_allowed_only_for_roles_of_identity_center() {
        assert_eq!(ana("Deployers", Some("ana")).validate().unwrap_err().field, "iam.session");
        ana("AWSReservedSSO_Deployers_0123456789abcdef", Some("ana")).validate().unwrap();
    }
}
