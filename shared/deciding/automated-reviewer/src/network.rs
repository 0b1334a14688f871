//! The places that a model may have. Each address that is dialled is checked, not only the name: a name can lead anywhere,
//! and to another place at the next request. No request follows a redirect.

use std::net::{IpAddr, Ipv4Addr};

use http::Uri;

/// The network that a review function is connected to.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Network {
    /// The internet only.
    #[default]
    Internet,
    /// A private network of the account, by the subnets of the function.
    Private,
}

/// What an address belongs to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Place {
    Internet,
    Private,
    Loopback,
    /// Services of the machine or of its network, such as the metadata of AWS, and everything that is not one machine.
    Forbidden,
}

/// Addresses beside the ranges below, at which clouds offer the credentials of a machine.
const METADATA: [Ipv4Addr; 2] = [Ipv4Addr::new(100, 100, 100, 200), Ipv4Addr::new(168, 63, 129, 16)];

impl Place {
    fn of(address: IpAddr) -> Self {
        match address {
            IpAddr::V4(address) => {
                let [first, second, third, _] = address.octets();
                match (first, second, third) {
                    _ if METADATA.contains(&address) => Self::Forbidden,
                    (127, ..) => Self::Loopback,
                    (10, ..) | (172, 16..=31, _) | (192, 168, _) | (100, 64..=127, _) => Self::Private,
                    (0 | 224..=255, ..)
                    | (169, 254, _)
                    | (192, 0, 0 | 2)
                    | (192, 88, 99)
                    | (198, 18 | 19, _)
                    | (198, 51, 100)
                    | (203, 0, 113) => Self::Forbidden,
                    _ => Self::Internet,
                }
            }
            IpAddr::V6(address) => {
                let [a, b, c, d, e, f, g, h] = address.segments();
                let embedded = || {
                    let ([g1, g2], [h1, h2]) = (g.to_be_bytes(), h.to_be_bytes());
                    Self::of(Ipv4Addr::new(g1, g2, h1, h2).into())
                };
                match [a, b, c, d, e, f] {
                    // An IPv4 address, and its form in subnets without IPv4.
                    [0, 0, 0, 0, 0, 0xffff] | [0x64, 0xff9b, 0, 0, 0, 0] => embedded(),
                    [0, 0, 0, 0, 0, 0] if (g, h) == (0, 1) => Self::Loopback,
                    // Services of AWS on each machine.
                    [0xfd00, 0x0ec2, ..] => Self::Forbidden,
                    [0xfc00..=0xfdff, ..] => Self::Private,
                    // Tunnels and examples.
                    [0x2001, 0 | 0x0db8, ..] | [0x2002, ..] => Self::Forbidden,
                    [0x2000..=0x3fff, ..] => Self::Internet,
                    _ => Self::Forbidden,
                }
            }
        }
    }
}

impl Network {
    /// Checks an address that the host of `uri` has.
    pub(crate) fn check(self, uri: &Uri, address: IpAddr) -> Result<(), String> {
        let host = uri.host().unwrap_or_default();
        let named = matches!(host, "127.0.0.1" | "localhost" | "[::1]");
        let encrypted = uri.scheme_str() == Some("https");
        let why = match Place::of(address) {
            Place::Internet if encrypted => return Ok(()),
            Place::Internet => "which is a public address, so the URL must use `https`",
            Place::Private if self == Self::Private => return Ok(()),
            Place::Private => "which is in a private network that the review function is not connected to",
            // The configuration says it, not the name resolution.
            Place::Loopback if named => return Ok(()),
            Place::Loopback | Place::Forbidden => "which is a reserved address that plangate does not connect to",
        };
        Err(format!("`{host}` resolves to {address}, {why}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(address: &str) -> Place {
        Place::of(address.parse().unwrap())
    }

    #[test]
    fn each_address_has_its_place() {
        for address in ["1.1.1.1", "52.94.236.248", "172.15.0.1", "172.32.0.1", "2600:1f18::1", "::ffff:1.1.1.1"] {
            assert_eq!(place(address), Place::Internet, "{address}");
        }
        for address in
            ["10.0.1.5", "172.16.0.1", "172.31.9.9", "192.168.1.1", "100.64.0.1", "fd12::1", "::ffff:10.0.1.5"]
        {
            assert_eq!(place(address), Place::Private, "{address}");
        }
        for address in ["127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1"] {
            assert_eq!(place(address), Place::Loopback, "{address}");
        }
        for address in [
            "169.254.169.254",
            "169.254.170.2",
            "169.254.0.1",
            "::ffff:169.254.169.254",
            "64:ff9b::a9fe:a9fe",
            "fd00:ec2::254",
            "fe80::1",
            "100.100.100.200",
            "168.63.129.16",
            "0.0.0.0",
            "::",
            "255.255.255.255",
            "224.0.0.1",
            "ff02::1",
            "192.0.2.1",
            "2002:a9fe:a9fe::1",
            "2001:db8::1",
            "::10.0.0.1",
        ] {
            assert_eq!(place(address), Place::Forbidden, "{address}");
        }
    }

    #[test]
    fn a_model_is_where_the_function_and_the_configuration_say() {
        let check =
            |network: Network, uri: &str, address: &str| network.check(&uri.parse().unwrap(), address.parse().unwrap());
        for (network, uri, address, allowed) in [
            (Network::Internet, "https://a.example/v1", "1.1.1.1", true),
            (Network::Internet, "http://a.internal/v1", "1.1.1.1", false),
            (Network::Internet, "https://a.example/v1", "10.0.0.5", false),
            (Network::Private, "https://a.example/v1", "10.0.0.5", true),
            (Network::Private, "http://a.internal/v1", "10.0.0.5", true),
            (Network::Private, "http://a.internal/v1", "1.1.1.1", false),
            (Network::Private, "http://a.internal/v1", "169.254.169.254", false),
            (Network::Private, "http://a.internal/v1", "127.0.0.1", false),
            (Network::Internet, "http://localhost:8080/v1", "127.0.0.1", true),
            (Network::Internet, "http://[::1]:8080/v1", "::1", true),
            (Network::Internet, "http://localhost:8080/v1", "169.254.169.254", false),
        ] {
            assert_eq!(check(network, uri, address).is_ok(), allowed, "{network:?} {uri} {address}");
        }
        assert_eq!(
            check(Network::Internet, "https://a.example/v1", "10.0.0.5").unwrap_err(),
            "`a.example` resolves to 10.0.0.5, which is in a private network that the review function is not connected to"
        );
    }
}
