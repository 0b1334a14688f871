//! Why a run was proposed: the reason of the change, and where its configuration comes from.
//!
//! The proposer's machine reports all of this, and nobody verifies it. It is only shown to people: no rule and no reviewer gets
//! it.
//! A proposer could otherwise use it for prompt injection.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::schema;

/// Why a run was proposed, as the proposer's machine reported it. plangate does not verify it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.purpose", transform = schema::without_nulls)]
pub struct Purpose {
    /// The reason for the change: the proposer's message, the title of the pull request, or the subject of the commit that
    /// has changed the planned files.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub message: Option<Message>,
    /// The repository of the configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub repository: Option<RepositoryName>,
    /// The commit. For a pull request, this is its head commit, not the merge commit.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit: Option<CommitId>,
    /// Whether the planned files have uncommitted changes.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub uncommitted: bool,
    /// The branch.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub branch: Option<Label>,
    /// The author of the commit, by name.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub author: Option<Label>,
    /// The pull or merge request.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pull_request: Option<PullRequest>,
}

impl Purpose {
    /// Whether nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The maximum number of characters of a [`Message`].
pub const MESSAGE_LIMIT: usize = 4_000;
/// The maximum number of characters of a [`Label`].
const LABEL_LIMIT: usize = 250;
/// The maximum number of characters of an address.
const ADDRESS_LIMIT: usize = 1_000;

checked_text!(
    /// Plain text of one or more lines. Lines end with `\n` and have no trailing spaces.
    #[schemars(extend("pattern" = schema::VISIBLE, "maxLength" = MESSAGE_LIMIT))]
    Message,
    "message",
    "1 to 4,000 characters",
    |text| within(bare(&lines(text).join("\n")).to_owned(), MESSAGE_LIMIT)
);

checked_text!(
    /// One line of plain text, such as the name of a branch or a person.
    #[schemars(rename = "common.v1.purpose_label", extend("pattern" = schema::VISIBLE, "maxLength" = LABEL_LIMIT))]
    Label,
    "name",
    "1 to 250 characters",
    |text| within(bare(&lines(text).join(" ")).to_owned(), LABEL_LIMIT)
);

checked_text!(
    /// A repository as host and path: `github.com/acme/infrastructure`. It is read from any address that git accepts for a
    /// remote repository. The user, the password, the port and the query are left out.
    #[schemars(extend("maxLength" = ADDRESS_LIMIT))]
    #[schemars(extend("pattern" = r"^[A-Za-z0-9][A-Za-z0-9.-]+/([A-Za-z0-9._~%+-]|[^\s\u0000-\u009f])([A-Za-z0-9/._~%+-]|[^\s\u0000-\u009f])*$"))]
    RepositoryName,
    "repository",
    "the URL of a remote repository, such as `github.com/acme/infrastructure`",
    |text| {
        // `https://user@host:443/path`, `user@host:path` or `host/path`.
        let (authority, path) = match text.trim().split_once("://") {
            Some((_, rest)) => rest.split_once('/')?,
            None => text.trim().split_once([':', '/'])?,
        };
        let host = host(authority.rsplit_once('@').map_or(authority, |(_, host)| host))?;
        let path = path.split(['?', '#']).next()?.trim_matches('/');
        let path = path.strip_suffix(".git").unwrap_or(path);
        // A password with a slash would look like a path, and the path would then have the `@` behind it.
        let is_visible = |c: char| !c.is_ascii() && !c.is_whitespace() && !c.is_control();
        let is_path = !path.is_empty()
            && path.chars().all(|c| c.is_ascii_alphanumeric() || "/-._~%+".contains(c) || is_visible(c));
        within(is_path.then(|| format!("{host}/{path}"))?, ADDRESS_LIMIT)
    }
);

checked_text!(
    /// The hash of a commit, with 40 or 64 digits.
    #[schemars(extend("pattern" = "^([0-9a-f]{40}|[0-9a-f]{64})$"))]
    CommitId,
    "commit",
    "40 or 64 hexadecimal digits",
    |text| {
        let hash = text.trim().to_ascii_lowercase();
        (matches!(hash.len(), 40 | 64) && hash.bytes().all(|b| b.is_ascii_hexdigit())).then_some(hash)
    }
);

checked_text!(
    /// The web address of a pull or merge request, which ends with its number.
    #[schemars(extend("maxLength" = ADDRESS_LIMIT))]
    #[schemars(extend("pattern" = r"^https?://[A-Za-z0-9][A-Za-z0-9.-]+(:[0-9]*)?/([A-Za-z0-9._~%+-]*/)*[0-9]{1,18}$"))]
    PullRequest,
    "pull request",
    "a URL that ends with a number, such as `https://github.com/acme/infrastructure/pull/42`",
    |text| {
        let text = text.trim();
        let (authority, path) =
            text.strip_prefix("https://").or_else(|| text.strip_prefix("http://"))?.split_once('/')?;
        host(authority)?;
        let is_path = path.bytes().all(|b| b.is_ascii_alphanumeric() || b"/-._~%+".contains(&b));
        let number = path.rsplit('/').next()?;
        let is_number = (1..=18).contains(&number.len()) && number.bytes().all(|b| b.is_ascii_digit());
        within((is_path && is_number).then(|| text.to_owned())?, ADDRESS_LIMIT)
    }
);

impl Message {
    /// The first line.
    pub fn subject(&self) -> &str {
        self.0.lines().next().unwrap_or_default()
    }

