//! `audit evidence` on the folder of an export, and its verification.

use std::collections::BTreeSet;
use std::fs;

use plangate_base::digest::Digest;
use serde_json::json;

use super::export::{Export, WORKSPACE, resource, run_id};

/// Eight applied runs on the 10th, a rejected one, and an applied one on the 20th.
fn export() -> Export {
    let mut export = Export::new();
    export.at = "2026-11-10T05:00:00Z".into();
    export.principal("ben", false);
    export.document("grant", "leads", json!({"person": "ben", "namespaces": ["a"], "actions": ["approve"]}), json!({}));
    export.document("workspace", WORKSPACE, json!({"name": "<i>shop"}), json!({"namespace_after": "a"}));
    for number in 0..10 {
        if number == 9 {
            export.at = "2026-11-20T05:00:00Z".into();
        }
        let proposal = json!({"purpose": {"message": "<img src=x>\nsecond line"}});
        let status = if number == 8 { "rejected" } else { "applied" };
        export.run(number, status, &[resource(&format!("aws_instance.web{number}"), &["create"], None)], proposal);
    }
    export
}

fn page(number: u8) -> String {
    format!("runs/{}.html", run_id(number))
}

fn drawn(export: &Export) -> BTreeSet<u8> {
    (0..10).filter(|number| export.file(&page(*number)).exists()).collect()
}

#[test]
fn a_page_has_the_change_the_people_and_the_events_as_text() {
    let export = export();
    let said = export.audit("evidence", &[run_id(8).as_str(), &run_id(1).as_str().to_uppercase()]);
    assert!(said.code == 0 && said.out.contains("evidence of 2 runs, "), "{said:?}");
    assert_eq!(drawn(&export), [1, 8].into());
    let [index, page] = ["index.html".to_owned(), page(1)].map(|file| fs::read_to_string(export.file(&file)).unwrap());
    assert!(
        index.contains(&format!("<a href=\"runs/{}.html\">&#60;i&#62;shop", run_id(8)))
            && index.contains("rejected by")
    );
    for part in [
        "aws_instance.web1",
        "&#60;img src=x&#62;",
        "second line",
        "ben (arn:aws:iam::1:user/ben), 2026-11-10 05:01:00 UTC",
        "may approve by grant leads",
        "access-widened  a.two",
        "ended applied",
    ] {
        assert!(page.contains(part), "{part}");
    }
    assert!(![index, page].iter().any(|text| text.contains("<img") || text.contains("<i>shop")));
    let elsewhere = crate::gate::run(None, &["audit", "verify", export.file("").to_str().unwrap()], &[("TZ", "JST-9")]);
    assert_eq!(elsewhere.code, 0, "{elsewhere:?}");
}

#[test]
fn a_sample_is_the_applies_of_the_period_with_the_lowest_digests() {
    let mut samples = BTreeSet::new();
    for seed in ["Q4", "2026 ü"] {
        let export = export();
        assert_eq!(export.audit("evidence", &["--sample", "3", "--seed", seed, "--to", "2026-11-15"]).code, 0);
        let mut expected = Vec::from_iter(0..8);
        expected.sort_by_key(|number| Digest::of(format!("{seed} {}", run_id(*number)).as_bytes()).hex());
        assert_eq!(drawn(&export), expected[..3].iter().copied().collect());
        assert!(fs::read_to_string(export.file("index.html")).unwrap().contains("3 of 8 runs"));
        samples.insert(drawn(&export));
    }
    assert_eq!(samples.len(), 2);
    let export = export();
    assert_eq!(export.audit("evidence", &["--sample", "25", "--seed", "Q4"]).code, 0);
    assert_eq!(drawn(&export).len(), 9);
}

#[test]
fn each_changed_missing_or_added_file_is_found() {
    let export = export();
    fs::create_dir(export.file("versions")).unwrap();
    fs::write(export.file("versions/events.jsonl"), "{\"key\":\"k\",\"version\":\"v1\"}\n").unwrap();
    assert_eq!(export.audit("evidence", &["--sample", "3", "--seed", "Q4"]).code, 0);
    let number = drawn(&export).pop_first().unwrap();
    let projection = format!("projections/{WORKSPACE}/{}.json", run_id(number));
    let first = || {
        let said = export.audit("verify", &["--json"]);
        assert_eq!((said.code, said.json()["findings"][0]["source"].as_str()), (1, Some("evidence")), "{said:?}");
        said.json()["findings"][0]["chain"].as_str().unwrap().to_owned()
    };
    for (file, old, new) in [
        (page(number), "ben", "eve"),
        ("index.html".into(), "3 of", "9 of"),
        (projection, "web", "wob"),
        ("versions/events.jsonl".into(), "v1", "v2"),
        ("evidence.json".into(), "Q4", "Q3"),
    ] {
        let text = fs::read_to_string(export.file(&file)).unwrap();
        fs::write(export.file(&file), text.replace(old, new)).unwrap();
        assert!(first() == file || file == "evidence.json", "{file}");
        fs::remove_file(export.file(&file)).unwrap();
        assert_eq!(first(), file);
        fs::write(export.file(&file), text).unwrap();
    }
    for file in [".DS_Store", "runs/Thumbs.db", "table/.DS_Store"] {
        fs::write(export.file(file), "").unwrap();
    }
    assert_eq!(export.audit("verify", &["--json"]).json()["findings"], json!([]));
    for file in [page(8).as_str(), "summary.html", "runs/more.pdf", "versions/more.jsonl"] {
        fs::write(export.file(file), "a nicer run").unwrap();
        assert_eq!(first(), file);
        fs::remove_file(export.file(file)).unwrap();
    }
}

