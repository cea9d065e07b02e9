export const STARTERS = {
  python: `#!/usr/bin/env python3
"""A replica that does nothing yet. Next: docs/course/stages.md"""
import json
import sys

actions = []  # what to do in answer to the line that was read last


def send(to, body):  # to: an id, a list of ids, or "all"; body: any JSON
    actions.append({"do": "send", "to": to, "body": body})


def execute(request):  # the whole line that the client sent
    actions.append({"do": "execute", "request": request})


def timer(name, ms):  # ms=None stops the timer
    actions.append({"do": "timer", "name": name, "ms": ms})


def save(state):  # any JSON; you get it back after a restart
    actions.append({"do": "save", "state": state})


def on_init(line):  # id, n, f, saved, executed
    pass


def on_request(line):  # from, id, op, sig
    pass


def on_message(line):  # from, body, sig
    pass


def on_timer(line):  # name
    pass


handlers = {"init": on_init, "request": on_request, "message": on_message, "timer": on_timer}
for text in sys.stdin:
    line = json.loads(text)
    handlers[line["type"]](line)
    print(json.dumps(actions), flush=True)  # exactly one line for each line; print debug output to sys.stderr
    actions.clear()
`,
  javascript: `#!/usr/bin/env node
// A replica that does nothing yet. Next: docs/course/stages.md
const readline = process.getBuiltinModule("node:readline"); // unlike require or import, this works in any folder

let actions = []; // what to do in answer to the line that was read last
const send = (to, body) => actions.push({ do: "send", to, body }); // to: an id, a list of ids, or "all"; body: any JSON
const execute = (request) => actions.push({ do: "execute", request }); // the whole line that the client sent
const timer = (name, ms) => actions.push({ do: "timer", name, ms }); // null stops the timer
const save = (state) => actions.push({ do: "save", state }); // any JSON; you get it back after a restart

const handlers = {
  init(line) {}, // id, n, f, saved, executed
  request(line) {}, // from, id, op, sig
  message(line) {}, // from, body, sig
  timer(line) {}, // name
};

readline.createInterface({ input: process.stdin }).on("line", (text) => {
  const line = JSON.parse(text);
  handlers[line.type](line);
  console.log(JSON.stringify(actions)); // exactly one line for each line; print debug output with console.error
  actions = [];
});
`,
  go: `// A replica that does nothing yet. Next: docs/course/stages.md
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
)

type object = map[string]any

var actions []object // what to do in answer to the line that was read last

// to: an id, a []int of ids, or "all"; body: anything that becomes JSON
func send(to any, body any) { actions = append(actions, object{"do": "send", "to": to, "body": body}) }

// request: the whole line that the client sent
func execute(request object) { actions = append(actions, object{"do": "execute", "request": request}) }

// ms: a number, or nil to stop the timer
func timer(name string, ms any) { actions = append(actions, object{"do": "timer", "name": name, "ms": ms}) }

// state: anything that becomes JSON; you get it back after a restart
func save(state any) { actions = append(actions, object{"do": "save", "state": state}) }

func onInit(line object)    {} // id, n, f, saved, executed
func onRequest(line object) {} // from, id, op, sig
func onMessage(line object) {} // from, body, sig
func onTimer(line object)   {} // name

func main() {
	handlers := map[string]func(object){"init": onInit, "request": onRequest, "message": onMessage, "timer": onTimer}
	input := bufio.NewReader(os.Stdin)
	for {
		text, err := input.ReadBytes('\\n')
		if err != nil {
			return
		}
		line := object{}
		if err := json.Unmarshal(text, &line); err != nil {
			panic(err)
		}
		actions = []object{}
		handlers[line["type"].(string)](line)
		answer, err := json.Marshal(actions)
		if err != nil {
			panic(err)
		}
		fmt.Println(string(answer)) // exactly one line for each line; print debug output to os.Stderr
	}
}
`,
} as const;
