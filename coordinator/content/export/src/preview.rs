//! Previews a paper as candidates will see it: the files of a page that shows all questions using the exam page's
//! modules. The files use relative URLs, so they can be served under any path. None contains an answer key.

use protocol::paper::Paper;

const PAPER: &str = "paper.json";
/// The (path, content) of the wrapper page and its script, which show the questions with the exam page's modules. The
/// empty path is the index page.
const FRAME: [(&str, &str); 2] = [
    ("", include_str!("preview/frame.html")),
    ("preview.js", include_str!("preview/preview.js")),
];
/// The `Content-Security-Policy` to serve the files with. It is the same as a node's, except that it allows no
/// connections to other nodes.
pub const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self' blob:; \
                      img-src 'self' data: blob:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Finds a file of the exam page by its name. Each program's `main` passes `page::plain`, so that an edit of the page does not rebuild
/// the centre's libraries.
pub type PageFiles = fn(&str) -> Option<&'static [u8]>;

pub struct PaperPreview {
    page: PageFiles,
    paper_json: Vec<u8>,
}

impl PaperPreview {
    pub fn new(paper: &Paper, page: PageFiles) -> serde_json::Result<Self> {
        serde_json::to_vec(paper).map(|paper_json| Self { page, paper_json })
    }

    /// Returns the content type and bytes of the file at the relative path `name`. The empty path is the page itself.
    pub fn file(&self, name: &str) -> Option<(&'static str, &[u8])> {
        if name == PAPER {
            Some((content_type(name), &self.paper_json))
        } else {
            page_file(self.page, name)
        }
    }
}

/// Returns the content type and bytes of a file that is the same for every paper. Without a [`PaperPreview`], the page
/// loads its paper from a `blob:` URL in the fragment of its address.
pub fn page_file(page: PageFiles, name: &str) -> Option<(&'static str, &'static [u8])> {
    let bytes = match FRAME.iter().find(|(own, _)| *own == name) {
        Some((_, text)) => text.as_bytes(),
        None => page(name)?,
    };
    Some((content_type(name), bytes))
}

fn content_type(name: &str) -> &'static str {
    match name.rsplit('.').next() {
        Some("js") => "text/javascript; charset=utf-8",
        Some("css") => "text/css; charset=utf-8",
        Some("json") => "application/json",
        _ => "text/html; charset=utf-8",
    }
}
