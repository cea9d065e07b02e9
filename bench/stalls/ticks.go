package engine

import "time"

// Like many libraries of PBFT's family, this variant of the toy has no timers, and counts ticks instead.
const (
	tickTime          = 100 * time.Millisecond
	ticksPerHeartbeat = 3
)

// Heartbeat brings the leader's lock to the replicas that have missed it.
type Heartbeat struct {
	Lock Certificate
}

type countdown struct {
	left time.Duration
	run  func()
}

func (r *Replica) tickForEver() {
	ticks := 0
	for range time.Tick(tickTime) {
		ticks++
		r.tick(ticks%ticksPerHeartbeat == 0)
	}
}

func (r *Replica) tick(isTimeForHeartbeat bool) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.timer.left -= tickTime; r.timer.left <= 0 {
		r.timer.run()
	}
	if isTimeForHeartbeat && r.leaderOf(r.view) == r.id {
		r.send(Everybody, &Packet{Heartbeat: &Heartbeat{r.lock}})
	}
}

func (r *Replica) onHeartbeat(h *Heartbeat) {
	if r.isCertificate(h.Lock) {
		r.adopt(h.Lock)
	}
}

// after replaces the replica's only timer.
func (r *Replica) after(pause time.Duration, run func()) {
	r.timer = countdown{pause, run}
}
