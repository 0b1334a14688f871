//! `plangate review` as a binary of its own, without the AWS SDK.

use std::process::ExitCode;

use clap::Parser;
use plangate_review::{HELP, ReviewArguments};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[derive(Parser)]
#[command(version = plangate_version::told(), about, after_help = HELP.replace("plangate review", "plangate-review"), max_term_width = 100)]
struct Cli {
    #[command(flatten)]
    arguments: ReviewArguments,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

fn main() -> ExitCode {
    // To evaluate custom rules in a sandbox, the binary starts itself again.
    if let Some(exit) = plangate_rego::serve() {
        return exit;
    }

    // Both words are needed, because `ci` alone is a directory with plans.
    #[cfg(feature = "ci")]
    if std::env::args_os().skip(1).eq(["ci", "review"]) {
        return ExitCode::from(plangate_ci::run(plangate_ci::Job::Review, plangate_ci::Binary::Review));
    }

    let cli = Cli::parse();
    ExitCode::from(plangate_review::run(&cli.arguments, cli.json) as u8)
}
