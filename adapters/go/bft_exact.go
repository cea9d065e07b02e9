//go:build ignore

// build.sh includes this file, which calls what that script adds to Go's library. You need not change it.

package main

import (
	"runtime"
	"runtime/coverage"
	"time"
)

func init() {
	seedRuntime, beginRun = runtime.SeedRand, runtime.BeginRun
	moveClock = func(by time.Duration) { runtime.MoveClock(int64(by)) }
	nextTimer = func() time.Duration { return time.Duration(runtime.NextTimer()) }
	bftWithRealClock = runtime.WithRealClock
	if collector := coverage.NewCollector(); collector != nil {
		bftCoverage = collector
	}
}
