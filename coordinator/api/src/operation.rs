//! What an operation of the ops API is, and the macro that declares one. [`crate::operations`] lists the modules that have declarations.

use bytes::Bytes;
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    Document, Download, Paging, Permission, paging,
    parameter::{BadRequest, Parameters},
};

/// The HTTP method of an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Method {
    /// Changes nothing, so a client may retry it at any coordinator.
    Get,
    /// May change something.
    Post,
    /// Removes a machine.
    Delete,
}

/// What the body of a request is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BodyKind {
    /// A JSON document of at most [`crate::JSON_BYTES_MAX`].
    Json,
    /// A file of at most [`crate::UPLOAD_BYTES_MAX`].
    Upload,
    /// A file of at most [`import::lists::LIST_BYTES_MAX`]. Only the console accepts such a body.
    List,
}

/// What an operation does with candidates' personal data. Audit log entries cannot be erased, so unless this is `None`,
/// the log replaces an error's text that might quote such data.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PersonalData {
    /// It names candidates by number at most.
    None,
    /// It checks or makes a change, and its reply or error may quote the affected candidates' data.
    Quotes,
    /// It looks personal data up or exports it. The audit log records each read, with this text as its description.
    Shows(&'static str),
}

/// The constant metadata of an operation, as declared with `operations!`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Spec {
    /// The name of the request's type, and the `operationId` of the OpenAPI document.
    pub name: &'static str,
    /// The HTTP method. Several operations may share a path and differ only in their method.
    pub method: Method,
    /// The path, with parameters in braces: `/api/v1/sittings/{sitting}/score`.
    pub path: &'static str,
    /// The permission that the caller needs. It is checked before the body is read.
    pub permission: Permission,
    /// Decides what the audit log records about a read or a refused request.
    pub personal_data: PersonalData,
    /// `None` if the operation reads no body.
    pub body: Option<BodyKind>,
    /// The names of the declared parameters, in the path and in the query.
    pub parameters: &'static [&'static str],
    /// Whether the result is a JSON array.
    pub returns_array: bool,
}

/// A request of the ops API. The client encodes it, the server decodes it, and both know the type of its result.
pub trait Operation: Sized + Send + 'static {
    /// What a caller gets unless the operation fails.
    type Output: Output;

    /// Its method, path and permission.
    const SPEC: Spec;

    /// Returns the parameters of the request's path and query.
    fn parameters(&self) -> Parameters;

    /// Refuses a body with a timestamp outside [`protocol::time::Instant::PLAUSIBLE`].
    fn check_instants(&self) -> Result<(), BadRequest>;

    /// Splits the request into its parameters and its body.
    fn encode(self) -> Result<(Parameters, Bytes), serde_json::Error>;

    /// The inverse of [`Self::encode`]. It ignores unknown parameters, which [`Spec::check_query`] refuses.
    fn decode(parameters: &Parameters, body: Bytes) -> Result<Self, BadRequest>;

    /// Cuts a result that is an array to one page, and returns any other result unchanged.
    fn cut(output: Self::Output, paging: Paging) -> Self::Output;
}

/// Carries out one operation: over HTTPS for `parikshactl`, and in-process for the console. A workflow of several
/// operations is written once against this trait, and both share it.
pub trait Call<O: Operation, E> {
    /// Runs the operation, and returns its result or the adapter's own error.
    fn run(&self, request: O) -> impl Future<Output = Result<O::Output, E>> + Send;
}

/// A visitor's action for one operation type. See [`crate::operations::visit`].
pub trait Visit<O: Operation> {
    /// Called once for `O`.
    fn visit(&mut self);
}

/// A file as the body of a request.
#[derive(Debug, Clone, Default)]
pub struct Upload(pub Bytes);

/// The body of a request: any JSON type, or an [`Upload`].
pub trait Body: Sized {
    /// Decides the media type and the size limit.
    const KIND: BodyKind;

    /// Encodes the body for sending.
    fn encode(self) -> Result<Bytes, serde_json::Error>;

    /// The inverse of [`Self::encode`].
    fn decode(bytes: Bytes) -> Result<Self, BadRequest>;
}

/// The result of an operation: any JSON type, `()`, a [`Document`] or a [`Download`].
pub trait Output: Send + 'static {
    /// Encodes the result as a type-erased [`Reply`] for an adapter to send.
    fn into_reply(self) -> Result<Reply, serde_json::Error>;
}

