use plangate_api::{Checklist, RunView, Step, StepCode};
use plangate_base::types::Kind;
use plangate_plan::document::PlanDocument;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlan;
use plangate_redacted_plan::RedactedPlanView;
use plangate_secrets::RedactionPolicy;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use pulldown_cmark::{Event, Options, Parser, Tag};

use super::*;

const COMMIT: &str = "0123456789abcdef0123456789abcdef01234567";

/// Texts that change a comment if something reads them.
const HOSTILE: [&str; 40] = [
    "`",
    "``",
    "```",
    "````",
    "\n",
    "\r\n",
    "\n\n",
    "\t",
    " ",
    "    ",
    "\\",
    "@alice",
    "@org/team",
    "#123",
    "GH-12",
    "!45",
    "acme/shop#1",
    "https://example.com/a?b=c",
    "www.example.com",
    "a@example.com",
    "[text](https://example.com)",
    "![image](x)",
    "<details>",
    "</details>",
    "</summary>",
    "<!--",
    "-->",
    "<b>",
    "&lt;",
    "**",
    "_a_",
    "~~",
    "| a |",
    "# a",
    "- a",
    ">>>",
    "/close",
    "$1$",
    ":smile:",
    "\u{202e}\u{200b}\u{1b}[31m",
];

/// A text of words and of what changes a comment.
fn hostile() -> impl Strategy<Value = String> {
    let part = prop_oneof![prop::sample::select(&HOSTILE[..]).prop_map(str::to_owned), "[a-z ]{1,8}", "\\PC{1,3}"];
    prop::collection::vec(part, 1..12).prop_map(|parts| parts.concat())
}

/// A run of the published examples, with a text in each place that a person controls.
fn run(kind: Kind, status: Status, text: &str) -> RunView {
    let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
    let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
    let mut run = if status == Status::Failed {
        examples.into_iter().find(|run| run.apply.is_some() && run.failure.is_some()).unwrap()
    } else {
        examples.into_iter().find(|run| run.projection.is_some() && run.failure.is_none()).unwrap()
    };
    (run.kind, run.status) = (kind, status);
    if let Some(failure) = &mut run.failure {
        failure.detail = text.to_owned();
    }
    if let Some(pinned) = &mut run.pinned {
        pinned.spec.name = text.to_owned();
    }
    RunView { page: Some(format!("https://pages.example.com/{}?key=a_b-c", run.id)), ..RunView::from(run) }
}

/// A change with `count` resources that have the text in their names and values.
fn change(count: usize, text: &str) -> RedactedPlan {
    let resource = |number: usize| {
        serde_json::json!({
            "address": format!("aws_x.a[\"{text}{number}\"]"), "mode": "managed", "type": "aws_x", "name": "a", "provider_name": "p",
            "change": {"actions": ["update"], "before": {text: text, "n": number}, "after": {text: format!("{text}\n{text}"), "n": 0}}
        })
    };
    let resources: Vec<_> = (0..count).map(resource).collect();
    let document = serde_json::json!({"format_version": "1.2", "resource_changes": resources}).to_string();
    RedactedPlan::from_plan(&PlanDocument::parse_untrusted(document.as_bytes()).unwrap(), &RedactionPolicy::default())
}

fn section<'a>(name: &'a str, content: SectionContent<'a>) -> Section<'a> {
    Section::new(name, content, checklist_of(content, None).state)
}

fn checklist_of(content: SectionContent<'_>, approvers: Option<&plangate_api::ApproversAnswer>) -> Checklist {
    let step = match content {
        SectionContent::Run { view, .. } if view.run.status == Status::AwaitingApproval => {
            Step::approval(&view.run, approvers)
        }
        SectionContent::Run { view, .. } => return view.to_checklist(),
        SectionContent::Failed(_) => Step::fix_pipeline(),
        SectionContent::NoRun => Step::wait_for_plan(),
    };
    Checklist::from_steps(vec![step], ChangeState::Waiting)
}

