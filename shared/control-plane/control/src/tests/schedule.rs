//! Many processes at once, a step at a time, in an order and at a pace that a seed draws: a race that was lost once is
//! lost again. With a clock of its own, so that an hour takes no time.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use fastrand::Rng;

/// How many schedules a test plays: all of them in `make test-deep`, which sets `PLANGATE_DEEP`, otherwise a tenth.
pub(crate) fn slice_of(all: u64) -> u64 {
    if std::env::var_os("PLANGATE_DEEP").is_some() { all } else { all.div_ceil(10) }
}

thread_local! {
    /// The clock of the schedule that runs on this thread, in milliseconds since it began.
    static CLOCK: Cell<Option<u64>> = const { Cell::new(None) };
    /// Until when the process sleeps that runs now.
    static ASLEEP: Cell<u64> = const { Cell::new(0) };
    /// What a call takes is drawn from this.
    static PACE: RefCell<Rng> = const { RefCell::new(Rng::with_seed(0)) };
}

/// Draws a number below `limit`.
pub(crate) fn draw(limit: u64) -> u64 {
    PACE.with_borrow_mut(|random| random.u64(..limit))
}

/// How much time has gone by, in milliseconds; none without a schedule.
pub(crate) fn clock() -> u64 {
    CLOCK.get().unwrap_or_default()
}

/// Sleeps: in a schedule by its clock.
pub(crate) async fn sleep(duration: Duration) {
    let Some(now) = CLOCK.get() else { return tokio::time::sleep(duration).await };
    let until = now + u64::try_from(duration.as_millis()).unwrap();
    let mut yielded = false;
    std::future::poll_fn(|_| {
        if yielded && clock() >= until {
            return Poll::Ready(());
        }
        yielded = true;
        ASLEEP.set(until);
        Poll::Pending
    })
    .await;
}

/// Lets milliseconds go by.
pub(crate) async fn pause(milliseconds: u64) {
    sleep(Duration::from_millis(milliseconds)).await;
}

/// A call over the network: it takes a moment, or none, and others have their turn meanwhile.
pub(crate) async fn turn() {
    if CLOCK.get().is_some() {
        pause(draw(4)).await;
    }
}

type Process<'a> = Pin<Box<dyn Future<Output = ()> + 'a>>;

/// The processes of a race.
pub(crate) struct Schedule<'a> {
    random: Rng,
    ready: Vec<Process<'a>>,
    asleep: BTreeMap<(u64, u64), Process<'a>>,
}

impl<'a> Schedule<'a> {
    /// A schedule that `seed` draws.
    pub(crate) fn new(seed: u64) -> Self {
        PACE.set(Rng::with_seed(seed.wrapping_mul(31)));
        Self { random: Rng::with_seed(seed), ready: Vec::new(), asleep: BTreeMap::new() }
    }

    /// Adds a process. All begin at the same moment.
    pub(crate) fn start(&mut self, process: impl Future<Output = ()> + 'a) {
        self.ready.push(Box::pin(process));
    }

    /// Runs until every process has ended.
    pub(crate) fn run(mut self) {
        let mut serial = 0;
        let mut context = Context::from_waker(Waker::noop());
        CLOCK.set(Some(0));
        while !(self.ready.is_empty() && self.asleep.is_empty()) {
            if self.ready.is_empty() {
                let first = self.asleep.first_key_value().map(|((until, _), _)| *until);
                CLOCK.set(first);
            }
            while let Some(entry) = self.asleep.first_entry()
                && entry.key().0 <= clock()
            {
                self.ready.push(entry.remove());
            }
            let chosen = self.random.usize(..self.ready.len());
            let mut process = self.ready.swap_remove(chosen);
            ASLEEP.set(0);
            if process.as_mut().poll(&mut context).is_pending() {
                serial += 1;
                self.asleep.insert((ASLEEP.get().max(clock()), serial), process);
            }
        }
        CLOCK.set(None);
    }
}
