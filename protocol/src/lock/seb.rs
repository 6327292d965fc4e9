//! The settings of Safe Exam Browser (SEB) for one exam at one site, and their Config Key. The centre writes them into
//! a file, and a node recomputes them to check a start.
//!
//! They depend only on the secret and on the address that SEB opens. So a file stays valid when the site's nodes
//! change, and any node can check a page that another node served.
//!
//! Known gap: the settings follow the source code of SEB for Windows, and no real SEB has read them. The tests imitate
//! its JavaScript interface in Chromium.

use std::cmp::Reverse;

use serde_json::{Value, json};

use super::ExamLock;
use crate::hash::Hash;

/// Remote-access programs that SEB 3 for Windows does not prohibit by default.
const PROHIBITED: [&str; 3] = ["AnyDesk.exe", "rustdesk.exe", "UltraViewer_Desktop.exe"];
/// Each screen reader's title, executable, and folder under Program Files. JAWS needs no folder, because SEB finds it
/// in the registry's `App Paths`.
const READERS: [(&str, &str, &str); 2] = [("NVDA", "nvda.exe", "NVDA"), ("JAWS", "jfw.exe", "")];
/// SEB's code for the operating system Windows. `ALLOW`, below, is its code for a URL filter rule that allows.
const WINDOWS: u8 = 1;
const ALLOW: u8 = 1;

/// The contents of one `.seb` file, as JSON values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings(Value);

impl Settings {
    /// Builds the settings for the exam page at `url`. Only the URL's scheme, host and port are used.
    ///
    /// **Any change here invalidates the files that were already handed out**, and a node of another version will
    /// refuse the new files.
    pub fn new(lock: &ExamLock, url: &str) -> Self {
        let origin = origin(url);
        let allowed = |expression: &str, is_regex: bool| json!({ "action": ALLOW, "active": true, "expression": expression, "regex": is_regex });
        let prohibited = PROHIBITED.map(|name| {
            json!({ "active": true, "executable": name, "originalName": name, "os": WINDOWS, "strongKill": true })
        });
        Self(json!({
            // The file starts an exam, and does not reconfigure SEB on the computer.
            "sebConfigPurpose": 0,
            "startURL": format!("{origin}/"),
            "browserViewMode": 1,
            "showInputLanguage": true,
            // On macOS, only the modern engine has the JavaScript API.
            "browserWindowWebView": 3,
            // By default SEB deletes the browser profile, which would delete unsent answers too.
            "removeBrowserProfile": false,
            "removeLocalStorage": false,
            "examSessionClearCookiesOnEnd": false,
            "examSessionClearCookiesOnStart": false,
            // The receipt page links to the quit URL. Quitting earlier requires the password, but restarting after a
            // power cut must not.
            "quitURL": format!("{origin}/quit"),
            "quitURLConfirm": false,
            "allowQuit": true,
            "hashedQuitPassword": Hash::sha256(quit_password(lock).as_bytes()).to_string(),
            "enableSessionVerification": false,
            // The answers file and the receipt are saved as downloads of `blob:` URLs.
            "allowDownUploads": true,
            "allowDownloads": true,
            "downloadAndOpenSebConfig": false,
            // Filter only page navigations. The page's own content security policy limits its requests to the site's
            // nodes.
            "URLFilterEnable": true,
            "URLFilterEnableContentFilter": false,
            "URLFilterRules": [allowed(&format!("{origin}/*"), false), allowed("^blob:.*$", true)],
            "newBrowserWindowByLinkPolicy": 0,
            "allowPreferencesWindow": false,
            "allowScreenSharing": false,
            "allowSpellCheck": false,
            "allowVirtualMachine": false,
            "prohibitedProcesses": prohibited,
            // SEB's Windows service disables the Task Manager. If the service is missing, SEB warns and continues.
            "sebServiceIgnore": false,
            "sebServicePolicy": 1,
        }))
    }

    /// Adapts the settings for a candidate who uses NVDA or JAWS on Windows. They are less strict, and have their own
    /// Config Key.
    ///
    /// SEB's maintainers say that a reader needs the kiosk mode "Disable Explorer Shell", and must be a permitted
    /// application (<https://github.com/SafeExamBrowser/seb-win-refactoring/issues/616> and 835). Any change here also
    /// invalidates the files that were handed out.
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
        // A screen reader intercepts keystrokes and re-injects them, and newer versions of SEB can drop injected
        // keystrokes.
        self.0["enableInjected"] = true.into();
        self
    }

    /// Returns the settings as a dictionary of strings, integers, booleans, lists and nested dictionaries.
    pub fn value(&self) -> &Value {
        &self.0
    }

    /// Returns the value that `SafeExamBrowser.security.configKey` has in a page that was loaded from `url` under these
    /// settings.
    pub fn page_hash(&self, url: &str) -> Hash {
        let url = url.split('#').next().unwrap_or(url);
        Hash::sha256(format!("{url}{}", config_key(&self.0)).as_bytes())
    }
}

/// Derives the password that staff type to quit SEB before the receipt, such as `4f1c-09ab-77e2-d350`. It must be long,
/// because the settings file contains its hash.
pub fn quit_password(lock: &ExamLock) -> String {
    let derived = Hash::sha256(format!("pariksha quit password v1\n{}", lock.secret).as_bytes());
    let groups: Vec<String> = derived.0[..8].chunks(2).map(hex::encode).collect();
    groups.join("-")
}

/// Computes SEB's Config Key for `settings`. A property list's `data` value must be given as its Base64 string.
pub fn config_key(settings: &Value) -> Hash {
    Hash::sha256(canonical(settings).as_bytes())
}

/// Serialises `value` as "SEB-JSON": sorted keys, no white space, no escapes, and no empty dictionaries.
fn canonical(value: &Value) -> String {
    match value {
        Value::Object(members) => {
            let mut members: Vec<_> = members.iter().collect();
            members.retain(|(key, member)| {
                *key != "originatorVersion" && !member.as_object().is_some_and(serde_json::Map::is_empty)
            });
            // If two keys differ only in case, the lower-case letter sorts first.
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

/// Returns the origin of `url` as a browser writes it: in lower case, and without the default port.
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
