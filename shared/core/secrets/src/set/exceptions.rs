//! The closed list of marked values whose copies stay readable. `docs/reference/redaction.md` gives the reason for each.

use std::net::IpAddr;

use plangate_base::arn::Arn;
use plangate_plan::value::Value;

/// Shorter values occur in every text.
const MIN_CHARS: usize = 4;

/// Constants, and the default users, engines and stages that stand beside a password in a marked object.
const COMMON_WORDS: [&str; 21] = [
    "true",
    "false",
    "null",
    "admin",
    "root",
    "default",
    "localhost",
    "http",
    "https",
    "postgres",
    "postgresql",
    "mysql",
    "mariadb",
    "oracle",
    "sqlserver",
    "redis",
    "prod",
    "production",
    "staging",
    "development",
    "test",
];
const REGION_AREAS: [&str; 11] = ["af", "ap", "ca", "cn", "eu", "il", "me", "mx", "sa", "us", "us-gov"];
const REGION_DIRECTIONS: [&str; 9] =
    ["central", "east", "north", "northeast", "northwest", "south", "southeast", "southwest", "west"];
const ID_PREFIXES: [&str; 30] = [
    "acl",
    "ami",
    "cgw",
    "dopt",
    "eigw",
    "eipalloc",
    "eni",
    "fs",
    "fsap",
    "i",
    "igw",
    "lt",
    "nat",
    "pcx",
    "pl",
    "rtb",
    "rtbassoc",
    "sg",
    "sgr",
    "snap",
    "subnet",
    "tgw",
    "tgw-attach",
    "tgw-rtb",
    "vgw",
    "vol",
    "vpc",
    "vpce",
    "vpce-svc",
    "vpn",
];

/// The only exception that covers all secrets.
pub(crate) fn is_too_short(text: &str) -> bool {
    text.chars().nth(MIN_CHARS - 1).is_none()
}

/// Whether the whole of `text` is one of the exceptions that hold in every plan.
pub(crate) fn is_exempt(text: &str) -> bool {
    is_too_short(text) || COMMON_WORDS.contains(&text) || is_region(text) || is_resource_id(text) || is_arn(text)
}

/// Whether the form of another state's output shows that it is no secret.
pub(crate) fn has_public_form(text: &str) -> bool {
    let is_account = text.len() == "111122223333".len() && text.bytes().all(|byte| byte.is_ascii_digit());
    is_account || is_arn(text) || is_resource_id(text) || is_region(text) || is_cidr(text) || is_aws_host(text)
}

fn is_cidr(text: &str) -> bool {
    text.split_once('/').is_some_and(|(ip, bits)| ip.parse::<IpAddr>().is_ok() && bits.parse::<u8>().is_ok())
}

fn is_aws_host(text: &str) -> bool {
    let host = text.strip_prefix("https://").unwrap_or(text);
    host.split(':').next().is_some_and(|name| name.ends_with(".amazonaws.com")) && is_host(host)
}

/// Whether `text` is a DNS name or an IPv4 address, with or without a port.
pub(crate) fn is_host(text: &str) -> bool {
    let name = text.rsplit_once(':').filter(|(_, port)| port.parse::<u16>().is_ok()).map_or(text, |(name, _)| name);
    name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.'))
}

/// Whether a resource of the type `kind` is a parameter of type `String` on all its `sides`. The provider marks the value of
/// every parameter, although AWS shows this one unencrypted.
pub(crate) fn is_plain_parameter<'v, 'd: 'v>(kind: &str, sides: impl IntoIterator<Item = &'v Value<'d>>) -> bool {
    kind == "aws_ssm_parameter"
        && sides.into_iter().all(|side| side.field("type").and_then(Value::text) == Some("String"))
}

/// Whether `text` is a region such as `eu-west-1`, or a zone such as `eu-west-1a`.
pub(crate) fn is_region(text: &str) -> bool {
    let mut parts = text.rsplitn(3, '-');
    parts.next().is_some_and(|number| matches!(number.as_bytes(), [b'1'..=b'9'] | [b'1'..=b'9', b'a'..=b'f']))
        && parts.next().is_some_and(|direction| REGION_DIRECTIONS.contains(&direction))
        && parts.next().is_some_and(|area| REGION_AREAS.contains(&area))
}

fn is_resource_id(text: &str) -> bool {
    text.rsplit_once('-').is_some_and(|(prefix, digits)| {
        matches!(digits.len(), 8 | 17)
            && ID_PREFIXES.contains(&prefix)
            && digits.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'))
    })
}

/// Whether `text` is exactly one ARN.
pub(crate) fn is_arn(text: &str) -> bool {
    let Some(Arn { partition, service, region, account, resource }) = Arn::parse(text) else { return false };
    let is_name = |name: &str, others: &[u8]| {
        !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || others.contains(&byte))
    };
    matches!(partition, "aws" | "aws-cn" | "aws-us-gov")
        && is_name(service, b"-")
        && (region.is_empty() || is_region(region))
        && (matches!(account, "" | "aws") || (account.len() == 12 && account.bytes().all(|byte| byte.is_ascii_digit())))
        && is_name(resource, b"-_./:*@+!$")
}

/// Whether `text` is the name of a Lambda runtime, such as `python3.12`, `nodejs20.x` or `provided.al2023`.
pub(super) fn is_lambda_runtime(text: &str) -> bool {
    let is_number = |digits: &str| digits.len() <= 2 && digits.bytes().all(|byte| byte.is_ascii_digit());
    let name = [".al2023", ".al2", ".x"].iter().find_map(|suffix| text.strip_suffix(suffix)).unwrap_or(text);

    let families = ["dotnet", "dotnetcore", "go", "java", "nodejs", "provided", "python", "ruby"];
    families.iter().filter_map(|family| name.strip_prefix(family)).any(|version| version.splitn(2, '.').all(is_number))
}