fn comment(workspaces: &[Section<'_>]) -> String {
    comment_for(workspaces, false).0
}

fn comment_for(workspaces: &[Section<'_>], some_lack_credentials: bool) -> (String, Vec<RunId>) {
    let checklists = Vec::from_iter(workspaces.iter().map(|one| checklist_of(one.content, one.approvers)));
    with_whole_plans(&PullRequestComment {
        commit: &COMMIT.parse().unwrap(),
        checklist: &Checklist::combine(workspaces.iter().map(|one| one.name).zip(&checklists)),
        workspaces,
        answers: &[],
        shows_last_answer: false,
        takes_commands: true,
        notice: None,
        warnings: &[],
        procedures: &[],
        other_readers: &[],
        console: None,
        help: None,
        some_lack_credentials,
        has_review_links: true,
    })
}

#[test]
fn full_plan_is_no_sign_in_page_if_there_is_a_page_link_or_a_review_button() {
    let with_page = RunView {
        console: Some("https://console.example/run".into()),
        ..run(Kind::Applicable, Status::AwaitingApproval, "a")
    };
    let without_page = RunView { page: None, ..with_page.clone() };
    let waiting = |view| Section {
        card: Some("https://slack.example/card"),
        ..section("a", SectionContent::Run { view, change: None })
    };
    let footer = |workspaces: &[Section<'_>]| comment(workspaces).rsplit("<sub>").next().unwrap().to_owned();

    assert!(footer(&[waiting(&with_page)]).starts_with("[Full plan](https://pages.example.com/"));
    for workspaces in [vec![waiting(&without_page)], vec![waiting(&with_page), waiting(&with_page)]] {
        assert!(footer(&workspaces).starts_with("Full plan: *Review* [in Slack](https://slack.example/card)"));
    }
    let without_card = || Section { card: None, ..waiting(&with_page) };
    let several = [without_card(), without_card()];
    assert!(footer(&several).starts_with("Full plan: the links under Commands"));
    assert_eq!(comment(&several).matches("(https://pages.example.com/").count(), 2);
    assert!(
        footer(&[Section { card: None, ..waiting(&without_page) }]).starts_with("[Full plan](https://console.example/")
    );
}

/// Checks that a comment contains only the markup of plangate, and that its folds and blocks are whole.
fn check(text: &str) -> Result<(), TestCaseError> {
    prop_assert!(length(text) <= LIMIT, "{} characters", length(text));
    let body = text.strip_prefix(MARKER).unwrap();
    let is_visible = !body.contains(|c: char| c.is_control() && !"\n\t".contains(c) || "\u{202e}\u{200b}".contains(c));
    prop_assert!(is_visible, "{text:?}");
    // GitLab executes such lines, also in some code blocks.
    prop_assert!(!text.lines().any(|line| line.starts_with('/') || line.starts_with(">>>")), "{text}");
    let mut folds = 0_i32;
    let mut is_code = false;
    for event in Parser::new_ext(body, Options::all()) {
        match event {
            Event::Start(Tag::CodeBlock(_)) => is_code = true,
            Event::End(pulldown_cmark::TagEnd::CodeBlock) => is_code = false,
            Event::Html(html) => {
                let html = html.trim();
                folds += i32::from(html.starts_with("<details")) - i32::from(html == "</details>");
                let title = html.strip_prefix("<details open>").or_else(|| html.strip_prefix("<details>"));
                let name =
                    title.and_then(|title| title.strip_prefix("<summary><code>")?.strip_suffix("</code></summary>"));
                prop_assert!(
                    html == "</details>"
                        || title.is_some_and(|title| title
                            .trim_start_matches("<summary>")
                            .chars()
                            .all(|c| c.is_ascii_alphanumeric() || " ,:</>".contains(c))
                            && title.matches('<').count() == 2)
                        || name.is_some_and(|name| !name.contains(['<', '>'])),
                    "{html}"
                );
            }
            Event::Start(Tag::Link { dest_url, .. }) => {
                prop_assert!(dest_url.starts_with("https://pages.example.com/run-"), "{dest_url}");
            }
            Event::Text(text) if !is_code => {
                prop_assert!(
                    !text.contains(['@', '#', '<', '`', '\\', '$', '&', '~', '[', '|']) && !text.contains("://"),
                    "{text}"
                );
                prop_assert!(!text.contains("www.") && !text.contains(":smile:") && !text.contains("GH-12"), "{text}");
            }
            Event::Start(
                Tag::Paragraph
                | Tag::Heading { .. }
                | Tag::List(None)
                | Tag::Item
                | Tag::Strong
                | Tag::HtmlBlock
                | Tag::Table(_)
                | Tag::TableHead
                | Tag::TableRow
                | Tag::TableCell,
            )
            | Event::End(_)
            | Event::Text(_)
            | Event::Code(_)
            | Event::SoftBreak
            | Event::HardBreak => {}
            Event::InlineHtml(html) => prop_assert!(["<sub>", "</sub>"].contains(&&*html), "{html}"),
            other => prop_assert!(false, "{other:?} in {text}"),
        }
    }
    prop_assert_eq!(folds, 0);
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 50, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn text_of_others_stays_text(
        [name, folder, missing, change_text, answer, notice] in prop::array::uniform6(hostile()),
        status in prop::sample::select(Status::ALL),
        kind in prop::sample::select(&[Kind::PlanOnly, Kind::Applicable][..]),
        code in prop::sample::select(StepCode::ALL),
        count in 1_usize..40,
        (can_apply, can_decide, takes_commands) in any::<(bool, bool, bool)>(),
    ) {
        let (view, change) = (run(kind, status, &name), change(count, &change_text));
        let change = RedactedPlanView::parse(change.bytes()).unwrap();
        let notes = [missing];
        let mut steps = vec![Step::new(code, &notes[0]).with_detail(&notice)];
        if can_apply {
            steps.extend([Step::done(StepCode::Review, &answer), Step::new(StepCode::MergeThenApply, &folder)]);
        }
        let checklist = Checklist::from_steps(steps, ChangeState::Waiting);
        let contents = [
            SectionContent::Run { view: &view, change: Some(&change) },
            SectionContent::Run { view: &view, change: None },
            SectionContent::Failed(&change_text),
            SectionContent::NoRun,
        ];
        let workspaces = contents.map(|content| Section {
            folder: &folder, can_decide, notes: &notes, remark: can_apply.then(|| answer.clone()), ..section(&name, content)
        });
        let at = "2026-11-30T05:00:00Z".parse().unwrap();
        let answer = CommandAnswer { by: answer.clone(), command: answer.clone(), at, done: can_apply, text: answer.clone() };
        let commit = COMMIT.parse().unwrap();
        for workspaces in [&workspaces[..], &workspaces[..1], &[]] {
            check(&of_pull_request(&PullRequestComment {
                console: None,
                help: None,
                some_lack_credentials: can_decide,
                has_review_links: can_apply,
                commit: &commit,
                workspaces,
                checklist: &checklist,
                answers: std::slice::from_ref(&answer),
                takes_commands,
                notice: Some(&notice),
                warnings: std::slice::from_ref(&notice),
                procedures: &[],
                other_readers: &[],
                shows_last_answer: takes_commands,
            }))?;
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 5, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
    })]

    #[test]
    fn details_share_the_room(counts in prop::collection::vec(prop_oneof![1_usize..4, 50_usize..100], 1..30)) {
        let view = run(Kind::PlanOnly, Status::Planned, "shop");
        let changes: Vec<_> = counts.iter().enumerate().map(|(at, count)| change(*count, &format!("v{at}"))).collect();
        let changes: Vec<_> = changes.iter().map(|change| RedactedPlanView::parse(change.bytes()).unwrap()).collect();
        let contents = changes.iter().map(|change| SectionContent::Run { view: &view, change: Some(change) });
        let workspaces: Vec<_> = contents.map(|content| section("shop", content)).collect();
        let text = comment(&workspaces);
        check(&text)?;
        // Thirty workspaces have room for a summary each, and a short change is always whole.
        let comparison = usize::from(text.contains("Compared"));
        prop_assert_eq!(text.matches("<details").count(), counts.len() + comparison + 1);
        let short = counts.iter().filter(|count| **count < 4).count();
        prop_assert!(text.matches("```diff").count() >= short);
    }
}

#[test]
fn each_workspace_has_its_state_and_the_most_urgent_has_the_next_step() {
    let planned = run(Kind::PlanOnly, Status::Planned, "");
    let error = "`apply` failed; exit code 1: error in main.tf line 6, aws_s3_bucket.logs";
    let failed = run(Kind::Applicable, Status::Failed, error);
    let text = comment(&[
        Section { folder: "envs/live", ..section("production", SectionContent::Run { view: &planned, change: None }) },
        section("staging", SectionContent::Run { view: &failed, change: None }),
        section("test", SectionContent::Failed("no lock file\nrun `tofu init`")),
        section("tools", SectionContent::NoRun),
    ]);
    check(&text).unwrap();
    insta::assert_snapshot!(text);
}

/// The run of an open pull request, which `bob` may have approved.
fn unmerged(status: Status, is_approved: bool) -> RunView {
    let mut view = run(Kind::Applicable, status, "shop");
    let run = &mut view.run;
    let id = serde_json::json!({ "repository": "github.com/acme/shop", "number": 1 });
    let on_merge = serde_json::json!({ "pull_request": id, "commit": COMMIT, "uploaded_by": "pipeline" });
    run.on_merge = serde_json::from_value(on_merge).unwrap();
    (run.decision, run.review, run.apply, run.proposer.on_behalf_of) = (None, None, None, None);
    run.required_approvals.clear();
    run.agreements.truncate(usize::from(is_approved));
    view
}

#[test]
fn before_the_merge_the_comment_shows_the_whole_plan_and_says_where_to_approve_it() {
    let change = change(1, "value");
    let change = RedactedPlanView::parse(change.bytes()).unwrap();
    let mut expired = unmerged(Status::Planned, false);
    expired.run.on_merge.as_mut().unwrap().outdated = Some(plangate_records::run::on_merge::Outdated::Expired);
    let stages = [unmerged(Status::AwaitingApproval, false), unmerged(Status::AwaitingApproval, true), expired];
    let approvers = serde_json::json!({ "approvers": [{ "person": "bob", "places": ["slack", "cli"] }] });
    let approvers = serde_json::from_value(approvers).unwrap();

    for view in &stages {
        let content = SectionContent::Run { view, change: Some(&change) };
        let section = Section { can_decide: true, approvers: Some(&approvers), ..section("shop", content) };
        let (text, whole) = comment_for(&[section], false);
        check(&text).unwrap();
        assert_eq!(whole, std::slice::from_ref(&view.run.id));
        assert!(!text.contains("bypasses") && !text.contains('❌') && !text.contains("Proposed by"), "{text}");
        let is_open = view.run.collects_approvals();
        assert_eq!(text.contains("/plangate approve shop"), is_open, "{text}");
        assert_eq!(text.contains("/plangate reject shop"), is_open, "{text}");
    }
}

#[test]
fn two_hundred_workspaces_fit_and_none_is_missing() {
    let view = run(Kind::PlanOnly, Status::Planned, "shop");
    let change = change(100, "value");
    let change = RedactedPlanView::parse(change.bytes()).unwrap();
    let names: Vec<String> = (0..200).map(|number| format!("workspace-{number:03}")).collect();
    let waiting = run(Kind::Applicable, Status::AwaitingApproval, "shop");
    let content =
        |index| SectionContent::Run { view: if index == 3 { &waiting } else { &view }, change: Some(&change) };
    let workspaces: Vec<_> = names.iter().enumerate().map(|(index, name)| section(name, content(index))).collect();
    let text = comment(&workspaces);
    check(&text).unwrap();
    assert!(names.iter().all(|name| text.contains(&format!("- `{name}` ("))), "{text}");
    assert!(text.contains("| `workspace-000` and 198 more |") && text.contains("| `workspace-003` |"), "{text}");
    assert_eq!(text.matches("```diff").count(), 1);
}

#[test]
fn a_decision_is_offered_only_with_the_whole_change() {
    let view = run(Kind::Applicable, Status::AwaitingApproval, "shop");
    for (count, is_offered) in [(3, true), (2500, false)] {
        let change = change(count, "value");
        let change = RedactedPlanView::parse(change.bytes()).unwrap();
        let content = SectionContent::Run { view: &view, change: Some(&change) };
        let text = comment(&[Section { can_decide: true, ..section("shop", content) }]);
        check(&text).unwrap();
        for command in ["/plangate approve shop sha256:", "plangate approve run-"] {
            assert_eq!(text.contains(command), is_offered, "{count}");
        }
        assert_eq!(text.contains("**This is a summary, because the change is too long.**"), !is_offered);
    }
}

#[test]
fn a_command_of_the_cli_is_offered_only_if_an_approver_has_it() {
    let view = run(Kind::Applicable, Status::AwaitingApproval, "shop");
    let change = change(3, "value");
    let change = RedactedPlanView::parse(change.bytes()).unwrap();
    let content = SectionContent::Run { view: &view, change: Some(&change) };
    for place in ["slack", "cli"] {
        let approvers = serde_json::json!({ "approvers": [{ "person": "bob", "places": [place] }] });
        let approvers = serde_json::from_value(approvers).unwrap();
        let text = comment(&[Section { approvers: Some(&approvers), ..section("shop", content) }]);
        check(&text).unwrap();
        let offered = ["in Slack", "plangate approve", "plangate reject"].map(|words| text.contains(words));
        assert_eq!(offered, [place == "slack", place == "cli", place == "cli"], "{text}");
    }
}

#[test]
fn a_reader_without_credentials_gets_the_error_and_learns_who_can_read_the_log() {
    let mut view = run(
        Kind::PlanOnly,
        Status::Failed,
        "`plan` failed; exit code 1: error in main.tf line 6 (Unsupported argument)",
    );
    view.run.failure.as_mut().unwrap().reason = plangate_records::failure::FailureReason::PlanErrored;
    for lacks in [true, false] {
        let text = comment_for(&[section("shop", SectionContent::Run { view: &view, change: None })], lacks).0;
        assert!(text.contains("Unsupported argument · `main.tf:6`") && !text.contains("propose"), "{text}");
        assert_eq!(text.contains("AWS credentials"), lacks, "{text}");
    }
}

#[test]
fn a_signed_approval_is_offered_on_the_command_line_alone() {
    let mut view = run(Kind::Applicable, Status::AwaitingApproval, "shop");
    let list = serde_json::json!({"version": 1, "digest": view.run.bundle.digest, "required": 1, "approvers": []});
    view.run.plan.as_mut().unwrap().approvers = Some(serde_json::from_value(list).unwrap());
    let change = change(3, "value");
    let change = RedactedPlanView::parse(change.bytes()).unwrap();
    let content = SectionContent::Run { view: &view, change: Some(&change) };
    let text = comment(&[Section { can_decide: true, ..section("shop", content) }]);
    check(&text).unwrap();
    assert!(text.contains("plangate approve run-") && text.contains("/plangate reject shop REASON"), "{text}");
    assert!(!text.contains("/plangate approve"), "{text}");
}

#[test]
fn of_a_thousand_workspaces_the_most_urgent_are_named() {
    let names: Vec<String> = (0..1000).map(|number| format!("{number:03}-{}", "long-name-".repeat(10))).collect();
    let content = |index| if index == 990 { SectionContent::Failed("no lock file") } else { SectionContent::NoRun };
    let workspaces: Vec<_> = names.iter().enumerate().map(|(index, name)| section(name, content(index))).collect();
    let text = comment(&workspaces);
    check(&text).unwrap();
    assert!(text.contains("|---|\n| `990-") && text.contains("` and 998 more |"), "{text}");
}

#[test]
fn the_pipeline_finds_the_comment_and_those_of_earlier_releases() {
    let text = comment(&[]);
    let marker = text.lines().next().unwrap();
    let earlier = crate::of_run(&run(Kind::PlanOnly, Status::Planned, "shop"), None);
    assert!(earlier.starts_with(marker) && text.starts_with(marker));
}
