//! Runs the line of each constraint and each need.

use std::collections::BTreeSet;
use std::fmt::Write;

use super::*;

fn lines(table: &str) -> impl Iterator<Item = Vec<&str>> {
    table.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(|line| line.split(" | ").collect())
}

#[test]
fn each_constraint_and_each_need_has_one_line() {
    let mut listed = Vec::new();
    for entry in plangate_catalog::types() {
        listed.extend(entry.constraints.iter().map(|one| ("constraints", format!("{} {}", entry.kind, one.id))));
        listed.extend(entry.needs.iter().map(|one| ("needs", format!("{} {}", entry.kind, one.id))));
    }
    let tables = [("constraints", include_str!("constraints.txt")), ("needs", include_str!("needs.txt"))];
    let tested = BTreeSet::from_iter(
        tables.into_iter().flat_map(|(name, table)| lines(table).map(move |line| (name, line[0].to_owned()))),
    );

    assert_eq!(
        Vec::from_iter(BTreeSet::from_iter(listed.clone()).symmetric_difference(&tested)),
        Vec::<&(&str, String)>::new()
    );
    assert_eq!(listed.len(), tested.len(), "an id is repeated");
}

#[test]
fn a_constraint_is_broken_by_its_bad_values_if_they_are_new_and_visible() {
    let mut wrong = Vec::new();
    for line in lines(include_str!("constraints.txt")) {
        let (kind, id) = line[0].split_once(' ').unwrap();
        let constraint = plangate_catalog::find(kind).unwrap().constraints.iter().find(|one| one.id == id).unwrap();
        let (address, values) = (format!("{kind}.it"), yaml(line[1]));
        let [bad, good] = [line[2], line[3]].map(|changes| overlaid(&values, &yaml(changes)));
        let others = yaml(line.get(4).unwrap_or(&"{}"));
        let others =
            Vec::from_iter(others.as_object().unwrap().iter().map(|(address, one)| keep(address, one.clone())));
        let change = |after: &Value| match constraint.was {
            Some(_) => update(&address, values.clone(), after.clone()),
            None => create(&address, after.clone()),
        };
        let mut hidden = change(&bad);
        hidden["change"]["after_sensitive"] = true.into();

        let old = edit(&address, &bad, &json!({ "tags": { "Team": "shop" } }));
        let mut cases = vec![("bad", change(&bad)), ("good", change(&good)), ("old", old)];
        if constraint.reason.is_harm() {
            let (outcome, _) = judge_by(&plan(&[hidden]), json!({}));
            let is_held = outcome.findings().iter().any(|one| one.reason == constraint.reason);
            wrong.extend((!is_held).then(|| format!("{}, hidden: no finding", line[0])));
        } else {
            cases.push(("hidden", hidden));
        }
        for (case, row) in cases {
            let found = breaking(&[&[row], &others[..]].concat(), line[0]).map(|one| (one.severity, one.reasons));
            let expected = (case == "bad").then(|| (constraint.severity, vec![constraint.reason.code().to_owned()]));
            wrong.extend((found != expected).then(|| format!("{}, {case}: {found:?}", line[0])));
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
}

#[test]
fn an_unknown_value_that_may_drop_all_logs_is_held() {
    let is_held = |query: Option<&str>, sample_rate: f64| {
        let filter = json!({ "name": "a", "is_enabled": true, "filter": [{ "query": "service:a", "sample_rate": sample_rate }] });
        let before = json!({ "name": "main", "exclusion_filter": [filter] });
        let mut row = update("datadog_logs_index.it", before.clone(), before);
        let filter = &mut row["change"]["after"]["exclusion_filter"][0]["filter"][0];
        match query {
            Some(query) => filter["query"] = query.into(),
            None => {
                filter.as_object_mut().unwrap().remove("query");
                row["change"]["after_unknown"] = json!({ "exclusion_filter": [{ "filter": [{ "query": true }] }] });
            }
        }
        let (outcome, _) = judge_by(&plan(&[row]), json!({}));
        outcome.findings().iter().any(|one| one.reason.code() == "monitoring-reduced")
    };
    assert!(is_held(None, 1.0) && is_held(Some("status:*"), 1.0));
    assert!(!is_held(None, 0.5) && !is_held(Some("service:b"), 1.0));
}

#[test]
fn a_need_is_a_finding_if_it_is_new_or_was_met() {
    let (mut wording, mut wrong) = (String::new(), Vec::new());
    for line in lines(include_str!("needs.txt")) {
        let (kind, id) = line[0].split_once(' ').unwrap();
        let need = plangate_catalog::find(kind).unwrap().needs.iter().find(|one| one.id == id).unwrap();
        let holder = format!("{{{kind}.it: {}}}", line[1]);
        // These two have the same need of their role.
        let is_other = |address: &String, _: &mut Value| {
            !id.ends_with("role") || !["function", "task"].iter().any(|end| address.ends_with(end))
        };
        let [bare, needy, granted, met] = [&[][..], &[&*holder], &[line[2]], &[&holder, line[2]]].map(|layers| {
            let mut all = estate(layers);
            all.retain(is_other);
            all
        });
        let mut replaced = rows(&needy, &needy);
        replaced
            .iter_mut()
            .filter(|row| row["address"] == format!("{kind}.it"))
            .for_each(|row| row["change"]["actions"] = json!(["delete", "create"]));

        let severity = if need.is_guess { MEDIUM } else { HIGH };
        let cases = [
            ("new", rows(&bare, &needy), severity),
            ("taken away", rows(&met, &needy), severity),
            ("met already", rows(&granted, &met), None),
            ("met with it", rows(&bare, &met), None),
            ("replaced", replaced, None),
        ];
        for (case, rows, expected) in cases {
            let found = breaking(&rows, line[0]);
            wrong.extend((found.as_ref().map(|one| one.severity) != expected).then(|| format!("{}, {case}", line[0])));
            if case == "new"
                && let Some(one) = found
            {
                writeln!(wording, "{}", one.to_line()).unwrap();
            }
        }
    }
    assert!(wrong.is_empty(), "\n{}", wrong.join("\n"));
    insta::assert_snapshot!(wording);
}
