//! `make bench-core`: measures the decision core on large plan documents, and compares the results with limits.
//!
//! Digest, reader, projection and guardrails run together on documents of several sizes. The goal is half the speed
//! at which `serde_json` skips the same document and SHA-256 hashes it; these two are measured alternately. A regression
//! is measured against a DOM parser instead, whose speed does not depend on SHA instructions. The peak memory may be
//! 1.25 times the size of the document, and the time must grow in proportion to the size. Each measurement has its own
//! process, so that it does not include the memory of another one.
//!
//! The argument is the path of the release program. It is measured against `jq`: see [`program`].
//!
//! Then audits of a thousand and of ten thousand events are verified. The time for one event may grow by a limited
//! factor only. And a change of 200 workspaces has to be ordered within a second.
//!
//! The limits apply to documents like real ones: a quarter of the document is `resource_changes`, and few resources
//! change. A document in which every resource changes is measured too, without a limit. It needs more memory than its
//! size, because all values are parsed and projected.

#![allow(clippy::print_stdout, clippy::indexing_slicing, reason = "the figures are what it is for")]

mod audit;
mod fleet;
mod measure;
mod objects;
mod ordering;
mod plans;
mod program;

use std::path::Path;
use std::process::{Command, ExitCode, Stdio};
use std::{env, error, fs};

use measure::What;

type Outcome<T> = Result<T, Box<dyn error::Error>>;

/// The sizes of the documents, in megabytes.
const SIZES: [usize; 3] = [5, 50, 200];
/// A speed below this share of its baseline is a regression. The margin is for noise and for other processors.
const MIN_SHARE_OF_BASELINE_SPEED: f64 = 0.75;
/// Peak memory above this share of its baseline is a regression.
const MAX_SHARE_OF_BASELINE_MEMORY: f64 = 1.1;
/// The speed to reach, relative to skipping and hashing the document. It is only printed.
const SPEED_GOAL: f64 = 0.5;
/// The recorded speed relative to a DOM parser: the lowest of [`SIZES`], on a 2.0 GHz Intel Xeon.
const BASELINE_SPEED_AGAINST_DOM: f64 = 0.7;
/// The maximum memory, relative to the size of the document.
const MOST_MEMORY: f64 = 1.25;
/// The maximum factor by which the time for one byte grows from the smallest to the largest document, relative to
/// skipping and hashing. A quadratic algorithm would have a factor of forty. The same limit applies to the time for one
/// event of an audit.
const MOST_GROWTH: f64 = 2.0;
/// The most time that `same-object` and `apply-may-fail` add, relative to the rest of `guard`.
const MOST_FOR_OBJECTS: f64 = 0.2;

fn main() -> Outcome<ExitCode> {
    let mut arguments = env::args().skip(1);
    match arguments.next().as_deref() {
        Some("measure") => {
            let (Some(what), Some(path)) = (arguments.next(), arguments.next()) else {
                return Err("measure WHAT FILE".into());
            };
            let figures = measure::run(what.parse()?, &path)?;
            println!("{}", figures.iter().map(f64::to_string).collect::<Vec<_>>().join(" "));
            Ok(ExitCode::SUCCESS)
        }
        Some("objects") => objects::compare().map(|_| ExitCode::SUCCESS),
        Some("ordering") => ordering::seconds(200).map(|_| ExitCode::SUCCESS),
        Some("program") => {
            let program = arguments.next().ok_or("program PATH")?;
            compare(|folder| program::compare(&program, folder))
        }
        Some("--bench") => Err("give the path of the release program, as `make bench-core` does".into()),
        Some(program) if arguments.any(|argument| argument == "--bench") => {
            compare(|folder| Ok([compare_core(folder)?, program::compare(program, folder)?].concat()))
        }
        // `cargo test` starts benchmarks too, but the results of an unoptimised build are meaningless.
        _ => Ok(ExitCode::SUCCESS),
    }
}

/// Runs one measurement in a new process.
fn measured(what: What, path: &str) -> Outcome<Vec<f64>> {
    let output =
        Command::new(env::current_exe()?).args(["measure", what.name(), path]).stderr(Stdio::inherit()).output()?;
    if !output.status.success() {
        return Err(format!("measuring {} failed", what.name()).into());
    }
    let text = String::from_utf8(output.stdout)?;
    Ok(text.split_whitespace().map(str::parse).collect::<Result<_, _>>()?)
}

