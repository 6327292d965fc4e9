//! The settings of Safe Exam Browser (SEB) for one exam at one site, and their Config Key. The centre writes them into a file, and a node
//! computes them again to check a start.
//!
//! They depend only on the secret and on the address that SEB opens. So a file stays good when the site's nodes change, and any node can
//! check a page that came from another.

use std::cmp::Reverse;

use serde_json::{Value, json};

use super::ExamLock;
use crate::hash::Hash;

/// Remote-access programs that SEB 3 for Windows does not refuse by itself.
const PROHIBITED: [&str; 3] = ["AnyDesk.exe", "rustdesk.exe", "UltraViewer_Desktop.exe"];
/// Each screen reader's title, program, and folder under Program Files. SEB also looks in the registry's `App Paths`, where JAWS is.
const READERS: [(&str, &str, &str); 2] = [("NVDA", "nvda.exe", "NVDA"), ("JAWS", "jfw.exe", "")];
/// SEB's number for Windows, and for a filter rule that allows.
const WINDOWS: u8 = 1;
const ALLOW: u8 = 1;

/// One `.seb` file, as JSON values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings(Value);

impl Settings {
    /// For the exam page at `url`, of which only scheme, host and port count.
    ///
    /// **Any change here voids the files that were handed out**, and a node of another version refuses the new ones.
    pub fn new(lock: &ExamLock, url: &str) -> Self {
        let origin = origin(url);
        let allowed = |expression: &str, is_regex: bool| json!({ "action": ALLOW, "active": true, "expression": expression, "regex": is_regex });
        let prohibited = PROHIBITED.map(|name| {
            json!({ "active": true, "executable": name, "originalName": name, "os": WINDOWS, "strongKill": true })
        });
        Self(json!({
            // It starts an exam, and changes no setting of the computer.
            "sebConfigPurpose": 0,
            "startURL": format!("{origin}/"),
            "browserViewMode": 1,
            "showInputLanguage": true,
            // On macOS, only the modern engine has the JavaScript API.
            "browserWindowWebView": 3,
            // By default SEB deletes the profile, and unsent answers with it.
            "removeBrowserProfile": false,
            "removeLocalStorage": false,
            "examSessionClearCookiesOnEnd": false,
            "examSessionClearCookiesOnStart": false,
            // The receipt offers the link. Anything earlier takes the password, which must not be needed after a power cut.
            "quitURL": format!("{origin}/quit"),
            "quitURLConfirm": false,
            "allowQuit": true,
            "hashedQuitPassword": Hash::sha256(quit_password(lock).as_bytes()).to_string(),
            "enableSessionVerification": false,
            // The answers file and the receipt are downloads of blobs.
            "allowDownUploads": true,
            "allowDownloads": true,
            "downloadAndOpenSebConfig": false,
            // Only for documents. The page's own policy limits its requests to the site's nodes.
            "URLFilterEnable": true,
            "URLFilterEnableContentFilter": false,
            "URLFilterRules": [allowed(&format!("{origin}/*"), false), allowed("^blob:.*$", true)],
            "newBrowserWindowByLinkPolicy": 0,
            "allowPreferencesWindow": false,
            "allowScreenSharing": false,
            "allowSpellCheck": false,
            "allowVirtualMachine": false,
            "prohibitedProcesses": prohibited,
            // SEB's service takes the Task Manager away. Without it, SEB warns and goes on.
            "sebServiceIgnore": false,
            "sebServicePolicy": 1,
        }))
    }

    /// The settings for a candidate who uses NVDA or JAWS on Windows. They lock less, and have a Config Key of their own.
    ///
    /// SEB's maintainers say that a reader needs the kiosk mode "Disable Explorer Shell", and must be a permitted application
    /// (<https://github.com/SafeExamBrowser/seb-win-refactoring/issues/616> and 835). Any change here voids the files too.
    #[must_use]
    pub fn with_screen_reader(mut self) -> Self {
        // Without `runInBackground`, SEB would end a reader that already runs. `autostart` would start both readers at once.
        let permitted = READERS.map(|(title, executable, path)| {
            json!({
                "active": true, "os": WINDOWS, "title": title, "executable": executable, "path": path,
                "runInBackground": true, "autostart": false, "iconInTaskbar": true, "allowUserToChooseApp": false,
            })
        });
        self.0["createNewDesktop"] = false.into();
        self.0["killExplorerShell"] = true.into();
        self.0["permittedProcesses"] = json!(permitted);
        // A reader catches keys and sends them on, and newer versions of SEB can drop keys that a program sent.
        self.0["enableInjected"] = true.into();
        self
    }

