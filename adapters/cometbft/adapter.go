// Runs CometBFT's consensus.State and its block executor in the simulator of bft.
package main

import (
	"bytes"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	abciclient "github.com/cometbft/cometbft/abci/client"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/consensus"
	"github.com/cometbft/cometbft/crypto/ed25519"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/mempool"
	"github.com/cometbft/cometbft/proxy"
	sm "github.com/cometbft/cometbft/state"
	"github.com/cometbft/cometbft/types"
)

const (
	survivesRestarts = true
	chainID          = "bft"
	proposeTimeout   = 300 * time.Millisecond
	voteTimeout      = 100 * time.Millisecond
	commitTimeout    = 50 * time.Millisecond
)

func init() {
	searchHints = SearchHints{Phases: []string{"proposal", "prevote", "precommit"}, Timeout: proposeTimeout, Resets: true, Stakes: true}
	searchHints.Fields, searchHints.NotTested = true, notTested
}

type adapter struct {
	node     *Node
	key      ed25519.PrivKey
	engine   *consensus.State
	events   *types.EventBus
	gossip   *gossip
	reported position

	abbreviations abbreviations
}

type position struct {
	height             int64
	round, lockedRound int32
}

func start(node *Node) Engine {
	keys := keysOf(node.N)
	a := &adapter{node: node, key: keys[node.ID], events: types.NewEventBus(), abbreviations: abbreviations{}}
	states := &stateStore{latest: genesis(node, keys)}
	blocks := &blockStore{node: node, states: states}
	app := proxy.NewAppConnConsensus(abciclient.NewLocalClient(nil, &application{node: node}), proxy.NopMetrics())
	executor := sm.NewBlockExecutor(states, logger{}, app, &mempool.NopMempool{}, sm.EmptyEvidencePool{}, blocks)
	blocks.restore(executor)

	a.engine = consensus.NewState(timeouts(), states.latest, executor, blocks, a, sm.EmptyEvidencePool{})
	a.gossip = newGossip(node, a.engine)
	a.engine.SetLogger(logger{})
	a.engine.SetEventBus(a.events)
	a.engine.SetPrivValidator(newSigner(node, a.key))
	private(a.engine, "wal").Set(reflect.ValueOf(a.gossip.wal))
	go func() {
		for range private(a.engine, "statsMsgQueue").Seq() { // the engine blocks if nobody reads its statistics
		}
	}()
	check(a.events.Start())
	check(a.engine.Start())
	return a
}

func (a *adapter) Release() {
	check(a.engine.Stop())
	a.engine.Wait()
	check(a.events.Stop())
	private(a.engine, "statsMsgQueue").Close()
}

func (a *adapter) Request(string) {}

func (a *adapter) Receive(from int, in Message) {
	a.gossip.receive(from, in)
}

// CatchUp stands in for the reactor of a peer that is ahead. The engine checks the votes, and decides by itself.
func (a *adapter) CatchUp(decided Decision) {
	a.gossip.catchUp(int64(decided.Height), unpack(storedIn(decided).Proof))
}

// TxsAvailable is called whenever the engine is about to wait for its next input.
func (a *adapter) TxsAvailable() <-chan struct{} {
	e := a.engine
	a.gossip.follow(a.reported)
	if now := (position{e.Height, e.Round, e.LockedRound}); now != a.reported {
		a.reported = now
		a.node.Round(uint64(e.Height), uint64(e.Round))
		if e.LockedBlock == nil {
			a.node.Lock(uint64(e.Height), uint64(e.Round), "")
		} else {
			a.node.Lock(uint64(e.Height), uint64(max(0, e.LockedRound)), blockName(e.LockedBlock.Hash()))
		}
	}
	a.gossip.feed()
	return nil
}

// keysOf sorts the keys as the engine sorts validators of equal power, so that the replicas lead in the order of their numbers.
func keysOf(replicas int) (keys []ed25519.PrivKey) {
	for secret := range byte(replicas) {
		keys = append(keys, ed25519.GenPrivKeyFromSecret([]byte{secret}))
	}
	slices.SortFunc(keys, func(a, b ed25519.PrivKey) int { return bytes.Compare(a.PubKey().Address(), b.PubKey().Address()) })
	return keys
}

func genesis(node *Node, keys []ed25519.PrivKey) sm.State {
	beforeAllClocks := time.Date(1999, 12, 31, 0, 0, 0, 0, time.UTC)
	document := &types.GenesisDoc{ChainID: chainID, GenesisTime: beforeAllClocks, ConsensusParams: types.DefaultConsensusParams()}
	document.ConsensusParams.ABCI.VoteExtensionsEnableHeight = 1
	for replica, key := range keys {
		document.Validators = append(document.Validators, types.GenesisValidator{PubKey: key.PubKey(), Power: node.Stake(replica)})
	}
	return must(sm.MakeGenesisState(document))
}

func timeouts() *config.ConsensusConfig {
	c := config.DefaultConsensusConfig()
	c.TimeoutPropose, c.TimeoutProposeDelta = proposeTimeout, voteTimeout
	c.TimeoutPrevote, c.TimeoutPrevoteDelta = voteTimeout, voteTimeout
	c.TimeoutPrecommit, c.TimeoutPrecommitDelta = voteTimeout, voteTimeout
	c.TimeoutCommit = commitTimeout
	return c
}

// application fills blocks: first a random number, then the requests.
type application struct {
	abci.BaseApplication
	node *Node
}

func (app *application) PrepareProposal(context.Context, *abci.RequestPrepareProposal) (*abci.ResponsePrepareProposal, error) {
	txs := [][]byte{JSON(rand.Uint64())}
	if rand.N(3) == 0 { // some blocks have two parts
		txs[0] = append(txs[0], make([]byte, types.BlockPartSizeBytes)...)
	}
	for _, request := range app.node.Pool() {
		txs = append(txs, []byte(request))
	}
	return &abci.ResponsePrepareProposal{Txs: txs}, nil
}

// requestsIn skips the random number, which a liar's block can lack.
func requestsIn(block *types.Block) types.Txs { return block.Txs[min(1, len(block.Txs)):] }

type logger struct{}

func (logger) Debug(string, ...any)     {}
func (logger) Info(string, ...any)      {}
func (l logger) With(...any) log.Logger { return l }

// Error ends the process if the engine has caught a panic, after which it would do nothing for ever.
func (logger) Error(text string, pairs ...any) {
	if at := slices.Index(pairs, any("err")); at >= 0 {
		text = fmt.Sprint(text, ": ", pairs[at+1])
	}
	if strings.HasPrefix(text, "CONSENSUS FAILURE") {
		panic(text)
	}
	fmt.Fprintln(os.Stderr, text)
}

// private reaches a field for which the engine has no method.
func private(engine *consensus.State, name string) reflect.Value {
	field := reflect.ValueOf(engine).Elem().FieldByName(name)
	return reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Elem()
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
