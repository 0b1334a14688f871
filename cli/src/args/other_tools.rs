//! Commands and options that people know from other tools, and what plangate has for them.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Command, Error};

use crate::manual::citations;

/// Commands of other tools.
const COMMANDS: &[(&[&str], &str)] = &[
    (&["plan"], "`plangate propose` plans a change; add `--plan-only` for a plan that can never be applied"),
    (
        &["apply", "confirm"],
        "`plangate approve RUN` shows a run's plan and, once you confirm, applies exactly that plan",
    ),
    (&["destroy"], "`plangate propose --destroy` plans to destroy everything, and approving the run applies that plan"),
    (&["discard"], "`plangate reject RUN` rejects a run, and `plangate cancel RUN` withdraws your own"),
    (
        &["unlock", "force-unlock"],
        "`plangate state unlock NAME ID` removes a stale state lock, `plangate workspace get NAME` shows which run holds the workspace \
         lock, and the comment `/plangate unlock` releases a pull request's workspace reservation",
    ),
    (
        &["login", "logout", "auth"],
        "plangate uses the same credentials as the AWS CLI: run `aws login` or `aws sso login`, or set AWS_PROFILE",
    ),
    (&["open", "diff", "view"], "`plangate show RUN` shows a run with its changes"),
    (&["revert", "undo"], "`plangate rollback NAME` proposes the configuration from before the last apply"),
    (
        &["init", "get"],
        "`plangate propose` needs no initialization, because each run initializes the configuration itself",
    ),
    (&["validate", "test"], "`plangate propose --plan-only --watch` shows whether a configuration can be planned"),
    (&["refresh"], "`plangate propose --refresh-only` plans an update of the state"),
    (
        &["taint", "replace"],
        "`plangate propose --replace ADDRESS` plans to replace a resource; see docs/guides/state-surgery.md",
    ),
    (
        &["untaint"],
        "propose a `removed` and an `import` block, as in docs/guides/state-surgery.md#keep-a-tainted-resource",
    ),
    (&["import", "state import"], "propose an `import` block, as in docs/guides/state-surgery.md"),
    (
        &["state mv"],
        "propose a `moved` block, or for another workspace a `removed` and an `import` block, as in docs/guides/state-surgery.md",
    ),
    (
        &["state rm"],
        "propose a `removed` block with `destroy = false`, also if the resource can no longer be read, as in docs/guides/state-surgery.md",
    ),
    (
        &["state pull", "state push", "state replace-provider"],
        "only runs can read or change a workspace's state; see docs/guides/state-surgery.md",
    ),
    (
        &["people list", "people ls", "people show", "people get"],
        "`plangate principal list` lists the people and their identities, and `plangate grant list` their permissions",
    ),
    (
        &["people add", "people create", "people new", "people invite"],
        "add the person under `people` in `deploy.json`, and run `plangate-install`; see docs/guides/people.md",
    ),
    (
        &["workspace create", "workspace new", "workspace add"],
        "`plangate repo init` adds workspaces to `deploy.json`, and `plangate-install` creates them; see docs/guides/workspaces.md",
    ),
    (&["workspace select"], "each command names its workspace, with `--workspace` or in `plangate.yaml`"),
    (&["version"], "`plangate --version` shows the version"),
];

/// Verbs that mean the same. A group of commands has one of them.
const SYNONYMS: [&[&str]; 4] = [
    &["get", "show", "describe", "view", "inspect"],
    &["list", "ls"],
    &["put", "create", "add", "new", "set", "update"],
    &["delete", "remove", "rm"],
];

/// Options of the engines that `propose` has under the same name, with two dashes.
const SAME: [&str; 7] = ["var", "var-file", "destroy", "replace", "refresh-only", "target", "exclude"];

/// Options of the engines that plangate does not have.
const OPTIONS: &[(&[&str], &str)] = &[
    (&["auto-approve"], "approve the run with `plangate approve RUN`, or turn on auto-approval for the workspace"),
    (&["out"], "plangate keeps the plan file itself, and `plangate approve RUN` applies it"),
    (&["chdir"], "pass the directory as an argument: `plangate propose DIRECTORY`"),
    (&["lock", "lock-timeout"], "plangate handles locking itself, by queuing the runs of each workspace"),
    (&["state", "state-out", "backend-config", "backend"], "plangate manages the backend and state of each workspace"),
    (
        &["refresh"],
        "plangate always refreshes the state, because findings depend on what really exists. To forget a resource whose refresh fails, see docs/guides/forget-resources.md#forget-a-resource-that-cannot-be-refreshed",
    ),
    (&["no-color"], "set NO_COLOR=1"),
    (&["parallelism"], "set `parallelism` in the workspace's settings"),
    (&["input", "compact-warnings"], "plangate sets this option itself when it runs OpenTofu or Terraform"),
];

