//! What may be told of a call to another service. Its answer can quote the request, and so a secret: only these fields leave it.

use std::fmt;
use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The target of log events about calls.
pub const LOG_TARGET: &str = "plangate::calls";

/// The headers in which services name a request.
pub const REQUEST_HEADERS: [&str; 6] = [
    "x-amzn-requestid",
    "x-amz-request-id",
    "apigw-requestid",
    "x-github-request-id",
    "x-slack-req-id",
    "x-request-id",
];

/// The kinds of policy that AWS names in a denial, each with what to do about it.
const POLICIES: [(&str, &str); 8] = [
    ("service control policy", "ask the administrators of your AWS organization to allow it"),
    ("resource control policy", "ask the administrators of your AWS organization to allow it"),
    ("permissions boundary", "allow it in the role's permissions boundary"),
    ("session policy", "sign in without that session policy"),
    ("VPC endpoint policy", "allow it in the policy of the VPC endpoint"),
    ("role trust policy", "allow it in the role's trust policy"),
    ("resource-based policy", "allow it in the policy of that resource"),
    ("identity-based policy", ""),
];

/// What KMS says without an action if it does not decrypt, and what DynamoDB puts in front of that.
const KEY_DENIALS: [&str; 2] = ["The ciphertext refers to a customer master key", "KMS key access denied"];

/// What AWS says of a signature, where its code is missing or does not tell these apart: the words, our code, and what to do.
const SIGNATURE_FAULTS: [(&str, &str, &str); 5] = [
    ("Signature expired", "RequestTimeTooSkewed", "correct this machine's clock"),
    ("Signature not yet current", "RequestTimeTooSkewed", "correct this machine's clock"),
    ("The security token included in the request is expired", "ExpiredToken", "sign in to AWS again"),
    ("The security token included in the request is invalid", "InvalidClientTokenId", "sign in to AWS again"),
    ("The request signature we calculated", "SignatureDoesNotMatch", "check your AWS credentials and the region"),
];

/// One attempt of a call.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutsideCall {
    /// Such as `dynamodb:GetItem`.
    pub operation: String,
    /// `OK`, the service's code of an error, an HTTP status, or the code of a [`ConnectionFault`].
    pub code: String,
    /// What AWS has denied.
    pub denial: Option<Denial>,
    /// Why there was no response.
    pub fault: Option<ConnectionFault>,
    /// The service's id of the request.
    pub request: Option<String>,
    /// How long it took.
    pub time: Duration,
}

/// What the message about a failed [`OutsideCall`] says, as fields for programs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FailedCall {
    operation: String,
    code: String,
    action: Option<String>,
    resource: Option<String>,
    policy: Option<String>,
    request: Option<String>,
}

impl From<&OutsideCall> for FailedCall {
    fn from(call: &OutsideCall) -> Self {
        let denial = call.denial.as_ref();
        Self {
            operation: call.operation.clone(),
            code: call.code.clone(),
            action: denial.map(|denial| denial.action.clone()),
            resource: denial.and_then(|denial| denial.resource.clone()),
            policy: denial.and_then(|denial| denial.policy.clone()),
            request: call.request.clone(),
        }
    }
}

/// What AWS says that it has denied.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.denial")]
pub struct Denial {
    /// The IAM action. It can be another one than the call's, such as `kms:Decrypt` for reading an object.
    pub action: String,
    /// The ARN of the resource, if it is known and contains no secret.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resource: Option<String>,
    /// The role that was denied, as `arn:aws:sts::ACCOUNT:assumed-role/NAME`, if AWS named it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub role: Option<String>,
    /// The kind of policy that AWS named, such as `identity-based policy` or `service control policy`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<String>,
    /// Whether a statement denies it, so that allowing it does not help.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub explicit: bool,
}

/// Why a request got no response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ConnectionFault {
    /// The host was not found.
    #[error("DnsFailed")]
    Dns,
    /// The handshake has failed, or the certificate was refused.
    #[error("TlsFailed")]
    Tls,
    /// The proxy cannot be reached, or refuses.
    #[error("ProxyFailed")]
    Proxy,
    /// The time limit has passed.
    #[error("TimedOut")]
    Timeout,
    /// The connection was refused, or it broke.
    #[error("ConnectionFailed")]
    Other,
}

