// What ordinary Go code does with time and global variables. $HABIT chooses one, and its result is sent.

package main

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

const pause = 30 * time.Millisecond

var (
	habit      = os.Getenv("HABIT")
	timers     = sync.Pool{New: func() any { return time.NewTimer(time.Hour) }}
	workers    sync.WaitGroup
	condition  = sync.NewCond(&sync.Mutex{})
	ticker     = time.NewTicker(pause)
	lazyTicker = sync.OnceValue(func() *time.Ticker { return time.NewTicker(pause) })
	ticks      = make(chan bool)
	jobs       = make(chan chan bool)
	global, _  = context.WithCancel(context.Background())
	votes      = map[int]bool{0: true, 1: true, 2: true, 3: true}
	cachedWalk = sync.OnceValue(walk)
)

func walk() string { return fmt.Sprint(slices.Collect(maps.Keys(votes))) }

func setAfterPause() *atomic.Bool {
	var flag atomic.Bool
	time.AfterFunc(pause, func() { flag.Store(true) })
	return &flag
}

func spin() {
	for flag := setAfterPause(); !flag.Load(); { // spin
	}
}

// Each of these would return after the pause.
var habits = map[string]func(){
	"pooled-timer": func() {
		timer := timers.Get().(*time.Timer)
		timer.Reset(pause)
		<-timer.C
		timers.Put(timer)
	},
	"global-wait-group": func() {
		workers.Go(func() { time.Sleep(pause) })
		workers.Wait()
	},
	"global-condition": func() {
		condition.L.Lock()
		defer condition.L.Unlock()
		condition.Wait()
	},
	"global-context": func() {
		child, cancel := context.WithTimeout(global, pause)
		defer cancel()
		select {
		case <-global.Done():
		case <-child.Done():
		}
	},
	"global-ticker":  func() { <-ticker.C },
	"ticker-in-init": func() { <-ticks },
	"sleep-in-init":  func() { time.Sleep(pause) },
	"worker-in-init": func() {
		done := make(chan bool)
		jobs <- done
		<-done
	},
	"busy-clock": func() {
		for began := time.Now(); time.Since(began) < pause; {
		}
	},
	"busy-yield": func() {
		for flag := setAfterPause(); !flag.Load(); {
			runtime.Gosched()
		}
	},
	"busy-select": func() {
		for done := time.After(pause); ; {
			select {
			case <-done:
				return
			default:
			}
		}
	},
	"signals": func() {
		_, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		defer stop()
		time.Sleep(pause)
	},
	"finalizer": func() {
		stop := make(chan bool)
		runtime.SetFinalizer(new([64]byte), func(*[64]byte) { close(stop) })
		runtime.GC()
		time.Sleep(pause)
	},
	"listener": func() {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		bftMust(err)
		go listener.Accept()
		time.Sleep(pause)
	},

	"lazy-ticker": func() { <-lazyTicker().C }, // lazy-ticker
	"global-inbox": func() {
		time.AfterFunc(pause, func() { ticks <- true })
		for range ticks { // global-inbox
		}
	},
	"pipe": func() {
		time.Sleep(pause)
		reader, _, _ := os.Pipe()
		reader.Read(make([]byte, 1)) // pipe
	},
	"system-call": func() {
		time.Sleep(pause)
		ends := make([]int, 2)
		syscall.Pipe(ends)
		syscall.Read(ends[0], make([]byte, 1)) // system-call
	},
	"spin": func() {
		time.Sleep(pause)
		spin()
	},
}

func init() {
	searchHints.Resets = true
	switch habit {
	case "sleep-in-init":
		time.Sleep(time.Second)
	case "global-condition":
		time.AfterFunc(pause, condition.Broadcast)
	case "ticker-in-init":
		go func() {
			for range time.Tick(pause) {
				ticks <- true
			}
		}()
	}
	go func() {
		for done := range jobs {
			time.Sleep(pause)
			close(done)
		}
	}()
}

func start(node *Node) Engine {
	send := func(result any) { node.Broadcast(Message{Type: "habit", Data: JSON(result)}) }
	engine := standIn(node)
	switch habit {
	case "walks":
		cachedWalk()
		send([]string{walk(), walk()})
	case "large-map":
		blocks := map[string]int{}
		for number := range 40 {
			blocks[fmt.Sprint("block ", number)] = number
		}
		send(slices.Collect(maps.Values(blocks)))
	case "start-waits":
		<-ticks // start-waits
	default:
		go func() {
			began := time.Now()
			habits[habit]()
			send(time.Since(began).Milliseconds())
		}()
	}
	return engine
}
