//! The TLS and QUIC settings of a link, in one place.
//!
//! Every configuration names its crypto provider and never uses the process's default. Sessions are not resumed and
//! there is no 0-RTT: a resumed session would skip the check of the peer's certificate, and early data can be replayed.

use std::sync::Arc;
use std::time::Duration;

use quinn::crypto::rustls::{NoInitialCipherSuite, QuicClientConfig, QuicServerConfig};
use quinn::{ClientConfig, IdleTimeout, ServerConfig, TransportConfig, VarInt};
use rustls::RootCertStore;
use rustls::client::Resumption;
use rustls::crypto::CryptoProvider;
use rustls::server::{NoServerSessionStorage, WebPkiClientVerifier};
use rustls::version::TLS13;

use crate::congestion::ShortQueueFactory;
use crate::fingerprint::Fingerprint;
use crate::handshake::{JOIN_PROTOCOLS, MEMBER_PROTOCOLS, PROBE_PROTOCOLS, RENEWAL_PROTOCOLS};
use crate::identity::Identity;
use crate::limits::Limits;
use crate::name::PeerName;
use crate::time_source::TimeSource;
use crate::verifier::{ClientVerifier, Expect, PeerVerifier, Trust};

/// The number of unidirectional streams that a server may open. It needs one to tell the client that it is admitted. A
/// client may open none.
const GREETING_STREAMS_MAX: u8 = 1;

/// The round-trip time that a dial assumes until it has measured one. This is QUIC's default. The first packet is
/// retransmitted after three times this duration.
const FIRST_RTT: Duration = Duration::from_millis(333);

/// The initial round-trip time for dialling over a site's WAN line. At 16 kbit/s the first answer takes two seconds,
/// and earlier retransmissions would clog the line.
const WAN_FIRST_RTT: Duration = Duration::from_secs(1);

/// Whether an endpoint accepts links from machines that present no certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Guests {
    /// Accept members only, as a node does.
    Refused,
    /// Also accept clients without a certificate for joining, renewing or probing, as a coordinator does.
    Welcome,
}

#[derive(Debug, thiserror::Error)]
pub enum TlsError {
    #[error("TLS cannot be set up with this identity: {0}")]
    Rustls(#[from] rustls::Error),
    /// The CA's certificate cannot be used as a trust root.
    #[error("TLS cannot be set up with this CA: {0}")]
    Verifier(#[from] rustls::server::VerifierBuilderError),
    /// The crypto provider lacks the cipher suite that QUIC needs.
    #[error("QUIC cannot be set up: {0}")]
    Quic(#[from] NoInitialCipherSuite),
}

pub(crate) fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::aws_lc_rs::default_provider())
}

pub(crate) fn server_config(
    identity: &Identity,
    guests: Guests,
    times: TimeSource,
    limits: &Limits,
) -> Result<ServerConfig, TlsError> {
    let provider = provider();
    let mut roots = RootCertStore::empty();
    for authority in identity.authorities().certificates() {
        roots.add(authority.clone())?;
    }
    // A client without a certificate may complete the handshake, either as a guest or to be told why it is refused.
    let rules = WebPkiClientVerifier::builder_with_provider(roots.into(), provider.clone())
        .allow_unauthenticated()
        .build()?;
    let verifier = Arc::new(ClientVerifier { rules, times });
    let mut tls = rustls::ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .with_client_cert_verifier(verifier)
        .with_single_cert(identity.chain(), identity.key().der())?;
    tls.send_tls13_tickets = 0;
    tls.session_storage = Arc::new(NoServerSessionStorage {});
    tls.alpn_protocols = match guests {
        Guests::Refused => protocols(MEMBER_PROTOCOLS),
        Guests::Welcome => [
            MEMBER_PROTOCOLS,
            JOIN_PROTOCOLS,
            RENEWAL_PROTOCOLS,
            PROBE_PROTOCOLS,
        ]
        .map(protocols)
        .concat(),
    };
    let mut config = ServerConfig::with_crypto(Arc::new(QuicServerConfig::try_from(tls)?));
    config.transport_config(Arc::new(transport(limits, 0)));
    config.max_incoming(limits.connections_max);
    Ok(config)
}

pub(crate) fn member_client_config(
    identity: &Identity,
    expect: Expect,
    times: TimeSource,
    limits: &Limits,
) -> Result<ClientConfig, TlsError> {
    let authorities = identity.authorities().clone();
    let tls = client_builder(Trust::Member { authorities, expect }, times)?
        .with_client_auth_cert(identity.chain(), identity.key().der())?;
    // Only nodes dial `AnyCoordinator`, so that dial crosses the WAN.
    let first_rtt = if expect == Expect::AnyCoordinator {
        WAN_FIRST_RTT
    } else {
        FIRST_RTT
    };
    let speaks = match identity.name() {
        PeerName::Node(_) => &MEMBER_PROTOCOLS[..1],
        PeerName::Coordinator(_) => MEMBER_PROTOCOLS,
    };
    client_config(tls, speaks, limits, first_rtt)
}

pub(crate) fn join_client_config(
    fingerprint: Fingerprint,
    limits: &Limits,
) -> Result<ClientConfig, TlsError> {
    let tls = client_builder(Trust::Pinned(fingerprint), TimeSource::default())?.with_no_client_auth();
    client_config(tls, JOIN_PROTOCOLS, limits, WAN_FIRST_RTT)
}

pub(crate) fn renewal_client_config(
    identity: &Identity,
    times: TimeSource,
    limits: &Limits,
) -> Result<ClientConfig, TlsError> {
    let (authorities, expect) = (identity.authorities().clone(), Expect::AnyCoordinator);
    let tls = client_builder(Trust::Member { authorities, expect }, times)?.with_no_client_auth();
    client_config(tls, RENEWAL_PROTOCOLS, limits, WAN_FIRST_RTT)
}

pub(crate) fn probe_client_config(trust: Trust, limits: &Limits) -> Result<ClientConfig, TlsError> {
    let tls = client_builder(Trust::Whenever(Box::new(trust)), TimeSource::default())?.with_no_client_auth();
    client_config(tls, PROBE_PROTOCOLS, limits, WAN_FIRST_RTT)
}

/// Builds the client configuration for a tunnel's outer TLS. It accepts any certificate, even that of a firewall which
/// intercepts TLS, because the link inside does its own authentication.
pub(crate) fn tunnel_client_config() -> Result<Arc<rustls::ClientConfig>, TlsError> {
    Ok(Arc::new(
        client_builder(Trust::Anybody, TimeSource::default())?.with_no_client_auth(),
    ))
}

pub(crate) fn tunnel_server_config(identity: &Identity) -> Result<Arc<rustls::ServerConfig>, TlsError> {
    let tls = rustls::ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13])?
        .with_no_client_auth()
        .with_single_cert(identity.chain(), identity.key().der())?;
    Ok(Arc::new(tls))
}

