use super::*;
use crate::configuration::config::tests::module;

fn flows(modules: &[(&str, &str)]) -> Flows {
    let files = modules.iter().map(|(prefix, text)| ModuleFiles {
        prefix: (*prefix).to_owned(),
        directory: String::new(),
        config: module(&[("main.tf", text)]),
    });
    FlowGraph::from_files(&Vec::from_iter(files)).to_flows(&|word| word == "token.sh")
}

fn inputs(modules: &[(&str, &str)]) -> Vec<String> {
    let inputs = flows(modules).provider_inputs.into_iter();
    inputs.map(|one| format!("{} {} {}", one.provider, one.argument, one.source)).collect()
}

#[test]
fn a_data_source_reaches_a_provider_through_locals_variables_and_outputs() {
    let root = r#"
        locals {
          cluster = { host = data.cluster.a.endpoint, token = try(data.auth.a[0].token, ""), exec = { args = [data.auth.a.name] } }
          circle  = [local.circle]
        }
        provider "helm" { kubernetes = local.cluster }
        provider "kubernetes" {
          alias = "east"
          host  = local.cluster.host
          user  = local.circle
        }
        provider "postgresql" { port = module.my_module["a"].port }
        module "my_module" {
          password = data.auth.b.token
          unused   = data.auth.c.token
        }"#;
    let inner = r#"
        provider "mysql" { password = "${var.password}!" }
        output "port" { value = data.external.tunnel.result.port }"#;
    let expected = [
        "helm args data.auth.a",
        "helm host data.cluster.a",
        "helm token data.auth.a",
        "kubernetes.east host data.cluster.a",
        "module.my_module:mysql password data.auth.b",
        "postgresql port module.my_module.data.external.tunnel",
    ];
    assert_eq!(inputs(&[("", root), ("module.my_module.", inner)]), expected);
}

#[test]
fn only_a_provider_on_this_machine_depends_on_every_data_source() {
    for (host, count) in [("localhost", 1), ("https://127.0.0.1:8443", 1), ("db.example.org", 0), ("10.0.0.1", 0)] {
        let text = format!("data \"external\" \"tunnel\" {{}}\nprovider \"postgresql\" {{ host = \"{host}\" }}");
        assert_eq!(inputs(&[("", &text)]).len(), count, "{host}");
    }
}

#[test]
fn a_volatile_function_is_found_with_its_resource_and_argument() {
    let root = r#"
        locals { now = formatdate("YYYY", timestamp()) }
        resource "a" "direct" {
          triggers = { at = uuid() }
          name     = "fixed"
        }
        resource "a" "steady" { name = a.direct.name }
        module "app" { stamp = local.now }"#;
    let inner = "resource \"b\" \"c\" {\n tag {\n value = var.stamp\n }\n}";
    let found = flows(&[("", root), ("module.app.", inner)]).volatile_arguments;
    let found = Vec::from_iter(found.into_iter().map(|one| format!("{} {} {}", one.block, one.argument, one.function)));
    assert_eq!(found, ["a.direct triggers uuid", "module.app.b.c tag timestamp"]);
}

#[test]
fn the_digest_of_exec_blocks_follows_their_text_and_is_absent_for_a_script() {
    let digest = |before: &str, command: &str, name: &str| {
        let exec = format!("exec {{\n command = {command}\n args = [\"eks\", local.name]\n}}");
        let text = format!("{before}\nlocals {{ name = \"{name}\" }}\nprovider \"kubernetes\" {{\n{exec}\n}}");
        flows(&[("", &text)]).exec_blocks
    };
    let first = digest("", "\"aws\"", "shop");
    assert!(first.is_some());
    assert_eq!(first, digest("resource \"a\" \"b\" {}\n# moved down", "\"aws\"", "shop"));
    assert_ne!(first, digest("", "\"curl\"", "shop"));
    assert_ne!(first, digest("", "\"aws\"", "other"));
    assert_eq!([digest("", "\"sh\"", "token.sh"), digest("", "\"${path.module}/x\"", "shop")], [None, None]);
    assert_eq!(flows(&[("", "provider \"kubernetes\" { host = \"a\" }")]).exec_blocks, None);
}
