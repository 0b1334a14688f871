//! Patterns of the policy language: `*` matches any text, `?` matches one character, and `${...}` is a variable with an
//! unknown value.

use crate::access::iam::name_set::NamePattern;
use crate::access::step_budget::StepBudget;

/// Enough for two patterns of a thousand characters each.
const MAX_POSITION_PAIRS: usize = 1 << 20;

/// One element of a pattern.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Symbol {
    /// This character.
    Char(char),
    /// Any single character: `?`.
    One,
    /// Any text, including the empty text: `*`.
    Many,
    /// The value of the variable. It is the same in all policies that AWS evaluates for one request.
    Variable(String),
}

impl Symbol {
    const fn may_be_any_text(&self) -> bool {
        matches!(self, Self::Many | Self::Variable(_))
    }
}

/// A pattern. Adjacent wildcards are in a fixed order, so that `*?` and `?*` are equal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Glob(Vec<Symbol>);

impl Glob {
    /// Parses a pattern. `variables` is set if the version of the policy supports variables.
    pub(super) fn pattern(text: &str, variables: bool) -> Self {
        Self::parse(text, variables, true)
    }

    /// Parses a text in which `*` and `?` are ordinary characters.
    pub(super) fn literal(text: &str, variables: bool) -> Self {
        Self::parse(text, variables, false)
    }

    fn parse(text: &str, variables: bool, wildcards: bool) -> Self {
        let mut symbols: Vec<Symbol> = Vec::with_capacity(text.len());
        let mut rest = text;
        while let Some(next) = rest.chars().next() {
            if variables
                && let Some(inner) = rest.strip_prefix("${")
                && let Some((name, tail)) = inner.split_once('}')
            {
                symbols.push(Symbol::Variable(name.to_owned()));
                rest = tail;
                continue;
            }
            rest = rest.get(next.len_utf8()..).unwrap_or_default();
            match next {
                '*' if wildcards => {
                    if symbols.last() != Some(&Symbol::Many) {
                        symbols.push(Symbol::Many);
                    }
                }
                '?' if wildcards => {
                    let many = symbols.pop_if(|last| *last == Symbol::Many);
                    symbols.push(Symbol::One);
                    symbols.extend(many);
                }
                other => symbols.push(Symbol::Char(other)),
            }
        }
        Self(symbols)
    }

    /// Whether it can match more than one text.
    pub(super) fn has_wildcard(&self) -> bool {
        self.0.iter().any(|symbol| !matches!(symbol, Symbol::Char(_)))
    }

    /// Splits the pattern at colons into at most `max` parts. The last part keeps its colons.
    pub(super) fn split_parts(&self, max: usize) -> Vec<Self> {
        self.0.splitn(max, |symbol| *symbol == Symbol::Char(':')).map(|part| Self(part.to_vec())).collect()
    }
}

impl NamePattern for Glob {
    fn is_everything(&self) -> bool {
        self.0 == [Symbol::Many]
    }

    fn has_variable(&self) -> bool {
        self.0.iter().any(|symbol| matches!(symbol, Symbol::Variable(_)))
    }

    /// Matches this pattern against the symbols of `other` as if they were text: only `*` matches a `*`, only `?` or `*`
    /// matches a `?`, and only the same variable or `*` matches a variable. A match of the symbols is also a match of
    /// every text that they stand for. The reverse is not always true: the function may return false for a pattern with
    /// `?` next to `*`, although it covers `other`.
    fn covers(&self, other: &Self, budget: &StepBudget) -> bool {
        let (mut at, mut read) = (0, 0);
        // The position after the last `*`, and the position in `other` where the rest was last compared. If the rest
        // does not match, the `*` takes one more symbol.
        let mut retry: Option<(usize, usize)> = None;
        while budget.spend() {
            match (self.0.get(at), other.0.get(read)) {
                (None, None) => return true,
                (Some(Symbol::Many), _) => {
                    at += 1;
                    retry = Some((at, read));
                    continue;
                }
                (Some(Symbol::One), Some(Symbol::One | Symbol::Char(_))) => {
                    (at, read) = (at + 1, read + 1);
                    continue;
                }
                (Some(one), Some(next)) if one == next => {
                    (at, read) = (at + 1, read + 1);
                    continue;
                }
                _ => {}
            }
            match retry {
                Some((after_star, from)) if from < other.0.len() => {
                    (at, read) = (after_star, from + 1);
                    retry = Some((at, read));
                }
                _ => return false,
            }
        }
        false
    }

