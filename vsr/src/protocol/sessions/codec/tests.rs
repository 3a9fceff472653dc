//! Tests of the session table's encoding.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::{ClientId, GROUP_PARTITION_0, Op};
use crate::protocol::entry::{Header, Operation, Prepare};
use crate::protocol::io::Malformed;
use crate::protocol::sessions::{REPLIES_KEPT, Sessions, Verdict};
use crate::protocol::testing::{EchoMachine, request};

/// Returns a table with two sessions, one of which has overflowed its reply cache.
fn table() -> Sessions {
    let mut sessions = Sessions::new(3);
    let mut machine = EchoMachine::default();
    let mut execute = |op: u64, client: u8, session: u64, number: u64| {
        let sent = request(client, Op(session), number, &"x".repeat(op as usize));
        let header = Header {
            op: Op(op),
            client: sent.client,
            session: sent.session,
            request: sent.request,
            operation: sent.operation,
            body_checksum: sent.body_checksum,
            ..Header::root(GROUP_PARTITION_0)
        };
        let prepare = Prepare {
            header: Rc::new(header.with_checksum()),
            body: Rc::clone(&sent.body),
        };
        sessions.execute(&prepare, false, &mut machine);
    };
    execute(1, 2, 0, 0);
    execute(2, 0, 0, 0);
    for number in 1..=REPLIES_KEPT as u64 + 2 {
        execute(2 + number, 2, 1, number * 3);
    }
    sessions
}

#[test]
fn session_table_round_trips_with_its_cached_replies() {
    let before = table();
    let bytes = before.encode();
    let after = Sessions::new(3).decode(&bytes).unwrap();
    assert_eq!(after.encode(), bytes);
    assert_eq!(after.digest(), before.digest());
    assert!(after.iter().eq(before.iter()));
    let again = request(2, Op(1), 21, &"x".repeat(9));
    let answer = after.classify(&again, Op(9));
    assert!(matches!(answer, Verdict::Duplicate(_)), "{answer:?}");
    assert_eq!(answer, before.classify(&again, Op(9)));
}

#[test]
fn session_owner_round_trips() {
    let body: Rc<[u8]> = Rc::from(*b"ann");
    let header = Header {
        op: Op(1),
        client: ClientId(2),
        operation: Operation::Register,
        body_checksum: checksum_bytes(&body),
        ..Header::root(GROUP_PARTITION_0)
    };
    let prepare = Prepare {
        header: Rc::new(header.with_checksum()),
        body,
    };
    let mut sessions = Sessions::new(3);
    sessions.execute(&prepare, false, &mut EchoMachine::default());
    let after = sessions.decode(&sessions.encode()).unwrap();
    assert_eq!(after.session_owner(ClientId(2), Op(1)), Some(&b"ann"[..]));
    assert_eq!(after.session_owner(ClientId(2), Op(2)), None);
    assert_eq!(after.session_owner(ClientId(1), Op(1)), None);
    assert_eq!(after.encode(), sessions.encode());
}

#[test]
fn empty_table_round_trips() {
    let empty = Sessions::new(3);
    let after = empty.decode(&empty.encode()).unwrap();
    assert!(after.is_empty());
}

#[test]
fn malformed_encoding_is_rejected() {
    let bytes = table().encode();
    let empty = Sessions::new(3);
    for cut in 1..bytes.len() {
        // Truncating at a session boundary leaves a valid, shorter table.
        if let Ok(shorter) = empty.decode(&bytes[..cut]) {
            assert_eq!(*shorter.encode(), bytes[..cut], "{cut}");
        }
    }
    assert!(matches!(empty.decode(&[]), Err(Malformed)));
    assert!(empty.decode(&[&*bytes, &[0]].concat()).is_err());
    let twice = [&bytes[..], &bytes[8..]].concat();
    assert!(empty.decode(&twice).is_err(), "client ids must ascend");
}

#[cfg(not(target_arch = "wasm32"))]
mod properties {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn arbitrary_bytes_round_trip_or_are_rejected(mut bytes in proptest::collection::vec(any::<u8>(), 0..256), at in 0_usize..512) {
            let empty = Sessions::new(3);
            let _ = empty.decode(&bytes);
            let whole = table().encode();
            bytes.extend_from_slice(&whole[at.min(whole.len())..]);
            if let Ok(table) = empty.decode(&bytes) {
                prop_assert_eq!(&*table.encode(), &bytes[..]);
            }
        }
    }
}
