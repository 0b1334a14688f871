//! The archive: the keys of events in the locked bucket, and records of detected tampering.
//!
//! The key of an event depends only on its chain and its number, not on its content. So a changed event has the same
//! key as the original, which is locked. The events of runs are grouped by day, for queries by time.

use plangate_base::digest::Digest;
use plangate_base::schema_tag;
use plangate_base::untrusted::UntrustedError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::audit::Chain;
use crate::audit::seal::canonical;

/// The prefix of events.
pub const EVENTS: &str = "events/";
/// The prefix of witnesses.
pub const WITNESSES: &str = "witnesses/";
/// The prefix of tampering records.
pub const TAMPERING: &str = "tampering/";

/// A number in a chain, in the form that sorts as text. Table keys and object keys use it.
pub fn place_key(seq: u64) -> String {
    format!("{seq:010}")
}

/// Reads a number in exactly that form.
pub fn parse_place(text: &str) -> Option<u64> {
    text.parse().ok().filter(|seq| *seq > 0 && place_key(*seq) == text)
}

/// The key prefix of a chain's events.
pub fn chain_prefix(chain: &Chain) -> String {
    match chain {
        Chain::Run(id) => {
            let day = id.proposed_at().map(|at| at.to_string());
            let day = day.as_deref().and_then(|text| text.get(..10)).unwrap_or("unknown");
            format!("{EVENTS}run/{day}/{id}/")
        }
        Chain::Workspace(id) => format!("{EVENTS}ws/{id}/"),
        Chain::Gate | Chain::RefusedCallers => format!("{EVENTS}{chain}/"),
    }
}

/// The key of an event.
pub fn event_key(chain: &Chain, seq: u64) -> String {
    format!("{}{}.json", chain_prefix(chain), place_key(seq))
}

/// The chain and the number in the key of an event, if it is one.
pub fn parse_event_key(key: &str) -> Option<(Chain, u64)> {
    let rest = key.strip_prefix(EVENTS)?;
    let (folder, file) = rest.rsplit_once('/')?;
    let seq: u64 = file.strip_suffix(".json")?.parse().ok()?;
    let chain: Chain = match folder.rsplit_once('/') {
        Some((run, id)) if run.starts_with("run/") => format!("run/{id}").parse().ok()?,
        _ => folder.parse().ok()?,
    };
    (event_key(&chain, seq) == key).then_some((chain, seq))
}

/// The key of a witness.
pub fn witness_key(seq: u64) -> String {
    format!("{WITNESSES}{}.json", place_key(seq))
}

/// The number in the key of a witness, if it is one.
pub fn parse_witness_key(key: &str) -> Option<u64> {
    let seq = key.strip_prefix(WITNESSES)?.strip_suffix(".json")?.parse().ok()?;
    (witness_key(seq) == key).then_some(seq)
}

schema_tag!(pub TamperingSchema = "plangate.tampering.v1");

/// The kind of tampering: an audit event was overwritten or removed, differs between the archive and the table, is
/// missing from the table, or is invalid.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "tampering.v1.kind")]
pub enum TamperingKind {
    /// An event was overwritten in the table.
    Modified,
    /// An event was deleted from the table.
    Removed,
    /// The table and the archive have different events with this number.
    Different,
    /// The table lacks an event, although its chain has later ones.
    Missing,
    /// An item in the table is not an event, or does not match its digest.
    Invalid,
}

/// Tampering with the audit log that the control plane detected. The record has no timestamp, so the same tampering
/// always produces the same record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "tampering.v1", title = "A record of tampering")]
pub struct Tampering {
    /// Always `plangate.tampering.v1`.
    pub schema: TamperingSchema,
    /// The kind.
    pub kind: TamperingKind,
    /// The partition key of the item.
    pub pk: String,
    /// The sort key of the item.
    pub sk: String,
    /// The digest of the original event, or of the event in the archive.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub before: Option<Digest>,
    /// The digest of the current content.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub after: Option<Digest>,
    /// The current content, if it is text.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub found: Option<String>,
    /// The id of the DynamoDB stream record that revealed the tampering, if there is one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub stream_record: Option<String>,
}

impl Tampering {
    /// The key and the canonical bytes of the record.
    ///
    /// # Errors
    /// The record cannot be written as JSON, or is too large.
    pub fn seal(&self) -> Result<(String, String), UntrustedError> {
        let bytes = canonical(self)?;
        let digest = Digest::of(bytes.as_bytes()).hex();
        let folder = if let Ok(chain) = self.pk.parse::<Chain>() { chain.to_string() } else { "stray".to_owned() };
        Ok((format!("{TAMPERING}{folder}/{digest}.json"), bytes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_exact_key_of_an_event_is_read() {
        let id = plangate_base::ids::RunId::new("2026-11-30T05:00:00Z".parse().unwrap(), [7; 10]);
        let run = format!("run/{id}");
        for chain in [run.as_str(), "ws/ws-0123456789abcdef", "gate", "strangers"] {
            let chain: Chain = chain.parse().unwrap();
            let key = event_key(&chain, 12);
            assert_eq!(parse_event_key(&key), Some((chain, 12)), "{key}");
        }
        let key = event_key(&run.parse().unwrap(), 1);
        assert_eq!(key, format!("events/run/2026-11-30/{id}/0000000001.json"));
        for other in [
            key.replace("2026-11-30", "2026-11-29"),
            key.replace("0000000001", "1"),
            "events/gate/0000000001.jsonx".to_owned(),
            "events/0000000001.json".to_owned(),
            "witnesses/0000000001.json".to_owned(),
        ] {
            assert_eq!(parse_event_key(&other), None, "{other}");
        }
        assert_eq!(parse_witness_key(&witness_key(7)), Some(7));
        assert_eq!(parse_witness_key("witnesses/7.json"), None);
    }

    #[test]
    fn the_same_tampering_results_in_the_same_record() {
        let noticed = Tampering {
            schema: TamperingSchema::V1,
            kind: TamperingKind::Removed,
            pk: "gate".to_owned(),
            sk: "0000000001".to_owned(),
            before: Some(Digest::of(b"x")),
            after: None,
            found: None,
            stream_record: Some("1".to_owned()),
        };
        assert_eq!(noticed.seal().unwrap(), noticed.clone().seal().unwrap());
        let stray = Tampering { pk: "../../x".to_owned(), ..noticed };
        assert!(stray.seal().unwrap().0.starts_with("tampering/stray/"));
    }
}
