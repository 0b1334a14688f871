//! Makes a sentence fit into a headline. What it loses becomes a detail.

use plangate_findings::{List, Part, Text};
use plangate_policy_checks::Sentence;

use super::subjects::{NamedObject, fill};

/// Apart from its longest name.
const MAX_CHARS: usize = 80;
const LONG_NAME_CHARS: usize = 24;
/// A shorter start of a sentence says too little.
const MIN_CHARS: usize = 24;

/// Shortens the sentences about some objects.
#[derive(Clone, Copy)]
pub(super) struct Shortener<'o>(pub(super) &'o [NamedObject]);

impl Shortener<'_> {
    /// Returns the headline, and the detail with what that lacks.
    pub(super) fn shorten(self, sentence: &Sentence) -> (Text, Option<Text>) {
        let Sentence { words, briefs, .. } = sentence;
        if self.fits(words) {
            return (words.clone(), None);
        }

        let brief = briefs.iter().find_map(|brief| self.with_whole_names(brief));
        let headline = brief.unwrap_or_else(|| self.shorter_form(briefs.last().unwrap_or(words)));
        let detail = further_statement(words, &headline).unwrap_or_else(|| words.clone());
        (headline, Some(detail))
    }

    /// Gives up more with each step.
    pub(super) fn shorter_form(self, text: &Text) -> Text {
        self.with_whole_names(text).unwrap_or_else(|| {
            let abbreviated = self.with_one_long_name(with_counted_lists(with_bare_wildcard(text)));
            self.with_whole_names(&abbreviated).or_else(|| self.cut_at_word(&abbreviated)).unwrap_or(abbreviated)
        })
    }

    fn with_whole_names(self, text: &Text) -> Option<Text> {
        if self.fits(text) {
            return Some(text.clone());
        }
        let bare = with_bare_wildcard(text);
        let forms = [bare.clone(), with_counted_lists(bare)];
        let whole = forms.iter().find(|form| self.fits(form)).cloned();
        whole.or_else(|| forms.iter().find_map(|form| self.cut_at_break(form)))
    }

    fn chars(self, text: &Text) -> usize {
        fill(text, self.0).to_string().chars().count()
    }

    /// With its backticks.
    fn longest_name_chars(self, text: &Text) -> usize {
        let of_part = |part: &Part| match (part, self.0) {
            (Part::Name(name), _) => name.chars().count() + 2,
            (Part::Subject, [only]) => only.name.chars().count(),
            (Part::List(list), _) => list.items.iter().map(|item| self.longest_name_chars(item)).max().unwrap_or(0),
            _ => 0,
        };
        text.parts().iter().map(of_part).max().unwrap_or(0)
    }

    fn fits(self, text: &Text) -> bool {
        self.chars(text) <= MAX_CHARS + self.longest_name_chars(text)
    }

    /// Keeps the end of every long name but the longest.
    fn with_one_long_name(self, mut text: Text) -> Text {
        let longest = self.longest_name_chars(&text);
        text.replace(&mut |part, _| {
            let Part::Name(name) = part else { return None };
            let length = name.chars().count();
            if length <= LONG_NAME_CHARS || length + 2 == longest {
                return None;
            }
            Some(Part::Name(['…'].into_iter().chain(name.chars().skip(length - LONG_NAME_CHARS)).collect()).into())
        });
        text
    }

    /// The longest start that fits, and that is true by itself.
    fn cut_at_break(self, text: &Text) -> Option<Text> {
        let breaks = text.parts().iter().enumerate().rev().filter(|(_, part)| **part == Part::Break);
        let mut starts = breaks.map(|(end, _)| start_of(text, end));
        starts.find(|start| self.fits(start) && self.chars(start) >= MIN_CHARS)
    }

    /// The longest start that fits with an ellipsis.
    fn cut_at_word(self, text: &Text) -> Option<Text> {
        for (position, part) in text.parts().iter().enumerate().rev() {
            let Part::Words(words) = part else { continue };
            // The stored detail of a record can bring its own backticks and parentheses, which must stay in pairs.
            for (kept, rest) in words.rmatch_indices(' ').map(|(end, _)| words.split_at(end)) {
                if kept.matches('`').count() % 2 == 1 || kept.matches('(').count() > kept.matches(')').count() {
                    continue;
                }
                let ellipsis = if rest.starts_with(" (") { "" } else { " …" };
                let mut start = start_of(text, position);
                start.append(&format!("{}{ellipsis}", kept.trim_end_matches(',')).into());
                if self.fits(&start) {
                    return Some(start);
                }
            }
        }
        None
    }
}

