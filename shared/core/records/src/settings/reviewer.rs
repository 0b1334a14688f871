//! The reviewer of a workspace: the model, its API, and the budget of a review (`R43`).

use std::collections::BTreeMap;
use std::net::Ipv4Addr;

use plangate_base::ids::WorkspaceId;
use plangate_base::{schema, untrusted};
use plangate_policy::{CUSTOM_RULES_LIMIT, CustomRules};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::rule_sets::{NamedSet, ReviewRules};
use crate::settings::{SpecError, require};

/// The limits for one review, across all attempts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "workspace.v1.budgets")]
pub struct Budgets {
    /// The time limit for one review in seconds, across all attempts.
    #[schemars(range(min = 5, max = 240))]
    pub seconds: u32,
    /// The maximum number of requests to the model per review. Only requests that got no response are retried.
    #[schemars(range(min = 1, max = 5))]
    pub attempts: u32,
    /// The maximum number of input and output tokens per review, across all attempts.
    #[schemars(range(min = 1000, max = 1_000_000))]
    pub tokens: u32,
}

impl Default for Budgets {
    fn default() -> Self {
        Self { seconds: 60, attempts: 2, tokens: 150_000 }
    }
}

/// The automated reviewer of a workspace. The settings never contain an API key, only the name of an SSM parameter that
/// only the workspace's own review function can read.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "binding", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "workspace.v1.reviewer")]
pub enum ReviewerBinding {
    /// No automated reviewer: every run requires manual approval.
    #[default]
    #[serde(deserialize_with = "untrusted::no_fields")]
    AlwaysEscalate,
    /// Rego rules review the plan, without a model. A plan passes only if the rules accept every change in it.
    Rules {
        /// The built-in rule sets to use. A change passes if any set or any of `modules` accepts it. If both are
        /// omitted, `basic` is used. See docs/guides/rule-sets.md.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        sets: Vec<NamedSet>,
        /// Your own review rules, as Rego v1 modules by file name. They define the set `accept` in `package main`. At
        /// most 32768 bytes in total.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        #[schemars(with = "schema::RegoModules")]
        modules: BTreeMap<String, String>,
    },
    /// A model on Amazon Bedrock reviews the plan. plangate calls the model with the IAM role of the installation's
    /// review function.
    Bedrock {
        /// The Bedrock model id, or the ARN of a model or an inference profile.
        #[schemars(pattern(MODEL_PATTERN))]
        model: String,
        /// The limits on time, attempts and tokens for one review. A review that exceeds them leaves the run to manual
        /// approval.
        #[serde(default, deserialize_with = "untrusted::by_name")]
        #[schemars(transform = schema::without("default"))]
        budgets: Budgets,
    },
    /// A model reviews the plan through Anthropic's Messages API. The workspace's own review function calls the model.
    Anthropic {
        /// The id of the model that reviews plans.
        #[schemars(pattern(MODEL_PATTERN))]
        model: String,
        /// The SSM parameter that holds the API key, under `/plangate/reviewer/WORKSPACE_ID/`.
        #[schemars(length(max = 512), pattern(schema::expand("^/plangate/reviewer/<workspace>/[!-~]+$")))]
        key_parameter: String,
        /// The base URL of the API. If omitted, `https://api.anthropic.com`.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[schemars(length(max = 512), pattern(base_url_pattern()))]
        base_url: Option<String>,
        /// The limits on time, attempts and tokens for one review. A review that exceeds them leaves the run to manual
        /// approval.
        #[serde(default, deserialize_with = "untrusted::by_name")]
        #[schemars(transform = schema::without("default"))]
        budgets: Budgets,
    },
    /// A model reviews the plan through an OpenAI-compatible chat API, such as a gateway or a self-hosted server. The
    /// workspace's own review function calls the model.
    OpenaiCompatible {
        /// The id of the model that reviews plans.
        #[schemars(pattern(MODEL_PATTERN))]
        model: String,
        /// The base URL of the API, without `/chat/completions`.
        #[schemars(length(max = 512), pattern(base_url_pattern()))]
        base_url: String,
        /// The SSM parameter that holds the API key, under `/plangate/reviewer/WORKSPACE_ID/`. Omit it if the API needs
        /// no key.
        #[serde(skip_serializing_if = "Option::is_none", default)]
        #[schemars(length(max = 512), pattern(schema::expand("^/plangate/reviewer/<workspace>/[!-~]+$")))]
        key_parameter: Option<String>,
        /// The limits on time, attempts and tokens for one review. A review that exceeds them leaves the run to manual
        /// approval.
        #[serde(default, deserialize_with = "untrusted::by_name")]
        #[schemars(transform = schema::without("default"))]
        budgets: Budgets,
    },
}

