//! The rules of AWS's security groups and network ACLs, and the routes of its tables: one model, one parser, and one wording of
//! protocols and ports.

mod lists;
mod parse;
mod range;
mod rule;

pub use lists::{ListKind, attribute_of_rule, is_outgoing};
pub use parse::{Peers, excludes_source_group, is_rule_attribute};
pub use range::AddressRange;
pub use rule::{Peer, Protocol, Rule, Traffic};
