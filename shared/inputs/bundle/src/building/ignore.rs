//! `.terraformignore`: what a bundle leaves out, by the rules of HCP Terraform.
//!
//! They differ from those of `.gitignore`: each pattern is compared with the whole path, at any depth unless it begins with `/`,
//! and the last match decides. So `exports/` leaves out what is in a folder, and `exports` only a file of that name.

use std::collections::BTreeSet;
use std::fs;
use std::io::{self, Read as _};
use std::path::Path;

use regex::Regex;

use crate::encoding::decoder;
use crate::{BundleError, Limits};

/// The name of the file.
pub const IGNORE_FILE_NAME: &str = ".terraformignore";

/// The patterns of one file, with the folder that they belong to.
#[derive(Debug, Clone)]
pub struct IgnoreFile {
    folder: String,
    rules: Vec<Rule>,
}

#[derive(Debug, Clone)]
struct Rule {
    pattern: Regex,
    /// Whether the pattern began with `!`.
    keeps: bool,
}

impl IgnoreFile {
    /// The files at the top of a repository and in its folder `planned`.
    pub fn all(top: &Path, planned: &str, limits: &Limits) -> Result<Vec<Self>, BundleError> {
        let mut files = Vec::new();
        for folder in BTreeSet::from(["", planned]) {
            let path = top.join(folder).join(IGNORE_FILE_NAME);
            if !path.is_file() {
                continue;
            }
            let limit = limits.configuration_file_bytes;
            if path.metadata().map_err(BundleError::io("read", &path))?.len() > limit {
                let name = Path::new(folder).join(IGNORE_FILE_NAME);
                return Err(BundleError::TooLarge { what: format!("file `{}`", name.display()), limit });
            }
            let mut bytes = Vec::new();
            let read = fs::File::open(&path).and_then(|file| decoder(file).read_to_end(&mut bytes));
            read.map_err(BundleError::io("read", &path))?;
            // A comment can be in any encoding.
            let text = String::from_utf8_lossy(&bytes);
            // A pattern that is misread would let its files into the bundle.
            let is_misread = |line: &str| {
                line.contains('\0') || (line.contains(['\u{fffd}', '\u{feff}']) && !line.trim().starts_with('#'))
            };
            if text.split(['\n', '\r']).any(is_misread) {
                return Err(BundleError::io("read", path)(io::Error::other(
                    "the file's encoding is not recognized; save it as UTF-8",
                )));
            }
            files.push(Self::read(folder, &text).map_err(BundleError::io("read", &path))?);
        }
        Ok(files)
    }

    /// Reads the text of the ignore file in `folder`. An invalid pattern is an error, because its files would be uploaded.
    fn read(folder: &str, text: &str) -> io::Result<Self> {
        let lines = text.lines().flat_map(|line| line.split('\r')).map(str::trim);
        let mut rules = Vec::new();
        for (line, number) in lines.zip(1..).filter(|(line, _)| !line.is_empty() && !line.starts_with('#')) {
            let (keeps, pattern) = line.strip_prefix('!').map_or((false, line), |rest| (true, rest));
            let pattern = Regex::new(&expression(pattern)).map_err(|_| {
                io::Error::other(format!("line {number} has the invalid pattern {line:?}; close each `[` with `]`, or write `\\[` for a literal bracket"))
            })?;
            rules.push(Rule { pattern, keeps });
        }

        let folder = if folder.is_empty() { String::new() } else { format!("{folder}/") };
        Ok(Self { folder, rules })
    }

    /// Whether the file at `path` is left out.
    pub fn ignores(&self, path: &str) -> bool {
        let Some(path) = path.strip_prefix(&self.folder) else { return false };
        self.rules.iter().rev().find(|rule| rule.pattern.is_match(path)).is_some_and(|rule| !rule.keeps)
    }

    /// Whether everything below the folder `path` is left out, so that it need not be read.
    pub(crate) fn ignores_all_below(&self, path: &str) -> bool {
        self.rules.iter().all(|rule| !rule.keeps) && self.ignores(&format!("{path}/"))
    }
}

/// A pattern as a regular expression. `*` and `?` match no `/`, `**` matches everything.
fn expression(pattern: &str) -> String {
    let (start, pattern) = pattern.strip_prefix('/').map_or(("^(.*/)?", pattern), |rest| ("^", rest));
    let mut expression = start.to_owned();
    let mut characters = pattern.chars().peekable();
    while let Some(character) = characters.next() {
        match character {
            '*' if characters.next_if_eq(&'*').is_some() => {
                characters.next_if_eq(&'/');
                expression.push_str(if characters.peek().is_none() { ".*" } else { "(.*/)?" });
            }
            '*' => expression.push_str("[^/]*"),
            '?' => expression.push_str("[^/]"),
            '[' | ']' => expression.push(character),
            '\\' => expression.push_str(&regex::escape(&characters.next().unwrap_or('\\').to_string())),
            other => expression.push_str(&regex::escape(&other.to_string())),
        }
    }
    if pattern.ends_with('/') {
        expression.push_str(".*");
    }
    expression + "$"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patterns_match_as_in_hcp_terraform() {
        let text =
            "# comment\r\n\r\nexports/\r\n*.log\r\n!keep.log\r\n/top.txt\r\na/**/b.txt\r\nimage-?.png\r\n[ab].csv\r\n";
        let file = IgnoreFile::read("", text).unwrap();
        for ignored in [
            "exports/list.txt",
            "sub/exports/deep/list.txt",
            "x.log",
            "sub/x.log",
            "top.txt",
            "a/b.txt",
            "a/c/d/b.txt",
            "image-1.png",
            "a.csv",
        ] {
            assert!(file.ignores(ignored), "{ignored}");
        }
        for kept in ["keep.log", "sub/keep.log", "sub/top.txt", "exports", "main.tf", "xlog", "image-10.png", "c.csv"] {
            assert!(!file.ignores(kept), "{kept}");
        }
    }

    #[test]
    fn an_invalid_pattern_is_named_with_its_file_and_line() {
        let top = tempfile::tempdir().unwrap();
        for line_end in ["\n", "\r\n", "\r"] {
            fs::write(top.path().join(IGNORE_FILE_NAME), ["# [", "", "keys[12.pem"].join(line_end)).unwrap();
            let error = IgnoreFile::all(top.path(), "", &Limits::default()).unwrap_err().to_string();
            assert!(error.contains(IGNORE_FILE_NAME), "{error}");
            assert!(error.contains(r#"line 3 has the invalid pattern "keys[12.pem""#), "{error}");
        }
        assert!(IgnoreFile::read("", r"keys\[12.pem").unwrap().ignores("keys[12.pem"));
    }

    #[test]
    fn a_file_beyond_the_limit_is_refused_by_its_size() {
        let top = tempfile::tempdir().unwrap();
        fs::File::create(top.path().join(IGNORE_FILE_NAME)).unwrap().set_len(1 << 30).unwrap();
        let refused = IgnoreFile::all(top.path(), "", &Limits::default()).err().unwrap();
        assert!(refused.to_string().starts_with("the file `.terraformignore` exceeds 4194304 bytes"), "{refused}");
    }

    #[test]
    fn patterns_belong_to_the_folder_of_their_file() {
        let file = IgnoreFile::read("environments/test", "/data/\n").unwrap();
        assert!(file.ignores("environments/test/data/x"));
        assert!(!file.ignores("data/x") && !file.ignores("environments/test2/data/x"));
    }
}