/// The arguments, with two dashes before the options that `propose` shares with the engines, which have one.
pub(crate) fn with_two_dashes(arguments: impl Iterator<Item = OsString>) -> Vec<OsString> {
    let mut arguments: Vec<OsString> = arguments.collect();
    if first_word(&arguments) != Some("propose") {
        return arguments;
    }
    for argument in arguments.iter_mut().take_while(|argument| *argument != "--") {
        let name = argument.to_str().and_then(|text| text.strip_prefix('-')).and_then(|text| text.split('=').next());
        if name.is_some_and(|name| SAME.contains(&name)) {
            let mut long = OsString::from("-");
            long.push(&argument);
            *argument = long;
        }
    }
    arguments
}

/// The arguments that are neither an option nor the value of `--api`.
fn command_words(arguments: &[OsString]) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = arguments.iter().skip(1).filter_map(|argument| argument.to_str());
    while let Some(argument) = rest.next() {
        if argument == "--api" {
            rest.next();
        } else if !argument.starts_with('-') {
            words.push(argument);
        }
    }
    words
}

fn first_word(arguments: &[OsString]) -> Option<&str> {
    command_words(arguments).first().copied()
}

/// The command up to its unknown word: `state mv` for `mv` in `plangate state mv a b`.
fn command_up_to(arguments: &[OsString], unknown: &str) -> Option<String> {
    let words = command_words(arguments);
    let last = words.iter().position(|word| *word == unknown)?;
    Some(words.get(..=last)?.join(" "))
}

/// An error of clap, or a better one if the arguments are those of another tool.
pub(crate) fn explained(error: Error, arguments: &[OsString], command: &mut Command) -> Error {
    let reason = match (error.kind(), error.get(ContextKind::InvalidSubcommand)) {
        (ErrorKind::InvalidSubcommand, Some(ContextValue::String(unknown))) => {
            let name = command_up_to(arguments, unknown).unwrap_or_default();
            let instead = meaning(COMMANDS, &name).map(str::to_owned).or_else(|| in_group(command, &name));
            instead.map(|instead| format!("plangate has no command `{name}`: {instead}"))
        }
        (ErrorKind::UnknownArgument, _) => arguments.iter().skip(1).find_map(|argument| {
            let name = argument.to_str()?.strip_prefix('-')?.trim_start_matches('-').split('=').next()?;
            let instead = match (first_word(arguments), name) {
                (Some("config"), "auto-approve") => "use `--yes`",
                _ => meaning(OPTIONS, name)?,
            };
            Some(format!("plangate has no option `-{name}`: {instead}"))
        }),
        (ErrorKind::ArgumentConflict, _) if lacks_again(arguments) => Some(
            "`--make-current` needs an earlier run without changes: run `plangate propose DIRECTORY --plan-only --watch`, and then \
             `plangate propose --again RUN --make-current`"
                .to_owned(),
        ),
        _ => None,
    };
    match reason {
        Some(reason) => {
            let hint = citations::last(&reason).map(|cited| format!("\n{}", citations::hint(cited)));
            command.error(ErrorKind::InvalidValue, format!("{reason}{}", hint.unwrap_or_default()))
        }
        None => with_nearest_command(error),
    }
}

fn lacks_again(arguments: &[OsString]) -> bool {
    let has =
        |option: &str| arguments.iter().any(|argument| argument.to_string_lossy().split('=').next() == Some(option));
    has("--make-current") && !has("--again")
}

/// What a group of commands has in place of the last word of `name`: a synonym, or else all its commands.
fn in_group(command: &Command, name: &str) -> Option<String> {
    let (group, unknown) = name.rsplit_once(' ')?;
    let commands = group.split(' ').try_fold(command, Command::find_subcommand)?.get_subcommands();
    let known = commands.filter(|one| !one.is_hide_set()).map(Command::get_name).filter(|name| *name != "help");
    let known = Vec::from_iter(known);

    let mut synonyms = SYNONYMS.iter().filter(|verbs| verbs.contains(&unknown)).flat_map(|verbs| *verbs);
    Some(match synonyms.find(|verb| known.contains(verb)) {
        Some(verb) => format!("use `plangate {group} {verb}`"),
        None => format!("`plangate {group}` has the commands {}", known.join(", ")),
    })
}