/// An encoded result.
pub enum Reply {
    /// The operation returns `()`.
    Empty,
    /// A whole JSON document.
    Json(Vec<u8>),
    /// A JSON document from a readiness probe that failed.
    NotReady(Vec<u8>),
    /// A file in one piece.
    Document(Document),
    /// A file that is sent while it is made.
    Download(Download),
}

/// Provides a `check_instants` that accepts everything, for bodies without timestamps. A body with timestamps has an
/// inherent method in `instants.rs`, which Rust prefers to this trait's.
pub(crate) trait WithoutInstants {
    fn check_instants(&self) -> Result<(), BadRequest> {
        Ok(())
    }
}

impl<T: Body> WithoutInstants for T {}

// === impl ===

impl Method {
    /// Returns the method's name in HTTP.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Get => "GET",
            Self::Post => "POST",
            Self::Delete => "DELETE",
        }
    }
}

impl Spec {
    /// Returns whether `name` is a parameter of the path. All other parameters belong to the query.
    pub fn has_path_parameter(&self, name: &str) -> bool {
        self.path.contains(&format!("{{{name}}}"))
    }

    /// Returns whether the handler returns a list whole, so that the HTTP adapter applies `skip` and `limit` to it.
    pub fn is_whole_list(&self) -> bool {
        self.method == Method::Get && self.returns_array && !self.parameters.contains(&"limit")
    }

    /// Reads the undeclared parameters of a whole list. Returns `None` for any other operation.
    pub fn whole_list_paging(&self, parameters: &Parameters) -> Result<Option<Paging>, BadRequest> {
        let read = || Paging::new(parameters.get("skip")?, parameters.get("limit")?, usize::MAX);
        self.is_whole_list().then(read).transpose()
    }

    /// Returns the names of all parameters that a request's query may have.
    pub fn query_parameters(&self) -> Vec<&'static str> {
        let mut names = self.parameters.to_vec();
        names.retain(|name| !self.has_path_parameter(name));
        if self.is_whole_list() {
            names.extend(paging::PARAMETERS);
        }
        names
    }

    /// Refuses a query with an unknown or repeated parameter. An ignored filter would look like a right answer.
    pub fn check_query(&self, query: &[(String, String)]) -> Result<(), BadRequest> {
        for (index, (name, _)) in query.iter().enumerate() {
            let known = self.query_parameters();
            let fault = if !known.contains(&name.as_str()) {
                "is unknown"
            } else if query[..index].iter().any(|(earlier, _)| earlier == name) {
                "is given more than once"
            } else {
                continue;
            };
            let known = if known.is_empty() {
                "none".into()
            } else {
                known.join(", ")
            };
            let name = name.escape_debug();
            return Err(BadRequest(format!(
                "the query parameter `{name}` {fault}; this operation takes {known}"
            )));
        }
        Ok(())
    }
}

impl<T: Serialize + DeserializeOwned> Body for T {
    const KIND: BodyKind = BodyKind::Json;

    fn encode(self) -> Result<Bytes, serde_json::Error> {
        serde_json::to_vec(&self).map(Bytes::from)
    }

    fn decode(bytes: Bytes) -> Result<Self, BadRequest> {
        serde_json::from_slice(&bytes)
            .map_err(|error| BadRequest(format!("the body is not the JSON that is expected: {error}")))
    }
}

impl From<Vec<u8>> for Upload {
    fn from(bytes: Vec<u8>) -> Self {
        Self(bytes.into())
    }
}

impl Body for Upload {
    const KIND: BodyKind = BodyKind::Upload;

    fn encode(self) -> Result<Bytes, serde_json::Error> {
        Ok(self.0)
    }

    fn decode(bytes: Bytes) -> Result<Self, BadRequest> {
        Ok(Self(bytes))
    }
}

impl<T: Serialize + Send + 'static> Output for T {
    fn into_reply(self) -> Result<Reply, serde_json::Error> {
        let json = serde_json::to_vec(&self)?;
        Ok(if json == b"null" {
            Reply::Empty
        } else {
            Reply::Json(json)
        })
    }
}

impl Output for Document {
    fn into_reply(self) -> Result<Reply, serde_json::Error> {
        Ok(Reply::Document(self))
    }
}

impl Output for Download {
    fn into_reply(self) -> Result<Reply, serde_json::Error> {
        Ok(Reply::Download(self))
    }
}

