//! Traces configurations, and compares two plans of each as the check before an apply does.

#![allow(clippy::disallowed_methods, reason = "these plans have no secrets")]

use plangate_plan::address::type_of_address;
use plangate_plan::comparison::{has_changes_of, unmatched_changes};
use plangate_plan::document::INPUTS_SECTION;
use plangate_secrets::ModuleFiles;
use serde_json::{Value as Json, json};

use super::*;
use crate::configuration::config::tests::module as config;

const TASK: &str = "x_task.a";
const BLOCKS: &str = r#"
    resource "x_queue" "new" {}
    resource "x_parameter" "held" {}
    data "x_image" "web" {}
    data "x_image" "other" {}
    data "x_image" "each" { for_each = toset(["web", "api"]) }
    data "x_image" "counted" { count = 2 }
    data "aws_caller_identity" "me" {}
    data "aws_ecr_authorization_token" "login" {}
"#;

/// What the plans of a configuration read. One `(address, attribute)` differs between them.
struct Case {
    modules: Vec<ModuleFiles>,
    rows: Vec<Json>,
    stored: Vec<String>,
}

fn module(prefix: &str, text: &str) -> ModuleFiles {
    ModuleFiles { prefix: prefix.to_owned(), directory: String::new(), config: config(&[("main.tf", text)]) }
}

fn row(address: &str, action: &str, after: Json, unknown: Json) -> Json {
    let change = json!({ "actions": [action], "after": after, "after_unknown": unknown });
    json!({ "address": address, "type": type_of_address(address), "change": change })
}

impl Case {
    /// The root module has `text` besides [`BLOCKS`], and the plan creates `address` with an unknown `input`.
    fn new(address: &str, text: &str) -> Self {
        let stored = [
            "x_parameter.held",
            "data.x_image.web",
            "data.x_image.other",
            r#"data.x_image.each["web"]"#,
            r#"data.x_image.each["api"]"#,
            "data.x_image.counted[0]",
            "data.x_image.counted[1]",
            "data.aws_caller_identity.me",
            "data.aws_ecr_authorization_token.login",
        ];
        Self {
            modules: vec![module("", &format!("{BLOCKS}{text}\n"))],
            rows: vec![row(address, "create", json!({}), json!({ "id": true, "input": true }))],
            stored: stored.map(str::to_owned).into(),
        }
    }

    fn of_input(input: &str, further: &str) -> Self {
        Self::new(TASK, &format!("resource \"x_task\" \"a\" {{\n input = {input}\n}}\n{further}"))
    }

    fn with_module(mut self, prefix: &str, text: &str) -> Self {
        self.modules.push(module(prefix, text));
        self
    }

    /// A plan in which each of `changed`, such as `data.x_image.web uri`, has `version`. With `known`, the task's input is that.
    fn plan(&self, changed: &[&str], version: u8, known: Option<&str>) -> String {
        let object = |address: &String| {
            let mut values = json!({ "uri": "1", "seen": "1", "arn": "1", "tags": { "a": "1", "b": "1" } });
            for path in changed.iter().filter_map(|one| one.strip_prefix(&format!("{address} "))) {
                *path.split('.').fold(&mut values, |value, key| &mut value[key]) = json!(format!("v{version}"));
            }
            json!({ "address": address, "type": type_of_address(address), "values": values })
        };
        let mut plan = json!({ "format_version": "1.2", "resource_changes": self.rows });
        plan["prior_state"]["values"]["root_module"]["resources"] = self.stored.iter().map(object).collect();
        if let Some(known) = known {
            plan["resource_changes"][0] = row(TASK, "create", json!({ "input": known }), json!({ "id": true }));
        }
        self.with_graph(plan)
    }

    fn with_graph(&self, mut plan: Json) -> String {
        let graph = FlowGraph::from_files(&self.modules).to_inputs(&document(&plan.to_string()));
        plan[INPUTS_SECTION] = json!(graph);
        plan.to_string()
    }

    fn depends_on(&self, changed: &str) -> bool {
        !causes(&self.plan(&[], 1, None), &self.plan(&[changed], 2, None), None).is_empty()
    }

    #[track_caller]
    fn reads(&self, read: &str, unread: &[&str], what: &str) {
        assert!(self.depends_on(read), "{what} reads {read}");
        for one in unread {
            assert!(!self.depends_on(one), "{what} does not read {one}");
        }
    }
}

fn document(json: &str) -> PlanDocument<'_> {
    PlanDocument::parse_untrusted(json.as_bytes()).unwrap()
}

