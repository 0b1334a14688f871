//! Equal changes of several workspaces are shown once, and no difference is lost.

use plangate_overview::FactKind;
use plangate_overview::{GroupSummary, TextStyle};
use plangate_policy::Policy;
use plangate_test_inputs::files::fifty_workspaces;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, grouped, resource, update};

fn workspaces(count: usize, resources: impl Fn(usize) -> Vec<Value>) -> GroupSummary {
    grouped(&Vec::from_iter(
        (0..count).map(|number| PlannedRun::from_resources(&format!("w{number:02}"), &resources(number))),
    ))
}

fn first_screen(group: &GroupSummary) -> Vec<&str> {
    group
        .facts
        .iter()
        .filter(|fact| fact.is_prose() && !matches!(fact.kind, FactKind::Summary | FactKind::Unchecked))
        .map(|fact| fact.text.as_str())
        .collect()
}

fn usual() -> Value {
    update("a.x", json!({"days": 30, "size": 1}), json!({"days": 90, "size": 1}))
}

#[test]
fn one_difference_in_fifty_real_plans_comes_first() {
    let group = grouped(&Vec::from_iter(
        fifty_workspaces().map(|(name, plan)| PlannedRun::new(name, plan, &Policy::default())),
    ));

    assert_eq!(
        first_screen(&group),
        [
            "Same change in 49 workspaces; team-37 differs",
            "In team-37: `aws_sqs_queue.this.visibility_timeout_seconds` is `30` → `600` (usually `30` → `60`)",
        ]
    );
    let [section] = group.sections.as_slice() else { panic!("{:?}", group.sections) };
    assert!(
        section.text(&TextStyle::default()).ends_with("team-37 | 30 -> 600\n  49 workspaces (not team-37) | 30 -> 60")
    );
}

#[test]
fn a_further_resource_a_further_attribute_and_a_missing_change_are_named() {
    // Only workspaces that share an address are compared.
    let shared = || update("a.y", json!({"size": 1}), json!({"size": 2}));
    let group = workspaces(50, |number| match number {
        7 => vec![shared(), usual(), resource("a.debug", &["create"], Value::Null, json!({"port": 22}))],
        8 => vec![shared(), update("a.x", json!({"days": 30, "size": 1}), json!({"days": 90, "size": 9}))],
        9 => vec![shared()],
        _ => vec![shared(), usual()],
    });

    assert_eq!(
        first_screen(&group),
        [
            "Same change in 47 workspaces; these 3 differ: w07, w08, w09",
            "In w08: `a.x` will be updated in place, with `size` `1` → `9`",
            "In w09: `a.x` does not change",
            "In w07: `a.debug` will be created",
        ]
    );
}

#[test]
fn the_odd_one_is_found_where_every_workspace_has_its_own_value() {
    let odd = |number, usual: &'static str, other| if number == 13 { other } else { usual };
    let releases = workspaces(20, |n| {
        vec![update(
            "a.x",
            json!({"image": format!("app{n}:1.1")}),
            json!({"image": format!("app{n}:{}", odd(n, "1.2", "dev"))}),
        )]
    });
    let queues = workspaces(20, |n| {
        vec![resource("a.x", &["create"], Value::Null, json!({"name": format!("w{n:02}-{}", odd(n, "jobs", "test"))}))]
    });

    for group in [releases, queues] {
        assert_eq!(first_screen(&group)[0], "Similar change in 19 workspaces, with different values; w13 differs");
        assert_eq!(group.sections[0].tables[0].rows.len(), 20);
    }
}

#[test]
fn redacted_values_are_not_compared_and_the_summary_says_so() {
    let with = |secret: fn(usize) -> String| {
        workspaces(5, |number| {
            let mut change = update("a.x", json!({"pin": "Old4Zk2Lw9Xp"}), json!({"pin": secret(number)}));
            change["change"]["before_sensitive"] = json!({"pin": true});
            change["change"]["after_sensitive"] = json!({"pin": true});
            vec![change]
        })
    };
    let equal = with(|_| "Vq7Zk2Lw9Xp4".to_owned());

    assert_eq!(format!("{equal:?}"), format!("{:?}", with(|number| format!("Vq7Zk2Lw9Xp{number}"))));
    let comparison = equal.facts.iter().find(|fact| fact.kind == FactKind::Comparison).unwrap();
    assert_eq!(comparison.detail, "Unknown or redacted values could not be compared: a.x (pin).");
}

