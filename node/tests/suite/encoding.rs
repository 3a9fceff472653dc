//! The encodings accept everything that the simulator produces, and reject damaged records.

use std::collections::BTreeMap;
use std::rc::Rc;

use engine::journal::{self, Block, Sector, Zone};
use engine::scenario::{BUILT_IN, decode};
use engine::shard::encoding::{Codec, DecodeError, HEADER_BYTES, RecordKind};
use engine::trace::{Recorder, Recording};
use engine::vsr::StateMachine;
use engine::vsr::message::{Frame, MessageKind};
use engine::vsr::sync::snapshot::Snapshot;
use engine::{EventKind, ReplicaId, Simulation};
use proptest::prelude::*;
use xxhash_rust::xxh3::xxh3_64;

pub const CODEC: Codec = Codec::new(7);

/// Overwrites bytes of a record's header, and repairs its checksum.
pub fn with_header_field(record: &[u8], offset: usize, value: &[u8]) -> Vec<u8> {
    let mut record = record.to_vec();
    record[offset..offset + value.len()].copy_from_slice(value);
    let checksum = xxh3_64(&record[..40]);
    record[40..HEADER_BYTES].copy_from_slice(&checksum.to_le_bytes());
    record
}

/// Replaces a record's body, and repairs the length and checksums, so that decoding gets past them.
pub fn with_body(record: &[u8], body: &[u8]) -> Vec<u8> {
    let fields = [body.len() as u64, xxh3_64(body)].map(u64::to_le_bytes);
    with_header_field(
        &[&record[..HEADER_BYTES], body].concat(),
        24,
        &fields.concat(),
    )
}

pub fn simulation(link: &str) -> Simulation {
    let recorder = Recorder::new(Recording::Everything, 1 << 16);
    Simulation::new(decode(link).unwrap(), recorder).unwrap()
}

/// Advances a simulation, and returns the frames sent meanwhile.
pub fn frames_of(sim: &mut Simulation, ticks: u32) -> Vec<Rc<Frame>> {
    let first = sim.event_count();
    sim.advance_ticks(ticks);
    let sent = sim
        .events_since(first)
        .filter_map(|event| match event.kind {
            EventKind::Sent { frame, .. } => Some(frame),
            _ => None,
        });
    sent.collect()
}

/// Blocks of every kind, with an address of their group.
pub fn blocks_of(sim: &Simulation) -> Vec<(u64, Block)> {
    let mut all = Vec::new();
    let replicas = (0..sim.run().cluster.replicas).map(ReplicaId);
    for (id, &group) in replicas.flat_map(|id| sim.groups().iter().map(move |it| (id, it))) {
        let mut blocks = Vec::from_iter(
            sim.simulator()
                .superblock_of(id, group)
                .map(Block::Superblock),
        );
        if let Some(prepare) = sim.simulator().wal_prepares(id, group).pop() {
            let state = sim.simulator().group(id, group);
            let machine = state
                .map(|it| it.borrow().machine.snapshot())
                .unwrap_or_default();
            let snapshot = Snapshot::new(prepare.header.clone(), machine, Rc::from([1, 2]));
            let header = Block::Header(prepare.header.clone());
            blocks.extend([
                header,
                Block::Prepare(prepare),
                Block::Snapshot(Rc::new(snapshot)),
            ]);
        }
        let address = journal::address(group, Zone::Prepares, 1);
        all.extend(blocks.into_iter().map(|block| (address, block)));
    }
    all
}

/// Stories reach the rare messages, with and without disabled rules. `VSR_SWARM_SEEDS` sets the number of random runs.
#[test]
fn everything_that_the_simulator_sends_or_stores_round_trips() {
    let seeds = std::env::var("VSR_SWARM_SEEDS").map_or(6, |it| it.parse().unwrap());
    let stories = BUILT_IN.iter().map(|it| format!("v=1&story={}", it.name));
    let swarms = (0..seeds).map(|seed| format!("v=1&seed={seed}&faults=swarm-4"));
    let mut counts = BTreeMap::new();
    for link in stories
        .chain(swarms)
        .chain(["v=1&shell=1&clients=3&sessions=2".into()])
        .chain(["v=1&replicas=4&members=012&load=1&act=100.members.123".into()])
    {
        let mut sim = simulation(&link);
        for _ in 0..20 {
            for frame in frames_of(&mut sim, 100) {
                let decoded = CODEC.decode_frame(&CODEC.encode_frame(&frame));
                assert_eq!(decoded.as_ref(), Ok(&*frame), "{link}");
                *counts.entry(frame.message.kind().name()).or_insert(0) += 1;
            }
            for (address, block) in blocks_of(&sim) {
                let sector = Sector::Block(block);
                let decoded = CODEC.decode_block(address, &CODEC.encode_block(address, &sector));
                assert_eq!(decoded, Ok(sector), "{link}");
            }
        }
    }
    println!("{counts:?}");
    for kind in MessageKind::ALL {
        assert!(counts.contains_key(kind.name()), "no {}", kind.name());
    }
}

