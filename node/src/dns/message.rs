//! Parses as much of a DNS message (RFC 1035, with EDNS from RFC 6891) as a forwarder needs: header, question and OPT
//! record. Other records are never decoded, so record types that are newer than this program pass through. The
//! `simple-dns` crate is not used here because it rejects a question of an unknown type.

use std::{io, net::IpAddr};

use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};

/// The largest message that is accepted over UDP.
pub(super) const DATAGRAM_BYTES_MAX: usize = 4096;

const HEADER_BYTES: usize = 12;
const NAME_BYTES_MAX: usize = 255;
const LABEL_BYTES_MAX: usize = 63;

/// The UDP message size that every resolver accepts.
const PLAIN_BYTES_MAX: u16 = 512;

/// The UDP message size that is advertised with EDNS. It fits into one packet on any link.
const EDNS_BYTES_MAX: u16 = 1232;

/// The TTL of the answers for the nodes' names.
const TTL_SECONDS: u32 = 60;

const RESPONSE: u16 = 0x8000;
const OPCODE: u16 = 0x7800;
const AUTHORITATIVE: u16 = 0x0400;
const TRUNCATED: u16 = 0x0200;
const RECURSION_DESIRED: u16 = 0x0100;
const RECURSION_AVAILABLE: u16 = 0x0080;
const AUTHENTIC_DATA: u16 = 0x0020;
const CHECKING_DISABLED: u16 = 0x0010;
const RCODE: u16 = 0x000f;

const NO_ERROR: u16 = 0;
const FORMAT_ERROR: u16 = 1;
const NAME_ERROR: u16 = 3;
const NOT_IMPLEMENTED: u16 = 4;
const REFUSED: u16 = 5;

const TYPE_A: u16 = 1;
const TYPE_AAAA: u16 = 28;
const TYPE_ANY: u16 = 255;
const CLASS_IN: u16 = 1;

/// The root name and the type 41, with which an OPT record begins.
const OPT: [u8; 3] = [0, 0, 41];

/// The length of an OPT record without options.
const OPT_BYTES: usize = 11;

/// A compression pointer to the name in the question.
const ASKED_NAME: [u8; 2] = [0xc0, HEADER_BYTES as u8];

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Transport {
    Udp,
    Tcp,
}

/// A standard query with one question.
#[derive(Debug, Clone)]
pub(super) struct Query {
    id: u16,
    flags: u16,
    /// The name in wire format, with the client's capitalisation, which some resolvers check in the reply.
    name: Vec<u8>,
    kind: u16,
    class: u16,
    edns: Option<Edns>,
    pub(super) transport: Transport,
}

#[derive(Debug, Clone, Copy)]
struct Edns {
    bytes_max: u16,
    dnssec_ok: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Response {
    /// The message has the records, or states that there are none.
    Answer,
    /// The server refused or failed.
    Failure,
    /// The message is not a response to this query.
    Unrelated,
}

fn word(message: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_be_bytes(message.get(at..at + 2)?.try_into().ok()?))
}

fn words<const N: usize>(words: [u16; N]) -> impl Iterator<Item = u8> {
    words.into_iter().flat_map(u16::to_be_bytes)
}

// === impl Query ===

impl Query {
    /// Parses a query. The error is the reply to send, if any. A message that is itself a response gets no reply, so
    /// that two servers cannot keep each other busy.
    pub(super) fn parse(message: &[u8], transport: Transport) -> Result<Self, Option<Vec<u8>>> {
        let header = message.get(..HEADER_BYTES).unwrap_or_default();
        let (id, flags) = word(header, 0).zip(word(header, 2)).ok_or(None)?;
        let error = |code| Some(words([id, RESPONSE | (flags & OPCODE) | code, 0, 0, 0, 0]).collect());
        if flags & RESPONSE != 0 {
            return Err(None);
        }
        if flags & OPCODE != 0 {
            return Err(error(NOT_IMPLEMENTED));
        }
        Self::with_question(message, id, flags, transport).ok_or_else(|| error(FORMAT_ERROR))
    }

    fn with_question(message: &[u8], id: u16, flags: u16, transport: Transport) -> Option<Self> {
        let body = message
            .get(HEADER_BYTES..)
            .filter(|_| word(message, 4) == Some(1))?;
        let mut end = 0;
        loop {
            let length = usize::from(*body.get(end)?);
            end += 1 + length;
            if length > LABEL_BYTES_MAX || end > NAME_BYTES_MAX {
                return None;
            }
            if length == 0 {
                break;
            }
        }
        let opt = body.get(end + 4..)?.get(..OPT_BYTES);
        let edns = opt.and_then(|opt| opt.strip_prefix(&OPT)).and_then(|opt| {
            Some(Edns {
                bytes_max: word(opt, 0)?,
                dnssec_ok: word(opt, 4)? & 0x8000 != 0,
            })
        });
        Some(Self {
            id,
            flags,
            name: body[..end].to_vec(),
            kind: word(body, end)?,
            class: word(body, end + 2)?,
            edns,
            transport,
        })
    }

