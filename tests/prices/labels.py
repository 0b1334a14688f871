"""Turns the labels of AWS's pricing pages into plangate's price keys. This judges the amounts, and neither the download nor its filters."""

import re
from collections.abc import Callable

OPERATIONS = {"MySQL": "0002", "PostgreSQL": "0014", "MariaDB": "0018", "Aurora MySQL": "0016", "Aurora PostgreSQL": "0021"}
STORAGE = {"General Purpose": "gp2-storage", "General Purpose-GP3": "gp3-storage", "Magnetic": "storageusage", "Provisioned IOPS": "piops-storage",
           "Provisioned IOPS-IO2": "piops-storage-io2"}
BROKERS = {"Single Instance": "single-az", "Active Standby": "multi-az", "RabbitMQ Single Instance": "rabbitmq-single-instance",
           "RabbitMQ Active Standby": "rabbitmq-3-instance"}

# The data has no page for these. Its README gives them for us-east-1.
FROM_README = {"nat-gateway": "0.045", "ebs/gp3": "0.08", "ebs/gp2": "0.10", "ebs/st1": "0.045", "ebs/sc1": "0.015", "ebs/standard": "0.05",
               "ebs-iops/gp3": "0.005", "ebs-throughput": str(0.04 * 1024)}

EXACT = {
    ("certificatemanager", "Certificate Authority Paid"): "private-ca",
    ("certificatemanager", "Short lived Certificate Authority"): "private-ca-short-lived",
    ("cloudwatch", "Metric for the first 10000"): "metric",
    ("ecs", "perCPU per hour"): "fargate-cpu",
    ("ecs", "perGB per hour"): "fargate-memory",
    ("eks", "Compute per Hours"): "eks",
    ("elb", "Application Load Balancer Hours"): "load-balancer-application",
    ("elb", "Network Load Balancer Hours"): "load-balancer-network",
    ("kms", "Encryption Key"): "kms-key",
    ("networkfirewall", "AWS Firewall per Endpoint"): "network-firewall",
    ("rds-mysql-ondemand", "Performance Insights ProvisionedAMR vCPU-Months"): "rds-insights/amr",
    ("rds-mysql-ondemand", "Performance Insights ProvisionedFMR vCPU-Months"): "rds-insights/fmr",
    ("route53", "Query ENI"): "resolver-interface",
    ("secretsmanager", "Secret"): "secret",
    ("vpc", "CreateVpnConnection per Hrs"): "vpn",
    ("vpc", "Hourly charge for AWS Gateway Load Balancer VPC Endpoint per Hrs"): "vpc-endpoint-gateway-load-balancer",
    ("vpc", "Hourly charge for In use Public IPv4 Addresses per Hrs"): "public-ipv4",
    ("vpc", "Hourly charge for Transit Gateway Site to-Site VPN attachments per hour"): "transit-gateway-vpn",
    ("vpc", "Hourly charge for Transit Gateway VPC Attachments per hour"): "transit-gateway-vpc",
    ("vpc", "Hourly charge for VPC Endpoints per Hrs"): "vpc-endpoint",
}


def _zones(deployment: str) -> str:
    return "multi-az-" if deployment == "Multi" else ""


def _database(found: re.Match[str]) -> str:
    engine, optimized, size, deployment = found.groups()
    return f"{'rds-io-optimized' if optimized else 'rds'}/CreateDBInstance:{OPERATIONS[engine]}/{deployment}/db.{size}"


PATTERNS: list[tuple[str, str, Callable[[re.Match[str]], str]]] = [
    ("ec2", r"OnDemand Linux-instancetype-(\S+)", lambda found: f"ec2/{found[1]}"),
    ("rds-", rf"Database Instance ({'|'.join(OPERATIONS)}) No license required (Aurora IO Optimization Mode )?db (\S+) .* (\w+-AZ) \w+ Generation", _database),
    ("rds-storage", rf"Database Storage (Single|Multi) AZ ({'|'.join(STORAGE)})", lambda found: f"rds-storage/{_zones(found[1])}{STORAGE[found[2]]}"),
    ("rds-storage", r"Provisioned (GP3 )?IOPS (Single|Multi) AZ", lambda found: f"rds-iops/{_zones(found[2])}{'gp3-' if found[1] else ''}piops"),
    ("elasticache", r"OnDemand Cache Instance .* cache (\S+) (\w+) \w+ Generation", lambda found: f"elasticache/{found[2]}/cache.{found[1]}"),
    ("es", r"(\w+) (\w+\.search) - .* OnDemand - .* Hourly Cost", lambda found: f"opensearch/{found[1]}.{found[2]}"),
    ("msk", r".*;RunBroker (\S+)", lambda found: f"msk/kafka.{found[1]}"),
    ("mq", rf"({'|'.join(BROKERS)}) mq (\S+)", lambda found: f"mq/{BROKERS[found[1]]}/mq.{found[2]}"),
    ("redshift", r"(\w+) (\w+) OnDemand Compute Instance .*", lambda found: f"redshift/{found[1]}.{found[2]}"),
]


def key_of(page: str, label: str) -> str | None:
    """None for a price that plangate does not use."""
    for start, pattern, key in PATTERNS:
        if page.startswith(start) and (found := re.fullmatch(pattern, label)):
            return key(found).lower()
    return EXACT.get((page, label))
