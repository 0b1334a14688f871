//! Lists of approvers: made by one person, signed by two, and read from the parameters of a workspace.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_signed_approvals::{Approvers, ListProblem};
use serde_json::{Value, json};

use crate::approval::signed_approvals::Home;
use crate::gate::{Gate, Reply, Said, ok};
use crate::runs::workspace_id;

/// What SSM answers about parameters that begin with this prefix and have these values.
pub(crate) fn parameters(prefix: &str, values: &BTreeMap<u32, String>, names: &Value) -> Value {
    let number = |name: &&Value| name.as_str().unwrap().strip_prefix(prefix)?.parse::<u32>().ok();
    let (found, missing): (Vec<&Value>, Vec<&Value>) = names
        .as_array()
        .unwrap()
        .iter()
        .partition(|name| number(name).is_some_and(|number| values.contains_key(&number)));
    let found = found.iter().map(|name| {
        let value = &values[&number(name).unwrap()];
        json!({"Name": name, "Type": "String", "Value": value, "LastModifiedDate": 1_764_000_000.5, "Version": 1})
    });
    json!({"Parameters": found.collect::<Vec<_>>(), "InvalidParameters": missing})
}

/// SSM with these versions of the workspace's list.
fn ssm(values: BTreeMap<u32, String>) -> Gate {
    Gate::answering(move |request, _| {
        assert_eq!(request.header("x-amz-target"), Some("AmazonSSM.GetParameters"));
        ok(&parameters(&format!("/plangate/{}/approvers/", workspace_id()), &values, &request.json()["Names"]))
    })
}

/// A folder with a list of approvers, and the home folders of three people.
struct Team {
    folder: tempfile::TempDir,
    homes: BTreeMap<&'static str, Home>,
}

impl Team {
    /// A first list with ana and ben.
    fn new() -> Self {
        let homes = ["ana", "ben", "cleo"].map(|name| (name, Home::new()));
        homes.iter().for_each(|(_, home)| drop(home.key("id", "")));
        let team = Self { folder: tempfile::tempdir().unwrap(), homes: homes.into() };
        let said = team.change(&[
            "--workspace",
            workspace_id().as_str(),
            "--add",
            &team.file("ana"),
            "--add",
            &team.file("ben"),
        ]);
        assert_eq!((said.code, said.json()["missing_signatures"].as_u64()), (0, Some(0)), "{said:?}");
        team
    }

    fn path(&self) -> &str {
        self.folder.path().to_str().unwrap()
    }

    /// A person with the file of their key, as the command takes it.
    fn file(&self, person: &str) -> String {
        format!("{person}={}", self.homes[person].file("id.pub").display())
    }

    fn change(&self, arguments: &[&str]) -> Said {
        self.homes["ana"].run(None, &[&["--json", "approvers", "change", self.path()], arguments].concat(), &[])
    }

    fn sign(&self, person: &str) -> Said {
        self.homes[person].run(None, &["--json", "approvers", "sign", self.path(), "--yes"], &[])
    }

    /// The versions in the folder, as the runner checks them.
    fn values(&self) -> BTreeMap<u32, String> {
        let read = |version: u32| {
            let value = std::fs::read_to_string(self.folder.path().join(format!("{version}.json"))).ok()?;
            Some((version, value))
        };
        (1..10).map_while(read).collect()
    }

    fn people(&self) -> Vec<String> {
        let list = Approvers::of(&workspace_id(), &self.values()).unwrap().unwrap();
        list.people().iter().map(|approver| approver.person.to_string()).collect()
    }
}

#[test]
fn a_new_version_counts_after_two_people_have_signed_it_on_their_machines() {
    let team = Team::new();
    assert_eq!(team.people(), ["ana", "ben"]);
    let changed = team.change(&["--add", &team.file("cleo"), "--require", "2"]);
    assert_eq!((changed.code, changed.json()["missing_signatures"].as_u64()), (0, Some(2)), "{changed:?}");
    for part in [
        "an apply needs 2 signatures, before: 1\n",
        "\n  ana   SHA256:",
        "\n+ cleo  SHA256:",
        "\nana, ben must sign the new approver list:",
    ] {
        assert!(changed.err.contains(part), "{part}: {changed:?}");
    }
    let cleo = team.sign("cleo");
    assert_eq!((cleo.code, cleo.json()["error"]["reason"].as_str()), (1, Some("not-signed")), "she is new: {cleo:?}");
    let ben = team.sign("ben");
    assert_eq!((ben.code, &ben.json()["signed_by"]), (0, &json!(["ben"])), "{ben:?}");
    assert!(ben.err.contains("\nana must sign the new approver list:"), "{ben:?}");
    assert!(team.sign("ben").err.contains("you have already signed (signed by: ben)"));
    let problem = Approvers::of(&workspace_id(), &team.values()).unwrap_err().problem;
    assert!(matches!(problem, ListProblem::Signatures(_)), "{problem}");
    let ana = team.sign("ana");
    let file = team.folder.path().join("2.json");
    let command = format!(
        "aws ssm put-parameter --name /plangate/{}/approvers/2 --type String --tier Intelligent-Tiering --value file://{}\n",
        workspace_id(),
        file.display()
    );
    assert_eq!(ana.json()["signed_by"], json!(["ana", "ben"]));
    assert!(ana.err.contains(&command) && ana.err.contains("do not overwrite it"), "{ana:?}");
    assert_eq!(team.people(), ["ana", "ben", "cleo"]);
    assert_eq!(team.sign("ana").code, 2, "nothing is left to sign");
}

