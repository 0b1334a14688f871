//! The releases of plangate, as clients and control planes state them.

use plangate_base::version;

/// The header with the release of a client. In an answer, it has the release of the control plane.
pub const RELEASE_HEADER: &str = "plangate-release";

/// A release: `0.2`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release(u32, u32);

impl Release {
    /// The oldest release whose clients can read the answers of this one. A new status of runs has to raise it, because
    /// clients show an unknown status as `failed`.
    pub const OLDEST_CLIENT: Self = Self(0, 8);
    /// The release of this program.
    pub const CURRENT: Self = Self(0, 9);

    /// Reads `0.3`, or a version such as `0.3.1`.
    pub fn parse(text: &str) -> Option<Self> {
        let (major, minor) = version::major_and_minor(text.trim())?;
        Some(Self(major, minor))
    }
}

impl std::fmt::Display for Release {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_compare_as_numbers_and_the_current_one_is_the_version() {
        assert_eq!(Release::parse(env!("CARGO_PKG_VERSION")), Some(Release::CURRENT));
        assert!(Release::parse("0.10") > Release::parse(" 0.9.4"));
        assert_eq!(["", "3", "0.x", "latest"].map(Release::parse), [None; 4]);
    }
}