/// Each line is a record in hex, and its value as JSON.
pub fn golden_records(lines: &str) -> impl Iterator<Item = (Vec<u8>, &str)> {
    lines.lines().map(|line| {
        let (hex, value) = line.split_once(' ').unwrap();
        let byte = |at: usize| u8::from_str_radix(&hex[at..at + 2], 16).unwrap();
        ((0..hex.len()).step_by(2).map(byte).collect(), value)
    })
}

#[test]
fn the_format_is_unchanged() {
    for (record, value) in golden_records(include_str!("format-1.txt")) {
        let header = CODEC.decode_header(&record).unwrap();
        let encoded = if header.kind == RecordKind::Frame {
            let frame = serde_json::from_str(value).unwrap();
            assert_eq!(CODEC.decode_frame(&record).as_ref(), Ok(&frame));
            CODEC.encode_frame(&frame)
        } else {
            let block: Option<Block> = serde_json::from_str(value).unwrap();
            let sector = block.map_or(Sector::Empty, Sector::Block);
            assert_eq!(
                CODEC.decode_block(header.address, &record).as_ref(),
                Ok(&sector)
            );
            CODEC.encode_block(header.address, &sector)
        };
        assert_eq!(
            encoded, record,
            "increase FORMAT_VERSION, and WIRE_VERSION or BLOCK_VERSION: {value}"
        );
    }
}

#[test]
fn every_flipped_bit_and_every_truncation_is_detected() {
    let mut sim = simulation("v=1&load=1");
    let frame = frames_of(&mut sim, 50).pop().unwrap();
    let damaged = |record: Vec<u8>| {
        let flipped = (0..8 * record.len()).map(|bit| {
            let mut copy = record.clone();
            copy[bit / 8] ^= 1 << (bit % 8);
            copy
        });
        let truncated = (0..record.len()).map(|length| record[..length].to_vec());
        flipped.chain(truncated).collect::<Vec<_>>()
    };
    for bytes in damaged(CODEC.encode_frame(&frame)) {
        assert!(CODEC.decode_frame(&bytes).is_err());
    }
    let blocks = blocks_of(&sim)
        .into_iter()
        .map(|(at, it)| (at, Sector::Block(it)));
    for (address, sector) in blocks.take(5).chain([(9, Sector::Empty)]) {
        let record = CODEC.encode_block(address, &sector);
        let misdirected = DecodeError::Misdirected { found: address };
        assert_eq!(CODEC.decode_block(address + 1, &record), Err(misdirected));
        assert!(Codec::new(8).decode_block(address, &record).is_err());
        for bytes in damaged(record) {
            assert!(CODEC.decode_block(address, &bytes).is_err());
        }
    }
}

#[test]
fn a_claimed_length_allocates_nothing() {
    let record = CODEC.encode_block(0, &Sector::Damaged);
    let record = with_header_field(&record, 0, b"VSRP\x01\0\x02\0\x07");
    let huge = with_header_field(&record, 24, &(1_u64 << 60).to_le_bytes());
    assert_eq!(CODEC.decode_block(0, &huge), Err(DecodeError::Truncated));
    // A prepare whose body claims 2^60 bytes.
    let mut sim = simulation("v=1&load=1");
    sim.advance_ticks(50);
    let mut blocks = blocks_of(&sim).into_iter();
    let (address, header) = blocks
        .find(|(_, it)| matches!(it, Block::Header(_)))
        .unwrap();
    let record = CODEC.encode_block(address, &Sector::Block(header));
    let body = [&[0], &record[HEADER_BYTES + 1..], &[0x80; 8], &[0x10]].concat();
    let malformed = DecodeError::Invalid("malformed body");
    assert_eq!(
        CODEC.decode_block(address, &with_body(&record, &body)),
        Err(malformed)
    );
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 2_000, failure_persistence: None, ..ProptestConfig::default() })]

    /// Small bytes are valid tags and lengths, so they get further.
    #[test]
    fn any_body_is_rejected_or_round_trips(body in prop::collection::vec(prop_oneof![3 => 0..4_u8, 1 => any::<u8>()], 0..200)) {
        let record = with_body(&CODEC.encode_custom(&()), &body);
        prop_assert!(CODEC.decode_frame(&body).is_err());
        if let Ok(frame) = CODEC.decode_frame(&with_header_field(&record, 6, &[1])) {
            prop_assert_eq!(CODEC.decode_frame(&CODEC.encode_frame(&frame)), Ok(frame));
        }
        if let Ok(sector) = CODEC.decode_block(0, &with_header_field(&record, 6, &[2])) {
            prop_assert_eq!(CODEC.decode_block(0, &CODEC.encode_block(0, &sector)), Ok(sector));
        }
    }
}
