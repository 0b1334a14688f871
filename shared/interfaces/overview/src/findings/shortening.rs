//! Makes a sentence fit into a headline. What it loses becomes a detail.

use plangate_base::display::and_more;
use plangate_policy_checks::{ALL_RESOURCES, Sentence};

use super::subjects::PLACEHOLDER;

/// Apart from its longest name.
const MAX_CHARS: usize = 80;
const LONG_NAME_CHARS: usize = 24;
/// A shorter start of a sentence says too little.
const MIN_CHARS: usize = 24;
/// The statement before one of these is complete.
const EXPLANATIONS: [&str; 11] =
    [": ", "; ", ". ", " (", ", so ", ", because ", ", which ", ", with ", ", for ", ", through ", ", including "];

fn fits(sentence: &str) -> bool {
    let longest = sentence.split('`').skip(1).step_by(2).map(|name| name.chars().count() + 2).max();
    sentence.chars().count().saturating_sub(longest.unwrap_or(0)) <= MAX_CHARS
}

/// Returns the headline, and the detail with what that lacks.
pub(super) fn shorten(sentence: &Sentence) -> (String, Option<String>) {
    let Sentence { words, briefs, .. } = sentence;
    if fits(words) {
        return (words.clone(), None);
    }
    let headline = briefs
        .iter()
        .find_map(|brief| with_whole_names(brief))
        .unwrap_or_else(|| shorter_form(briefs.last().unwrap_or(words)));
    let rest =
        words.strip_prefix(&headline).and_then(|rest| rest.strip_prefix(": ").or_else(|| rest.strip_prefix(". ")));
    let detail = rest.unwrap_or(words).to_owned();
    (headline, Some(detail))
}

/// Gives up more with each step.
pub(super) fn shorter_form(sentence: &str) -> String {
    with_whole_names(sentence).unwrap_or_else(|| {
        let abbreviated = with_one_long_name(&with_counted_lists(sentence));
        with_whole_names(&abbreviated).or_else(|| cut_before(&abbreviated, &[" "], " …")).unwrap_or(abbreviated)
    })
}

fn with_whole_names(sentence: &str) -> Option<String> {
    let plain = sentence.replace(ALL_RESOURCES, "`*`");
    let counted = with_counted_lists(&plain);
    let forms = [sentence, &plain, &counted];
    let whole = forms.into_iter().find(|text| fits(text)).map(str::to_owned);
    whole.or_else(|| forms.into_iter().skip(1).find_map(|text| cut_before(text, &EXPLANATIONS, "")))
}

/// What a sentence adds to the `last`, if it says the same about other names: "`s3:PutObject` and 2 more".
pub(super) fn further_names<'s>(sentence: &'s str, last: &str) -> Option<&'s str> {
    let (start, _) = last.split_once('`')?;
    let rest = sentence.strip_prefix(start).filter(|rest| rest.starts_with('`'))?;
    let ends = [" on ", " of ", ", with "].into_iter().flat_map(|words| rest.match_indices(words));
    let splits = ends.filter_map(|(position, _)| rest.split_at_checked(position));
    let shared = splits.filter(|(names, end)| last.ends_with(end) && names.matches('`').count() % 2 == 0);
    let names = shared.map(|(names, _)| names).min_by_key(|names| names.len()).unwrap_or(rest);
    let is_one_name = names.ends_with('`') && names.matches('`').count() == 2;
    // Alone, the names would seem to have the rest of the last sentence.
    let has_own_end = names != rest || rest.contains(" on ") || last.matches('`').count() == 2;
    (has_own_end && (start.starts_with(PLACEHOLDER) || is_one_name)).then_some(names)
}

/// Keeps the end of every long name but the longest.
fn with_one_long_name(sentence: &str) -> String {
    let longest = sentence.split('`').skip(1).step_by(2).max_by_key(|name| name.chars().count());
    let piece = |(position, piece): (usize, &str)| match piece.char_indices().rev().nth(LONG_NAME_CHARS - 1) {
        Some((start @ 1.., _)) if position % 2 == 1 && Some(piece) != longest => {
            format!("…{}", piece.get(start..).unwrap_or(piece))
        }
        _ => piece.to_owned(),
    };
    sentence.split('`').enumerate().map(piece).collect::<Vec<_>>().join("`")
}

/// Keeps the first name of each list.
fn with_counted_lists(sentence: &str) -> String {
    let mut pieces = sentence.split('`');
    let mut text = pieces.next().unwrap_or_default().to_owned();
    let mut list = Vec::new();
    while let Some(name) = pieces.next() {
        list.push(name);
        let after = pieces.next().unwrap_or_default();
        if matches!(after, ", " | " and ") {
            continue;
        }

        let counted = after.strip_prefix(" and ").and_then(|rest| rest.split_once(" more"));
        let (more, after) = counted.and_then(|(number, rest)| Some((number.parse().ok()?, rest))).unwrap_or((0, after));
        text += &and_more(&format!("`{}`", list.first().unwrap_or(&name)), list.len() - 1 + more);
        text += after;
        list.clear();
    }
    text
}

/// The longest start that fits with its `end`, and that stops inside no name, list of names or parenthesis.
fn cut_before(sentence: &str, separators: &[&str], end: &str) -> Option<String> {
    let starts =
        separators.iter().flat_map(|separator| sentence.match_indices(separator)).filter_map(|(position, _)| {
            let (start, rest) = sentence.split_at_checked(position)?;
            let is_inside = start.matches('`').count() % 2 == 1 || (start.ends_with('`') && rest.starts_with(", `"));
            let splits_remark = start.matches(" (").count() > start.matches(')').count()
                || (rest.starts_with(" (") && !rest.ends_with(')'));
            (!is_inside && !splits_remark && start.len() >= MIN_CHARS)
                .then(|| format!("{}{end}", start.trim_end_matches(',')))
        });
    starts.filter(|start| fits(start)).max_by_key(String::len)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_sentence_keeps_its_point() {
        let sentences = [
            "Database `orders` gets a major upgrade, which cannot be undone: `Elasticsearch_7.10` → `OpenSearch_1.3`",
            "Alarm `orders` will no longer notify `orders-pager-eu-west-1`, `orders-chat-eu-west-1`, `orders-mail-eu-west-1` and 2 more",
            "Security group `shop-production-eu-west-1-orders-database-clients` admits `shop-production-eu-west-1-orders-background-jobs` on port 5432",
        ];
        let short = sentences.map(|words| shorten(&Sentence::new("", &[], words)));
        assert!(short.iter().all(|(headline, detail)| fits(headline) && detail.is_some()));
        insta::assert_snapshot!(short.map(|(headline, _)| headline).join("\n"));
    }
}
