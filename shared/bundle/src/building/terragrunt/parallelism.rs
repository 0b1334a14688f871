//! The `-parallelism` of a unit. Terragrunt is only started for `plan`, so that of `apply` is read from the unit's files.

use std::num::NonZeroU16;

use super::obstacles::is_for;
use super::unit::Unit;
use crate::BundleError;

const OPTION: &str = "parallelism";

/// The value in the arguments of an engine: `-parallelism=2` or `-parallelism 2`. The last one counts.
pub(super) fn in_arguments(arguments: &[String]) -> Result<Option<NonZeroU16>, BundleError> {
    let mut found = None;
    let mut arguments = arguments.iter().map(String::as_str);
    while let Some(argument) = arguments.next() {
        let (option, attached) =
            argument.split_once('=').map_or((argument, None), |(option, value)| (option, Some(value)));
        if option.starts_with('-') && option.trim_start_matches('-') == OPTION {
            let value = attached.or_else(|| arguments.next()).and_then(|value| value.parse().ok());
            let invalid =
                || BundleError::unit("`-parallelism` in `extra_arguments` is no number from 1 to 65535: correct it");
            found = Some(value.ok_or_else(invalid)?);
        }
    }
    Ok(found)
}

/// The value that `apply` would get. `of_plan` is the one that `plan` has got. Of several blocks, the lowest value counts.
pub(super) fn of_apply(unit: &Unit, of_plan: Option<NonZeroU16>) -> Result<Option<NonZeroU16>, BundleError> {
    let mut values = Vec::new();
    for (name, block) in unit.configuration.get("terraform").get("extra_arguments").fields() {
        if !is_for(&block, "apply") {
            continue;
        }
        let arguments = block.get("arguments");
        if let Some(known) = arguments.to_exact_strings() {
            values.extend(in_arguments(&known)?);
        } else if is_for(&block, "plan") {
            values.extend(of_plan);
        } else if arguments.nested_strings().iter().any(|text| text.fill_gaps("?").contains(OPTION)) {
            return Err(BundleError::unit(format!(
                "`-parallelism` in `extra_arguments` `{name}` is computed and only for `apply`: write a number, or add `plan` to its `commands`"
            )));
        }
    }
    Ok(values.into_iter().min())
}
