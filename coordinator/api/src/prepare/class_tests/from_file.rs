//! Puts a new test and its file of questions into one request, so that the file is sealed only if the test is created.

use bytes::Bytes;

use super::{CreateTestFromFile, NewClassTest};
use crate::{BadRequest, Body, JSON_BYTES_MAX, Operation, prepare::test_banks::SaveBank};

impl CreateTestFromFile {
    /// Takes the file, and those parameters that both operations have, from `file`.
    pub fn new(test: &NewClassTest, file: &SaveBank) -> Result<Self, BadRequest> {
        let json = serde_json::to_vec(test).map_err(|error| BadRequest(error.to_string()))?;
        Self::decode(
            &file.parameters(),
            [&json[..], b"\n", &file.body.0].concat().into(),
        )
    }

    /// Reverses [`Self::new`].
    pub fn split(&self) -> Result<(NewClassTest, SaveBank), BadRequest> {
        let body: &Bytes = &self.body.0;
        let end = body.iter().take(JSON_BYTES_MAX).position(|byte| *byte == b'\n');
        let end =
            end.ok_or_else(|| BadRequest("send the test as one line of JSON, and then its file".into()))?;
        let test = <NewClassTest as Body>::decode(body.slice(..end))?;
        test.check_instants()?;
        if test.questions.is_some() {
            return Err(BadRequest("give `questions` or a file, but not both".into()));
        }
        Ok((test, SaveBank::decode(&self.parameters(), body.slice(end + 1..))?))
    }
}
