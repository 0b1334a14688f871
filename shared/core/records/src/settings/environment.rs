//! The environment variables that a workspace gives to its providers, in both phases or in one.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use plangate_base::types::Phase;
use plangate_secrets::find_credentials;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, plain, require};

/// The most entries of a workspace.
pub const MOST_VARIABLES: usize = 100;
const LONGEST_VALUE: usize = 8192;
/// STS takes longer ones, but a parameter of the workspace's stack lists them all.
const LONGEST_AUDIENCE: usize = 500;
const AUDIENCE: &str = r"^[!-+\--~]{1,500}$";

/// Names that steer something else than a provider, by what they steer. A `*` matches any beginning or end.
const RESERVED: [(&str, &str); 7] = [
    ("AWS providers: use `aws_roles`, or provider arguments", "AWS_* AMAZON_* BOTO_* ECS_*"),
    ("input variables: use `variables` or `secrets`", "TF_VAR_*"),
    ("debug logs: they contain credentials and secrets that plangate cannot redact", "TF_LOG*"),
    (
        "OpenTofu/Terraform itself",
        "TF_* TOFU_* OTF_* OPENTOFU_* TERRAFORM_CONFIG* CHECKPOINT_* PLUGIN_* PLANGATE_* OTEL_* GRPC_* XDG_* GIT_* HOME TMPDIR \
         GODEBUG GOGC GOMAXPROCS GOMEMLIMIT GOTRACEBACK GOCOVERDIR GOROOT",
    ),
    ("how programs and libraries are loaded", "LD_* DYLD_* GLIBC_* MALLOC_* GCONV_PATH LOCPATH NLSPATH PATH"),
    (
        "proxies, name resolution or certificates",
        "*_PROXY SSL_* SSLKEYLOGFILE OPENSSL_* CURL_* REQUESTS_CA_BUNDLE HOSTALIASES LOCALDOMAIN RES_OPTIONS",
    ),
    (
        "shells and interpreters",
        "BASH* ENV IFS CDPATH PS4 SHELL SHELLOPTS ZDOTDIR PYTHON* NODE_* PERL* RUBY* GEM_* *JAVA_OPTIONS JAVA_TOOL_OPTIONS",
    ),
];

/// Names with these endings have secrets as values.
const SECRET_ENDINGS: [&str; 7] = ["TOKEN", "SECRET", "PASSWORD", "PASSPHRASE", "KEY", "_PAT", "JWT"];

/// An environment variable. It has one of `value`, `parameter`, `identity_token` and `identity_token_file`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.environment_variable")]
pub struct EnvironmentVariable {
    /// The name of the environment variable. Names that control OpenTofu or Terraform, program loading, shells, proxies
    /// or AWS credentials are not allowed.
    #[schemars(pattern("^[A-Z][A-Z0-9_]{0,127}$"))]
    pub name: String,
    /// Sets the environment variable in this phase only. If omitted, it is set for plans and applies.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub phase: Option<Phase>,
    /// A literal value, which approvers can see, so it must not be a secret. `${NAME}` in it is replaced by the file
    /// path of the `identity_token_file` variable `NAME`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = LONGEST_VALUE), pattern(r"^[^\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f]*$"))]
    pub value: Option<String>,
    /// The SSM parameter that holds the variable's secret value, under `/plangate/WORKSPACE_ID/`. With `phase: apply`,
    /// it must be under `/plangate/WORKSPACE_ID-apply/`, which plans cannot read.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 512), pattern(schema::expand("^/plangate/<workspace>(-apply)?/<text>$")))]
    pub parameter: Option<String>,
    /// Sets the variable to an OIDC token for this audience. The token identifies the role of the current phase, and is
    /// valid for at most an hour.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern(AUDIENCE))]
    pub identity_token: Option<String>,
    /// Sets the variable to the path of a file that holds an OIDC token for this audience. The runner renews the token
    /// in the file.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern(AUDIENCE))]
    pub identity_token_file: Option<String>,
}

