// build.sh adds this file to Go's runtime. It tells bft what the false clock can't run, and at which line.
// Much of it runs in a signal handler, and so must not allocate.

package runtime

import (
	"internal/abi"
	"internal/stringslite"
)

// bft looks for these words (docs/reference/adapter-protocol.md).
const (
	cannotRun = "\nbft cannot run this: "
	noAnswer  = "\nbft gets no answer: "
)

// BeforeCrash is called when nothing has recovered from a panic.
var BeforeCrash = func() {}

func refuseEarlierRun(run int) {
	if run > beforeMain && run != currentRun {
		refuse("a global variable leads to a goroutine or timer of an earlier run; set Resets to false")
	}
}

func onFatalError(message string) {
	if stringslite.Index(message, "synctest") >= 0 {
		refuse("a thread that C has started uses a channel, timer or lock of Go; call that code from a goroutine")
	}
}

func refuse(why string) {
	var calls [64]uintptr
	print(cannotRun, why, "\n")
	printPlaces(calls[:callers(0, calls[:])], getg())
	exit(2)
}

func onMainStuck() {
	report(mainGoroutine, noAnswer, "start, Lie or an init function does not return, and bft delivers nothing until it does; wait in a goroutine")
	exit(2)
}

// onLateAnswer handles the signal that bft sends shortly before it ends a silent program.
func onLateAnswer(context *sigctxt, interrupted *g) {
	const computes = "a goroutine never waits, and bft runs no other goroutine and no timer until it does; if it expects one, use a channel or time.Sleep"
	const waits = "a goroutine waits for a socket, a pipe, a process or C, and the false clock can't move meanwhile; replace that in the adapter"
	var running, waiting *g
	forEachGRace(func(gp *g) {
		switch status := readgstatus(gp) &^ _Gscan; {
		case gp.bubble == nil || gp == falseClock.root:
		case status == _Grunning, status == _Grunnable && running == nil:
			running = gp
		case status == _Gsyscall, status == _Gwaiting && gp.waitreason == waitReasonIOWait && waiting == nil:
			waiting = gp
		}
	})
	switch {
	case waiting != nil && readgstatus(waiting) == _Gsyscall: // might be an endless loop that prints
		report(waiting, noAnswer, waits)
	case running == interrupted:
		var stack unwinder
		var calls [64]uintptr
		stack.initAt(context.sigpc(), context.sigsp(), context.siglr(), running, unwindSilentErrors|unwindTrap)
		print(noAnswer, computes, "\n")
		printPlaces(calls[:tracebackPCs(&stack, 0, calls[:])], running)
	case running != nil:
		// Only its own thread knows where a goroutine is.
		if thread := allp[0].m.ptr(); thread != nil && thread != getg().m {
			signalM(thread, _SIGWINCH)
		} else {
			report(running, noAnswer, computes)
		}
	case waiting != nil:
		report(waiting, cannotRun, waits)
	}
}

// report is for a goroutine that doesn't run at the moment.
func report(gp *g, verdict, why string) {
	var calls [64]uintptr
	count := 0
	if gp.sched.sp != 0 || gp.syscallsp != 0 {
		count = gcallers(gp, 0, calls[:])
	}
	print(verdict, why, "\n")
	printPlaces(calls[:count], gp)
}

func printPlaces(calls []uintptr, gp *g) {
	for _, each := range calls {
		printPlace(each)
	}
	printPlace(gp.gopc)
}

// printPlace leaves out Go's library, and the files that speak with bft.
func printPlace(returnAddress uintptr) {
	known := abi.FuncPCABIInternal(Gosched)
	knownFile, _ := funcline1(findfunc(known), known, false)
	library := stringslite.TrimSuffix(knownFile, "runtime/proc.go") // empty with -trimpath
	function := findfunc(returnAddress - 1)
	file, line := funcline1(function, returnAddress-1, false)
	inLibrary := library != "" && stringslite.HasPrefix(file, library)
	// Go's cache keeps the path by which an earlier build has reached a downloaded toolchain.
	inDownload := stringslite.Index(file, "/.runtime/go/") >= 0 || stringslite.Index(file, "/golang.org/toolchain@") >= 0
	hasOwnName := stringslite.HasSuffix(file, "/bft.go") || stringslite.HasSuffix(file, "/bft_pipe.go")
	isOwn := hasOwnName && stringslite.HasPrefix(funcname(function), "main.")
	if stringslite.HasSuffix(file, ".go") && !inLibrary && !inDownload && !isOwn {
		print("  at ", file, ":", line, "\n")
	}
}
