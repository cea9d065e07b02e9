package main

import (
	"fmt"

	store "cosmossdk.io/store/types"
	abci "github.com/cometbft/cometbft/abci/types"
	cmt "github.com/cometbft/cometbft/proto/tendermint/types"
	"github.com/cosmos/cosmos-sdk/baseapp"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

const firstExtendedHeight = 2

// Each validator puts a price into its vote, and the next proposer injects these votes as the first transaction.
// As the SDK's manual advises, the oracle leaves signatures and voting power to baseapp.ValidateVoteExtensions.
type oracle struct {
	validators baseapp.ValidatorStore
	key        *store.KVStoreKey
}

func (o oracle) attachTo(app *baseapp.BaseApp) {
	app.SetExtendVoteHandler(extendVote)
	app.SetVerifyVoteExtensionHandler(verifyExtension)
	app.SetPrepareProposal(prepareProposal)
	app.SetProcessProposal(o.processProposal)
	app.SetPreBlocker(o.audit)
}

func quoteAt(height int64) string { return fmt.Sprintf("height %d, price %d", height, 100+height%7) }

func hasFalseQuote(vote abci.ExtendedVoteInfo, height int64) bool {
	return vote.BlockIdFlag == cmt.BlockIDFlagCommit && string(vote.VoteExtension) != quoteAt(height)
}

func extendVote(_ sdk.Context, request *abci.RequestExtendVote) (*abci.ResponseExtendVote, error) {
	return &abci.ResponseExtendVote{VoteExtension: []byte(quoteAt(request.Height))}, nil
}

func verifyExtension(_ sdk.Context, request *abci.RequestVerifyVoteExtension) (*abci.ResponseVerifyVoteExtension, error) {
	if string(request.VoteExtension) != quoteAt(request.Height) {
		return &abci.ResponseVerifyVoteExtension{Status: abci.ResponseVerifyVoteExtension_REJECT}, nil
	}
	return &abci.ResponseVerifyVoteExtension{Status: abci.ResponseVerifyVoteExtension_ACCEPT}, nil
}

// Nobody has verified the votes that came after the decision.
func prepareProposal(_ sdk.Context, request *abci.RequestPrepareProposal) (*abci.ResponsePrepareProposal, error) {
	if request.Height <= firstExtendedHeight {
		return &abci.ResponsePrepareProposal{Txs: fitting(request.Txs, request.MaxTxBytes)}, nil
	}
	commit := request.LocalLastCommit
	for index, vote := range commit.Votes {
		if hasFalseQuote(vote, request.Height-1) {
			commit.Votes[index] = abci.ExtendedVoteInfo{Validator: vote.Validator, BlockIdFlag: cmt.BlockIDFlagAbsent}
		}
	}
	injected, err := commit.Marshal()
	return &abci.ResponsePrepareProposal{Txs: fitting(append([][]byte{injected}, request.Txs...), request.MaxTxBytes)}, err
}

// fitting leaves out the last transactions. In a block, each one also has a tag and a length of at most 5 bytes.
func fitting(txs [][]byte, room int64) [][]byte {
	for index, tx := range txs {
		if room -= int64(len(tx)) + 5; room < 0 {
			return txs[:index]
		}
	}
	return txs
}

func (o oracle) processProposal(ctx sdk.Context, request *abci.RequestProcessProposal) (*abci.ResponseProcessProposal, error) {
	if request.Height > firstExtendedHeight && !o.hasValidCommit(ctx, request) {
		return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_REJECT}, nil
	}
	return &abci.ResponseProcessProposal{Status: abci.ResponseProcessProposal_ACCEPT}, nil
}

func (o oracle) hasValidCommit(ctx sdk.Context, request *abci.RequestProcessProposal) bool {
	var commit abci.ExtendedCommitInfo
	if len(request.Txs) == 0 || commit.Unmarshal(request.Txs[0]) != nil {
		return false
	}
	for _, vote := range commit.Votes {
		if hasFalseQuote(vote, request.Height-1) {
			return false
		}
	}
	return baseapp.ValidateVoteExtensions(ctx, o.validators, request.Height, ctx.ChainID(), commit) == nil
}

// For --invariant, audit stores a complaint if validators with at most two thirds of the real power have set a price.
func (o oracle) audit(ctx sdk.Context, request *abci.RequestFinalizeBlock) (*sdk.ResponsePreBlock, error) {
	if request.Height <= firstExtendedHeight {
		return &sdk.ResponsePreBlock{}, nil
	}
	var commit abci.ExtendedCommitInfo
	if err := commit.Unmarshal(request.Txs[0]); err != nil {
		return nil, err
	}
	hasQuoted := map[string]bool{}
	for _, vote := range commit.Votes {
		if vote.BlockIdFlag == cmt.BlockIDFlagCommit {
			hasQuoted[string(vote.Validator.Address)] = true
		}
	}
	var quoted, total int64
	for _, vote := range request.DecidedLastCommit.Votes {
		total += vote.Validator.Power
		if hasQuoted[string(vote.Validator.Address)] {
			quoted += vote.Validator.Power
		}
	}
	if 3*quoted <= 2*total {
		complaint := fmt.Sprintf("the price in block %d has the votes of power %d of %d", request.Height, quoted, total)
		ctx.KVStore(o.key).Set([]byte("complaint"), []byte(complaint))
	}
	return &sdk.ResponsePreBlock{}, nil
}
