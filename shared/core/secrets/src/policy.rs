//! The settings of a policy and a workspace that affect redaction.

use plangate_base::pattern::{Pattern, PatternError};
use plangate_base::types::RedactionRule;
use plangate_plan::restrictions::matches_path;

/// Settings that redact more than the engine's marks, or fewer copies. None of them reveals a marked place.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RedactionPolicy {
    /// Patterns of resource types, each with patterns of paths.
    withheld: Vec<(Vec<Pattern>, Vec<Pattern>)>,
    /// Marked values whose copies stay readable, unless they are withheld or workspace secrets.
    pub public_values: Vec<String>,
    /// The variables that workspace secrets set, for a plan in which no runner has recorded them.
    pub secret_variables: Vec<String>,
}

impl RedactionPolicy {
    /// Compiles the `withhold` rules of a policy or a work order.
    pub fn from_rules(rules: &[RedactionRule]) -> Result<Self, PatternError> {
        let compile = |texts: &[String]| texts.iter().map(Pattern::new).collect::<Result<Vec<_>, _>>();
        rules
            .iter()
            .try_fold(Self::default(), |policy, rule| Ok(policy.withhold(compile(&rule.types)?, compile(&rule.paths)?)))
    }

    /// Withholds the `paths`, with everything below them, in resources of these `types`.
    #[must_use]
    pub fn withhold(mut self, types: Vec<Pattern>, paths: Vec<Pattern>) -> Self {
        self.withheld.push((types, paths));
        self
    }

    /// Sets [`Self::public_values`].
    #[must_use]
    pub fn with_public(self, values: &[String]) -> Self {
        Self { public_values: values.to_vec(), ..self }
    }

    /// Sets [`Self::secret_variables`].
    #[must_use]
    pub fn with_secret_variables(self, secret_variables: Vec<String>) -> Self {
        Self { secret_variables, ..self }
    }

    /// Returns the patterns of the withheld paths in resources of the type `kind`.
    pub fn paths_for(&self, kind: &str) -> Vec<&Pattern> {
        let rules = self.withheld.iter().filter(|(types, _)| types.iter().any(|pattern| pattern.matches(kind)));
        rules.flat_map(|(_, paths)| paths).collect()
    }
}

/// Whether one of the patterns withholds `path`. A whole resource is never withheld.
pub fn is_withheld(patterns: &[&Pattern], path: &str) -> bool {
    !path.is_empty() && patterns.iter().any(|pattern| matches_path(pattern, path))
}
