// build.sh adds this file to Go's runtime. It makes all random choices follow the seed.

package runtime

import _ "unsafe" // for go:linkname

var (
	lineSeed                uint64
	engineState, otherState uint64
	// walksInLine counts the walks through maps since the latest seed.
	walksInLine map[walkKind]uint64
)

// Each kind of walk has its own sequence of orders. With one sequence for all, a cache that only the first run in a
// process fills would change the order of every later walk.
type walkKind struct {
	mapType uint32
	length  uint64
	inOnce  bool
}

// SeedRand fixes all choices until its next call.
func SeedRand(seed uint64) {
	engineState = seed
	lineSeed = SeededRand()
	clear(walksInLine)
	getg().m.p.ptr().schedtick = 1
}

// SeededRand is SplitMix64. The runtime's own goroutines have a separate sequence.
//
//go:nosplit
//go:linkname SeededRand
func SeededRand() uint64 {
	state := &engineState
	if getg().bubble == nil {
		state = &otherState
	}
	*state += 0x9e3779b97f4a7c15
	return scramble(*state)
}

//go:nosplit
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

//go:linkname unseededRand
func unseededRand() uint64 { return uint64(nanotime()) }

// mapSeed seeds the hashes of a new map. What a sync.Once makes can outlive the run, so it gets a fixed seed.
//
//go:nosplit
func mapSeed() uint64 {
	if getg().bft.onces > 0 {
		return 1
	}
	return lineSeed
}

// CountOnce gets 1 when a sync.Once calls its function, and -1 afterwards.
func CountOnce(change int) { getg().bft.onces += change }

// walkOffsets chooses where a walk through a map begins.
//
//go:linkname walkOffsets internal/runtime/maps.walkOffsets
func walkOffsets(mapType uint32, length uint64) (entry, directory uint64) {
	if getg().bubble == nil {
		return 0, 0
	}
	mp := acquirem() // the garbage collector must not let another goroutine in
	if walksInLine == nil {
		walksInLine = map[walkKind]uint64{}
	}
	kind := walkKind{mapType, length, getg().bft.onces > 0}
	walksInLine[kind]++
	entry = scramble(scramble(lineSeed^uint64(mapType)<<32^length) + walksInLine[kind])
	releasem(mp)
	if kind.inOnce {
		entry = scramble(^entry)
	}
	return entry, scramble(entry)
}