    pub(super) fn is_for(&self, host: &str) -> bool {
        let labels = host.split('.').chain([""]);
        let wire = labels.flat_map(|label| std::iter::once(label.len() as u8).chain(label.bytes()));
        wire.eq(self.name.iter().map(u8::to_ascii_lowercase))
    }

    /// Builds the authoritative reply for a name whose only record is `address`. Other types get an empty answer,
    /// because browsers wait for the replies to AAAA and HTTPS too.
    pub(super) fn answer(&self, address: IpAddr) -> Vec<u8> {
        let (kind, data) = match address {
            IpAddr::V4(address) => (TYPE_A, address.octets().to_vec()),
            IpAddr::V6(address) => (TYPE_AAAA, address.octets().to_vec()),
        };
        let mut record = Vec::new();
        if self.class == CLASS_IN && [kind, TYPE_ANY].contains(&self.kind) {
            record.extend(ASKED_NAME);
            record.extend(words([kind, CLASS_IN]));
            record.extend(TTL_SECONDS.to_be_bytes());
            record.extend(words([data.len() as u16]));
            record.extend(data);
        }
        self.reply(AUTHORITATIVE | RECURSION_AVAILABLE, &record)
    }

    /// Builds a reply with no records and no error. It has no SOA record, so it is not cached (RFC 2308, section 5).
    pub(super) fn empty(&self) -> Vec<u8> {
        self.reply(RECURSION_AVAILABLE, &[])
    }

    pub(super) fn refusal(&self) -> Vec<u8> {
        self.reply(REFUSED, &[])
    }

    /// Encodes the query for an upstream server, without anything that differs between clients, such as capitalisation
    /// and cookies.
    pub(super) fn for_upstream(&self, id: u16) -> Vec<u8> {
        let flags = self.flags & (RECURSION_DESIRED | AUTHENTIC_DATA | CHECKING_DISABLED);
        let mut message = self.message(id, flags, &[]);
        message[HEADER_BYTES..][..self.name.len()].make_ascii_lowercase();
        message
    }

    /// Classifies a response to the message that [`Self::for_upstream`] built with `id`.
    pub(super) fn judge(&self, id: u16, response: &[u8]) -> Response {
        let flags = word(response, 2).unwrap_or_default();
        if word(response, 0) != Some(id) || flags & RESPONSE == 0 {
            return Response::Unrelated;
        }
        if ![NO_ERROR, NAME_ERROR].contains(&(flags & RCODE)) {
            return Response::Failure;
        }
        match Self::with_question(response, id, flags, self.transport) {
            Some(echo)
                if echo.name.eq_ignore_ascii_case(&self.name)
                    && (echo.kind, echo.class) == (self.kind, self.class) =>
            {
                Response::Answer
            }
            Some(_) | None => Response::Unrelated,
        }
    }

    /// Rewrites an upstream [`Response::Answer`] with this client's id and capitalisation. If it is too long for UDP,
    /// the reply is marked as truncated so that the client retries over TCP.
    pub(super) fn relay(&self, answer: &[u8]) -> Vec<u8> {
        let offered = self.edns.map_or(PLAIN_BYTES_MAX, |edns| edns.bytes_max);
        let bytes_max = offered.clamp(PLAIN_BYTES_MAX, EDNS_BYTES_MAX);
        if self.transport == Transport::Udp && answer.len() > bytes_max.into() {
            return self.reply(RECURSION_AVAILABLE | TRUNCATED, &[]);
        }
        let mut reply = answer.to_vec();
        reply[..2].copy_from_slice(&self.id.to_be_bytes());
        reply[HEADER_BYTES..][..self.name.len()].copy_from_slice(&self.name);
        reply
    }

    fn reply(&self, flags: u16, record: &[u8]) -> Vec<u8> {
        let echoed = self.flags & (RECURSION_DESIRED | CHECKING_DISABLED);
        self.message(self.id, RESPONSE | echoed | flags, record)
    }

    fn message(&self, id: u16, flags: u16, record: &[u8]) -> Vec<u8> {
        let (answers, additional) = (!record.is_empty(), self.edns.is_some());
        let mut message: Vec<u8> = words([id, flags, 1, answers.into(), 0, additional.into()]).collect();
        message.extend(&self.name);
        message.extend(words([self.kind, self.class]));
        message.extend(record);
        if let Some(edns) = self.edns {
            message.extend(OPT);
            message.extend(words([EDNS_BYTES_MAX, 0, u16::from(edns.dnssec_ok) << 15, 0]));
        }
        message
    }
}

/// Reads one message from a TCP stream, where each message has a two-byte length prefix.
pub(super) async fn read_framed(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut message = vec![0; stream.read_u16().await?.into()];
    stream.read_exact(&mut message).await?;
    Ok(message)
}

pub(super) async fn write_framed(stream: &mut (impl AsyncWrite + Unpin), message: &[u8]) -> io::Result<()> {
    let length = u16::try_from(message.len()).map_err(io::Error::other)?;
    stream.write_all(&[&length.to_be_bytes(), message].concat()).await
}
