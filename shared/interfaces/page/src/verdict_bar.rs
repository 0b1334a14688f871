//! The verdict as one bar, with a part for each of findings, not checked and routine.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::capital;
use plangate_overview::{Severity, VerdictLine};

/// One finding among a thousand resources has to stay visible, so no part is smaller than the whole divided by this.
const MAX_RATIO: u64 = 20;

/// The bar, with the verdict in words.
#[derive(Debug, Template)]
#[template(path = "verdict_bar.html")]
pub struct VerdictBar {
    verdict: VerdictLine,
    is_small: bool,
}

impl HtmlSafe for VerdictBar {}

struct BarPart {
    class: &'static str,
    start: u64,
    width: u64,
}

impl VerdictBar {
    pub const fn new(verdict: VerdictLine) -> Self {
        Self { verdict, is_small: false }
    }

    /// For a row of a list.
    pub const fn small(verdict: VerdictLine) -> Self {
        Self { verdict, is_small: true }
    }

    /// The security policy allows no inline style, so the parts are drawn as SVG.
    fn parts(&self) -> Vec<BarPart> {
        let VerdictLine { resources, outputs, others, .. } = self.verdict;
        let Some(resources) = resources else { return Vec::new() };
        let worst = self.verdict.worst();
        let parts = [
            (worst.map_or("", Severity::code), resources.with_findings, worst.is_some()),
            ("unchecked", resources.unchecked, (resources + outputs + others).unchecked > 0),
            ("routine", resources.routine, resources.routine > 0 || self.verdict.is_routine()),
        ];

        let mut start = 0;
        let drawn = parts.into_iter().filter(|(.., is_drawn)| *is_drawn).map(|(class, count, _)| {
            let width = (count * MAX_RATIO).max(resources.total()).max(1);
            start += width;
            BarPart { class, start: start - width, width }
        });
        drawn.collect()
    }

    fn width(&self) -> u64 {
        self.parts().iter().map(|part| part.width).sum()
    }
}
