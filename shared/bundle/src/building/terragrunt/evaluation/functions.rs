//! Terragrunt's functions. Those that paths are made with have results; of the others, only the origins matter.

use std::path::Path;

use serde_json::Value as Json;

use super::expressions::with_secrets_of;
use super::{Scope, clean};
use crate::building::environment::EnvValue;
use crate::building::source::Account;
use crate::building::terragrunt::origin::{ACCOUNT_FUNCTION, Origin};
use crate::building::terragrunt::value::{GAP, Shape, Value};
use crate::configuration::check::relative;
use crate::content::names::UNIT_FILE;
use crate::hcl::syntax::Call;

/// The functions whose results tell nothing but their arguments, or nothing secret. Any other one can read a secret.
const HARMLESS: &str = "abs abspath alltrue anytrue base64decode base64encode base64gzip base64sha256 base64sha512 basename bcrypt \
    can ceil chomp chunklist cidrhost cidrnetmask cidrsubnet cidrsubnets coalesce coalescelist compact concat constraint_check contains \
    csvdecode deep_merge dirname distinct element endswith flatten floor format formatdate formatlist get_default_retryable_errors \
    get_platform get_terragrunt_source_cli_flag get_working_dir indent index join jsondecode jsonencode keys length list log lookup lower \
    map matchkeys max md5 merge min nonsensitive one parseint pathexpand pow range regex regexall replace reverse rsadecrypt sensitive \
    setintersection setproduct setsubtract setunion sha1 sha256 sha512 signum slice sort split startswith strcontains strrev substr sum \
    textdecodebase64 textencodebase64 timeadd timecmp timestamp title tobool tolist tomap tonumber toset tostring transpose trim \
    trimprefix trimspace trimsuffix try upper urlencode uuid uuidv5 values yamldecode yamlencode zipmap";

