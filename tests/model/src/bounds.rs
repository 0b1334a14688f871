//! How much is explored: each bound is small enough to be explored whole, and together they cover every protocol.

use plangate_base::types::Kind;

use crate::state::Way::{Canceling, Renewal, Routine, Urgent};
use crate::state::{Bounds, Left, RUNS};

const NOTHING: Left = Left {
    crashes: 0,
    zombies: 0,
    aborts: 0,
    redrives: 0,
    strays: 0,
    stolen: 0,
    decisions: 0,
    cancels: 0,
    interrupts: 0,
    freezes: 0,
    hours: 0,
    shortages: 0,
    colleagues: 0,
};

/// One applicable run that is decided once, with nothing but lost messages and dying tasks.
pub const ONE: Bounds = Bounds {
    kinds: &[Kind::Applicable],
    ways: [Routine; RUNS],
    left: Left { decisions: 1, ..NOTHING },
    surfaces: 1,
    with_tasks: RUNS,
    night: false,
    automatic: false,
    any_decision: false,
    people: 1,
    team: false,
    calm: false,
    claims: 1,
};

/// One run of a pull request, which a change in that can cancel, while the hours end and begin.
pub const TEAM: Bounds = Bounds { left: Left { decisions: 1, cancels: 1, hours: 2, ..NOTHING }, team: true, ..ONE };

/// One run whose execution dies and is redriven, while somebody starts a second apply task by hand.
pub const TASKS: Bounds = Bounds { left: Left { decisions: 1, aborts: 1, redrives: 1, strays: 1, ..NOTHING }, ..ONE };

/// One run that is interrupted twice, at any moments, while its execution dies.
pub const INTERRUPTED: Bounds = Bounds { left: Left { decisions: 1, interrupts: 2, aborts: 1, ..NOTHING }, ..ONE };

/// One run whose execution dies, wherever it is, and is redriven, with nobody else about.
pub const REDRIVEN: Bounds = Bounds { left: Left { decisions: 1, aborts: 1, redrives: 1, ..NOTHING }, ..ONE };

/// One run that is decided, whose workspace and gate are frozen at any moment and lifted at any later one, and whose
/// execution dies.
pub const FROZEN: Bounds =
    Bounds { left: Left { decisions: 1, freezes: 2, aborts: 1, ..NOTHING }, surfaces: 2, any_decision: true, ..ONE };

/// Two applicable runs that end while planning, one of which may be withdrawn and one of whose executions dies, and a freeze
/// that comes and is lifted.
pub const FROZEN_LINE: Bounds =
    Bounds { left: Left { freezes: 1, cancels: 1, aborts: 1, ..NOTHING }, with_tasks: 0, ..TWO };

/// A plan-only run beside an applicable one under a freeze: it waits where it is.
pub const FROZEN_BESIDE: Bounds = Bounds { left: Left { freezes: 1, ..NOTHING }, with_tasks: 0, ..BESIDE };

/// One run that is decided, while the hours of applies end and begin at any moment.
pub const HOURS: Bounds = Bounds { left: Left { decisions: 1, aborts: 1, hours: 2, ..NOTHING }, ..ONE };

/// Two applicable runs that end while planning, and hours that end and begin: only the sweeper lets the line go on.
pub const HOURS_LINE: Bounds = Bounds { left: Left { aborts: 1, hours: 2, ..NOTHING }, with_tasks: 0, ..TWO };

/// One run whose functions die, or are given up and go on beside their successors, and which is withdrawn.
pub const FUNCTIONS: Bounds =
    Bounds { left: Left { decisions: 1, crashes: 1, zombies: 1, aborts: 1, cancels: 1, ..NOTHING }, ..ONE };

/// One run that two people at once approve, reject, approve as something else, or withdraw, under an automatic review,
/// while a stranger completes its token.
pub const SURFACES: Bounds = Bounds {
    left: Left { decisions: 2, cancels: 1, aborts: 1, stolen: 1, ..NOTHING },
    surfaces: 2,
    automatic: true,
    any_decision: true,
    ..ONE
};

