//! One measurement. It runs in its own process.

use std::fs;
use std::fs::File;
use std::hint::black_box;
use std::io::Read as _;
use std::str::FromStr;
use std::time::Instant;

use plangate_base::digest::Digest;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use crate::{Outcome, plans};

/// The kind of measurement.
#[derive(Clone, Copy)]
pub(crate) enum What {
    /// The time of the core, and alternately the time in which `serde_json` skips the document and SHA-256 hashes it.
    Speed,
    /// The peak memory of the core.
    Memory,
    /// The time in which `serde_json` builds a tree of the document.
    Dom,
}

impl What {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Speed => "speed",
            Self::Memory => "memory",
            Self::Dom => "dom",
        }
    }
}

impl FromStr for What {
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = [Self::Speed, Self::Memory, Self::Dom].into_iter().find(|what| what.name() == name);
        found.ok_or_else(|| format!("`{name}` is nothing that is measured"))
    }
}

/// Runs the measurement on a file. The result is in seconds, or in bytes for memory.
pub(crate) fn run(what: What, path: &str) -> Outcome<Vec<f64>> {
    // Run once on a small document first, so that the result does not include the memory and time of the
    // initialisation. The catalog is read type by type, so that document changes a resource of each.
    core(plans::document(100_000, plans::EVERYTHING).as_bytes())?;
    let (before, code) = (resident("self", "VmRSS")?, resident("self", "RssFile")?);
    let bytes = read(path)?;
    Ok(match what {
        What::Memory => {
            core(&bytes)?;
            // The kernel loads the program's code in large steps, which differ from run to run.
            let loaded = resident("self", "RssFile")? - code;
            vec![resident("self", "VmHWM")? - before - loaded]
        }
        What::Dom => vec![seconds(|| tree(&bytes))?],
        What::Speed => {
            let mut shortest = [f64::INFINITY; 2];
            for _ in 0..ROUNDS {
                let round = [seconds(|| core(&bytes))?, seconds(|| floor(&bytes))?];
                shortest.iter_mut().zip(round).for_each(|(shortest, round)| *shortest = shortest.min(round));
            }
            shortest.to_vec()
        }
    })
}

/// The number of rounds. The shortest one counts, because other processes disturb some rounds.
const ROUNDS: usize = 9;

fn read(path: &str) -> Outcome<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut bytes = Vec::with_capacity(usize::try_from(file.metadata()?.len())? + 1);
    file.read_to_end(&mut bytes)?;
    Ok(bytes)
}

fn seconds(work: impl FnOnce() -> Outcome<()>) -> Outcome<f64> {
    let start = Instant::now();
    work()?;
    Ok(start.elapsed().as_secs_f64())
}

/// A memory value of a process from `/proc`, in bytes.
pub(crate) fn resident(process: &str, field: &str) -> Outcome<f64> {
    let status = fs::read_to_string(format!("/proc/{process}/status"))?;
    let line =
        status.lines().find_map(|line| line.strip_prefix(field)).ok_or("the kernel gives no account of memory")?;
    let kibibytes: f64 = line.trim_start_matches(':').trim().trim_end_matches(" kB").parse()?;
    Ok(kibibytes * 1024.0)
}

fn core(bytes: &[u8]) -> Outcome<()> {
    black_box(Digest::of(bytes));
    let document = PlanDocument::parse_untrusted(bytes)?;
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    black_box(projection.digest());
    black_box(PolicyChecks::evaluate(Ok(&document), Some(&projection), &Policy::default(), &GuardContext::default()));
    Ok(())
}

fn tree(bytes: &[u8]) -> Outcome<()> {
    black_box(serde_json::from_slice::<serde_json::Value>(bytes)?);
    Ok(())
}

fn floor(bytes: &[u8]) -> Outcome<()> {
    serde_json::from_slice::<serde::de::IgnoredAny>(bytes)?;
    black_box(Digest::of(bytes));
    Ok(())
}
