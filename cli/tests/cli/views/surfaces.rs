//! The terminal, Slack, comments and the page, side by side: each shows every changed value or offers no approval, and each
//! begins with what a decision needs.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{QueueView, RedactedPlanAnswer, RunAnswer, RunView};
use plangate_base::ids::RunId;
use plangate_comment::{PullRequestComment, Section, SectionContent, of_pull_request};
use plangate_findings::FindingRecord;
use plangate_overview::Judgement;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{Assessment, GuardContext, PolicyChecks};
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use plangate_slack::{ListedRun, Message, PullRequestRuns, Subject, Surroundings};
use proptest::collection::vec;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use serde_json::{Value, json};

use crate::gate::{Gate, ok};
use crate::runs::{now, page, run, run_id, workspace_id};
use crate::terminal::Terminal;

/// A run that waits for approval of these resources, with two runs behind it.
pub(super) struct Waiting {
    view: RunView,
    projection: RedactedPlan,
    gate: Gate,
}

impl Waiting {
    pub(super) fn of(resources: &[Value]) -> Self {
        Self::of_document(&json!({"format_version": "1.2", "resource_changes": resources}))
    }

    fn of_document(document: &Value) -> Self {
        let document = document.to_string();
        let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
        let (projection, policy) = (RedactedPlan::from_plan(&document, &RedactionPolicy::default()), Policy::default());
        let outcome = PolicyChecks::evaluate(Ok(&document), Some(&projection), &policy, &GuardContext::default());
        let mut record = run(Status::AwaitingApproval);
        record.options = document.options().cloned().unwrap_or_default();
        record.guardrails = Some(outcome.record(policy.digest(), None));
        let purpose = json!({"message": "Move the orders", "pull_request": "https://forge.example/acme/shop/pull/2"});
        record.purpose = serde_json::from_value(purpose).unwrap();
        let (digest, bytes) = (projection.digest(), projection.bytes().len() as u64);
        let stored = record.projection.as_mut().unwrap();
        (stored.object.digest, stored.object.bytes, stored.counts) = (digest, bytes, projection.counts());
        let queue = Some(QueueView { length: 2, ..QueueView::default() });
        let records = Vec::from_iter(outcome.findings().iter().map(FindingRecord::from));
        let assessment = Assessment {
            findings: outcome.findings().to_vec(),
            limits: Some(policy.limits()),
            bytes: Some(bytes),
            account: Some(record.own_account().to_owned()),
            ..Assessment::default()
        };
        let (judgement, _) = Judgement::new(projection.view().unwrap(), &assessment, Vec::new);
        let judgement = Some(Box::new(judgement.into_stored(digest, records.into_iter())));
        let view = RunView { judgement, queue, limits: Some(policy.limits()), ..record.into() };
        Self::serving(view, projection)
    }

    fn serving(view: RunView, projection: RedactedPlan) -> Self {
        let (digest, bytes) = (projection.digest(), projection.bytes().len() as u64);
        let exact = Some(serde_json::from_slice(projection.bytes()).unwrap());
        let answers =
            (RunAnswer { run: view.clone() }, RedactedPlanAnswer { digest, bytes, projection: exact, url: None });
        let gate = Gate::answering(move |request, _| match request.path().rsplit('/').next() {
            Some("projection") => ok(&answers.1),
            Some("audit") => ok(&page(&[], None)),
            _ => ok(&answers.0),
        });
        Self { view, projection, gate }
    }

    fn terminal(&self, command: &str, options: &[&str]) -> String {
        let id = run_id();
        let arguments = [&[command, id.as_str()], options].concat();
        let mut terminal = Terminal::start_with(&self.gate, &arguments, &[("PLANGATE_PAGER", "cat")]);
        if command == "approve" {
            terminal.wait_for("[y/N]");
            terminal.enter("n");
        }
        terminal.end().0
    }