/// Runs `measure` with a temporary folder, and prints the broken bounds that it returns.
fn compare(measure: impl FnOnce(&Path) -> Outcome<Vec<String>>) -> Outcome<ExitCode> {
    let folder = env::temp_dir().join(format!("plangate-bench-{}", std::process::id()));
    fs::create_dir_all(&folder)?;
    let result = measure(&folder);
    fs::remove_dir_all(&folder)?;
    let broken = result?;
    for bound in &broken {
        println!("BROKEN {bound}");
    }
    Ok(if broken.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The results for one document.
struct Figures {
    speed: f64,
    speed_against_dom: f64,
    memory: f64,
}

/// Measures a document of `size` megabytes and prints a line.
fn figures(folder: &Path, size: usize, changing: u64) -> Outcome<Figures> {
    let path = folder.join(format!("{size}.json"));
    let path = path.to_str().ok_or("the temporary folder's name is not UTF-8")?;
    let text = plans::document(size * 1_000_000, changing);
    let bytes = text.len() as f64;
    fs::write(path, text)?;
    let [core, floor] = measured(What::Speed, path)?[..] else { return Err("two figures".into()) };
    let [peak] = measured(What::Memory, path)?[..] else { return Err("one figure".into()) };
    let [dom] = measured(What::Dom, path)?[..] else { return Err("one figure".into()) };
    let (speed, memory) = (floor / core, peak / bytes);
    println!(
        "{size:>4} MB {:>6.0} ms {:>6.0} ms {speed:>7.2} {memory:>8.2} {:>7.1}x",
        core * 1e3,
        floor * 1e3,
        dom / core
    );
    fs::remove_file(path)?;
    Ok(Figures { speed, speed_against_dom: dom / core, memory })
}

fn compare_core(folder: &Path) -> Outcome<Vec<String>> {
    let mut broken = Vec::new();
    let mut speeds = Vec::new();
    let min_speed = BASELINE_SPEED_AGAINST_DOM * MIN_SHARE_OF_BASELINE_SPEED;
    println!("{:>7} {:>9} {:>9} {:>7} {:>8} {:>8}", "size", "core", "skip+sha", "speed", "memory", "DOM");
    for size in SIZES {
        let figures = figures(folder, size, plans::ORDINARY)?;
        speeds.push(figures.speed);
        if figures.speed_against_dom < min_speed {
            let speed = figures.speed_against_dom;
            broken.push(format!("{size} MB: {speed:.2} times the speed of a DOM parser, at least {min_speed:.2}"));
        }
        if figures.memory > MOST_MEMORY {
            let memory = figures.memory;
            broken.push(format!("{size} MB: {memory:.2} times the document in memory, at most {MOST_MEMORY}"));
        }
    }
    println!("goal: {SPEED_GOAL} times the speed of skip+sha. Fails below {min_speed:.2} times that of a DOM parser");
    println!("without bounds, a plan in which everything changes:");
    figures(folder, SIZES[1], plans::EVERYTHING)?;
    let growth = speeds.first().zip(speeds.last()).map_or(1.0, |(smallest, largest)| smallest / largest);
    println!("a byte of the largest takes {growth:.2} times as long as one of the smallest");
    if growth > MOST_GROWTH {
        broken.push(format!("time grows by {growth:.2} per byte, at most {MOST_GROWTH}"));
    }
    let added = objects::compare()?;
    if added > MOST_FOR_OBJECTS {
        broken.push(format!("the findings about objects add {added:.2} of the time, at most {MOST_FOR_OBJECTS}"));
    }
    let growth = audit::compare()?;
    if growth > MOST_GROWTH {
        broken.push(format!("verifying grows by {growth:.2} per event, at most {MOST_GROWTH}"));
    }
    if ordering::seconds(200)? > 1.0 {
        broken.push("ordering 200 workspaces takes more than a second".to_owned());
    }
    println!("speed: of the floor's; memory: of the document; DOM: times as long as the core");
    Ok(broken)
}
