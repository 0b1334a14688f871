//! Terragrunt's own functions.

use std::path::Path;

use plangate_hcl::FunctionCall;
use plangate_hcl::eval::{AbstractValue, EvalScope, ValueOrigin};

use super::{InFile, clean};
use crate::building::environment::EnvValue;
use crate::building::source::Account;
use crate::building::terragrunt::origin::ACCOUNT_FUNCTION;
use crate::configuration::check::relative;
use crate::content::names::UNIT_FILE;

/// The functions whose results tell nothing but their arguments, or nothing secret. Any other one can read a secret.
const HARMLESS: &str = "abs abspath alltrue anytrue base64decode base64encode base64gzip base64sha256 base64sha512 basename bcrypt \
    can ceil chomp chunklist cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat constraint_check contains \
    csvdecode deep_merge dirname distinct element endswith flatten floor format formatdate formatlist get_default_retryable_errors \
    get_platform get_terragrunt_source_cli_flag get_working_dir indent index join jsondecode jsonencode keys length list log lookup lower \
    map matchkeys max md5 merge min nonsensitive one parseint pathexpand pow range regex regexall replace reverse rsadecrypt sensitive \
    setintersection setproduct setsubtract setunion sha1 sha256 sha512 signum slice sort split startswith strcontains strrev substr sum \
    textdecodebase64 textencodebase64 timeadd timecmp timestamp title tobool tolist tomap tonumber toset tostring transpose trim \
    trimprefix trimspace trimsuffix try upper urlencode uuid uuidv5 values yamldecode yamlencode zipmap";

pub(super) fn is_harmless(function: &str) -> bool {
    HARMLESS.split(' ').any(|harmless| harmless == function)
}