/// Where the value of a variable comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin<'v> {
    /// This text.
    Value(&'v str),
    /// The parameter with this name.
    Parameter(&'v str),
    /// A token for this audience.
    Token(&'v str),
    /// The path of a file with a token for this audience.
    TokenFile(&'v str),
}

impl EnvironmentVariable {
    /// `None` unless exactly one field gives a value.
    pub fn origin(&self) -> Option<Origin<'_>> {
        match (&self.value, &self.parameter, &self.identity_token, &self.identity_token_file) {
            (Some(text), None, None, None) => Some(Origin::Value(text)),
            (None, Some(name), None, None) => Some(Origin::Parameter(name)),
            (None, None, Some(audience), None) => Some(Origin::Token(audience)),
            (None, None, None, Some(audience)) => Some(Origin::TokenFile(audience)),
            _ => None,
        }
    }

    fn is_for(&self, phase: Phase) -> bool {
        self.phase.is_none_or(|only| only == phase)
    }

    fn validate(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        let name = &self.name;
        if let Some(what) = steered_by(&name.to_ascii_uppercase()) {
            return require(
                "environment.name",
                false,
                format!("cannot be `{}`, which controls {what}", name.escape_debug()),
            );
        }
        require(
            "environment.name",
            is_name(name),
            "must consist of at most 128 capital letters, digits and `_`, and start with a letter",
        )?;
        match self.origin() {
            None => {
                let expected = "entries must have exactly one of `value`, `parameter`, `identity_token` and \
                         `identity_token_file`";
                require("environment", false, format!("{expected}, but `{name}` does not"))
            }
            Some(Origin::Value(text)) => {
                let is_text = text.chars().nth(LONGEST_VALUE).is_none()
                    && !text.chars().any(|c| c.is_control() && !matches!(c, '\n' | '\r' | '\t'));
                require(
                    "environment.value",
                    is_text,
                    "must have at most 8192 characters, and no control characters except line breaks and tabs",
                )?;
                let expected = format!("of `{name}` looks like a secret, and approvers would see it: use `parameter`");
                require("environment.value", !looks_secret(name, text), expected)
            }
            Some(Origin::Parameter(parameter)) => {
                let prefix = format!("/plangate/{id}{}/", if self.is_for(Phase::Plan) { "" } else { "-apply" });
                let is_inside = parameter.starts_with(&prefix) && plain(parameter, 512);
                require(
                    "environment.parameter",
                    is_inside,
                    format!(
                        "of `{name}` must start with `{prefix}`: a path with `-apply/` is required with `phase: \
                         apply`, and not allowed otherwise"
                    ),
                )
            }
            Some(Origin::Token(audience) | Origin::TokenFile(audience)) => {
                let is_audience = (1..=LONGEST_AUDIENCE).contains(&audience.len())
                    && audience.bytes().all(|b| b.is_ascii_graphic() && b != b',');
                require(
                    "environment.identity_token",
                    is_audience,
                    "must be an audience of at most 500 characters, without spaces or commas",
                )
            }
        }
    }
}

fn is_name(name: &str) -> bool {
    name.len() <= 128
        && name.starts_with(|first: char| first.is_ascii_uppercase())
        && name.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit() || b == b'_')
}

fn steered_by(name: &str) -> Option<&'static str> {
    let fits = |pattern: &str| match (pattern.strip_prefix('*'), pattern.strip_suffix('*')) {
        (Some(end), _) => name.ends_with(end),
        (_, Some(beginning)) => name.starts_with(beginning),
        _ => name == pattern,
    };
    RESERVED.iter().find(|(_, patterns)| patterns.split(' ').any(fits)).map(|(what, _)| *what)
}

fn looks_secret(name: &str, value: &str) -> bool {
    let is_switch = ["", "true", "false", "0", "1"].contains(&value.to_ascii_lowercase().as_str());
    let authority = value.split_once("://").and_then(|(_, rest)| rest.split(['/', '"']).next());
    let has_password = authority.and_then(|text| text.split_once('@')).is_some_and(|(user, _)| user.contains(':'));
    has_password
        || value.contains("PRIVATE KEY")
        || !find_credentials(value).is_empty()
        || (!is_switch && SECRET_ENDINGS.iter().any(|end| name.ends_with(end)))
}

/// The variables of a phase, by name.
pub fn of_phase(all: &[EnvironmentVariable], phase: Phase) -> impl Iterator<Item = (&str, Origin<'_>)> {
    all.iter().filter(move |one| one.is_for(phase)).filter_map(|one| Some((one.name.as_str(), one.origin()?)))
}

/// A value with the paths of the token files that it names. `path` gives that of a variable.
pub fn with_paths(value: &str, all: &[EnvironmentVariable], phase: Phase, path: impl Fn(&str) -> String) -> String {
    let files = of_phase(all, phase).filter(|(_, origin)| matches!(origin, Origin::TokenFile(_)));
    files.fold(value.to_owned(), |value, (name, _)| value.replace(&format!("${{{name}}}"), &path(name)))
}

/// The text of a parameter in a variable. People store tokens with the line end of a file, which a header cannot have.
pub fn without_line_end(secret: &str) -> &str {
    let line = secret.trim_end_matches(['\r', '\n']);
    if line.contains('\n') { secret } else { line }
}