    /// `text` as a message, without what exceeds the limit. `None` if it is empty.
    pub fn shortened(text: &str) -> Option<Self> {
        text.parse().ok().or_else(|| shorten(text, MESSAGE_LIMIT)?.parse().ok())
    }
}

impl Label {
    /// `text` as a label, without what exceeds the limit. `None` if it is empty.
    pub fn shortened(text: &str) -> Option<Self> {
        text.parse().ok().or_else(|| shorten(text, LABEL_LIMIT)?.parse().ok())
    }
}

impl RepositoryName {
    /// The host, such as `github.com`.
    pub fn host(&self) -> &str {
        self.0.split('/').next().unwrap_or_default()
    }

    /// Whether both are the same repository. GitHub and GitLab ignore the letter case of names.
    pub fn is_same(&self, other: &Self) -> bool {
        self.0.eq_ignore_ascii_case(&other.0)
    }
}

impl CommitId {
    /// The first eight digits, by which people recognise a commit.
    pub fn short(&self) -> &str {
        self.0.get(..8).unwrap_or(&self.0)
    }
}

impl PullRequest {
    /// The number.
    pub fn number(&self) -> &str {
        self.0.rsplit('/').next().unwrap_or_default()
    }
}

/// A pull request: its repository and its number there.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PullRequestId {
    /// The repository, such as `github.com/acme/infrastructure`.
    pub repository: RepositoryName,
    /// The number.
    pub number: u64,
}

impl PullRequestId {
    /// Whether both are the same pull request, whatever the letter case of the repository.
    pub fn is_same(&self, other: &Self) -> bool {
        self.number == other.number && self.repository.is_same(&other.repository)
    }

    /// The pull request with this web address.
    pub fn of(address: &PullRequest) -> Option<Self> {
        let (place, number) = address.as_str().rsplit_once('/')?;
        let place = ["/pull", "/-/merge_requests", "/merge_requests"].iter().find_map(|end| place.strip_suffix(end))?;
        Some(Self { repository: place.parse().ok()?, number: number.parse().ok()? })
    }
}

/// `github.com/acme/infrastructure#42`
impl fmt::Display for PullRequestId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}#{}", self.repository, self.number)
    }
}

fn within(text: String, limit: usize) -> Option<String> {
    (1..=limit).contains(&text.chars().count()).then_some(text)
}

fn shorten(text: &str, limit: usize) -> Option<String> {
    let text = bare(text);
    (text.chars().count() > limit).then(|| text.chars().take(limit - 1).chain(['…']).collect())
}

/// `text` without spaces and byte order marks around it.
fn bare(text: &str) -> &str {
    text.trim_matches(|c: char| c.is_whitespace() || c == '\u{feff}')
}

/// The lines of a text, whatever their ends, without control characters and without spaces at their ends.
fn lines(text: &str) -> Vec<String> {
    let text = text.replace("\r\n", "\n");
    let is_end = |c: char| matches!(c, '\n' | '\r' | '\u{b}' | '\u{c}' | '\u{85}' | '\u{2028}' | '\u{2029}');
    let shown = |c: char| if c.is_control() { ' ' } else { c };
    let line = |line: &str| line.chars().map(shown).collect::<String>().trim_end().to_owned();
    text.split(is_end).map(line).collect()
}

