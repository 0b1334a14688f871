//! What a rule consists of.

use std::fmt;

use crate::network::range::AddressRange;

const MAX_PROTOCOL_BYTES: usize = 32;

/// One rule for one peer, which allows or denies traffic.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rule {
    /// The first rule that matches a packet decides.
    pub order: u64,
    pub allows: bool,
    pub traffic: Traffic,
    pub peer: Peer,
}

impl Rule {
    /// A rule of a list that has no order and no denials.
    pub const fn allowing(traffic: Traffic, peer: Peer) -> Self {
        Self { order: 0, allows: true, traffic, peer }
    }
}

/// The other end of a connection.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Peer {
    Addresses(AddressRange),
    /// The id of a security group or a prefix list.
    Named(String),
    /// The security group of the rule.
    Itself,
    /// An id in this attribute that is unknown or redacted. Only a redacted one has an `identity`, which tells it from others.
    Unseen {
        attribute: &'static str,
        identity: Option<Box<str>>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Protocol {
    All,
    Tcp,
    Udp,
    Icmp,
    IcmpV6,
    /// A number, a keyword or any other text. AWS ignores the ports of these.
    Other(String),
    /// A route's target, with its attribute. Routes to the same target cover each other as rules of one protocol do.
    Via(&'static str, Peer),
}

impl Protocol {
    pub fn parse(text: &str) -> Option<Self> {
        let name = text.to_ascii_lowercase();
        match name.as_str() {
            "-1" | "all" => Some(Self::All),
            "tcp" | "6" => Some(Self::Tcp),
            "udp" | "17" => Some(Self::Udp),
            "icmp" | "1" => Some(Self::Icmp),
            "icmpv6" | "58" => Some(Self::IcmpV6),
            "" => None,
            _ => Some(Self::Other(name)),
        }
    }

    pub fn includes(&self, other: &Self) -> bool {
        *self == Self::All || self == other
    }

    pub const fn has_ports(&self) -> bool {
        matches!(self, Self::Tcp | Self::Udp)
    }

    pub const fn is_icmp(&self) -> bool {
        matches!(self, Self::Icmp | Self::IcmpV6)
    }
}

/// A protocol and its ports. It reads "port 22" for TCP, "UDP ports 500-501", "all ports", "ICMP" or "protocol `47`".
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Traffic {
    pub protocol: Protocol,
    /// The first and the last. An ICMP message has the number `type * 256 + code`.
    pub ports: (u32, u32),
}

impl Traffic {
    pub const ALL: Self = Self::all_of(Protocol::All);
    const ALL_PORTS: (u32, u32) = (0, 0xffff);

    pub const fn all_of(protocol: Protocol) -> Self {
        Self { protocol, ports: Self::ALL_PORTS }
    }

    /// The two numbers are the first and the last port, or the ICMP type and code, where `-1` means all.
    pub fn new(protocol: Protocol, from: i64, to: i64) -> Option<Self> {
        let ports = if protocol.has_ports() {
            let (first, last) = (u16::try_from(from).ok()?, u16::try_from(to).ok()?);
            if first > last {
                return None;
            }
            (first.into(), last.into())
        } else if protocol.is_icmp() && (from, to) != (-1, -1) {
            let first = u32::from(u8::try_from(from).ok()?) * 256;
            if to == -1 {
                (first, first + 255)
            } else {
                let only = first + u32::from(u8::try_from(to).ok()?);
                (only, only)
            }
        } else {
            Self::ALL_PORTS
        };
        Some(Self { protocol, ports })
    }

    /// Whether a packet can belong to both.
    pub fn overlaps(&self, other: &Self) -> bool {
        let shares_protocol = self.protocol.includes(&other.protocol) || other.protocol == Protocol::All;
        shares_protocol && self.ports.0 <= other.ports.1 && other.ports.0 <= self.ports.1
    }
}

impl fmt::Display for Traffic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let udp = if self.protocol == Protocol::Udp { "UDP " } else { "" };
        match (&self.protocol, self.ports) {
            (Protocol::Icmp, _) => f.write_str("ICMP"),
            (Protocol::IcmpV6, _) => f.write_str("ICMPv6"),
            (Protocol::Other(name), _) if is_word(name) => write!(f, "protocol `{name}`"),
            (Protocol::Other(_), _) => f.write_str("another protocol"),
            (_, Self::ALL_PORTS) => write!(f, "all {udp}ports"),
            (_, (first, last)) if first == last => write!(f, "{udp}port {first}"),
            (_, (first, last)) => write!(f, "{udp}ports {first}-{last}"),
        }
    }
}

/// Whether a name is safe to print.
fn is_word(name: &str) -> bool {
    name.len() <= MAX_PROTOCOL_BYTES && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
}
