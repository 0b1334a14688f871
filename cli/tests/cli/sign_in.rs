//! `plangate console`

use serde_json::json;

use crate::gate::{Gate, ok, run};

const LINK: &str = "https://console.example.com/sign-in?link=0123";

fn with_link(url: &'static str) -> Gate {
    Gate::answering(move |_, _| ok(&json!({"url": url, "expires_at": "2026-01-01T00:01:00Z"})))
}

#[test]
fn the_link_is_printed_whether_a_browser_opens_or_not() {
    let gate = with_link(LINK);
    for (arguments, browser, note) in [
        (&["console"][..], "/bin/sh", "The console opens in your browser"),
        (&["console"], "missing", "Open this link"),
        (&["console", "--print"], "/bin/sh", "Open this link"),
    ] {
        let said = run(Some(&gate.address()), arguments, &[("BROWSER", browser)]);
        assert_eq!((said.code, said.out.trim()), (0, LINK), "{said:?}");
        assert!(said.err.contains(note), "{said:?}");
    }
}

#[test]
fn only_a_web_address_is_opened() {
    for url in ["file:///etc/passwd", "--new-window", "http://console.example.com/"] {
        let said = with_link(url).run(&["console"]);
        assert!(said.code != 0 && said.out.is_empty() && said.err.contains("not a secure web URL"), "{said:?}");
    }
}
