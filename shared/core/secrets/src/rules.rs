//! The numbered versions of the redaction rules.

/// A version of the rules. The runner recomputes a projection before the apply, so a released version never changes: a fix applies
/// from the next version on. Older versions only confirm digests, and may show nothing that the newest one redacts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RedactionVersion {
    /// Release 0.1 redacts plain copies of marked strings.
    V1 = 1,
    /// Release 0.2 also redacts encoded copies, but only of strings that look like secrets.
    V2 = 2,
    /// Release 0.3 redacts copies of all marked values, with listed exceptions. Redacted values have outlines.
    V3 = 3,
    /// Release 0.4 decodes nested encodings, and finds credentials and former secrets without a mark. Unknown values have origins,
    /// and a new attribute of a provider is no drift.
    V4 = 4,
    /// Release 0.5 leaves IAM's grammar, the run's accounts and Lambda runtimes readable. It decodes an encoding after any `NAME=`,
    /// and finds withheld values inside marked ones.
    V5 = 5,
    /// Release 0.6 redacts the outputs of other states and what Helm or a template renders from a secret. It parses YAML, and leaves the `image` and
    /// `host` of marked JSON readable.
    V6 = 6,
    /// Release 0.7 omits the free text of drift that stays. It redacts what a block with a telling label generates, the data of a
    /// Kubernetes `Secret`, and the value of an API Gateway key. It leaves the code of a domain's verification record readable.
    V7 = 7,
}

impl RedactionVersion {
    /// The rules of this release.
    pub const NEWEST: Self = Self::V7;
}