/// One run that two people must approve. They act at once, one of them perhaps twice, or reject or withdraw it, while its execution
/// dies.
pub const PEOPLE: Bounds = Bounds {
    left: Left { decisions: 3, cancels: 1, aborts: 1, ..NOTHING },
    surfaces: 2,
    any_decision: true,
    people: 2,
    ..ONE
};

/// Two applicable runs, one of whose executions dies: the second waits, also behind a quarantine.
pub const TWO: Bounds =
    Bounds { kinds: &[Kind::Applicable, Kind::Applicable], left: Left { decisions: 2, aborts: 1, ..NOTHING }, ..ONE };

/// Two applicable runs that end while planning, with a function that dies, one that is given up, a dying execution and a
/// withdrawal.
pub const TWO_IN_LINE: Bounds =
    Bounds { left: Left { crashes: 1, zombies: 1, aborts: 1, cancels: 1, ..NOTHING }, with_tasks: 0, ..TWO };

/// Three applicable runs in line that end while planning, one of which may be withdrawn, and one of whose executions dies.
pub const THREE_IN_LINE: Bounds = Bounds {
    kinds: &[Kind::Applicable, Kind::Applicable, Kind::Applicable],
    left: Left { cancels: 1, aborts: 1, ..NOTHING },
    with_tasks: 0,
    ..ONE
};

/// A plan-only run beside an applicable one: it needs no lock, and opens a quarantine.
pub const BESIDE: Bounds =
    Bounds { kinds: &[Kind::Applicable, Kind::PlanOnly], left: Left { decisions: 1, aborts: 1, ..NOTHING }, ..ONE };

/// One urgent run under an automatic review, at night and with a freeze.
pub const URGENT: Bounds = Bounds {
    ways: [Urgent; RUNS],
    left: Left { decisions: 1, freezes: 1, ..NOTHING },
    automatic: true,
    night: true,
    ..ONE
};

/// A routine run and two urgent ones, proposed in any order, that end while planning. One may be withdrawn.
pub const URGENT_LINE: Bounds =
    Bounds { ways: [Routine, Urgent, Urgent], left: Left { cancels: 1, ..NOTHING }, ..THREE_IN_LINE };

/// A routine run and an urgent one that end while planning, with a freeze. It is night, until the hours begin and end again.
pub const URGENT_NIGHT: Bounds = Bounds {
    ways: [Routine, Urgent, Routine],
    left: Left { freezes: 1, hours: 2, ..NOTHING },
    with_tasks: 0,
    night: true,
    ..TWO
};

/// Two urgent runs that end while planning, and a freeze, after which the lock can be free in front of a line.
pub const URGENT_FROZEN: Bounds =
    Bounds { ways: [Urgent; RUNS], left: Left { freezes: 1, ..NOTHING }, with_tasks: 0, ..TWO };

/// A run that is approved and applied, while an urgent one cancels it at any moment.
pub const CANCELING: Bounds =
    Bounds { ways: [Routine, Canceling, Routine], left: ONE.left, surfaces: 2, with_tasks: 1, ..TWO };

/// The same, but the first run is urgent too.
pub const CANCELING_URGENT: Bounds = Bounds { ways: [Urgent, Canceling, Routine], ..CANCELING };

/// A run that waits for its approval, an urgent one that cancels it, and a freeze.
pub const CANCELING_FROZEN: Bounds = Bounds { left: Left { freezes: 1, ..NOTHING }, ..CANCELING };

/// A run that waits for its approval, a routine one in line, and an urgent one that cancels.
pub const CANCELING_LINE: Bounds =
    Bounds { ways: [Routine, Routine, Canceling], left: NOTHING, with_tasks: 1, ..THREE_IN_LINE };