    pub(super) fn slack(&self) -> String {
        let (run, limits) = (&self.view.run, self.view.limits);
        let subject =
            Subject { run, workspace: "payments", projection: Some(self.projection.bytes()), limits, next: &[] };
        json!(
            Message::of(
                &subject,
                &Surroundings {
                    judgement: self.view.judgement.clone(),
                    waiting: self.view.waiting(),
                    ..Default::default()
                }
            )
            .blocks
        )
        .to_string()
    }

    /// The message and the comment, as for a plan that is too large for them.
    pub(super) fn without_plan(&self) -> [String; 2] {
        let subject = Subject { run: &self.view.run, workspace: "payments", projection: None, limits: None, next: &[] };
        let message =
            Message::of(&subject, &Surroundings { judgement: self.view.judgement.clone(), ..Default::default() });
        [json!(message.blocks).to_string(), plangate_comment::of_run(&self.view, None)]
    }

    pub(super) fn pull_request(&self) -> String {
        comment(&[("payments", self)])
    }

    pub(super) fn show(&self, options: &[&str]) -> String {
        self.gate.run(&[&["show", run_id().as_str()], options].concat()).out
    }

    /// What each surface shows, and whether it offers an approval: a question, a button, or a command with the digest.
    fn surfaces(&self) -> [(&'static str, String, bool); 7] {
        let command = format!("--projection {}", self.projection.digest());
        let offers = ["[y/N]", "plangate.approve", "/plangate approve", &command];
        let shown = [
            ("approve", self.terminal("approve", &[])),
            ("show", self.terminal("show", &[])),
            ("show --only", self.show(&["--only", "destroy"])),
            ("Slack", self.slack()),
            ("comment", self.show(&["--markdown"])),
            ("pull request", self.pull_request()),
            ("page", self.show(&["--html", "-"])),
        ];
        shown.map(|(name, text)| {
            let is_offered = offers.iter().any(|offer| text.contains(offer));
            (name, text, is_offered)
        })
    }
}

/// The message about several runs, and its short form.
fn slack_messages(runs: &[(&str, &Waiting)]) -> [String; 2] {
    let surroundings = &Surroundings::default();
    let listed = Vec::from_iter(runs.iter().map(|(workspace, one)| {
        let subject = Subject {
            run: &one.view.run,
            workspace,
            projection: Some(one.projection.bytes()),
            limits: None,
            next: &[],
        };
        ListedRun { subject, surroundings, is_held: false }
    }));
    let request = PullRequestRuns { number: Some(1), channel: "C1", console: None, runs: &listed };
    [request.to_message(), request.to_short_message()].map(|built| json!(built.message.blocks).to_string())
}

fn comment(runs: &[(&str, &Waiting)]) -> String {
    let changes = Vec::from_iter(runs.iter().map(|(_, one)| one.projection.view().unwrap().clone()));
    let checklist = &runs[0].1.view.to_checklist();
    let workspaces = &Vec::from_iter(runs.iter().zip(&changes).map(|((name, one), change)| {
        let content = SectionContent::Run { view: &one.view, change: Some(change) };
        Section { can_decide: true, ..Section::new(name, content, checklist.state) }
    }));
    let commit = &"a".repeat(40).parse().unwrap();
    of_pull_request(&PullRequestComment {
        console: None,
        help: None,
        some_lack_credentials: false,
        has_review_links: false,
        commit,
        workspaces,
        checklist,
        answers: &[],
        takes_commands: true,
        notice: None,
        warnings: &[],
        procedures: &[],
        other_readers: &[],
        shows_last_answer: false,
    })
}

fn resource(name: &str, actions: &[&str], before: &Value, after: &Value) -> Value {
    let change = json!({"actions": actions, "before": before, "after": after});
    json!({"address": format!("terraform_data.{name}"), "type": "terraform_data", "change": change})
}

/// A value in one of the forms that are compared in different ways. `word` gives words that are to be found again.
fn value(form: usize, word: impl Fn(usize) -> String) -> Value {
    match form {
        0 => json!(word(0)),
        1 => json!(format!("{} {} {}", word(0), "x".repeat(900), word(1))),
        2 => json!((0..35).map(|line| format!("  - {}\n", word(line))).collect::<String>()),
        3 => json!(json!({"Statement": [{"Effect": "Allow", "Action": [word(0), "same", word(1)]}]}).to_string()),
        4 => (0..3).map(|port| json!({"port": port, "protocol": "tcp", "from": [word(port)]})).collect(),
        _ => json!({"tags": {"a": word(0)}, "tags_all": {"a": word(0), "b": word(1)}}),
    }
}

fn planted_words(text: &str) -> BTreeSet<&str> {
    text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| word.starts_with("zq")).collect()
}

