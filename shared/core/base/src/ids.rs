//! Identifiers of runs, workspaces, persons, documents and requests. They are checked when they are read.

use crate::schema;
use crate::time::Timestamp;

const CROCKFORD: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";

/// The error for a text that is not of the expected kind.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a {kind}: expected {expected}")]
pub struct InvalidText {
    pub(crate) kind: &'static str,
    pub(crate) expected: &'static str,
}

fn crockford(text: &str, length: usize) -> bool {
    text.len() == length && text.bytes().all(|b| CROCKFORD.contains(&b))
}

checked_text!(
    /// The id of a run: `run-` and 26 characters. The first ten contain the time of the proposal, so that ids sort by
    /// age.
    #[schemars(rename = "common.v1.run_id", extend("pattern" = schema::expand("^<run>$")))]
    RunId, "run id", "`run-` and 26 characters of 0-9 a-z without i, l, o, u",
    if |text| text.strip_prefix("run-").is_some_and(|rest| crockford(rest, 26))
);

checked_text!(
    /// The id of a workspace: `ws-` and 16 random characters. It is independent of the name, so it never changes.
    #[schemars(rename = "common.v1.workspace_id", extend("pattern" = schema::expand("^<workspace>$")))]
    WorkspaceId, "workspace id", "`ws-` and 16 characters of 0-9 a-z without i, l, o, u",
    if |text| text.strip_prefix("ws-").is_some_and(|rest| crockford(rest, 16))
);

checked_text!(
    /// The name of a person or a bot, as their principal defines it.
    #[schemars(rename = "common.v1.person", extend("pattern" = "^[a-z0-9][a-z0-9._@-]{0,63}$"))]
    Person, "person", "1 to 64 characters of a-z 0-9 . _ - @, starting with a letter or digit",
    if |text| (1..=64).contains(&text.len())
        && text.bytes().next().is_some_and(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
        && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b"._-@".contains(&b))
);

checked_text!(
    /// The id of a configuration document other than a workspace.
    #[schemars(rename = "common.v1.document_id", extend("pattern" = "^[a-z0-9][a-z0-9-]{0,63}$"))]
    DocumentId, "document id", "1 to 64 characters of a-z 0-9 -, starting with a letter or digit",
    if |text| (1..=64).contains(&text.len())
        && text.bytes().next().is_some_and(|b| b.is_ascii_lowercase() || b.is_ascii_digit())
        && text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-')
);

checked_text!(
    /// The id of a configuration change that requires a second administrator: `chg-` and 16 characters, computed from
    /// the change.
    #[schemars(rename = "common.v1.change_id", extend("pattern" = "^chg-[0-9a-f]{16}$"))]
    ChangeId, "change id", "`chg-` and 16 characters of 0-9 a-f",
    if |text| text.strip_prefix("chg-").is_some_and(|rest| rest.len() == 16 && rest.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f')))
);

checked_text!(
    /// An idempotency key of 8 to 64 characters. The caller chooses it, so that the request can be retried safely.
    #[schemars(rename = "common.v1.request_id", extend("pattern" = "^[A-Za-z0-9_-]{8,64}$"))]
    RequestId, "request id", "8 to 64 characters of A-Z a-z 0-9 _ -",
    if |text| (8..=64).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_' || b == b'-')
);

impl RunId {
    /// The id of a run that is proposed at `now`, with ten random bytes.
    pub fn new(now: Timestamp, randomness: [u8; 10]) -> Self {
        let milliseconds = u128::from(now.unix_seconds().unsigned_abs()) * 1000;
        let noise = randomness.iter().fold(0_u128, |bits, byte| bits << 8 | u128::from(*byte));
        Self(format!("run-{}", encode::<26>(milliseconds << 80 | noise)))
    }

    /// The time of the proposal according to the id, if it is valid.
    pub fn proposed_at(&self) -> Option<Timestamp> {
        let digit = |byte: u8| CROCKFORD.iter().position(|other| *other == byte).map(|digit| digit as u64);
        let time = self.0.bytes().skip(4).take(10);
        let milliseconds = time.map(digit).try_fold(0_u64, |bits, digit| Some(bits << 5 | digit?))?;
        Timestamp::from_unix_seconds(i64::try_from(milliseconds / 1000).ok()?).ok()
    }
}

impl Person {
    /// The control plane, as the proposer of drift checks. No person may have this name.
    pub fn gate() -> Self {
        Self("plangate".to_owned())
    }

    /// How the console calls a reader without a principal. The grants of a person with this name are not the reader's.
    pub fn guest() -> Self {
        Self("guest".to_owned())
    }
}

impl WorkspaceId {
    /// A new id with ten random bytes.
    pub fn new(randomness: [u8; 10]) -> Self {
        let noise = randomness.iter().fold(0_u128, |bits, byte| bits << 8 | u128::from(*byte));
        Self(format!("ws-{}", encode::<16>(noise)))
    }
}

/// The lowest `5 * N` bits as `N` characters.
fn encode<const N: usize>(bits: u128) -> String {
    (0..N)
        .rev()
        .filter_map(|place| CROCKFORD.get((bits >> (5 * place) & 31) as usize))
        .map(|byte| char::from(*byte))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_ids_sort_by_time() {
        let early = RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [255; 10]);
        let late = RunId::new("2026-11-30T05:00:01Z".parse().unwrap(), [0; 10]);
        assert!(early < late);
        assert_eq!(early.as_str().parse::<RunId>().unwrap(), early);
        assert_eq!(early.proposed_at().unwrap().to_string(), "2026-11-30T05:00:00Z");
        let never: RunId = "run-zzzzzzzzzzzzzzzzzzzzzzzzzz".parse().unwrap();
        assert_eq!(never.proposed_at(), None);
    }

    #[test]
    fn a_workspace_id_cannot_be_a_name() {
        assert_eq!(WorkspaceId::new([7; 10]).as_str().parse::<WorkspaceId>().unwrap(), WorkspaceId::new([7; 10]));
        for bad in
            ["payments-prod", "ws-payments", "ws-00000000000000000", "ws-000000000000000u", "WS-0000000000000000"]
        {
            assert!(bad.parse::<WorkspaceId>().is_err(), "`{bad}`");
        }
    }
}
