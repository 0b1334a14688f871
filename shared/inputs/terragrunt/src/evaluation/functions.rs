//! Terragrunt's built-in functions.

use std::path::Path;

use plangate_base::words::has_word;
use plangate_bundle::unit_support::{Account, EnvValue, UNIT_FILE, relative};
use plangate_hcl::FunctionCall;
use plangate_hcl::eval::{AbstractValue, EvalScope, ValueOrigin};

use super::{FileContext, normalize_path};
use crate::origin::ACCOUNT_FUNCTION;

/// The functions whose results reveal only their arguments, or nothing secret. Any other function is assumed to read a
/// secret.
const SAFE_FUNCTIONS: &str = "abs abspath alltrue anytrue base64decode base64encode base64gzip base64sha256 base64sha512 basename bcrypt \
    can ceil chomp chunklist cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat constraint_check contains \
    csvdecode deep_merge dirname distinct element endswith flatten floor format formatdate formatlist get_default_retryable_errors \
    get_platform get_terragrunt_source_cli_flag get_working_dir indent index join jsondecode jsonencode keys length list log lookup lower \
    map matchkeys max md5 merge min nonsensitive one parseint pathexpand pow range regex regexall replace reverse rsadecrypt sensitive \
    setintersection setproduct setsubtract setunion sha1 sha256 sha512 signum slice sort split startswith strcontains strrev substr sum \
    textdecodebase64 textencodebase64 timeadd timecmp timestamp title tobool tolist tomap tonumber toset tostring transpose trim \
    trimprefix trimspace trimsuffix try upper urlencode uuid uuidv5 values yamldecode yamlencode zipmap";

pub(super) fn is_safe_function(function: &str) -> bool {
    has_word(SAFE_FUNCTIONS, function)
}

