//! `--var` and `--var-file`. A later value wins, as with the engines.

use std::path::PathBuf;

use clap::{Arg, ArgAction, ArgMatches, Args, Command, Error, FromArgMatches, value_parser};

/// A value for a variable, as it is given on the command line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum ValueArgument {
    /// `--var NAME=VALUE`
    Variable(String),
    /// `--var-file FILE`
    File(PathBuf),
}

/// All of them, in their order.
#[derive(Debug, Clone, Default)]
pub(crate) struct ValueArguments(pub(crate) Vec<ValueArgument>);

impl Args for ValueArguments {
    fn augment_args(command: Command) -> Command {
        let variable = Arg::new("var").long("var").value_name("NAME=VALUE").action(ArgAction::Append);
        let file = Arg::new("var_file").long("var-file").value_name("FILE").action(ArgAction::Append);
        command
            .arg(variable.help("Set an input variable. Do not pass secrets here; configure them on the workspace"))
            .arg(
                file.value_parser(value_parser!(PathBuf))
                    .help("Set input variables from a file. If a variable is set twice, the last value wins"),
            )
    }

    fn augment_args_for_update(command: Command) -> Command {
        Self::augment_args(command)
    }
}

impl FromArgMatches for ValueArguments {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, Error> {
        let variables = matches.get_many::<String>("var").into_iter().flatten().cloned().map(ValueArgument::Variable);
        let files = matches.get_many::<PathBuf>("var_file").into_iter().flatten().cloned().map(ValueArgument::File);
        let places = |name| matches.indices_of(name).into_iter().flatten();
        let mut all: Vec<_> = places("var").zip(variables).chain(places("var_file").zip(files)).collect();
        all.sort_by_key(|(place, _)| *place);
        Ok(Self(all.into_iter().map(|(_, value)| value).collect()))
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), Error> {
        *self = Self::from_arg_matches(matches)?;
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_keep_their_order() {
        let command = ValueArguments::augment_args(Command::new("x"));
        let matches = command.get_matches_from(["x", "--var", "a=1", "--var-file=b.tfvars", "--var", "c=d=e"]);
        let variable = |text: &str| ValueArgument::Variable(text.to_owned());
        assert_eq!(
            ValueArguments::from_arg_matches(&matches).unwrap().0,
            [variable("a=1"), ValueArgument::File("b.tfvars".into()), variable("c=d=e")]
        );
    }
}
