//! The link between members of a cluster: QUIC under mutual TLS with the cluster's own CA.
//!
//! Nodes and coordinators build on this crate, and never use quinn or create a member's certificate themselves.
//!
//! - **Identity**: a [`CertificateAuthority`] issues each member a certificate that contains its [`PeerName`]. A member
//!   stores its [`Identity`] in a directory, and renews it after a third of its [`Validity`].
//! - **Connecting**: an [`Endpoint`] is one UDP socket that dials and accepts. [`Endpoint::connect`] returns once the
//!   peer has admitted us and is the member that we [`Expect`]. To accept, call [`Endpoint::accept`], then
//!   [`Incoming::establish`] in a separate task. Each side reads [`Connection::peer`] from the other's certificate.
//! - **Messages**: a [`Connection`] carries datagrams and [`FramedStream`]s of messages. A message has a length, which
//!   is checked against a cap before it is read, a version byte, and a payload. The caps are in [`Limits`].
//! - **Timeouts**: [`Progress::timeout`] counts only silence, so that a transfer may take as long as its line needs.
//! - **Joining**: a machine without a certificate calls [`join_connect`] with the CA's [`Fingerprint`]. The coordinator
//!   gets a [`Guest`], which is a different type from [`Connection`] and has no name.
//! - **Renewing**: a member calls [`Endpoint::ask_for_renewal`], even if its certificate has expired. The coordinator
//!   gets a [`Guest`] here too, and issues a certificate for the same key and names ([`CertificateAuthority::renew`]).
//! - **Replacing the CA**: [`CertificateAuthority::successor`] creates the next CA. Members trust both for a while
//!   ([`Authorities`]).
//! - **Failures**: a link ends with a [`Closed`] that gives the reason. Wait for the [`Backoff`] delay and dial again.
//! - **HTTPS**: [`https::server_config`] serves browsers and the ops API. [`web`] handles certificates that browsers
//!   trust.
//! - **IPv4 and IPv6**: a wildcard address binds both, for links and for the programs' listeners ([`socket`]).
//! - **Without UDP**: a coordinator that does not answer is also dialled over TCP ([`Carrier`],
//!   [`Endpoint::answer_tcp`]).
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
//! Links use neither 0-RTT nor session resumption. This crate does no authorisation: the caller decides what a member
//! may do, by the peer's name. No quinn type appears in the public API.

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
pub use handshake::{JOIN_PROTOCOLS, LINK_VERSION, MEMBER_PROTOCOLS, PROBE_PROTOCOLS, RENEWAL_PROTOCOLS};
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
