//! Tells bft what the virtual clock can't run, and at which line.
//! docs/reference/adapter-protocol.md has the words that bft looks for.

use libc::{c_int, pid_t};
use std::backtrace::Backtrace;
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, AtomicI32, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock};
use std::{fs, process};

const TIMER_IN_THREAD: &str = "bft cannot run this: a further thread sleeps or has a timeout, and the virtual clock wakes no threads; \
    use node.start_timer, or start that thread before bft::serve if the engine doesn't depend on it";
const NO_ANSWER: &str = "bft gets no answer: the replica computes or waits, \
    and bft delivers no message and fires no timer until it calls node.next()";

static REPLICA_THREAD: AtomicI32 = AtomicI32::new(0);
/// The latest thread that has answered `show` or `forge`. Linux can still list a thread just after it was joined.
static FIELDS_THREAD: AtomicI32 = AtomicI32::new(0);
static BETWEEN_EVENTS: AtomicBool = AtomicBool::new(false);
/// The threads from before `serve`, such as a logger's. They may wait in real time.
static EARLY_THREADS: OnceLock<Vec<pid_t>> = OnceLock::new();
/// When each further thread wants to wake up, and where it waits.
static WAITING: Mutex<BTreeMap<pid_t, (u64, Backtrace)>> = Mutex::new(BTreeMap::new());

pub fn watch_process() {
    EARLY_THREADS.get_or_init(threads);
    // SAFETY: the handler has the type that `signal` expects.
    unsafe { libc::signal(libc::SIGWINCH, on_late_answer as *const () as usize) };
}

pub fn enter_replica_thread() {
    REPLICA_THREAD.store(this_thread(), Relaxed);
}

pub fn enter_fields_thread() {
    FIELDS_THREAD.store(this_thread(), Relaxed);
}

fn this_thread() -> pid_t {
    // SAFETY: this call has no arguments, and can't fail.
    unsafe { libc::syscall(libc::SYS_gettid) as pid_t }
}

fn threads() -> Vec<pid_t> {
    let entries = fs::read_dir("/proc/self/task").into_iter().flatten();
    entries
        .filter_map(|entry| entry.ok()?.file_name().to_str()?.parse().ok())
        .collect()
}

fn is_further(thread: pid_t) -> bool {
    thread != REPLICA_THREAD.load(Relaxed)
        && thread != FIELDS_THREAD.load(Relaxed)
        && thread != process::id() as pid_t
}

fn is_early(thread: pid_t) -> bool {
    EARLY_THREADS
        .get()
        .is_some_and(|early| early.contains(&thread))
}

pub fn is_early_thread() -> bool {
    is_early(this_thread())
}

pub fn is_further_thread() -> bool {
    is_further(this_thread())
}

pub fn has_further_threads() -> bool {
    threads().into_iter().any(is_further)
}

/// Says whether a further thread can work for the engine. An early thread doesn't.
pub fn has_engine_threads() -> bool {
    threads()
        .into_iter()
        .any(|thread| is_further(thread) && !is_early(thread))
}

/// `wait` says whether its time has run out.
pub fn while_thread_waits(due: u64, wait: impl FnOnce() -> bool) {
    let thread = this_thread();
    if EARLY_THREADS
        .get()
        .is_some_and(|early| !early.contains(&thread))
    {
        let mut waiting = WAITING.lock().unwrap();
        waiting.insert(thread, (due, Backtrace::force_capture()));
    }
    // The replica can wait for a thread that sleeps. But between events, the real clock has fired a timer.
    let has_fired = wait() && BETWEEN_EVENTS.load(Relaxed);
    if !has_fired {
        WAITING.lock().unwrap().remove(&thread);
    }
}

pub fn end_event() {
    BETWEEN_EVENTS.store(true, Relaxed);
}

/// Refuses a thread whose time has come, because its silence would look like a stall of the engine.
pub fn begin_event(now: u64) {
    BETWEEN_EVENTS.store(false, Relaxed);
    let waiting = WAITING.lock().unwrap();
    if let Some((_, calls)) = waiting.values().find(|(due, _)| *due < now) {
        report(TIMER_IN_THREAD, calls);
        process::exit(2);
    }
}

/// bft sends this signal shortly before it ends a silent program. So little is lost if the handler, which allocates,
/// has interrupted the allocator and never returns.
extern "C" fn on_late_answer(signal: c_int) {
    let replica = REPLICA_THREAD.load(Relaxed);
    if this_thread() == replica {
        report(NO_ANSWER, &Backtrace::force_capture());
    } else {
        // SAFETY: the arguments are numbers.
        unsafe { libc::syscall(libc::SYS_tgkill, process::id(), replica, signal) };
    }
}

/// Leaves out the calls in Rust's library, in C, and in this crate.
fn report(why: &str, calls: &Backtrace) {
    print(format!("\n{why}\n"));
    let calls = calls.to_string();
    for place in calls
        .lines()
        .filter_map(|line| line.trim().strip_prefix("at "))
    {
        let is_own = place.contains("/bft/src/");
        let in_library = place.starts_with("/rustc/") || place.contains("/rustlib/");
        if place.contains(".rs:") && !is_own && !in_library {
            print(format!("  at {place}\n"));
        }
    }
}

/// The interrupted code might be inside `eprintln!`.
fn print(text: String) {
    // SAFETY: the text has so many bytes.
    unsafe { libc::write(libc::STDERR_FILENO, text.as_ptr().cast(), text.len()) };
}
