// Package engine is a toy that stands in for your engine, and knows nothing of bft. It follows Jolteon (Gelashvili et
// al., "Jolteon and Ditto", arXiv 2106.10362, section 3): each block carries the certificate of its parent, and two
// certified blocks in consecutive views commit the first. Unlike the paper, it repeats timeouts and fetches blocks,
// because links can lose messages. It keeps nothing on disk, and never frees memory.
package engine

import (
	"slices"
	"sync"
	"time"
)

// ViewTimeout is how long a replica waits in a view.
const ViewTimeout = 300 * time.Millisecond

const blockTime = 50 * time.Millisecond

// Everybody is the receiver of a broadcast, which includes the sender.
const Everybody = -1

// Host is what the engine needs from the node around it.
type Host interface {
	Send(to int, packet *Packet)
	Sign(data []byte) []byte
	Verify(signer int, data, signature []byte) bool
	Payload() (nonce uint64, requests []string)
	Entered(view uint64)
	Commit(block *Block)
}

// Replica is one of n replicas, of which fewer than a third are faulty.
type Replica struct {
	mutex         sync.Mutex
	host          Host
	id, n, quorum int

	view uint64
	// closed is the highest view in which this replica has voted or timed out.
	closed    uint64
	committed uint64
	// lock is the highest certificate that this replica knows.
	lock Certificate
	// timeouts has ended the previous view, unless a certificate has.
	timeouts *TimeoutCertificate
	// proposed is this view's block. It waits here while an ancestor is missing.
	proposed *Block

	blocks     map[string]*Block
	wanted     map[string]bool
	signatures map[string][]Signature
	timer      *time.Timer
}

var genesis = &Block{}

// Start returns at once.
func Start(id, n int, host Host) *Replica {
	r := &Replica{host: host, id: id, n: n, quorum: n - (n-1)/3, lock: Certificate{Block: genesis.Hash()},
		blocks: map[string]*Block{genesis.Hash(): genesis}, signatures: map[string][]Signature{}}
	r.enter(1, nil)
	return r
}

// Receive handles a packet whose sender is known.
func (r *Replica) Receive(from int, p *Packet) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	switch {
	case p.Proposal != nil:
		r.onProposal(from, p.Proposal)
	case p.Vote != nil:
		r.onVote(p.Vote)
	case p.Timeout != nil:
		r.onTimeout(p.Timeout)
	case p.Fetched != nil && r.wanted[p.Fetched.Hash()]:
		r.blocks[p.Fetched.Hash()] = p.Fetched
	case r.blocks[p.Fetch] != nil:
		r.send(from, &Packet{Fetched: r.blocks[p.Fetch]})
	}
	r.commit()
	r.vote()
}

func (r *Replica) onProposal(from int, p *Proposal) {
	block := &p.Block
	if from != r.leaderOf(block.View) || !r.follow(block.View, block.Certificate, p.Timeouts) {
		return
	}
	r.blocks[block.Hash()] = block
	if block.View == r.view && r.proposed == nil {
		r.proposed = block
	}
}

func (r *Replica) onVote(v *Vote) {
	text := voteText(v.View, v.Block)
	if votes := r.collect(string(text), text, v.Signature); votes != nil {
		r.adopt(Certificate{v.View, v.Block, votes})
	}
}

func (r *Replica) onTimeout(t *Timeout) {
	if t.Signature.LockView != t.Lock.View || !r.follow(t.View, t.Lock, t.Timeouts) {
		return
	}
	if all := r.collect(string(timeoutText(t.View, 0)), timeoutText(t.View, t.Lock.View), t.Signature); all != nil {
		r.enter(t.View+1, &TimeoutCertificate{t.View, all})
	}
}

// follow enters a view if the proofs justify it. That is the paper's rule Vote: the certificate is of the previous
// view, or is at least as high as every lock in the timeouts of the previous view.
func (r *Replica) follow(view uint64, certificate Certificate, timeouts *TimeoutCertificate) bool {
	if certificate.View >= view || !r.isCertificate(certificate) {
		return false
	}
	if certificate.View+1 < view {
		if !r.endsView(timeouts, view-1) || certificate.View < timeouts.highestLock() {
			return false
		}
		r.enter(view, timeouts)
	}
	r.adopt(certificate)
	return true
}

// adopt is the paper's rule Lock.
func (r *Replica) adopt(certificate Certificate) {
	if certificate.View > r.lock.View {
		r.lock = certificate
	}
	r.enter(certificate.View+1, nil)
}

