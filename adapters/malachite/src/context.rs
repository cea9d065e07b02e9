//! The types that Malachite leaves to the application.

use serde::{Deserialize, Serialize};
use std::array::TryFromSliceError;
use std::fmt;
use types::{NilOrVal, Round, SignedExtension, VoteType};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chain;

#[derive(
    Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct Height(pub u64);

/// The number of a replica. It is also its public key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Address(pub usize);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Block {
    pub height: Height,
    /// Differs between proposers, rounds, and the copies of a twin.
    pub nonce: u64,
    pub requests: Vec<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Proposal {
    pub height: Height,
    #[serde(with = "crate::wire::round")]
    pub round: Round,
    pub block: Block,
    /// The round in which this block had a polka, which is a quorum of prevotes.
    #[serde(with = "crate::wire::round_or_nil")]
    pub pol_round: Round,
    pub author: Address,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Vote {
    pub kind: VoteType,
    pub height: Height,
    #[serde(with = "crate::wire::round")]
    pub round: Round,
    pub value: NilOrVal<String>,
    pub author: Address,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Validator {
    address: Address,
    stake: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Validators(Vec<Validator>);

impl Validators {
    pub fn new(stakes: &[u64]) -> Self {
        let validator = |(id, &stake)| Validator {
            address: Address(id),
            stake,
        };
        Self(stakes.iter().enumerate().map(validator).collect())
    }
}

impl types::Context for Chain {
    type Address = Address;
    type Height = Height;
    type ProposalPart = Block;
    type Proposal = Proposal;
    type Validator = Validator;
    type ValidatorSet = Validators;
    #[cfg(not(feature = "before-0-7"))]
    type Timeouts = types::LinearTimeouts;
    type Value = Block;
    type Vote = Vote;
    type Extension = ();
    type SigningScheme = Chain;

    fn select_proposer<'a>(
        &self,
        all: &'a Validators,
        height: Height,
        round: Round,
    ) -> &'a Validator {
        let turn = height.0.wrapping_add_signed(round.as_i64());
        &all.0[turn as usize % all.0.len()]
    }

    fn new_proposal(
        &self,
        height: Height,
        round: Round,
        block: Block,
        pol_round: Round,
        author: Address,
    ) -> Proposal {
        Proposal {
            height,
            round,
            block,
            pol_round,
            author,
        }
    }

    fn new_prevote(
        &self,
        height: Height,
        round: Round,
        value: NilOrVal<String>,
        author: Address,
    ) -> Vote {
        Vote {
            kind: VoteType::Prevote,
            height,
            round,
            value,
            author,
        }
    }

    fn new_precommit(
        &self,
        height: Height,
        round: Round,
        value: NilOrVal<String>,
        author: Address,
    ) -> Vote {
        Vote {
            kind: VoteType::Precommit,
            height,
            round,
            value,
            author,
        }
    }
}

impl types::SigningScheme for Chain {
    type DecodingError = TryFromSliceError;
    type Signature = u64;
    type PublicKey = usize;
    type PrivateKey = ();

    fn decode_signature(bytes: &[u8]) -> Result<u64, TryFromSliceError> {
        bytes.try_into().map(u64::from_be_bytes)
    }
    fn encode_signature(signature: &u64) -> Vec<u8> {
        signature.to_be_bytes().into()
    }
    #[cfg(not(feature = "before-0-8"))]
    fn decode_public_key(bytes: &[u8]) -> Result<usize, TryFromSliceError> {
        bytes.try_into().map(usize::from_be_bytes)
    }
    #[cfg(not(feature = "before-0-8"))]
    fn encode_public_key(key: &usize) -> Vec<u8> {
        key.to_be_bytes().into()
    }
}

impl types::Height for Height {
    const ZERO: Self = Self(0);
    const INITIAL: Self = Self(1);

    fn increment_by(&self, n: u64) -> Self {
        Self(self.0 + n)
    }
    fn decrement_by(&self, n: u64) -> Option<Self> {
        self.0.checked_sub(n).map(Self)
    }
    fn as_u64(&self) -> u64 {
        self.0
    }
}

impl fmt::Display for Height {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl types::Address for Address {}

impl types::Value for Block {
    type Id = String;

    fn id(&self) -> String {
        bft::hash(&bft::encode(self))
    }
}

impl types::ProposalPart<Chain> for Block {
    fn is_first(&self) -> bool {
        true
    }
    fn is_last(&self) -> bool {
        true
    }
}

impl types::Proposal<Chain> for Proposal {
    fn height(&self) -> Height {
        self.height
    }
    fn round(&self) -> Round {
        self.round
    }
    fn validator_address(&self) -> &Address {
        &self.author
    }
    fn value(&self) -> &Block {
        &self.block
    }
    fn take_value(self) -> Block {
        self.block
    }
    fn pol_round(&self) -> Round {
        self.pol_round
    }
}

impl types::Vote<Chain> for Vote {
    fn height(&self) -> Height {
        self.height
    }
    fn round(&self) -> Round {
        self.round
    }
    fn validator_address(&self) -> &Address {
        &self.author
    }
    fn value(&self) -> &NilOrVal<String> {
        &self.value
    }
    fn take_value(self) -> NilOrVal<String> {
        self.value
    }
    fn vote_type(&self) -> VoteType {
        self.kind
    }
    fn extension(&self) -> Option<&SignedExtension<Chain>> {
        None
    }
    fn take_extension(&mut self) -> Option<SignedExtension<Chain>> {
        None
    }
    fn extend(self, _: SignedExtension<Chain>) -> Self {
        unreachable!("vote extensions are off")
    }
}

impl types::Validator<Chain> for Validator {
    fn address(&self) -> &Address {
        &self.address
    }
    fn public_key(&self) -> &usize {
        &self.address.0
    }
    fn voting_power(&self) -> u64 {
        self.stake
    }
}

impl types::ValidatorSet<Chain> for Validators {
    fn count(&self) -> usize {
        self.0.len()
    }
    fn total_voting_power(&self) -> u64 {
        self.0.iter().map(|each| each.stake).sum()
    }
    fn get_by_address(&self, address: &Address) -> Option<&Validator> {
        self.0.get(address.0)
    }
    fn get_by_index(&self, index: usize) -> Option<&Validator> {
        self.0.get(index)
    }
}
