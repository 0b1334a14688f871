//! Decides from the files alone whether the text of an engine's error may be shown. A failed plan has no values to search for, so a text
//! is withheld if a secret can reach it, even unchanged.

use plangate_base::coded_enum;
use plangate_hcl::{Attribute, Block, Body, Expression};

use crate::declared::DeclaredSecrets;
use crate::declared::arguments::SecretArgument;
use crate::log::titles::{Repeats, classify};
use crate::policy::RedactionPolicy;
use crate::search::{SecretSearch, SensitiveText};
use crate::sources::credentials::find_credentials;
use crate::sources::provider_results::can_compute_anything;
use crate::taint::{Configuration, Exposure, Reach, TaintAnalysis};

const ALL_LINES: [usize; 2] = [0, usize::MAX];
/// These providers take no credentials from their environment.
const LOCAL_PROVIDERS: [&str; 4] = ["archive", "local", "time", "tls"];
const CONDITIONS: [&str; 3] = ["assert", "precondition", "postcondition"];

coded_enum! {
    /// Why the text of an error is not shown.
    pub enum Withholding {
        /// A secret can reach it.
        Secret = "secret",
        /// A result of a provider, or the content of a file, can reach it.
        UnseenValue = "unseen-value",
        /// It is about a variable file, or a value from the command line.
        VariableFile = "variable-file",
        /// It is about the settings of a provider or a backend, or comes from a provider that can repeat anything.
        Provider = "provider",
        /// It has no place in the configuration.
        NoPlace = "no-place",
        /// The files that were planned are missing, differ, or cannot be parsed.
        NoFiles = "no-files",
    }
}

/// A warning or an error, unredacted.
pub struct EngineError<'e> {
    pub title: &'e str,
    pub detail: &'e str,
}

/// Where secrets can get in one configuration.
pub struct ErrorTexts {
    configuration: Configuration,
    declared: DeclaredSecrets,
    literals: SecretSearch,
    /// The reach of declared secrets, and that of possible ones.
    analyses: [(TaintAnalysis, Withholding); 2],
}

impl ErrorTexts {
    /// Returns `None` if a module that `configuration` calls is missing, because that can declare any input a secret.
    pub fn new(configuration: Configuration, policy: &RedactionPolicy) -> Option<Self> {
        let declared = configuration.has_all_modules().then(|| DeclaredSecrets::new(&configuration, policy))?;
        let literals = SecretSearch::from_texts(&Vec::from_iter(declared.texts.iter().map(SensitiveText::new)));
        let analyses = [(Reach::Declared, Withholding::Secret), (Reach::Possible, Withholding::UnseenValue)]
            .map(|(reach, why)| (TaintAnalysis::reach(&configuration, &declared.sources, reach), why));
        Some(Self { configuration, declared, literals, analyses })
    }

    /// Judges an error without a place.
    pub fn why_withheld(&self, error: &EngineError<'_>) -> Option<Withholding> {
        let why = match error.title {
            // It has only addresses, and an instance key is a value.
            cycle
                if cycle.starts_with("Cycle: ")
                    && error.detail.is_empty()
                    && !cycle.replace("provider[\"", "").contains("[\"") =>
            {
                None
            }
            "Inconsistent dependency lock file" | "Required plugins are not installed" => None,
            // The errors of other backends quote their URLs.
            "Error acquiring the state lock"
                if self.configuration.backends().all(|one| matches!(one.label(), Some("s3" | "local"))) =>
            {
                self.reached("terraform", ALL_LINES)
            }
            _ => Some(Withholding::NoPlace),
        };
        why.or_else(|| self.found_in(error))
    }

    /// Judges an error in a `file` of the module at `prefix`. Without a `line`, as in JSON syntax, it can be about any block there.
    pub fn why_withheld_at(
        &self,
        error: &EngineError<'_>,
        prefix: &str,
        file: &Body,
        line: Option<usize>,
    ) -> Option<Withholding> {
        // An error at a line can be about any block that begins there, or else about the last one above it.
        let start = file.blocks.iter().map(|block| block.line).filter(|start| Some(*start) <= line).max();
        let blocks = Vec::from_iter(file.blocks.iter().filter(|block| line.is_none() || Some(block.line) == start));
        let scoped = blocks.iter().filter(|block| block.kind == "check").flat_map(|block| block.body.blocks_of("data"));
        let scoped = scoped.filter(|block| line.is_none_or(|line| overlap(lines_of(block), [line; 2])));

        let why =
            blocks.iter().copied().chain(scoped).filter_map(|block| self.in_block(error, prefix, block, line)).min();
        why.or(blocks.is_empty().then_some(Withholding::NoPlace)).or_else(|| self.found_in(error))
    }

