//! `plangate watch`

use crate::api::Api;
use crate::args::follow::Watch;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find};
use crate::runs::follow::{Until, follow, print_outcome};

/// Follows a run until it ends or waits for approval.
pub(crate) fn watch(api: &Api<'_>, console: &Console, args: &Watch) -> Result<Exit, CliError> {
    let view = api.run(&find(api, console, args.run.as_ref(), Candidates::Open)?)?;
    let view = follow(api, console, view, Until::of(args.follow.to_end), args.follow.interval)?;
    print_outcome(api, console, &view)
}
