//! Finds a unit's `-parallelism`. Terragrunt runs only for `plan`, so the value for `apply` comes from the unit's
//! files.

use std::num::NonZeroU16;

use plangate_bundle::BundleError;

use crate::hooks::applies_to;
use crate::unit::TerragruntUnit;

const OPTION: &str = "parallelism";

/// Parses `-parallelism=2` or `-parallelism 2` from the engine's arguments. The last occurrence wins.
pub(crate) fn from_arguments(arguments: &[String]) -> Result<Option<NonZeroU16>, BundleError> {
    let mut found = None;
    let mut arguments = arguments.iter().map(String::as_str);
    while let Some(argument) = arguments.next() {
        let (option, attached) =
            argument.split_once('=').map_or((argument, None), |(option, value)| (option, Some(value)));
        if option.starts_with('-') && option.trim_start_matches('-') == OPTION {
            let value = attached.or_else(|| arguments.next()).and_then(|value| value.parse().ok());
            let invalid = || BundleError::unit("`-parallelism` in `extra_arguments` must be a number from 1 to 65535");
            found = Some(value.ok_or_else(invalid)?);
        }
    }
    Ok(found)
}

/// Returns the value that `apply` would get. If several blocks set one, the lowest wins.
pub(crate) fn for_apply(
    unit: &TerragruntUnit,
    plan_parallelism: Option<NonZeroU16>,
) -> Result<Option<NonZeroU16>, BundleError> {
    let mut values = Vec::new();
    for (name, block) in unit.configuration.get("terraform").get("extra_arguments").fields() {
        if !applies_to(&block, "apply") {
            continue;
        }

        let arguments = block.get("arguments");
        if let Some(known) = arguments.to_exact_strings() {
            values.extend(from_arguments(&known)?);
        } else if applies_to(&block, "plan") {
            values.extend(plan_parallelism);
        } else if arguments.nested_strings().iter().any(|text| text.fill_gaps("?").contains(OPTION)) {
            return Err(BundleError::unit(format!(
                "`-parallelism` in the `extra_arguments` block `{name}` is computed and only for `apply`, so plangate \
                 cannot read its value: write a number, or add `plan` to the block's `commands`"
            )));
        }
    }

    Ok(values.into_iter().min())
}
