// This file starts the process, and exchanges lines with bft. You need not change it.

package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
)

// bftCoverage is nil, unless the program comes from ./build.sh -cover. _runtime/coverage.go implements it.
var bftCoverage interface {
	BeginRun(isCorrect bool)
	Save()
}

func main() {
	// With one thread, and garbage collection only between lines, goroutines take the same turns in every run.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(256 << 20)
	bft := &bftPipe{inherited: bytes.NewBuffer(inheritedInput()), answers: takeStandardOutput()}
	bft.input = bufio.NewReaderSize(io.MultiReader(bft.inherited, os.Stdin), 1<<16)
	bft.read()
	if bft.current.Recorded != nil {
		bft.replay.begin()
	}
	if beginRun == nil {
		serveWithPlainRuntime(bft)
	}
	synctest.Wait() // for the goroutines that init functions have started
	for beginRun() {
		if bftCoverage != nil {
			bftCoverage.BeginRun(!bft.current.Faulty)
		}
		serve(bft)
	}
	bft.restartProcess()
}

// serveWithPlainRuntime never returns.
func serveWithPlainRuntime(bft *bftPipe) {
	test := func(t *testing.T) {
		for {
			withFalseClock(t, func() { serve(bft) })
		}
	}
	testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "bft", F: test}}, nil, nil)
}

// takeStandardOutput returns standard output. What anybody else writes there, even from C, goes to standard error.
func takeStandardOutput() *os.File {
	answers, err := syscall.Dup(syscall.Stdout)
	bftMust(err)
	redirectStandardOutput(syscall.Stderr)
	return os.NewFile(uintptr(answers), "answers")
}

func redirectStandardOutput(to int) {
	bftMust(syscall.Close(syscall.Stdout))
	_, err := syscall.Dup(to) // takes the number that has just become free
	bftMust(err)
}

func bftMust(err error) {
	if err != nil {
		panic(err)
	}
}

// unreadVariable names a file with the input that the process had read, but not answered, before restartProcess.
const unreadVariable = "BFT_UNREAD"

func inheritedInput() []byte {
	file := os.Getenv(unreadVariable)
	if file == "" {
		return nil
	}
	unread, err := os.ReadFile(file)
	bftMust(errors.Join(err, os.Remove(file), os.Unsetenv(unreadVariable)))
	return unread
}

// restartProcess runs the program anew, from the current line on. bft doesn't notice that.
func (p *bftPipe) restartProcess() {
	program, err := os.Executable()
	bftMust(err)
	file, err := os.CreateTemp("", "bft-unread-")
	bftMust(err)
	buffered, _ := p.input.Peek(p.input.Buffered())
	_, err = file.Write(slices.Concat(p.text, buffered, p.inherited.Bytes()))
	bftMust(err)
	redirectStandardOutput(int(p.answers.Fd()))
	bftMust(p.answers.Close())
	bftMust(syscall.Exec(program, os.Args, append(os.Environ(), unreadVariable+"="+file.Name())))
}

// withFalseClock gives the package time a clock that moves only while all goroutines wait.
func withFalseClock(t *testing.T, run func()) {
	defer func() {
		if cause := recover(); cause != nil && !strings.Contains(fmt.Sprint(cause), "blocked goroutines remain") {
			panic(cause)
		}
	}()
	synctest.Test(t, func(*testing.T) { run() })
}

// bftPipe reads lines and writes answers. It ends the process when bft has gone.
type bftPipe struct {
	input     *bufio.Reader
	answers   *os.File
	inherited *bytes.Buffer
	text      []byte
	current   line
	replay    bftReplay
	liveHeap  uint64
}

func (p *bftPipe) read() {
	if bftInput++; bftInput%32 == 0 && heapBytes() > 2*p.liveHeap+8<<20 {
		runtime.GC()
		p.liveHeap = heapBytes()
	}
	text, err := p.input.ReadBytes('\n')
	if err != nil && len(text) == 0 {
		p.replay.exit()
	}
	p.text, p.current = text, line{}
	if err := json.Unmarshal(text, &p.current); err != nil {
		p.replay.refuse(err)
		panic(err)
	}
}

// answer doesn't buffer: if the engine panics, bft must see at which line.
func (p *bftPipe) answer(actions []action) {
	answer := JSON(actions)
	if p.current.Recorded != nil {
		p.replay.compare(p.current, answer)
	}
	if bftCoverage != nil {
		bftCoverage.Save() // bft can kill the process as soon as it has the answer
	}
	if _, err := p.answers.Write(append(answer, '\n')); err != nil {
		p.replay.exit()
	}
}

func heapBytes() uint64 {
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
