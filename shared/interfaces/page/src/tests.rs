//! The page as text. tests/page opens it in a browser.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use plangate_overview::{Content, Effect, Group, Invocation, Line, Mark, Member, Overview, Row, RunSummary};
use plangate_plan::document::PlanDocument;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;

use super::*;

/// A text that ends each element and attribute that it could be in.
const HOSTILE: &str = r#"--></title></style></script></pre><img src=x onerror="alert(1)">' &lt;"#;

const NOTHING: &str = r#"{"format_version":"1.2","resource_changes":[]}"#;

fn overview(document: &str) -> Overview {
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    Overview::of(&RedactedPlanView::parse(projection.bytes()).unwrap())
}

fn page(overview: &Overview) -> String {
    Page { heading: "shop", run: None, overview, projection: Digest::of(b"") }.html()
}

/// The part with the change.
fn change(html: &str) -> &str {
    let (_, rest) = html.split_once("<main").unwrap();
    rest.split_once("</main>").unwrap().0
}

fn run() -> Run {
    let examples = include_str!("../../../../docs/schemas/examples/run.v1.json");
    let mut runs: Vec<Run> = serde_json::from_str(examples).unwrap();
    let mut run = runs.remove(0);
    (run.status, run.decision, run.ended_at) = (Status::AwaitingApproval, None, None);
    run
}

#[test]
fn a_change_is_a_list_of_paths_and_values() {
    let html = page(&overview(
        r#"{"format_version":"1.2","resource_changes":[
        {"address":"aws_x.web","type":"aws_x","change":{"actions":["update"],"before":{"id":"i-1","ami":"a","n":1},"after":{"id":"i-1","ami":"b","n":1}}},
        {"address":"aws_x.new","type":"aws_x","change":{"actions":["create"],"before":null,"after":{"n":1}}}],
        "output_changes":{"url":{"actions":["update"],"before":"x","after":"y"}}}"#,
    ));
    let expected = r#">
<section id=update class="update">
<h2>Updates (1)</h2>
<details open><summary><b>aws_x.web</b></summary><p>id "i-1" · 2 unchanged or unset<dl><dt>ami<dd><del>"a"</del> → <ins>"b"</ins></dl></details>
</section>
<section id=create class="create">
<h2>New resources (1)</h2>
<details open><summary><b>aws_x.new</b></summary><dl><dt>n<dd>1</dl></details>
</section>
<section id=outputs class="outputs">
<h2>1 output</h2>
<dl><div><dt>url<dd><del>"x"</del> → <ins>"y"</ins></div>
</dl>
</section>
"#;
    assert_eq!(change(&html).replace('\n', "").replace("&#34;", "\""), expected.replace('\n', ""));
    assert!(html.contains("<title>shop: 1 to add, 1 to change, 1 output to change</title>"), "{html}");
}

/// A change with a hostile text in each place, and each way in which a value is written.
fn hostile() -> Overview {
    let text = || HOSTILE.to_owned();
    let line = |mark, content| Line { mark, path: text(), content, remark: None };
    let rows = (0..60).map(|n| Row::Text([Mark::None, Mark::Add, Mark::Remove][n % 3], text())).collect();
    let lines = vec![
        line(Mark::Add, Content::Value(text())),
        line(Mark::Remove, Content::Value(HOSTILE.repeat(20))),
        line(Mark::Change, Content::Change(text(), text())),
        line(Mark::Change, Content::Rows(rows)),
    ];
    let member = Member { address: text(), origin: Some(text()), identity: lines.clone(), lines: lines.clone() };
    let group = |effect, members| Group {
        effect,
        mark: "~",
        kind: text(),
        phrase: text(),
        reason: Some(text()),
        causes: vec![text()],
        folded: plangate_overview::Folded { unset: vec![text()], unknown: vec![text()] },
        members: vec![member.clone(); members],
        lines: lines.clone(),
        unchanged: 1,
    };
    Overview {
        vanished: 0,
        summary: text(),
        notes: vec![text()],
        invocations: vec![Invocation { title: text(), lines: lines.clone() }],
        groups: Effect::ALL.into_iter().flat_map(|effect| [group(effect, 1), group(effect, 12)]).collect(),
        outputs: lines.clone(),
        drift: vec![group(Effect::Update, 1)],
        deferred: vec![text()],
        redactions: vec![text()],
        unknown: Default::default(),
        prediction_limits: Vec::new(),
        variables: lines.clone(),
        unreadable: vec![plangate_overview::Unreadable { address: Some(text()), path: text(), is_access: true }],
        refreshes: vec![plangate_overview::InstanceRefresh { address: text(), causes: vec![text()], is_certain: true }],
        counts: Default::default(),
        moved_blocks: Vec::new(),
        unlocks: false,
        unchecked: Default::default(),
        imports: 0,
        moves: 0,
    }
}