fn edit(export: &Export, file: &str, old: &str, new: &str) {
    let text = fs::read_to_string(export.file(file)).unwrap();
    assert!(text.contains(old), "{file}: {old}");
    fs::write(export.file(file), text.replace(old, new)).unwrap();
}

fn name_another_release(export: &Export) {
    edit(export, "evidence.json", plangate_version::told(), "0.7.0 (development)");
}

#[test]
fn a_changed_page_fails_or_is_called_unchecked_until_it_is_replaced() {
    let export = export();
    assert_eq!(export.audit("evidence", &["--sample", "3", "--seed", "Q4"]).code, 0);
    assert_eq!(export.audit("verify", &["--json"]).json()["pages_checked"], true);
    let file = page(drawn(&export).pop_first().unwrap());
    let read = || [file.as_str(), "index.html", "evidence.json"].map(|one| fs::read(export.file(one)).unwrap());
    let original = read();

    edit(&export, &file, "ben", "eve");
    assert_eq!(export.audit("verify", &[]).code, 1);

    name_another_release(&export);
    let said = export.audit("verify", &[]);
    assert!(said.code == 0 && said.out.ends_with(": data verified, pages unchecked\n"), "{said:?}");
    assert!(said.err.contains("plangate audit evidence DIRECTORY"), "{said:?}");
    let report = export.audit("verify", &["--json"]).json();
    assert_eq!((&report["findings"], &report["evidence"]), (&json!([]), &json!(3)));
    assert_eq!((&report["pages_checked"], &report["written_by"]), (&json!(false), &json!("0.7.0 (development)")));

    let said = export.audit("evidence", &["--json"]);
    assert_eq!((said.code, &said.json()["pages_checked"]), (0, &json!(true)), "{said:?}");
    assert_eq!(read(), original);
}

#[test]
fn changed_data_of_another_release_fails_and_gets_no_new_pages() {
    let export = export();
    fs::create_dir(export.file("versions")).unwrap();
    fs::write(export.file("versions/events.jsonl"), "{\"key\":\"k\",\"version\":\"v1\"}\n").unwrap();
    assert_eq!(export.audit("evidence", &[run_id(1).as_str()]).code, 0);
    name_another_release(&export);
    let fails = |file: &str| {
        assert_eq!([export.audit("evidence", &[]).code, export.audit("verify", &[]).code], [1, 1], "{file}");
    };

    let projection = format!("projections/{WORKSPACE}/{}.json", run_id(1));
    for (file, old, new) in [(projection.as_str(), "web1", "wob1"), ("versions/events.jsonl", "v1", "v2")] {
        let digest = || Digest::of(&fs::read(export.file(file)).unwrap()).to_string();
        let before = digest();
        edit(&export, file, old, new);
        fails(file);
        if file == projection {
            // The events have its digest too.
            edit(&export, "evidence.json", &before, &digest());
            fails(file);
            edit(&export, "evidence.json", &digest(), &before);
        }
        edit(&export, file, new, old);
        assert_eq!(export.audit("verify", &[]).code, 0, "{file}");
    }

    fs::write(export.file(&page(2)), "a nicer run").unwrap();
    fails("an added page");
    fs::remove_file(export.file(&page(2))).unwrap();
    fs::remove_file(export.file(&page(1))).unwrap();
    fails("a missing page");
}

#[test]
fn a_wrong_selection_or_a_changed_projection_gives_no_evidence() {
    let (export, one, unknown) = (export(), run_id(1), run_id(77));
    for wrong in [
        [].as_slice(),
        &["--sample", "3"],
        &["--seed", "x"],
        &["--from", "2026-11-01"],
        &["--sample", "0", "--seed", "x"],
        &[one.as_str(), "--from", "2026-11-01"],
        &["latest"],
        &[unknown.as_str()],
    ] {
        assert_eq!(export.audit("evidence", wrong).code, 2, "{wrong:?}");
    }
    fs::write(export.file(&format!("projections/{WORKSPACE}/{one}.json")), "{}").unwrap();
    let said = export.audit("evidence", &[one.as_str()]);
    assert!(
        said.code == 1 && said.err.contains("the redacted plan's digest is") && !export.file("index.html").exists(),
        "{said:?}"
    );
    assert_eq!([2, 3].map(|number| export.audit("evidence", &[run_id(number).as_str()]).code), [0, 2]);
}

#[test]
fn an_ordinary_folder_is_refused_with_the_next_step() {
    let folder = tempfile::tempdir().unwrap();
    let said = crate::gate::run(None, &["audit", "evidence", folder.path().to_str().unwrap(), run_id(1).as_str()], &[]);
    assert!(said.code == 2 && said.err.contains("pass a directory that does not exist yet"), "{said:?}");
}

#[test]
fn an_empty_sample_has_a_warning() {
    let said = export().audit("evidence", &["--sample", "3", "--seed", "Q4", "--to", "2026-01-01"]);
    assert!(said.code == 0 && said.err.contains("the sample is empty"), "{said:?}");
}