/// The error with only the nearest of the commands that clap suggests, which is the last one.
fn with_nearest_command(mut error: Error) -> Error {
    let nearest = match error.get(ContextKind::SuggestedSubcommand) {
        Some(ContextValue::Strings(names)) => names.last().cloned(),
        _ => None,
    };
    if let Some(nearest) = nearest {
        error.insert(ContextKind::SuggestedSubcommand, ContextValue::Strings(vec![nearest]));
    }
    error
}

fn meaning(table: &[(&[&str], &'static str)], name: &str) -> Option<&'static str> {
    table.iter().find(|(names, _)| names.contains(&name)).map(|(_, meaning)| *meaning)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::args::Cli;

    fn words(text: &str) -> Vec<OsString> {
        text.split_whitespace().map(OsString::from).collect()
    }

    #[test]
    fn options_of_the_engines_get_two_dashes_only_in_proposals() {
        let changed = |text: &str| with_two_dashes(words(text).into_iter());
        assert_eq!(
            changed("plangate --api x propose -var a=1 -var-file=b -destroy . -w shop -- -var"),
            words("plangate --api x propose --var a=1 --var-file=b --destroy . -w shop -- -var")
        );
        assert_eq!(changed("plangate show -target=x"), words("plangate show -target=x"));
    }

    #[test]
    fn only_the_nearest_command_is_suggested() {
        for (written, nearest) in [("aprove", "approve"), ("prpose", "propose"), ("audti", "audit")] {
            let arguments = words(&format!("plangate {written} x"));
            let mut command = Cli::command();
            let error = command.try_get_matches_from_mut(&arguments).unwrap_err();
            let text = explained(error, &arguments, &mut command).to_string();
            assert!(text.contains(&format!("a similar subcommand exists: '{nearest}'")), "{text}");
        }
    }

    #[test]
    fn an_unknown_command_of_any_group_leads_to_one_that_exists() {
        let explain = |text: &str| {
            let (arguments, mut command) = (words(&format!("plangate {text}")), Cli::command());
            let error = command.try_get_matches_from_mut(&arguments).unwrap_err();
            explained(error, &arguments, &mut command).to_string()
        };
        for (written, instead) in [
            ("workspace show shop", "`plangate workspace get`"),
            ("state get shop a.b", "`plangate state show`"),
            ("grant create", "`plangate grant put`"),
            ("people list", "`plangate principal list`"),
            ("workspace create shop", "`plangate repo init`"),
        ] {
            assert!(explain(written).contains(instead), "{}", explain(written));
        }

        let command = Cli::command();
        // `audit` also takes a run.
        for group in command.get_subcommands().filter(|one| one.get_positionals().next().is_none()) {
            for known in group.get_subcommands().filter(|one| !one.is_hide_set()) {
                let text = explain(&format!("{} nonsense", group.get_name()));
                assert!(text.contains(known.get_name()), "{text}");
            }
        }
    }

    /// The error of `plangate propose` with these options.
    fn refusal(options: &str) -> Option<String> {
        let arguments = with_two_dashes(words(&format!("plangate propose {options}")).into_iter());
        let mut command = Cli::command();
        let error = command.try_get_matches_from_mut(&arguments).err()?;
        Some(explained(error, &arguments, &mut command).to_string())
    }

    #[test]
    fn a_plan_without_a_refresh_is_not_mistaken_for_its_opposite() {
        for options in ["-refresh=false", "--refresh=false", "app --refresh false"] {
            let text = refusal(options).unwrap();
            assert!(text.contains("always refreshes") && !text.contains("refresh-only"), "{text}");
        }
        assert_eq!(refusal("-refresh-only"), None);
    }

    #[test]
    fn an_option_is_never_accepted_without_the_one_that_it_needs() {
        for other in ["", "app", "-w shop", "--var a=1", "--plan-only", "--destroy"] {
            assert!(refusal(&format!("{other} --make-current")).unwrap().contains("--again"), "{other}");
        }
        assert!(refusal("--plan-only --cancel-waiting").is_some());

        assert_eq!(refusal("--again latest --make-current --watch"), None);
        assert_eq!(refusal("app --urgent outage --cancel-waiting"), None);
    }

    #[test]
    fn no_name_of_another_tool_hides_a_command_or_an_option_of_plangate() {
        let command = Cli::command();
        for name in COMMANDS.iter().flat_map(|(names, _)| *names) {
            assert!(name.split(' ').try_fold(&command, Command::find_subcommand).is_none(), "{name}");
        }
        let propose = command.find_subcommand("propose").unwrap();
        let long: Vec<&str> = propose.get_arguments().filter_map(clap::Arg::get_long).collect();
        assert!(SAME.iter().all(|name| long.contains(name)));
        assert!(OPTIONS.iter().flat_map(|(names, _)| *names).all(|name| !long.contains(name)));
    }
}
