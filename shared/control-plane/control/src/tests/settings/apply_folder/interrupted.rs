//! An apply that is interrupted at each of its writes. What it has written is valid, and the same request again ends as if nothing had happened.

use super::*;

/// Applies `before`, then `after` with an interruption at each write, and `after` again.
async fn assert_continues(before: &[FolderDocument], after: &[FolderDocument]) {
    let whole = World::new().await;
    applied(&whole, before.to_vec()).await;
    applied(&whole, after.to_vec()).await;
    for happened in [false, true] {
        for call in 1.. {
            let mut world = World::new().await;
            applied(&world, before.to_vec()).await;
            world.faults = Faults::at(call, happened);
            let interrupted = send(&world, &request(after.to_vec()), Duration::from_secs(60)).await;
            if !world.faults.struck() {
                assert!(call > 3, "the folder is written in several transactions");
                break;
            }
            assert!(interrupted.is_err());
            for workspace in all(&world, DocumentKind::Workspace).await.unwrap() {
                let policy = workspace.spec["policy"].as_str().unwrap();
                assert!(
                    get(&world, DocumentKind::Policy, policy).await.unwrap().is_some(),
                    "write {call}: {workspace:?}"
                );
                let named = workspace_named(&world, workspace.spec["name"].as_str().unwrap()).await.unwrap();
                assert_eq!(named.map(|id| id.to_string()), Some(workspace.id), "write {call}");
            }
            applied(&world, after.to_vec()).await;
            assert_eq!(configuration(&world), configuration(&whole), "interrupted at write {call}");
        }
    }
}

#[tokio::test]
async fn new_documents() {
    assert_continues(&[], &folder(3, 30)).await;
}

#[tokio::test]
async fn changed_and_deleted_documents() {
    // A policy and half of the workspaces are deleted. The others change their policy, and each takes the name of the next one.
    let mut after = folder(2, 15);
    for (number, workspace) in (1..).zip(&mut after).take(15) {
        workspace.spec["name"] = format!("app-{number}").into();
    }
    assert_continues(&folder(3, 30), &after).await;
}