impl Scope<'_> {
    pub(super) fn call(&self, call: &Call) -> Value {
        let mut arguments = self.values(&call.arguments);
        let expanded = arguments.last().filter(|_| call.expands).map(Value::items);
        if let Some(Some(items)) = &expanded {
            arguments.pop();
            arguments.extend(items.iter().cloned());
        }
        let is_counted = !matches!(expanded, Some(None));
        let (name, line) = (call.name.as_str(), call.line);
        if name.starts_with("get_aws_") {
            return self.identity(call);
        }
        if let Some(result) = is_counted.then(|| self.selected(name, &arguments, line)).flatten() {
            return result;
        }
        let known = is_counted.then(|| self.of_machine(name, &arguments, line).or_else(|| of_texts(name, &arguments)));
        let result = known.flatten().unwrap_or_else(|| {
            let is_harmless = HARMLESS.split(' ').any(|harmless| harmless == name);
            Value::unknown((!is_harmless).then(|| self.unclear(&format!("`{name}()`"), line)))
        });
        result.with(self.reader.computes(&arguments))
    }

    /// The functions that choose among their arguments. The result has only the origins of its own parts.
    fn selected(&self, name: &str, arguments: &[Value], line: usize) -> Option<Value> {
        Some(match (name, arguments) {
            ("merge", _) => arguments.iter().fold(Value::object([]), |all, next| all.overridden(next)),
            ("try", [first, others @ ..]) => others.iter().fold(first.clone(), |all, next| match all.shape {
                Shape::Missing => next.clone().with(all.origins),
                _ if all.json().is_some() || matches!(all.shape, Shape::Object(_, Some(_))) && is_free(next) => {
                    with_secrets_of(all, next)
                }
                _ => all.or(next),
            }),
            ("lookup", [map, key, default]) => {
                let found = self.part(map, &key.exact()?).with(key.origins.clone());
                self.selected("try", &[found, default.clone()], line)?
            }
            ("concat", _) => {
                Shape::List(arguments.iter().map(Value::items).collect::<Option<Vec<_>>>()?.concat()).into()
            }
            ("templatefile", [path, names]) => self.rendered(path, names, line).with(self.reader.computes([path])),
            ("read_terragrunt_config", [path, default @ ..]) => {
                self.other_configuration(path, default.first(), line).with(self.reader.computes([path]))
            }
            _ => return None,
        })
    }

    /// The functions that tell something of the checkout or the machine.
    fn of_machine(&self, name: &str, arguments: &[Value], line: usize) -> Option<Value> {
        let (folder, own) = (self.frame.folder.as_path(), self.frame.own_folder());
        let text = |path: &Path| Value::text(path.to_string_lossy());
        let between = |from: &Path, to: &Path| Value::text(relative(&from.to_string_lossy(), &to.to_string_lossy()));
        let commands = |names: &str| Json::from(Vec::from_iter(names.split(' '))).into();
        Some(match (name, arguments) {
            ("get_env", [name, default @ ..]) => self.environment(name, default.first())?,
            ("run_cmd", _) => self.command(arguments),
            ("sops_decrypt_file", [path]) => self.decrypted(path, line),
            ("file", [path]) => self.content(own, path, line),
            (
                "filebase64" | "filebase64sha256" | "filebase64sha512" | "filemd5" | "filesha1" | "filesha256"
                | "filesha512",
                [path],
            ) => Value::unknown(self.content(own, path, line).origins),
            ("fileexists", [path]) => self.exists(path),
            ("fileset" | "mark_glob_as_read", [path, ..]) => {
                let start = path.partial().split([GAP, '*', '{', '?']).next().map(|start| clean(&own.join(start)));
                self.reader.found.borrow_mut().read.extend(start);
                Value::default()
            }
            ("mark_as_read", [path]) => self.locate(folder, path).map(|_| path.clone()).unwrap_or_default(),
            ("read_tfvars_file", [path]) => self.variable_file(path, line),
            ("find_in_parent_folders", []) => self.found_above(UNIT_FILE, None),
            ("find_in_parent_folders", [name, default @ ..]) => {
                name.exact().map(|name| self.found_above(&name, default.first())).unwrap_or_default()
            }
            ("abspath", [path]) => text(&clean(Path::new(&path.exact().filter(|path| path.starts_with('/'))?))),
            ("get_terragrunt_dir", []) => text(folder),
            ("get_original_terragrunt_dir", []) => text(&clean(&self.reader.source.planned())),
            ("get_parent_terragrunt_dir", _) => text(self.parent(arguments)?),
            ("path_relative_to_include", _) => between(self.parent(arguments)?, folder),
            ("path_relative_from_include", _) => between(folder, self.parent(arguments)?),
            ("get_repo_root", []) => text(self.reader.root),
            ("get_path_from_repo_root", []) => between(self.reader.root, folder),
            ("get_path_to_repo_root", []) => between(folder, self.reader.root),
            // Only these two commands matter here.
            _ if name.starts_with("get_terraform_commands_that_need_") => commands("plan apply"),
            _ => return None,
        })
    }

    /// The functions that ask AWS about the caller. Only the account has an answer for the workspace, which rendering puts in.
    fn identity(&self, call: &Call) -> Value {
        let file = &self.frame.file;
        // The call can be in a template, which is not rewritten.
        let written = file.content.get(call.span.clone()).unwrap_or_default();
        let is_replaceable = call.name == ACCOUNT_FUNCTION && written.starts_with(ACCOUNT_FUNCTION.as_bytes());
        let found = &mut self.reader.found.borrow_mut();
        match &self.reader.source.account {
            Account::Known(account) if is_replaceable => {
                found.account_calls.entry(file.path.clone()).or_default().insert((call.span.start, call.span.end));
                Value::text(account).with([Origin::Account])
            }
            Account::Later if is_replaceable => Value::unknown([Origin::Account]),
            _ => {
                found.needs_credentials = true;
                Value::unknown([Origin::Identity(call.name.clone())])
            }
        }
    }

    /// The folder of the included file that these arguments mean.
    fn parent(&self, arguments: &[Value]) -> Option<&Path> {
        match self.frame.includes.as_slice() {
            [] => Some(self.frame.own_folder()),
            [only] => Some(only.frame.own_folder()),
            several => {
                let name = arguments.first()?.exact()?;
                several.iter().find(|include| include.name == name).map(|include| include.frame.own_folder())
            }
        }
    }

    fn environment(&self, name: &Value, default: Option<&Value>) -> Option<Value> {
        // Messages have the name.
        let name = name.exact().filter(|_| name.origins.is_empty())?;
        let found = &mut self.reader.found.borrow_mut();
        found.environment.insert(name.clone());
        let value = match (self.reader.source.environment().get(&name), default) {
            (EnvValue::Assigned(value), _) => return Some(Value::text(value)),
            (EnvValue::Withheld, _) => return Some(Value::unknown([Origin::Withheld(name)])),
            (EnvValue::Inherited(value), _) => Value::text(value),
            (EnvValue::NotUnicode, _) => Value::default(),
            (EnvValue::Unset, Some(default)) => default.exact().map(Value::text).unwrap_or_default(),
            (EnvValue::Unset, None) => {
                found.unset.extend((!self.reader.is_idle.get()).then(|| name.clone()));
                Value::default()
            }
        };
        Some(value.with([Origin::Environment(name)]))
    }

    fn command(&self, arguments: &[Value]) -> Value {
        let words = arguments.iter().map_while(|word| word.exact().filter(|_| word.origins.is_empty()));
        let words: Vec<String> = words.skip_while(|word| word.starts_with("--terragrunt-")).collect();
        let files = words.iter().map(|word| clean(&self.frame.folder.join(word))).filter(|file| file.is_file());
        let origin = Origin::Command(words.iter().map(|word| self.reader.shown(Path::new(word))).collect());
        let found = &mut self.reader.found.borrow_mut();
        found.read.extend(files);
        found.commands.insert(origin.clone());
        found.needs_credentials = true;
        Value::unknown([origin])
    }
}

