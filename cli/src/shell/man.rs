//! `plangate man`

use std::path::Path;

use clap::CommandFactory as _;
use clap_mangen::Man;

use crate::args::Cli;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;

/// Writes a manual page for each command, such as `plangate-audit-verify.1`.
pub(crate) fn man(console: &Console, folder: &Path) -> Result<Exit, CliError> {
    let pages = write_pages(folder)?;
    console.note(&format!("{pages} pages in {}", inert(&folder.to_string_lossy())));
    Ok(Exit::Success)
}

fn write_pages(folder: &Path) -> Result<u32, CliError> {
    std::fs::create_dir_all(folder)
        .map_err(|source| CliError::Write { path: inert(&folder.to_string_lossy()), source })?;
    let mut command = Cli::command().disable_help_subcommand(true);
    // This adds the global flags and the full name to each command.
    command.build();
    write_page(&command, folder)
}

/// Writes the pages of a command and of the commands below it. Returns their number.
fn write_page(command: &clap::Command, folder: &Path) -> Result<u32, CliError> {
    let name = command.get_display_name().unwrap_or_else(|| command.get_name()).to_owned();
    let path = folder.join(format!("{name}.1"));
    let unwritten = |source| CliError::Write { path: inert(&path.to_string_lossy()), source };
    let mut text = Vec::new();
    let source = format!("plangate {}", env!("CARGO_PKG_VERSION"));
    // The pages have no date, so that the same program always writes the same pages.
    Man::new(command.clone()).date("").source(source).render(&mut text).map_err(unwritten)?;
    std::fs::write(&path, text).map_err(unwritten)?;
    let visible = command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set());
    visible.map(|subcommand| write_page(subcommand, folder)).try_fold(1, |pages, below| Ok(pages + below?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::args::tests::{all_commands, flags};

    #[test]
    fn each_command_has_a_page_with_its_flags_and_arguments() {
        let folder = tempfile::tempdir().unwrap();
        let missing = folder.path().join("man/man1");
        let pages = write_pages(&missing).unwrap();
        let commands = all_commands();
        assert_eq!(pages as usize, commands.len());
        for (words, command) in &commands {
            let page = std::fs::read_to_string(missing.join(format!("{}.1", words.join("-")))).unwrap();
            // roff escapes hyphens.
            let page = page.replace("\\-", "-");
            for flag in flags(command) {
                assert!(page.contains(&flag), "{words:?} {flag}");
            }
            for argument in command.get_positionals().filter_map(|argument| argument.get_value_names()).flatten() {
                assert!(page.contains(argument.as_str()), "{words:?} {argument}");
            }
        }
        let again = tempfile::tempdir().unwrap();
        write_pages(again.path()).unwrap();
        let read = |folder: &Path| std::fs::read(folder.join("plangate-break-glass-print.1")).unwrap();
        assert_eq!(read(&missing), read(again.path()));
    }
}
