//! What a policy and a workspace add to the marks of a plan.

use plangate_base::pattern::{Pattern, PatternError};
use plangate_base::types::RedactionRule;

/// Attributes that a workspace always hides, in addition to those that the engine marks as sensitive. Nothing here
/// reveals a marked place.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Redactions {
    /// Patterns of resource types, each with patterns of paths.
    rules: Vec<(Vec<Pattern>, Vec<Pattern>)>,
    /// Marked values whose copies stay readable.
    pub(super) public: Vec<String>,
    /// The variables that secrets of the workspace set. Only the runner of release 0.1 does not record them.
    pub(super) secret_variables: Vec<String>,
}

impl Redactions {
    /// No redactions: only values that the engine marks as sensitive are hidden.
    #[must_use]
    pub const fn nothing() -> Self {
        Self { rules: Vec::new(), public: Vec::new(), secret_variables: Vec::new() }
    }

    /// The redactions of a policy or a work order.
    ///
    /// # Errors
    /// If a pattern is invalid.
    pub fn of(rules: &[RedactionRule]) -> Result<Self, PatternError> {
        let patterns = |texts: &[String]| texts.iter().map(Pattern::new).collect::<Result<Vec<_>, _>>();
        let rules = rules.iter().map(|rule| Ok((patterns(&rule.types)?, patterns(&rule.paths)?)));
        Ok(Self { rules: rules.collect::<Result<_, _>>()?, ..Self::nothing() })
    }

    /// Adds a rule. It selects resources by their type (`types`), and hides each path in them that matches one of `paths`, with
    /// everything below it.
    #[must_use]
    pub fn and(mut self, types: Vec<Pattern>, paths: Vec<Pattern>) -> Self {
        self.rules.push((types, paths));
        self
    }

    /// Leaves the copies of these values readable, unless they are withheld or secrets of the workspace.
    #[must_use]
    pub fn with_public(self, values: &[String]) -> Self {
        Self { public: values.to_vec(), ..self }
    }

    /// Names the variables that secrets of the workspace set.
    #[must_use]
    pub fn with_secret_variables(self, secret_variables: Vec<String>) -> Self {
        Self { secret_variables, ..self }
    }

    /// The path patterns for resources of the type `kind`.
    pub fn paths_for(&self, kind: &str) -> Vec<&Pattern> {
        let rules = self.rules.iter().filter(|(types, _)| types.iter().any(|pattern| pattern.matches(kind)));
        rules.flat_map(|(_, paths)| paths).collect()
    }
}
