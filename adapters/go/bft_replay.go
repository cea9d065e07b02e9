// This file serves ./replica < inputs.jsonl, for a file from bft sim replay --save-inputs (docs/engines/debug.md).
// You need not change it.

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"runtime/pprof"
)

// bftInput is the number of the current input, which is its line in the file. A breakpoint's condition can use it.
var bftInput int

// build.sh sets this.
var bftWithRealClock func(func())

// bftReplay compares the engine's answers with the recorded ones.
type bftReplay struct {
	hasBegun bool
	// difference names the first answer that differs. exit repeats it, because a long log can bury it.
	difference  string
	isProfiling bool
}

func (r *bftReplay) begin() {
	r.hasBegun = true
	if beginRun == nil {
		fmt.Fprintln(os.Stderr, "bft: this program was built without build.sh, so its timers and random numbers can differ")
		return
	}
	if name := os.Getenv("BFT_CPUPROFILE"); name != "" {
		file, err := os.Create(name)
		if err != nil {
			fmt.Fprintln(os.Stderr, "bft: BFT_CPUPROFILE:", err)
			os.Exit(2)
		}
		bftWithRealClock(func() { bftMust(pprof.StartCPUProfile(file)) })
		r.isProfiling = true
	}
}

// refuse ends a replay at a damaged line. Outside a replay, it does nothing.
func (r *bftReplay) refuse(err error) {
	if r.hasBegun && err != nil {
		fmt.Fprintf(os.Stderr, "bft: input %d is damaged (%v); save the inputs again\n", bftInput, err)
		os.Exit(2)
	}
}

// compare reports only the first difference, because the later ones usually follow from it.
func (r *bftReplay) compare(in line, answer []byte) {
	if r.difference != "" || bytes.Equal(in.Recorded, answer) {
		return
	}
	if string(in.Recorded) == "null" {
		fmt.Fprintf(os.Stderr, "bft: the engine survives input %d, at which it failed in the recording\n", bftInput)
		return
	}
	recorded, now := r.actionsIn(in.Recorded), r.actionsIn(answer)
	for index := range min(len(recorded), len(now)) {
		if recorded[index] != now[index] {
			r.difference = fmt.Sprintf("bft: the engine acts differently at input %d (%s at %d ms)", bftInput, in.Type, in.Now)
			fmt.Fprintf(os.Stderr, "%s\n  recorded: %.1000s\n  now:      %.1000s\n", r.difference, recorded[index], now[index])
			return
		}
	}
}

// actionsIn spells equal actions alike, and marks their end. It omits the declaration, which depends on the build.
func (r *bftReplay) actionsIn(answer []byte) (texts []string) {
	var actions []action
	decoder := json.NewDecoder(bytes.NewReader(answer))
	decoder.UseNumber()
	r.refuse(decoder.Decode(&actions))
	for _, each := range actions {
		if each["do"] != "declare" {
			texts = append(texts, string(JSON(each)))
		}
	}
	return append(texts, "no further action")
}

// exit ends the process when its input or output has ended, also outside a replay.
func (r *bftReplay) exit() {
	if r.isProfiling {
		bftWithRealClock(pprof.StopCPUProfile)
	}
	if r.difference != "" {
		fmt.Fprintln(os.Stderr, r.difference+"; see above")
		os.Exit(1)
	}
	os.Exit(0)
}