/// For each unmatched change, the names of what has changed in the cloud.
fn causes(plan: &str, check: &str, earlier: Option<&str>) -> Vec<Vec<String>> {
    let unmatched = unmatched_changes(&document(plan), &document(check), earlier.map(document).as_ref());
    unmatched.into_iter().map(|change| change.changed_in_cloud.into_iter().collect()).collect()
}

const WEB: &str = "data.x_image.web uri";
const NOT_WEB: [&str; 2] = ["data.x_image.web seen", "data.x_image.other uri"];
const EACH_WEB: &str = r#"data.x_image.each["web"] uri"#;
const EACH_API: &str = r#"data.x_image.each["api"] uri"#;

#[test]
fn an_unknown_value_depends_on_exactly_the_attributes_that_it_reads() {
    let locals = "locals {
        whole = data.x_image.web
        both = { web = data.x_image.web, other = data.x_image.other }
        uris = { for name, image in local.both : name => image.uri }
        list = [data.x_image.web.uri, data.x_image.other.uri]
    }";
    for input in [
        "jsonencode([{ image = data.x_image.web.uri, queue = x_queue.new.id }])",
        r#""${data.x_image.web.uri} ${x_queue.new.id}""#,
        "local.whole.uri",
        "local.both.web.uri",
        r#"local.uris["web"]"#,
        "local.list[0]",
        r#"lookup(local.both, "web", null).uri"#,
        "merge(local.both, {}).web.uri",
        "try(local.both.web, null).uri",
        "(local.whole != null ? local.whole : null).uri",
        "one(data.x_image.web[*].uri)",
        "one(data.x_image.web[*]).uri",
        "[for image in [local.whole] : image.uri]",
        "[for image in concat([local.whole], []) : image.uri]",
        r#"data.x_image.web.uri == "" ? x_queue.new.id : x_queue.new.arn"#,
        "x_queue.new.tags[data.x_image.web.uri]",
        r#"templatefile("task.json", { image = data.x_image.web.uri })"#,
        "{ (data.x_image.web.uri) = x_queue.new.id }",
        r#""%{ for uri in [data.x_image.web.uri] }${uri}%{ endfor }""#,
    ] {
        Case::of_input(input, locals).reads(WEB, &NOT_WEB, input);
    }

    Case::of_input("data.x_image.web.tags.a", "").reads("data.x_image.web tags.a", &["data.x_image.web tags.b"], "key");
    Case::of_input("keys(data.x_image.web.tags)", "").reads(
        "data.x_image.web tags.c",
        &["data.x_image.web tags.b"],
        "",
    );
    Case::of_input("jsonencode(data.x_image.web)", "").reads(NOT_WEB[0], &[NOT_WEB[1]], "a whole object");
    Case::of_input("x_parameter.held.uri", "").reads("x_parameter.held uri", &["x_parameter.held seen"], "a resource");
}

