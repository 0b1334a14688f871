//! What the runner tells the guardrails about `dynamic` blocks.

use plangate_bundle::{Bundle, CapturedModules, Limits, Source};

use super::modules::engine;
use super::{folder, unpack};

#[test]
fn dynamic_blocks_are_reported_from_modules_overrides_and_json() {
    let files = folder(&[
        (
            "main.tf",
            "module \"m\" { source = \"./m\" }\nresource \"terraform_data\" \"a\" {\n fixed {}\n outer {\n inner {\n dynamic \"x\" {}\n}\n}\n}",
        ),
        ("override.tf", "resource \"terraform_data\" \"a\" {\n dynamic \"one\" {}\n _ {\n dynamic \"two\" {}\n}\n}"),
        ("m/main.tf.json", r#"{"resource":{"terraform_data":{"b":{"dynamic":[{"three":{}}]}}}}"#),
    ]);
    let (source, (_, dialect)) = (Source::alone(files.path()), engine());
    let bundle = Bundle::build_with_modules(&source, &CapturedModules::none(), Some(dialect), &Limits::default());
    let found = unpack(&bundle.unwrap(), &folder(&[])).check_configuration(dialect).unwrap().setup().dynamic_blocks;
    assert_eq!(
        Vec::from_iter(found.unwrap()),
        ["terraform_data.a.one", "terraform_data.a.outer", "terraform_data.a.two", "terraform_data.b.three"]
    );
}
