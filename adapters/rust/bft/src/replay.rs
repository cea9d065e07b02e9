//! Serves `./replica < inputs.jsonl`, for a file from `bft sim replay --save-inputs` (docs/engines/debug.md).

use serde_json::Value;
use std::process;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

/// The number of the current input, which is its line in the file. A breakpoint's condition can use it.
static INPUT: AtomicU64 = AtomicU64::new(0);

const FIRST_LINE: &str = r#"{"type":"init","savedBy":"bft""#;

/// Compares the engine's answers with the recorded ones.
#[derive(Default)]
pub struct Replay {
    /// The current input. `None` if the lines come from the simulator.
    input: Option<Value>,
    /// Names the first answer that differs. `exit` repeats it, because a long log can bury it.
    difference: Option<String>,
}

impl Replay {
    /// Gets each line before the engine does.
    pub fn note(&mut self, line: &str) {
        if self.input.is_none() && !line.starts_with(FIRST_LINE) {
            return;
        }
        let number = INPUT.fetch_add(1, Relaxed) + 1;
        self.input = Some(serde_json::from_str(line).unwrap_or_else(|error| {
            eprintln!("bft: input {number} is damaged ({error}); save the inputs again");
            process::exit(2);
        }));
    }

    /// Reports only the first difference, because the later ones usually follow from it.
    pub fn compare(&mut self, actions: &[Value]) {
        let (Some(input), None) = (&self.input, &self.difference) else {
            return;
        };
        let number = INPUT.load(Relaxed);
        let recorded = match input.get("recorded") {
            Some(Value::Array(recorded)) => recorded,
            Some(_) => {
                return eprintln!(
                    "bft: the engine survives input {number}, at which it failed in the recording"
                );
            }
            None => return,
        };
        let mut pairs = texts_of(recorded).zip(texts_of(actions));
        if let Some((recorded, now)) = pairs.find(|(recorded, now)| recorded != now) {
            let kind = input["type"].as_str().unwrap_or_default();
            let ms = &input["now"];
            let difference =
                format!("bft: the engine acts differently at input {number} ({kind} at {ms} ms)");
            eprintln!("{difference}\n  recorded: {recorded:.1000}\n  now:      {now:.1000}");
            self.difference = Some(difference);
        }
    }

    /// Ends the process when its input or output has ended, also outside a replay.
    pub fn exit(&self) -> ! {
        if let Some(difference) = &self.difference {
            eprintln!("{difference}; see above");
            process::exit(1);
        }
        process::exit(0)
    }
}

/// Marks the end of the actions, and omits the declaration, which doesn't come from the engine.
fn texts_of(actions: &[Value]) -> impl Iterator<Item = String> {
    actions
        .iter()
        .filter(|action| action["do"] != "declare")
        .map(Value::to_string)
        .chain(["no further action".to_string()])
}
