//! Gathers the members of groups, teams, clusters and databases. A member has access or has none.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use plangate_base::hashing::HashMap;
use plangate_findings::{ObjectName, Text, text};
use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::access::iam::is_person;
use crate::access::losses::ledger::{Comparison, Ledger};
use crate::access::losses::row::Row;
use crate::access::losses::visible_texts;
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::index::Lifetimes;
use crate::sentence::say;

/// A line has types, what they give access to, the paths that name it, and the paths that name its members. `people` ends
/// the line if all members are.
pub(super) const TABLE: &str = "\
    aws_eks_access_entry | the cluster | - | principal_arn
    aws_iam_group_membership | group | group | users people
    aws_iam_user_group_membership | group | groups | user people
    aws_identitystore_group_membership | group | group_id | member_id people
    aws_ram_principal_association | resource share | resource_share_arn | principal
    aws_ssoadmin_account_assignment | account | target_id | principal_id people
    aws_vpc_endpoint_service | endpoint service | id | allowed_principals
    aws_vpc_endpoint_service_allowed_principal | endpoint service | vpc_endpoint_service_id | principal_arn
    github_membership | the organization | - | username people
    github_repository_collaborator github_team_repository | repository | repository | team_id username people
    github_repository_collaborators | repository | repository | team.team_id user.username people
    github_team_members github_team_membership | team | team_id | members.username username people
    kubernetes_cluster_role_binding_v1 | cluster role | role_ref.name | subject.name
    kubernetes_config_map_v1 kubernetes_config_map_v1_data | the cluster | - | data.mapRoles.rolearn data.mapUsers.userarn
    kubernetes_role_binding_v1 | role | role_ref.name | subject.name
    postgresql_grant | database | database schema object_type | role
    postgresql_grant_role | role | grant_role | role";

/// Something that has members.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    provider: String,
    noun: &'static str,
    name: String,
}

#[derive(Clone)]
struct Member {
    name: String,
    is_person: bool,
}

fn line(kind: &str) -> Option<[&'static str; 3]> {
    static BY_TYPE: LazyLock<HashMap<&str, &str>> =
        LazyLock::new(|| TABLE.lines().flat_map(|line| types(line).map(move |kind| (kind, line))).collect());
    let line = BY_TYPE.get(plangate_catalog::canonical(kind))?;
    Vec::from_iter(line.split(" | ").skip(1)).try_into().ok()
}

fn types(line: &str) -> impl Iterator<Item = &str> {
    line.split_whitespace().take_while(|word| *word != "|")
}

pub(super) fn reads(kind: &str) -> bool {
    line(kind).is_some()
}

pub(super) fn compare<'r>(
    rows: &[Row<'r>],
    objects: &Lifetimes,
    budget: &StepBudget,
    report: &mut dyn FnMut(Comparison<'r>),
) {
    let mut ledger = Ledger::<Holder, Member>::new();
    for row in rows {
        let Some([noun, holder_paths, member_paths]) = line(row.kind) else { continue };
        if has_other_purpose(row) {
            continue;
        }

        // `aws-auth` and the access entries admit to the same cluster.
        let provider = if holder_paths == "-" { "" } else { row.kind.split('_').next().unwrap_or_default() };
        let holders = |side: &Value<'_>| {
            let mut names = vec![String::new()];
            for path in holder_paths
                .split(' ')
                .filter(|path| *path != "-")
                .chain(row.kind.starts_with("kubernetes_role").then_some("metadata.namespace"))
            {
                let parts = Some(texts_at(side, path)?).filter(|parts| !parts.is_empty());
                let Some(parts) = parts else { continue };
                names = names.iter().flat_map(|name| parts.iter().map(move |part| format!("{name}/{part}"))).collect();
            }
            Some(
                names
                    .into_iter()
                    .map(|name| Holder {
                        provider: provider.to_owned(),
                        noun,
                        name: name.trim_start_matches('/').to_owned(),
                    })
                    .collect(),
            )
        };

        let attribute = member_paths.split(['.', ' ']).find(|name| row.updates(name));
        ledger.add(row, row.place(attribute), holders, |side, _| members(row.kind, side, member_paths));
    }

    ledger.compare(budget, report, |Holder { noun, name, .. }, account| {
        let remaining = BTreeSet::from_iter(account.after.iter().map(|member| &member.name));
        let is_destroyed =
            |name: &str| ["aws_iam_user", "postgresql_role"].iter().any(|kind| objects.is_destroyed(kind, name));
        let is_lost = |member: &&Member| !remaining.contains(&member.name) && !is_destroyed(&member.name);
        let holder = if name.is_empty() { text!("{noun}", noun) } else { ObjectName::new(*noun, name).into() };

        let comparisons = account.changes.iter().map(|(place, [old, _])| {
            let lost = old.iter().filter(is_lost).map(|member| {
                let description = Description::loss(say!(
                    "member-lost",
                    "{member} loses access to {holder}",
                    member = Text::name(&member.name),
                    holder
                ));
                if member.is_person { description.into_personal() } else { description }
            });
            Comparison::new(*place, lost.collect(), true, false)
        });
        Some(comparisons.collect())
    });
}

/// Whether the change is not about members, although the type can have some.
fn has_other_purpose(row: &Row<'_>) -> bool {
    let maps_identities =
        |side: &Value<'_>| ["mapRoles", "mapUsers"].iter().any(|key| side.get("data").field(key).is_some());
    match row.kind {
        "aws_vpc_endpoint_service" => !row.updates("allowed_principals"),
        kind => kind.contains("config_map") && !maps_identities(&row.before) && !maps_identities(&row.after),
    }
}

fn members(kind: &str, side: &Value<'_>, paths: &str) -> Option<Vec<Member>> {
    if kind == "postgresql_grant" && side.get("privileges").is_empty() {
        return Some(Vec::new());
    }
    let humans =
        side.get("subject").as_list().iter().filter(|one| matches!(one.get("kind").text(), Some("Group" | "User")));
    let humans = BTreeSet::from_iter(
        humans.filter_map(|one| one.get("name").text()).filter(|name| !name.starts_with("system:")),
    );

    let mut members = Vec::new();
    for path in paths.split(' ') {
        // Closing public access is no loss.
        let names = texts_at(side, path)?
            .into_iter()
            .filter(|name| !matches!(name.as_str(), "*" | "public" | "system:anonymous"));
        members.extend(names.map(|name| Member {
            is_person: paths.ends_with(" people") || is_person(&name) || humans.contains(name.as_str()),
            name,
        }));
    }
    Some(members)
}

/// The strings at a path, which can lead through lists and YAML. `None` if they cannot be read.
fn texts_at(value: &Value<'_>, path: &str) -> Option<Vec<String>> {
    let (name, rest) = path.split_once('.').unwrap_or((path, ""));
    let mut texts = Vec::new();
    match value {
        _ if path.is_empty() => return Some(visible_texts(value)?.into_iter().map(str::to_owned).collect()),
        _ if value.is_unseen() => return None,
        Value::String(text) if text.trim().is_empty() => {}
        Value::String(text) => {
            // Whoever follows a syntax error is no member.
            let documents = yaml::read(text).documents;
            return texts_at(&Value::Array(documents.into()), path);
        }
        Value::Array(items) => items.iter().try_for_each(|item| texts_at(item, path).map(|own| texts.extend(own)))?,
        _ => return texts_at(value.get(name), rest),
    }
    Some(texts)
}
