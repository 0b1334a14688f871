//! The diff first, and the findings last, next to the prompt.

use plangate_base::display::capital;
use plangate_overview::{Fact, FactKind, Marks, NOT_CHECKED, ReviewSummary, TextStyle};
use plangate_terminal::sheet::{Sheet, is_narrow};
use plangate_terminal::style::{Paint, Tone};
use plangate_terminal::width::stdout_width;

pub(crate) fn write(review: &ReviewSummary<'_>) -> String {
    let paint = Paint::for_stream(&std::io::stdout());
    let width = stdout_width();
    let marks = if paint.0 { Marks::Colour } else { Marks::Plain };
    let style = TextStyle { marks, narrow: is_narrow(width), ..TextStyle::default() };

    let mut paragraphs = match review.plans.as_slice() {
        [] if review.group.facts.len() == review.errors.len() => return String::new(),
        [plan] => vec![plan.overview.diff(&style)],
        _ => {
            let sections = review.sections();
            sections
                .iter()
                .map(|one| format!("{}\n{}", paint.tone(Tone::Strong, &one.title), one.text(&style)))
                .collect()
        }
    };

    let rows = |facts: Vec<&Fact>| {
        let mut sheet = Sheet::new(paint, NOT_CHECKED.len()).within(width);
        for (position, fact) in facts.into_iter().enumerate() {
            let continues = position > 0 && fact.kind == FactKind::Summary;
            sheet.add_fact(&Fact { label: if continues { "" } else { fact.label }, ..fact.clone() });
        }
        sheet.into_text()
    };
    // The errors follow on standard error.
    let (alerts, context) =
        review.group.facts.iter().skip(review.errors.len()).partition(|fact| fact.needs_attention());
    let tallies =
        review.plans.iter().map(|plan| paint.tone(Tone::Strong, &format!("{}: {}", plan.name, plan.tally())) + "\n");

    paragraphs.push(String::from_iter(tallies) + &rows(context));
    paragraphs.push(rows(alerts));
    paragraphs.push(format!("{}\n{}.", ReviewSummary::NOTICE, capital(&review.verdict())));
    Vec::from_iter(paragraphs.iter().map(|text| text.trim_end()).filter(|text| !text.is_empty())).join("\n\n") + "\n"
}
