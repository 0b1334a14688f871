//! The errors with which AWS refuses a name that another resource has.

use serde_json::Value;

/// Parts of the codes that mean nothing else.
const CODE_PARTS: [&str; 9] = [
    "AlreadyExist",
    "AlreadyOwnedByYou",
    "QueueNameExists",
    "ResourceExistsException",
    ".Duplicate",
    "DuplicateLoadBalancerName",
    "DuplicateTargetGroupName",
    "DuplicateListener",
    "NameExistsException",
];

/// Codes that services also use for a resource that is busy, or for other bad input. Only the message tells these apart.
const SHARED_CODES: [&str; 4] =
    ["ResourceInUseException", "ResourceConflictException", "ConflictException", "InvalidChangeBatch"];

/// Whether an error of the engine says that a resource was not created, because its name is taken.
pub(super) fn is_reported(line: &str) -> bool {
    let Ok(message) = serde_json::from_str::<Value>(line) else { return false };
    let part = |name: &str| message.get("diagnostic")?.get(name)?.as_str();
    // The output of a script can quote any error, and that of a condition has no address.
    if part("address").is_none() || part("summary").is_some_and(|summary| summary.contains("provisioner")) {
        return false;
    }

    let text = format!("{} {}", part("summary").unwrap_or_default(), part("detail").unwrap_or_default());
    // The SDK writes `Code: message`. A resource's name stands in parentheses or quotes.
    let is_code = |word: &&str| word.chars().all(|c| c.is_ascii_alphanumeric() || c == '.');
    let mut codes = text.split_whitespace().filter_map(|word| word.strip_suffix(':')).filter(is_code);
    codes.any(|code| {
        CODE_PARTS.iter().any(|part| code.contains(part))
            || (SHARED_CODES.contains(&code) && text.contains("already exist"))
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_taken_name_is_told_by_the_code_of_a_resources_error() {
        let resource = Some("aws_x.y");
        for (address, summary, is_taken) in [
            (resource, "creating IAM Role (a): operation error IAM: CreateRole, EntityAlreadyExists: Role a", true),
            (resource, "creating S3 Bucket (a): operation error S3: CreateBucket, BucketAlreadyOwnedByYou: ", true),
            (resource, "creating Security Group (a): api error InvalidGroup.Duplicate: The group", true),
            (resource, "creating Table (a): ResourceInUseException: Table already exists: a", true),
            (resource, "creating Function (a): ResourceConflictException: Function already exist: a", true),
            (resource, "updating Table (a): ResourceInUseException: Table is being updated", false),
            (resource, "creating Queue (AlreadyExists): api error Throttling: it already exists", false),
            (resource, "local-exec provisioner error EntityAlreadyExists: a", false),
            (None, "EntityAlreadyExists: a", false),
        ] {
            let line = json!({ "@level": "error", "diagnostic": { "summary": summary, "address": address } });
            assert_eq!(is_reported(&line.to_string()), is_taken, "{summary}");
        }
    }
}