#[test]
fn text_of_a_plan_or_a_run_never_becomes_markup() {
    let overview = hostile();
    let mut run = run();
    run.purpose.as_mut().unwrap().message = Some(HOSTILE.parse().unwrap());
    run.purpose.as_mut().unwrap().branch = Some(HOSTILE.parse().unwrap());
    let text = || HOSTILE.to_owned();
    let mut summary = RunSummary::new(&run, None, Default::default());
    let mut finding =
        plangate_overview::Finding::new(plangate_overview::Severity::Critical, format!("{HOSTILE} `{HOSTILE}`"));
    (finding.resources, finding.details, finding.reasons) = (vec![text() + "."], vec![text()], vec![text()]);
    summary.facts.push(finding.to_fact());
    summary.findings.push(finding);
    let part = RunPart { summary: &summary, console: Some("javascript:alert(1)"), at: run.updated_at };
    let html = Page { heading: HOSTILE, run: Some(part), overview: &overview, projection: Digest::of(b"") }.html();
    let plain = html.replace(STYLE, "").replace(SCRIPT, "");
    // The only link is the pull request, whose type allows nothing but a web address.
    let request = "github.com/acme/infrastructure/pull/42";
    let plain = plain.replace(&format!("<a href=\"https://{request}\">{request}</a>"), "");
    let known = [
        "!doctype", "b", "button", "code", "dd", "del", "details", "div", "dl", "dt", "em", "fieldset", "footer",
        "form", "h1", "h2", "header", "html", "i", "input", "ins", "label", "legend", "li", "main", "meta", "output",
        "p", "pre", "script", "section", "small", "span", "style", "summary", "time", "title", "ul",
    ];
    for tag in plain.split('<').skip(1) {
        let name = tag.trim_start_matches('/').split([' ', '>', '\n']).next().unwrap();
        assert!(known.contains(&name), "<{tag}");
        let attributes = tag.split('>').next().unwrap();
        assert!(!attributes.contains("onerror"), "<{attributes}");
    }
    assert_eq!((plain.matches("<script>").count(), plain.matches("</script>").count()), (1, 1));
    assert!(plain.matches("&#60;img src=x").count() > 200, "the text is still there");
}

#[test]
fn the_policy_permits_exactly_the_style_and_the_script_of_the_page() {
    let html = page(&overview(NOTHING));
    let policy = content_security_policy();
    assert!(html.contains(&policy.replace('\'', "&#39;")), "{policy}");
    for (name, part) in [("style", STYLE), ("script", SCRIPT)] {
        let (_, rest) = html.split_once(&format!("<{name}>")).unwrap();
        assert_eq!(rest.split_once(&format!("</{name}>")).unwrap().0, part);
        let hash = STANDARD.encode(Digest::of(part.as_bytes()).raw());
        assert!(policy.contains(&format!("{name}-src 'sha256-{hash}';")), "{policy}");
    }
    assert!(policy.starts_with("default-src 'none';") && !policy.contains("unsafe"), "{policy}");
}

#[test]
fn a_run_begins_with_the_facts_of_its_decision() {
    let (overview, run) = (overview(NOTHING), run());
    let of = |run: &Run| {
        let part =
            RunPart { summary: &RunSummary::new(run, None, Default::default()), console: None, at: run.updated_at };
        Page { heading: "payments", run: Some(part), overview: &overview, projection: Digest::of(b"") }.html()
    };
    let html = of(&run);
    let expected = "<h1>payments</h1><span class=\"waits\">awaiting approval</span><p class=tally>No changes.<";
    assert!(html.contains(expected), "{html}");
    assert!(html.contains("<dt>why<dd>Open port 443 for the shop<"), "{html}");
    assert!(html.contains(&format!("<pre>plangate approve {} --projection {}\n", run.id, Digest::of(b""))), "{html}");
    assert!(html.contains("<time datetime=\"2026-11-30T10:01:12Z\">2026-11-30 10:01:12 UTC</time>"), "{html}");
    // Nobody can decide any more.
    let ended = of(&Run { status: Status::Expired, ended_at: Some(run.updated_at), ..run });
    assert!(ended.contains("<span class=\"ended\">expired") && !ended.contains("plangate approve"), "{ended}");
}

#[test]
fn a_long_page_begins_folded_but_hides_no_address() {
    let resource = |n: usize| {
        let (before, after): (Vec<String>, Vec<String>) =
            (0..6).map(|k| (format!(r#""k{k}":"{n}-{k}""#), format!(r#""k{k}":"{k}-{n}""#))).unzip();
        let (before, after) = (before.join(","), after.join(","));
        format!(
            r#"{{"address":"aws_x.r{n}","type":"aws_x","change":{{"actions":["update"],"before":{{{before}}},"after":{{{after}}}}}}}"#
        )
    };
    let plan = |count: usize| {
        let rows: Vec<String> = (10..10 + count).map(resource).collect();
        page(&overview(&format!(r#"{{"format_version":"1.2","resource_changes":[{}]}}"#, rows.join(","))))
    };
    assert!(!plan(3).contains("<details><summary>"));
    let long = plan(100);
    assert_eq!(long.matches("<details><summary>").count(), 100);
    assert!(long.contains("<b>aws_x.r107</b> <small>k0, k1, k2, k3 and 2 more</small></summary>"), "{long}");
}
