//! Decides which origins are public, and explains the others to the user.

use plangate_bundle::unit_support::ancestors;
use plangate_hcl::eval::{OriginSet, ValueOrigin};
use plangate_records::settings::repository::{RepositorySettings, plain};

/// The only identity function whose result is known for a workspace.
pub(crate) const ACCOUNT_FUNCTION: &str = "get_aws_account_id";

/// Whether the repository's settings declare an origin public.
pub(crate) fn is_public(origin: &ValueOrigin, repository: &RepositorySettings) -> bool {
    let settings = &repository.terragrunt;
    match origin {
        ValueOrigin::Environment(name) => repository.public_env().any(|public| public == name),
        ValueOrigin::Command(words) => settings.public_commands.iter().any(|public| {
            let start = Vec::from_iter(public.split_whitespace().map(str::to_owned));
            !start.is_empty() && words.starts_with(&start)
        }),
        ValueOrigin::File(path) => {
            settings.public_files.iter().any(|public| ancestors(plain(path)).any(|above| above == plain(public)))
        }
        ValueOrigin::Unclear(_) | ValueOrigin::Identity(_) | ValueOrigin::Withheld(_) => false,
        ValueOrigin::Outputs(_) | ValueOrigin::Account => true,
    }
}

/// Whether the value would differ from a manual Terragrunt run. Declaring it public does not make it correct.
pub(crate) const fn differs_from_manual_run(origin: &ValueOrigin) -> bool {
    matches!(origin, ValueOrigin::Identity(_) | ValueOrigin::Withheld(_))
}

/// Describes an origin, and returns the entry and the setting that would declare it public. A command is named only by
/// its first word, because its arguments can be secrets.
fn describe(origin: &ValueOrigin) -> (String, Option<(&str, &'static str)>) {
    match origin {
        ValueOrigin::Environment(name) | ValueOrigin::Withheld(name) => {
            (format!("the environment variable `{name}`"), Some((name, "public_env")))
        }
        ValueOrigin::Command(words) => match words.first() {
            Some(binary) => (format!("the command `{binary}`"), Some((binary, "public_commands"))),
            None => ("a command with a computed name".to_owned(), None),
        },
        ValueOrigin::File(path) => {
            (format!("`{path}`, which is encrypted or is not in the repository"), Some((path, "public_files")))
        }
        ValueOrigin::Unclear(subject) => (subject.clone(), None),
        ValueOrigin::Outputs(_) => ("a dependency".to_owned(), None),
        ValueOrigin::Account => ("the account".to_owned(), None),
        ValueOrigin::Identity(function) => (format!("`{function}()`"), None),
    }
}

/// Explains why a value with these origins would differ from a manual run, and how to fix that.
pub(crate) fn explain_difference(origins: &OriginSet) -> Option<String> {
    origins.iter().find_map(|origin| match origin {
        ValueOrigin::Identity(function) if function == ACCOUNT_FUNCTION => Some(format!(
            "depends on `{function}()`, which would give the proposer's account. The function returns the workspace's account only if you propose to \
             a workspace that you are allowed to read, and call the function in the unit, not in a stack"
        )),
        ValueOrigin::Identity(function) => Some(format!(
            "depends on `{function}()`, which would give the proposer's identity. Write the value, or use a data source such as \
             `aws_caller_identity` in the module"
        )),
        ValueOrigin::Withheld(name) => Some(format!(
            "depends on the environment variable `{name}`, which the CI job does not pass on. If the variable is not a secret, add `{name}` \
             to `public_env` in `plangate.yaml` of the target branch"
        )),
        _ => None,
    })
}

/// Explains why a value with these origins can be a secret, and how to declare it public. Returns `None` for a public
/// value. `input` is the value's name, if it is an input.
pub(crate) fn secret_reason(
    origins: &OriginSet,
    input: Option<&str>,
    repository: &RepositorySettings,
) -> Option<String> {
    if let Some(difference) = explain_difference(origins) {
        return Some(difference);
    }

    let (causes, entries): (Vec<String>, Vec<_>) =
        origins.iter().filter(|origin| !is_public(origin, repository)).map(describe).unzip();
    if causes.is_empty() || repository.terragrunt.public_inputs.iter().any(|public| Some(public.trim()) == input) {
        return None;
    }

    let entries = entries.into_iter().collect::<Option<Vec<_>>>().or_else(|| Some(vec![(input?, "public_inputs")]));
    let advice = entries.map_or("Pass the value to the module as an input instead".to_owned(), |entries| {
        let entries = entries.iter().map(|(name, list)| format!("`{name}` to `terragrunt.{list}`"));
        format!("If the value is not a secret, add {} in `plangate.yaml`", Vec::from_iter(entries).join(" and "))
    });
    Some(format!("depends on {}. {advice}", causes.join(" and ")))
}
