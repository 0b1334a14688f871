//! Principals: the callers that a statement applies to.

use plangate_base::arn;
use plangate_plan::document::OWN_ACCOUNT;
use plangate_plan::value::Value;

use crate::access::iam::name_set::{NameSet, Unclear, strings};

/// The kinds of principals in the policy language.
const KINDS: [&str; 4] = ["AWS", "Service", "Federated", "CanonicalUser"];

/// One principal. Only `*` covers other principals. The root of an account does not cover the account's roles: a
/// statement for the root lets the account decide, while a statement for a role grants access directly.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Principal {
    pub(super) kind: &'static str,
    pub(super) name: String,
}

impl Principal {
    /// Every principal, written as a single `*`.
    pub(super) fn everybody() -> Self {
        Self { kind: "*", name: "*".to_owned() }
    }

    /// A principal of the kind `AWS`: `*`, an ARN or an account id.
    pub(super) fn aws(name: &str) -> Self {
        let is_account = name == OWN_ACCOUNT || name.len() == 12 && name.bytes().all(|byte| byte.is_ascii_digit());
        let name = if is_account { format!("arn:aws:iam::{name}:root") } else { name.to_owned() };
        Self { kind: "AWS", name }
    }

    /// A principal of the kind `Service`.
    pub(super) fn service(name: &str) -> Self {
        Self { kind: "Service", name: name.to_owned() }
    }

    /// The account in its ARN.
    pub(super) fn account(&self) -> Option<&str> {
        account_of(&self.name)
    }

    /// Reads the value of `Principal` or `NotPrincipal`.
    pub(super) fn list(value: &Value<'_>) -> Result<Vec<Self>, Unclear> {
        if value.text() == Some("*") {
            return Ok(vec![Self::everybody()]);
        }
        let Value::Object(fields) = value else { return Err(Unclear) };
        let mut principals = Vec::new();
        for (key, names) in fields {
            let kind = KINDS.into_iter().find(|kind| kind == key).ok_or(Unclear)?;
            for name in strings(names)? {
                principals.push(if kind == "AWS" { Self::aws(name) } else { Self { kind, name: name.to_owned() } });
            }
        }
        if principals.is_empty() { Err(Unclear) } else { Ok(principals) }
    }

    /// Whether every request by `other` is also a request by this principal. `*` covers only principals of the kind
    /// `AWS`, because it depends on the service whether a single `*` includes other kinds.
    fn covers(&self, other: &Self) -> bool {
        self == other || other.kind == "AWS" && self.name == "*" && matches!(self.kind, "*" | "AWS")
    }
}

/// The account in an ARN, which can be a predicted one.
pub(super) fn account_of(arn: &str) -> Option<&str> {
    plangate_plan::provider_target::account_of(arn).or(arn::account(arn).filter(|account| *account == OWN_ACCOUNT))
}

impl NameSet<Principal> {
    /// Whether this set contains all principals of `part`.
    pub(super) fn covers(&self, part: &Self) -> bool {
        let all_covered = |inner: &[Principal], outer: &[Principal]| {
            inner.iter().all(|one| outer.iter().any(|other| other.covers(one)))
        };
        match (self, part) {
            (Self::Unnamed, Self::Unnamed) => true,
            (Self::In(wide), Self::In(narrow)) => all_covered(narrow, wide),
            (Self::NotIn(wide), Self::NotIn(narrow)) => all_covered(wide, narrow),
            // Two different principals may be the same caller, for example a role and its session.
            _ => false,
        }
    }
}
