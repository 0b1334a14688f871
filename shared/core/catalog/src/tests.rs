//! Reads each whole file, so that an error has its file and line. `tests/real/test_catalog.py` compares them with the providers.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use plangate_findings::FindingCode;
use serde::de::DeserializeOwned;

use super::*;
use crate::constraint::Constraint;
use crate::deletion::Fate;
use crate::harm::Direction;
use crate::need::Need;

fn children(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(directory).unwrap().map(|child| child.unwrap().path())
}

fn read<T: DeserializeOwned>(file: &Path, text: &str) -> Result<T, String> {
    serde_saphyr::from_str_with_options(text, serde_saphyr::options! { strict_booleans: true })
        .map_err(|error| format!("{}:{}: {error}", file.display(), error.location().map_or(0, |at| at.line())))
}

/// The rules that the notation alone cannot enforce, each with whether it holds.
fn rules_of_harms(rules: &[HarmRule]) -> Vec<(bool, &'static str)> {
    let each = rules.iter().flat_map(|rule| {
        let reports = !matches!(rule.change, Direction::Ignored | Direction::Searched);
        let is_whole = matches!(rule.change, Direction::Deleted | Direction::Created);
        [
            (
                reports == rule.reason.is_some() && reports != rule.subject.is_empty(),
                "a harm needs a `reason` and a `subject`",
            ),
            (
                rule.reason.is_none_or(|one| one.is_harm() || one == FindingCode::AccessWidened),
                "that `reason` is no harm",
            ),
            (
                is_whole == (rule.paths.is_empty() && rule.keys.is_empty()),
                "only `deleted` and `created` have no `paths`",
            ),
        ]
    });
    each.collect()
}

fn is_id(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-')
}

