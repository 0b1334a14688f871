//! What a provider has answered to the calls about its schemas. It is stored as a ZIP archive with one member for each call.

use std::io::{Cursor, Read as _, Write as _};

use bytes::Bytes;
use zip::result::ZipResult;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

/// The most bytes of an answer, and of a stored recording. The provider for AWS answers with 7 MB.
pub(crate) const BYTES: u64 = 256 << 20;

/// The body of a gRPC request without fields: no compression, and the length zero.
pub(crate) const EMPTY_REQUEST: &[u8] = &[0; 5];

/// The major version of the protocol between engine and provider.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Protocol {
    V5 = 5,
    V6 = 6,
}

impl Protocol {
    /// The path of the call for the schemas of the provider, its resources and its data sources.
    pub(crate) const fn schema_call(self) -> &'static str {
        match self {
            Self::V5 => "/tfplugin5.Provider/GetSchema",
            Self::V6 => "/tfplugin6.Provider/GetProviderSchema",
        }
    }

    /// The path of the call for the identities of resources, which Terraform makes since 1.12.
    pub(crate) const fn identities_call(self) -> &'static str {
        match self {
            Self::V5 => "/tfplugin5.Provider/GetResourceIdentitySchemas",
            Self::V6 => "/tfplugin6.Provider/GetResourceIdentitySchemas",
        }
    }
}

/// The answers of a provider, each as the body of its gRPC response.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Recording {
    pub(crate) protocol: Protocol,
    pub(crate) schema: Bytes,
    /// None if the provider is older than this call.
    pub(crate) identities: Option<Bytes>,
}

impl Recording {
    /// The archive.
    pub(crate) fn to_bytes(&self) -> ZipResult<Vec<u8>> {
        let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
        let answers = [
            (self.protocol.schema_call(), Some(&self.schema)),
            (self.protocol.identities_call(), self.identities.as_ref()),
        ];
        for (call, answer) in answers {
            let Some(answer) = answer else { continue };
            archive.start_file(member_name(call), SimpleFileOptions::default())?;
            archive.write_all(answer)?;
        }
        Ok(archive.finish()?.into_inner())
    }

    /// Reads an archive. None if it is damaged, or has something else than the answers of one protocol.
    pub(crate) fn parse(bytes: &[u8]) -> Option<Self> {
        let mut archive = ZipArchive::new(Cursor::new(bytes)).ok()?;
        let has = |call: &str| archive.index_for_name(member_name(call)).is_some();
        let protocol = [Protocol::V5, Protocol::V6].into_iter().find(|protocol| has(protocol.schema_call()))?;
        let identities = match archive.len() {
            1 => None,
            2 => Some(answer(&mut archive, protocol.identities_call())?),
            _ => return None,
        };
        Some(Self { protocol, schema: answer(&mut archive, protocol.schema_call())?, identities })
    }
}

fn member_name(call: &str) -> &str {
    call.trim_start_matches('/')
}

fn answer(archive: &mut ZipArchive<Cursor<&[u8]>>, call: &str) -> Option<Bytes> {
    let mut bytes = Vec::new();
    archive.by_name(member_name(call)).ok()?.take(BYTES + 1).read_to_end(&mut bytes).ok()?;
    (bytes.len() as u64 <= BYTES).then(|| bytes.into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_recording_is_read_as_it_was_or_not_at_all() {
        for (protocol, identities) in [(Protocol::V5, None), (Protocol::V6, Some(Bytes::from_static(b"identities")))] {
            let recording = Recording { protocol, schema: Bytes::from_static(b"the schema of a provider"), identities };
            let bytes = recording.to_bytes().unwrap();
            assert_eq!(Recording::parse(&bytes).as_ref(), Some(&recording));
            for at in 0..bytes.len() {
                assert_eq!(Recording::parse(&bytes[..at]), None, "cut at {at}");
                let mut damaged = bytes.clone();
                damaged[at] ^= 0x10;
                assert!(Recording::parse(&damaged).is_none_or(|read| read == recording), "damaged at {at}");
            }
        }
    }
}
