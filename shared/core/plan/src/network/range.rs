//! Address ranges.

use std::fmt;
use std::net::IpAddr;

/// A range of addresses of one family, from the first to the last address.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct AddressRange {
    /// Whether the addresses are IPv6 addresses.
    pub v6: bool,
    pub first: u128,
    pub last: u128,
}

impl AddressRange {
    /// Parses an address or a range such as `10.0.0.0/8`. Address bits after the prefix are ignored.
    pub fn parse(text: &str) -> Option<Self> {
        let (address, bits) = match text.split_once('/') {
            Some((address, bits)) if bits.bytes().all(|byte| byte.is_ascii_digit()) => {
                (address, Some(bits.parse::<u32>().ok()?))
            }
            Some(_) => return None,
            None => (text, None),
        };
        let (v6, number, width) = match address.parse().ok()? {
            IpAddr::V4(address) => (false, u128::from(u32::from(address)), 32),
            IpAddr::V6(address) => (true, u128::from(address), 128),
        };
        let free = width - bits.filter(|bits| *bits <= width).or(bits.is_none().then_some(width))?;
        let rest = if free == 0 { 0 } else { u128::MAX >> (128 - free) };
        Some(Self { v6, first: number & !rest, last: number | rest })
    }

    /// Whether it has all addresses of its family.
    pub const fn is_everything(&self) -> bool {
        self.prefix() == 0
    }

    /// Whether it is larger than the network of one company.
    pub fn is_vast(&self) -> bool {
        self.prefix() < if self.v6 { 32 } else { 16 } && !self.is_private()
    }

    /// Whether the internet does not route it.
    pub fn is_private(&self) -> bool {
        Self::private().any(|range| range.covers(self))
    }

    pub fn has_private_part(&self) -> bool {
        Self::private().any(|range| self.covers(&range))
    }

    fn private() -> impl Iterator<Item = Self> {
        ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"]
            .into_iter()
            .filter_map(Self::parse)
    }

    const fn prefix(&self) -> u32 {
        (if self.v6 { 128 } else { 32 }) - (self.last - self.first).count_ones()
    }

    /// Whether an address can be in both. One of the other family can belong to the same host.
    pub const fn may_meet(&self, other: &Self) -> bool {
        self.v6 != other.v6 || (self.first <= other.last && other.first <= self.last)
    }

    /// Whether this range contains all addresses of `other`.
    pub const fn covers(&self, other: &Self) -> bool {
        self.v6 == other.v6 && self.first <= other.first && other.last <= self.last
    }
}

impl fmt::Display for AddressRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let first = match u32::try_from(self.first) {
            Ok(first) if !self.v6 => IpAddr::V4(first.into()),
            _ => IpAddr::V6(self.first.into()),
        };
        write!(f, "{}/{}", first, self.prefix())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_ranges_can_be_written_differently() {
        let range = |text| AddressRange::parse(text).unwrap();
        assert_eq!(range("10.1.2.3/8"), range("10.0.0.0/8"));
        assert_eq!(range("0::0/00"), range("::/0"));
        assert_eq!(range("192.0.2.1"), range("192.0.2.1/32"));
        assert!(range("::/0").covers(&range("2001:db8::/32")));
        assert!(range("0.0.0.0/0").covers(&range("255.255.255.255")));
        assert!(!range("::/0").covers(&range("0.0.0.0/0")), "families are apart");
        assert!(!range("10.0.0.0/9").covers(&range("10.0.0.0/8")));
        for text in ["", "10.0.0.0/33", "::/129", "10.0.0.0/", "10.0.0.0/+8", "10.0.0/8", "pl-1", "1.2.3.4/8/8"] {
            assert_eq!(AddressRange::parse(text), None, "{text}");
        }
    }
}
