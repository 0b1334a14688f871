//! Where 0.2 put a folder: at its path if it saw something outside that the folder needs, and otherwise at the top.
//!
//! Users' states can have that path from `path.cwd`, and another one can replace resources.

use plangate_hcl::Expression;

use crate::Source;
use crate::analysis::reads::Analysis;
use crate::configuration::check::join;
use crate::configuration::manifest::package;
use crate::content::tree::is_above;

/// Whether 0.2 kept the path of the folder.
pub(super) fn had_its_path(source: &Source, analyses: &[Analysis]) -> bool {
    let planned = source.folder();
    let mut needed = Vec::from_iter(source.included().map(str::to_owned));
    needed.extend(source.named_variable_files().filter_map(|path| join(planned, path)));
    for module in analyses.iter().flat_map(|analysis| &analysis.modules) {
        needed.push(module.folder.clone());
        for (_, block) in module.config.located_blocks().filter(|(file, _)| !file.ends_with(".json")) {
            // The parts of a template are no texts of their own.
            let mut parts = std::collections::BTreeSet::new();
            block.body.visit(&mut |expression, _| {
                if let Expression::Template(own) = expression {
                    parts.extend(own.iter().map(std::ptr::from_ref));
                }
                if let Some(path) = written(expression, &module.folder, planned)
                    && !is_above(&path, planned)
                    && !parts.contains(&std::ptr::from_ref(expression))
                {
                    needed.push(path);
                }
            });
        }
    }
    needed.iter().any(|path| {
        path != planned && !is_above(planned, path) && package(path).is_none() && source.top().join(path).exists()
    })
}

/// A path as far as it is written out.
fn written(expression: &Expression, module: &str, planned: &str) -> Option<String> {
    let Expression::Template(parts) = expression else { return join(planned, expression.as_str()?) };
    let (base, rest) = match parts.first()?.reference() {
        Some(("path", name)) => (if name == "module" { module } else { planned }, parts.get(1..)?),
        _ => (planned, parts.as_slice()),
    };
    let text = rest.first()?.as_str()?;
    join(base, if rest.len() == 1 { text } else { text.rsplit_once('/')?.0 })
}