// enter is the paper's rules Advance Round and Propose.
func (r *Replica) enter(view uint64, timeouts *TimeoutCertificate) {
	if view <= r.view {
		return
	}
	r.view, r.timeouts, r.proposed, r.wanted = view, timeouts, nil, map[string]bool{}
	r.host.Entered(view)
	if r.leaderOf(view) != r.id {
		r.timeOutAfter(ViewTimeout)
		return
	}
	r.after(blockTime, func() {
		nonce, requests := r.host.Payload()
		r.send(Everybody, &Packet{Proposal: &Proposal{Block{view, r.lock, nonce, requests}, timeouts}})
		r.timeOutAfter(ViewTimeout - blockTime)
	})
}

// timeOutAfter is the paper's rule Timer and Timeout.
func (r *Replica) timeOutAfter(pause time.Duration) {
	r.after(pause, func() {
		r.closed = r.view
		clear(r.wanted)
		r.send(Everybody, &Packet{Timeout: &Timeout{View: r.view, Lock: r.lock, Timeouts: r.timeouts}})
		r.timeOutAfter(2 * pause)
	})
}

func (r *Replica) vote() {
	if r.proposed != nil && r.closed < r.view && r.branchTo(r.proposed.Hash()) != nil {
		r.closed = r.view
		r.send(r.leaderOf(r.view+1), &Packet{Vote: &Vote{View: r.view, Block: r.proposed.Hash()}})
	}
}

// commit is the paper's rule Commit.
func (r *Replica) commit() {
	branch := r.branchTo(r.lock.Block)
	child := slices.IndexFunc(branch, func(b *Block) bool { return b.Certificate.View+1 == b.View })
	if child < 0 {
		return
	}
	for _, block := range slices.Backward(branch[child+1:]) {
		r.committed = block.View
		r.host.Commit(block)
	}
}

// branchTo returns a block and its uncommitted ancestors. If one is missing, it asks for that, and returns nil.
func (r *Replica) branchTo(hash string) (branch []*Block) {
	for block := r.blocks[hash]; block != nil; block = r.blocks[hash] {
		if block.View <= r.committed {
			return branch
		}
		branch, hash = append(branch, block), block.Certificate.Block
	}
	if !r.wanted[hash] {
		r.wanted[hash] = true
		r.send(Everybody, &Packet{Fetch: hash})
	}
	return nil
}

// collect returns the signatures about a subject once they have just become a quorum.
func (r *Replica) collect(subject string, text []byte, signature Signature) []Signature {
	isKnown := slices.ContainsFunc(r.signatures[subject], func(s Signature) bool { return s.Signer == signature.Signer })
	if isKnown || !r.host.Verify(signature.Signer, text, signature.Bytes) {
		return nil
	}
	r.signatures[subject] = append(r.signatures[subject], signature)
	if len(r.signatures[subject]) != r.quorum {
		return nil
	}
	return r.signatures[subject]
}

func (r *Replica) isCertificate(c Certificate) bool {
	if c.View == 0 {
		return c.Block == genesis.Hash()
	}
	return r.isQuorum(c.Signatures, func(Signature) []byte { return voteText(c.View, c.Block) })
}

func (r *Replica) endsView(t *TimeoutCertificate, view uint64) bool {
	return t != nil && r.isQuorum(t.Signatures, func(s Signature) []byte { return timeoutText(view, s.LockView) })
}

func (r *Replica) isQuorum(signatures []Signature, textOf func(Signature) []byte) bool {
	signers := map[int]bool{}
	for _, each := range signatures {
		if !r.host.Verify(each.Signer, textOf(each), each.Bytes) {
			return false
		}
		signers[each.Signer] = true
	}
	return len(signers) >= r.quorum
}

func (r *Replica) leaderOf(view uint64) int { return int(view % uint64(r.n)) }

func (r *Replica) send(to int, p *Packet) {
	p.Sign(r.id, r.host.Sign)
	r.host.Send(to, p)
}

// after replaces the replica's only timer.
func (r *Replica) after(pause time.Duration, run func()) {
	if r.timer != nil {
		r.timer.Stop()
	}
	view := r.view
	r.timer = time.AfterFunc(pause, func() {
		r.mutex.Lock()
		defer r.mutex.Unlock()
		if r.view == view {
			run()
		}
	})
}
