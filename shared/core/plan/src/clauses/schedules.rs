//! Finds the `cron()` and `rate()` expressions that EventBridge refuses, and the services that share its notation.
//!
//! <https://docs.aws.amazon.com/eventbridge/latest/userguide/eb-scheduled-rule-pattern.html>

/// The lowest and the highest number of each field: minute, hour, day of the month, month, day of the week, and year.
const RANGES: [(u32, u32); 6] = [(0, 59), (0, 23), (1, 31), (1, 12), (1, 7), (1970, 2199)];

/// Any other notation, such as `at()`, is not judged.
pub(super) fn is_refused(schedule: &str) -> bool {
    let argument = |start| Some(Vec::from_iter(schedule.strip_prefix(start)?.strip_suffix(')')?.split_whitespace()));
    argument("cron(").is_some_and(|fields| !is_cron(&fields)) || argument("rate(").is_some_and(|words| !is_rate(&words))
}

/// The same schedule with six fields, for a service in which the year is optional.
pub(super) fn with_year(schedule: &str) -> String {
    let fields = schedule.strip_prefix("cron(").and_then(|rest| rest.strip_suffix(')'));
    let short = fields.filter(|fields| fields.split_whitespace().count() == 5);
    short.map_or_else(|| schedule.to_owned(), |fields| format!("cron({fields} *)"))
}

fn is_cron(fields: &[&str]) -> bool {
    let [_, _, day, _, weekday, _] = fields else { return false };
    let fits = |(field, (lowest, highest)): (&&str, (u32, u32))| {
        // What follows a `/` or a `#` is a distance or a count.
        let starts = field.split(',').filter_map(|item| item.split(['/', '#']).next());
        let numbers = starts.filter(|start| !start.starts_with('L')).flat_map(|start| start.split('-'));
        numbers.filter_map(|digits| digits.parse().ok()).all(|number| (lowest..=highest).contains(&number))
    };
    (*day == "?") != (*weekday == "?") && fields.iter().zip(RANGES).all(fits)
}

/// Whether the unit must be singular differs by service, so constraints of their own say that.
fn is_rate(words: &[&str]) -> bool {
    let [amount, unit] = words else { return false };
    amount.parse::<u32>().is_ok_and(|amount| amount > 0)
        && ["minute", "hour", "day"].contains(&unit.trim_end_matches('s'))
}

#[cfg(test)]
mod tests {
    use super::is_refused;

    #[test]
    fn a_schedule_is_refused_for_its_fields_days_numbers_or_unit() {
        let good = [
            "cron(0 12 * * ? *)",
            "cron(0/15 8-17 ? * MON-FRI *)",
            "cron(0 9 ? * 2#1 2030)",
            "cron(0 0 L-2 * ? *)",
            "cron(0 0 3W * ? *)",
            "cron(*/90 * * * ? *)",
            "rate(5 minutes)",
            "at(2030-01-01T00:00:00)",
        ];
        let bad = [
            "cron(0 12 * * * *)",
            "cron(0 12 ? * ? *)",
            "cron(0 12 * * ?)",
            "cron(0 24 * * ? *)",
            "cron(0 1 ? * 0-4 *)",
            "rate(0 days)",
            "rate(30 seconds)",
            "rate(1 week)",
            "rate(1.5 hours)",
        ];
        assert_eq!(Vec::from_iter(good.into_iter().chain(bad).filter(|one| is_refused(one))), bad);
    }
}
