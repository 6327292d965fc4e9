use super::*;

#[test]
fn addresses_stay_within_the_package() {
    for (folder, href, path) in [
        ("q", "../m/a%20b.png", Some("m/a b.png")),
        ("", "a.png#top", Some("a.png")),
        ("q", "./x//y.png", Some("q/x/y.png")),
        ("q", "../../a.png", None),
        ("q", "%2e%2e/%2E%2E/a.png", None),
        ("", "/etc/passwd", None),
        ("", "http://host/a.png", None),
        ("", "a\\b.png", None),
        ("", "a%zz.png", None),
        ("", "..", None),
    ] {
        assert_eq!(resolve(folder, href).as_deref(), path, "{folder} {href}");
    }
}