impl InFile<'_> {
    pub(super) fn own_function(
        &self,
        scope: &EvalScope<Self>,
        call: &FunctionCall,
        arguments: &[AbstractValue],
    ) -> Option<AbstractValue> {
        Some(match (call.name.as_str(), arguments) {
            // Of these two, only the arguments that a result uses add their origins.
            ("templatefile", [path, names]) => {
                self.rendered(scope, path, names, call.line).with_origins(scope.record_uses([path]))
            }
            ("read_terragrunt_config", [path, default @ ..]) => {
                self.other_configuration(path, default.first(), call.line).with_origins(scope.record_uses([path]))
            }
            ("get_env", [name, default @ ..]) => {
                self.environment(name, default.first(), scope.is_chosen())?.with_origins(scope.record_uses(arguments))
            }
            (name, _) if name.starts_with("get_aws_") => self.identity(call),
            (name, _) => self.of_machine(name, arguments, call.line)?.with_origins(scope.record_uses(arguments)),
        })
    }

    /// The functions that tell something of the checkout or the machine.
    fn of_machine(&self, name: &str, arguments: &[AbstractValue], line: usize) -> Option<AbstractValue> {
        let (folder, own) = (self.frame.folder.as_path(), self.frame.own_folder());
        let text = |path: &Path| AbstractValue::from_string(&*path.to_string_lossy());
        let between = |from: &Path, to: &Path| {
            AbstractValue::from_string(relative(&from.to_string_lossy(), &to.to_string_lossy()))
        };
        Some(match (name, arguments) {
            ("run_cmd", _) => self.command(arguments),
            ("sops_decrypt_file", [path]) => self.decrypted(path, line),
            ("file", [path]) => self.content(own, path, line),
            (
                "filebase64" | "filebase64sha256" | "filebase64sha512" | "filemd5" | "filesha1" | "filesha256"
                | "filesha512",
                [path],
            ) => AbstractValue::unknown().with_origins(self.content(own, path, line).all_origins()),
            ("fileexists", [path]) => self.exists(path),
            ("fileset" | "mark_glob_as_read", [path, ..]) => {
                let start = path
                    .to_partial_string()
                    .known_prefix()
                    .split(['*', '{', '?'])
                    .next()
                    .map(|start| clean(&own.join(start)));
                self.evaluation.found.borrow_mut().read.extend(start);
                AbstractValue::unknown()
            }
            ("mark_as_read", [path]) => {
                self.locate(folder, path).map(|_| path.clone()).unwrap_or_else(AbstractValue::unknown)
            }
            ("read_tfvars_file", [path]) => self.variable_file(path, line),
            ("find_in_parent_folders", []) => self.found_above(UNIT_FILE, None),
            ("find_in_parent_folders", [name, default @ ..]) => name
                .to_exact_string()
                .map(|name| self.found_above(&name, default.first()))
                .unwrap_or_else(AbstractValue::unknown),
            ("abspath", [path]) => {
                text(&clean(Path::new(&path.to_exact_string().filter(|path| path.starts_with('/'))?)))
            }
            ("get_terragrunt_dir", []) => text(folder),
            ("get_original_terragrunt_dir", []) => text(&clean(&self.evaluation.source.planned())),
            ("get_parent_terragrunt_dir", _) => text(self.parent(arguments)?),
            ("path_relative_to_include", _) => between(self.parent(arguments)?, folder),
            ("path_relative_from_include", _) => between(folder, self.parent(arguments)?),
            ("get_repo_root", []) => text(self.evaluation.root),
            ("get_path_from_repo_root", []) => between(self.evaluation.root, folder),
            ("get_path_to_repo_root", []) => between(folder, self.evaluation.root),
            // Only these two commands matter here.
            _ if name.starts_with("get_terraform_commands_that_need_") => {
                AbstractValue::tuple(["plan", "apply"].map(AbstractValue::from_string))
            }
            _ => return None,
        })
    }

    /// The functions that ask AWS about the caller. Only the account has an answer for the workspace, which rendering puts in.
    fn identity(&self, call: &FunctionCall) -> AbstractValue {
        let file = &self.frame.file;
        // The call can be in a template, which is not rewritten.
        let written = file.content.get(call.span.clone()).unwrap_or_default();
        let is_replaceable = call.name == ACCOUNT_FUNCTION && written.starts_with(ACCOUNT_FUNCTION.as_bytes());
        let found = &mut self.evaluation.found.borrow_mut();
        match &self.evaluation.source.account {
            Account::Known(account) if is_replaceable => {
                found.account_calls.entry(file.path.clone()).or_default().insert((call.span.start, call.span.end));
                AbstractValue::from_string(account.as_str()).with_origins([ValueOrigin::Account])
            }
            Account::Later if is_replaceable => AbstractValue::unknown().with_origins([ValueOrigin::Account]),
            _ => {
                found.needs_credentials = true;
                AbstractValue::unknown().with_origins([ValueOrigin::Identity(call.name.clone())])
            }
        }
    }

    /// The folder of the included file that these arguments mean.
    fn parent(&self, arguments: &[AbstractValue]) -> Option<&Path> {
        match self.frame.includes.as_slice() {
            [] => Some(self.frame.own_folder()),
            [only] => Some(only.frame.own_folder()),
            several => {
                let name = arguments.first()?.to_exact_string()?;
                several.iter().find(|include| include.name == name).map(|include| include.frame.own_folder())
            }
        }
    }

    fn environment(
        &self,
        name: &AbstractValue,
        default: Option<&AbstractValue>,
        is_chosen: bool,
    ) -> Option<AbstractValue> {
        // Messages have the name.
        let name = name.to_exact_string().filter(|_| name.all_origins().is_empty())?;
        let found = &mut self.evaluation.found.borrow_mut();
        found.environment.insert(name.clone());
        let value = match (self.evaluation.source.environment().get(&name), default) {
            (EnvValue::Assigned(value), _) => return Some(AbstractValue::from_string(value)),
            (EnvValue::Withheld, _) => {
                return Some(AbstractValue::unknown().with_origins([ValueOrigin::Withheld(name)]));
            }
            (EnvValue::Inherited(value), _) => AbstractValue::from_string(value),
            (EnvValue::NotUnicode, _) => AbstractValue::unknown(),
            (EnvValue::Unset, Some(default)) => {
                default.to_exact_string().map(AbstractValue::from_string).unwrap_or_else(AbstractValue::unknown)
            }
            (EnvValue::Unset, None) => {
                if is_chosen {
                    found.unset.insert(name.clone());
                }
                AbstractValue::unknown()
            }
        };
        Some(value.with_origins([ValueOrigin::Environment(name)]))
    }

    fn command(&self, arguments: &[AbstractValue]) -> AbstractValue {
        let words = arguments.iter().map_while(|word| word.to_exact_string().filter(|_| word.all_origins().is_empty()));
        let words: Vec<String> = words.skip_while(|word| word.starts_with("--terragrunt-")).collect();
        let mut files = Vec::from_iter(words.iter().map(|word| clean(&self.frame.folder.join(word))));
        files.retain(|file| file.is_file());
        let scripts = files.iter().filter_map(|file| script(file, self.evaluation.limits));
        let environment = self.evaluation.source.environment();
        let needed = Vec::from_iter(scripts.chain(words.clone()).flat_map(|text| environment.withheld_in(&text)));
        let origin = ValueOrigin::Command(words.iter().map(|word| self.evaluation.shown(Path::new(word))).collect());
        let found = &mut self.evaluation.found.borrow_mut();
        found.read.extend(files);
        found.needed_from_job.extend(needed);
        found.commands.insert(origin.clone());
        found.needs_credentials = true;
        AbstractValue::unknown().with_origins([origin])
    }
}

/// The text of a file that a command names, unless it is a large one or no text.
fn script(file: &Path, limits: &crate::Limits) -> Option<String> {
    if std::fs::metadata(file).ok()?.len() > limits.configuration_file_bytes {
        return None;
    }
    std::fs::read_to_string(file).ok()
}
