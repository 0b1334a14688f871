//! The copies of witnesses in another account.

use std::sync::atomic::{AtomicU32, Ordering};

use async_trait::async_trait;
use plangate_base::digest::Digest;
use plangate_records::audit::archive::witness_key;

use crate::background::witness::witness;
use crate::background::witness_copies::copy_witnesses;
use crate::memory::MemoryObjects;
use crate::ports::objects::{Object, ObjectError, Objects, PutOutcome};
use crate::tests::world::{World, at};

/// A bucket that accepts this many more objects.
#[derive(Default)]
struct Refusing {
    objects: MemoryObjects,
    accepts: AtomicU32,
}

#[async_trait]
impl Objects for Refusing {
    async fn head(&self, key: &str) -> Result<Option<(u64, Option<Digest>)>, ObjectError> {
        self.objects.head(key).await
    }

    async fn get(&self, key: &str, version: Option<&str>, limit: u64) -> Result<Option<Object>, ObjectError> {
        Objects::get(&self.objects, key, version, limit).await
    }

    async fn put_new(&self, key: &str, bytes: Vec<u8>) -> Result<PutOutcome, ObjectError> {
        if self.accepts.load(Ordering::Relaxed) == 0 {
            return Err(ObjectError::Unavailable { key: key.to_owned(), error: "AccessDenied".to_owned() });
        }
        self.accepts.fetch_sub(1, Ordering::Relaxed);
        self.objects.put_new(key, bytes).await
    }
}

async fn bytes(bucket: &dyn Objects, seq: u64) -> Option<Vec<u8>> {
    bucket.get(&witness_key(seq), None, 1 << 20).await.unwrap().map(|object| object.bytes)
}

#[tokio::test]
async fn witnesses_are_copied_in_their_order_and_after_an_error_from_where_it_stopped() {
    let (world, archive, copies) = (World::new().await, MemoryObjects::default(), Refusing::default());
    for minute in 1..=3 {
        witness(&world, &archive, at(60 * minute)).await.unwrap();
    }
    copies.accepts.store(2, Ordering::Relaxed);
    assert!(copy_witnesses(&archive, &copies, 3).await.is_err());
    assert_eq!(copies.objects.keys(), [witness_key(1), witness_key(2)]);

    copies.accepts.store(u32::MAX, Ordering::Relaxed);
    let newest = witness(&world, &archive, at(240)).await.unwrap().seq;
    assert_eq!(copy_witnesses(&archive, &copies, newest).await.unwrap(), 2);
    assert_eq!(copy_witnesses(&archive, &copies, newest).await.unwrap(), 0);
    for seq in 1..=4 {
        let copy = bytes(&copies, seq).await;
        assert!(copy.is_some() && copy == bytes(&archive, seq).await, "{seq}");
    }
}

#[tokio::test]
async fn one_call_copies_a_thousand_witnesses_at_most() {
    let (archive, copies) = (MemoryObjects::default(), MemoryObjects::default());
    for seq in 1..=1001 {
        archive.put_new(&witness_key(seq), vec![1]).await.unwrap();
    }
    assert_eq!(copy_witnesses(&archive, &copies, 1001).await.unwrap(), 1000);
    assert_eq!(copy_witnesses(&archive, &copies, 1001).await.unwrap(), 1);
}

#[tokio::test]
async fn a_hidden_witness_stops_the_copies_so_that_they_have_no_gap() {
    let (archive, copies) = (MemoryObjects::default(), MemoryObjects::default());
    for seq in [1, 3] {
        archive.put_new(&witness_key(seq), vec![1]).await.unwrap();
    }
    let error = copy_witnesses(&archive, &copies, 3).await.unwrap_err();
    assert!(error.to_string().contains(&witness_key(2)), "{error}");
    assert_eq!(copies.keys(), [witness_key(1)]);
}
