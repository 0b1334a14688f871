//! The options that only some engines and versions accept.

use plangate_records::settings::workspace::{Engine, EngineName};

/// Whether `init` and `show` read variables: OpenTofu for encryption and module sources, Terraform for `const` variables.
pub(crate) fn reads_variables_early(engine: &Engine) -> bool {
    engine.name == EngineName::Opentofu || engine.release() >= (1, 15)
}

/// Whether `apply` accepts a variable file together with a plan file.
pub(crate) fn applies_with_variables(engine: &Engine) -> bool {
    match engine.name {
        EngineName::Terraform => engine.release() >= (1, 10),
        EngineName::Opentofu => engine.release() >= (1, 11),
    }
}

/// Whether a destroy that forgets an object ends with an error, unless `apply` gets `-suppress-forget-errors`.
pub(crate) fn reports_forgetting_as_error(engine: &Engine) -> bool {
    engine.name == EngineName::Opentofu && engine.release() >= (1, 12)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn older_engines_get_no_newer_options() {
        use EngineName::{Opentofu, Terraform};
        for (name, version, expected) in [
            (Terraform, "1.9.8", [false, false, false]),
            (Terraform, "1.10.0", [false, true, false]),
            (Terraform, "1.14.9", [false, true, false]),
            (Terraform, "1.15.0", [true, true, false]),
            (Opentofu, "1.10.9", [true, false, false]),
            (Opentofu, "1.11.0-beta1", [true, true, false]),
            (Opentofu, "1.12.0", [true, true, true]),
            (Opentofu, "2.0.0", [true, true, true]),
        ] {
            let engine = Engine { name, version: version.to_owned() };
            let found =
                [reads_variables_early, applies_with_variables, reports_forgetting_as_error].map(|has| has(&engine));
            assert_eq!(found, expected, "{engine}");
        }
    }
}
