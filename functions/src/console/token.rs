//! The token of a decision. It names a run and the projection that the page has shown, and is signed with the secret of the session. So
//! it is valid for one person, until the session ends (`R49`).

use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_control::Refusal;
use plangate_records::run::Run;

use crate::secret::Secret;

/// In place of the digest, for a run that is renewed.
const NO_PROJECTION: &str = "-";

/// A token that the console has made for the present session.
pub(super) struct Token {
    pub(super) run: RunId,
    /// The projection on the page.
    pub(super) projection: Option<Digest>,
    /// How many findings the run had when the page was made.
    pub(super) findings: u64,
    /// How many critical findings the page has shown.
    pub(super) critical: u64,
    /// What tells it from all other tokens.
    pub(super) id: Digest,
}

impl Token {
    /// The text of a new token: `RUN.PROJECTION.RANDOM.FINDINGS.CRITICAL.SIGNATURE`.
    pub(super) fn issue(
        session: &Secret,
        run: &Run,
        projection: Option<Digest>,
        critical: u64,
    ) -> Result<String, Refusal> {
        let projection = projection.map_or_else(|| NO_PROJECTION.to_owned(), |digest| digest.to_string());
        let content =
            format!("{}.{projection}.{}.{}.{critical}", run.id, Secret::random()?.reveal(), run.findings_total());
        Ok(format!("{content}.{}", session.sign(&content)))
    }

    pub(super) fn verify(session: &Secret, text: &str) -> Option<Self> {
        let (content, signature) = text.rsplit_once('.')?;
        if !session.has_signed(content, signature) {
            return None;
        }
        let mut parts = content.split('.');
        let run = parts.next()?.parse().ok()?;
        let projection = match parts.next()? {
            NO_PROJECTION => None,
            digest => Some(digest.parse().ok()?),
        };
        let findings = parts.nth(1)?.parse().ok()?;
        let critical = parts.next()?.parse().ok()?;
        // A signature has several spellings, so it is no part of the id.
        Some(Self { run, projection, findings, critical, id: Digest::of(content.as_bytes()) })
    }
}
