//! Trying a policy on past runs, which other policies have judged.

use crate::policy::Policy;

/// The policy with which `candidate` is tried on a run that `recorded` has judged.
///
/// A policy can be tried any number of times, so its result must not depend on hidden values: the answers would reveal them piece
/// by piece. Therefore `gate_resources` and `public_values`, which are compared with hidden values too, are those of the run, and custom
/// rules see no attribute that either policy withholds.
pub fn policy_for_trial(candidate: &Policy, recorded: &Policy) -> Policy {
    let mut policy = candidate.clone();
    policy.gate_resources.clone_from(&recorded.gate_resources);
    policy.public_values.clone_from(&recorded.public_values);
    policy.withhold.extend(recorded.withhold.iter().filter(|rule| !candidate.withhold.contains(rule)).cloned());
    policy
}

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(withheld: &str, pattern: &str) -> Policy {
        let text = format!(
            r#"{{"schema":"plangate.policy.v1","withhold":[{{"types":["a"],"paths":["{withheld}"]}}],"gate_resources":["{pattern}"],"public_values":["{pattern}"]}}"#
        );
        Policy::parse_untrusted(text.as_bytes()).unwrap()
    }

    #[test]
    fn a_trial_looks_at_no_more_than_the_run_has_shown() {
        let (candidate, recorded) = (policy("new", "s3cr*"), policy("old", "plangate-*"));
        let tried = policy_for_trial(&candidate, &recorded);
        assert_eq!(tried.gate_resources, recorded.gate_resources);
        assert_eq!(tried.public_values, recorded.public_values);
        assert_eq!(tried.withhold, [candidate.withhold, recorded.withhold.clone()].concat());
        assert_eq!(policy_for_trial(&recorded, &recorded), recorded);
    }
}