/// Declares operations. Each becomes a struct that implements [`Operation`]:
///
/// ```text
/// /// The first sentence is the summary in the manual.
/// Post "/api/v1/sittings/{sitting}/score", Scoring,
/// ScoreSitting { sitting: SittingId } with ScoreRequest => Scored;
/// ```
///
/// A field is a parameter of the path if the path names it, and otherwise one of the query. The type after `with` becomes the field
/// `body`. A list takes `skip` and `limit`, as [`paging`] describes. A file names its media types: `=> Download as [CSV]`. [`PersonalData`] follows the permission: `Records [Shows("results")]`.
macro_rules! operations {
    ($(
        $(#[doc = $doc:literal])+
        $method:ident $path:literal, $permission:ident $([$($personal_data:tt)+])?,
        $name:ident { $($(#[doc = $field_doc:literal])* $field:ident: $type:ty),* $(,)? }
        $(with $body:ty)? => $output:ty $(as [$($media_type:ident),+])?;
    )+) => {
        $(
            $(#[doc = $doc])+
            #[derive(Debug, Clone)]
            pub struct $name {
                $($(#[doc = $field_doc])* pub $field: $type,)*
                $(pub body: $body,)?
            }

            #[allow(unused_mut, unused_variables, reason = "not every operation has parameters and a body")]
            impl $crate::Operation for $name {
                type Output = $output;

                const SPEC: $crate::Spec = $crate::Spec {
                    name: stringify!($name),
                    method: $crate::Method::$method,
                    path: $path,
                    permission: $crate::Permission::$permission,
                    personal_data: operations!(@or $crate::PersonalData::None $(, $crate::PersonalData::$($personal_data)+)?),
                    body: operations!(@or None $(, Some(<$body as $crate::Body>::KIND))?),
                    parameters: &[$(stringify!($field)),*],
                    returns_array: {
                        #[allow(unused_imports, reason = "an array has a constant of its own")]
                        use $crate::paging::NoArray as _;
                        <$crate::paging::Shape<$output>>::IS_ARRAY
                    },
                };

                fn parameters(&self) -> $crate::Parameters {
                    let mut parameters = $crate::Parameters::default();
                    $(parameters.set(stringify!($field), Clone::clone(&self.$field));)*
                    parameters
                }

                fn check_instants(&self) -> Result<(), $crate::BadRequest> {
                    #[allow(unused_imports, reason = "a body with instants has a method of its own")]
                    use $crate::operation::WithoutInstants as _;
                    operations!(@or Ok(()) $(, <$body>::check_instants(&self.body))?)
                }

                fn encode(self) -> Result<($crate::Parameters, bytes::Bytes), serde_json::Error> {
                    let parameters = self.parameters();
                    let body = operations!(@or bytes::Bytes::new() $(, <$body as $crate::Body>::encode(self.body)?)?);
                    Ok((parameters, body))
                }

                fn decode(parameters: &$crate::Parameters, body: bytes::Bytes) -> Result<Self, $crate::BadRequest> {
                    Ok(Self {
                        $($field: parameters.get(stringify!($field))?,)*
                        $(body: <$body as $crate::Body>::decode(body)?,)?
                    })
                }

                fn cut(output: Self::Output, paging: $crate::Paging) -> Self::Output {
                    #[allow(unused_imports, reason = "an array has a function of its own")]
                    use $crate::paging::NoArray as _;
                    <$crate::paging::Shape<$output>>::cut(output, paging)
                }
            }

            #[cfg(test)]
            impl $crate::manual::Documented for $name {
                fn docs() -> $crate::manual::Docs {
                    #[allow(unused_imports, reason = "a file has no schema")]
                    use $crate::manual::Schema as _;
                    $crate::manual::Docs {
                        module: module_path!(),
                        text: concat!($($doc),+),
                        parameters: vec![$($crate::manual::parameter::<$type>(stringify!($field), concat!($($field_doc),*))),*],
                        request: operations!(@or None $(, <$body>::body())?),
                        response: operations!(@or <$output>::body() $(, Some(protocol::openapi::Body::Media(&[$($crate::download::$media_type),+])))?),
                    }
                }
            }
        )+

        /// Visits the operations of this module.
        pub trait Visitor: $($crate::Visit<$name> +)+ Sized {
            /// Visits each operation, in the order of declaration.
            fn visit_all(&mut self) {
                $($crate::Visit::<$name>::visit(self);)+
            }
        }

        impl<V: $($crate::Visit<$name> +)+ Sized> Visitor for V {}
    };
    (@or $default:expr) => { $default };
    (@or $default:expr, $given:expr) => { $given };
}

pub(crate) use operations;