impl FileContext<'_> {
    pub(super) fn call_terragrunt_function(
        &self,
        scope: &EvalScope<Self>,
        call: &FunctionCall,
        arguments: &[AbstractValue],
    ) -> Option<AbstractValue> {
        Some(match (call.name.as_str(), arguments) {
            // For these two functions, only the arguments that the result uses add their origins.
            ("templatefile", [path, names]) => {
                self.templatefile(scope, path, names, call.line).with_origins(scope.record_uses([path]))
            }
            ("read_terragrunt_config", [path, default @ ..]) => {
                self.read_terragrunt_config(path, default.first(), call.line).with_origins(scope.record_uses([path]))
            }
            ("get_env", [name, default @ ..]) => {
                self.get_env(name, default.first(), scope.is_chosen())?.with_origins(scope.record_uses(arguments))
            }
            (name, _) if name.starts_with("get_aws_") => self.call_identity_function(call),
            (name, _) => {
                self.call_local_function(name, arguments, call.line)?.with_origins(scope.record_uses(arguments))
            }
        })
    }

    /// Calls a function that reads the checkout or the local machine.
    fn call_local_function(&self, name: &str, arguments: &[AbstractValue], line: usize) -> Option<AbstractValue> {
        let directory = self.frame.directory.as_path();
        let own = self.frame.own_directory();
        let text = |path: &Path| AbstractValue::from_string(&*path.to_string_lossy());
        let between = |from: &Path, to: &Path| {
            AbstractValue::from_string(relative(&from.to_string_lossy(), &to.to_string_lossy()))
        };

        Some(match (name, arguments) {
            ("run_cmd", _) => self.run_cmd(arguments),
            ("sops_decrypt_file", [path]) => self.sops_decrypt_file(path, line),
            ("file", [path]) => self.read_file(own, path, line),
            (
                "filebase64" | "filebase64sha256" | "filebase64sha512" | "filemd5" | "filesha1" | "filesha256"
                | "filesha512",
                [path],
            ) => AbstractValue::unknown().with_origins(self.read_file(own, path, line).all_origins()),
            ("fileexists", [path]) => self.fileexists(path),
            ("fileset" | "mark_glob_as_read", [path, ..]) => {
                let start = path
                    .to_partial_string()
                    .known_prefix()
                    .split(['*', '{', '?'])
                    .next()
                    .map(|start| normalize_path(&own.join(start)));
                self.evaluation.trace.borrow_mut().read.extend(start);
                AbstractValue::unknown()
            }
            ("mark_as_read", [path]) => {
                self.locate(directory, path).map(|_| path.clone()).unwrap_or_else(AbstractValue::unknown)
            }
            ("read_tfvars_file", [path]) => self.read_tfvars_file(path, line),
            ("find_in_parent_folders", []) => self.find_in_parent_folders(UNIT_FILE, None),
            ("find_in_parent_folders", [name, default @ ..]) => name
                .to_exact_string()
                .map(|name| self.find_in_parent_folders(&name, default.first()))
                .unwrap_or_else(AbstractValue::unknown),
            ("abspath", [path]) => {
                text(&normalize_path(Path::new(&path.to_exact_string().filter(|path| path.starts_with('/'))?)))
            }
            ("get_terragrunt_dir", []) => text(directory),
            ("get_original_terragrunt_dir", []) => text(&normalize_path(&self.evaluation.source.planned())),
            ("get_parent_terragrunt_dir", _) => text(self.include_directory(arguments)?),
            ("path_relative_to_include", _) => between(self.include_directory(arguments)?, directory),
            ("path_relative_from_include", _) => between(directory, self.include_directory(arguments)?),
            ("get_repo_root", []) => text(self.evaluation.root),
            ("get_path_from_repo_root", []) => between(self.evaluation.root, directory),
            ("get_path_to_repo_root", []) => between(directory, self.evaluation.root),
            // Only these two commands matter here.
            _ if name.starts_with("get_terraform_commands_that_need_") => {
                AbstractValue::tuple(["plan", "apply"].map(AbstractValue::from_string))
            }
            _ => return None,
        })
    }

    /// Calls a function that asks AWS for the caller's identity. Rendering can substitute only the workspace's account
    /// id.
    fn call_identity_function(&self, call: &FunctionCall) -> AbstractValue {
        let file = &self.frame.file;
        // The call can be in a template, which is not rewritten.
        let written = file.content.get(call.span.clone()).unwrap_or_default();
        let is_replaceable = call.name == ACCOUNT_FUNCTION && written.starts_with(ACCOUNT_FUNCTION.as_bytes());

        let trace = &mut self.evaluation.trace.borrow_mut();
        match self.evaluation.source.account() {
            Account::Known(account) if is_replaceable => {
                trace.account_calls.entry(file.path.clone()).or_default().insert((call.span.start, call.span.end));
                AbstractValue::from_string(account.as_str()).with_origins([ValueOrigin::Account])
            }
            Account::Later if is_replaceable => AbstractValue::unknown().with_origins([ValueOrigin::Account]),
            _ => {
                trace.needs_credentials = true;
                AbstractValue::unknown().with_origins([ValueOrigin::Identity(call.name.clone())])
            }
        }
    }

    /// Returns the directory of the included file that `arguments` select.
    fn include_directory(&self, arguments: &[AbstractValue]) -> Option<&Path> {
        match self.frame.includes.as_slice() {
            [] => Some(self.frame.own_directory()),
            [only] => Some(only.frame.own_directory()),
            several => {
                let name = arguments.first()?.to_exact_string()?;
                several.iter().find(|include| include.name == name).map(|include| include.frame.own_directory())
            }
        }
    }

    fn get_env(&self, name: &AbstractValue, default: Option<&AbstractValue>, is_chosen: bool) -> Option<AbstractValue> {
        // The name appears in messages, so it must not depend on a secret.
        if !name.all_origins().is_empty() {
            return None;
        }
        let name = name.to_exact_string()?;
        let trace = &mut self.evaluation.trace.borrow_mut();
        trace.environment.insert(name.clone());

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
                    trace.unset.insert(name.clone());
                }
                AbstractValue::unknown()
            }
        };

        Some(value.with_origins([ValueOrigin::Environment(name)]))
    }

    fn run_cmd(&self, arguments: &[AbstractValue]) -> AbstractValue {
        let words =
            arguments.iter().take_while(|word| word.all_origins().is_empty()).map_while(AbstractValue::to_exact_string);
        let words: Vec<String> = words.skip_while(|word| word.starts_with("--terragrunt-")).collect();
        let mut files = Vec::from_iter(words.iter().map(|word| normalize_path(&self.frame.directory.join(word))));
        files.retain(|file| file.is_file());

        let scripts = files.iter().filter_map(|file| read_script(file, self.evaluation.limits));
        let environment = self.evaluation.source.environment();
        let needed = Vec::from_iter(scripts.chain(words.clone()).flat_map(|text| environment.withheld_in(&text)));

        let origin =
            ValueOrigin::Command(words.iter().map(|word| self.evaluation.display_path(Path::new(word))).collect());
        let trace = &mut self.evaluation.trace.borrow_mut();
        trace.read.extend(files);
        trace.needed_from_job.extend(needed);
        trace.commands.insert(origin.clone());
        trace.needs_credentials = true;

        AbstractValue::unknown().with_origins([origin])
    }
}

/// Reads a file that a command names, unless it is too large or not UTF-8.
fn read_script(file: &Path, limits: &plangate_bundle::Limits) -> Option<String> {
    if std::fs::metadata(file).ok()?.len() > limits.configuration_file_bytes {
        return None;
    }
    std::fs::read_to_string(file).ok()
}