impl ReviewerBinding {
    /// The name of the binding.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::AlwaysEscalate => "always-escalate",
            Self::Rules { .. } => "rules",
            Self::Bedrock { .. } => "bedrock",
            Self::Anthropic { .. } => "anthropic",
            Self::OpenaiCompatible { .. } => "openai-compatible",
        }
    }

    /// Whether the reviewer can approve anything.
    pub const fn can_approve(&self) -> bool {
        !matches!(self, Self::AlwaysEscalate)
    }

    /// The rules, if the binding has no model.
    pub fn rules(&self) -> Option<ReviewRules> {
        let Self::Rules { sets, modules } = self else { return None };
        Some(ReviewRules::new(sets, modules))
    }

    /// The built-in rule sets that the workspace has chosen.
    pub fn sets(&self) -> &[NamedSet] {
        if let Self::Rules { sets, .. } = self { sets } else { &[] }
    }

    /// The model and the budget of a review, if the binding has a model.
    pub fn model(&self) -> Option<(&str, Budgets)> {
        match self {
            Self::AlwaysEscalate | Self::Rules { .. } => None,
            Self::Bedrock { model, budgets }
            | Self::Anthropic { model, budgets, .. }
            | Self::OpenaiCompatible { model, budgets, .. } => Some((model, *budgets)),
        }
    }

    /// Checks the `warning_model` of workspace `id`.
    pub(super) fn validate_for_warnings(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        const FIELD: &str = "warning_model";
        require(FIELD, self.model().is_some(), "must have the binding `bedrock`, `anthropic` or `openai-compatible`")?;
        self.validate(id).map_err(|SpecError { field, problem }| {
            let field = field.trim_start_matches("reviewer.");
            SpecError { field: FIELD, problem: format!("is invalid: `{field}` {problem}") }
        })
    }

    /// Checks the binding of workspace `id`.
    pub(super) fn validate(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        if let Self::Rules { modules, .. } = self {
            let valid = modules.is_empty() || CustomRules { modules: modules.clone() }.is_valid();
            let expected =
                format!("must have file names like `tags.rego`, and at most {CUSTOM_RULES_LIMIT} bytes in total");
            require("reviewer.modules", valid, expected)?;
        }
        let Some((model, budgets)) = self.model() else { return Ok(()) };
        let visible = |text: &str| (1..=512).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic());
        require(
            "reviewer.model",
            visible(model) && model.len() <= 256,
            "must be a model id of 1 to 256 visible characters",
        )?;
        let seconds = (5..=240).contains(&budgets.seconds);
        require("reviewer.budgets.seconds", seconds, "must be between 5 and 240")?;
        require("reviewer.budgets.attempts", (1..=5).contains(&budgets.attempts), "must be between 1 and 5")?;
        let tokens = (1000..=1_000_000).contains(&budgets.tokens);
        require("reviewer.budgets.tokens", tokens, "must be between 1000 and 1000000")?;
        let (key, address) = match self {
            Self::AlwaysEscalate | Self::Rules { .. } | Self::Bedrock { .. } => (None, None),
            Self::Anthropic { key_parameter, base_url, .. } => (Some(key_parameter), base_url.as_ref()),
            Self::OpenaiCompatible { key_parameter, base_url, .. } => (key_parameter.as_ref(), Some(base_url)),
        };
        if let Some(parameter) = key {
            let prefix = format!("/plangate/reviewer/{id}/");
            let inside = parameter.strip_prefix(&prefix).is_some_and(|name| !name.is_empty()) && visible(parameter);
            require("reviewer.key_parameter", inside, format!("must start with `{prefix}`"))?;
        }
        let expected = "must be an `https` URL without user, query or fragment; `http` is allowed only for private IP \
             addresses and names that end in `.internal`";
        require("reviewer.base_url", address.is_none_or(|text| model_address(text)), expected)
    }
}

/// Whether `text` is a valid address of a model API. Only `https` is allowed, because requests contain the API key and
/// the projection; `http` is allowed where the request stays in a private network.
fn model_address(text: &str) -> bool {
    let plain = text.len() <= 512 && text.bytes().all(|b| b.is_ascii_graphic() && !b"@?#\\\"<>".contains(&b));
    let (tls, rest) = match (text.strip_prefix("https://"), text.strip_prefix("http://")) {
        (Some(rest), _) => (true, rest),
        (None, Some(rest)) => (false, rest),
        (None, None) => return false,
    };
    let authority = rest.split('/').next().unwrap_or_default();
    let (host, port) = match authority.rsplit_once(':') {
        Some((host, port)) if !port.ends_with(']') => (host, Some(port)),
        _ => (authority, None),
    };
    let port = port.is_none_or(|port| port.parse::<u16>().is_ok_and(|port| port > 0));
    plain && port && !host.is_empty() && (tls || is_private(host))
}

/// Whether `host` is on the loopback interface or in a private network. `.internal` is reserved for private names. The review
/// function checks where they lead.
fn is_private(host: &str) -> bool {
    let is_name = |name: &str| {
        !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.'))
    };
    matches!(host, "127.0.0.1" | "localhost" | "[::1]")
        || host.parse().is_ok_and(|address: Ipv4Addr| address.is_private())
        || host.strip_suffix(".internal").is_some_and(is_name)
}

