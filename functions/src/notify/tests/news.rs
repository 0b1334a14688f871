//! Messages about pauses and about merges that are held back.

use plangate_control::ports::store::{Item, Key};
use plangate_control::workspaces::news::{News, NewsEvent};

use super::*;

#[tokio::test]
async fn news_with_one_topic_share_a_message_that_gains_their_workspaces() {
    let world = World::new(Some("C0123456789")).await;
    let orders = WorkspaceId::new([9; 10]);
    let mut spec = workspace_spec(orders.as_str(), "orders");
    spec["slack"] = json!({ "channel": "C0123456789" });
    world.put(DocumentKind::Workspace, orders.as_str(), spec).await;

    for (number, named) in [workspace(), workspace(), orders].into_iter().enumerate() {
        let event = NewsEvent::Paused { cause: "bob rejected #2 <!channel>".to_owned() };
        let news = News { topic: "paused/2".to_owned(), event, workspaces: vec![named] };
        let key = Key::new(format!("WS#{}", workspace()), format!("NEWS#{number}"));
        world.store.transact(vec![Write::Put(Item::new(key.clone(), json!(news).to_string()))]).await.unwrap();

        assert_eq!(Change::of(&key), Some(Change::News(key.clone())));
        world.notifier("one", 1, async || Ok(world.wall.clone())).post_news(&key).await.unwrap();
    }

    let calls = world.wall.calls();
    assert!(
        matches!(&calls[..], [post, update] if post.starts_with("post") && update.starts_with("update")),
        "{calls:?}"
    );
    let text = world.wall.text();
    assert!(
        text.contains("orders, payments") && text.contains("bob rejected #2") && !text.contains("mrkdwn"),
        "{text}"
    );
}
