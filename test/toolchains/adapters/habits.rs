//! What ordinary Rust code does with time. $HABIT chooses one, and the name of a timer says how long it took.

use std::sync::{Condvar, Mutex, mpsc};
use std::time::{Duration, Instant, SystemTime};
use std::{env, thread};

const SHORT: Duration = Duration::from_millis(30);
const LONG: Duration = Duration::from_secs(3_000);

/// Starts a thread that reads the clock on request, like a logger. The function waits for its reads.
fn start_reader() -> impl Fn(u32) + Sync {
    let (requests, inbox) = mpsc::channel::<(u32, mpsc::Sender<()>)>();
    thread::spawn(move || {
        for (reads, done) in inbox {
            (0..reads).for_each(|_| _ = Instant::now());
            done.send(()).unwrap();
        }
    });
    move |reads| {
        let (done, answer) = mpsc::channel();
        requests.send((reads, done)).unwrap();
        answer.recv_timeout(LONG).unwrap();
    }
}

fn main() {
    let habit = env::var("HABIT").unwrap();
    if habit == "early-thread" {
        thread::spawn(|| {
            loop {
                thread::sleep(SHORT)
            }
        });
    }
    let early_reader = (habit == "early-reader").then(start_reader);
    bft::serve(bft::Declaration::default(), |node| {
        let reader = (habit == "reader").then(start_reader);
        if let Some(read) = &reader {
            read(8_000);
        }
        node.next();
        let (began, date) = (Instant::now(), SystemTime::now());
        let (_sender, receiver) = mpsc::channel::<()>();
        let mutex = Mutex::new(());
        match habit.as_str() {
            "busy-clock" => while began.elapsed() < SHORT {},
            "busy-date" => while date.elapsed().unwrap() < SHORT {},
            "sleep" | "early-thread" => thread::sleep(LONG),
            "reader" => reader.unwrap()(8_000),
            "early-reader" => early_reader.as_ref().unwrap()(20_000),
            "channel" => assert!(receiver.recv_timeout(LONG).is_err()),
            "condition" => drop(Condvar::new().wait_timeout(mutex.lock().unwrap(), LONG)),
            "park" => thread::park_timeout(LONG),
            "worker" => thread::spawn(|| thread::sleep(SHORT)).join().unwrap(),
            "timer-thread" => drop(thread::spawn(|| {
                loop {
                    thread::sleep(SHORT); // timer-thread
                }
            })),
            _ => receiver.recv().unwrap(), // waits
        }
        let took = began.elapsed().max(date.elapsed().unwrap());
        node.start_timer(&format!("{took:?}"), LONG);
        while node.next().is_some() {}
    });
}
