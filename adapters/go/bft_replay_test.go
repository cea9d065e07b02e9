// go test replays each file that bft sim replay --save-inputs has written to testdata (docs/engines/debug.md).

package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// bftReplayTimeout ends an engine that hangs.
const bftReplayTimeout = time.Minute

// bftLinked keeps the engine in the test's binary. Otherwise, go test would repeat a cached result after a change.
var bftLinked func()

func TestSavedInputs(t *testing.T) {
	bftLinked = main
	files, _ := filepath.Glob("testdata/*.jsonl")
	// macOS leaves files such as ._fork.jsonl in archives and on foreign disks.
	files = slices.DeleteFunc(files, func(file string) bool { return strings.HasPrefix(filepath.Base(file), "._") })
	if len(files) == 0 {
		t.Skip("there are no inputs; write some with bft sim replay --save-inputs testdata/NAME.jsonl")
	}
	// Only a program from build.sh repeats a run exactly.
	program := filepath.Join(t.TempDir(), "replica")
	if output, err := exec.Command("./build.sh", "-o", program).CombinedOutput(); err != nil {
		t.Fatalf("./build.sh: %v\n%s", err, output)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".jsonl"), func(t *testing.T) { bftReplayFile(t, program, file) })
	}
}

func bftReplayFile(t *testing.T, program, file string) {
	inputs, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.HasPrefix(inputs, []byte(`{"type":"init","savedBy":"bft"`)) {
		t.Fatalf("%s is not from bft sim replay --save-inputs", file)
	}
	limit, cancel := context.WithTimeout(t.Context(), bftReplayTimeout)
	defer cancel()
	replica := exec.CommandContext(limit, program)
	replica.Stdin = bytes.NewReader(inputs)
	replica.Stderr = t.Output()
	answers, err := replica.Output()

	answered := bytes.Count(answers, []byte("\n"))
	all := 1 + bytes.Count(bytes.TrimSpace(inputs), []byte("\n"))
	switch {
	case limit.Err() != nil:
		t.Fatalf("the engine is still at input %d of %d after %v", answered+1, all, bftReplayTimeout)
	case answered < all:
		t.Fatalf("the program ends at input %d of %d (%v)", answered+1, all, replica.ProcessState)
	case err != nil:
		t.Fatalf("the replay of %s has failed (%v)", file, err)
	}
}
