//! Release 0.7 has stored every field of a prediction. Its judgements are filtered as they are read, because the audit log has their digests.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use plangate_policy_checks::predictions::ListedTexts;

use super::Judgement;

const NOT_SHOWN: &str = "(not shown)";

impl Judgement {
    /// Leaves out the predicted texts that this release would not have stored, also where a sentence quotes them.
    pub(super) fn with_listed_texts(mut self) -> Self {
        if self.has_listed_texts || self.expected.is_empty() {
            return self;
        }
        let listed = ListedTexts::new(&self.expected, None);
        let (expected, omitted) = listed.map(|listed| (listed.expected, listed.omitted)).unwrap_or_default();

        for finding in &mut self.effects {
            // A cut list can lack the resource with the prediction.
            let addresses = BTreeSet::from_iter(finding.subjects.iter().map(|subject| &subject.address));
            let own =
                omitted.iter().filter(|((address, _), _)| finding.has_more_subjects || addresses.contains(address));
            let texts = Vec::from_iter(own.flat_map(|(_, texts)| texts).map(|text| inert(text).replace('`', "'")));
            let names = BTreeSet::from_iter(finding.objects.iter().map(|object| object.name.trim_matches('`')));

            let is_omitted = |quoted: &str| {
                let start = quoted.trim_end_matches('…');
                !names.contains(quoted) && texts.iter().any(|text| text.contains(start) || quoted.contains(text))
            };
            finding.texts.clear();
            for sentence in [&mut finding.headline].into_iter().chain(&mut finding.details).chain(&mut finding.remedy) {
                *sentence = without_quotes(sentence, is_omitted);
            }
        }
        Self { expected, has_listed_texts: true, ..self }
    }
}

/// A sentence has each value between backticks.
fn without_quotes(sentence: &str, is_omitted: impl Fn(&str) -> bool) -> String {
    let pieces = sentence.split('`').enumerate();
    let pieces = pieces.map(|(position, piece)| if position % 2 == 1 && is_omitted(piece) { NOT_SHOWN } else { piece });
    pieces.collect::<Vec<_>>().join("`")
}
