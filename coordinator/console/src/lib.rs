//! The board's console: the [`service`] as web pages. Like the ops API it is an adapter. It calls operations, decides
//! nothing, and keeps no state between requests, so any coordinator can serve any page.
//!
//! `routes` lists the addresses, `dispatch` serves them, and `pages` has the handlers, in the same groups as the
//! service. The templates are grouped likewise. They are beside `src`, with the texts, styles and scripts.

mod advice;
mod archive;
mod assets;
pub(crate) mod blocking;
mod chart;
mod context;
mod counts;
mod dispatch;
mod form;
mod format;
mod layout;
mod listeners;
mod lookup;
mod naming;
mod navigation;
mod outline;
mod pages;
mod reply;
mod routes;
mod texts;
mod titles;

pub use listeners::{ConsoleSettings, start};

mod prelude {
    pub(crate) use askama::Template;
    pub(crate) use ops_api::Permission;
    pub(crate) use service::ServiceError;

    pub(crate) use super::{
        blocking,
        context::Context,
        form::Form,
        format::{Grouped, Millis, Words, zone},
        outline::Html,
        reply::{PageResult, Reply},
        texts::{Text, t},
        titles::Rounded,
    };
}