/// Whether a value has nothing in it.
fn is_free(value: &Value) -> bool {
    value.fields().is_empty() && value.more().is_none()
}

/// The functions of texts.
fn of_texts(name: &str, arguments: &[Value]) -> Option<Value> {
    if let ("format", [format, values @ ..]) = (name, arguments) {
        let (format, mut values) = (format.exact()?, values.iter());
        let mut pieces = format.split('%');
        let first = pieces.next()?.to_owned();
        let next =
            |all: String, piece: &str| Some(all + &values.next()?.partial() + piece.strip_prefix(['s', 'v', 'd'])?);
        return pieces.try_fold(first, next).map(Value::text);
    }
    if let ("join", [between, list]) = (name, arguments) {
        return Some(Value::text(Vec::from_iter(list.items()?.iter().map(Value::partial)).join(&between.exact()?)));
    }
    let texts: Vec<String> = arguments.iter().map(Value::exact).collect::<Option<_>>()?;
    Some(match (name, Vec::from_iter(texts.iter().map(String::as_str)).as_slice()) {
        ("jsondecode", [text]) => serde_json::from_str::<Json>(text).ok()?.into(),
        ("yamldecode", [text]) => of_yaml(serde_saphyr::from_str(text).ok()?),
        ("lower", [text]) => Value::text(text.to_lowercase()),
        ("upper", [text]) => Value::text(text.to_uppercase()),
        ("trimspace", [text]) => Value::text(text.trim()),
        ("chomp", [text]) => Value::text(text.trim_end_matches(['\r', '\n'])),
        ("trimprefix", [text, start]) => Value::text(text.strip_prefix(start).unwrap_or(text)),
        ("trimsuffix", [text, end]) => Value::text(text.strip_suffix(end).unwrap_or(text)),
        // Between slashes stands a regular expression.
        ("replace", [text, from, to]) if from.len() < 2 || !from.starts_with('/') => {
            Value::text(text.replace(from, to))
        }
        ("split", [between, text]) if !between.is_empty() => Json::from(Vec::from_iter(text.split(between))).into(),
        ("basename", [path]) => Value::text(Path::new(path).file_name()?.to_str()?),
        ("dirname", [path]) if !path.ends_with('/') && !path.contains("..") => {
            Value::text(Path::new(path).parent()?.to_str().filter(|folder| !folder.is_empty()).unwrap_or("."))
        }
        _ => return None,
    })
}

/// Readers of YAML differ in numbers, dates and words such as `no`, so only other texts count as known.
fn of_yaml(read: Json) -> Value {
    match read {
        Json::Array(items) => Shape::List(items.into_iter().map(of_yaml).collect()).into(),
        Json::Object(fields) => Value::object(fields.into_iter().map(|(name, field)| (name, of_yaml(field)))),
        Json::String(text) if !text.starts_with(|first: char| first.is_ascii_digit()) => Value::text(text),
        _ => Value::default(),
    }
}