    /// Returns the name of the argument in `file` that an error is about, if its provider keeps that secret.
    pub fn secret_argument(error: &EngineError<'_>, file: &Body, line: Option<usize>) -> Option<String> {
        let text = [error.title, error.detail].concat();
        let mut arguments = file.blocks.iter().flat_map(|block| SecretArgument::of_block("", block));
        arguments.find(|argument| argument.is_subject(line, &text)).map(|argument| argument.name)
    }

    fn in_block(
        &self,
        error: &EngineError<'_>,
        prefix: &str,
        block: &Block,
        line: Option<usize>,
    ) -> Option<Withholding> {
        let labels = block.labels.join(".");
        let attribute = line.and_then(|line| attribute_at(&block.body, line));
        let address = match block.kind.as_str() {
            "provider" | "terraform" => return Some(Withholding::Provider),
            "locals" => match attribute {
                Some(local) => format!("{prefix}local.{}", local.key),
                None => {
                    let locals = block.body.attributes.iter();
                    return locals
                        .filter_map(|one| self.reached(&format!("{prefix}local.{}", one.key), ALL_LINES))
                        .min();
                }
            },
            "resource" => format!("{prefix}{labels}"),
            kind if labels.is_empty() => format!("{prefix}{kind}"),
            kind => format!("{prefix}{kind}.{labels}"),
        };
        let own_lines = attribute.map(|one| [one.line, one.end_line]);
        let input = |one: &Attribute| self.reached_variable(&format!("{address}."), &one.key);

        if matches!(
            error.title,
            "Module not installed" | "No value for required variable" | "Output refers to sensitive values"
        ) {
            return None;
        }
        let is_public_variable = |name: &str| self.reached_variable(prefix, name).is_none();
        if line.is_some() && has_only_names(error, attribute, &is_public_variable) {
            // A secret that lacks its quotes is a name.
            let is_secret = own_lines.is_some_and(|lines| self.is_declared(&address, lines))
                || attribute.is_some_and(|one| self.is_declared(&format!("{address}.var.{}", one.key), ALL_LINES))
                || block.kind == "variable" && self.is_declared(&format!("{prefix}var.{labels}"), ALL_LINES);
            return is_secret.then_some(Withholding::Secret).or_else(|| self.reached_key(prefix));
        }

        let is_of_engine = classify(error.title).is_some();
        let why = match (block.kind.as_str(), line.and_then(|line| condition_at(&block.body, line))) {
            ("variable", _) => self.reached_variable(prefix, &labels),
            ("module", _) => match attribute {
                Some(one) => input(one).or_else(|| self.reached(&address, [one.line, one.end_line])),
                None => block.body.attributes.iter().filter_map(input).chain(self.reached(&address, ALL_LINES)).min(),
            },
            (_, Some(condition)) => {
                let message = condition.body.value("error_message").and_then(Expression::as_str);
                let is_literal = is_of_engine && message.is_some_and(|text| text.trim() == error.detail.trim());
                self.reached(&address, lines_of(condition)).filter(|why| !is_literal || *why == Withholding::Secret)
            }
            _ if is_of_engine => self.reached(&address, own_lines.unwrap_or(ALL_LINES)),
            ("resource" | "data" | "ephemeral" | "action" | "import", _) => {
                self.reached(&address, ALL_LINES).or_else(|| self.through_provider(block))
            }
            _ => self.reached(&address, ALL_LINES),
        };
        why.or_else(|| self.reached_key(&address))
    }

    /// A provider can repeat its own settings and the id of an import. An unknown one can repeat its environment too.
    fn through_provider(&self, block: &Block) -> Option<Withholding> {
        let kind = block.label().unwrap_or_default();
        if kind == "terraform_data" {
            return None;
        }

        let provider = kind.split('_').next();
        let has_secret_settings = self.configuration.modules.iter().any(|module| {
            let mut all = module.config.blocks_of("provider");
            let address = format!("{}provider", module.prefix);
            all.any(|one| {
                (one.label() == provider || block.body.value("provider").is_some())
                    && self.reached(&address, lines_of(one)).is_some()
            })
        });
        let can_repeat_anything = kind.is_empty()
            || can_compute_anything(kind) && !LOCAL_PROVIDERS.contains(&provider.unwrap_or_default())
            || provider == Some("helm");
        (has_secret_settings || can_repeat_anything)
            .then_some(Withholding::Provider)
            .or_else(|| self.reached("import", ALL_LINES))
    }