type ClientBuilder = rustls::ConfigBuilder<rustls::ClientConfig, rustls::client::WantsClientCert>;

fn client_builder(trust: Trust, times: TimeSource) -> Result<ClientBuilder, TlsError> {
    let provider = provider();
    let verifier = PeerVerifier {
        trust,
        times,
        provider: provider.clone(),
    };
    Ok(rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(verifier)))
}

fn client_config(
    mut tls: rustls::ClientConfig,
    speaks: &[&str],
    limits: &Limits,
    first_rtt: Duration,
) -> Result<ClientConfig, TlsError> {
    tls.resumption = Resumption::disabled();
    tls.enable_early_data = false;
    tls.alpn_protocols = protocols(speaks);
    let mut config = ClientConfig::new(Arc::new(QuicClientConfig::try_from(tls)?));
    let mut transport = transport(limits, GREETING_STREAMS_MAX);
    transport.initial_rtt(first_rtt);
    config.transport_config(Arc::new(transport));
    Ok(config)
}

fn protocols(names: &[&str]) -> Vec<Vec<u8>> {
    names.iter().map(|name| name.as_bytes().to_vec()).collect()
}

fn transport(limits: &Limits, uni_streams_max: u8) -> TransportConfig {
    let idle = IdleTimeout::try_from(Duration::from_millis(limits.idle_timeout_ms))
        .expect("the limits were checked: at most ten minutes");
    let mut transport = TransportConfig::default();
    transport
        .congestion_controller_factory(Arc::new(ShortQueueFactory))
        .keep_alive_interval(Some(Duration::from_millis(limits.keep_alive_ms)))
        .max_idle_timeout(Some(idle))
        .max_concurrent_bidi_streams(limits.streams_max.into())
        .max_concurrent_uni_streams(VarInt::from(uni_streams_max))
        .stream_receive_window(limits.stream_window_bytes.into())
        .receive_window(limits.connection_window_bytes.into())
        .send_window(limits.send_window_bytes.into())
        .datagram_receive_buffer_size(Some(limits.datagram_buffer_bytes))
        .datagram_send_buffer_size(limits.datagram_buffer_bytes);
    transport
}

/// Builds a client that offers the members' protocol but has no certificate, as an intruder would.
#[cfg(test)]
pub(crate) fn anonymous_member(
    fingerprint: &Fingerprint,
    limits: &Limits,
) -> (ClientConfig, quinn::Endpoint) {
    let tls = client_builder(Trust::Pinned(*fingerprint), TimeSource::default())
        .unwrap()
        .with_no_client_auth();
    let config = client_config(tls, MEMBER_PROTOCOLS, limits, FIRST_RTT).unwrap();
    (
        config,
        quinn::Endpoint::client((std::net::Ipv4Addr::LOCALHOST, 0).into()).unwrap(),
    )
}
