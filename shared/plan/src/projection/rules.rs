//! The numbered versions of the rules by which a plan is projected.

/// What a projection hides. The runner computes a projection again before the apply, so a released version never changes.
/// Older versions only confirm digests: nothing is shown by them that the newest one hides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rules {
    /// Release 0.1: plain copies of marked strings are hidden.
    V1 = 1,
    /// Release 0.2: encoded copies too, but only of strings that look like secrets.
    V2 = 2,
    /// Release 0.3: copies of all marked values, with listed exceptions. Hidden values have outlines.
    V3 = 3,
    /// Release 0.4: encodings are decoded, and credentials and former secrets need no mark. A marked container does not make
    /// its ordinary words secret. Unknown values have origins, and a new attribute of a provider is no drift.
    V4 = 4,
}

impl Rules {
    /// The rules of this release.
    pub const NEWEST: Self = Self::V4;

    /// The newest rules by which a runner that names the version `known` can compute a projection in `format`.
    pub(super) const fn of_runner(known: u32, format: u32) -> Self {
        match (known, format) {
            (4.., _) => Self::V4,
            (3, _) => Self::V3,
            (2, 2..) => Self::V2,
            _ => Self::V1,
        }
    }
}
