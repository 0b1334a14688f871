//! Keeps credentials out of the addresses that a run records.
//!
//! This is not part of [`PlanOptions::check`], which also validates the work orders of stored runs.

use plangate_base::types::PlanOptions;
use plangate_secrets::find_credentials;
use plangate_secrets::log::MASK;

/// The error for the proposer. It does not repeat the key.
pub const CREDENTIAL_IN_KEY: &str = "an instance key in `--target`, `--exclude` or `--replace` looks like a credential, \
    and the run's record would keep it. Target or exclude the resource without its key, or give the instance a key \
    that is not secret";

/// Validates the options of a new run.
///
/// # Errors
/// The options are invalid, or an instance key has the form of a credential.
pub fn check_proposed_options(options: &PlanOptions) -> Result<(), &'static str> {
    options.check()?;

    let mut addresses = options.parts().chain(options.replace.iter().map(String::as_str));
    if addresses.any(has_credential_key) { Err(CREDENTIAL_IN_KEY) } else { Ok(()) }
}

/// Whether an address, or a command with addresses, has an instance key that is a credential, or stands for one.
pub fn has_credential_key(text: &str) -> bool {
    text.match_indices('[').filter_map(|(start, _)| text.get(start + 1..)).any(|rest| {
        let quoted = serde_json::Deserializer::from_str(rest).into_iter::<String>().next().and_then(Result::ok);
        // A shell may have removed the quotes.
        let key = quoted.as_deref().or(rest.split(']').next()).unwrap_or_default();
        key.contains(MASK) || !find_credentials(key).is_empty()
    })
}

/// Cuts a command off at its first instance key, if any key has the form of a credential.
pub fn without_credential_keys(command: String) -> String {
    match command.split_once('[') {
        Some((start, _)) if has_credential_key(&command) => format!("{start}[…]"),
        _ => command,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TOKEN: &str = concat!("ghp_", "R7tq2Lw9Xc4Vb8Nm1Zs6Kd3Hf5Jg0PyUaEoI");

    fn options(name: &str, address: &str) -> PlanOptions {
        serde_json::from_value(json!({ name: ["a.first", address] })).unwrap()
    }

    #[test]
    fn credential_keys_are_refused_in_new_runs_only() {
        for address in [
            format!(r#"a.b["{TOKEN}"]"#),
            format!(r#"module.m["ci] {TOKEN}"].a.b[0]"#),
            format!(r#"module.m["eu"].a.b["{}"]"#, TOKEN.replace('_', r"\u005f")),
            r#"a.b["postgres://app:Zs6Kd3Hf5Jg0@db.internal/app"]"#.to_owned(),
        ] {
            for name in ["target", "exclude", "replace"] {
                let options = options(name, &address);
                assert_eq!(check_proposed_options(&options), Err(CREDENTIAL_IN_KEY), "{address}");
                assert_eq!(options.check(), Ok(()));
            }
        }
        assert_eq!(check_proposed_options(&options("replace", &format!("a.b[{TOKEN}]"))), Err(CREDENTIAL_IN_KEY));
    }

    #[test]
    fn ordinary_keys_are_accepted() {
        for key in [
            "eu-central-1a",
            "DB_PASSWORD",
            "/prod/api/token",
            "api_key:production",
            "ana@example.com",
            "10.0.0.0/16",
            "https://example.com/a",
            "9db590f1-b6fe-c5f2-2678-8804f089deba",
            "arn:aws:secretsmanager:eu-central-1:111122223333:secret:prod/db-Ab12Cd",
            "roles/secretmanager.secretAccessor serviceAccount:app@example.com",
        ] {
            let options = options("target", &format!(r#"random_password.secret["{key}"]"#));
            assert_eq!(check_proposed_options(&options), Ok(()), "{key}");
        }
    }
}
