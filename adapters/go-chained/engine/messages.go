package engine

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// Packet has one of its fields set.
type Packet struct {
	Proposal *Proposal `json:",omitempty"`
	Vote     *Vote     `json:",omitempty"`
	Timeout  *Timeout  `json:",omitempty"`
	// Fetch is the hash of a block that the sender lacks, and Fetched is the answer.
	Fetch   string `json:",omitempty"`
	Fetched *Block `json:",omitempty"`
}

// Block extends the block that its certificate is for.
type Block struct {
	View        uint64
	Certificate Certificate
	Nonce       uint64
	Requests    []string
}

// Hash names the block.
func (b *Block) Hash() string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q %d %d %q", b.View, b.Certificate.Block, b.Certificate.View, b.Nonce, b.Requests))
	return hex.EncodeToString(sum[:8])
}

// Proposal needs no signature, because nobody passes it on. Timeouts is set if the previous view has failed.
type Proposal struct {
	Block    Block
	Timeouts *TimeoutCertificate
}

// Signature is that of a vote or a timeout. In a timeout, it also covers the view of the signer's lock.
type Signature struct {
	Signer   int
	LockView uint64 `json:",omitempty"`
	Bytes    []byte
}

// Vote goes to the leader of the next view.
type Vote struct {
	View      uint64
	Block     string
	Signature Signature
}

// Certificate has the votes of a quorum.
type Certificate struct {
	View       uint64
	Block      string
	Signatures []Signature
}

// Timeout gives up a view. Lock or Timeouts proves that the view has begun.
type Timeout struct {
	View      uint64
	Lock      Certificate
	Timeouts  *TimeoutCertificate
	Signature Signature
}

// TimeoutCertificate has the timeouts of a quorum.
type TimeoutCertificate struct {
	View       uint64
	Signatures []Signature
}

func (t *TimeoutCertificate) highestLock() (view uint64) {
	for _, each := range t.Signatures {
		view = max(view, each.LockView)
	}
	return view
}

func voteText(view uint64, block string) []byte { return fmt.Appendf(nil, "vote %d %s", view, block) }
func timeoutText(view, lockView uint64) []byte {
	return fmt.Appendf(nil, "timeout %d %d", view, lockView)
}

// Sign signs a vote or a timeout.
func (p *Packet) Sign(signer int, sign func([]byte) []byte) {
	if v := p.Vote; v != nil {
		v.Signature = Signature{Signer: signer, Bytes: sign(voteText(v.View, v.Block))}
	}
	if t := p.Timeout; t != nil {
		t.Signature = Signature{signer, t.Lock.View, sign(timeoutText(t.View, t.Lock.View))}
	}
}