#[test]
fn a_finding_of_one_workspace_stays_beside_one_that_all_share() {
    let group = workspaces(20, |number| {
        let logs = |days| json!({"name": format!("logs-{number}"), "retention_in_days": days});
        let ssh = json!({"ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": "0.0.0.0/0"});
        let ssh =
            (number == 4).then(|| resource("aws_vpc_security_group_ingress_rule.x", &["create"], Value::Null, ssh));
        ssh.into_iter().chain([update("aws_cloudwatch_log_group.x", logs(90), logs(7))]).collect()
    });

    let findings = Vec::from_iter(
        group.facts.iter().filter(|fact| fact.is_finding()).map(|fact| (fact.label, fact.workspaces.as_str())),
    );
    assert_eq!(findings, [("CRITICAL", "w04"), ("MEDIUM", "all 20 workspaces")]);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 40, rng_seed: RngSeed::Fixed(82), failure_persistence: None, ..ProptestConfig::default() })]

    /// Each resource is absent, or has one of a few actions, forms and values.
    #[test]
    fn the_sections_of_a_workspace_have_all_its_values(plans in prop::collection::vec(prop::array::uniform4((0..4_usize, 0..3_usize, 0..3_usize)), 2..8)) {
        let resources = |workspace: usize| {
            let present = plans[workspace].into_iter().enumerate().filter(|(_, (action, ..))| *action < 3);
            Vec::from_iter(present.map(|(index, (action, form, value))| {
                let side = |side: usize| {
                    let word = format!("zq{index}v{value}s{side}");
                    json!((side != action).then(|| json!({"v": ([json!(word), json!([word]), json!(format!("a\n{word}\nb\n"))][form])})))
                };
                resource(&format!("a.x[{index}]"), &[["create", "delete", "update"][action]], side(0), side(1))
            }))
        };
        let group = workspaces(plans.len(), resources);

        for workspace in 0..plans.len() {
            let own = group.sections.iter().filter(|section| section.runs.contains(&workspace));
            let shown: String = own.map(|section| section.text(&TextStyle::default())).collect();
            let plan = json!(resources(workspace)).to_string();
            for (at, _) in plan.match_indices("zq") {
                prop_assert!(shown.contains(&plan[at..at + 7]), "{plan} in {shown}");
            }
        }
        let are_equal = (1..plans.len()).all(|workspace| resources(workspace) == resources(0));
        prop_assert_eq!(first_screen(&group).contains(&format!("Same change in {} workspaces", plans.len()).as_str()), are_equal);
    }
}

/// What a workspace does with one resource. The number chooses a value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Edit {
    Absent,
    Create(u8),
    Update(u8),
    LoseElement(u8),
    Redacted,
    Unknown,
    Destroy,
    Replace,
}

impl Edit {
    fn to_resource(self, address: &str) -> Option<Value> {
        let old = json!({"v": "old"});
        let mut resource = match self {
            Self::Absent => return None,
            Self::Create(value) => resource(address, &["create"], Value::Null, json!({"v": value})),
            Self::Update(value) => update(address, old, json!({"v": value})),
            Self::LoseElement(value) => update(address, json!({"v": [7, value]}), json!({"v": [7]})),
            Self::Redacted => update(address, old, json!({"v": "Vq7Zk2Lw9Xp4"})),
            Self::Unknown => update(address, old, json!({})),
            Self::Destroy => resource(address, &["delete"], old, Value::Null),
            Self::Replace => resource(address, &["delete", "create"], old, json!({"v": "new"})),
        };
        resource["change"]["after_sensitive"] = json!({"v": self == Self::Redacted});
        resource["change"]["after_unknown"] = json!({"v": self == Self::Unknown});
        Some(resource)
    }

    const fn destroys(self) -> bool {
        matches!(self, Self::Destroy | Self::Replace)
    }

    const fn can_be_compared(self) -> bool {
        !matches!(self, Self::Redacted | Self::Unknown)
    }
}

const ADDRESSES: [&str; 3] = ["a.one", "b.two", "c.three"];

/// Plans that mostly have the same edits, as those of real workspaces do.
fn related_plans() -> impl Strategy<Value = Vec<[Edit; 3]>> {
    use Edit::{Absent, Create, Destroy, LoseElement, Redacted, Replace, Unknown, Update};
    let edit = || {
        let all = [Absent, Create(1), Create(2), Update(1), Update(2), LoseElement(1), LoseElement(2)];
        prop::sample::select([&all[..], &[Redacted, Unknown, Destroy, Replace]].concat())
    };
    let deviations = prop::collection::vec(prop::array::uniform3(prop::option::weighted(0.25, edit())), 2..6);
    (prop::array::uniform3(edit()), deviations).prop_map(|(usual, deviations)| {
        deviations.iter().map(|own| [0, 1, 2].map(|at| own[at].unwrap_or(usual[at]))).collect()
    })
}

