//! The terms of a request to a model. Models differ in what they accept. A provider that refuses a request names the
//! parameter, and this decides on the next request. So plangate needs no list of models.

/// The greatest numbers of tokens that a model may write, which includes its thinking. A verdict has a few hundred. The
/// smaller ones are for models that refuse the first.
const OUTPUT: [u64; 3] = [16_384, 4_096, 2_048];

/// How providers name the limit of the output in a refusal, in lower case and without punctuation.
const LIMIT: [&str; 5] =
    ["maxtokens", "maxcompletiontokens", "maxoutputtokens", "maximumtokens", "maximumcontextlength"];

/// How a model returns its verdict.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// As its whole answer, which has to follow the verdict's JSON schema. There is no tool.
    Json,
    /// By a call of the verdict's tool, which the request forces.
    ForcedTool,
    /// By a call of the verdict's tool, for which only the prompt asks.
    Tool,
}

impl Form {
    /// How providers name the parameters of this form in a refusal, in lower case and without punctuation.
    const fn parameters(self) -> &'static [&'static str] {
        match self {
            Self::Json => {
                &["outputconfig", "outputformat", "textformat", "responseformat", "jsonschema", "structuredoutput"]
            }
            Self::ForcedTool => &["toolchoice"],
            Self::Tool => &[],
        }
    }
}

/// The terms of one request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Terms {
    /// How the model returns its verdict.
    pub form: Form,
    /// The most tokens that it may write.
    pub tokens: u64,
    /// How often the provider has refused the limit of the output.
    pub refused_limits: usize,
}

impl Terms {
    /// The terms of the first request.
    pub(crate) fn first(form: Form) -> Self {
        Self { form, tokens: 0, refused_limits: 0 }
    }

    /// The same terms with at most `available` tokens.
    pub(crate) fn within(self, available: u64) -> Self {
        let most = OUTPUT.get(self.refused_limits).copied().unwrap_or_default();
        Self { tokens: available.min(most), ..self }
    }

    /// The terms of the next request after a refusal with this message; none if it names nothing that can be changed.
    /// `forms` are those of the model, in order.
    pub(crate) fn after(self, refusal: &str, forms: &[Form]) -> Option<Self> {
        let plain: String = refusal.chars().filter(char::is_ascii_alphanumeric).collect::<String>().to_lowercase();
        let named = |names: &[&str]| names.iter().any(|name| plain.contains(name));
        if named(self.form.parameters()) {
            let next = forms.iter().skip_while(|form| **form != self.form).nth(1)?;
            return Some(Self { form: *next, ..self });
        }
        let refused_limits = self.refused_limits + 1;
        (named(&LIMIT) && refused_limits < OUTPUT.len()).then_some(Self { refused_limits, ..self })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages are those of the providers.
    #[test]
    fn a_refusal_that_names_a_parameter_decides_on_the_next_request() {
        let forms = [Form::ForcedTool, Form::Json, Form::Tool];
        let first = Terms::first(Form::ForcedTool);
        let json = Terms { form: Form::Json, ..first };
        let tool = Terms { form: Form::Tool, ..first };
        let lower = Terms { refused_limits: 1, ..first };
        for (terms, refusal, next) in [
            (first, r#"tool_choice: type "tool" and "any" are not supported for this model."#, Some(json)),
            (first, "This model doesn't support the toolConfig.toolChoice.tool field.", Some(json)),
            (first, "Invalid tool_choice type: 'object'. Supported string values: none, auto, required", Some(json)),
            (json, "output_config.format: Extra inputs are not permitted", Some(tool)),
            (json, "Invalid parameter: 'response_format' of type 'json_schema' is not supported.", Some(tool)),
            (first, "Unsupported parameter: 'max_tokens' is not supported with this model.", Some(lower)),
            (first, "The maximum tokens you requested exceeds the model limit of 4096.", Some(lower)),
            (lower, "max_tokens: 4096 > 2048", Some(Terms { refused_limits: 2, ..first })),
            (Terms { refused_limits: 2, ..first }, "max_tokens: 2048 > 1024", None),
            (tool, "tool_choice is not supported", None),
            (first, "Your credit balance is too low.", None),
            (json, "This model does not support tools.", None),
            (first, "", None),
        ] {
            assert_eq!(terms.after(refusal, &forms), next, "{refusal}");
        }
    }
}
