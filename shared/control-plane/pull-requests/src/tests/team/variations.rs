//! Ways in which tests vary the plans, the jobs and the comment of a team.

use plangate_base::digest::Digest;
use serde_json::{Value, json};

use super::gate::Team;

pub(super) fn update(before: &str, after: &str, is_secret: bool) -> Value {
    let marks = json!({ "input": is_secret });
    json!({ "actions": ["update"], "before": { "input": before }, "after": { "input": after },
        "before_sensitive": marks, "after_sensitive": marks, "after_unknown": {} })
}

impl Team {
    /// From now on, the runner requires the signature of bob or cleo.
    pub(super) fn requires_signatures(&mut self) {
        let approvers = json!([
            { "person": "bob", "key": "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIMi+l5bua6MO+8WbyPuyswI5oUefifPCdFKtzlqSfN4U" },
            { "person": "cleo", "key": "ecdsa-sha2-nistp256 AAAAE2VjZHNhLXNoYTItbmlzdHAyNTYAAAAIbmlzdHAyNTYAAABBBGbvbB8Wvo255CLnlaZhnSVHfy6zFCTrSrYfj9ZDk3cdElJULdxqOpFrbVubxc1wCEbqmYOUrMVWmuAwAVnul1s=" },
        ]);
        self.signers =
            Some(json!({ "version": 1, "digest": Digest::of(b"list"), "required": 1, "approvers": approvers }));
    }

    /// From now on, each plan changes a visible value of an instance. Its key is the secret of an unchanged resource, or a name.
    pub(super) fn changes_an_instance(&mut self, has_secret_key: bool) {
        let secret = "walnut7-kettle-Orbit";
        let mut unchanged = update(secret, secret, true);
        unchanged["actions"] = json!(["no-op"]);
        self.service_change = Some(unchanged);
        let key = if has_secret_key { secret } else { "eu" };
        self.further_change = Some(json!({
            "address": format!("terraform_data.each[\"{key}\"]"), "mode": "managed", "type": "terraform_data",
            "change": update("a", "b", false),
        }));
    }

    pub(super) async fn reruns_job(&mut self, number: u64) {
        let head = self.host.get().pull(number).facts.head.clone();
        self.job(head, Some(number), None).await;
    }

    pub(super) fn edits_comment(&self, number: u64) {
        self.host.get().pull(number).last_edit.as_mut().unwrap().is_by_author = false;
    }
}