    fn is_declared(&self, address: &str, lines: [usize; 2]) -> bool {
        self.declared.lines.get(address).is_some_and(|all| all.iter().any(|own| overlap(*own, lines)))
    }

    /// Judges the arguments in some `lines` of the definition at `address`.
    fn reached(&self, address: &str, lines: [usize; 2]) -> Option<Withholding> {
        self.first_reason(|analysis| {
            let from_here = analysis.blocks.lines.range((address.to_owned(), [0; 2], Exposure::Decodes)..);
            self.is_declared(address, lines)
                || from_here.take_while(|(block, ..)| block == address).any(|(_, own, _)| overlap(*own, lines))
        })
    }

    /// Judges the value of a variable, and its validations.
    fn reached_variable(&self, prefix: &str, name: &str) -> Option<Withholding> {
        self.first_reason(|analysis| analysis.reaches_variable(&format!("{prefix}var.{name}")))
            .or_else(|| self.reached(&format!("{prefix}variable.{name}"), ALL_LINES))
    }

    /// A text can have the address of an instance.
    fn reached_key(&self, address: &str) -> Option<Withholding> {
        self.first_reason(|analysis| analysis.blocks.has_key_in(address.trim_end_matches('.')))
    }

    fn first_reason(&self, is_reached: impl Fn(&TaintAnalysis) -> bool) -> Option<Withholding> {
        self.analyses.iter().find_map(|(analysis, why)| is_reached(analysis).then_some(*why))
    }

    fn found_in(&self, error: &EngineError<'_>) -> Option<Withholding> {
        let has_secret = |text: &str| self.literals.is_in(text) || !find_credentials(text).is_empty();
        (has_secret(error.title) || has_secret(error.detail)).then_some(Withholding::Secret)
    }
}

/// Whether the text can repeat only names, and paths that are no secrets.
fn has_only_names(
    error: &EngineError<'_>,
    attribute: Option<&Attribute>,
    is_public_variable: &dyn Fn(&str) -> bool,
) -> bool {
    match error.title {
        "Unsupported attribute" => error.detail.starts_with("This object has no argument, nested block, or exported"),
        "Invalid count argument" | "Invalid for_each argument" => {
            error.detail.contains("cannot be determined until apply")
        }
        "Invalid function argument" => {
            error.detail.starts_with("Invalid value for \"path\" parameter: no file exists")
                && attribute.is_some_and(|one| has_public_paths(&one.value, is_public_variable))
        }
        title => classify(title) == Some(Repeats::Nothing),
    }
}

fn has_public_paths(expression: &Expression, is_public_variable: &dyn Fn(&str) -> bool) -> bool {
    let is_fixed = |part: &Expression| match part.reference() {
        Some(("var", name)) => is_public_variable(name),
        other => part.as_str().is_some() || matches!(other, Some(("path", _))),
    };
    let path = match expression {
        Expression::Call(call) if call.name.contains("file") => call.arguments.first(),
        _ => None,
    };
    path.is_none_or(
        |path| if let Expression::Template(parts) = path { parts.iter().all(is_fixed) } else { is_fixed(path) },
    ) && expression.parts().into_iter().all(|part| has_public_paths(part, is_public_variable))
}

const fn overlap([first, last]: [usize; 2], [other_first, other_last]: [usize; 2]) -> bool {
    first <= other_last && other_first <= last
}

fn lines_of(block: &Block) -> [usize; 2] {
    let ends = block.body.attributes.iter().map(|one| one.end_line).chain(block.body.blocks.iter().flat_map(lines_of));
    [block.line, ends.max().unwrap_or(block.line)]
}

fn attribute_at(body: &Body, line: usize) -> Option<&Attribute> {
    let own = body.attributes.iter().find(|one| (one.line..=one.end_line).contains(&line));
    own.or_else(|| body.blocks.iter().find_map(|block| attribute_at(&block.body, line)))
}

fn condition_at(body: &Body, line: usize) -> Option<&Block> {
    let block = body.blocks.iter().find(|block| overlap(lines_of(block), [line; 2]))?;
    if CONDITIONS.contains(&block.kind.as_str()) { Some(block) } else { condition_at(&block.body, line) }
}
