//! Admit cards as PDF: a page for each person with their name, number and access code, where and when they sit each exam, what to
//! do, and a QR code with the address where they sign in. The program `pariksha-cards` reads cards from its input with a
//! [`card_format::CardReader`] and writes files; `parikshactl roster cards` runs it. It is a program of its own so that servers do not
//! carry a typesetter, and so that building them does not wait for one.
//!
//! The way of a card: [`making::Making`] reads it, every character of it is looked up in the [`fonts::Fonts`], [`press::Press`] makes a
//! document of one or a few hundred cards, and [`output::Output`] writes it. Access codes stand in memory and in the files, which only
//! their owner may read, and nowhere else.

pub mod fonts;
pub mod making;
pub mod output;
pub mod photo;
pub mod press;
mod soft_break;
