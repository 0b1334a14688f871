//! The output of `plangate review --html`.

use plangate_base::display::capital;
use plangate_overview::ReviewSummary;

use crate::markup::Html;
use crate::{SCRIPT, begin, change, head, parts};

/// Writes the review as one HTML file.
#[must_use]
pub fn review_page(review: &ReviewSummary<'_>) -> String {
    let mut html = Html::new();
    begin(&mut html, &format!("plangate review: {}", review.verdict()));

    html.raw("<header>\n<h1>").text(&capital(&review.verdict())).raw("</h1>\n");
    if let [plan] = review.plans.as_slice() {
        html.raw("<p class=tally>").text(&plan.name).raw(": ").text(&plan.tally()).raw("\n");
        for note in &plan.overview.notes {
            html.raw("<p class=notice>").text(note).raw("\n");
        }
    }
    head::write_facts(html.raw("<dl>\n"), &review.group.facts);
    html.raw("</dl>\n<p>").text(ReviewSummary::NOTICE).raw("\n</header>\n");

    if let [plan] = review.plans.as_slice() {
        change::write(&mut html, &plan.overview);
        html.raw("<script>").raw(SCRIPT).raw("</script>\n");
        return html.finish();
    }

    html.raw("<main>\n");
    review.group.sections.iter().for_each(|section| parts::write_diff_section(&mut html, section));
    html.raw("<h2>Plans</h2>\n<ul>");
    for plan in &review.plans {
        html.raw("<li>").text(&plan.name).raw(": ").text(&plan.tally());
    }
    html.raw("</ul>\n</main>\n");
    html.finish()
}
