//! The short-lived tokens that data sources have put into a plan. The apply does not read them again, so it fails after their end.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_base::time::Timestamp;
use plangate_catalog::plan_needs;
use plangate_records::protocol::receipt::ShortLivedToken;
use serde_json::Value;

use crate::error::Result;
use crate::phases::plan_document;

/// The token that ends first. The plan has `started` before any data source was read.
///
/// # Errors
/// `plan-unparseable`.
pub(crate) fn first_to_expire(document: &[u8], started: Timestamp) -> Result<Option<ShortLivedToken>> {
    let mut tokens = Vec::new();
    for source in plan_document::refreshed_objects(document)?.iter().filter(|object| object.mode == "data") {
        let values = source.values();
        let mut ends = Vec::new();
        ends_by_form(&values, started, &mut ends);
        // The expiry of another data source, such as a certificate, does not count.
        if plan_needs().frozen_by(&source.kind).next().is_some() {
            ends.extend(stated_ends(&values, started));
        }
        // A token that had ended before, such as an old one in a parameter, does not work by hand either.
        let expires_at = ends.into_iter().filter(|end| *end > started).min();
        tokens.extend(expires_at.map(|expires_at| ShortLivedToken::new(&source.kind, expires_at)));
    }
    Ok(tokens.into_iter().min_by_key(|token| token.expires_at))
}

fn ends_by_form(value: &Value, started: Timestamp, ends: &mut Vec<Timestamp>) {
    match value {
        Value::String(text) => {
            let lifetime = plan_needs().token_lifetimes.iter().find(|one| text.starts_with(&one.prefix));
            ends.extend(lifetime.map(|one| started.plus_seconds(one.seconds)));
            ends.extend(end_of_web_token(text));
        }
        Value::Array(items) => items.iter().for_each(|item| ends_by_form(item, started, ends)),
        Value::Object(fields) => fields.values().for_each(|field| ends_by_form(field, started, ends)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// The claim `exp` of a JSON Web Token.
fn end_of_web_token(text: &str) -> Option<Timestamp> {
    let claims = text.strip_prefix("eyJ")?.split('.').nth(1)?;
    let claims: Value = serde_json::from_slice(&URL_SAFE_NO_PAD.decode(claims).ok()?).ok()?;
    Timestamp::from_unix_seconds(claims.get("exp")?.as_i64()?).ok()
}

/// The times in attributes such as `expires_at` and `expiration`, and the end of Vault's `lease_duration`.
fn stated_ends(values: &Value, started: Timestamp) -> Vec<Timestamp> {
    let mut ends = Vec::new();
    for (name, value) in values.as_object().into_iter().flatten() {
        if name.contains("expir") {
            let time = value.as_str().and_then(|text| text.parse::<jiff::Timestamp>().ok());
            ends.extend(time.and_then(|time| Timestamp::from_unix_seconds(time.as_second()).ok()));
        } else if name == "lease_duration" {
            let seconds = value.as_u64().and_then(|seconds| u32::try_from(seconds).ok());
            ends.extend(seconds.map(|seconds| started.plus_seconds(seconds)));
        }
    }
    ends
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// The type and the seconds of the first token in a plan with these resources in a module.
    fn first(resources: &[(&str, &str, Value)]) -> Option<(String, u32)> {
        let started: Timestamp = "2026-03-01T12:00:00Z".parse().unwrap();
        let resources =
            resources.iter().map(|(mode, kind, values)| json!({"mode": mode, "type": kind, "values": values}));
        let module = json!({"child_modules": [{"resources": Vec::from_iter(resources)}]});
        let document = json!({"prior_state": {"values": {"root_module": module}}}).to_string();
        let token = first_to_expire(document.as_bytes(), started).unwrap()?;
        Some((token.data_source, started.seconds_until(token.expires_at)))
    }

    #[test]
    fn a_token_ends_by_its_form_or_as_its_data_source_states() {
        let web_token = format!("eyJhbGciOiJub25lIn0.{}.x", URL_SAFE_NO_PAD.encode(r#"{"exp":1772366700}"#));
        for (kind, values, seconds) in [
            ("aws_eks_cluster_auth", json!({"token": "k8s-aws-v1.aHR0"}), 840),
            ("external", json!({"result": {"token": "k8s-aws-v1.aHR0"}}), 840),
            ("google_client_config", json!({"access_token": "ya29.a"}), 3540),
            ("http", json!({"response_headers": [web_token]}), 300),
            ("aws_ecr_authorization_token", json!({"expires_at": "2026-03-02T00:00:00Z"}), 43_200),
            ("aws_redshift_cluster_credentials", json!({"expiration": "2026-03-01T13:15:00.5+01:00"}), 900),
            ("vault_aws_access_credentials", json!({"lease_duration": 600}), 600),
        ] {
            assert_eq!(first(&[("data", kind, values)]), Some((kind.to_owned(), seconds)));
        }
    }

    #[test]
    fn the_first_end_counts_and_only_that_of_a_token_which_the_plan_has_read() {
        let others = [
            ("managed", "kubernetes_secret", json!({"data": {"token": "k8s-aws-v1.old"}})),
            ("data", "aws_acm_certificate", json!({"expiration": "2026-03-01T12:01:00Z"})),
            ("data", "aws_ecr_authorization_token", json!({"expires_at": "2026-02-01T00:00:00Z"})),
            ("data", "vault_generic_credentials", json!({"lease_duration": 0, "expiry": null})),
            ("data", "aws_region", Value::Null),
        ];
        assert_eq!(first(&others), None);
        let tokens = [
            ("data", "aws_ecr_authorization_token", json!({"expires_at": "2026-03-02T00:00:00Z"})),
            ("data", "aws_eks_cluster_auth", json!({"token": "k8s-aws-v1.aHR0"})),
        ];
        assert_eq!(first(&tokens), Some(("aws_eks_cluster_auth".to_owned(), 840)));
        assert_eq!(first_to_expire(b"{}", Timestamp::from_unix_seconds(0).unwrap()).unwrap(), None);
    }
}
