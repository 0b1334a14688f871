//! The calls that AWS denied, as the engine's errors report them.

use plangate_base::outside_call::Denial;
use plangate_secrets::log::Masker;
use serde_json::Value;

/// The codes with which AWS services refuse a role.
const CODES: [&str; 5] = [
    "AccessDenied",
    "UnauthorizedOperation",
    "AuthorizationError",
    "api error Forbidden",
    "not authorized to perform: ",
];

/// How the SDK in providers and backends begins the error of a call.
const OPERATION: &str = "operation error ";

/// The text of an error that reports a denial. The backend and the state's encryption name no resource, but the failed call.
fn error_text(line: &str) -> Option<String> {
    if !CODES.iter().any(|code| line.contains(code)) {
        return None;
    }
    let message: Value = serde_json::from_str(line).ok()?;
    let part = |name: &str| message.get("diagnostic")?.get(name)?.as_str();
    let text = format!("{} {}", part("summary").unwrap_or_default(), part("detail").unwrap_or_default());
    let is_of_call = part("address").is_some() || text.contains(OPERATION);
    let is_error = message.get("@level").is_some_and(|level| level == "error");
    (is_error && is_of_call && CODES.iter().any(|code| text.contains(code))).then_some(text)
}

/// Whether a line of the engine reports a denial.
pub(super) fn is_reported(line: &str) -> bool {
    error_text(line).is_some()
}

/// The denial in a line of the engine, with no more of its resource than `shown`, which is what the log has of that line.
pub(super) fn read(line: &str, shown: &str, masker: &Masker) -> Option<Denial> {
    let text = masker.mask(&error_text(line)?);
    let mut denial = Denial::parse(&text).or_else(|| of_operation(&text))?;
    denial.resource.take_if(|arn| !shown.contains(arn.as_str()));
    denial.role.take_if(|arn| !shown.contains(arn.as_str()));
    Some(denial)
}

/// The action of a call that the SDK names as `Secrets Manager: GetSecretValue`.
fn of_operation(text: &str) -> Option<Denial> {
    let (service, name) = text.rsplit_once(OPERATION)?.1.split_once(',')?.0.split_once(": ")?;
    let service = service.replace(' ', "").to_ascii_lowercase();
    let name = match (service.as_str(), name) {
        ("s3", "HeadObject") => "GetObject",
        ("s3", "HeadBucket" | "ListObjects" | "ListObjectsV2") => "ListBucket",
        _ => name,
    };
    let is_name = |text: &str| text.len() <= 64 && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '-');
    (is_name(&service) && is_name(name)).then(|| Denial::new(&format!("{service}:{name}")))
}

/// Drops what has a secret. Some secrets are known only after the error was read.
pub(crate) fn redact(denials: &mut Vec<Denial>, masker: &Masker) {
    let has_secret = |text: &str| masker.mask(text) != text;
    denials.retain(|denial| !has_secret(&denial.action));
    for denial in denials {
        denial.resource.take_if(|arn| has_secret(arn));
        denial.role.take_if(|arn| has_secret(arn));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_error_of_a_resource_or_a_call_names_its_denied_action() {
        let resource = Some("aws_vpc.x");
        for (level, address, summary, action) in [
            ("error", resource, "AccessDenied: x is not authorized to perform: kms:Decrypt on y", Some("kms:Decrypt")),
            ("error", None, "operation error KMS: GenerateDataKey, AccessDeniedException", Some("kms:GenerateDataKey")),
            ("error", None, "operation error S3: HeadObject, api error Forbidden", Some("s3:GetObject")),
            ("error", resource, "operation error Secrets Manager: Get, AccessDenied", Some("secretsmanager:Get")),
            ("error", resource, "not authorized to perform: a:b=c", None),
            ("error", resource, "operation error EC2: Describe, ResourceNotFoundException", None),
            ("error", None, "a condition failed: not authorized to perform: a:b", None),
            ("warn", resource, "operation error S3: HeadObject, api error AccessDenied", None),
        ] {
            let line = json!({ "@level": level, "diagnostic": { "summary": summary, "address": address } });
            let denial = read(&line.to_string(), summary, &Masker::default());
            assert_eq!(denial, action.map(Denial::new), "{summary}");
        }
    }

    #[test]
    fn a_resource_that_the_log_omits_is_not_recorded() {
        let summary = "not authorized to perform: s3:GetObject on resource: arn:aws:s3:::b/k";
        let line = json!({ "@level": "error", "diagnostic": { "summary": summary, "address": "a.b" } }).to_string();
        let resource = |shown| read(&line, shown, &Masker::default()).unwrap().resource;
        assert_eq!([resource(summary), resource("omitted")], [Some("arn:aws:s3:::b/k".to_owned()), None]);
    }
}