fn start_of(text: &Text, parts: usize) -> Text {
    text.parts().iter().take(parts).cloned().collect()
}

/// What follows the `headline` in `whole`, if that is a statement of its own.
fn further_statement(whole: &Text, headline: &Text) -> Option<Text> {
    let [Part::Break, Part::Words(first), others @ ..] = whole.parts().strip_prefix(headline.parts())? else {
        return None;
    };
    let first = first.strip_prefix([':', '.'])?.trim_start().to_owned();
    Some([Part::Words(first.into())].into_iter().chain(others.iter().cloned()).collect())
}

fn with_bare_wildcard(text: &Text) -> Text {
    let mut bare = text.clone();
    bare.substitute(&Part::AllResources, &Text::name("*"));
    bare
}

/// Keeps the first item of each list.
fn with_counted_lists(mut text: Text) -> Text {
    text.replace(&mut |part, _| {
        let Part::List(List { items, omitted, .. }) = part else { return None };
        Some(with_counted_lists(items.first()?.clone()).and_more(items.len() - 1 + omitted))
    });
    text
}

/// What a sentence adds to the `last`, if it says the same about other names: "`s3:PutObject` and 2 more".
pub(super) fn further_names(text: &Text, last: &Text) -> Option<Text> {
    let is_names = |part: &Part| matches!(part, Part::Name(_) | Part::List(_));
    let (start, _) = last.parts().split_at(last.parts().iter().position(is_names)?);
    if start.is_empty() {
        return None;
    }
    let rest = text.parts().strip_prefix(start)?;
    let ([names, end @ ..], [_, last_end @ ..]) = (rest, last.parts().strip_prefix(start)?) else { return None };

    if !is_names(names) {
        None
    } else if end == last_end {
        Some(names.clone().into())
    } else if end.iter().any(is_names) && start.first() == Some(&Part::Subject) {
        // Without their own end, the names would seem to have that of the last sentence.
        Some(rest.iter().cloned().collect())
    } else {
        None
    }
}

#[cfg(test)]
mod tests {
    use plangate_findings::text;

    use super::*;

    #[test]
    fn a_long_sentence_keeps_its_point() {
        let topics = ["pager", "chat", "mail", "a", "b"].map(|name| Text::name(&format!("orders-{name}-eu-west-1")));
        let [old, new, clients, jobs] = [
            "Elasticsearch_7.10",
            "OpenSearch_1.3",
            "shop-production-eu-west-1-orders-database-clients",
            "shop-production-eu-west-1-orders-background-jobs",
        ]
        .map(Text::name);
        let sentences = [
            text!("Database `orders` gets a major upgrade~, which cannot be undone~: {old} → {new}", old, new),
            text!("Alarm `orders` will no longer notify {topics}", topics = Text::list(topics, 3)),
            text!(
                "This may bring back {change}",
                change = "a change by alice, which bob rejected (2027-01-10 09:41 UTC, run 01K7)"
            ),
            text!("Security group {clients} admits {jobs} on port 5432", clients, jobs),
        ];
        let shortener = Shortener(&[]);
        let short = sentences.map(|words| shortener.shorten(&Sentence::new("", &[], words)));
        assert!(short.iter().all(|(headline, detail)| shortener.fits(headline) && detail.is_some()));
        insta::assert_snapshot!(short.map(|(headline, _)| headline.to_string()).join("\n"));
    }
}
