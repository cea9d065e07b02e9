//! The configuration, and the traits that differ between versions of commonware. This is for 2026.7.

use crate::application::{Application, Engine};
use crate::signatures::{Key, Share, Signatures, attestation_of, share_of, sorted_shares};
use crate::{chain::GENESIS, disk::File, network::Inbox, runtime::Context};
use commonware_actor::Feedback;
use commonware_codec::Read;
use commonware_consensus::simplex::config::{Config, Floor, ForwardingPolicy};
use commonware_consensus::simplex::{elector::RoundRobin, types::Subject};
use commonware_consensus::types::{Epoch, ViewDelta};
use commonware_cryptography::Digest;
use commonware_cryptography::certificate::{Attestation, Scheme, Verifier};
use commonware_p2p::{Blocker, Receiver};
use commonware_parallel::{Sequential, Strategy};
use commonware_runtime::buffer::paged::CacheRef;
use commonware_runtime::{
    Blob, BufferPool, BufferPoolConfig, BufferPooler, Error, Handle, IoBuf, IoBufs, IoBufsMut,
    Runner, deterministic,
};
use commonware_utils::{Faults, NZU16, NZU32, NZUsize, Participant, ordered::Set};
use rand::CryptoRng;
use std::{io, sync::LazyLock};

pub use commonware_runtime::Buf;
pub type BlobVersion = u16;

/// Only a runtime of commonware can make a pool of buffers.
static POOL: LazyLock<BufferPool> = LazyLock::new(|| {
    let small = BufferPoolConfig::for_network()
        .with_max_per_class(NZU32!(64))
        .with_thread_cache_disabled();
    let config = deterministic::Config::new().with_network_buffer_pool_config(small);
    deterministic::Runner::new(config)
        .start(|context| async move { context.network_buffer_pool().clone() })
});

impl BufferPooler for Context {
    fn network_buffer_pool(&self) -> &BufferPool {
        &POOL
    }

    fn storage_buffer_pool(&self) -> &BufferPool {
        &POOL
    }
}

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
        page_cache: CacheRef::new(POOL.clone(), NZU16!(116), NZUsize!(8)),
        leader_timeout: crate::LEADER_TIMEOUT,
        certification_timeout: crate::CERTIFICATION_TIMEOUT,
        timeout_retry: crate::RETRY_TIMEOUT,
        activity_timeout: ViewDelta::new(10),
        skip_timeout: ViewDelta::new(5),
        fetch_timeout: crate::FETCH_TIMEOUT,
        fetch_concurrent: NZUsize!(4),
        forwarding: ForwardingPolicy::Disabled,
    };
    Engine::new(context, config)
}

impl Blocker for Application {
    type PublicKey = Key;

    fn block(&mut self, peer: Key) -> Feedback {
        self.blocked.add(peer);
        Feedback::Ok
    }
}

impl Receiver for Inbox {
    type Error = io::Error;
    type PublicKey = Key;

    async fn recv(&mut self) -> io::Result<(Key, IoBuf)> {
        self.take().await
    }
}

impl Blob for File {
    async fn read_at(&self, at: u64, length: usize) -> Result<IoBufsMut, Error> {
        self.read(at, length)
    }

    async fn read_at_buf(
        &self,
        at: u64,
        length: usize,
        _: impl Into<IoBufsMut> + Send,
    ) -> Result<IoBufsMut, Error> {
        self.read(at, length)
    }

    async fn write_at(&self, at: u64, bytes: impl Into<IoBufs> + Send) -> Result<(), Error> {
        self.write(at, bytes.into());
        Ok(())
    }

    async fn write_at_sync(&self, at: u64, bytes: impl Into<IoBufs> + Send) -> Result<(), Error> {
        self.write_synced(at, bytes.into());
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
    type PublicKey = Key;
    type Certificate = Vec<Share>;

    fn verify_certificate<R: CryptoRng, D: Digest, M: Faults>(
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

    fn certificate_codec_config(&self) -> <Vec<Share> as Read>::Cfg {
        ((..=self.keys.len()).into(), ((), ()))
    }

    fn certificate_codec_config_unbounded() -> <Vec<Share> as Read>::Cfg {
        ((..).into(), ((), ()))
    }
}

impl Scheme for Signatures {
    type Signature = u64;

    fn me(&self) -> Option<Participant> {
        Some(self.signer())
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

    fn assemble<I: IntoIterator<Item = Attestation<Self>>, M: Faults>(
        &self,
        votes: I,
        _: &impl Strategy,
    ) -> Option<Vec<Share>> {
        let shares = sorted_shares(votes);
        self.is_quorum(&shares).then_some(shares)
    }

    fn is_attributable() -> bool {
        true
    }
}
