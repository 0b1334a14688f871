//! A secret of the workspace whose variable is not `sensitive`. The real engine computes values from it, and nothing shows one.

use plangate_plan::document::PlanDocument;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::Planned;
use plangate_records::run::engine_log::ApplyProgress;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde_json::Value;

use crate::program::Program;
use crate::stage::{EXCHANGE, SEALED, STATE_KEY, WS};

/// With spaces at which YAML breaks its lines, and with the line end of a file.
const SECRETS: [&str; 2] = [
    "walnut7 kettle & \"marsh\" ozone: violin3 anchor quartz pebble lantern fjord timber cactus9 meadow\n",
    "saddle4 mitten & \"gorge\" nectar: tundra8 bishop velvet copper harpoon glyph falcon oyster2 prairie\n",
];

const EXPRESSIONS: [&str; 22] = [
    // These copy.
    "var.password",
    "trimspace(var.password)",
    "chomp(var.password)",
    "urlencode(var.password)",
    "base64gzip(var.password)",
    "base64encode(jsonencode({ a = var.password }))",
    "yamlencode({ a = trimspace(var.password) })",
    r#"format("%v and %s", [var.password], var.password)"#,
    r#"templatefile("${path.module}/copies.tftpl", { text = var.password })"#,
    // These compute.
    "upper(var.password)",
    "strrev(var.password)",
    "sha256(var.password)",
    r#"replace(var.password, "/[aeiou]/", "*")"#,
    r#"split(" ", var.password)[1]"#,
    r#"format("%.6s", var.password)"#,
    r#"textencodebase64(var.password, "UTF-16LE")"#,
    "parseint(substr(md5(var.password), 0, 8), 16)",
    r#""${var.password} ${sha1(var.password)}""#,
    r#"templatefile("${path.module}/computes.tftpl", { text = var.password })"#,
    "module.inner.title",
    // Only the apply knows these.
    r#"sha512("${var.password}${terraform_data.readable.id}")"#,
    "base64sha256(terraform_data.copy.output)",
];

const OTHERS: &str = r#"
resource "terraform_data" "readable" { input = upper("readable-name") }
resource "terraform_data" "copy" { input = var.password }
resource "terraform_data" "letters" { input = split("", var.password) }
output "letters" { value = split("", var.password) }
resource "terraform_data" "keyed" {
  for_each = toset([uuidv5("dns", var.password)])
  provisioner "local-exec" { command = "echo ${each.key}" }
}
module "inner" {
  source = "./inner"
  text   = var.password
}
output "readable" { value = terraform_data.readable.output }
"#;

const VARIABLE: &str = "variable \"password\" { type = string }\n";

fn program() -> Program {
    let program = Program::without_state();
    set_secret(&program, SECRETS[0]);
    program
}

fn set_secret(program: &Program, secret: &str) {
    program.memory().parameters.lock().unwrap().insert(format!("/plangate/{WS}/password"), secret.to_owned());
}

fn projection(program: &Program, planned: &Planned) -> String {
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let document = PlanDocument::parse_untrusted(&document).unwrap();
    String::from_utf8(RedactedPlan::from_plan(&document, &RedactionPolicy::default()).into_bytes()).unwrap()
}

/// Logs, receipts and published outputs.
fn stored_for_readers(program: &Program) -> String {
    let all = program.memory().everything().into_iter();
    let readable = all.filter(|((bucket, key), _)| bucket != SEALED && !key.starts_with("documents/"));
    readable
        .map(|(_, bytes)| String::from_utf8_lossy(&bytes).into_owned())
        .chain([program.printed().to_owned()])
        .collect()
}

/// The words of the values that the engine has made, each with its origin.
fn secret_words(program: &Program) -> Vec<(String, String)> {
    let state: Value = serde_json::from_slice(&program.memory().get(SEALED, STATE_KEY).unwrap().bytes).unwrap();
    let keyed = state["resources"].as_array().unwrap().iter().find(|resource| resource["name"] == "keyed").unwrap();
    let values =
        (0..).zip(EXPRESSIONS).map(|(at, expression)| (expression, &state["outputs"][format!("e{at}")]["value"]));
    let mut words = Vec::new();
    for (origin, value) in values.chain([("the key", &keyed["instances"][0]["index_key"])]) {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let long =
            Vec::from_iter(text.split(|c: char| !c.is_alphanumeric() && c != '*').filter(|word| word.len() >= 6));
        assert!(!long.is_empty(), "{origin}");
        words.extend(long.into_iter().map(|word| (origin.to_owned(), word.to_owned())));
    }
    words
}

