//! Network access: security groups, network ACLs, prefix lists.

use crate::access::table::entry::AttributeRule::{AclRules, Exact, Grant, GroupRules, Limit, Members, Ranges};
use crate::access::table::entry::{AccessType, AttributeRule, Presence, RowShape, access_only, general, ordinary};

const ROUTES: &[(&str, AttributeRule)] = &[("propagating_vgws", Members), ("route", Members)];
/// Firewall rules apply to the instances with their tags.
const NETWORK_TAGS: &[(&str, AttributeRule)] = &[("tags", Members)];

pub(super) const TYPES: &[AccessType] = &[
    access_only(
        "aws_security_group",
        Presence::Object,
        &["vpc_id"],
        &[("egress", GroupRules), ("ingress", GroupRules)],
        &["name", "name_prefix", "revoke_rules_on_delete"],
    ),
    access_only(
        "aws_default_security_group",
        Presence::Object,
        &["vpc_id"],
        &[("egress", GroupRules), ("ingress", GroupRules)],
        &["name", "name_prefix", "revoke_rules_on_delete"],
    ),
    AccessType {
        name: "aws_security_group_rule",
        presence: Presence::Object,
        shape: RowShape::GroupRule,
        targets: &["security_group_id", "type"],
        rules: &[],
        harmless: &["security_group_rule_id"],
        access_only: true,
    },
    AccessType {
        name: "aws_vpc_security_group_ingress_rule",
        presence: Presence::Object,
        shape: RowShape::SingleRule,
        targets: &["security_group_id"],
        rules: &[],
        harmless: &["security_group_rule_id"],
        access_only: true,
    },
    AccessType {
        name: "aws_vpc_security_group_egress_rule",
        presence: Presence::Object,
        shape: RowShape::SingleRule,
        targets: &["security_group_id"],
        rules: &[],
        harmless: &["security_group_rule_id"],
        access_only: true,
    },
    access_only(
        "aws_vpc_security_group_vpc_association",
        Presence::Grant,
        &["security_group_id", "vpc_id"],
        &[],
        &["state"],
    ),
    access_only(
        "aws_network_interface_sg_attachment",
        Presence::Grant,
        &["network_interface_id", "security_group_id"],
        &[],
        &[],
    ),
    // A subnet without an own ACL uses the default ACL, which may allow all traffic.
    access_only(
        "aws_network_acl",
        Presence::Limit,
        &["vpc_id"],
        &[("egress", AclRules), ("ingress", AclRules), ("subnet_ids", Exact)],
        &[],
    ),
    access_only(
        "aws_default_network_acl",
        Presence::Object,
        &["default_network_acl_id"],
        &[("egress", AclRules), ("ingress", AclRules), ("subnet_ids", Exact)],
        &["vpc_id"],
    ),
    AccessType {
        name: "aws_network_acl_rule",
        presence: Presence::Part,
        shape: RowShape::AclRule,
        targets: &["egress", "network_acl_id", "rule_number"],
        rules: &[],
        harmless: &[],
        access_only: true,
    },
    access_only("aws_network_acl_association", Presence::Either, &["network_acl_id", "subnet_id"], &[], &[]),
    access_only(
        "aws_ec2_managed_prefix_list",
        Presence::Object,
        &["address_family"],
        &[("entry", Ranges)],
        &["max_entries", "name", "version"],
    ),
    access_only("aws_ec2_managed_prefix_list_entry", Presence::Grant, &["cidr", "prefix_list_id"], &[], &[]),
    general("aws_route_table", ROUTES),
    general("aws_default_route_table", ROUTES),
    general("aws_eip", &[("instance", Grant), ("network_interface", Grant)]),
    general("google_compute_instance", NETWORK_TAGS),
    general("google_compute_instance_template", NETWORK_TAGS),
    general("google_compute_region_instance_template", NETWORK_TAGS),
    general(
        "azurerm_subnet",
        &[
            ("enforce_private_link_endpoint_network_policies", Limit),
            ("enforce_private_link_service_network_policies", Limit),
            ("private_endpoint_network_policies", Limit),
            ("private_link_service_network_policies_enabled", Limit),
        ],
    ),
    // The provider reports these addresses. Other attributes decide about them.
    ordinary("azurerm_linux_virtual_machine", &["public_ip_address"]),
    ordinary("azurerm_windows_virtual_machine", &["public_ip_address"]),
    ordinary("google_sql_database_instance", &["public_ip_address"]),
];
