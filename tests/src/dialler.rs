//! The load's keep-alive connections, TLS 1.3 but for peers that do none. Certificates are pinned, not chained to an authority,
//! so that the client is not what is measured.

use std::{
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
};

use anyhow::{Context, Result};
use rustls::{
    CipherSuite, ClientConfig, DigitallySignedStruct, SignatureScheme,
    client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    crypto::{CryptoProvider, aws_lc_rs},
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime, pem::PemObject};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::TcpSocket,
};
use tokio_rustls::TlsConnector;

use crate::http;

/// Loopback addresses that connections come from.
const SOURCES: u32 = 200;

/// How connections are made.
#[derive(Clone)]
pub struct Dialler {
    address: SocketAddr,
    /// None for a server that does no TLS.
    tls: Option<TlsConnector>,
    dialled: Arc<AtomicU32>,
}

/// What [`Dialler::dial`] gives.
pub type Connection = http::Connection<Box<dyn Stream>>;

/// TLS, or plain TCP.
pub trait Stream: AsyncRead + AsyncWrite + Unpin {}
impl<S: AsyncRead + AsyncWrite + Unpin> Stream for S {}

impl Dialler {
    /// Dials a server that shows the certificate in this file.
    pub fn new(address: SocketAddr, certificate: &Path) -> Result<Self> {
        let pem = std::fs::read(certificate)
            .with_context(|| format!("{} cannot be read", certificate.display()))?;
        let pinned = CertificateDer::from_pem_slice(&pem).context("the server's certificate is not PEM")?;
        let mut provider = aws_lc_rs::default_provider();
        // One cipher for everybody who is compared: the one that browsers ask for first.
        provider
            .cipher_suites
            .retain(|suite| suite.suite() == CipherSuite::TLS13_AES_128_GCM_SHA256);
        let schemes = provider.signature_verification_algorithms.supported_schemes();
        let mut config = ClientConfig::builder_with_provider(Arc::<CryptoProvider>::new(provider))
            .with_protocol_versions(&[&rustls::version::TLS13])?
            .dangerous()
            .with_custom_certificate_verifier(Arc::new(Pinned { pinned, schemes }))
            .with_no_client_auth();
        config.alpn_protocols = vec![b"http/1.1".to_vec()];
        // Every handshake is a full one.
        config.resumption = rustls::client::Resumption::disabled();
        Ok(Self {
            address,
            tls: Some(TlsConnector::from(Arc::new(config))),
            dialled: Arc::default(),
        })
    }

    /// Dials a server that does no TLS.
    pub fn plain(address: SocketAddr) -> Self {
        Self {
            address,
            tls: None,
            dialled: Arc::default(),
        }
    }

    /// A new connection, its handshake done.
    pub async fn dial(&self) -> Result<Connection> {
        // An ended connection keeps its port for a minute: thousands of them a second need more addresses than one.
        let source = self.dialled.fetch_add(1, Ordering::Relaxed) % SOURCES + 1;
        self.dial_from(Ipv4Addr::new(127, 0, 1, source as u8)).await
    }

    /// Like [`Self::dial`], from the loopback address `source`.
    pub async fn dial_from(&self, source: Ipv4Addr) -> Result<Connection> {
        let socket = TcpSocket::new_v4()?;
        socket.bind((source, 0).into())?;
        let stream = socket
            .connect(self.address)
            .await
            .with_context(|| format!("{} does not accept", self.address))?;
        stream.set_nodelay(true)?;
        let stream: Box<dyn Stream> = match &self.tls {
            Some(tls) => Box::new(
                tls.connect(ServerName::try_from("localhost")?, stream)
                    .await
                    .context("the TLS handshake failed")?,
            ),
            None => Box::new(stream),
        };
        Ok(Connection::new(stream))
    }
}

/// Takes exactly one certificate and believes its signature: in a bench of handshakes the client, which has the dearer
/// half of them, would be what is measured.
#[derive(Debug)]
struct Pinned {
    pinned: CertificateDer<'static>,
    schemes: Vec<SignatureScheme>,
}

impl ServerCertVerifier for Pinned {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if *end_entity == self.pinned {
            Ok(ServerCertVerified::assertion())
        } else {
            Err(rustls::CertificateError::UnknownIssuer.into())
        }
    }

    fn verify_tls12_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn verify_tls13_signature(
        &self,
        _: &[u8],
        _: &CertificateDer<'_>,
        _: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Ok(HandshakeSignatureValid::assertion())
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.schemes.clone()
    }
}
