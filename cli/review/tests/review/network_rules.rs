//! All parts of a review read a network rule alike.

use serde_json::{Value, json};

use crate::project::{Project, create, plan, row};
use crate::summary::{update, with};

/// Protocol, the two numbers, and their words.
const TRAFFIC: [(&str, i32, i32, &str); 12] = [
    ("tcp", 5432, 5432, "port 5432"),
    ("6", 8000, 8080, "ports 8000-8080"),
    ("tcp", 0, 65535, "all ports"),
    ("udp", 123, 123, "udp port 123"),
    ("17", 500, 501, "udp ports 500-501"),
    ("UDP", 0, 65535, "all udp ports"),
    ("icmp", 8, -1, "icmp"),
    ("58", -1, -1, "icmpv6"),
    ("-1", 0, 0, "all ports"),
    ("all", 0, 0, "all ports"),
    ("50", 0, 0, "protocol `50`"),
    ("132", 7, 9, "protocol `132`"),
];

/// The summary, and the headline and details of the findings that name traffic, in lower case.
fn statements(change: Value) -> Vec<String> {
    let review = Project::with_plan(&plan([change])).json("plan.json")["plans"][0].take();
    let findings = review["findings"].as_array().unwrap();
    let details = findings.iter().flat_map(|one| one["details"].as_array().unwrap());
    let allowed = details.filter(|detail| detail.as_str().unwrap().contains("it allows"));
    let all = [&review["summary"][0], &findings[0]["headline"]].into_iter().chain(allowed);
    all.map(|text| text.as_str().unwrap().to_lowercase()).collect()
}

fn assert_all_name(change: Value, traffic: &str, peer: &str) {
    for text in statements(change) {
        assert!(text.contains(traffic), "no {traffic} in: {text}");
        let (before, after) = text.split_once(traffic).unwrap();
        assert!(!before.ends_with("udp ") && !after.starts_with(char::is_alphanumeric), "{traffic}: {text}");
        assert!(text.contains(peer), "{peer}: {text}");
    }
}

fn separate(protocol: &str, from: i32, to: i32) -> Value {
    json!({ "security_group_id": "sg-7", "type": "ingress", "protocol": protocol, "from_port": from, "to_port": to })
}

#[test]
fn summary_headline_and_detail_name_the_same_protocol_and_ports() {
    const PEER: &str = "10.4.0.0/16";
    for (protocol, from, to, words) in TRAFFIC {
        let mut old = separate(protocol, from, to);
        old["cidr_blocks"] = json!([PEER]);
        let new = json!({ "security_group_id": "sg-7", "ip_protocol": protocol, "from_port": from, "to_port": to, "cidr_ipv4": PEER });
        let block = json!({ "protocol": protocol, "from_port": from, "to_port": to, "cidr_blocks": [PEER] });

        for (address, rule) in [("aws_security_group_rule.a", &old), ("aws_vpc_security_group_egress_rule.a", &new)] {
            assert_all_name(create(address, rule), words, PEER);
            assert_all_name(row(address, "delete", rule, &Value::Null), words, PEER);
        }
        let group = json!({ "id": "sg-7", "ingress": [] });
        assert_all_name(update("aws_security_group.a", &group, &json!({ "ingress": [block] })), words, PEER);
    }
}

#[test]
fn summary_headline_and_detail_name_the_same_peer() {
    for (attribute, value, words) in [
        ("cidr_blocks", json!(["10.4.5.6/16"]), "10.4.0.0/16"),
        ("ipv6_cidr_blocks", json!(["fd00:0:0::/48"]), "fd00::/48"),
        ("prefix_list_ids", json!(["pl-9"]), "pl-9"),
        ("source_security_group_id", json!("sg-9"), "sg-9"),
        ("self", json!(true), "itself"),
    ] {
        let mut rule = separate("udp", 123, 123);
        rule[attribute] = value;
        assert_all_name(row("aws_security_group_rule.a", "delete", &rule, &Value::Null), "udp port 123", words);
    }
}

