//! Lays out the commands that add or remove root modules, as numbered lists.

use plangate_api::{Instruction, Procedure};
use plangate_base::display::truncate;

use super::model::TEXT;
use crate::markdown::{fenced, sentences, take_fitting};

/// A procedure is shown whole or not at all, because a missing step could be the one that keeps a state.
pub(super) fn write(procedures: &[Procedure], room: usize) -> String {
    let (text, omitted) = take_fitting(procedures.iter().map(list), room);
    if omitted == 0 {
        text
    } else {
        text + "\nThis comment has no room for all steps. The log of the CI job has them.\n"
    }
}

fn list(procedure: &Procedure) -> String {
    let items = String::from_iter((1..).zip(&procedure.steps).map(|(number, step)| item(number, step)));
    format!("\n**{}**\n\n{items}", sentences(&truncate(&procedure.title, TEXT)))
}

/// The indentation keeps a block in its item, and a line with a slash from being a command on GitLab.
fn item(number: u32, step: &Instruction) -> String {
    let marker = format!("{number}. ");
    let block = if step.lines.is_empty() { String::new() } else { fenced("text", &step.lines.join("\n")) };
    let block = String::from_iter(block.lines().map(|line| format!("{}{line}\n", " ".repeat(marker.len()))));
    format!("{marker}{}\n{block}", sentences(&truncate(&step.text, TEXT)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_cannot_leave_its_block_and_is_never_cut() {
        let step = Instruction { text: "Run <b>this.".into(), lines: vec!["x '``` @all'".into(), "/close".into()] };
        let procedures = [Procedure { title: "To plan `a`".into(), steps: vec![step] }];
        let expected = "\n**To plan `a`**\n\n1. Run `<b>this`.\n   ````text\n   x '``` @all'\n   /close\n   ````\n";
        assert_eq!(write(&procedures, 1000), expected);
        assert!(!write(&procedures, expected.len() - 1).contains("@all"));
    }
}
