//! A language model's guess at what will fail. It is no finding and no verdict, and decides nothing.

use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::line;
use super::verdict::{LONGEST_NOTE, VERDICT_LIMIT, VerdictError};

/// A word with one of these can be a link or a mention.
const ACTIVE: [&str; 5] = ["://", "www.", "](", "@", "<!"];

/// A language model's guess that a change will fail.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.model_warning")]
pub struct ModelWarning {
    /// The address of a resource in the redacted plan.
    pub address: String,
    /// The model's own words, escaped, and without links or mentions.
    #[schemars(length(max = LONGEST_NOTE))]
    pub cause: String,
}

/// The answer as models are asked for it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Wire {
    cause: String,
    // With this attribute, a missing field is an error and not `None`.
    #[serde(deserialize_with = "Option::deserialize")]
    address: Option<String>,
}

impl ModelWarning {
    /// Reads the answer of a model, which may have no warning. `addresses` are those of the redacted plan that it got.
    ///
    /// # Errors
    /// The text is not exactly such an answer.
    pub fn parse_untrusted<'p>(
        bytes: &[u8],
        addresses: impl IntoIterator<Item = &'p str>,
    ) -> Result<Option<Self>, VerdictError> {
        let Wire { cause, address } = untrusted::parse("warning", bytes, VERDICT_LIMIT)?;
        let Some(address) = address else { return Ok(None) };
        if !addresses.into_iter().any(|known| known == address) {
            return Err(VerdictError::UnknownAddress);
        }
        if cause.chars().nth(LONGEST_NOTE).is_some() {
            return Err(VerdictError::TooLong("cause"));
        }

        let is_active = |word: &str| ACTIVE.iter().any(|sign| word.to_lowercase().contains(sign));
        let words =
            Vec::from_iter(cause.split_whitespace().map(|word| if is_active(word) { "(removed)" } else { word }));
        Ok(Some(Self { address, cause: line(&words.join(" "), LONGEST_NOTE) }))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn parse(text: &str) -> Result<Option<ModelWarning>, VerdictError> {
        ModelWarning::parse_untrusted(text.as_bytes(), ["a.b"])
    }

    #[test]
    fn an_answer_without_a_resource_is_no_warning() {
        assert_eq!(parse(r#"{"cause":"Looks fine.","address":null}"#), Ok(None));
    }

    #[test]
    fn the_cause_has_no_links_mentions_or_controls() {
        let cause = "Ask @team\nor <!channel>, see HTTPS://x.example [here](x) WWW.x.example \u{1b}[2J now";
        let warning = parse(&json!({ "cause": cause, "address": "a.b" }).to_string()).unwrap().unwrap();
        assert_eq!(warning.cause, "Ask (removed) or (removed) see (removed) (removed) (removed) \\u{1b}[2J now");
    }

    #[test]
    fn anything_else_is_refused() {
        let long = json!({ "cause": "x".repeat(LONGEST_NOTE + 1), "address": "a.b" }).to_string();
        for bad in [
            r#"{"cause":"c"}"#,
            r#"{"address":"a.b"}"#,
            r#"{"cause":"c","address":"other.thing"}"#,
            r#"{"cause":"c","address":"a.b","decision":"approve"}"#,
            r#"{"cause":"c","address":"a.b"} Beware."#,
            r#"["c","a.b"]"#,
            &long,
        ] {
            assert!(parse(bad).is_err(), "{bad}");
        }
    }
}
