//! `plangate project`

use std::path::Path;

use plangate_base::parallel;
use plangate_files::policy_file::read_policy;
use plangate_overview::{Overview, redaction_notes};
use plangate_page::Page;
use plangate_policy_checks::providers;
use plangate_records::protocol::order::{ORDER_LIMIT, WorkOrder};
use plangate_redacted_plan::{FORMAT, RedactedPlan};
use plangate_secrets::RedactionPolicy;
use plangate_terminal::style::Tone;

use crate::args::offline::Project;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::plan_file::read_plan;
use crate::files::text_file::{invalid, read_file};
use crate::format;
use crate::output::console::Console;
use crate::runs::{change, projection};

/// The most redacted changes that are explained.
const MAX_NOTES: usize = 50;

/// Projects a plan document.
///
/// # Errors
/// The file is not a plan document, or the policy is invalid.
pub(crate) fn project(console: &Console, args: &Project) -> Result<Exit, CliError> {
    let file = read_plan(console, &args.file, args.configuration.as_deref())?;
    let redactions = match (&args.policy, &args.order) {
        (Some(path), _) => read_policy(path)?.withhold().map_err(|error| invalid(path, error))?,
        (None, Some(path)) => redactions_of_order(path)?,
        (None, None) => RedactionPolicy::default(),
    };
    let (document, search) = file.analyze(&redactions).map_err(|error| file.explain(&error))?;
    let projected = RedactedPlan::new(&search, &document, &redactions);
    if args.plan_json {
        change::print_plan_json(console, &projection::view(projected.bytes())?)?;
        return Ok(Exit::Success);
    }
    if console.json && args.format == FORMAT {
        console.out_exact(projected.bytes())?;
        return Ok(Exit::Success);
    }
    if console.json {
        // The view takes the memory that the plan frees.
        drop(document);
        drop(file);
        let view = projected.view().map_err(|error| CliError::Projection(error.to_string()))?;
        console.out_exact(&view.to_format_1().map_err(|error| CliError::Usage(error.to_string()))?)?;
        return Ok(Exit::Success);
    }

    // The plan is freed before the overview is built, which keeps memory below twice its size.
    let targets = providers::targets_without(&search, &document, None);
    let notes = redaction_notes(&projected, &document, &redactions, MAX_NOTES);
    drop(document);
    drop(file);

    let build = || projected.view().map(|view| Overview::of(view).with_redaction_notes(&notes));
    let (built, digest) = parallel::join(projected.bytes().len() / 1024, build, || projected.digest());
    let mut overview = built.map_err(|error| CliError::Projection(error.to_string()))?;
    if notes.is_empty() {
        overview.notes.extend(overview.unreadable_changes());
    }
    overview.notes.extend(overview.unreviewable_warning().map(|warning| warning.to_note()));
    overview.notes.extend(overview.unreadable_access().map(|note| format!("Warning: {note}")));
    overview.notes.extend(overview.instance_refresh().map(|note| format!("{note}.")));
    overview.notes.extend(targets.iter().map(format::provider));
    if let Some(file) = &args.change.html {
        if !notes.is_empty() {
            overview.notes.extend(overview.unreadable_changes());
        }
        let name = args.file.file_name().unwrap_or_default().to_string_lossy();
        let heading = if name == "-" { "plan" } else { &*name };
        let page = Page { heading, run: None, overview: &overview, projection: digest };
        change::write_page(console, file, &page)?;
        return Ok(Exit::Success);
    }
    change::print(console, &overview, &args.change, "")?;
    console.note(&console.err_paint.tone(Tone::Dim, &format!("projection {digest}")));
    // The process ends now, and freeing these piece by piece would take a tenth of its time.
    std::mem::forget((projected, overview));
    Ok(Exit::Success)
}

/// What the run of an apply order has hidden, apart from the marks of the plan.
fn redactions_of_order(path: &Path) -> Result<RedactionPolicy, CliError> {
    let bytes = read_file(path, ORDER_LIMIT as u64)?;
    let order = WorkOrder::parse_untrusted(&bytes).map_err(|error| invalid(path, error))?;
    let approved = order.approved.ok_or_else(|| invalid(path, "this file is not the work order of an apply"))?;
    let withheld = RedactionPolicy::from_rules(&approved.withhold).map_err(|error| invalid(path, error))?;
    let secret_variables = order.secrets.into_iter().map(|secret| secret.variable).collect();
    Ok(withheld.with_public(&approved.public_values).with_secret_variables(secret_variables))
}