/// Checks the variables of the workspace `id`.
pub(crate) fn validate(all: &[EnvironmentVariable], id: &WorkspaceId) -> Result<(), SpecError> {
    require("environment", all.len() <= MOST_VARIABLES, "must have at most 100 entries")?;
    all.iter().try_for_each(|one| one.validate(id))?;
    for phase in [Phase::Plan, Phase::Apply] {
        let mut seen = BTreeSet::new();
        for (name, _) in of_phase(all, phase) {
            require("environment", seen.insert(name), format!("sets `{name}` twice for the phase `{phase}`"))?;
        }
        for (name, origin) in of_phase(all, phase) {
            let Origin::Value(text) = origin else { continue };
            let rest = with_paths(text, all, phase, |_| String::new());
            let mut names = rest.split("${").skip(1).filter_map(|after| Some(after.split_once('}')?.0));
            if let Some(unknown) = names.find(|name| is_name(name)) {
                let problem = format!(
                    "of `{name}` uses `${{{unknown}}}`, which is not an `identity_token_file` variable in the phase \
                     `{phase}`"
                );
                return require("environment.value", false, problem);
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn checked(entries: Value) -> Result<(), &'static str> {
        let all: Vec<EnvironmentVariable> = serde_json::from_value(entries).unwrap();
        validate(&all, &WorkspaceId::new([3; 10])).map_err(|error| error.field)
    }

    #[test]
    fn names_that_steer_more_than_a_provider_are_refused() {
        let named = |name: &str| checked(json!([{"name": name, "identity_token": "a"}]));
        assert_eq!(steered_by("TF_LOG"), steered_by("TF_LOG_PROVIDER"));
        assert_ne!(steered_by("TF_LOG"), steered_by("TF_CLI_ARGS"), "debug logs have their own reason");
        for name in "AWS_PROFILE AWS_ENDPOINT_URL_STS TF_CLI_ARGS TF_VAR_A TF_REATTACH_PROVIDERS TERRAFORM_CONFIG LD_PRELOAD PATH \
            HOME HTTPS_PROXY https_proxy NO_PROXY SSL_CERT_FILE GODEBUG BASH_ENV PYTHONPATH _JAVA_OPTIONS A=B"
            .split(' ')
        {
            assert_eq!(named(name), Err("environment.name"), "{name}");
        }
        for name in "GITHUB_TOKEN GOOGLE_CREDENTIALS GODADDY_API_KEY TFE_TOKEN TERRAFORM_VAULT_AUTH_JWT KUBE_CONFIG_PATH PGPASSWORD".split(' ') {
            assert_eq!(named(name), Ok(()), "{name}");
        }
    }

    #[test]
    fn a_secret_for_applies_is_where_plans_cannot_read() {
        let id = WorkspaceId::new([3; 10]);
        let entry = |phase: Value, folder: &str| json!({"name": "A", "phase": phase, "parameter": format!("/plangate/{id}{folder}/a")});
        assert_eq!(checked(json!([entry(json!("plan"), ""), entry(json!("apply"), "-apply")])), Ok(()));
        for wrong in [entry(json!("apply"), ""), entry(json!("plan"), "-apply"), entry(Value::Null, "-apply")] {
            assert_eq!(checked(json!([wrong])), Err("environment.parameter"));
        }
        assert_eq!(checked(json!([entry(Value::Null, ""), entry(json!("apply"), "-apply")])), Err("environment"));
        assert_eq!(checked(json!([{"name": "A", "value": "a", "identity_token": "a"}])), Err("environment"));
    }

    #[test]
    fn a_value_is_no_secret() {
        for (name, value, is_secret) in [
            ("GITHUB_TOKEN", "ghp_1", true),
            ("DD_API_KEY", "abc", true),
            ("DATABASE_URL", "postgres://shop:sesame@db/shop", true),
            ("GOOGLE_CREDENTIALS", r#"{"private_key": "-----BEGIN PRIVATE KEY-----"}"#, true),
            ("FORGE_LOGIN", &format!("ghp_{}", "a1B2c3".repeat(6)), true),
            ("FORGE_LOGIN", r#"{"client_secret": "green-door-42"}"#, true),
            ("VAULT_SKIP_CHILD_TOKEN", "true", false),
            ("VAULT_ADDR", "https://vault.example.com:8200", false),
            ("GOOGLE_CREDENTIALS", r#"{"url": "https://a.example/v1/b@c.example:token"}"#, false),
        ] {
            assert_eq!(checked(json!([{"name": name, "value": value}])).is_err(), is_secret, "{name}");
        }
    }

    #[test]
    fn a_value_gets_only_paths_of_token_files_of_its_phase() {
        let all = json!([{"name": "A", "identity_token_file": "a"}, {"name": "B", "identity_token": "a"},
                         {"name": "C", "phase": "apply", "identity_token_file": "a"}]);
        let naming = |text: &str| checked(json!([all[0], all[1], all[2], {"name": "D", "value": text}])).is_ok();
        assert_eq!(["${A} ${other}", "${B}", "${C}"].map(naming), [true, false, false]);
        let all: Vec<EnvironmentVariable> = serde_json::from_value(all).unwrap();
        assert_eq!(with_paths("${A} ${B} ${C}", &all, Phase::Plan, |name| format!("/{name}")), "/A ${B} ${C}");
        assert_eq!(["a\r\n", "a", "a\nb\n"].map(without_line_end), ["a", "a", "a\nb\n"]);
    }
}
