//! The fixed titles of warnings and errors. A provider can put any value into another title.

/// Common titles without a value. Nothing is known about the texts below them.
const OTHER_TITLES: [&str; 42] = [
    "Argument is deprecated",
    "Argument or block definition required",
    "Attribute Deprecated",
    "Backend initialization required, please run \"terraform init\"",
    "Backend initialization required, please run \"tofu init\"",
    "Cannot assume IAM Role",
    "Cannot import non-existent remote object",
    "Conflicting configuration arguments",
    "Deprecated attribute",
    "Deprecated Parameter",
    "Deprecated Resource",
    "Error acquiring the state lock",
    "External Program Execution Failed",
    "Failed to load state",
    "Failed to read variables file",
    "Inconsistent conditional result types",
    "Inconsistent dependency lock file",
    "Instance cannot be destroyed",
    "Invalid Attribute Combination",
    "Invalid Attribute Value",
    "Invalid block definition",
    "Invalid character",
    "Invalid combination of arguments",
    "Invalid expression",
    "Invalid multi-line string",
    "Invalid operand",
    "Invalid provider configuration",
    "Invalid template interpolation value",
    "Missing attribute separator",
    "Missing item separator",
    "Missing newline after argument",
    "Module not installed",
    "No configuration files",
    "No valid credential sources found",
    "Provider configuration not present",
    "Required plugins are not installed",
    "Resource targeting is in effect",
    "Unclosed configuration block",
    "Unterminated template string",
    "Value for undeclared variable",
    "Values for undeclared variables",
    "Variables not allowed",
];

/// The values that the text below a fixed headline can repeat.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Repeats {
    Nothing,
    UnmarkedValues,
    FunctionArguments,
    Anything,
}

/// Classifies the engines' fixed headlines. Any other headline can have a value itself.
pub(crate) fn classify(headline: &str) -> Option<Repeats> {
    Some(match headline {
        "Call to unknown function"
        | "Invalid data source"
        | "Invalid resource type"
        | "Missing required argument"
        | "Reference to undeclared input variable"
        | "Reference to undeclared local value"
        | "Reference to undeclared module"
        | "Reference to undeclared resource"
        | "Unsupported argument"
        | "Unsupported block type" => Repeats::Nothing,
        "Check block assertion failed"
        | "Invalid count argument"
        | "Invalid for_each argument"
        | "Invalid index"
        | "Invalid reference"
        | "Invalid value for variable"
        | "Module output value precondition failed"
        | "No value for required variable"
        | "Output refers to sensitive values"
        | "Resource postcondition failed"
        | "Resource precondition failed"
        | "Unsupported attribute" => Repeats::UnmarkedValues,
        "Error in function call" | "Invalid function argument" => Repeats::FunctionArguments,
        "Duplicate object key" | "Incorrect attribute value type" | "Invalid value for input variable" => {
            Repeats::Anything
        }
        _ => return None,
    })
}

/// Whether the headline of a diagnostic is a fixed text of the engines, without a value.
pub fn is_fixed_headline(headline: &str) -> bool {
    classify(headline).is_some()
}

/// Whether a title can be shown without knowing any secret.
pub fn is_public_title(title: &str) -> bool {
    is_fixed_headline(title) || OTHER_TITLES.iter().any(|known| known.eq_ignore_ascii_case(title))
}
