//! Measures `plangate project` as it ships: the release program as a whole process, against `jq` reading the same file.
//!
//! Both are measured in processor time, user and system, which other processes disturb less than the clock.

use std::fs;
use std::io::Read as _;
use std::path::Path;
use std::process::{Command, Stdio};

use crate::fleet::{self, Secrets};
use crate::measure::resident;
use crate::{MAX_SHARE_OF_BASELINE_MEMORY, MIN_SHARE_OF_BASELINE_SPEED, MOST_MEMORY, Outcome, plans};

/// The size of the documents, in bytes.
const SIZE: usize = 46_000_000;
/// How often each command runs. They alternate, and the shortest time counts, because noise only adds time.
const ROUNDS: usize = 5;
/// The memory that is allowed besides the share of the document, in bytes.
const FIXED_MEMORY: f64 = 20e6;

/// The outputs, with their arguments.
const OUTPUTS: [(&str, &[&str]); 3] = [
    ("format 2", &["--json", "project"]),
    ("format 1", &["--json", "project", "--format", "1"]),
    ("text", &["project"]),
];

/// A document, with figures for each of [`OUTPUTS`].
struct Case {
    name: &'static str,
    document: fn() -> String,
    /// The recorded speed relative to `jq`, and peak memory in MB. A regression from these fails the benchmark.
    baselines: [(f64, f64); 3],
    /// The speed to reach, and the memory besides [`FIXED_MEMORY`] relative to the document. These are only printed.
    goals: [(f64, f64); 3],
}

/// docs/develop/testing.md#speed-of-redaction says how the baselines were measured.
const CASES: [Case; 3] = [
    Case {
        name: "mixed",
        document: || plans::document(SIZE, plans::BUSY),
        baselines: [(2.5, 61.0), (2.5, 61.0), (1.6, 56.0)],
        goals: [(10.0, MOST_MEMORY), (10.0, MOST_MEMORY), (3.0, 1.5)],
    },
    Case {
        name: "fleet",
        document: || fleet::document(SIZE, Secrets::Numbered),
        baselines: [(3.0, 80.0), (3.0, 80.0), (2.0, 79.0)],
        goals: [(8.0, MOST_MEMORY), (8.0, MOST_MEMORY), (2.0, 2.25)],
    },
    Case {
        name: "secrets",
        document: || fleet::document(SIZE, Secrets::Random),
        baselines: [(1.4, 97.0), (1.4, 97.0), (0.95, 92.0)],
        goals: [(3.5, 1.5), (3.5, 1.5), (1.5, 2.25)],
    },
];

/// What a process has used.
#[derive(Clone, Copy)]
struct Usage {
    seconds: f64,
    bytes: f64,
}

/// The processor time of all children that have ended, in seconds.
fn seconds_of_children() -> Outcome<f64> {
    let stat = fs::read_to_string("/proc/self/stat")?;
    let (_, fields) = stat.rsplit_once(')').ok_or("the kernel gives no account of time")?;
    // `cutime` and `cstime`, in hundredths of a second.
    let ticks = fields.split_whitespace().skip(13).take(2).map(str::parse::<f64>);
    Ok(ticks.sum::<Result<f64, _>>()? / 100.0)
}

/// The peak memory without the program's file. The state of the page cache decides how much of that is mapped.
fn own_peak(process: &str) -> Outcome<f64> {
    let code = resident(process, "RssFile")?;
    Ok(resident(process, "VmHWM")? - code)
}

fn run(program: &str, arguments: &[&str], file: &Path) -> Outcome<Usage> {
    let before = seconds_of_children()?;
    let mut command = Command::new(program);
    command.args(arguments).arg(file).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().map_err(|error| format!("{program}: {error}"))?;
    let mut output = child.stdout.take().ok_or("a process without output")?;
    let (mut bytes, mut buffer) = (0.0, vec![0; 1 << 16]);
    // The kernel reports the peak only while the process lives. An output that is larger than the pipe keeps it alive.
    while output.read(&mut buffer)? > 0 {
        bytes = own_peak(&child.id().to_string()).unwrap_or(bytes);
    }
    let ended = child.wait_with_output()?;
    if !ended.status.success() {
        return Err(format!("{program} failed: {}", String::from_utf8_lossy(&ended.stderr)).into());
    }
    Ok(Usage { seconds: seconds_of_children()? - before, bytes })
}

/// The shortest time, and the most memory.
fn summarize(usages: Vec<Usage>) -> Usage {
    let seconds = usages.iter().map(|usage| usage.seconds).fold(f64::NAN, f64::min);
    Usage { seconds, bytes: usages.into_iter().map(|usage| usage.bytes).fold(0.0, f64::max) }
}

/// Measures `program` and prints a table. Returns the bounds that it breaks.
pub(crate) fn compare(program: &str, folder: &Path) -> Outcome<Vec<String>> {
    let mut broken = Vec::new();
    println!(
        "{:<8} {:<8} {:>9} {:>9} {:>6} {:>6} {:>6} {:>7} {:>7} {:>7}",
        "plan", "output", "plangate", "jq", "speed", "least", "goal", "memory", "most", "goal"
    );
    for Case { name, document, baselines, goals } in CASES {
        let file = folder.join(format!("{name}.json"));
        fs::write(&file, document())?;
        let size = fs::metadata(&file)?.len() as f64;
        let (mut of_jq, mut of_outputs) = (Vec::new(), [const { Vec::new() }; 3]);
        for _ in 0..ROUNDS {
            of_jq.push(run("jq", &[".resource_changes | length"], &file)?);
            for (usages, (_, arguments)) in of_outputs.iter_mut().zip(OUTPUTS) {
                usages.push(run(program, arguments, &file)?);
            }
        }
        let (jq, usages) = (summarize(of_jq).seconds, of_outputs.map(summarize));
        fs::remove_file(&file)?;
        for ((usage, (output, _)), ((baseline_speed, baseline_memory), (speed_goal, share))) in
            usages.into_iter().zip(OUTPUTS).zip(baselines.into_iter().zip(goals))
        {
            let speed = jq / usage.seconds;
            let least = baseline_speed * MIN_SHARE_OF_BASELINE_SPEED;
            let memory = usage.bytes / 1e6;
            let most = baseline_memory * MAX_SHARE_OF_BASELINE_MEMORY;
            let memory_goal = (size * share + FIXED_MEMORY) / 1e6;

            println!(
                "{name:<8} {output:<8} {:>6.0} ms {:>6.0} ms {speed:>5.2}x {least:>5.2}x {speed_goal:>5.1}x {memory:>4.0} MB {most:>4.0} MB {memory_goal:>4.0} MB",
                usage.seconds * 1e3,
                jq * 1e3
            );
            if speed < least {
                broken.push(format!("{name}, {output}: {speed:.2} times the speed of jq, at least {least:.2}"));
            }
            if usage.bytes < size {
                return Err(format!("{name}, {output}: the process ended before its memory was measured").into());
            }
            if memory > most {
                broken.push(format!("{name}, {output}: {memory:.0} MB of memory, at most {most:.0}"));
            }
        }
    }
    Ok(broken)
}