impl OutsideCall {
    /// A call that was answered with this status. `header` reads the response.
    pub fn answered<'h>(
        operation: &str,
        status: u16,
        header: impl Fn(&str) -> Option<&'h str>,
        time: Duration,
    ) -> Self {
        let request = REQUEST_HEADERS.into_iter().find_map(header).filter(|id| is_name(id, "-:=+/_", 100));
        let code = if status < 300 { "OK".to_owned() } else { status.to_string() };
        Self {
            operation: operation.to_owned(),
            code,
            denial: None,
            fault: None,
            request: request.map(str::to_owned),
            time,
        }
    }

    /// A call without a response.
    pub fn unanswered(operation: &str, fault: ConnectionFault, time: Duration) -> Self {
        Self {
            operation: operation.to_owned(),
            code: fault.to_string(),
            denial: None,
            fault: Some(fault),
            request: None,
            time,
        }
    }

    /// Adds what the error of an AWS service says.
    #[must_use]
    pub fn with_error(mut self, code: Option<&str>, message: &str) -> Self {
        let of_signature = SIGNATURE_FAULTS.iter().find(|(words, ..)| message.starts_with(words));
        if let Some(code) = of_signature.map(|(_, code, _)| *code).or(code).filter(|code| is_name(code, ".", 80)) {
            code.clone_into(&mut self.code);
        }
        // Only then, because the message of any other error can quote what looks like a denial.
        if ["AccessDenied", "AuthorizationError", "Unauthorized", "403"].iter().any(|one| self.code.contains(one)) {
            self.denial = Some(Denial::parse(message).unwrap_or_else(|| Denial::new(&self.operation)));
        }
        self
    }

    /// Whether an operator has to know of it. Other errors are often expected, such as a missing object.
    pub const fn is_trouble(&self) -> bool {
        self.denial.is_some() || self.fault.is_some()
    }

    /// What to do, if the cause tells.
    pub fn advice(&self) -> Option<&'static str> {
        let policy = self.denial.as_ref().and_then(|denial| denial.policy.as_deref());
        let of_policy = POLICIES.iter().find(|(name, advice)| Some(*name) == policy && !advice.is_empty());
        let of_signature = SIGNATURE_FAULTS.iter().find(|(_, code, _)| *code == self.code).map(|(.., advice)| *advice);
        of_policy.map(|(_, advice)| *advice).or(of_signature).or(self.fault.map(ConnectionFault::advice))
    }

    /// The line of `--verbose`. People pass it on, so it has no resource.
    pub fn to_verbose_line(&self) -> String {
        let action = self.denial.as_ref().map(|denial| format!(" action={}", denial.action)).unwrap_or_default();
        let request = self.request.as_ref().map(|id| format!(" request={id}")).unwrap_or_default();
        format!(
            "call: operation={} code={}{action}{request} time={}ms",
            self.operation,
            self.code,
            self.time.as_millis()
        )
    }
}

impl fmt::Display for OutsideCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} failed with {}", self.operation, self.code)?;
        if let Some(Denial { action, resource, policy, .. }) = &self.denial {
            let place = resource.as_ref().map(|arn| format!(" on {arn}")).unwrap_or_default();
            let by = policy.as_ref().map(|policy| format!(" by the {policy}")).unwrap_or_default();
            write!(f, "; {action}{place} is denied{by}")?;
        }
        self.request.iter().try_for_each(|id| write!(f, "; request {id}"))
    }
}

impl Denial {
    /// A denial of which only the action is known.
    pub fn new(action: &str) -> Self {
        Self { action: action.to_owned(), ..Self::default() }
    }

    /// Reads `User: ARN is not authorized to perform: ACTION on resource: ARN with an explicit deny in a KIND`, and its other forms.
    pub fn parse(message: &str) -> Option<Self> {
        let Some((before, rest)) = message.split_once("not authorized to perform: ") else {
            return KEY_DENIALS.iter().any(|words| message.contains(words)).then(|| Self::new("kms:Decrypt"));
        };
        let action = first_word(rest).filter(|action| action.contains(':') && is_name(action, ":-", 100))?;
        let is_arn = |arn: &&str| arn.starts_with("arn:") && is_name(arn, ":/-_.+=,@*$!", 400);
        let resource = rest.split_once(" on resource: ").and_then(|(_, rest)| first_word(rest)).filter(is_arn);
        let session = before.rsplit_once("User: ").and_then(|(_, rest)| first_word(rest)).filter(is_arn);
        let role = session.and_then(|arn| arn.rsplit_once('/')).filter(|(role, _)| role.contains(":assumed-role/"));
        Some(Self {
            action: action.to_owned(),
            resource: resource.map(str::to_owned),
            role: role.map(|(role, _)| role.to_owned()),
            policy: POLICIES.iter().map(|(name, _)| *name).find(|name| rest.contains(name)).map(str::to_owned),
            explicit: rest.contains("with an explicit deny"),
        })
    }
}

