//! Finds a page of the manual.

use std::path::Path;

use crate::manual::markdown;

/// The path and the text of each page, from `build.rs`.
static CARRIED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/pages.rs"));
/// Where a name without a folder is looked for, in this order.
const FOLDERS: [&str; 5] = ["start", "guides", "operate", "reference", "develop"];
/// The list of all pages.
pub(crate) const INDEX: &str = "docs/README.md";

/// A page.
#[derive(Debug)]
pub(crate) struct Page {
    /// Its path from the top of the repository.
    pub(crate) path: String,
    /// Its Markdown, whose links are such paths too.
    pub(crate) text: String,
}

/// The page with this path, or with a short name like `approving` or `operate/install`. The path on the site counts, too.
pub(crate) fn named(name: &str) -> Option<Page> {
    paths(name).into_iter().find_map(|path| {
        Some(Page { text: markdown::with_full_links(&markdown::without_comments(&read(&path)?), &path), path })
    })
}

/// The page with this title, in the index or as its heading. Some words of a title are enough, if no other page has them.
pub(crate) fn titled(name: &str) -> Option<Page> {
    let words = |text: &str| {
        let words = text.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
        Vec::from_iter(words.map(str::to_lowercase))
    };
    let wanted = words(name);
    let index = named(INDEX)?.text;
    let listed = Vec::from_iter(markdown::links(&index).map(|(title, path)| (words(title), path)));
    let heading = |path| Some((words(read(path)?.lines().find(|line| line.starts_with("# "))?), path));
    let headings = Vec::from_iter(CARRIED.iter().filter_map(|(path, _)| heading(*path)));

    let exact = listed.iter().chain(&headings).find(|(title, _)| *title == wanted);
    let partial = [&listed, &headings].into_iter().find_map(|titles| {
        let mut found = titles.iter().filter(|(title, _)| wanted.iter().all(|word| title.contains(word)));
        let first = found.next()?;
        if found.next().is_some() { None } else { Some(first) }
    });
    named(exact.or(partial)?.1)
}

/// The paths that a name can stand for, the likeliest first.
fn paths(name: &str) -> Vec<String> {
    let stem = name.strip_suffix(".md").or(name.strip_suffix(".html")).unwrap_or(name);
    let file = format!("{stem}.md");
    let in_folders = FOLDERS.iter().map(|folder| format!("docs/{folder}/{file}"));
    std::iter::once(file.clone()).chain(in_folders).chain([format!("docs/{file}")]).collect()
}

fn read(path: &str) -> Option<String> {
    in_checkout(path).or_else(|| carried(path).map(str::to_owned))
}

fn carried(path: &str) -> Option<&'static str> {
    CARRIED.iter().find(|(known, _)| *known == path).map(|(_, text)| *text)
}

/// The current text of a page, in a build that is no release.
fn in_checkout(path: &str) -> Option<String> {
    let checkout = Path::new(option_env!("PLANGATE_CHECKOUT")?);
    let is_page = carried(path).is_some() || path.starts_with("docs/") && !path.contains("..");
    is_page.then(|| std::fs::read_to_string(checkout.join(path)).ok())?
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_carries_the_pages_and_no_other_file() {
        assert!(carried("docs/guides/approving.md").unwrap().starts_with("# "));
        for path in ["README.md", "CHANGELOG.md", INDEX, "docs/operate/install.md", "docs/reference/commands.md"] {
            assert!(carried(path).is_some(), "{path}");
        }
        assert_eq!(carried("docs/openapi.json"), None);
    }
}
