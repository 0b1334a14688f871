//! The releases of plangate, as clients and control planes state them.

use plangate_base::record_format::RecordFormat;

/// The header with the release whose answers a client understands. In an answer, it has the release of the control plane.
pub const RELEASE_HEADER: &str = "plangate-release";

/// A release: `0.2`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Release(u32, u32);

impl Release {
    /// Release 0.1.
    pub const V0_1: Self = Self(0, 1);
    /// Release 0.2, the last one whose programs state no release.
    pub const V0_2: Self = Self(0, 2);
    /// Release 0.3.
    pub const V0_3: Self = Self(0, 3);
    /// Release 0.4.
    pub const V0_4: Self = Self(0, 4);
    /// Release 0.5.
    pub const V0_5: Self = Self(0, 5);
    /// Release 0.6.
    pub const V0_6: Self = Self(0, 6);
    /// Release 0.7.
    pub const V0_7: Self = Self(0, 7);
    /// Release 0.8.
    pub const V0_8: Self = Self(0, 8);
    /// The release of this program.
    pub const CURRENT: Self = Self::V0_8;

    /// Reads `0.3`, or a version such as `0.3.1`.
    pub fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.trim().split('.').map(|number| number.parse().ok());
        Some(Self(numbers.next()??, numbers.next()??))
    }

    /// The number of the newest record format that the release reads.
    pub const fn record_format(self) -> u32 {
        self.1
    }

    /// The oldest release that has to read records of this format.
    pub fn of_format(format: RecordFormat) -> Self {
        Self::parse(format.release()).unwrap_or(Self::V0_1)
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
        assert_eq!(RecordFormat::of_parameter(&Release::CURRENT.record_format().to_string()), RecordFormat::NEWEST);
        assert!(Release::parse("0.10") > Release::parse(" 0.9.4"));
        assert_eq!(["", "3", "0.x", "latest"].map(Release::parse), [None; 4]);
    }
}