fn group_of(plans: &[[Edit; 3]]) -> GroupSummary {
    workspaces(plans.len(), |at| {
        plans[at].iter().zip(ADDRESSES).filter_map(|(edit, name)| edit.to_resource(name)).collect()
    })
}

fn summary_rows(group: &GroupSummary) -> Vec<&str> {
    group.facts.iter().filter(|fact| fact.kind == FactKind::Summary).map(|fact| fact.text.as_str()).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 300, rng_seed: RngSeed::Fixed(170), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_summary_and_no_title_drops_a_destruction(plans in related_plans()) {
        let group = group_of(&plans);
        let rows = summary_rows(&group);
        prop_assert!(rows.len() <= GroupSummary::MAX_SUMMARY_ROWS);

        for (at, plan) in plans.iter().enumerate() {
            let name = format!("w{at:02}");
            let is_about_it = |row: &&&str| match row.strip_prefix("In ").and_then(|rest| rest.split_once(": ")) {
                Some((scope, _)) => scope.contains(&name) != scope.contains("(not "),
                None => true,
            };
            let lost = plan.iter().zip(ADDRESSES).filter(|(edit, _)| edit.destroys()).map(|(_, address)| address);
            let number = lost.clone().count();
            let counts = [format!(" {number} in {name}"), format!(" {number} resource in {name}"), format!(" {number} resources in {name}")];
            for address in lost {
                let label = address.split_once('.').unwrap().1;
                let mut own = rows.iter().filter(is_about_it).filter(|row| row.contains("Destroys") || row.contains("Replaces"));
                let is_said = own.any(|row| row.contains(&format!("{label}`")) || counts.iter().any(|count| row.contains(count)));
                prop_assert!(is_said, "{address} of {name} in {rows:#?}");
                let mut titles = group.sections.iter().filter(|section| section.runs.contains(&at));
                prop_assert!(titles.any(|section| section.title.contains(address)), "{address} of {name}");
            }
        }
    }

    #[test]
    fn only_changes_that_are_known_to_be_equal_are_called_the_same(plans in related_plans()) {
        let group = group_of(&plans);
        let is_same = |runs: &[usize], at: usize| {
            runs.iter().all(|run| plans[*run][at] == plans[runs[0]][at] && plans[*run][at].can_be_compared())
        };

        for section in group.sections.iter().filter(|section| section.runs.len() > 1 && !section.overview.groups.is_empty()) {
            let mut members = section.overview.groups.iter().flat_map(|group| &group.members);
            let are_same = members.all(|one| is_same(&section.runs, ADDRESSES.iter().position(|name| *name == one.address).unwrap()));
            prop_assert_eq!(section.title.starts_with("Same"), are_same, "{}", section.title);
        }
        for number in first_screen(&group).iter().filter_map(|row| row.strip_prefix("Same change in ")) {
            let number: usize = number.split(' ').next().unwrap().parse().unwrap();
            let usual = || (0..plans.len()).filter(|at| !group.outliers.contains(at)).map(|at| plans[at]);
            let known = usual().filter(|plan| plan.iter().all(|edit| edit.can_be_compared()));
            prop_assert!(known.map(|plan| usual().filter(|other| *other == plan).count()).any(|equal| equal == number));
        }
    }
}

#[test]
fn the_destructions_of_a_hundred_workspaces_are_counted() {
    let group = workspaces(100, |number| Vec::from_iter(Edit::Destroy.to_resource(&format!("a.x{number}"))));
    let rows = summary_rows(&group);
    assert!(rows.len() == 4 && rows[3].ends_with("and 92 in 92 more workspaces."), "{rows:#?}");
}

/// Part of `make bench-growth`.
#[test]
#[ignore = "a benchmark"]
#[allow(clippy::print_stdout, reason = "the figures are its result")]
fn bench_ten_times_the_plans() {
    let runs = |copies: usize| {
        let plans =
            (0..copies).flat_map(|copy| fifty_workspaces().map(move |(name, plan)| (format!("{name}-{copy}"), plan)));
        Vec::from_iter(plans.map(|(name, plan)| PlannedRun::new(&name, plan, &Policy::default())))
    };
    let sizes = [runs(1), runs(10)];

    // The sizes alternate, and the shortest time counts, because noise only adds time.
    let mut seconds = [f64::INFINITY; 2];
    for size in (0..2).cycle().take(30) {
        let start = std::time::Instant::now();
        std::hint::black_box(grouped(&sizes[size]));
        seconds[size] = seconds[size].min(start.elapsed().as_secs_f64());
    }

    let ratio = seconds[1] / seconds[0];
    println!("grouping 500 plans takes {ratio:.1} times as long as 50 (at most 12)");
    assert!(ratio <= 12.0);
}
