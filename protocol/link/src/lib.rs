//! The link between members of a cluster: QUIC under mutual TLS with the cluster's own CA.
//!
//! Node and coordinator stand on this crate and never name quinn or make a certificate themselves.
//!
//! - **Who is who**: a [`CertificateAuthority`] issues each member a certificate with its [`PeerName`] in it; a member
//!   keeps an [`Identity`] in a directory and renews it at a third of its [`Validity`].
//! - **Linking**: an [`Endpoint`] is one UDP socket that dials ([`Endpoint::connect`], which returns once the peer has
//!   admitted us and is whom we [`Expect`]) and answers ([`Endpoint::accept`], then [`Incoming::establish`] in a task
//!   of its own). Both sides read [`Connection::peer`] from the other's certificate.
//! - **Talking**: a [`Connection`] carries datagrams and any number of [`FramedStream`]s of messages, each with its
//!   length checked against a cap before it is read, a version byte, and a payload. The caps are [`Limits`].
//! - **Waiting**: [`Progress::timeout`] bounds a wait by silence, so that a transfer may take as long as its line needs.
//! - **Joining**: a machine without a certificate calls [`join_connect`] with the CA's [`Fingerprint`]; the coordinator
//!   gets a [`Guest`], which is another type than a [`Connection`] and has no name.
//! - **Renewing**: a member calls [`Endpoint::ask_for_renewal`], also when its certificate has expired; the coordinator gets a [`Guest`]
//!   here too, and issues for the same key and names ([`CertificateAuthority::renew`]).
//! - **Replacing the CA**: [`CertificateAuthority::successor`] makes the next one; members trust both for a while ([`Authorities`]).
//! - **Failing**: a link ends with a [`Closed`] that says why; wait by [`Backoff`] and dial again.
//! - **HTTPS**: [`https::server_config`] for browsers and the ops API; [`web`] for certificates that browsers trust.
//! - **IPv4 and IPv6**: "every address" is both, for links and for the programs' listeners ([`socket`]).
//! - **Without UDP**: a coordinator that does not answer is dialled by TCP too ([`Carrier`], [`Endpoint::answer_tcp`]).
//!
//! ```text
//! loop {
//!     match endpoint.connect(address, Expect::AnyCoordinator).await {
//!         Ok(connection) => { backoff.reset(); ship(connection).await }
//!         Err(error) => warn!(%error, "no link"),
//!     }
//!     sleep(backoff.next(rand::random())).await;
//! }
//! ```
//!
//! There is no 0-RTT and no resumption on a link, and nothing here decides what a member may do: that is the caller's,
//! by the peer's name. No type of quinn shows in the public face.

mod authorities;
mod backoff;
mod by_name;
mod carrier;
mod certificate;
mod closed;
mod compression;
mod congestion;
mod connection;
mod dial;
mod endpoint;
mod fingerprint;
mod framing;
mod greeting;
mod handshake;
pub mod https;
mod identity;
mod incoming;
mod join;
mod limits;
mod name;
mod pki;
mod private_key;
mod progress;
pub mod socket;
mod stream;
mod text;
mod time_source;
mod tls;
mod tunnel;
mod validity;
mod verifier;
pub mod web;

pub use authorities::Authorities;
pub use backoff::Backoff;
pub use by_name::{addresses, dialable};
pub use carrier::Carrier;
pub use certificate::{CertificateError, https_names, validity_of};
pub use closed::{Closed, SHUTDOWN_WAIT};
pub use compression::WINDOW_BYTES;
pub use connection::{Connection, DatagramError, MemberError};
pub use dial::ConnectError;
pub use endpoint::{BindError, Endpoint};
pub use fingerprint::{Fingerprint, FingerprintError};
pub use framing::{FramingError, MESSAGE_VERSION, MESSAGE_VERSIONS};
pub use handshake::{JOIN_PROTOCOLS, MEMBER_PROTOCOLS, PROBE_PROTOCOLS, RENEWAL_PROTOCOLS};
pub use identity::{CA_FILE, CERTIFICATE_FILE, Identity, IdentityError, KEY_FILE};
pub use incoming::{AcceptError, Accepted, Incoming};
pub use join::{
    GUEST_MESSAGE_BYTES_MAX, GUEST_STREAMS_MAX, GUEST_TIME_MAX, Guest, GuestPurpose, Joining, TrustAnchor,
    join_connect, probe_connect,
};
pub use limits::{IDLE_TIMEOUT_MS_MAX, Limits, LimitsError, TCP_PORT};
pub use name::{MEMBER_DOMAIN, NameError, PeerName};
pub use pki::{CertificateAuthority, HTTPS_NAMES_MAX, PkiError, SIGNING_REQUEST_BYTES_MAX};
pub use private_key::{KeyError, PrivateKey};
pub use progress::{Progress, SilenceTimer, Silent, Traffic};
pub use stream::{FramedStream, MESSAGE_BYTES_MAX, RecvHalf, SendHalf, StreamError};
pub use time_source::TimeSource;
pub use tls::{Guests, TlsError};
pub use validity::{CA_VALIDITY, CLOCK_BEHIND_ALLOWED, LEAF_VALIDITY, Validity};
pub use verifier::Expect;

#[cfg(test)]
mod tests;