#[test]
fn a_change_that_was_not_signed_is_replaced_and_a_senseless_one_refused() {
    let team = Team::new();
    assert_eq!(team.change(&["--add", &team.file("cleo")]).code, 0);
    let replaced = "this overwrites the pending version 2 in the directory, discarding its changes";
    let said = team.change(&["--add", &team.file("cleo"), "--remove", "ana"]);
    assert!(said.code == 0 && said.err.contains(&format!("{replaced}\n")), "{said:?}");
    assert_eq!(team.sign("ben").code, 0);
    let said = team.change(&["--add", &team.file("cleo")]);
    assert!(said.code == 0 && said.err.contains(&format!("{replaced} and the signatures of ben\n")), "{said:?}");
    assert_eq!(team.values().len(), 2);
    let windows = std::fs::read_to_string(team.homes["cleo"].file("id.pub")).unwrap().replace('\n', "\r\n");
    assert_eq!(team.change(&["--add", &format!("cleo={windows}")]).code, 0);
    let said = team.change(&["--require", "2"]);
    assert!(
        said.code == 0 && said.err.contains("\nEveryone on this list must sign each approval. By default"),
        "{said:?}"
    );
    let key = std::fs::read_to_string(team.homes["ana"].file("id.pub")).unwrap();
    let short = format!("cleo={}", &key[..40]);
    let private = format!("cleo={}", team.homes["cleo"].file("id").display());
    let said = team.change(&["--require", "0"]);
    assert!(said.code == 0 && said.err.contains("an apply needs no signatures, before: 1\n"), "{said:?}");
    for (arguments, part) in [
        (&["--remove", "ana"][..], "at least 2 people"),
        (&["--remove", "dora"], "no person or key `dora`"),
        (&["--require", "3"], "impossible number of signatures"),
        (&["--require", "1"], "would not change"),
        (&["--add", &team.file("ana")], "twice"),
        (
            &["--add", "cleo=missing.pub"],
            "`missing.pub` is neither a file nor a valid public key: not an SSH public key",
        ),
        (&["--add", &short], "not an SSH public key"),
        (&["--add", &private], "pass the public key file"),
        (&["--workspace", "ws-0000000000000000"], "another workspace"),
    ] {
        let said = team.change(arguments);
        assert_eq!((said.code, said.err.contains(part)), (2, true), "{arguments:?}: {said:?}");
    }
}

#[test]
fn a_version_that_follows_a_replaced_list_must_be_deleted() {
    let (team, other) = (Team::new(), Team::new());
    assert_eq!(team.change(&["--add", &team.file("cleo")]).code, 0);
    std::fs::copy(other.folder.path().join("1.json"), team.folder.path().join("1.json")).unwrap();
    let said = team.sign("ana");
    assert!(said.code == 1 && said.err.contains("/2.json`: ") && said.err.contains("Delete this file"), "{said:?}");
}

#[test]
fn the_list_that_counts_is_read_from_the_parameters_and_saved() {
    let team = Team::new();
    assert_eq!(team.change(&["--add", &team.file("cleo")]).code, 0);
    team.sign("ben");
    let unsigned = team.values();
    team.sign("ana");
    let workspace = workspace_id();
    let show = |values: BTreeMap<u32, String>, arguments: &[&str]| {
        let ssm = ssm(values);
        let endpoint = ssm.address();
        let variables = [("AWS_ENDPOINT_URL_SSM", endpoint.as_str())];
        team.homes["ana"].run(None, &[&["approvers", "show", workspace.as_str()], arguments].concat(), &variables)
    };
    let saved = team.homes["ana"].path().join("approvers");
    let said = show(team.values(), &["--save", saved.to_str().unwrap()]);
    assert_eq!(said.code, 0, "{said:?}");
    let first = format!("version 2 of the approvers of {workspace}: an apply needs 1 signature\n  ana   SHA256:");
    assert!(said.out.starts_with(&first) && said.out.lines().count() == 4, "{said:?}");
    assert_eq!(read(&saved.join("2.json")), team.values()[&2]);

    let invalid = show(unsigned, &[]);
    assert_eq!(invalid.code, 1, "{invalid:?}");
    for part in [format!("`/plangate/{workspace}/approvers/2`"), "plangate applies nothing in the workspace".to_owned()]
    {
        assert!(invalid.err.contains(&part), "{part}: {invalid:?}");
    }
    let none = show(BTreeMap::new(), &["--json"]);
    assert_eq!((none.code, none.json()), (0, json!({"workspace": workspace, "approvers": null})), "{none:?}");
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap()
}

#[test]
fn a_list_that_cannot_be_read_is_never_an_empty_one() {
    let refused = Gate::answering(|_, _| Reply::new(400, r#"{"__type": "AccessDeniedException"}"#));
    let endpoint = refused.address();
    let said = Home::new().run(
        None,
        &["approvers", "show", workspace_id().as_str()],
        &[("AWS_ENDPOINT_URL_SSM", endpoint.as_str())],
    );
    assert_eq!((said.code, said.err.contains("AccessDeniedException")), (1, true), "{said:?}");
}

#[test]
fn several_lists_are_changed_and_signed_together() {
    let (team, other) = (Team::new(), tempfile::tempdir().unwrap());
    std::fs::copy(team.folder.path().join("1.json"), other.path().join("1.json")).unwrap();
    let both = |person: &str, command: &str, more: &[&str]| {
        let said = team.homes[person].run(
            None,
            &[&["approvers", command, other.path().to_str().unwrap(), team.path()], more].concat(),
            &[],
        );
        assert_eq!(said.code, 0, "{said:?}");
        said.err
    };
    both("ana", "change", &["--remove", "ben", "--add", &team.file("cleo")]);
    both("ana", "sign", &["--yes"]);
    assert_eq!(both("ben", "sign", &["--yes"]).matches("aws ssm put-parameter").count(), 2);
    assert_eq!(team.people(), ["ana", "cleo"]);
}
