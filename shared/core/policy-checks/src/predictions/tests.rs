use std::fs;

use plangate_test_inputs::files::{cases, real_plans};

use super::*;
use crate::PolicyChecks;
use crate::access::losses::gives_access;

fn about_values<'f>(findings: impl IntoIterator<Item = &'f Finding>) -> BTreeSet<FindingRecord> {
    findings.into_iter().map(FindingRecord::with_whole_address).filter(is_about_values).collect()
}

/// Checks the resources in four groups, of which two need no comparison of losses. Returns the findings of all four.
fn compare_with_full_pass(
    name: &str,
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
) -> BTreeSet<FindingRecord> {
    let (policy, redactions, context) = (&Policy::default(), &RedactionPolicy::default(), &GuardContext::default());
    let full = about_values(PolicyChecks::evaluate(Ok(document), Some(projection), policy, context).findings());

    let mut groups = BTreeMap::<_, BTreeSet<Place>>::new();
    for (position, row) in document.planned().rows.iter().enumerate() {
        let address = projection.addresses().displayed(&row.address).to_owned();
        groups.entry((gives_access(&row.kind), position % 2)).or_default().insert((address, String::new()));
    }

    let plan = EvaluatedPlan {
        document,
        projection,
        findings: &[],
        credentials: &[],
        policy,
        redactions,
        context,
        gaps: None,
    };
    let mut all = BTreeSet::new();
    for places in groups.values() {
        let found = about_values(&check_again(plan, document, projection, redactions, places));
        let expected: BTreeSet<_> = full.iter().filter(|record| is_at(record, places)).cloned().collect();
        assert_eq!(found, expected, "{name}");
        all.extend(found);
    }
    all
}

#[test]
fn a_pass_over_some_resources_finds_there_what_a_full_pass_does() {
    let vectors = cases().into_iter().map(|case| case.join("document.json")).filter(|path| path.exists());
    let mut codes = BTreeSet::new();
    for path in real_plans().into_iter().chain(vectors) {
        let bytes = fs::read(&path).unwrap();
        let Ok(mut document) = PlanDocument::parse_untrusted(&bytes) else { continue };
        let name = path.display().to_string();

        let redacted = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
        let mut found = compare_with_full_pass(&name, &document, &redacted);
        document.remove_marks();
        found.extend(compare_with_full_pass(&name, &document, &RedactedPlan::unredacted(&document)));
        codes.extend(found.into_iter().map(|record| record.reason));
    }

    for code in [FindingCode::AccessWidened, FindingCode::AccessLost, FindingCode::SafeguardRemoved] {
        assert!(codes.contains(code.code()), "no plan has {}", code.code());
    }
}