const MODEL_PATTERN: &str = "^[!-~]{1,256}$";

/// HTTPS for any host, and HTTP for private ones.
fn base_url_pattern() -> String {
    let host = r"(\[[0-9A-Fa-f:.]+\]|[!$-.0-9;=A-\[\]-~]+)";
    let octet = r"(\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9]))";
    let networks = format!(r"10{octet}{{3}}|192\.168{octet}{{2}}|172\.(1[6-9]|2[0-9]|3[01]){octet}{{2}}");
    let private = format!(r"(127\.0\.0\.1|localhost|\[::1\]|{networks}|[0-9A-Za-z.-]+\.internal)");
    let port = "([1-9][0-9]{0,3}|[1-5][0-9]{4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5])";
    format!(r"^(https://{host}|http://{private})(:{port})?(/[!$-;=A-\[\]-~]*)?$")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The name of the binding, or the invalid field, or the JSON error.
    fn read(binding: serde_json::Value) -> Result<&'static str, String> {
        let binding: ReviewerBinding = serde_json::from_value(binding).map_err(|error| error.to_string())?;
        binding.validate(&id()).map(|()| binding.name()).map_err(|error| error.field.to_owned())
    }

    fn id() -> WorkspaceId {
        WorkspaceId::new([3; 10])
    }

    fn anthropic(parameter: &str) -> Result<&'static str, String> {
        read(serde_json::json!({"binding": "anthropic", "model": "m", "key_parameter": parameter}))
    }

    #[test]
    fn each_binding_needs_its_own_fields() {
        let key = format!("/plangate/reviewer/{}/key", id());
        assert_eq!(read(serde_json::json!({"binding": "always-escalate"})).unwrap(), "always-escalate");
        assert_eq!(read(serde_json::json!({"binding": "rules"})).unwrap(), "rules");
        let modules = |name: &str, text: &str| read(serde_json::json!({"binding": "rules", "modules": {name: text}}));
        assert_eq!(modules("tags.rego", "package main").unwrap(), "rules");
        assert_eq!(modules("tags.txt", "package main").unwrap_err(), "reviewer.modules");
        assert_eq!(modules("tags.rego", &"#".repeat(CUSTOM_RULES_LIMIT + 1)).unwrap_err(), "reviewer.modules");
        assert_eq!(anthropic(&key).unwrap(), "anthropic");
        for parameter in ["/plangate/other/key", &format!("/plangate/{}/key", id()), &key[..key.len() - 3]] {
            assert_eq!(anthropic(parameter).unwrap_err(), "reviewer.key_parameter");
        }
        // The document contains the name of the key's parameter, never the key.
        let with_key = serde_json::json!({"binding": "anthropic", "model": "m", "key_parameter": key, "key": "sk"});
        assert!(read(with_key).unwrap_err().contains("unknown field"));
    }

    #[test]
    fn budgets_have_defaults_and_limits() {
        let bedrock = |budgets: serde_json::Value| {
            read(serde_json::json!({"binding": "bedrock", "model": "amazon.nova-pro-v1:0", "budgets": budgets}))
        };
        assert_eq!(bedrock(serde_json::json!({})).unwrap(), "bedrock");
        for (budget, value) in [("seconds", 241), ("attempts", 0), ("tokens", 999)] {
            let error = bedrock(serde_json::json!({ budget: value })).unwrap_err();
            assert_eq!(error, format!("reviewer.budgets.{budget}"));
        }
        assert!(bedrock(serde_json::json!([60, 2, 150_000])).is_err());
    }

    #[test]
    fn a_model_is_called_over_https_or_in_a_private_network() {
        let openai =
            |url: &str| read(serde_json::json!({"binding": "openai-compatible", "model": "m", "base_url": url}));
        for url in [
            "https://gateway.example/api/v1",
            "https://[2001:db8::1]:8443/v1",
            "http://127.0.0.1:8080/v1",
            "http://[::1]/v1",
            "http://10.0.1.5:11434/v1",
            "http://vllm.models.internal:8000/v1",
        ] {
            assert_eq!(openai(url).unwrap(), "openai-compatible", "{url}");
        }
        for url in [
            "http://gateway.example/v1",
            "http://127.0.0.1.example/v1",
            "http://localhost@example/v1",
            "https://",
            "https://me:key@gateway.example/v1",
            "https://gateway.example/v1?key=1",
            "https://gateway.example/#x",
            "https://gateway.example:99999/",
            "ftp://gateway.example",
            "https://gate way.example",
            "http://169.254.169.254/latest",
            "http://8.8.8.8/v1",
            "http://.internal/v1",
            "http://internal/v1",
        ] {
            assert_eq!(openai(url).unwrap_err(), "reviewer.base_url", "{url}");
        }
    }
}