    /// A dictionary of texts, whole numbers, booleans, lists and further dictionaries.
    pub fn value(&self) -> &Value {
        &self.0
    }

    /// What `SafeExamBrowser.security.configKey` holds in a page that was loaded from `url` under these settings.
    pub fn page_hash(&self, url: &str) -> Hash {
        let url = url.split('#').next().unwrap_or(url);
        Hash::sha256(format!("{url}{}", config_key(&self.0)).as_bytes())
    }
}

/// What staff type to leave SEB before the receipt, such as `4f1c-09ab-77e2-d350`. The file has its hash, so it must be long.
pub fn quit_password(lock: &ExamLock) -> String {
    let derived = Hash::sha256(format!("pariksha quit password v1\n{}", lock.secret).as_bytes());
    let groups: Vec<String> = derived.0[..8].chunks(2).map(hex::encode).collect();
    groups.join("-")
}

/// The Config Key of any settings. A property list's `data` stands as its Base64.
pub fn config_key(settings: &Value) -> Hash {
    Hash::sha256(canonical(settings).as_bytes())
}

/// "SEB-JSON": no white space, no escapes, and no empty dictionaries.
fn canonical(value: &Value) -> String {
    match value {
        Value::Object(members) => {
            let mut members: Vec<_> = members.iter().collect();
            members.retain(|(key, member)| {
                *key != "originatorVersion" && !member.as_object().is_some_and(serde_json::Map::is_empty)
            });
            // Where two keys differ only in case, the small letter comes first.
            members.sort_by_cached_key(|(key, _)| (key.to_ascii_lowercase(), Reverse(*key)));
            let members: Vec<_> = members
                .into_iter()
                .map(|(key, member)| format!("\"{key}\":{}", canonical(member)))
                .collect();
            format!("{{{}}}", members.join(","))
        }
        Value::Array(items) => format!("[{}]", items.iter().map(canonical).collect::<Vec<_>>().join(",")),
        Value::String(text) => format!("\"{text}\""),
        Value::Null | Value::Bool(_) | Value::Number(_) => value.to_string(),
    }
}

/// As a browser writes it: in small letters, and without the default port.
fn origin(url: &str) -> String {
    let url = url.to_ascii_lowercase();
    let (scheme, rest) = url.split_once("://").unwrap_or(("https", url.as_str()));
    let host = rest.split(['/', '?', '#']).next().unwrap_or(rest);
    let usual_port = if scheme == "http" { ":80" } else { ":443" };
    format!("{scheme}://{}", host.strip_suffix(usual_port).unwrap_or(host))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::exam::ExamId;

    fn lock(secret: u8) -> ExamLock {
        ExamLock::new(ExamId(1), true, Hash([secret; 32]))
    }

    #[test]
    fn a_file_that_was_handed_out_keeps_its_key_and_password() {
        let key = config_key(Settings::new(&lock(1), "https://a.example").value());
        assert_eq!(quit_password(&lock(1)), "2d37-01d1-d3ab-7ab7");
        assert_eq!(
            key.to_string(),
            "7999383ee4d977ba10891d78d877c1960318faf1dd09193497cd821786cbc0cb"
        );
    }

    #[test]
    fn settings_follow_the_secret_and_the_origin_alone() {
        let usual = Settings::new(&lock(1), "https://a.example");
        for same in ["https://A.example:443/", "https://a.example/?from=card#c=7"] {
            assert_eq!(Settings::new(&lock(1), same), usual, "{same}");
        }
        assert_ne!(Settings::new(&lock(1), "https://a.example:8443"), usual);
        assert_ne!(Settings::new(&lock(2), "https://a.example"), usual);
    }

    #[test]
    fn a_pages_hash_covers_its_query_and_not_its_fragment() {
        let settings = Settings::new(&lock(1), "https://a.example");
        let hash = |rest: &str| settings.page_hash(&format!("https://a.example/{rest}"));
        assert_eq!(hash("#c=7"), hash(""));
        assert_ne!(hash("?from=card"), hash(""));
    }
}
