//! The configuration, and the traits that differ between versions of commonware. This is for 2026.10.

use crate::application::{Application, Engine};
use crate::signatures::{Key, Share, Signatures, attestation_of, share_of, sorted_shares};
use crate::{chain::GENESIS, disk::File, network::Inbox, runtime::Context};
use commonware_actor::Feedback;
use commonware_codec::Read;
use commonware_consensus::simplex::config::{Config, Floor, ForwardPolicy, SkipBudget, SkipPolicy};
use commonware_consensus::simplex::{elector::RoundRobin, types::Subject};
use commonware_consensus::types::{Epoch, ViewDelta};
use commonware_cryptography::Digest;
use commonware_cryptography::certificate::{
    self, AssemblyError, Attestation, Membership, Scheme, Verification, Verifier,
};
use commonware_p2p::{BlockedSubscription, Blocker, Receiver};
use commonware_parallel::{Sequential, Strategy};
use commonware_runtime::buffer::paged::CacheRef;
use commonware_runtime::{
    Blob, Error, Handle, IoBuf, IoBufs, IoBufsMut, ReadOptions, WriteOptions,
};
use commonware_utils::{N3f1, NZU16, NZUsize, NonZeroDuration, iter::NonEmpty, ordered::Set};
use rand::CryptoRng;
use std::{io, num::NonZeroUsize};

pub use commonware_codec::Buf;
pub use commonware_runtime::BlobVersion;

pub fn engine(context: Context, scheme: Signatures, application: Application) -> Engine {
    let config = Config {
        scheme,
        elector: RoundRobin::default(),
        blocker: application.clone(),
        automaton: application.clone(),
        relay: application.clone(),
        reporter: application,
        strategy: Sequential,
        partition: "journal".into(),
        mailbox_size: NZUsize!(64),
        epoch: Epoch::zero(),
        floor: Floor::Genesis(GENESIS.digest()),
        replay_buffer: NZUsize!(1024),
        write_buffer: NZUsize!(1024),
        // Each sync writes whole pages to the log of bft, so they are small.
        page_cache: CacheRef::new(NZU16!(116), NZUsize!(8)),
        leader_timeout: crate::LEADER_TIMEOUT,
        certification_timeout: crate::CERTIFICATION_TIMEOUT,
        timeout_retry: crate::RETRY_TIMEOUT,
        track_historical_votes: false,
        view_retention: ViewDelta::new(10),
        skip: SkipPolicy::Enabled {
            timeout: 5 * crate::CERTIFICATION_TIMEOUT,
            budget: SkipBudget::Participants,
        },
        fetch_timeout: NonZeroDuration::new_panic(crate::FETCH_TIMEOUT),
        fetch_retry_delay: crate::FETCH_TIMEOUT,
        forward: ForwardPolicy::Disabled,
    };
    Engine::new(context, config)
}

impl Blocker for Application {
    type PublicKey = Key;

    fn block(&mut self, peer: Key) -> Feedback {
        self.blocked.add(peer);
        Feedback::Ok
    }

    fn blocked(&mut self) -> BlockedSubscription<Key> {
        self.blocked.subscribe()
    }
}

impl Receiver for Inbox {
    type Error = io::Error;
    type PublicKey = Key;

    async fn recv(&mut self) -> io::Result<(Key, IoBuf)> {
        self.take().await
    }

    fn capacity(&self) -> NonZeroUsize {
        NZUsize!(64)
    }
}

impl Blob for File {
    async fn read_at(&self, at: u64, length: usize, _: ReadOptions) -> Result<IoBufsMut, Error> {
        self.read(at, length)
    }

    async fn read_at_buf(
        &self,
        at: u64,
        length: usize,
        _: impl Into<IoBufsMut> + Send,
        _: ReadOptions,
    ) -> Result<IoBufsMut, Error> {
        self.read(at, length)
    }

    async fn write_at(
        &self,
        at: u64,
        bytes: impl Into<IoBufs> + Send,
        options: WriteOptions,
    ) -> Result<(), Error> {
        if options.contains(WriteOptions::SYNC) {
            self.write_synced(at, bytes.into());
        } else {
            self.write(at, bytes.into());
        }
        Ok(())
    }

    async fn resize(&self, length: u64) -> Result<(), Error> {
        self.set_length(length);
        Ok(())
    }

    async fn sync(&self) -> Result<(), Error> {
        self.persist();
        Ok(())
    }

    async fn start_sync(&self) -> Handle<()> {
        Handle::ready(self.sync().await)
    }
}

impl Verifier for Signatures {
    type Subject<'a, D: Digest> = Subject<'a, D>;
    type Faults = N3f1;
    type PublicKey = Key;
    type Certificate = Vec<Share>;

    fn verify_certificate<R: CryptoRng, D: Digest>(
        &self,
        _: &mut R,
        subject: Subject<'_, D>,
        shares: &Vec<Share>,
        _: &impl Strategy,
    ) -> bool {
        self.is_quorum(shares) && self.are_valid(subject, shares)
    }

    /// As with Ed25519 and BLS, the engine checks signatures only once it has a quorum of votes.
    fn is_batchable() -> bool {
        true
    }

    fn max_certificate_size(participants: u32) -> usize {
        size_of::<usize>() + participants as usize * size_of::<Share>()
    }

    fn certificate_codec_config(&self) -> <Vec<Share> as Read>::Cfg {
        ((..=self.keys.len()).into(), ((), ()))
    }

    fn certificate_codec_config_unbounded() -> <Vec<Share> as Read>::Cfg {
        ((..).into(), ((), ()))
    }
}

impl Scheme for Signatures {
    type Signature = u64;

    fn me(&self) -> Option<Membership> {
        Some(Membership::Signer(self.signer()))
    }

    fn participants(&self) -> &Set<Key> {
        &self.keys
    }

    fn sign<D: Digest>(&self, subject: Subject<'_, D>) -> Option<Attestation<Self>> {
        Some(attestation_of(self.share(subject)))
    }

    fn verify_attestation<R: CryptoRng, D: Digest>(
        &self,
        _: &mut R,
        subject: Subject<'_, D>,
        vote: &Attestation<Self>,
        _: &impl Strategy,
    ) -> bool {
        self.are_valid(subject, &[share_of(vote)])
    }

    fn optimistic_assemble<'a, R: CryptoRng, D: Digest, I, J>(
        &self,
        random: &mut R,
        subject: Subject<'_, D>,
        pending: I,
        verified: J,
        strategy: &impl Strategy,
    ) -> Result<Vec<Share>, Verification<Self>>
    where
        I: IntoIterator<Item = Attestation<Self>, IntoIter: Send>,
        J: IntoIterator<Item = &'a Attestation<Self>, IntoIter: Send>,
    {
        certificate::verify_then_assemble::<_, _, D, _, _>(
            self, random, subject, pending, verified, strategy,
        )
    }

    fn assemble<I: Iterator<Item = Attestation<Self>> + Send>(
        &self,
        votes: NonEmpty<I>,
        _: &impl Strategy,
    ) -> Result<Vec<Share>, AssemblyError> {
        let shares = sorted_shares(votes);
        let error = AssemblyError::InsufficientAttestations(self.quorum(), shares.len() as u32);
        self.is_quorum(&shares).then_some(shares).ok_or(error)
    }

    fn is_attributable() -> bool {
        true
    }
}
