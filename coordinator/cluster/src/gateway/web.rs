//! A node asks for a certificate that browsers trust. Its request is noted only for the name under which it is registered: whoever obtains
//! the certificate asks for what the request says.

use link::{FramedStream, web};
use protocol::ids::NodeId;
use state::Command;

use super::{Gateway, ServeError};

impl Gateway {
    pub(super) async fn note_web_request(
        &self,
        node: NodeId,
        request: String,
        mut stream: FramedStream,
    ) -> Result<(), ServeError> {
        let centre = &self.inner.centre;
        let (name, held) = centre.read(|state| {
            let contact = state.member(node).and_then(|row| row.contact.as_ref());
            let held = state.web(node).map(|row| row.request.clone());
            (
                contact.and_then(|contact| web::name_in(&contact.candidate_url)),
                held,
            )
        });
        let is_noted = match web::Request::read(&request) {
            Ok(asked) if Some(&asked.name) == name.as_ref() => {
                held.and_then(|held| web::Request::read(&held).ok()) == Some(asked)
                    || centre
                        .propose("node", Command::NoteWebRequest { node, request })
                        .await
                        .is_ok()
            }
            Ok(_) | Err(_) => false,
        };
        self.send(&mut stream, &is_noted).await?;
        Ok(stream.finish()?)
    }
}
