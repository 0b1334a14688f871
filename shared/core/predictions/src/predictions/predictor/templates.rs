//! Whether the apply reads the same template as the plan. It reads the file again, and nothing compares the results.

use plangate_hcl::Expression;
use plangate_plan::address::is_managed;
use plangate_plan::document::PlanDocument;
use plangate_secrets::Configuration;

use crate::objects::Objects;

/// The providers whose resources and data sources write no file.
const WITHOUT_FILES: [&str; 7] = ["aws", "kubernetes", "null", "random", "terraform", "time", "tls"];
/// The types that write one file, and the attribute with its path.
const WRITERS: [(&str, &str); 3] =
    [("archive_file", "output_path"), ("local_file", "filename"), ("local_sensitive_file", "filename")];

/// Returns the files that the plan or the apply can write. `None` stands for any.
pub(super) fn written_files(objects: &Objects<'_>, plan: &PlanDocument<'_>) -> Option<Vec<String>> {
    let facts = plan.facts();
    (facts.provisioners.is_empty() && facts.programs.is_empty() && plan.additions().invocations.is_empty())
        .then_some(())?;
    let can_write = |kind: &str| kind.split('_').next().is_none_or(|provider| !WITHOUT_FILES.contains(&provider));
    plan.planned()
        .rows
        .iter()
        .all(|row| !can_write(&row.kind) || !row.actions.destroys() || row.actions.creates())
        .then_some(())?;

    let active = objects.iter().filter(|(address, object)| object.change().is_some() || !is_managed(address));
    let paths = active.filter(|(_, object)| can_write(object.kind())).map(|(address, object)| {
        let (_, name) = WRITERS.iter().find(|(kind, _)| *kind == object.kind())?;
        // The apply evaluates the arguments of a deferred data source again.
        (is_managed(address) || object.change().is_none()).then_some(())?;
        let path = object.values(|key| key == *name).0.get(name).text()?.to_owned();
        // Any other path can lead elsewhere for the engine than it does here.
        let is_plain = !path.starts_with('/')
            && path.split('/').skip_while(|step| [".", ".."].contains(step)).all(|step| step != "..");
        is_plain.then_some(path)
    });
    paths.collect()
}

/// Reads a template, unless it may be one of the `written` files. A link gives both the same content.
pub(super) fn read_steady(files: &Configuration, path: &str, written: &[String]) -> Option<Expression> {
    let template = (files.read_template)(path)?;
    written.iter().all(|other| (files.read_template)(other).as_ref() != Some(&template)).then_some(template)
}
