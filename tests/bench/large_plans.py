"""Valid plan JSON with any number of changes, for the benchmark of `plangate review`."""

import itertools
import json
import random
from collections.abc import Callable, Iterator
from typing import Any

Values = dict[str, Any]
PROVIDER = "registry.opentofu.org/hashicorp/aws"
MODULES = 50


def fleet(changes: int) -> Iterator[Values]:
    """Instances with secrets of their own. Of seven, one each is created, retagged, replaced and deleted."""
    generator = random.Random(1)
    turns = itertools.cycle([["create"], ["no-op"], ["update"], ["no-op"], ["delete", "create"], ["no-op"], ["delete"]])
    for number, actions in zip(range(changes * 7 // 4), turns, strict=False):
        identity = f"i-{generator.getrandbits(68):017x}"
        disks = [{"device_name": f"/dev/sd{letter}", "encrypted": True, "iops": 3000, "volume_size": 20, "volume_type": "gp3", "tags": {}}
                 for letter in "fghij"]
        tags = {"Name": f"node-{number}", "Team": generator.choice(["orders", "search", "billing"]), "Version": "1"}
        before = {"id": identity, "arn": f"arn:aws:ec2:eu-west-1:111122223333:instance/{identity}", "ami": "ami-0123456789abcdef0",
                  "availability_zone": "eu-west-1a", "instance_type": generator.choice(["t3.small", "m7i.large"]), "monitoring": False, "key_name": None,
                  "private_ip": f"10.0.{number // 250 % 250}.{number % 250}", "subnet_id": "subnet-0123456789abcdef0", "ebs_block_device": disks,
                  "vpc_security_group_ids": ["sg-0123456789abcdef0"], "tags": tags, "tags_all": tags, "user_data": f"{generator.getrandbits(128):032x}"}
        unknown = dict.fromkeys(["id", "arn", "private_ip"] if "create" in actions else [], True)
        after = {name: value for name, value in before.items() if name not in unknown}
        if actions != ["no-op"]:
            after["tags"] = after["tags_all"] = tags | {"Version": "2"}
        marks = {"user_data": True, "ebs_block_device": [{"tags": {}}] * len(disks), "tags": {}, "tags_all": {}, "vpc_security_group_ids": [False]}
        yield _change(actions, None if actions == ["create"] else before, None if actions == ["delete"] else after, unknown, marks)


def retentions(changes: int) -> Iterator[Values]:
    """Changes that a rule set accepts."""
    for number in range(changes):
        before = {"id": f"/app/{number}", "name": f"/app/{number}", "retention_in_days": 30, "skip_destroy": False, "tags": {}}
        yield _change(["update"], before, before | {"retention_in_days": 90}, {}, {})


def ports(changes: int) -> Iterator[Values]:
    """Changes that are critical."""
    for number in range(changes):
        before = {"id": f"sgr-{number:017x}", "security_group_id": f"sg-{number:017x}", "ip_protocol": "tcp", "from_port": 22, "to_port": 22}
        yield _change(["update"], before | {"cidr_ipv4": "10.0.0.0/8"}, before | {"cidr_ipv4": "0.0.0.0/0"}, {}, {})


KINDS: dict[str, tuple[str, Callable[[int], Iterator[Values]]]] = {
    "fleet": ("aws_instance", fleet), "retentions": ("aws_cloudwatch_log_group", retentions), "ports": ("aws_vpc_security_group_ingress_rule", ports)}


def document(kind: str, changes: int) -> str:
    """The resources are instances of one block in each of the modules."""
    resource_type, make = KINDS[kind]
    block = {"mode": "managed", "type": resource_type, "name": "this"}
    entries = [{"address": f"module.m{number % MODULES}.{resource_type}.this[{number}]", "module_address": f"module.m{number % MODULES}", **block,
                "index": number, "provider_name": PROVIDER, "change": change} for number, change in enumerate(make(changes))]

    def values(side: str) -> Values:
        modules: dict[str, list[Values]] = {}
        for entry in (each for each in entries if each["change"][side]):
            head = {name: value for name, value in entry.items() if name not in ("change", "module_address")}
            modules.setdefault(entry["module_address"], []).append(
                head | {"schema_version": 1, "values": entry["change"][side], "sensitive_values": entry["change"][f"{side}_sensitive"]})
        return {"root_module": {"child_modules": [{"resources": resources, "address": address} for address, resources in modules.items()]}}

    expressions = {name: {"references": [f"var.{name}", "count.index"]} for name in entries[0]["change"]["after"] if name not in ("id", "tags_all")}
    resource = {"address": f"{resource_type}.this", **block, "provider_config_key": "aws", "expressions": expressions, "count_expression": {}}
    call = {"source": "./service", "module": {"resources": [resource], "variables": {name: {} for name in expressions}}}
    configuration = {"provider_config": {"aws": {"name": "aws", "full_name": PROVIDER}},
                     "root_module": {"module_calls": {f"m{number}": call for number in range(MODULES)}}}
    return json.dumps({"format_version": "1.2", "terraform_version": "1.11.5", "planned_values": values("after"), "resource_changes": entries,
                       "prior_state": {"format_version": "1.0", "values": values("before")}, "configuration": configuration, "errored": False},
                      separators=(",", ":"))


def _change(actions: list[str], before: Values | None, after: Values | None, unknown: Values, marks: Values) -> Values:
    return {"actions": actions, "before": before, "after": after, "after_unknown": unknown,
            "before_sensitive": marks if before else False, "after_sensitive": marks if after else False}
