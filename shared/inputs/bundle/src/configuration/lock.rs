//! The dependency lock file (`R11`).

use std::fmt;

use plangate_hcl::{Expression, quote};

use crate::configuration::config::parse_hcl;
use crate::{BundleError, Limits};

/// Where the lock file stands, relative to the folder.
pub const LOCK_FILE_NAME: &str = ".terraform.lock.hcl";

/// One provider of a lock file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LockedProvider {
    /// Its full address, such as `registry.terraform.io/hashicorp/random`.
    pub source: String,
    /// The one version that may be used.
    pub version: String,
    /// The hashes of its packages. The runner accepts a package only by an `h1:` hash.
    pub hashes: Vec<String>,
}

impl LockedProvider {
    /// Its hashes of one kind, such as `h1:`.
    pub(crate) fn hashes_of(&self, kind: &str) -> impl Iterator<Item = &String> {
        self.hashes.iter().filter(move |hash| hash.len() > kind.len() && hash.starts_with(kind))
    }
}

/// The entries of a lock file. Whether one of the hashes is that of the task's platform only the engine can tell, with the package
/// at hand. It prints as a lock file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct LockFile {
    providers: Vec<LockedProvider>,
}

impl FromIterator<LockedProvider> for LockFile {
    fn from_iter<I: IntoIterator<Item = LockedProvider>>(providers: I) -> Self {
        Self { providers: providers.into_iter().collect() }
    }
}

impl fmt::Display for LockFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for provider in &self.providers {
            writeln!(f, "provider {} {{", quote(&provider.source))?;
            writeln!(f, "  version = {}", quote(&provider.version))?;
            writeln!(f, "  hashes = [")?;
            for hash in &provider.hashes {
                writeln!(f, "    {},", quote(hash))?;
            }
            writeln!(f, "  ]\n}}")?;
        }
        Ok(())
    }
}

impl LockFile {
    /// Reads a lock file, complete or not.
    ///
    /// # Errors
    /// `configuration-unparseable`.
    pub fn parse(bytes: &[u8], limits: &Limits) -> Result<Self, BundleError> {
        Ok(Self { providers: Self::entries(bytes, limits)? })
    }

    /// The entry of the provider with this full address.
    pub fn entry(&self, source: &str) -> Option<&LockedProvider> {
        self.providers.iter().find(|provider| provider.source == source)
    }

    /// Its providers, in the order of the file.
    pub fn providers(&self) -> &[LockedProvider] {
        &self.providers
    }

    /// The first provider with the `h1` hash of only one platform.
    pub(crate) fn single_platform_provider(&self) -> Option<&str> {
        let is_single = |provider: &&LockedProvider| provider.hashes_of("h1:").count() == 1;
        self.providers.iter().find(is_single).map(|provider| provider.source.as_str())
    }

    /// Reads a lock file in which each entry that `is_used` accepts has an `h1` hash.
    pub(crate) fn read(bytes: &[u8], is_used: &dyn Fn(&str) -> bool, limits: &Limits) -> Result<Self, BundleError> {
        let providers = Self::entries(bytes, limits)?;
        let mut used = providers.iter().filter(|provider| is_used(&provider.source));
        match used.find(|provider| provider.hashes_of("h1:").next().is_none()) {
            Some(provider) => Err(BundleError::LockFileWithoutH1 { provider: provider.source.clone(), engine: None }),
            None => Ok(Self { providers }),
        }
    }

    /// The entries of a lock file, complete or not.
    pub(crate) fn entries(bytes: &[u8], limits: &Limits) -> Result<Vec<LockedProvider>, BundleError> {
        let unparseable = |detail: &str| BundleError::ConfigurationUnparseable {
            path: LOCK_FILE_NAME.to_owned(),
            detail: detail.to_owned(),
        };
        let body = parse_hcl(LOCK_FILE_NAME, bytes, limits)?;
        let mut providers = Vec::new();
        for block in body.blocks_of("provider") {
            let source = match block.labels.as_slice() {
                [label] => label.clone(),
                _ => return Err(unparseable("a `provider` block needs one label")),
            };
            let text = |value: &Expression| value.as_str().map(str::to_owned);
            let version = block
                .body
                .attribute("version")
                .and_then(|attribute| text(&attribute.value))
                .ok_or_else(|| unparseable("a `provider` block needs a version"))?;
            let hashes: Vec<String> = block
                .body
                .attribute("hashes")
                .and_then(|attribute| attribute.value.as_array())
                .map(|array| array.iter().filter_map(text).collect())
                .unwrap_or_default();
            providers.push(LockedProvider { source, version, hashes });
        }
        Ok(providers)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<LockFile, BundleError> {
        LockFile::read(text.as_bytes(), &|_| true, &Limits::default())
    }

    #[test]
    fn every_used_entry_needs_an_h1_hash() {
        let entry = |hashes: &str| {
            format!(
                "# made by the engine\nprovider \"registry.terraform.io/plangate/sample\" {{\n  version = \"0.1.0\"\n{hashes}\n}}\n"
            )
        };
        let good = read(&entry("  hashes = [\n    \"h1:abc=\",\n    \"zh:00\",\n  ]")).unwrap();
        assert_eq!(good.providers()[0].source, "registry.terraform.io/plangate/sample");
        assert_eq!(good.providers()[0].hashes, ["h1:abc=", "zh:00"]);
        for bad in ["", "  hashes = []", "  hashes = [\"zh:00\"]", "  hashes = [\"h1:\"]", "  hashes = \"h1:abc=\""] {
            assert_eq!(read(&entry(bad)).unwrap_err().reason(), "lock-file-without-h1", "{bad}");
            assert!(LockFile::read(entry(bad).as_bytes(), &|_| false, &Limits::default()).is_ok(), "{bad}");
        }
        assert!(read("").unwrap().providers().is_empty());
    }

    #[test]
    fn a_printed_lock_file_reads_back_as_itself() {
        let entry = |source: &str| LockedProvider {
            source: source.to_owned(),
            version: "1.0.0".to_owned(),
            hashes: vec!["h1:abc=".to_owned(), "zh:\"]\n${x}".to_owned()],
        };
        let lock = LockFile::from_iter([entry("example.test/a/b"), entry("example.test/a/c")]);
        assert_eq!(read(&lock.to_string()).unwrap(), lock);
    }

    #[test]
    fn a_broken_lock_file_is_refused() {
        for bad in ["provider", "provider {}", "provider \"a\" \"b\" {}", "provider \"a\" { hashes = [\"h1:x=\"] }"] {
            assert_eq!(read(bad).unwrap_err().reason(), "configuration-unparseable", "{bad}");
        }
    }
}