#[test]
fn no_function_of_an_unmarked_secret_is_shown_when_it_comes_changes_or_goes() {
    let blocks = (0..).zip(EXPRESSIONS).map(|(at, expression)| {
        format!(
            "resource \"terraform_data\" \"e{at}\" {{\n  input = {{ made = {expression}, note = \"beside-{at}\" }}\n}}\n\
             output \"e{at}\" {{\n  value = terraform_data.e{at}.input.made\n}}\n"
        )
    });
    let main: String = blocks.chain([VARIABLE, OTHERS].map(str::to_owned)).collect();
    let mut program = program();
    program.stage.bundle(&[
        ("main.tf", &main),
        ("copies.tftpl", "A=${text}"),
        ("computes.tftpl", "A=${text}B=${md5(text)}"),
        ("inner/main.tf", "variable \"text\" {}\noutput \"title\" { value = title(var.text) }\n"),
    ]);
    let (mut shown, mut words) = (Vec::new(), Vec::new());
    for (number, secret) in (1..).zip(SECRETS) {
        set_secret(&program, secret);
        let planned = program.plan_run(number);
        shown.push(projection(&program, &planned));
        program.apply_well(&planned);
        words.extend(secret_words(&program));
    }
    program.stage.bundle(&[("main.tf", VARIABLE)]);
    let planned = program.plan_run(3);
    shown.extend([projection(&program, &planned), stored_for_readers(&program)]);

    for (number, text) in shown.iter().enumerate() {
        let leaks = Vec::from_iter(words.iter().filter(|(_, word)| text.contains(word)));
        assert!(leaks.is_empty(), "text {number} has {leaks:?}");
    }
    for letter in [r#""w""#, r#""4""#] {
        assert!(shown[..3].iter().all(|text| !text.contains(letter)), "{letter}");
    }
    assert!((0..EXPRESSIONS.len()).all(|at| shown[0].contains(&format!("\"beside-{at}\""))), "{}", shown[0]);
    assert!(
        shown[0].contains("READABLE-NAME") && shown[3].contains(r#""readable":{"value":"READABLE-NAME""#),
        "{}",
        shown[3]
    );
    let state = program.memory().get(SEALED, STATE_KEY).unwrap().bytes;
    assert!(!String::from_utf8(state).unwrap().contains("get_attr"), "the stored state is that of the engine");
}

#[test]
fn an_error_about_a_computed_value_has_only_its_place() {
    let mut program = program();
    let main = format!(
        "{VARIABLE}locals {{\n  port = tonumber(upper(var.password))\n}}\noutput \"port\" {{ value = local.port }}\n"
    );
    program.stage.bundle(&[("main.tf", &main)]);
    let failure = program.plan().failure.unwrap();
    assert_eq!(failure.reason, FailureReason::PlanErrored);
    let log = program.log("plan");
    assert!(
        log.contains("Error: Invalid function argument\n  in main.tf line 3\n") && log.contains("omitted-errors.md"),
        "{log}"
    );
    assert!(!stored_for_readers(&program).contains("WALNUT"));
}

#[test]
fn a_misspelt_name_is_explained() {
    let mut program = program();
    let main =
        format!("{VARIABLE}output \"a\" {{ value = upper(var.password) }}\noutput \"b\" {{ value = lenght([]) }}\n");
    program.stage.bundle(&[("main.tf", &main)]);
    assert!(program.plan().failure.is_some());
    assert!(program.log("plan").contains(r#"Did you mean "length"?"#), "{}", program.log("plan"));
}

#[test]
fn the_log_of_a_failed_apply_still_tells_what_is_done() {
    let blocks = r#"
        resource "terraform_data" "first" {
          count = 2
          input = upper(var.password)
        }
        resource "terraform_data" "keyed" { for_each = toset([md5(var.password)]) }
        resource "terraform_data" "fails" {
          input      = terraform_data.first[0].output
          depends_on = [terraform_data.first, terraform_data.keyed]
          provisioner "local-exec" { command = "exit 3" }
        }
        resource "terraform_data" "last" { input = terraform_data.fails.output }
    "#;
    let mut program = program();
    program.stage.bundle(&[("main.tf", &format!("{VARIABLE}{blocks}"))]);
    let planned = program.plan_run(1);
    assert!(program.apply(&planned).failure.is_some());
    let mut progress = ApplyProgress::default();
    progress.read(&[program.log("apply")]);
    assert_eq!(
        progress.text(&RedactedPlanView::parse(projection(&program, &planned).as_bytes()).unwrap()),
        "done       terraform_data.first[0], terraform_data.first[1], terraform_data.keyed[\"(sensitive 1)\"]\n\
         failed     terraform_data.fails\nnot begun  terraform_data.last\n"
    );
}

/// The engine's mark does not reach `output`, as with most results of providers.
#[test]
fn no_function_of_an_unmarked_copy_of_a_sensitive_value_is_shown() {
    const SENSITIVE: &str = "variable \"password\" { sensitive = true }\n";
    const SOURCE: &str = r#"resource "terraform_data" "source" { input = { text = var.password, name = "beside" } }"#;
    let functions = |name: &str, function: &str| {
        format!(
            "resource \"terraform_data\" \"{name}\" {{ input = strrev({function}(terraform_data.source.output.text)) }}\n\
             output \"{name}\" {{ value = upper(terraform_data.{name}.output) }}\n\
             output \"{name}_name\" {{ value = upper(terraform_data.source.output.name) }}\n"
        )
    };
    let mut program = program();
    let mut shown = Vec::new();
    // Only the apply knows the first values. The plan knows the second ones. Then all are removed.
    let (first, second) = (functions("first", "lower"), functions("second", "title"));
    for (number, blocks) in (1..).zip([&[SOURCE, &first][..], &[SOURCE, &first, &second], &[]]) {
        program.stage.bundle(&[("main.tf", &format!("{SENSITIVE}{}\n", blocks.join("\n")))]);
        let planned = program.plan_run(number);
        shown.push(projection(&program, &planned));
        program.apply_well(&planned);
    }
    shown.push(stored_for_readers(&program));
    for (number, text) in shown.iter().enumerate() {
        assert!(!text.to_lowercase().contains("7tunlaw"), "text {number}: {text}");
    }
    assert!(shown[3].contains(r#""second_name":{"value":"BESIDE""#), "{}", shown[3]);
}

const WITH_COPY: &str = r#"
variable "password" { sensitive = true }
resource "terraform_data" "source" { input = var.password }
"#;

#[test]
fn the_letters_of_a_sensitive_value_are_hidden_where_the_engine_repeats_them_without_marks() {
    let letters = r#"
        resource "terraform_data" "letters" { input = { all = split("", var.password) } }
        output "letters" { value = terraform_data.letters.output }
    "#;
    let mut program = program();
    for (number, (secret, blocks)) in (1..).zip([(SECRETS[0], letters), (SECRETS[1], letters), (SECRETS[1], "")]) {
        set_secret(&program, secret);
        program.stage.bundle(&[("main.tf", &format!("{WITH_COPY}{blocks}"))]);
        let planned = program.plan_run(number);
        let shown = projection(&program, &planned);
        program.apply_well(&planned);
        assert!(!(shown + &stored_for_readers(&program)).contains(r#""t","#), "run {number}");
    }
}

#[test]
fn scripts_and_errors_repeat_no_function_of_an_unmarked_copy_and_others_stay_readable() {
    let scripts = r#"
        resource "terraform_data" "plain" {
          triggers_replace = md5(terraform_data.source.output)
          provisioner "local-exec" { command = "echo readable-output" }
        }
        resource "terraform_data" "echoes" {
          depends_on = [terraform_data.plain]
          provisioner "local-exec" { command = "echo ${strrev(substr(terraform_data.source.output, 0, 7))}; exit 3" }
        }
    "#;
    let errors = r#"
        output "chosen" { value = tonumber(strrev(terraform_data.source.output)) > 1 ? 1 : 2 }
        output "other" { value = tonumber(terraform_data.source.id) }
    "#;
    let mut program = program();
    program.stage.bundle(&[("main.tf", &format!("{WITH_COPY}{scripts}"))]);
    let planned = program.plan_run(1);
    assert!(program.apply(&planned).failure.is_some());
    assert!(program.log("apply").contains("(local-exec): readable-output"), "{}", program.log("apply"));

    program.stage.bundle(&[("main.tf", &format!("{WITH_COPY}{errors}"))]);
    program.another_run(&format!("run-{:026}", 2));
    assert!(program.plan().failure.is_some());
    let log = program.log("plan");
    assert_eq!([log.matches("The text was omitted").count(), log.matches("cannot convert").count()], [1, 1], "{log}");
    assert!(!stored_for_readers(&program).contains("7tunlaw"));
}

#[test]
fn a_function_error_about_a_marked_secret_keeps_only_its_headline_and_place() {
    let main = r#"variable "password" { sensitive = true }
locals {
  host = cidrhost(upper(var.password), 1)
  port = tonumber(var.port)
}
variable "port" { default = "eighty" }
output "both" {
  value     = [local.host, local.port]
  sensitive = true
}"#;
    let mut program = program();
    program.stage.bundle(&[("main.tf", main)]);

    assert!(program.plan().failure.is_some());
    let log = program.log("plan");
    assert!(
        log.contains("Error: Error in function call\n  in main.tf line 3\n") && log.contains("cannot convert"),
        "{log}"
    );
    assert!(!stored_for_readers(&program).contains("WALNUT"));
}
