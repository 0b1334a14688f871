//! The top-level help. `plangate` and `-h` fit a small terminal. `--help` has every command, an example, the options and the exit codes.

use clap::Command;

/// The commands of the short help, by group.
const FIRST: [(&str, &[&str]); 2] = [
    ("Without an installation", &["review"]),
    ("Every day", &["status", "propose", "show", "approve", "reject", "console"]),
];

const SHORT_FOOTER: &str = "\
Start with:  plangate review tfplan

All commands, options and exit codes:  plangate --help";

/// The commands that the help lists with their summaries, in order.
const EVERYDAY: [&str; 12] =
    ["review", "propose", "status", "runs", "show", "log", "approve", "reject", "cancel", "console", "repo", "docs"];

/// The other commands, by group.
const GROUPS: [(&str, &[&str]); 7] = [
    ("Runs", &["watch", "renew", "rollback", "drift", "reassemble", "dismiss"]),
    ("Workspaces", &["workspace", "output", "state", "profile", "config", "schema"]),
    ("Policies", &["policy", "guard", "reviewer", "approvers"]),
    ("Access", &["whoami", "grant", "principal", "group", "people"]),
    ("Operations", &["freeze", "unfreeze", "gate", "break-glass", "purge-bundle", "slack"]),
    ("Audit", &["audit", "annotate"]),
    ("Tools", &["ci", "prices", "project", "bundle", "conformance", "completions", "man"]),
];

const EXAMPLE: &str = "  plangate review tfplan            # review a local plan; needs no setup
  plangate propose -w shop --watch  # plan this directory in workspace shop
  plangate approve RUN --watch      # a teammate approves, and plangate applies";

/// The width of an everyday command's name, with the spaces after it.
const NAME_WIDTH: usize = 9;
/// The width of a group's title, with its colon and the spaces after it.
const TITLE_WIDTH: usize = 13;

/// Gives the top-level command the layout of `plangate` and `-h`.
pub(crate) fn short(command: Command) -> Command {
    let groups = FIRST.map(|(title, names)| with_summaries(&command, title, names)).join("\n");
    command.help_template(format!("{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{groups}\n{SHORT_FOOTER}"))
}

fn with_summaries(command: &Command, title: &str, names: &[&str]) -> String {
    let (header, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());

    let mut text = format!("{header}{title}:{header:#}\n");
    for command in names.iter().filter_map(|name| command.find_subcommand(name)) {
        let about = command.get_about().map(ToString::to_string).unwrap_or_default();
        text += &format!("  {literal}{:<NAME_WIDTH$}{literal:#}{about}\n", command.get_name());
    }
    text
}

/// Gives it the layout of `--help`.
pub(crate) fn long(command: Command) -> Command {
    let (header, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());

    let mut commands = with_summaries(&command, "Everyday commands", &EVERYDAY);
    commands += &format!("\n{header}Example:{header:#}\n{EXAMPLE}\n");

    commands += &format!("\n{header}Other commands:{header:#}\n");
    for (title, names) in GROUPS {
        let title = format!("{title}:");
        let names: Vec<String> = names.iter().map(|name| format!("{literal}{name}{literal:#}")).collect();
        commands += &format!("  {title:<TITLE_WIDTH$}{}\n", names.join(", "));
    }

    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{commands}\n{header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    use super::*;
    use crate::args::Cli;

    /// The output of `-h` and of `--help`.
    fn helps() -> [String; 2] {
        [short(Cli::command()).render_help().to_string(), long(Cli::command()).render_long_help().to_string()]
    }

    #[test]
    fn the_help_starts_with_everyday_commands_and_an_example_and_names_every_other_command_once() {
        let command = Cli::command();
        let mut expected: Vec<&str> =
            command.get_subcommands().filter(|command| !command.is_hide_set()).map(Command::get_name).collect();
        expected.sort_unstable();

        let [_, help] = helps();
        // The first two paragraphs are the description and the usage.
        let sections: Vec<&str> = help.split("\n\n").collect();
        let everyday = sections[2].strip_prefix("Everyday commands:\n").expect(&help);
        let example = sections[3].strip_prefix("Example:\n").expect(&help);
        let others = sections[4].strip_prefix("Other commands:\n").expect(&help);

        let mut named = Vec::new();
        for line in everyday.lines() {
            let (name, summary) = line.trim_start().split_once(' ').expect(line);
            let about = command.find_subcommand(name).and_then(Command::get_about).expect(line);
            assert_eq!(summary.trim_start(), about.to_string());
            named.push(name);
        }
        assert!((10..=14).contains(&named.len()), "{help}");

        for name in ["review", "propose", "approve"] {
            assert!(example.contains(&format!("plangate {name} ")), "{help}");
        }

        named.extend(others.lines().flat_map(|line| line.split_once(':').expect(line).1.trim_start().split(", ")));
        named.sort_unstable();
        assert_eq!(named, expected);
    }

    #[test]
    fn the_help_fits_into_80_columns() {
        for help in helps() {
            for line in help.lines() {
                assert!(line.chars().count() <= 80, "{line}");
            }
        }
    }

    #[test]
    fn the_examples_are_valid_commands() {
        let command = Cli::command();
        let of_commands = command.get_subcommands().filter_map(Command::get_after_help).map(ToString::to_string);
        let examples = Vec::from_iter(of_commands.chain([EXAMPLE.to_owned()])).join("\n");
        for line in examples.lines().filter(|line| line.starts_with("  plangate ")) {
            let line = line.split(" # ").next().unwrap().replace("RUN", "latest");
            // A quoted argument is the last one of its line.
            let (words, quoted) =
                line.split_once('"').map_or((line.as_str(), None), |(words, rest)| (words, Some(rest)));
            let parsed = Cli::command().try_get_matches_from(words.split_whitespace().chain(quoted));
            assert!(parsed.is_ok(), "{line}: {parsed:?}");
        }
    }
}
