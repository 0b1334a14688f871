//! What goes somewhere else or restarts, and the gravest changes of other providers.

use super::*;

#[test]
fn each_change_has_its_severity() {
    let lines = include_str!("settings.txt").lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    let cases = lines.map(|line| {
        let [severity, kind, base, changed] = Vec::from_iter(line.split(" | ")).try_into().unwrap();
        let (address, values) = (format!("{kind}.a"), |text| serde_json::from_str(text).unwrap());
        let row = match (base, changed) {
            ("-", _) => create(&address, values(changed)),
            (_, "-") => delete(&address, values(base)),
            _ => edit(&address, &values(base), &values(changed)),
        };
        (kind, vec![row], Severity::of_code(severity))
    });

    let reasons = [
        "access-lost",
        "access-not-understood",
        "access-widened",
        "monitoring-reduced",
        "protected-resource-deleted",
        "safeguard-removed",
        "service-disrupted",
        "service-stopped",
    ];
    let wording = check(&reasons, cases.collect());
    insta::assert_snapshot!(wording);
}
