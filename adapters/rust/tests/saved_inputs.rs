//! `cargo test` replays each file that `bft sim replay --save-inputs` has written to testdata (docs/engines/debug.md).
//!
//! This test starts the program. It must not use the crate bft, which would replace its clock.

use std::error::Error;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

const PROGRAM: &str = env!(concat!("CARGO_BIN_EXE_", env!("CARGO_PKG_NAME")));
/// Ends an engine that hangs.
const TIMEOUT: Duration = Duration::from_secs(60);

#[test]
fn saved_inputs() {
    let entries = fs::read_dir("testdata").into_iter().flatten();
    let mut files: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    files.retain(|file| file.extension().is_some_and(|ending| ending == "jsonl"));
    // macOS leaves files such as ._fork.jsonl in archives and on foreign disks.
    files.retain(|file| !file.to_string_lossy().starts_with("testdata/._"));
    files.sort();
    println!("files in testdata: {}", files.len());
    let mut failures = Vec::new();
    for file in files {
        if let Err(why) = replay(&file) {
            failures.push(format!("{}: {why}", file.display()));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn replay(file: &Path) -> Result<(), Box<dyn Error>> {
    let inputs = fs::read_to_string(file)?;
    if !inputs.starts_with(r#"{"type":"init","savedBy":"bft""#) {
        return Err("this is not from bft sim replay --save-inputs".into());
    }
    let mut replica = Command::new(PROGRAM)
        .stdin(File::open(file)?)
        .stdout(Stdio::piped())
        .spawn()?;
    let answers = BufReader::new(replica.stdout.take().unwrap());
    let (sender, count) = mpsc::channel();
    thread::spawn(move || sender.send(answers.split(b'\n').count()));

    let all = inputs.lines().count();
    let Ok(answered) = count.recv_timeout(TIMEOUT) else {
        replica.kill()?;
        replica.wait()?;
        let input = count.recv()? + 1;
        return Err(
            format!("the engine is still at input {input} of {all} after {TIMEOUT:?}").into(),
        );
    };
    let status = replica.wait()?;
    if answered < all {
        let input = answered + 1;
        return Err(format!("the program ends at input {input} of {all} ({status})").into());
    }
    if !status.success() {
        return Err(format!("the replay has failed ({status}); see the log above").into());
    }
    Ok(())
}
