//! The help of the program: its commands in groups.

use clap::Command;

/// The commands by their purpose, in the order of the help.
const GROUPS: [(&str, &[&str]); 4] = [
    (
        "Propose and decide",
        &[
            "status",
            "console",
            "propose",
            "repo",
            "reassemble",
            "rollback",
            "drift",
            "runs",
            "show",
            "watch",
            "log",
            "approve",
            "reject",
            "cancel",
            "renew",
            "dismiss",
            "output",
        ],
    ),
    (
        "Administration",
        &[
            "workspace",
            "approvers",
            "state",
            "policy",
            "reviewer",
            "grant",
            "principal",
            "group",
            "people",
            "profile",
            "config",
            "whoami",
            "freeze",
            "unfreeze",
            "gate",
            "purge-bundle",
            "slack",
        ],
    ),
    ("Audit", &["audit", "annotate"]),
    (
        "Without the API",
        &["review", "docs", "project", "guard", "bundle", "conformance", "break-glass", "schema", "completions", "man"],
    ),
];

/// The width of a command's name with the spaces after it.
const NAME: usize = 13;

/// The command with a help that lists its subcommands in groups.
pub(crate) fn grouped(command: Command) -> Command {
    let (header, literal) = (*command.get_styles().get_header(), *command.get_styles().get_literal());
    let mut commands = String::new();
    for (title, names) in GROUPS {
        commands += &format!("{header}{title}:{header:#}\n");
        for command in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let about = command.get_about().map(ToString::to_string).unwrap_or_default();
            commands += &format!("  {literal}{:<NAME$}{literal:#}{about}\n", command.get_name());
        }
        commands.push('\n');
    }
    command.help_template(format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{commands}{header}Options:{header:#}\n{{options}}{{after-help}}"
    ))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use clap::CommandFactory as _;

    use super::*;
    use crate::args::Cli;

    #[test]
    fn each_command_is_in_one_group() {
        let command = Cli::command();
        let names: BTreeSet<&str> =
            command.get_subcommands().filter(|command| !command.is_hide_set()).map(Command::get_name).collect();
        let grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| names.iter().copied()).collect();
        assert_eq!((grouped.iter().copied().collect::<BTreeSet<_>>(), grouped.len()), (names.clone(), names.len()));
    }

    #[test]
    fn the_help_fits_into_80_columns() {
        let help = grouped(Cli::command()).render_help().to_string();
        for line in help.lines() {
            assert!(line.chars().count() <= 80, "{line}");
        }
    }
}