fn rules_of_constraint(constraint: &Constraint) -> [(bool, &'static str); 4] {
    let reasons = [
        FindingCode::SettingInvalid,
        FindingCode::MadePublic,
        FindingCode::FirewallWeakened,
        FindingCode::IndexRebuilt,
        FindingCode::AccessLost,
        FindingCode::MonitoringReduced,
    ];
    let last = constraint.state.0.last();
    [
        (is_id(&constraint.id), "an `id` has lower case, digits and hyphens"),
        (reasons.contains(&constraint.reason), "that `reason` is not for constraints"),
        (last.is_some_and(|(term, _)| !term.paths().is_empty()), "the last term of `if` must name an attribute"),
        (constraint.each.is_some() || !constraint.text.contains("{block}"), "`{block}` needs `each`"),
    ]
}

fn rules_of_need(need: &Need) -> [(bool, &'static str); 4] {
    let callers = [need.role.is_some(), need.service.is_some(), need.groups.is_some()];
    let has_arn = |kind: &String| find(kind).is_some_and(|entry| entry.results.contains_key("arn"));
    let is_complete = match need.groups {
        Some(_) => !need.ports.is_empty(),
        None => !need.actions.is_empty() && !need.verb.is_empty(),
    };
    [
        (is_id(&need.id), "an `id` has lower case, digits and hyphens"),
        (callers.into_iter().filter(|is_set| *is_set).count() == 1, "a need has one of `role`, `service` and `groups`"),
        (is_complete, "a need has `ports` with `groups`, and otherwise `actions` and a `verb`"),
        (
            need.groups.is_some() || need.kind.iter().all(has_arn),
            "the `type` of a need must have an `arn` in `results`",
        ),
    ]
}

fn rules_of_entry(entry: &ResourceType) -> Vec<(bool, &'static str)> {
    let is_creation = |rule: &HarmRule| rule.change == Direction::Created;
    let has_name = |kind: &String| entry.name.is_none() && find(kind).is_some_and(|other| other.name.is_some());
    let names_own_parts = entry.name.iter().all(|name| {
        name.ignore_case.iter().chain(name.defaults.keys()).all(|attribute| name.attributes.contains(attribute))
    });
    let listed = entry
        .access_rules
        .iter()
        .flat_map(|rules| rules.attributes.keys().chain(&rules.targets).chain(&rules.harmless));
    let listed = Vec::from_iter(listed);
    let patterns =
        entry.harms.iter().map(|rule| &rule.types).chain(entry.access_sentences.iter().map(|one| &one.types));

    let mut own_conditions = (entry.deletion.fails.iter().map(|one| &one.conditions))
        .chain(entry.deletion.remains.iter().map(|one| &one.conditions))
        .chain(entry.access_sentences.iter().filter_map(|one| one.conditions.as_ref()))
        .chain(entry.name.iter().filter_map(|one| one.overwrites_if.as_ref()))
        .chain([&entry.results_if]);
    let mut rules = vec![
        (
            own_conditions.all(|one| one.paths().all(|path| path.hops.is_empty())),
            "only constraints, needs and costs can read another resource",
        ),
        (patterns.flatten().next().is_none(), "`types` is only for shared rules"),
        (entry.same_object_as.iter().all(has_name), "`same_object_as` replaces `name`, and needs a type that has one"),
        (
            entry.same_harms_as.iter().all(|kind| entry.harms.is_empty() && find(kind).is_some()),
            "`same_harms_as` replaces `harms`, and needs a type",
        ),
        (names_own_parts, "`ignore_case` and `defaults` must name parts of the name"),
        (entry.access.is_some() || entry.access_rules.is_none() && !entry.keeps_manual_approval, "it needs `access`"),
        (BTreeSet::from_iter(&listed).len() == listed.len(), "`access_rules` has an attribute twice"),
        (entry.setting_of.is_some() || !entry.harms.iter().any(is_creation), "`created` needs `setting_of`"),
        (entry.unsent.iter().all(|group| !group.attributes.is_empty()), "a group in `unsent` needs `attributes`"),
        (entry.deletion.fails.iter().all(|one| !one.conditions.0.is_empty()), "a failure needs a condition"),
        (
            entry.deletion.remains.iter().all(|case| case.text.is_empty() == (case.data == Fate::Unknown)),
            "only `unknown` has no `text`",
        ),
    ];
    rules.extend(rules_of_harms(&entry.harms));
    rules.extend(entry.constraints.iter().flat_map(rules_of_constraint));
    rules.extend(entry.needs.iter().flat_map(rules_of_need));
    rules
}

fn broken(place: &str, rules: Vec<(bool, &'static str)>) -> Vec<String> {
    rules.into_iter().filter(|(holds, _)| !holds).map(|(_, rule)| format!("{place}: {rule}")).collect()
}

fn problems_of_shared_rules(file: &Path, text: &str, indexed: Option<&SharedRules>) -> Result<Vec<String>, String> {
    let shared: SharedRules = read(file, text)?;
    let mut rules = rules_of_harms(&shared.harms);
    rules.push((indexed == Some(&shared), "the index has other rules"));
    rules.push((
        indexed == common() || shared.access_rules == Default::default(),
        "only _common.yaml has `access_rules`",
    ));
    Ok(broken(&file.display().to_string(), rules))
}

fn problems_of_entries(file: &Path, text: &str, provider: &str) -> Result<Vec<String>, String> {
    let entries: BTreeMap<String, ResourceType> = read(file, text)?;
    let problems = entries.into_iter().flat_map(|(kind, entry)| {
        let line = text.lines().position(|line| line.split(':').next() == Some(&kind)).map_or(0, |index| index + 1);
        let entry = ResourceType { kind: kind.leak(), ..entry };
        let mut rules = rules_of_entry(&entry);
        rules.push((entry.kind.starts_with(&format!("{provider}_")), "it belongs to another provider"));
        rules.push((
            find(entry.kind) == Some(&entry),
            "the index has another entry: quote a text that reads as a number or a boolean",
        ));
        broken(&format!("{}:{line}: {}", file.display(), entry.kind), rules)
    });
    Ok(problems.collect())
}

#[test]
fn every_file_is_valid_and_agrees_with_the_index() {
    let mut problems = Vec::new();
    for path in children(Path::new("types")) {
        let provider = path.file_name().unwrap().to_str().unwrap().to_owned();
        for file in if path.is_dir() { children(&path).collect() } else { vec![path] } {
            let text = fs::read_to_string(&file).unwrap();
            let found = match file.file_name().unwrap().to_str().unwrap() {
                "_common.yaml" => problems_of_shared_rules(&file, &text, common()),
                "_provider.yaml" => problems_of_shared_rules(&file, &text, provider_of(&format!("{provider}_x"))),
                name if name.ends_with(".yaml") => problems_of_entries(&file, &text, &provider),
                _ => Err(format!("{}: only `.yaml` files are read", file.display())),
            };
            problems.extend(found.unwrap_or_else(|error| vec![error]));
        }
    }
    assert!(problems.is_empty(), "\n{}", problems.join("\n"));
}

#[test]
fn a_mistake_is_reported_with_its_file_and_line() {
    for (field, expected) in [
        ("acess: none", "queue.yaml:4: "),
        ("access: some", "queue.yaml:4: "),
        ("harms: [{reason: service-stopped, subject: A, change: zero, path: [a]}]", "queue.yaml:4: "),
        ("harms: [{subject: A, change: zero, paths: [a]}]", "queue.yaml:2: aws_sqs_queue: a harm needs"),
    ] {
        let text = format!("# A comment\naws_sqs_queue:\n  noun: queue\n  {field}\n");
        let problems = problems_of_entries(Path::new("queue.yaml"), &text, "aws").unwrap_or_else(|error| vec![error]);
        assert!(problems[0].starts_with(expected), "{field}: {problems:?}");
    }
}

#[test]
fn an_alias_has_the_entry_and_the_rules_of_its_type() {
    assert_eq!([canonical("aws_alb"), canonical("aws_lb"), canonical("app_thing")], ["aws_lb", "aws_lb", "app_thing"]);
    assert_eq!(find("aws_alb").unwrap().kind, "aws_lb");
    assert!(harms("aws_alb_listener").eq(harms("aws_lb_listener")));
    assert!(find("aws_al").is_none());
}

#[test]
fn the_rules_of_a_type_come_before_those_of_its_provider_and_of_all() {
    let subjects = |kind, path| Vec::from_iter(harms(kind).filter(|rule| rule.names(&[path])).map(|rule| &rule.change));
    assert_eq!(subjects("aws_cloudwatch_log_group", "retention_in_days"), [&Direction::Sooner, &Direction::Lower]);
    assert_eq!(subjects("app_thing", "retention_in_days"), [&Direction::Lower]);
}

#[test]
fn the_needs_of_plans_are_valid_and_agree_with_the_index() {
    let file = Path::new("plan_needs.yaml");
    let needs: plan_needs::PlanNeeds = read(file, &fs::read_to_string(file).unwrap()).unwrap();
    assert_eq!(&needs, plan_needs());
    for need in &needs.needs {
        assert!(is_id(&need.code) && !need.advice.is_empty(), "{need:?}");
        assert_ne!(need.types.is_empty(), need.providers.is_empty(), "{need:?}");
        assert_eq!(need.on.is_some(), need.advice.contains("{on}"), "{need:?}");
        assert!(need.action.is_none() || need.setting.is_some(), "{need:?}");
        assert!(need.setting.iter().all(|setting| need.advice.contains(setting)), "{need:?}");
    }
    for entry in &needs.hidden_denials {
        assert_ne!(entry.action.is_some(), entry.because.is_some(), "{entry:?}");
        assert!(entry.types.iter().all(|kind| find(kind).is_some()), "{entry:?}");
    }
    for entry in &needs.frozen {
        assert_eq!(entry.instead.is_empty(), entry.kind == plan_needs::FrozenKind::Harmless, "{entry:?}");
    }
}

#[test]
fn the_costs_are_valid_and_name_only_known_types_and_price_keys() {
    fn whole<T: DeserializeOwned>(name: &str) -> T {
        read(Path::new(name), &fs::read_to_string(name).unwrap()).unwrap()
    }
    assert_eq!(&whole::<cost::Costs>("costs.yaml"), costs());
    assert_eq!(&whole::<BTreeMap<String, cost::PriceKey>>("price_keys.yaml"), price_keys());

    let text = fs::read_to_string("costs.yaml").unwrap();
    for (name, key) in price_keys() {
        assert!(!key.service.is_empty() && !key.unit.is_empty() && !key.source.is_empty(), "{name}");
        assert!(key.usage.iter().all(|usage| regex_lite::Regex::new(usage).is_ok()), "{name}");
        assert!(name.split('-').all(|word| text.contains(word)), "no line uses {name}");
    }
    for (kind, rule) in &costs().priced {
        assert!(kind.contains(' ') || find(kind).is_some_and(|entry| entry.kind == kind), "{kind}");
        for line in &rule.lines {
            let name = line.price.as_ref().and_then(|price| price.split('/').next()).filter(|name| !name.contains('{'));
            assert!(name.is_none_or(|name| price_keys().contains_key(name)), "{kind}: {line:?}");
            assert_eq!(line.each.is_some(), line.like.as_ref().is_some_and(|like| costs().priced.contains_key(like)));
        }
    }
    let patterns = [&costs().costly, &costs().by_use, &costs().free].into_iter().flatten();
    let of_aws = patterns.filter(|pattern| pattern.as_str().starts_with("aws_"));
    let useless: Vec<_> = of_aws.filter(|pattern| !types().any(|entry| pattern.matches(entry.kind))).collect();
    assert!(useless.is_empty(), "{useless:?}");
}

#[test]
fn the_lookups_are_valid_and_each_reference_has_a_kind() {
    let file = Path::new("lookups.yaml");
    assert_eq!(&read::<lookups::Lookups>(file, &fs::read_to_string(file).unwrap()).unwrap().with_ids(), lookups());

    let mut unused =
        BTreeSet::from_iter(lookups().kinds.values().filter(|kind| !kind.has_chosen_name).map(|kind| &kind.key));
    for entry in types() {
        for reference in &entry.refers {
            assert!(
                reference.kinds.iter().all(|key| lookups().kinds.contains_key(key)),
                "{}: {reference:?}",
                entry.kind
            );
            assert!(reference.fits.iter().all(|other| entry.refers.iter().any(|one| one.to.names == [other.clone()])));
            unused.retain(|key| !reference.kinds.contains(key));
        }
    }
    assert!(unused.is_empty(), "{unused:?}");

    for (key, kind) in &lookups().kinds {
        assert!(!kind.noun.is_empty() && kind.text.iter().chain(&kind.arn).all(lookups::Form::is_valid), "{key}");
        assert!(kind.built_in.iter().chain(&kind.only_listed).all(|names| names.is_match("").is_some()), "{key}");
        let shown = kind.users.iter().flat_map(|users| users.shown_by.keys().chain([&users.of]));
        assert!(
            kind.made_by.keys().chain(shown).all(|name| find(name).is_some_and(|entry| entry.kind == name)),
            "{key}"
        );
    }
}

#[test]
fn a_text_names_an_object_only_in_a_form_of_its_kind() {
    let parse = |kind: &str, text: &str| lookups().kinds[kind].parse(text);
    let secret =
        parse("secret", "arn:aws:secretsmanager:eu-west-1:111122223333:secret:shop/db-Ab12Cd:password::").unwrap();
    assert_eq!((&*secret.name, secret.region.as_deref()), ("shop/db-Ab12Cd", Some("eu-west-1")));
    assert_eq!(secret.arn.unwrap(), "arn:aws:secretsmanager:eu-west-1:111122223333:secret:shop/db-Ab12Cd");
    assert_eq!(parse("role", "arn:aws:iam::111122223333:role/service-role/deploy").unwrap().name, "deploy");

    for (kind, text) in [
        ("bucket", "logs/../other"),
        ("bucket", "arn:aws:s3:::logs-*"),
        ("function", "a?Qualifier=1"),
        ("queue", "arn:aws:sqs:*:111122223333:jobs"),
        ("role", "arn:aws:iam::111122223333:user/deploy"),
        ("engine-version", "8.0"),
        ("engine-version", "16"),
    ] {
        assert_eq!(parse(kind, text), None, "{text}");
    }
}
