//! The declaration of a route of the candidates' API. Its permission is derived from the handler's argument types, so
//! the two cannot disagree, and a handler without a permission does not compile.

use axum::{
    handler::Handler,
    routing::{MethodFilter, MethodRouter, on},
};
use protocol::openapi::{Body, Header, Operation, Parameter, Response, Type};
use schemars::JsonSchema;

use super::{
    backend::Backend,
    extract::{Anyone, OnAttempt, SignedIn, WriteAccess},
    problem::ProblemBody,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Anyone,
    /// The route needs a sign-in token or an attempt token.
    SignedIn,
    OnAttempt,
}

/// An extractor that authenticates the caller, and so determines the route's [`Access`].
pub(super) trait Permission {
    const ACCESS: Access;
}

impl Permission for Anyone {
    const ACCESS: Access = Access::Anyone;
}

impl Permission for SignedIn {
    const ACCESS: Access = Access::SignedIn;
}

impl Permission for OnAttempt {
    const ACCESS: Access = Access::OnAttempt;
}

impl Permission for WriteAccess {
    const ACCESS: Access = Access::OnAttempt;
}

/// Extracts the [`Permission`] from axum's tuple of a handler's argument types. It is implemented only if the argument
/// after the state is a permission.
#[diagnostic::on_unimplemented(
    message = "a handler takes the state, then a `Permission`, then at most two more arguments"
)]
pub(super) trait Arguments: 'static {
    type Permission: Permission;
}

impl<M: 'static, S: 'static, P: Permission + 'static> Arguments for (M, S, P) {
    type Permission = P;
}

impl<M: 'static, S: 'static, P: Permission + 'static, A: 'static> Arguments for (M, S, P, A) {
    type Permission = P;
}

impl<M: 'static, S: 'static, P: Permission + 'static, A: 'static, B: 'static> Arguments for (M, S, P, A, B) {
    type Permission = P;
}

/// One route, from which the router, the OpenAPI document and the table of permissions are generated.
pub struct Route {
    /// Who may call the route, derived from the handler's arguments.
    pub access: Access,
    pub operation: Operation,
    pub(super) handler: MethodRouter<Backend>,
}

impl Route {
    pub(super) fn get<A: Arguments>(
        id: &'static str,
        path: &'static str,
        handler: impl Handler<A, Backend>,
    ) -> Self {
        Self::new::<A>(id, "GET", path, on(MethodFilter::GET, handler))
    }

    pub(super) fn post<A: Arguments>(
        id: &'static str,
        path: &'static str,
        handler: impl Handler<A, Backend>,
    ) -> Self {
        Self::new::<A>(id, "POST", path, on(MethodFilter::POST, handler))
    }

    /// Creates the route, and documents the problems that come from admission control, rate limits and token
    /// validation.
    fn new<A: Arguments>(
        id: &'static str,
        method: &'static str,
        path: &'static str,
        handler: MethodRouter<Backend>,
    ) -> Self {
        let access = A::Permission::ACCESS;
        let security = match access {
            Access::Anyone => None,
            Access::SignedIn => Some("sign_in_token"),
            Access::OnAttempt => Some("attempt_token"),
        };
        let operation = Operation {
            id,
            method,
            path,
            security: Vec::from_iter(security),
            ..Operation::default()
        };
        let route = Self {
            access,
            operation,
            handler,
        }
        .problem(429, "`too-many-requests`: wait as long as Retry-After says.")
        .problem(
            503,
            "`busy`, `stopping` or `not-ready`: send it again after Retry-After, or go to another node.",
        );
        match security {
            None => route,
            Some(_) => route.problem(
                401,
                "`not-signed-in`, `token-invalid` or `token-expired`: sign in again.",
            ),
        }
    }

    /// Sets the one-line summary: what the route does, for whom and when.
    pub(super) fn summary(mut self, summary: &str) -> Self {
        summary.clone_into(&mut self.operation.summary);
        self
    }

    pub(super) fn tag(mut self, tag: &str) -> Self {
        self.operation.tags.push(tag.to_owned());
        self
    }

    pub(super) fn description(mut self, description: &str) -> Self {
        description.clone_into(&mut self.operation.description);
        self
    }

    pub(super) fn parameter<T: JsonSchema>(mut self, name: &'static str) -> Self {
        self.operation.parameters.push(Parameter {
            name,
            description: "",
            is_required: true,
            value: Type::of::<T>(),
        });
        self
    }

    /// Documents `T` as the JSON request body, and the problems of reading a body.
    pub(super) fn takes<T: JsonSchema>(mut self) -> Self {
        self.operation.request = Some(Body::Json(Type::of::<T>()));
        self.problem(400, "`bad-request`: not understood.")
            .problem(
                408,
                "`too-slow`: the body did not arrive within `http.body_seconds` (10); send it again.",
            )
            .problem(413, "`too-large`: over `http.body_bytes_max` (128 KiB).")
    }

    pub(super) fn returns<T: JsonSchema>(self) -> Self {
        self.response(Response::new(200, "Done.", Some(Body::Json(Type::of::<T>()))))
    }

    pub(super) fn returns_media(self, types: &'static [&'static str]) -> Self {
        self.response(Response::new(200, "Done.", Some(Body::Media(types))))
    }

    /// Documents that the route supports `If-None-Match`, and returns 304 with `headers`.
    pub(super) fn conditional(mut self, headers: &[Header]) -> Self {
        self.operation.headers.push(Header {
            name: "If-None-Match",
            description: "The ETag of the reply that the caller has.",
            value: Type::of::<String>(),
        });
        self.response(Response {
            headers: headers.to_vec(),
            ..Response::new(304, "Unchanged.", None)
        })
    }

    /// Documents that the route appends to the log, and so can fail with 507.
    pub(super) fn writes(self) -> Self {
        self.problem(507, "`disk-full`: go to another node.")
    }

    /// Documents that the route returns 403 to candidates who are not registered here.
    pub(super) fn in_district(self) -> Self {
        self.problem(403, "`not-registered`: another district's candidate.")
    }

    /// Documents a problem response. `slugs` lists the slugs of `status` in backticks, and what the caller should do
    /// about each.
    pub(super) fn problem(self, status: u16, slugs: &str) -> Self {
        self.response(Response::new(
            status,
            slugs,
            Some(Body::Problem(Type::of::<ProblemBody<'_>>())),
        ))
    }

    fn response(mut self, response: Response) -> Self {
        self.operation.responses.push(response);
        self
    }
}
