// build.sh adds this file to Go's runtime. It puts the whole program into one bubble of testing/synctest, from before
// the first init function. So global channels, timers and goroutines are like all others.

package runtime

import _ "unsafe" // for go:linkname

const (
	// A goroutine that polls so often without waiting is in a busy wait. A real one would need about shortestPause.
	pollsPerPause = 10_000
	shortestPause = 1e6
	longestPause  = 20e6
	// longestCall is how far init functions, start and Lie may move the clock by waiting.
	longestCall = 600e9
	// beforeMain is the run of what init functions start, and of all that their goroutines start later.
	beforeMain = 1
)

// goroutineFacts is a further field of each goroutine.
type goroutineFacts struct {
	run       int
	polls     int
	pausedFor int64
	onces     int
	accepts   bool
}

var (
	falseClock    *synctestBubble
	mainGoroutine *g
	currentRun    = beforeMain
	// Each run begins at startTime. If the clock has to pass horizon, the main goroutine is stuck.
	startTime, horizon int64
	// earlyTimerUsed says that a run has fired, set or stopped a timer that belongs to beforeMain.
	earlyTimerUsed bool
)

// enterBubble is called by the main goroutine.
func enterBubble() {
	mainGoroutine = getg()
	mainGoroutine.bft.run = beforeMain
	go synctestRun(holdBubble)
	for falseClock == nil {
		Gosched()
	}
	mainGoroutine.bubble = falseClock
}

// holdBubble has a name outside the runtime, because the runtime's own goroutines join no bubble.
//
//go:linkname holdBubble bft.holdBubble
func holdBubble() {
	bubble := getg().bubble
	bubble.changegstatus(mainGoroutine, _Gdead, _Grunning)
	falseClock, horizon = bubble, bubble.now+longestCall
	select {}
}

// BeginRun turns the clock back, and drops the timers and pooled objects of the previous run.
// It returns false if this can't make the process as good as new.
func BeginRun() bool {
	if earlyTimerUsed {
		return false
	}
	if currentRun == beforeMain {
		startTime = falseClock.now
	}
	currentRun++
	mainGoroutine.bft.run = currentRun
	mainGoroutine.timer = nil // an init function might have slept
	timers := &falseClock.timers
	for _, each := range timers.heap {
		if each.timer.run != beforeMain {
			each.timer.stop()
		}
	}
	falseClock.now = startTime
	timers.lock()
	timers.adjust(startTime, true)
	timers.unlock()
	// A pool keeps its objects through one cleanup.
	poolcleanup()
	poolcleanup()
	return true
}

// MoveClock fires the timers that are due within so many nanoseconds.
func MoveClock(ns int64) {
	horizon = falseClock.now + max(ns, 0) + longestCall
	timeSleep(ns)
}

// NextTimer returns the nanoseconds until a timer fires.
func NextTimer() int64 {
	if when := falseClock.timers.wakeTime(); when != 0 {
		return when - falseClock.now
	}
	return maxWhen
}

// WithRealClock calls f outside the bubble. Nothing waits for the goroutines that f starts.
func WithRealClock(f func()) {
	gp := getg()
	bubble := gp.bubble
	gp.bubble = nil
	f()
	gp.bubble = bubble
}

// runOf returns the run to which a goroutine or timer belongs if gp starts it.
func runOf(gp *g) int {
	if gp.bft.run == beforeMain {
		return beforeMain
	}
	return currentRun
}

func onTimerUse(t *timer) {
	if t.run == beforeMain && currentRun != beforeMain {
		earlyTimerUsed = true
	}
}

func onTimerSet(t *timer) {
	if t.isFake && t.run != beforeMain {
		t.run = runOf(getg())
	}
	onTimerUse(t)
}

func onWake(gp *g) {
	gp.bft.polls, gp.bft.pausedFor = 0, 0
	refuseEarlierRun(gp.bft.run)
}

// onPoll lets time pass in a busy wait. The pauses grow, so that a goroutine that polls for ever needs few lines.
func onPoll() {
	gp := getg()
	if gp.bubble == nil || gp != gp.m.curg || gp.m.locks > 0 {
		return
	}
	if gp.bft.polls++; gp.bft.polls < pollsPerPause {
		return
	}
	before := gp.bft.pausedFor
	pause := min(shortestPause+before/100, longestPause)
	timeSleep(pause)
	gp.bft.pausedFor = before + pause
}

// SetAccepting says whether this goroutine waits for a connection, as a server of metrics does for ever.
func SetAccepting(accepts bool) { getg().bft.accepts = accepts }

// The clock stands still while a goroutine waits for input or output, unless that is a connection.
func reasonToWaitForIO() waitReason {
	if getg().bft.accepts {
		return waitReasonSelect
	}
	return waitReasonIOWait
}
