//! Names the programs that a block runs, so that people know what the runner's image needs.

use plangate_hcl::eval::{AbstractValue, ValueShape};
use plangate_hcl::{Block, Expression};

use crate::configuration::programs::exec_command;

/// Tools that count wherever a command or its script names them. Telling all commands from their arguments would need a shell.
const USUAL_TOOLS: [&str; 24] = [
    "ansible-playbook",
    "aws",
    "az",
    "bash",
    "curl",
    "gcloud",
    "git",
    "helm",
    "jq",
    "jsonnet",
    "kubectl",
    "mysql",
    "npm",
    "npx",
    "openssl",
    "pip",
    "pip3",
    "psql",
    "python",
    "python3",
    "ruby",
    "wget",
    "yarn",
    "yq",
];

const SHELL_WORDS: [&str; 22] = [
    ".", "case", "cd", "do", "done", "echo", "elif", "else", "esac", "exit", "export", "fi", "for", "if", "printf",
    "set", "source", "test", "then", "true", "until", "while",
];

/// Returns the possible texts of a value, in order if it is a list. A gap becomes `?`.
pub(super) fn texts(value: &AbstractValue) -> Vec<String> {
    match value.single_shape() {
        Some(ValueShape::Tuple(items)) => items.iter().flat_map(texts).collect(),
        _ => value.nested_strings().iter().map(|text| text.fill_gaps("?")).collect(),
    }
}

/// Returns the literal texts in an expression, for a block that cannot be evaluated.
pub(crate) fn literal_texts(expression: &Expression) -> Vec<String> {
    let mut texts = Vec::new();
    expression.visit(&mut |part| texts.extend(part.as_str().map(str::to_owned)));
    texts
}

/// Returns each program with its line. `None` is one whose name is not known.
pub(crate) fn in_block(
    block: &Block,
    texts: &dyn Fn(&Expression) -> Vec<String>,
    read_script: &dyn Fn(&str) -> Option<Vec<u8>>,
) -> Vec<(Option<String>, usize)> {
    let argument = |block: &Block, name| block.body.value(name).map(texts);
    let own = match (block.kind.as_str(), block.label().unwrap_or_default()) {
        ("provider", _) if has_exec(block) => Some(exec_command(&block.body).map(texts).unwrap_or_default()),
        ("data", "external") => Some(argument(block, "program").unwrap_or_default()),
        ("data" | "resource" | "ephemeral" | "action", "local_command" | "local_exec" | "shell_script") => {
            Some(argument(block, "command").or_else(|| argument(block, "interpreter")).unwrap_or_default())
        }
        _ => None,
    };
    let provisioners =
        block.body.blocks_of("provisioner").filter(|inner| inner.label() == Some("local-exec")).map(|inner| {
            let interpreter = argument(inner, "interpreter").unwrap_or_else(|| vec!["sh".to_owned(), "-c".to_owned()]);
            ([interpreter, argument(inner, "command").unwrap_or_default()].concat(), inner.line)
        });

    let commands = own.map(|arguments| (arguments, block.line)).into_iter().chain(provisioners);
    commands
        .flat_map(|(arguments, line)| names(&arguments, read_script).into_iter().map(move |name| (name, line)))
        .collect()
}

fn has_exec(block: &Block) -> bool {
    let mut found = block.kind == "exec"
        || block.kind == "dynamic" && block.label() == Some("exec")
        || block.body.value("exec").is_some();
    block.body.visit(&mut |part, _| found |= part.field("exec").is_some());
    found || block.body.blocks.iter().any(has_exec)
}

fn names(arguments: &[String], read_script: &dyn Fn(&str) -> Option<Vec<u8>>) -> Vec<Option<String>> {
    let first = arguments.first().and_then(|first| program_name(first));
    let mut names = Vec::from_iter(first.clone());

    if first.is_some_and(|name| name.ends_with("sh")) {
        let inline = arguments.iter().skip_while(|argument| *argument != "-c").nth(1);
        // Behind a quote or `<<`, lines and separators can be data.
        let code =
            inline.and_then(|text| text.split(['"', '\'', '<', '#']).next()).unwrap_or_default().replace("\\\n", " ");
        let commands = code.split(['\n', ';', '|']).flat_map(|list| list.split("&&"));
        names.extend(
            commands.filter_map(|command| program_name(command.split_whitespace().find(|word| !word.contains('='))?)),
        );
    }
    for argument in arguments {
        names.extend(usual_tools(argument));
        for path in words(argument).filter(|word| word.contains(['.', '/']) && !word.starts_with('/')) {
            let script = read_script(path).and_then(|bytes| String::from_utf8(bytes).ok()).unwrap_or_default();
            let shebang = script.lines().next().and_then(|line| line.strip_prefix("#!")).unwrap_or_default();
            let interpreter = shebang.split_whitespace().filter_map(program_name).find(|name| name != "env");
            if path.ends_with(".sh") || interpreter.as_ref().is_some_and(|name| name.ends_with("sh")) {
                names.extend(usual_tools(&script));
            }
            names.extend(interpreter);
        }
    }
    if names.is_empty() { vec![None] } else { names.into_iter().map(Some).collect() }
}

/// Returns the name of a program that the image must have. A relative path is in the bundle.
fn program_name(word: &str) -> Option<String> {
    let name = if word.starts_with('/') { word.rsplit('/').next()? } else { word };
    let is_name = name.starts_with(|first: char| first.is_ascii_lowercase())
        && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._+-".contains(&byte));
    (is_name && !name.ends_with(".exe") && !SHELL_WORDS.contains(&name)).then(|| name.to_owned())
}

fn usual_tools(code: &str) -> impl Iterator<Item = String> {
    let lines = code.lines().filter(|line| !line.trim_start().starts_with('#'));
    lines.flat_map(words).filter(|word| USUAL_TOOLS.contains(word)).map(str::to_owned)
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| letter.is_whitespace() || "\"'`();|&".contains(letter))
}