/// The host of an authority without a user.
fn host(authority: &str) -> Option<String> {
    let (host, port) = authority.split_once(':').unwrap_or((authority, ""));
    // A single letter is a drive of Windows.
    let is_host = host.len() > 1
        && host.starts_with(|c: char| c.is_ascii_alphanumeric())
        && host.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'.' || b == b'-');
    (is_host && port.bytes().all(|b| b.is_ascii_digit())).then(|| host.to_ascii_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn repository(address: &str) -> Option<String> {
        address.parse::<RepositoryName>().ok().map(|name| name.0)
    }

    #[test]
    fn a_repository_is_its_host_and_path_however_it_is_written() {
        for address in [
            "github.com/acme/infra",
            "https://github.com/acme/infra.git",
            "https://GitHub.com/acme/infra/",
            "https://ana:Summer2024!@github.com/acme/infra.git",
            "https://x-access-token:ghs_abc@github.com:443/acme/infra?private_token=abc#abc",
            "ssh://git@github.com:22/acme/infra.git",
            "git@github.com:acme/infra.git",
            "git@github.com:/acme/infra.git\n",
        ] {
            assert_eq!(repository(address).as_deref(), Some("github.com/acme/infra"), "{address}");
        }
        assert_eq!(
            repository("https://dev.azure.com/acme/My%20App/_git/infra").unwrap(),
            "dev.azure.com/acme/My%20App/_git/infra"
        );
    }

    #[test]
    fn the_letter_case_of_a_repository_makes_no_difference() {
        let [one, other, third]: [RepositoryName; 3] =
            ["github.com/Acme/Infra", "https://GitHub.com/acme/infra.git", "github.com/acme/infra2"]
                .map(|text| text.parse().unwrap());
        assert!(one.is_same(&other) && !one.is_same(&third));
        assert_eq!(other.host(), "github.com");
    }

    #[test]
    fn an_address_without_a_host_or_with_a_doubtful_one_is_no_repository() {
        for address in [
            "",
            "origin",
            "/srv/git/infra.git",
            "../infra",
            "./infra",
            "file:///srv/git/infra",
            "C:\\git\\infra",
            "C:/git/infra",
            "codecommit://infra",
            "https://github.com",
            "https://github.com/",
            // Git reads passwords with a slash in another way than a browser does.
            "https://ana:Summer/2024@github.com/acme/infra",
            "https://ana:20/24@github.com/acme/infra",
            "https://sum/mer@github.com/acme/infra",
            "ana:Summer2024@github.com:acme/infra",
        ] {
            assert_eq!(repository(address), None, "{address}");
        }
    }

    #[test]
    fn texts_have_one_form_and_reading_them_again_changes_nothing() {
        let message: Message =
            " \u{feff} Open port 443 \r\n\r\nfor\tthe shop\u{2028}\u{1b}[31mred\r\n\r\n".parse().unwrap();
        assert_eq!(message.as_str(), "Open port 443\n\nfor the shop\n [31mred");
        assert_eq!(message.subject(), "Open port 443");
        assert_eq!(message.as_str().parse::<Message>().unwrap(), message);
        assert_eq!("feature/\nx".parse::<Label>().unwrap().as_str(), "feature/ x");
        for empty in ["", " \r\n\t", "\u{feff}", "\u{0}"] {
            assert!(empty.parse::<Message>().is_err() && Message::shortened(empty).is_none(), "{empty:?}");
        }
        let long = "é".repeat(MESSAGE_LIMIT + 1);
        assert!(long.parse::<Message>().is_err());
        assert_eq!(Message::shortened(&long).unwrap().as_str(), format!("{}…", "é".repeat(MESSAGE_LIMIT - 1)));
    }

    #[test]
    fn a_pull_request_is_a_web_address_with_a_number() {
        let request: PullRequest = "https://gitlab.example:8443/acme/infra/-/merge_requests/42".parse().unwrap();
        assert_eq!(request.number(), "42");
        for bad in [
            "42",
            "https://github.com",
            "https://github.com/acme/infra/pull/",
            "javascript://x/1",
            "https://a:b@github.com/1",
            "https://github.com/a b/1",
            "https://github.com/<x>/1",
            "https://github.com/x|y/1",
        ] {
            assert!(bad.parse::<PullRequest>().is_err(), "{bad}");
        }
    }

    #[test]
    fn a_commit_is_a_whole_hash() {
        let commit: CommitId = "0123456789ABCDEF0123456789abcdef01234567\n".parse().unwrap();
        assert_eq!((commit.as_str(), commit.short()), ("0123456789abcdef0123456789abcdef01234567", "01234567"));
        assert!("0123456".parse::<CommitId>().is_err() && "HEAD".parse::<CommitId>().is_err());
    }
}
