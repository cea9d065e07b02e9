// build.sh adds this file to Go's support for -cover. It saves which blocks of code correct replicas have reached.
//
// A search starts thousands of processes, and kills each without warning. So all processes share one file of counters.
// Before each answer, a correct replica compares its counters with what it last saw in that file. Only if it has
// reached a new block does it lock the folder, read the file again, and replace it by the union. That soon becomes rare.
// The price is that a saved counter is only 0 or 1.

package cfile

import (
	"bytes"
	"errors"
	"fmt"
	"internal/coverage"
	"internal/coverage/decodecounter"
	"internal/coverage/encodecounter"
	"internal/coverage/rtcov"
	"internal/runtime/exithook"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// Collector saves the counters of one process.
type Collector struct {
	live      emitState
	reached   reachedBlocks
	isCorrect bool
}

// NewCollector returns nil if the program was built without -cover.
func NewCollector() *Collector {
	counters := getCovCounterList()
	if len(counters) == 0 {
		return nil
	}
	return &Collector{live: emitState{counterlist: counters}}
}

// BeginRun forgets what the previous run has counted, because that might have been a liar's.
func (c *Collector) BeginRun(isCorrect bool) {
	if c.reached == nil {
		c.open()
	}
	// Go clears only atomic counters, for fear of other threads. Here, one goroutine runs at a time.
	mode := cmode
	cmode = coverage.CtrModeAtomic
	mustCollect(ClearCounters())
	cmode = mode
	c.isCorrect = isCorrect
}

// open also saves what init functions have reached, which is the same in all replicas.
func (c *Collector) open() {
	_, err := prepareForMetaEmit()
	mustCollect(err)
	c.live.pkgmap = rtcov.Meta.PkgMap
	c.live.outdir = os.Getenv("GOCOVERDIR")
	if c.live.outdir == "" {
		program, err := os.Executable()
		mustCollect(err)
		c.live.outdir = filepath.Join(filepath.Dir(program), ".runtime", "coverage")
	}
	c.read()
	c.isCorrect = true
	c.Save()
	runtime.BeforeCrash = c.Save
	exithook.Add(exithook.Hook{F: c.Save, RunOnFailure: true})
}

// Save adds what a correct replica has reached to the shared file.
func (c *Collector) Save() {
	if !c.isCorrect || !c.addLiveCounters() {
		return
	}
	mustCollect(os.MkdirAll(c.live.outdir, 0o777))
	folder, err := os.Open(c.live.outdir)
	mustCollect(err)
	defer folder.Close() // releases the lock
	mustCollect(syscall.Flock(int(folder.Fd()), syscall.LOCK_EX))
	c.read()
	if c.addLiveCounters() {
		c.write()
	}
}

func (c *Collector) addLiveCounters() (hasNews bool) {
	mustCollect(c.live.VisitFuncs(func(pkg, function uint32, counters []uint32) error {
		hasNews = c.reached.add(functionID{pkg, function}, counters) || hasNews
		return nil
	}))
	return hasNews
}

// Go's tools expect a process id and a time in the name.
func (c *Collector) file() string {
	return filepath.Join(c.live.outdir, fmt.Sprintf(coverage.CounterFileTempl, coverage.CounterFilePref, finalHash, 0, 0))
}

func (c *Collector) read() {
	c.reached = reachedBlocks{}
	data, err := os.ReadFile(c.file())
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	mustCollect(err)
	reader, err := decodecounter.NewCounterDataReader(c.file(), bytes.NewReader(data))
	mustCollect(err)
	var saved decodecounter.FuncPayload
	for {
		found, err := reader.NextFunc(&saved)
		mustCollect(err)
		if !found {
			return
		}
		c.reached.add(functionID{saved.PkgIdx, saved.FuncIdx}, saved.Counters)
	}
}

func (c *Collector) write() {
	mustCollect(WriteMetaDir(c.live.outdir))
	var data bytes.Buffer
	mustCollect(encodecounter.NewCoverageDataWriter(&data, coverage.CtrULeb128).Write(finalHash, capturedOsArgs, c.reached))
	unfinished := filepath.Join(c.live.outdir, "tmp."+filepath.Base(c.file()))
	mustCollect(os.WriteFile(unfinished, data.Bytes(), 0o666))
	mustCollect(os.Rename(unfinished, c.file()))
}

// mustCollect doesn't panic, because bft would report that as a crash of the engine.
func mustCollect(err error) {
	if err != nil {
		fmt.Fprintf(os.Stderr, "\nbft cannot run this: coverage can't be saved (%v); set GOCOVERDIR to an empty folder\n", err)
		syscall.Exit(2)
	}
}

type functionID struct{ pkg, function uint32 }

// reachedBlocks has 0 or 1 for each block of each function that has run.
type reachedBlocks map[functionID][]uint32

func (r reachedBlocks) add(id functionID, counters []uint32) (hasNews bool) {
	blocks := r[id]
	if blocks == nil {
		blocks = make([]uint32, len(counters))
		r[id] = blocks
	}
	for block, count := range counters {
		if count > 0 && blocks[block] == 0 {
			blocks[block] = 1
			hasNews = true
		}
	}
	return hasNews
}

func (r reachedBlocks) VisitFuncs(visit encodecounter.CounterVisitorFn) error {
	for id, blocks := range r {
		if err := visit(id.pkg, id.function, blocks); err != nil {
			return err
		}
	}
	return nil
}