#[test]
fn the_changed_input_is_named_without_its_instance_key() {
    let case = Case::of_input(r#"data.x_image.each["web"].uri"#, "");
    assert_eq!(causes(&case.plan(&[], 1, None), &case.plan(&[EACH_WEB], 2, None), None), [["data.x_image.each.uri"]]);
}

#[test]
fn an_instance_depends_only_on_its_own_element() {
    for (collection, input) in [
        (r#"toset(["web", "api"])"#, "data.x_image.each[each.key].uri"),
        (r#"toset(["web", "api"])"#, "data.x_image.each[each.value].uri"),
        ("data.x_image.each", "each.value.uri"),
        ("{ for name, image in data.x_image.each : name => { uri = image.uri } }", "each.value.uri"),
        (r#"{ for name in ["web", "api"] : name => data.x_image.each[name].uri }"#, "each.value"),
        (r#"{ web = data.x_image.each["web"].uri, api = data.x_image.each["api"].uri }"#, "each.value"),
    ] {
        let text = format!("resource \"x_task\" \"a\" {{\n for_each = {collection}\n input = {input}\n}}");
        Case::new(r#"x_task.a["web"]"#, &text).reads(EACH_WEB, &[EACH_API], &text);
    }

    let counted = "resource \"x_task\" \"a\" {\n count = 2\n input = data.x_image.counted[count.index].uri\n}";
    Case::new("x_task.a[1]", counted).reads("data.x_image.counted[1] uri", &["data.x_image.counted[0] uri"], counted);
}

#[test]
fn a_splat_or_a_computed_key_reads_every_instance_and_what_makes_them() {
    for input in ["values(data.x_image.each)[*].uri", "data.x_image.each[var.name].uri"] {
        Case::of_input(input, "").reads(EACH_API, &[r#"data.x_image.each["api"] seen"#], input);
    }
    for input in
        ["data.x_image.counted[*].uri", "data.x_image.counted.*.uri[1]", "element(data.x_image.counted, 3).uri"]
    {
        Case::of_input(input, "").reads("data.x_image.counted[1] uri", &["data.x_image.counted[1] seen"], input);
    }

    let more = "data \"x_image\" \"more\" { for_each = data.x_image.web.tags }";
    let case = Case::of_input("[for image in data.x_image.more : image.uri]", more);
    case.reads("data.x_image.web tags.c", &["data.x_image.web tags.a"], "a new instance");
}

#[test]
fn values_are_followed_into_and_out_of_each_instance_of_a_module() {
    let call = "module \"app\" {\n for_each = data.x_image.each\n settings = { image = each.value, other = data.x_image.other.uri }\n}";
    let inner = "data \"x_image\" \"own\" {}\nresource \"x_task\" \"a\" { input = [var.settings.image.uri, data.x_image.own.uri] }";
    let mut case = Case::new(r#"module.app["web"].x_task.a"#, call).with_module("module.app.", inner);
    case.stored.extend(["web", "api"].map(|key| format!("module.app[\"{key}\"].data.x_image.own")));
    case.reads(EACH_WEB, &[EACH_API, NOT_WEB[1]], "an input");
    case.reads(r#"module.app["web"].data.x_image.own uri"#, &[r#"module.app["api"].data.x_image.own uri"#], "own");

    let outputs = "output \"image\" { value = var.image }\noutput \"other\" { value = var.other }";
    for (repetition, input) in [("", "module.names.image.uri"), ("count = 1", "module.names[0].image.uri")] {
        let call =
            format!("module \"names\" {{\n{repetition}\nimage = data.x_image.web\nother = data.x_image.other\n}}");
        Case::of_input(input, &call).with_module("module.names.", outputs).reads(WEB, &NOT_WEB, input);
    }
}

#[test]
fn blocks_and_arguments_without_a_planned_value_are_followed() {
    for body in [
        "input {\n image = data.x_image.web.uri\n}",
        "dynamic \"input\" {\n for_each = [data.x_image.web]\n content { image = input.value.uri }\n}",
        "dynamic \"input\" {\n for_each = { a = data.x_image.web }\n iterator = it\n content { image = it.value.uri }\n}",
        "value_wo = data.x_image.web.uri",
        "provisioner \"local-exec\" {\n command = data.x_image.web.uri\n on_failure = continue\n}",
    ] {
        let text = format!("resource \"x_task\" \"a\" {{\n{body}\n name = data.x_image.other.uri\n}}");
        Case::new(TASK, &text).reads(WEB, &NOT_WEB, body);
    }

    let dynamic = json!({ "input": { "for_each": "${[data.x_image.web.uri]}", "content": { "a": "${input.value}" } } });
    let text = json!({ "resource": { "x_task": { "a": { "dynamic": dynamic } } } }).to_string();
    let mut case = Case::new(TASK, "");
    case.modules[0].config = config(&[("main.tf", BLOCKS), ("a.tf.json", &text)]);
    case.reads(WEB, &NOT_WEB, &text);
}

#[test]
fn a_data_source_that_the_apply_reads_depends_on_its_arguments() {
    let later = "data \"x_policy\" \"later\" { text = [data.x_image.web.uri, x_queue.new.id] }";
    let mut case = Case::of_input("data.x_policy.later.json", later);
    case.rows.push(row("data.x_policy.later", "read", json!({}), json!({ "json": true, "text": true })));
    case.reads(WEB, &NOT_WEB, later);
}

#[test]
fn an_unknown_output_is_compared_by_its_inputs() {
    let case = Case::of_input("1", "output \"url\" { value = [data.x_image.web.uri, x_queue.new.id] }");
    let plan = |changed: &[&str]| {
        let mut plan: Json = serde_json::from_str(&case.plan(changed, 2, None)).unwrap();
        plan["output_changes"]["url"] = json!({ "actions": ["create"], "after_unknown": true });
        case.with_graph(plan)
    };
    assert_eq!(causes(&plan(&[]), &plan(&[WEB]), None), [["data.x_image.web.uri"]]);
    assert!(causes(&plan(&[]), &plan(&NOT_WEB), None).is_empty());
}

#[test]
fn a_reference_that_cannot_be_followed_depends_on_every_data_source() {
    let case = Case::of_input("module.absent.image", "module \"absent\" {}");
    case.reads(NOT_WEB[1], &["data.aws_caller_identity.me arn"], "a module without files");
}

#[test]
fn sessions_tokens_and_the_clock_are_ignored_but_not_the_image_beside_them() {
    for (volatile, changed) in [
        ("plantimestamp()", ""),
        ("data.aws_caller_identity.me.arn", "data.aws_caller_identity.me arn"),
        ("data.aws_ecr_authorization_token.login.password", "data.aws_ecr_authorization_token.login password"),
    ] {
        let case = Case::of_input(&format!("\"${{{volatile}}} ${{data.x_image.web.uri}}\""), "");
        for [first, second, third] in [[None; 3], [Some("1 web"), Some("2 web"), Some("3 web")]] {
            let (earlier, plan) = (case.plan(&[changed], 1, first), case.plan(&[changed], 2, second));
            for earlier in [None, Some(earlier.as_str())] {
                assert!(causes(&plan, &case.plan(&[changed], 3, third), earlier).is_empty(), "{volatile}");
                let deployed = case.plan(&[changed, WEB], 3, third);
                assert_eq!(causes(&plan, &deployed, earlier), [["data.x_image.web.uri"]], "{volatile}");
            }
        }
    }

    let account = "data.aws_caller_identity.me account_id";
    Case::of_input("data.aws_caller_identity.me", "").reads(account, &["data.aws_caller_identity.me arn"], "");
}

#[test]
fn the_clock_excuses_only_its_own_argument_in_a_plan_of_the_same_files() {
    let plans = |case: Case| [Some("a"), Some("b")].map(|known| case.plan(&[], 1, known));
    let [one, other] = plans(Case::of_input("1\n name = plantimestamp()", ""));
    assert_eq!(causes(&one, &other, None).len(), 1);

    let [one, other] = plans(Case::of_input("plantimestamp()", ""));
    assert!(causes(&one, &other, None).is_empty() && !has_changes_of(&document(&other), &document(&one)));
    let with_variable = other.replacen('{', r#"{"variables":{"image":{"value":"2"}},"#, 1);
    assert_eq!(causes(&one, &with_variable, None).len(), 1);
}

#[test]
fn default_tags_with_the_session_name_are_ignored() {
    let provider = "provider \"aws\" {\n default_tags {\n tags = { By = data.aws_caller_identity.me.arn }\n}\n}";
    let [one, other] = [1, 2].map(|version| {
        let mut case = Case::of_input("1", provider);
        case.rows = vec![row(TASK, "create", json!({ "tags_all": { "By": version } }), json!({}))];
        case.plan(&["data.aws_caller_identity.me arn"], version, None)
    });
    assert!(causes(&one, &other, None).is_empty());
}

#[test]
fn an_input_that_differs_in_every_plan_fails_only_one_check_unless_its_own_inputs_change() {
    let mut case = Case::of_input("data.x_text.a.uri", "data \"x_text\" \"a\" { text = data.x_image.web.uri }");
    case.stored.push("data.x_text.a".to_owned());
    let [earlier, plan, check] = [1, 2, 3].map(|version| case.plan(&["data.x_text.a uri"], version, None));

    assert_eq!(causes(&plan, &check, None), [["data.x_text.a.uri"]]);
    assert!(causes(&plan, &check, Some(&earlier)).is_empty());
    let deployed = case.plan(&["data.x_text.a uri", WEB], 3, None);
    assert_eq!(causes(&plan, &deployed, Some(&earlier)), [["data.x_image.web.uri"]]);
}

#[test]
fn the_graph_grows_with_the_plan_even_if_all_changes_share_all_inputs() {
    let size = |count: usize| {
        let chain: String = (1..=count).map(|n| format!("l{n} = [local.l{0}, local.l{0}]\n", n - 1)).collect();
        let text = format!(
            "data \"x_image\" \"many\" {{ count = 1 }}\nlocals {{\nl0 = data.x_image.many[*].uri\n{chain}}}
             resource \"x_task\" \"a\" {{\n count = 1\n input = local.l{count}\n}}"
        );
        let mut case = Case::new(TASK, &text);
        case.rows =
            (0..count).map(|n| row(&format!("{TASK}[{n}]"), "create", json!({}), json!({"input": true}))).collect();
        case.stored = (0..count).map(|n| format!("data.x_image.many[{n}]")).collect();
        let (plan, check) = (case.plan(&[], 1, None), case.plan(&["data.x_image.many[7] uri"], 2, None));
        assert_eq!(causes(&plan, &check, None).len(), count);
        plan.len()
    };
    assert!(size(3000) < 11 * size(300));
}
