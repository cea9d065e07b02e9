//! What ordinary Rust code does with time. $HABIT chooses one, and the name of a timer says how long it took.

use std::sync::{Condvar, Mutex, mpsc};
use std::time::{Duration, Instant, SystemTime};
use std::{env, thread};

const SHORT: Duration = Duration::from_millis(30);
const LONG: Duration = Duration::from_secs(3_000);

fn main() {
    let habit = env::var("HABIT").unwrap();
    if habit == "early-thread" {
        thread::spawn(|| {
            loop {
                thread::sleep(SHORT)
            }
        });
    }
    bft::serve(bft::Declaration::default(), |node| {
        node.next();
        let (began, date) = (Instant::now(), SystemTime::now());
        let (_sender, receiver) = mpsc::channel::<()>();
        let mutex = Mutex::new(());
        match habit.as_str() {
            "busy-clock" => while began.elapsed() < SHORT {},
            "busy-date" => while date.elapsed().unwrap() < SHORT {},
            "sleep" => thread::sleep(LONG),
            "early-thread" => thread::sleep(SHORT),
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
