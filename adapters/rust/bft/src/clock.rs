//! Makes clocks, sleeps and timeouts follow the simulator, by replacing functions of the C library.

use crate::limits;
use libc::{c_int, c_long, clockid_t, timespec};
use std::cell::Cell;
use std::ptr::null_mut;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// All times are in nanoseconds.
const SECOND: u64 = 1_000_000_000;
/// 1 January 2000, so that an engine can subtract from the time.
const START: u64 = 946_684_800 * SECOND;
/// A thread that reads the clock more often for one event is in a busy wait, and each further read takes time.
const FREE_READS: u64 = 10_000;
const READ_TAKES: u64 = 1_000;
/// A longer timeout means "for ever".
const LONGEST_WAIT: u64 = 86_400 * SECOND;

static SIMULATED: AtomicU64 = AtomicU64::new(0);
/// `Instant` never goes back, not even for a new run, and keeps what it has gained by waiting.
static MONOTONIC: AtomicU64 = AtomicU64::new(START);
/// After a wait, `SystemTime` stands until the simulator has caught up. So the replicas' dates stay together.
static DATE: AtomicU64 = AtomicU64::new(START);

static EVENT: AtomicU64 = AtomicU64::new(0);

thread_local! {
    /// How often this thread has read the clock in the event `READS_IN`, since its last wait.
    static READS: Cell<u64> = const { Cell::new(0) };
    static READS_IN: Cell<u64> = const { Cell::new(0) };
}

pub fn begin_run(ms: u64) {
    SIMULATED.store(ms * 1_000_000, Relaxed);
    DATE.store(START, Relaxed);
}

pub fn set(ms: u64) {
    let now = ms * 1_000_000;
    let passed = now.saturating_sub(SIMULATED.swap(now, Relaxed));
    MONOTONIC.fetch_add(passed, Relaxed);
    DATE.fetch_max(START + now, Relaxed);
    EVENT.fetch_add(1, Relaxed);
    limits::begin_event(now);
}

/// Takes back the time that `work` spends waiting.
pub fn rewound_after<T>(work: impl FnOnce() -> T) -> T {
    let (monotonic, date) = (MONOTONIC.load(Relaxed), DATE.load(Relaxed));
    let result = work();
    MONOTONIC.store(monotonic, Relaxed);
    DATE.store(date, Relaxed);
    result
}

fn counter(clock: clockid_t) -> &'static AtomicU64 {
    match clock {
        libc::CLOCK_REALTIME | libc::CLOCK_REALTIME_COARSE => &DATE,
        _ => &MONOTONIC,
    }
}

fn to_timespec(time: u64) -> timespec {
    timespec {
        tv_sec: (time / SECOND) as _,
        tv_nsec: (time % SECOND) as _,
    }
}

/// `time` is a deadline on that clock, or else a duration.
fn time_left(time: timespec, clock: Option<clockid_t>) -> u64 {
    (time.tv_sec as u64)
        .saturating_mul(SECOND)
        .saturating_add(time.tv_nsec as u64)
        .saturating_sub(clock.map_or(0, |clock| counter(clock).load(Relaxed)))
}

/// `really_wait` gets a timeout on the real clock, and says whether that has run out.
/// The replica really waits only if `needs_real_time` says that another thread can make a difference.
fn wait(duration: u64, needs_real_time: fn() -> bool, really_wait: impl FnOnce(timespec) -> bool) {
    READS.set(0);
    if duration > LONGEST_WAIT {
        really_wait(to_timespec(duration));
    } else if limits::is_further_thread() {
        let due = SIMULATED.load(Relaxed) + duration;
        limits::while_thread_waits(due, || really_wait(to_timespec(duration)));
    } else {
        let real = if needs_real_time() { duration } else { 0 };
        if really_wait(to_timespec(real)) {
            MONOTONIC.fetch_add(duration, Relaxed);
            DATE.fetch_add(duration, Relaxed);
        }
    }
}

/// The source of `Instant::now` and `SystemTime::now`.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_gettime(clock: clockid_t, time: *mut timespec) -> c_int {
    let event = EVENT.load(Relaxed);
    if READS_IN.replace(event) != event {
        READS.set(0);
    }
    READS.set(READS.get() + 1);
    if READS.get() > FREE_READS && !limits::is_early_thread() {
        counter(clock).fetch_add(READ_TAKES, Relaxed);
    }
    // SAFETY: the caller provides a timespec.
    unsafe { time.write(to_timespec(counter(clock).load(Relaxed))) };
    0
}

/// `thread::sleep` calls this or `nanosleep`, depending on the version of Rust.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_nanosleep(
    clock: clockid_t,
    flags: c_int,
    time: *const timespec,
    _left: *mut timespec,
) -> c_int {
    let is_deadline = flags & libc::TIMER_ABSTIME != 0;
    // SAFETY: the caller provides a timespec, and ppoll gets no descriptors.
    unsafe {
        let duration = time_left(*time, is_deadline.then_some(clock));
        wait(duration, limits::has_engine_threads, |real| {
            libc::ppoll(null_mut(), 0, &real, null_mut());
            true
        });
    }
    0
}

#[unsafe(no_mangle)]
unsafe extern "C" fn nanosleep(time: *const timespec, left: *mut timespec) -> c_int {
    // SAFETY: both functions have the same rules.
    unsafe { clock_nanosleep(libc::CLOCK_MONOTONIC, 0, time, left) }
}

/// The source of `recv_timeout`, `wait_timeout` and `park_timeout`.
/// `futex` makes the system call with another operation and timeout.
pub fn wait_for_futex(
    operation: c_int,
    time: timespec,
    futex: impl FnOnce(c_int, &timespec) -> c_long,
) -> c_long {
    let is_deadline = operation & libc::FUTEX_CMD_MASK == libc::FUTEX_WAIT_BITSET;
    let clock = match operation & libc::FUTEX_CLOCK_REALTIME {
        0 => libc::CLOCK_MONOTONIC,
        _ => libc::CLOCK_REALTIME,
    };
    let (mut result, mut error) = (0, 0);
    // SAFETY: each thread has its own errno.
    unsafe {
        let duration = time_left(time, is_deadline.then_some(clock));
        // Even an early thread can end this wait, such as a logger that confirms a flush.
        wait(duration, limits::has_further_threads, |real| {
            result = futex(
                libc::FUTEX_WAIT | (operation & libc::FUTEX_PRIVATE_FLAG),
                &real,
            );
            error = *libc::__errno_location();
            result < 0 && error == libc::ETIMEDOUT
        });
        *libc::__errno_location() = error;
    }
    result
}