#[test]
fn every_changed_value_is_shown_or_no_approval_is_offered() {
    // For each family of resources: their action, their number, the form of their value, and how many share one.
    let plans = vec((0..4_usize, 1..60_usize, 0..6_usize, proptest::sample::select(vec![1, 1, 2, 15])), 1..4);
    let mut runner = TestRunner::deterministic();
    let mut outcomes: BTreeMap<&str, BTreeSet<bool>> = BTreeMap::new();
    for _ in 0..32 {
        let families = plans.new_tree(&mut runner).unwrap().current();
        let mut resources = Vec::new();
        for (family, &(action, count, form, sharing)) in families.iter().enumerate() {
            let actions = [&["create"][..], &["delete"], &["update"], &["delete", "create"]][action];
            resources.extend((0..count).map(|n| {
                let side = |side: usize| {
                    let input = value(form, |part| format!("zq{family}n{}s{side}p{part}", n / sharing));
                    json!((side != action).then(|| json!({"input": input, "a": side, "b": side, "c": side})))
                };
                resource(&format!("f{family}[{n}]"), actions, &side(0), &side(1))
            }));
        }
        let plan = json!(resources).to_string();
        for (surface, text, is_offered) in Waiting::of(&resources).surfaces() {
            outcomes.entry(surface).or_default().insert(is_offered);
            let is_summary =
                ["only a summary", "This is a summary", "only a part"].iter().any(|says| text.contains(says));
            assert_ne!(is_offered, is_summary, "{surface}, {families:?}");
            let missing = &planted_words(&plan) - &planted_words(&text);
            assert!(is_summary || missing.is_empty(), "{surface}, {families:?}: {missing:?}");
        }
    }
    for limited in ["Slack", "comment", "pull request"] {
        assert_eq!(outcomes[limited].len(), 2, "the plans are on both sides of the limit of {limited}");
    }
}

#[test]
fn each_surface_begins_with_the_word_partial_and_hides_a_secret_key() {
    const SECRET: &str = "Vq7Zk2Lw9Xp4Rt8B";
    for option in ["target", "exclude"] {
        let waiting = Waiting::of_document(&json!({
            "format_version": "1.2",
            "plangate_plan": {"projection": 4, "options": {option: [format!("module.users[\"{SECRET}\"]")]}},
            "resource_changes": [open_ssh()],
            "prior_state": {"values": {"outputs": {"key": {"sensitive": true, "value": SECRET}}}},
        }));
        for (surface, text, is_offered) in waiting.surfaces() {
            let text = text.rsplit("</style>").next().unwrap().to_lowercase();
            // The gate of this test has no events, and `show` warns of that before its output.
            let text = text.rsplit("your plangate administrators").next().unwrap();
            let text = text.rsplit("### needs approval").next().unwrap();
            let first = text.find("partial").unwrap_or_else(|| panic!("{surface}: {text}"));
            for later in ["approval", "to add", "to create", "port 22", "move the orders"] {
                assert!(text.find(later).is_none_or(|at| first < at), "{surface}: `{later}` comes first in\n{text}");
            }
            let has_address = text.contains("module.users[") && text.contains("(sensitive 1)");
            assert!(has_address || (surface == "show --only" && !is_offered), "{surface}: {text}");
            assert!(!text.contains(&SECRET.to_lowercase()), "{surface}: {text}");
        }
        assert!(!waiting.show(&["--record"]).contains(SECRET));
    }
}

