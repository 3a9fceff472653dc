//! Tests of the dispatch between the metadata and topic partition state machines.

use super::*;
use crate::ids::GROUP_PARTITION_0;

#[test]
fn group_id_selects_the_state_machine() {
    let genesis = Genesis::default();
    let mut metadata = Machine::new(GROUP_METADATA, &genesis, 9);
    let mut partition = Machine::new(GROUP_PARTITION_0, &genesis, 9);
    assert!(metadata.metadata().is_some() && metadata.partition().is_none());
    assert!(partition.partition().is_some() && partition.metadata().is_none());
    let (metadata_snapshot, partition_snapshot) = (metadata.snapshot(), partition.snapshot());
    assert_eq!(metadata.restore(&metadata_snapshot), Ok(()));
    assert_eq!(metadata.restore(&partition_snapshot), Err(Malformed));
    assert_eq!(partition.restore(&partition_snapshot), Ok(()));
    assert_eq!(partition.restore(&metadata_snapshot), Err(Malformed));
}

#[test]
fn describe_dispatches_on_the_tag_byte() {
    let poll = codec::Command::GetOffset { consumer: 1 }.encode();
    assert_eq!(describe(&poll), "get the offset of consumer 1");
    let create = metadata::Command::CreateStream { name: "s" }.encode();
    assert_eq!(describe(&create), "create stream s");
    assert_eq!(describe(b""), "malformed 0-byte command");
    assert_eq!(describe_answer(&codec::Answer::Stored.encode()), "stored");
    assert_eq!(describe_answer(&metadata::Answer::Done.encode()), "done");
}
