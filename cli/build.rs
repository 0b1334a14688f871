//! Copies the pages of the manual into the program, because an installed one has no checkout.

#![allow(clippy::print_stdout, reason = "cargo reads its instructions from standard output")]

use std::error::Error;
use std::path::Path;
use std::{env, fs, io};

/// What belongs to the manual, from the top of the repository.
const PLACES: [&str; 6] =
    ["CHANGELOG.md", "CONTRIBUTING.md", "README.md", "SECURITY.md", "docs", "cli/review/README.md"];

fn main() -> Result<(), Box<dyn Error>> {
    let root = Path::new(&env::var("CARGO_MANIFEST_DIR")?).join("..");
    let mut pages = Vec::new();
    for place in PLACES {
        collect(&root, place, &mut pages)?;
    }
    // The order of a folder differs between machines.
    pages.sort();
    fs::write(Path::new(&env::var("OUT_DIR")?).join("pages.rs"), format!("&{pages:?}"))?;

    println!("cargo::rerun-if-changed=build.rs");
    if env::var("PROFILE")? == "release" {
        for place in PLACES {
            println!("cargo::rerun-if-changed=../{place}");
        }
    } else {
        // This program prefers its checkout to the copies. So neither an edited page nor `make generate` compiles it again.
        println!("cargo::rustc-env=PLANGATE_CHECKOUT={}", root.display());
    }
    Ok(())
}

/// Adds the path and the text of each page at or below `place`.
fn collect(root: &Path, place: &str, pages: &mut Vec<(String, String)>) -> io::Result<()> {
    let path = root.join(place);
    if path.is_dir() {
        for entry in fs::read_dir(path)? {
            collect(root, &format!("{place}/{}", entry?.file_name().to_string_lossy()), pages)?;
        }
    } else if place.ends_with(".md") {
        pages.push((place.to_owned(), fs::read_to_string(path)?));
    }
    Ok(())
}
