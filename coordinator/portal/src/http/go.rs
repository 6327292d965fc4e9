//! Serves `/go`, the address of every sign-in link. It is one document that includes its script and the districts' exam
//! servers, so that a phone needs one request. The portal never sees a link's fragment.

use std::convert::Infallible;

use hyper::header::{self, HeaderMap};
use portal_format::board::Board;
use portal_page::{GO, GO_CONTENT_SECURITY_POLICY};
use serde_json::{Value, json};

use super::{
    PublicSite,
    reply::{self, Encoded, Reply},
};

pub(super) fn respond(site: &PublicSite, headers: &HeaderMap) -> Reply {
    let catalogue = site.portal.library.catalogue();
    let encode = || Ok::<_, Infallible>((Encoded::from_bytes(reply::HTML, document(&catalogue.board)), 1));
    let Ok(encoded) = site.go.get_or_load(catalogue.generation, encode);
    let mut reply = encoded.reply(reply::coding(headers));
    reply.headers_mut().extend(site.files.document_headers());
    let reply = reply::with(reply, header::CONTENT_SECURITY_POLICY, GO_CONTENT_SECURITY_POLICY);
    // An exam server whose tests have all retired knows no portal. Its page finds the way back by this origin.
    reply::with(reply, header::REFERRER_POLICY, "strict-origin")
}

fn document(board: &Board) -> Vec<u8> {
    let districts = board.exam_servers.iter();
    let districts: Value = districts
        .map(|(name, urls)| json!({ "id": board.district_ids.get(name), "name": name, "urls": urls }))
        .collect();
    // No name may end the script element that holds this text.
    let districts = districts.to_string().replace('<', "\\u003c");
    GO.replace("{{districts}}", &districts).into_bytes()
}