/// A run that may be rejected or withdrawn or expire, and that two people renew at once. Renewals end while planning.
pub const RENEWED_TWICE: Bounds = Bounds {
    ways: [Routine, Renewal, Renewal],
    left: Left { decisions: 1, cancels: 1, ..NOTHING },
    surfaces: 2,
    with_tasks: 1,
    any_decision: true,
    ..THREE_IN_LINE
};

/// A run that expires and is renewed, while another one is proposed at any moment and an execution dies.
pub const RENEWED_BESIDE: Bounds =
    Bounds { ways: [Routine, Routine, Renewal], left: Left { aborts: 1, ..NOTHING }, with_tasks: 1, ..THREE_IN_LINE };

/// An urgent run that expires at night and is renewed, before or after the hours begin.
pub const RENEWED_URGENT: Bounds =
    Bounds { ways: [Urgent, Renewal, Routine], left: Left { hours: 1, ..NOTHING }, with_tasks: 1, night: true, ..TWO };

/// A run and its renewal under an automatic review, which two people must approve otherwise.
pub const RENEWED_PEOPLE: Bounds = Bounds {
    ways: [Routine, Renewal, Routine],
    left: Left { decisions: 3, ..NOTHING },
    automatic: true,
    people: 2,
    ..TWO
};

/// One run for whose task ECS has no room.
pub const NO_ROOM: Bounds =
    Bounds { left: Left { decisions: 1, shortages: 1, ..NOTHING }, calm: true, claims: 3, ..ONE };

/// One run that waits for a task and for a colleague's lock, and is frozen and canceled at any moment.
pub const WAITING: Bounds =
    Bounds { left: Left { colleagues: 1, freezes: 1, cancels: 1, ..NO_ROOM.left }, claims: 2, ..ONE };

/// The same while nothing fails for good, although a function dies and is called again.
pub const WAITING_CALM: Bounds = Bounds { left: Left { crashes: 1, ..WAITING.left }, ..NO_ROOM };

/// One run of a pull request that waits for a task, while its forge's answer gets old and the hours end and begin.
pub const WAITING_TEAM: Bounds = Bounds { left: Left { hours: 2, ..NO_ROOM.left }, team: true, ..NO_ROOM };

/// One run that waits for a task, while somebody starts one by hand.
pub const WAITING_STRAY: Bounds = Bounds { left: Left { strays: 1, ..NO_ROOM.left }, ..ONE };

/// One run that finds a colleague's lock twice, while a function is given up and goes on.
pub const WAITING_ZOMBIE: Bounds =
    Bounds { left: Left { decisions: 1, colleagues: 2, zombies: 1, ..NOTHING }, ..NO_ROOM };

/// One run that finds a colleague's lock, while its execution dies and is redriven.
pub const WAITING_REDRIVEN: Bounds = Bounds { left: Left { colleagues: 1, ..REDRIVEN.left }, claims: 2, ..ONE };

/// One run that is frozen, while somebody starts a task by hand.
pub const FROZEN_STRAY: Bounds =
    Bounds { left: Left { decisions: 1, freezes: 1, strays: 1, ..NOTHING }, claims: 2, ..ONE };

/// One run that is frozen and waits for a task, while a function is given up and goes on.
pub const FROZEN_ZOMBIE: Bounds = Bounds { left: Left { freezes: 1, zombies: 1, ..NO_ROOM.left }, ..NO_ROOM };

/// One run that waits in every way and is canceled, while somebody starts a task by hand.
pub const WAITING_AND_MORE: Bounds = Bounds { left: Left { strays: 1, ..WAITING.left }, ..WAITING };

/// One run whose functions are given up while its execution dies, is redriven and is withdrawn.
pub const ONE_AND_MORE: Bounds =
    Bounds { left: Left { zombies: 1, aborts: 1, redrives: 1, decisions: 1, cancels: 1, ..NOTHING }, ..ONE };

/// Two applicable runs, with a dying execution and a withdrawal.
pub const TWO_AND_MORE: Bounds = Bounds { left: Left { aborts: 1, cancels: 1, decisions: 1, ..NOTHING }, ..TWO };