/// A new rule that opens SSH to the internet.
fn open_ssh() -> Value {
    let rule = json!({"type": "ingress", "from_port": 22, "to_port": 22, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"], "description": ""});
    let change = json!({"actions": ["create"], "before": null, "after": rule, "after_unknown": {"id": true}});
    json!({"address": "aws_security_group_rule.ssh", "type": "aws_security_group_rule", "change": change})
}

/// More new resources than the policy allows.
fn too_many() -> Vec<Value> {
    (0..11).map(|n| resource(&format!("new[{n}]"), &["create"], &Value::Null, &json!({"size": 1}))).collect()
}

#[test]
fn each_surface_names_the_gravity_and_the_folded_paths_and_has_the_settings_below() {
    let waiting = Waiting::of(&[too_many(), vec![open_ssh()]].concat());
    for (surface, text, _) in waiting.surfaces().into_iter().filter(|(name, ..)| *name != "show --only") {
        let text = text.rsplit("</style>").next().unwrap().to_lowercase();
        let text = Vec::from_iter(text.replace('🔴', "critical").replace('⚪', "low").split_whitespace()).join(" ");
        let mut rest = text.as_str();
        for word in ["critical", "port 22 opens", "low", "(12) is over", "threshold of 10"] {
            rest = rest.split_once(word).unwrap_or_else(|| panic!("{surface}: no `{word}` in\n{text}")).1;
        }
        assert!(text.contains("known after apply: id") && !text.contains("description"), "{surface}: {text}");
        assert!(!text.contains("12 created"), "{surface}: {text}");
        let (first, details) = text.split_once("threshold of 10").unwrap();
        assert!(!first.contains("access_widening"), "{surface}: {text}");
        assert!(["approve", "show"].contains(&surface) || details.contains("access_widening"), "{surface}: {text}");
    }
    assert!(waiting.show(&["--record"]).contains("access_widening, max_changes"));
}

#[test]
fn lists_have_the_gravest_finding_of_each_run_and_the_gravest_waiting_run_first() {
    let (large, mut grave) = (Waiting::of(&too_many()), Waiting::of(&[open_ssh()]));
    let older = RunId::new(now().minus_seconds(60), [1; 10]);
    grave.view.run.id = older.clone();
    let in_order = |text: &str| {
        let (danger, limit) = (text.find("Port 22 opens"), text.find("threshold"));
        assert!(danger.is_some() && danger < limit, "{text}");
    };

    let runs = [("large", &large), ("open", &grave)];
    in_order(comment(&runs).split_once("<details").unwrap().0);
    slack_messages(&runs).iter().for_each(|message| in_order(message));

    let listing = |views: [RunView; 2], is_readable: bool| {
        let (digest, bytes) = (grave.projection.digest(), grave.projection.bytes().len() as u64);
        let exact = Some(serde_json::from_slice(grave.projection.bytes()).unwrap());
        let digest = if is_readable { digest } else { large.projection.digest() };
        let projection = RedactedPlanAnswer { digest, bytes, projection: exact, url: None };
        Gate::answering(move |request, _| match (request.path(), request.parameter("status").as_deref()) {
            ("/v1/whoami", _) => ok(&json!({"identity": "arn", "person": "bob", "grants": []})),
            ("/v1/workspaces", _) => ok(&json!({"documents": []})),
            ("/v1/runs", None | Some("awaiting_approval")) => ok(&json!({"runs": views})),
            ("/v1/runs", _) => ok(&json!({"runs": []})),
            (path, _) if path.ends_with("/projection") => ok(&projection),
            _ => ok(&json!({"run": views[1]})),
        })
    };
    let views = [large.view.clone(), grave.view.clone()];
    let gate = listing(views.clone(), true);
    for arguments in [&["status"][..], &["status", "--html", "-"], &["runs", "--waiting"]] {
        in_order(gate.run(arguments).out.rsplit("</style>").next().unwrap());
    }
    let first = gate.run(&["--json", "status"]).json()["open"][0].take();
    assert_eq!((&first["run"], &first["finding"]["gravity"]), (&json!(older), &json!("danger")));
    let history = gate.run(&["runs"]).out;
    assert!(history.lines().nth(2).unwrap().contains("CRITICAL: Port 22 opens"), "{history}");
    assert_eq!(gate.run(&["--json", "runs", "--waiting"]).json()["runs"][1]["id"], json!(older));

    // The lines of findings have no numbers, so the second number is the second run.
    let mut terminal = Terminal::start_with(&gate, &["approve"], &[]);
    terminal.wait_for("Which run?");
    terminal.enter("0");
    let choice = terminal.end().0;
    in_order(&choice);
    let numbered = choice.lines().filter(|line| line.starts_with(" 1 ") || line.starts_with(" 2 "));
    assert_eq!(numbered.filter(|line| line.contains("awaiting_approval")).count(), 2, "{choice}");

    assert!(listing(views.clone(), false).run(&["runs"]).out.contains("CRITICAL: Port 22 opens"));

    let views = views.map(|view| RunView { judgement: None, ..view });
    in_order(&listing(views.clone(), true).run(&["runs", "--waiting"]).out);
    let recorded = "UNKNOWN: Access may be widened, in aws_security_group_rule.ssh";
    assert!(listing(views.clone(), false).run(&["runs"]).out.contains(recorded));
    let ended = views.map(|mut view| {
        view.run.status = Status::Expired;
        view
    });
    let gate = listing(ended, true);
    // An unknown severity can be critical, so that plan is read, and not the one with a low finding.
    assert!(gate.run(&["runs"]).out.contains("CRITICAL: Port 22 opens"));
    assert_eq!(gate.seen().iter().filter(|request| request.path().ends_with("/projection")).count(), 1);
}

#[test]
fn the_sixteenth_of_twenty_images_is_seen_before_the_question() {
    let service = |n: usize| {
        let image = if n == 15 { "sandbox/debug:latest".to_owned() } else { format!("shop/service-{n}:1.2") };
        let before = json!({"input": {"image": format!("shop/service-{n}:1.1")}, "output": n});
        let mut row = resource(&format!("service[{n}]"), &["update"], &before, &json!({"input": {"image": image}}));
        row["change"]["after_unknown"] = json!({"output": true});
        row
    };
    let waiting = Waiting::of(&(0..20).map(service).collect::<Vec<_>>());
    let screen = waiting.terminal("approve", &[]);
    assert!(
        screen.contains("sandbox/debug:latest")
            && screen.contains("20 resources: `input.image` changes (values differ)"),
        "{screen}"
    );
    assert!(!waiting.show(&["--html", "-"]).contains("<details><summary>"), "no value is folded");
}

#[test]
fn each_first_screen_has_what_a_decision_needs() {
    for count in [3, 31, 300] {
        let service =
            |n| resource(&format!("service[{n}]"), &["update"], &json!({"memory": 512}), &json!({"memory": 1024}));
        let mut resources: Vec<Value> = (1..count).map(service).collect();
        resources.push(resource("orders", &["delete"], &json!({"id": "1"}), &Value::Null));
        let waiting = Waiting::of(&resources);
        let screen = waiting.terminal("approve", &[]);
        let question = screen.split_once(&format!("\n{}: ", workspace_id())).unwrap().1.split_once("[y/N]").unwrap().0;
        assert!(question.lines().map(|line| line.chars().count().div_ceil(80)).sum::<usize>() < 24, "{question}");
        let before = |text: String, change: &str| text.split_once(change).unwrap().0.to_owned();
        let page = before(waiting.show(&["--html", "-"]), "</header>");
        assert!(page.contains(r#"<a href="https://forge.example/acme/shop/pull/2">"#));
        let slack = waiting.slack();
        assert!(slack.contains("🟡 ") && slack.contains("applied to payments, immediately"));
        assert!(slack.contains(r#""url":"https://forge.example/acme/shop/pull/2""#));
        let comments = [waiting.show(&["--markdown"]), waiting.pull_request()].map(|text| before(text, "```"));
        for first in [question.to_owned(), page, before(slack, "  - terraform_data")].into_iter().chain(comments) {
            let first = Vec::from_iter(first.split_whitespace()).join(" ");
            // A card or comment whose whole diff is open has no summary.
            let has_open_diff = first.contains("rich_text")
                || (first.contains("### Needs approval") && !first.contains("<summary>Plan"));
            assert!(first.contains(" 512 → 1024") || has_open_diff, "{first}");
            assert!(first.contains("will be destroyed"), "{first}");
            // The comment of a pull request is not rewritten when the queue changes.
            let is_pull_request = first.starts_with("<!-- plangate pull request");
            assert_eq!(first.contains("2 runs queued behind this one"), !is_pull_request, "{first}");
            assert_eq!(first.find("threshold of 10") > first.find("will be destroyed"), count > 10, "{first}");
            // A pull request shows its author and title itself.
            let context = ["123456789012", "ana", "Move the orders", "06:00:00"];
            assert!(first.contains("### Needs approval") || context.iter().all(|text| first.contains(text)), "{first}");
            let links_to_diff = first.matches("href=\"#resource-").count();
            let in_summary = first.matches("Destroys resource").count();
            assert_eq!(first.matches("terraform_data.orders").count(), 1 + in_summary + links_to_diff, "{first}");
        }
    }
}

fn plan_with_unknown_policy() -> Value {
    let change =
        json!({"actions": ["update"], "before": {"policy": "{}"}, "after": {}, "after_unknown": {"policy": true}});
    let resource = json!({"address": "aws_s3_bucket_policy.logs", "type": "aws_s3_bucket_policy", "change": change});
    json!({"format_version": "1.2", "resource_changes": [resource]})
}

const UNREVIEWABLE: &str = "1 policy cannot be reviewed, because it is unknown until apply";

#[test]
fn every_surface_says_that_an_unknown_policy_cannot_be_reviewed() {
    for (name, text, _) in Waiting::of_document(&plan_with_unknown_policy()).surfaces() {
        let text = Vec::from_iter(text.split_whitespace()).join(" ");
        let text = text.replace("NOT CHECKED", "Not checked");
        let (first_lines, _) = text.split_once("Not checked").unwrap();
        assert!(first_lines.contains(UNREVIEWABLE) && (text.contains("--target") || name == "Slack"), "{name}: {text}");
        assert!(!text.contains("everything, "), "{name}: {text}");
    }
}

#[test]
fn project_and_guard_begin_with_what_cannot_be_reviewed() {
    let plan = plan_with_unknown_policy();
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, plan.to_string()).unwrap();
    let path = file.path().to_str().unwrap();
    let policy = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/policy.json");

    for arguments in [["project", path].as_slice(), &["guard", path, "--policy", policy]] {
        let text = Waiting::of_document(&plan).gate.run(arguments).out;
        assert!(text.lines().take(3).any(|line| line.contains(UNREVIEWABLE) && line.contains("--target")), "{text}");
    }
}

#[test]
fn lists_of_runs_say_what_cannot_be_reviewed() {
    let waiting = Waiting::of_document(&plan_with_unknown_policy());
    let runs = [("a", &waiting), ("b", &waiting)];

    assert!(slack_messages(&runs).iter().all(|message| message.contains(UNREVIEWABLE)));
    assert_eq!(comment(&runs).split_once("<details").unwrap().0.matches(UNREVIEWABLE).count(), 1);
}

#[test]
fn one_difference_in_fifty_real_plans_is_on_each_first_screen() {
    let fifty =
        Vec::from_iter((0..).zip(plangate_test_inputs::files::fifty_workspaces()).map(|(number, (name, plan))| {
            let mut waiting = Waiting::of_document(&serde_json::from_str(plan).unwrap());
            waiting.view.run.id = RunId::new(now(), [number; 10]);
            waiting.view.workspace_name = Some(name.to_owned());
            waiting.view.queue = None;
            (name, waiting)
        }));
    let runs = Vec::from_iter(fifty.iter().map(|(name, waiting)| (*name, waiting)));
    let answers = BTreeMap::from_iter(fifty.iter().flat_map(|(_, Waiting { view, projection, .. })| {
        let exact: Value = serde_json::from_slice(projection.bytes()).unwrap();
        let plan = json!({"digest": projection.digest(), "bytes": projection.bytes().len(), "projection": exact});
        [
            (format!("/v1/runs/{}", view.run.id), json!({"run": view})),
            (format!("/v1/runs/{}/projection", view.run.id), plan),
        ]
    }));
    let gate = Gate::answering(move |request, _| ok(&answers.get(request.path())));

    let arguments =
        Vec::from_iter(["approve"].into_iter().chain(fifty.iter().map(|(_, one)| one.view.run.id.as_str())));
    let mut terminal = Terminal::start_with(&gate, &arguments, &[("PLANGATE_PAGER", "cat")]);
    terminal.wait_for("[y/N]");
    terminal.enter("n");
    let terminal = terminal.end().0;
    let [slack, _] = slack_messages(&runs);
    let comment = comment(&runs);

    let first_screens = [
        terminal.lines().rev().take(12).collect::<String>(),
        slack.chars().take(1200).collect(),
        comment.split_once("</summary>").unwrap().0.to_owned(),
    ];
    for screen in first_screens {
        assert!(
            ["Same change in 49 workspaces", "team-37", "600"].iter().all(|text| screen.contains(text)),
            "{screen}"
        );
    }
    assert!(slack.contains("Approve 50 runs") && comment.matches("/plangate approve").count() == 50);
    assert!([&terminal, &slack, &comment].iter().all(|text| text.matches("retention_in_days =").count() == 1));
}

#[test]
fn a_comment_compares_only_with_runs_that_its_repository_has_shown() {
    for is_shown in [true, false] {
        let mut waiting = Waiting::of(&[open_ssh()]);
        let comparison = json!([{
            "workspace": waiting.view.run.workspace, "name": "staging", "runs": [run_id(), run_id()],
            "from_same_repository": is_shown, "differences": [], "differences_total": 0,
        }]);
        waiting.view.upstream = serde_json::from_value(comparison).unwrap();

        for text in [waiting.pull_request(), plangate_comment::of_run(&waiting.view, None)] {
            assert_eq!(
                text.contains("Same as applied in staging. This run combines 2 runs of staging"),
                is_shown,
                "{text}"
            );
        }
    }
}

#[test]
fn the_same_plan_comes_with_what_could_not_be_compared() {
    let mut waiting = Waiting::of_document(&plan_with_unknown_policy());
    let renewal = json!({"of": run_id(), "by": "bob", "until": now(), "difference": {"total": 0, "named": []}});
    waiting.view.run.provenance = serde_json::from_value(json!({"renewal": renewal})).unwrap();

    let expected = "the same plan as before, but unknown or redacted values could not be compared: aws_s3_bucket_policy.logs (policy)";
    assert!(waiting.slack().contains(expected) && waiting.pull_request().replace(['`', '\\'], "").contains(expected));
}

#[test]
fn a_signer_reads_the_severity_of_the_plan_even_if_a_lower_one_is_stored() {
    let rule = |range| json!({"ip_protocol": "tcp", "from_port": 22, "to_port": 22, "cidr_ipv4": range});
    let change = json!({"actions": ["update"], "before": rule("10.0.0.0/8"), "after": rule("0.0.0.0/0")});
    let kind = "aws_vpc_security_group_ingress_rule";

    for is_signed in [false, true] {
        let Waiting { mut view, projection, .. } =
            Waiting::of(&[json!({"address": format!("{kind}.ssh"), "type": kind, "change": change})]);
        let mut forged = json!(view.judgement);
        forged["effects"][0]["severity"] = json!("low");
        view.judgement = serde_json::from_value(forged).unwrap();
        let list = json!({"version": 1, "digest": view.run.bundle.digest, "required": 1, "approvers": []});
        view.run.plan.as_mut().unwrap().approvers = is_signed.then(|| serde_json::from_value(list).unwrap());

        let screen = Waiting::serving(view, projection).terminal("approve", &[]);
        assert_eq!(screen.contains("CRITICAL"), is_signed, "{screen}");
    }
}
