//! Constraints on the version of an engine, as in `required_version`.

use plangate_base::version;

/// The oldest engine that plangate runs.
const OLDEST: Version = [1, 9, 0];

type Version = [u64; 3];

/// One of the parts between commas, such as `~> 1.12.0`.
struct Constraint<'t> {
    operator: &'t str,
    version: Version,
    /// How many numbers are written.
    precision: usize,
}

impl<'t> Constraint<'t> {
    fn parse(text: &'t str) -> Option<Self> {
        let text = text.trim();
        let written = text.trim_start_matches(['<', '>', '=', '!', '~']);
        let operator = text.strip_suffix(written)?;
        let numbers = version::numbers_of_tag(written.trim())?;
        let mut version = [0; 3];
        version.get_mut(..numbers.len())?.copy_from_slice(&numbers);
        Some(Self { operator, version, precision: numbers.len() })
    }

    fn allows(&self, version: Version) -> bool {
        match self.operator {
            "!=" => version != self.version,
            "<" => version < self.version,
            "<=" => version <= self.version,
            ">" => version > self.version,
            ">=" => version >= self.version,
            // Only the last written number may grow: `~> 1.12` allows 1.15.0, and `~> 1.12.0` does not.
            "~>" => {
                let fixed = self.precision - 1;
                version >= self.version && version.get(..fixed) == self.version.get(..fixed)
            }
            _ => version == self.version,
        }
    }
}

/// The constraints in a text. The engine itself reports one that is invalid.
fn constraints(text: &str) -> impl Iterator<Item = Constraint<'_>> {
    text.split(',').filter_map(Constraint::parse)
}

fn allows(required: &str, version: Version) -> bool {
    version >= OLDEST && constraints(required).all(|constraint| constraint.allows(version))
}

/// Whether plangate runs an engine of this exact `version`, and the constraints in `required` allow it.
pub fn engine_fits(version: &str, required: &str) -> bool {
    Constraint::parse(version)
        .is_some_and(|exact| exact.operator.is_empty() && exact.precision == 3 && allows(required, exact.version))
}

/// Whether the constraints exclude every version that plangate runs.
pub fn is_too_old(required: &str) -> bool {
    // The lowest allowed version is the oldest one, a bound, or the one after a bound.
    let mut candidates = vec![OLDEST];
    for Constraint { version: [major, minor, patch], .. } in constraints(required) {
        candidates.extend([[major, minor, patch], [major, minor, patch.saturating_add(1)]]);
    }
    !candidates.into_iter().any(|version| allows(required, version))
}
