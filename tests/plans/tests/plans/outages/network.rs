//! Who loses what by a network rule or a route.

use super::*;

fn rule(port: u16, cidr: &str) -> Value {
    json!({ "protocol": "tcp", "from_port": port, "to_port": port, "cidr_blocks": [cidr] })
}

fn single(group: &str, port: u16, cidr: &str) -> Value {
    json!({ "security_group_id": group, "ip_protocol": "tcp", "from_port": port, "to_port": port, "cidr_ipv4": cidr })
}

fn group(direction: &str, old: &[Value], new: &[Value]) -> Value {
    update("aws_security_group.a", json!({ "id": "sg-1", direction: old }), json!({ "id": "sg-1", direction: new }))
}

#[test]
fn a_private_source_that_loses_a_port_is_named() {
    const RULE: &str = "aws_vpc_security_group_ingress_rule.a";
    let database = [rule(5432, "10.2.0.0/16")];
    let emptied = || group("ingress", &database, &[]);
    let range = |from: u16, to: u16| {
        [json!({ "protocol": "tcp", "from_port": from, "to_port": to, "cidr_blocks": ["10.2.0.0/16"] })]
    };
    let of_group =
        |id: &str| [json!({ "protocol": "tcp", "from_port": 5432, "to_port": 5432, "security_groups": [id] })];

    let wording = check(
        &["access-lost", "service-stopped"],
        vec![
            (
                "rule removed",
                vec![group(
                    "ingress",
                    &[rule(5432, "10.1.0.0/16"), rule(5432, "10.2.0.0/16")],
                    &[rule(5432, "10.1.0.0/16")],
                )],
                HIGH,
            ),
            ("last rule removed", vec![emptied()], HIGH),
            ("moved out of its group", vec![emptied(), create(RULE, single("sg-1", 5432, "10.2.0.0/16"))], None),
            ("moved to another group", vec![emptied(), create(RULE, single("sg-2", 5432, "10.2.0.0/16"))], HIGH),
            ("covered by an unchanged rule", vec![emptied(), keep(RULE, single("sg-1", 5432, "10.0.0.0/8"))], None),
            ("revoked from an unchanged rule", vec![emptied(), keep(RULE, single("sg-1", 5432, "10.2.0.0/16"))], HIGH),
            (
                "moved into its group",
                vec![group("ingress", &[], &database), delete(RULE, single("sg-1", 5432, "10.2.0.0/16"))],
                None,
            ),
            (
                "deleted, and still listed by its group",
                vec![
                    delete(RULE, single("sg-1", 5432, "10.2.0.0/16")),
                    keep("aws_security_group.a", json!({ "id": "sg-1", "ingress": database })),
                ],
                HIGH,
            ),
            (
                "split",
                vec![group("ingress", &database, &[rule(5432, "10.2.0.0/17"), rule(5432, "10.2.128.0/17")])],
                None,
            ),
            ("narrowed", vec![group("ingress", &database, &[rule(5432, "10.2.0.0/17")])], HIGH),
            ("ports trimmed", vec![group("ingress", &range(0, 65535), &range(5432, 5432))], None),
            ("public rule removed", vec![group("ingress", &[rule(443, "0.0.0.0/0")], &[])], None),
            ("public rule deleted", vec![delete(RULE, single("sg-1", 22, "0.0.0.0/0"))], None),
            (
                "public rule moved",
                vec![group("ingress", &[rule(22, "0.0.0.0/0")], &[]), create(RULE, single("sg-1", 22, "0.0.0.0/0"))],
                None,
            ),
            (
                "SSH of people removed",
                vec![group("ingress", &[rule(22, "10.0.0.0/8"), rule(80, "10.0.0.0/8")], &[rule(80, "10.0.0.0/8")])],
                MEDIUM,
            ),
            ("range becomes a group", vec![group("ingress", &database, &of_group("sg-2"))], MEDIUM),
            ("group becomes another", vec![group("ingress", &of_group("sg-2"), &of_group("sg-3"))], HIGH),
            (
                "way out removed",
                vec![group("egress", &[rule(443, "0.0.0.0/0"), rule(53, "10.0.0.2/32")], &[rule(53, "10.0.0.2/32")])],
                HIGH,
            ),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_rule_that_moves_hides_no_other_opening() {
    let rows = vec![
        group("ingress", &[rule(22, "0.0.0.0/0")], &[]),
        create("aws_vpc_security_group_ingress_rule.a", single("sg-2", 22, "0.0.0.0/0")),
    ];
    let wider = vec![
        group("ingress", &[rule(22, "10.0.0.0/8")], &[]),
        create("aws_vpc_security_group_ingress_rule.a", single("sg-1", 22, "0.0.0.0/0")),
    ];
    check(&["access-widened"], vec![("to another group", rows, CRITICAL), ("and widens", wider, CRITICAL)]);
}

#[test]
fn lost_routes_and_new_denials_of_an_acl_are_named() {
    let route = |cidr: &str, target: &str, id: &str| json!({ "route_table_id": "rtb-1", "destination_cidr_block": cidr, target: id });
    let nat = route("0.0.0.0/0", "nat_gateway_id", "nat-1");
    let peered = json!({ "cidr_block": "10.8.0.0/16", "vpc_peering_connection_id": "pcx-1" });
    let default = json!({ "cidr_block": "0.0.0.0/0", "nat_gateway_id": "nat-1" });
    let table = |new: &[&Value]| {
        edit("aws_route_table.a", &json!({ "id": "rtb-1", "route": [peered, default] }), &json!({ "route": new }))
    };
    let denial = |cidr: &str| {
        create(
            "aws_network_acl_rule.a",
            json!({ "network_acl_id": "acl-1", "rule_number": 50, "rule_action": "deny", "protocol": "-1", "cidr_block": cidr }),
        )
    };

    let wording = check(
        &["access-lost"],
        vec![
            ("route deleted", vec![delete("aws_route.a", nat.clone())], HIGH),
            ("only a default route is left", vec![table(&[&default])], HIGH),
            ("moved out of its table", vec![table(&[&peered]), create("aws_route.a", nat.clone())], None),
            (
                "to another kind of gateway",
                vec![update("aws_route.a", nat.clone(), route("0.0.0.0/0", "transit_gateway_id", "tgw-1"))],
                HIGH,
            ),
            (
                "to another NAT gateway",
                vec![update("aws_route.a", nat, route("0.0.0.0/0", "nat_gateway_id", "nat-2"))],
                MEDIUM,
            ),
            ("private range denied", vec![denial("10.0.0.0/8")], HIGH),
            ("one stranger denied", vec![denial("198.51.100.7/32")], MEDIUM),
        ],
    );
    insta::assert_snapshot!(wording);
}
