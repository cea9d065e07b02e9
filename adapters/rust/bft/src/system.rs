//! Makes random numbers follow the seed.
//!
//! The linker prefers a program's functions to those of the C library, so these two replace them.

use libc::{c_int, c_long, c_uint, c_void};
use std::sync::atomic::{AtomicPtr, AtomicU64, Ordering::Relaxed};

static SEED: AtomicU64 = AtomicU64::new(0);
static DRAWS: AtomicU64 = AtomicU64::new(0);

pub fn seed(seed: u64) {
    SEED.store(seed, Relaxed);
    DRAWS.store(0, Relaxed);
}

/// Gives `work` the same numbers each time, from a part of the sequence that the engine never reaches.
pub fn with_separate_draws<T>(work: impl FnOnce() -> T) -> T {
    let draws = DRAWS.swap(1 << 63, Relaxed);
    let result = work();
    DRAWS.store(draws, Relaxed);
    result
}

/// The source of `HashMap`'s keys, and of the crate getrandom from 0.3 on.
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(buffer: *mut u8, length: usize, _flags: c_uint) -> isize {
    let seed = SEED.load(Relaxed).to_be_bytes();
    for start in (0..length).step_by(8) {
        let draw = DRAWS.fetch_add(1, Relaxed).to_be_bytes();
        let bytes = crate::digest(&[&seed, &draw]).to_be_bytes();
        let count = bytes.len().min(length - start);
        // SAFETY: the caller provides `length` bytes.
        unsafe { buffer.add(start).copy_from(bytes.as_ptr(), count) };
    }
    length as isize
}

/// The source of the crate getrandom up to 0.2, and so of rand 0.8. A wait with a timeout gets the virtual clock.
/// Other system calls pass through.
///
/// The original is variadic. On these processors, such arguments travel like fixed ones.
#[cfg(all(
    target_env = "gnu",
    any(target_arch = "x86_64", target_arch = "aarch64")
))]
#[unsafe(no_mangle)]
unsafe extern "C" fn syscall(
    number: c_long,
    a: usize,
    b: usize,
    c: usize,
    d: usize,
    e: usize,
    f: usize,
) -> c_long {
    type Syscall = unsafe extern "C" fn(c_long, ...) -> c_long;
    // A OnceLock might wait, which is a system call.
    static ORIGINAL: AtomicPtr<c_void> = AtomicPtr::new(std::ptr::null_mut());
    // SAFETY: the caller vouches for the arguments, and glibc's `syscall` has this type.
    unsafe {
        if number == libc::SYS_getrandom {
            return getrandom(a as *mut u8, b, 0) as c_long;
        }
        if ORIGINAL.load(Relaxed).is_null() {
            ORIGINAL.store(libc::dlsym(libc::RTLD_NEXT, c"syscall".as_ptr()), Relaxed);
        }
        let original = std::mem::transmute::<*mut c_void, Syscall>(ORIGINAL.load(Relaxed));
        let waits = [libc::FUTEX_WAIT, libc::FUTEX_WAIT_BITSET]
            .contains(&(b as c_int & libc::FUTEX_CMD_MASK));
        if number == libc::SYS_futex && waits && d != 0 {
            return crate::clock::wait_for_futex(
                b as c_int,
                *(d as *const _),
                |operation, time| original(number, a, operation, c, time),
            );
        }
        original(number, a, b, c, d, e, f)
    }
}
