//! Makes a sentence fit into a headline. What it loses becomes a detail.

use plangate_base::display::and_more;

/// Apart from its longest name.
const MAX_CHARS: usize = 80;
const LONG_NAME_CHARS: usize = 24;
/// A shorter start of a sentence says too little.
const MIN_CHARS: usize = 24;
/// The statement before one of these is complete.
const EXPLANATIONS: [&str; 4] = [", ", ": ", "; ", ". "];
/// The statement before one of these is not the whole truth, and ends with dots.
const CONDITIONS: [&str; 3] = [" if ", " under a ", " unless "];

fn fits(sentence: &str) -> bool {
    let longest = sentence.split('`').skip(1).step_by(2).map(|name| name.chars().count() + 2).max();
    sentence.chars().count().saturating_sub(longest.unwrap_or(0)) <= MAX_CHARS
}

/// Returns the headline, and the detail with what that lacks.
pub(super) fn shorten(sentence: &str) -> (String, Option<String>) {
    if fits(sentence) {
        return (sentence.to_owned(), None);
    }
    let headline = shorter_form(sentence);
    let rest =
        sentence.strip_prefix(&headline).and_then(|rest| rest.strip_prefix(": ").or_else(|| rest.strip_prefix(". ")));
    let detail = rest.unwrap_or(sentence).to_owned();
    (headline, Some(detail))
}

/// Gives up more with each step.
fn shorter_form(sentence: &str) -> String {
    let plain =
        with_oidc_subject(sentence).unwrap_or_else(|| sentence.to_owned()).replace("all resources (`*`)", "`*`");
    let bare = without_parentheses(&plain);
    let counted = with_counted_lists(&bare);
    let abbreviated = with_one_long_name(&counted);

    let whole = |text: &String| fits(text).then(|| text.clone());
    let cut = |text: &String| cut_before(text, &CONDITIONS, " …").or_else(|| cut_before(text, &EXPLANATIONS, ""));
    [&plain, &bare]
        .into_iter()
        .find_map(whole)
        .or_else(|| cut(&bare))
        .or_else(|| [&counted, &abbreviated].into_iter().find_map(|text| whole(text).or_else(|| cut(text))))
        .or_else(|| cut_before(&abbreviated, &[" "], " …"))
        .unwrap_or(abbreviated)
}

fn without_parentheses(sentence: &str) -> String {
    let (mut text, mut depth, mut is_name) = (String::new(), 0_usize, false);
    for character in sentence.chars() {
        is_name ^= character == '`';
        match character {
            '(' if !is_name => {
                depth += 1;
                text.truncate(text.trim_end().len());
            }
            ')' if !is_name && depth > 0 => depth -= 1,
            _ if depth == 0 => text.push(character),
            _ => {}
        }
    }
    text
}

/// The subject says more than its issuer.
fn with_oidc_subject(sentence: &str) -> Option<String> {
    let (who, rest) = sentence.split_once(" can assume ")?;
    let issuer = who.split('`').nth(1)?;
    let (role, conditions) = rest.split_once(&format!(" if `{issuer}:sub` matches "))?;
    let subjects = conditions.split(", if ").next()?.split(", under ").next()?;
    Some(format!("OIDC subject {subjects} can assume {role}")).filter(|_| subjects.starts_with('`'))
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

/// Keeps one name of each list: the one that is most likely to matter.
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
        let only_reads = |name: &str| [":Describe", ":Get", ":List"].iter().any(|verb| name.contains(verb));
        let first = list.iter().min_by_key(|name| (only_reads(name), !name.contains('*'), !name.starts_with("iam:")));
        text += &and_more(&format!("`{}`", first.unwrap_or(&name)), list.len() - 1 + more);
        text += after;
        list.clear();
    }
    text
}

/// The longest start that fits with its `end`, and that stops neither inside a name nor inside a list of names.
fn cut_before(sentence: &str, separators: &[&str], end: &str) -> Option<String> {
    let starts =
        separators.iter().flat_map(|separator| sentence.match_indices(separator)).filter_map(|(position, _)| {
            let (start, rest) = sentence.split_at_checked(position)?;
            let is_inside = start.matches('`').count() % 2 == 1 || (start.ends_with('`') && rest.starts_with(", `"));
            (!is_inside && start.len() >= MIN_CHARS).then(|| format!("{}{end}", start.trim_end_matches(',')))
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
            "Role `web` gains `s3:GetObject`, `s3:ListBucket`, `iam:PassRole`, `ec2:RunInstances` and 2 more on all resources (`*`)",
            "Role `web` gains `ec2:RunInstances` on all resources (`*`) under a condition on `aws:requesttag/team`, if `aws:x` matches `y`",
            "A user of `token.actions.githubusercontent.com` can assume role `deploy` if `token.actions.githubusercontent.com:sub` matches `repo:acme/*`",
            "Route table `private-eu-west-1a` sends traffic for any address (0.0.0.0/0) to `tgw-1` instead of `nat-1`",
        ];
        let short = sentences.map(shorten);
        assert!(short.iter().all(|(headline, detail)| fits(headline) && detail.is_some()));
        insta::assert_snapshot!(short.map(|(headline, _)| headline).join("\n"));
    }
}
