//! Uses a second thread for large inputs. Results keep their order, so output never depends on scheduling.

use std::thread;

/// With fewer items, a thread costs more than it saves.
const MIN_ITEMS: usize = 256;
/// Values are walked recursively, so the second thread gets as much stack as the main one.
const STACK_BYTES: usize = 8 * 1024 * 1024;

/// Runs both functions: at the same time if the work has many `items` and a thread can be started.
pub fn join<A, B: Send>(items: usize, first: impl FnOnce() -> A, second: impl Fn() -> B + Sync) -> (A, B) {
    thread::scope(|scope| {
        let spawned =
            (items >= MIN_ITEMS).then(|| thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, &second));
        let result = first();

        match spawned {
            Some(Ok(thread)) => (result, thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))),
            _ => (result, second()),
        }
    })
}

/// Calls `work` for each half of `items`, and concatenates the results.
pub fn map_halves<'i, T: Sync, R: Send>(items: &'i [T], work: impl Fn(&'i [T]) -> Vec<R> + Sync) -> Vec<R> {
    if items.len() < MIN_ITEMS {
        return work(items);
    }

    let (left, right) = items.split_at(items.len() / 2);
    let (mut results, mut rest) = join(items.len(), || work(left), || work(right));
    results.append(&mut rest);
    results
}

/// Maps each of the `items`.
pub fn map<'i, T: Sync, R: Send>(items: &'i [T], work: impl Fn(&'i T) -> R + Sync) -> Vec<R> {
    map_halves(items, |half| half.iter().map(&work).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_keep_their_order_with_and_without_a_thread() {
        for count in [0, 1, MIN_ITEMS - 1, MIN_ITEMS, 2 * MIN_ITEMS + 1] {
            assert_eq!(map(&Vec::from_iter(0..count), |item| item + 1), Vec::from_iter(1..=count));
        }
    }
}