/// Without quotes, and the punctuation after it.
fn first_word(text: &str) -> Option<&str> {
    Some(text.split_whitespace().next()?.trim_end_matches(['.', ',']).trim_matches('"'))
}

impl ConnectionFault {
    /// The fault behind an error of an HTTP client. The types of hyper and rustls are not ours to name, so their words count.
    pub fn of(error: &(dyn std::error::Error + 'static)) -> Self {
        let chain = || std::iter::successors(Some(error), |error| error.source());
        if let Some(known) = chain().find_map(|error| error.downcast_ref::<Self>()) {
            return *known;
        }
        let text = chain().map(ToString::to_string).collect::<Vec<_>>().join(" ").to_lowercase();
        let signs: [(Self, &[&str]); 4] = [
            (Self::Proxy, &["proxy", "tunnel"]),
            (Self::Dns, &["dns error", "failed to lookup"]),
            (Self::Tls, &["certificate", "handshake", "tls", "corrupt message", "fatal alert"]),
            (Self::Timeout, &["timed out", "timeout"]),
        ];
        let found = signs.into_iter().find(|(_, words)| words.iter().any(|word| text.contains(word)));
        found.map_or(Self::Other, |(fault, _)| fault)
    }

    /// What to do.
    pub const fn advice(self) -> &'static str {
        match self {
            Self::Dns => "check the region, and the name resolution of this network",
            Self::Tls => {
                "set AWS_CA_BUNDLE to the certificate authority of the server, or of a proxy that inspects TLS"
            }
            Self::Proxy => "check HTTPS_PROXY and NO_PROXY",
            Self::Timeout | Self::Other => "check the network connection",
        }
    }
}

fn is_name(text: &str, marks: &str, longest: usize) -> bool {
    (1..=longest).contains(&text.len()) && text.chars().all(|c| c.is_ascii_alphanumeric() || marks.contains(c))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn failed(code: &str, message: &str) -> OutsideCall {
        let header = |name: &str| (name == "x-amzn-requestid").then_some("R1");
        OutsideCall::answered("dynamodb:GetItem", 400, header, Duration::ZERO).with_error(Some(code), message)
    }

    #[test]
    fn a_denial_keeps_its_action_resource_and_kind_of_policy() {
        for (kind, _) in POLICIES {
            for why in [format!("with an explicit deny in a {kind}"), format!("because no {kind} allows the action")] {
                let message = format!(
                    r#"User: arn:aws:sts::1:assumed-role/r/s is not authorized to perform: kms:Decrypt on resource: "arn:aws:kms:::key/1" {why}"#
                );
                let call = failed("AccessDeniedException", &message);
                let expected = Denial {
                    action: "kms:Decrypt".to_owned(),
                    resource: Some("arn:aws:kms:::key/1".to_owned()),
                    role: Some("arn:aws:sts::1:assumed-role/r".to_owned()),
                    policy: Some(kind.to_owned()),
                    explicit: why.starts_with("with"),
                };
                assert_eq!(call.denial, Some(expected));
                assert_eq!(call.advice().is_none(), kind == "identity-based policy");
                assert!(call.to_string().contains("request R1") && !call.to_verbose_line().contains("arn:"));
            }
        }
        assert_eq!(failed("AccessDenied", "Access Denied").denial.unwrap().action, "dynamodb:GetItem");
        let of_key = failed("AccessDeniedException", "KMS key access denied error: hunter2");
        assert_eq!(of_key.denial, Some(Denial::new("kms:Decrypt")));
    }

    #[test]
    fn a_wrong_signature_is_no_denial() {
        for (words, code, _) in SIGNATURE_FAULTS {
            let call = failed("AccessDenied", &format!("{words}: hunter2"));
            assert_eq!((call.code.as_str(), call.denial.is_none(), call.advice().is_some()), (code, true, true));
        }
    }

    #[test]
    fn no_other_text_of_the_answer_is_kept() {
        for (code, message) in [
            ("ValidationException", "Value 'not authorized to perform: a:hunter2 ' is invalid"),
            ("AccessDenied", "not authorized to perform: s3:GetObject on resource: hunter2 for hunter2"),
            ("the value hunter2", "hunter2"),
        ] {
            assert!(!format!("{:?}", failed(code, message)).contains("hunter2"), "{message}");
        }
    }
}