#[test]
fn a_rule_with_an_unseen_part_has_no_wrong_port_in_the_summary() {
    let summary = |mask: &str, attribute: &str| {
        let mut rule = separate("50", 0, 0);
        rule["cidr_blocks"] = json!(["10.4.0.0/16"]);
        if mask == "after_unknown" {
            rule[attribute] = Value::Null;
        }
        let change = with(create("aws_security_group_rule.a", &rule), mask, json!({ attribute: true }));
        Project::with_plan(&plan([change])).json("plan.json")["plans"][0]["summary"].to_string()
    };
    for mask in ["after_unknown", "after_sensitive"] {
        let (without_peer, without_protocol) = (summary(mask, "cidr_blocks"), summary(mask, "protocol"));
        assert!(without_peer.contains("protocol `50`") && !without_peer.contains("10.4"), "{without_peer}");
        assert!(!without_protocol.contains("port") && !without_protocol.contains("50"), "{without_protocol}");
    }
}

#[test]
fn what_is_visible_of_a_rule_is_said_beside_an_unseen_port() {
    let findings = |change| Project::with_plan(&plan([change])).json("plan.json")["plans"][0]["findings"].take();
    let mut rule = separate("udp", 4711, 4711);
    rule["cidr_blocks"] = json!(["0.0.0.0/0"]);
    let deletion = row("aws_security_group_rule.a", "delete", &rule, &Value::Null);
    let found = findings(with(deletion, "before_sensitive", json!({ "from_port": true, "to_port": true })));
    let words = format!("{} {}", found[0]["headline"], found[0]["details"]);
    assert!(words.contains("0.0.0.0/0") && !words.contains("4711"), "{words}");

    (rule["protocol"], rule["from_port"], rule["to_port"]) = (json!("-1"), Value::Null, Value::Null);
    let unknown = json!({ "from_port": true, "to_port": true });
    let found = findings(with(create("aws_security_group_rule.a", &rule), "after_unknown", unknown));
    assert_eq!(found[0]["severity"], "critical");
}

#[test]
fn a_rule_of_an_acl_has_its_protocol_in_the_summary() {
    let rule = json!({ "network_acl_id": "acl-1", "rule_number": 10, "rule_action": "deny", "protocol": "17",
        "from_port": 123, "to_port": 123, "ipv6_cidr_block": "fd00::/48" });
    assert_all_name(create("aws_network_acl_rule.a", &rule), "udp port 123", "fd00::/48");
}

#[test]
fn all_protocols_in_place_of_all_tcp_ports_are_no_move() {
    let moves = |protocol| {
        let [old, new] = ["tcp", protocol].map(|protocol| {
            let mut rule = separate(protocol, 0, 65535);
            rule["cidr_blocks"] = json!(["10.4.0.0/16"]);
            rule
        });
        let rows =
            [row("aws_security_group_rule.a", "delete", &old, &Value::Null), create("aws_security_group_rule.b", &new)];
        Project::with_plan(&plan(rows)).json("plan.json")["plans"][0]["summary"].to_string().contains("moves existing")
    };
    assert!(moves("6") && !moves("-1"));
}

#[test]
fn a_protocol_that_is_no_word_still_opens_and_is_not_printed() {
    for (peer, severity) in [("0.0.0.0/0", "critical"), ("10.4.0.0/16", "medium")] {
        let mut rule = separate("sctp `v2`", 0, 0);
        rule["cidr_blocks"] = json!([peer]);
        let review = Project::with_plan(&plan([create("aws_security_group_rule.a", &rule)])).json("plan.json");
        let finding = &review["plans"][0]["findings"][0];
        assert_eq!(finding["severity"], severity);
        assert!(!finding["headline"].as_str().unwrap().contains("v2"), "{finding}");
    }
}