    fn overlaps(&self, other: &Self, budget: &StepBudget) -> bool {
        // Most names differ in a character before their first wildcard, or behind their last one.
        let is_same = |(one, next): &(&Symbol, &Symbol)| matches!(one, Symbol::Char(_)) && one == next;
        let start = self.0.iter().zip(&other.0).take_while(is_same).count();
        let [own, other] = [self, other].map(|glob| glob.0.get(start..).unwrap_or_default());
        let end = own.iter().rev().zip(other.iter().rev()).take_while(is_same).count();
        let [own, other] = [own, other].map(|rest| rest.get(..rest.len() - end).unwrap_or_default());
        if !budget.spend_many(start + end + 1) {
            return true;
        }
        let differs = |pair| matches!(pair, (Some(&Symbol::Char(one)), Some(&Symbol::Char(next))) if one != next);
        if differs((own.first(), other.first())) || differs((own.last(), other.last())) {
            return false;
        }

        let width = other.len() + 1;
        let pairs = (own.len() + 1).saturating_mul(width);
        // The search visits each pair of positions at most once, and needs memory for each.
        if pairs > MAX_POSITION_PAIRS || !budget.spend_many(pairs) {
            budget.give_up();
            return true;
        }
        let mut seen = vec![false; pairs];
        let mut open = vec![(0, 0)];
        while let Some((at, read)) = open.pop() {
            if at > own.len() || read > other.len() {
                continue;
            }
            match seen.get_mut(at * width + read) {
                Some(seen) if !*seen => *seen = true,
                _ => continue,
            }
            let (one, next) = (own.get(at), other.get(read));
            if one.is_none() && next.is_none() {
                return true;
            }
            if one.is_some_and(Symbol::may_be_any_text) {
                open.push((at + 1, read));
                open.push((at, read + 1));
            }
            if next.is_some_and(Symbol::may_be_any_text) {
                open.push((at, read + 1));
                open.push((at + 1, read));
            }
            match (one, next) {
                (Some(Symbol::Char(one)), Some(Symbol::Char(next))) if one != next => {}
                (Some(Symbol::Char(_) | Symbol::One), Some(Symbol::Char(_) | Symbol::One)) => {
                    open.push((at + 1, read + 1));
                }
                _ => {}
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn covers(wide: &str, narrow: &str) -> bool {
        Glob::pattern(wide, true).covers(&Glob::pattern(narrow, true), &StepBudget::new())
    }

    #[test]
    fn a_pattern_covers_every_text_of_the_other_pattern() {
        for (wide, narrow) in [
            ("*", "*"),
            ("*", ""),
            ("s3:*", "s3:get*"),
            ("s3:*object*", "s3:get*object?"),
            ("a?*", "a*?"),
            ("??*", "*??"),
            ("*a*", "**a**b"),
            ("home/*", "home/${aws:username}/x"),
            ("home/${aws:username}/*", "home/${aws:username}/x"),
            ("*b*c", "abbbc"),
        ] {
            assert!(covers(wide, narrow), "{wide} {narrow}");
        }
        for (wide, narrow) in [
            ("s3:get*", "s3:*"),
            ("a?", "a*"),
            ("a?", "a"),
            ("a?", "a${v}"),
            ("${v}", "${w}"),
            ("${v}", "v"),
            ("*a", "*"),
            ("", "*"),
            ("a*b*c", "a*c"),
        ] {
            assert!(!covers(wide, narrow), "{wide} {narrow}");
        }
    }

    #[test]
    fn old_policy_versions_treat_variables_as_text() {
        let old = Glob::pattern("a/${aws:username}", false);
        assert!(!old.has_variable());
        assert!(!old.covers(&Glob::pattern("a/${aws:username}", true), &StepBudget::new()));
        assert!(!Glob::pattern("a/${aws:username}", true).covers(&old, &StepBudget::new()));
        assert!(
            !Glob::pattern("a/${*}", true).covers(&Glob::pattern("a/*", true), &StepBudget::new()),
            "an escaped star"
        );
    }

    fn matches(pattern: &[char], text: &[char]) -> bool {
        match (pattern, text) {
            ([], []) => true,
            (['*', rest @ ..], _) => matches(rest, text) || !text.is_empty() && matches(pattern, &text[1..]),
            (['?', rest @ ..], [_, behind @ ..]) => matches(rest, behind),
            ([one, rest @ ..], [next, behind @ ..]) => one == next && matches(rest, behind),
            _ => false,
        }
    }

    /// All texts of up to five characters from three letters. No pattern contains the third letter.
    fn texts() -> Vec<Vec<char>> {
        let mut all = vec![Vec::new()];
        let mut from = 0;
        for _ in 0..5 {
            let to = all.len();
            for start in from..to {
                for letter in ['a', 'b', 'z'] {
                    let mut longer: Vec<char> = all[start].clone();
                    longer.push(letter);
                    all.push(longer);
                }
            }
            from = to;
        }
        all
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 600, failure_persistence: None, rng_seed: proptest::test_runner::RngSeed::Fixed(7), ..ProptestConfig::default() })]

        #[test]
        fn covers_and_overlaps_agree_with_trying_every_text(one in "[ab*?]{0,4}", other in "[ab*?]{0,4}") {
            let wide: Vec<char> = one.chars().collect();
            let narrow: Vec<char> = other.chars().collect();
            let (a, b) = (Glob::pattern(&one, false), Glob::pattern(&other, false));
            let tried = texts();
            let contained = tried.iter().all(|text| !matches(&narrow, text) || matches(&wide, text));
            let shared = tried.iter().any(|text| matches(&narrow, text) && matches(&wide, text));
            let covers = a.covers(&b, &StepBudget::new());
            prop_assert!(contained || !covers, "`{}` covers `{}`", one, other);
            // `covers` may return false for a pattern with `?` next to `*`, see there.
            prop_assert!(covers || !contained || one.contains('?'), "`{}` covers `{}`", one, other);
            prop_assert!(!shared || a.overlaps(&b, &StepBudget::new()), "`{}` meets `{}`", one, other);
            prop_assert!(shared || !a.overlaps(&b, &StepBudget::new()) || one.len() + other.len() > 5);
        }
    }
}
