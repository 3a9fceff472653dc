//! Simulations with logins enabled. Logins do not affect the state machines, the auditor agrees
//! with every login's outcome, and every refusal reason occurs.

use vsr::events::protocol::ProtocolEvent;
use vsr::ids::{ClientId, GROUP_METADATA, GroupId, ReplicaId, Tick};
use vsr::login::LoginRefusal;
use vsr::machine::metadata::{Catalogue, Command};
use vsr::message::{Message, Operation, Rejection};

use crate::run::Simulation;
use crate::testing::{assert_converges, hashes, recorded_protocol_events, simulate};
use crate::trace::EventKind;

/// A topic partition and its messages.
type Messages = (GroupId, Vec<Vec<u8>>);

/// Returns the final metadata and messages, which packet loss, logins and retries must not affect.
fn final_state(sim: &Simulation) -> (Catalogue, Vec<Messages>) {
    let simulator = sim.simulator();
    let group = |id| simulator.group(ReplicaId(0), id).unwrap();
    let metadata = group(GROUP_METADATA);
    let catalogue = metadata.borrow().machine.metadata().unwrap().catalogue();
    let partitions = simulator.group_ids().iter().skip(1).map(|&id| {
        let group = group(id);
        let group = group.borrow();
        let messages = group.machine.partition().unwrap().messages();
        (id, messages.map(|(_, payload)| payload.to_vec()).collect())
    });
    (catalogue, partitions.collect())
}

#[test]
fn final_state_is_the_same_with_and_without_logins() {
    // One scripted client, so that the requests do not depend on when replies arrive. The new
    // group's id derives from its metadata op, which logins do not change.
    let url = "v=1&seed=5&partitions=3&load=0&shards=2&act=50.write.c0.g0_200.write.c0.g1\
                _350.write.c0.g2_500.create.c0_900.write.c0.g0_1100.write.c0.g1_1200.crash.0\
                _1300.restart.0_3000.write.c0.g3";
    let ends = [0, 1].map(|shell| {
        let mut sim = simulate(&format!("{url}&shell={shell}"), 4_500);
        assert_eq!(sim.totals().logins > 0, shell == 1);
        let end = final_state(&sim);
        assert_converges(&mut sim);
        end
    });
    assert_eq!(ends[0], ends[1]);
    let messages: usize = ends[0].1.iter().map(|(_, messages)| messages.len()).sum();
    assert!(messages >= 6, "{messages}");
}

#[test]
fn runs_with_logins_shards_and_crashes_converge_deterministically() {
    let mut replies = 0;
    for (seed, plane) in (0..).zip(["partition", "metadata", "mixed", "uniform", "mixed"]) {
        let url = format!(
            "v=1&seed={seed}&shell=1&clients=3&plane={plane}&faults=heavy&load=0.5&crash=0.005\
             &restart=0.02&crash-primary=yes&tear=0.5&partitions=2&shards={}",
            1 + seed % 4
        );
        let (mut one, other) = (simulate(&url, 3_000), simulate(&url, 3_000));
        assert_eq!(hashes(&one), hashes(&other), "{url}");
        let totals = one.totals();
        assert_eq!(totals, other.totals(), "{url}");
        assert!(totals.logins > 10, "{url}: {totals:?}");
        replies += totals.replies;
        assert_converges(&mut one);
    }
    assert!(replies > 100, "{replies}");
}

#[test]
fn ci_every_login_refusal_occurs_and_logins_are_audited() {
    let mut refused = [0; LoginRefusal::ALL.len()];
    let (mut logins, mut judged, mut of_others) = (0, 0, 0);
    for seed in 0..6 {
        let url = format!(
            "v=1&seed={seed}&shell=1&clients=8&load=1&plane=metadata&crash=0.001&restart=0.02"
        );
        let mut sim = simulate(&url, 10_000);
        assert_converges(&mut sim);
        let totals = sim.totals();
        for (sum, count) in refused.iter_mut().zip(totals.logins_refused) {
            *sum += count;
        }
        logins += totals.logins + totals.logins_refused.iter().sum::<u64>();
        judged += sim.record().auditors.logins_checked();
        of_others += totals.sessions_of_others;
    }
    let missing: Vec<LoginRefusal> = LoginRefusal::ALL
        .into_iter()
        .filter(|refusal| refused[refusal.index()] == 0)
        .collect();
    assert_eq!(missing, [], "{refused:?}");
    assert!(judged * 10 > logins * 9, "{judged} of {logins}");
    assert!(of_others > 0);
}

/// Returns the requests that replica `by` rejected, in order, as (tick, client, reason).
fn rejections(sim: &Simulation, by: ReplicaId) -> Vec<(Tick, ClientId, Rejection)> {
    let events = recorded_protocol_events(sim)
        .into_iter()
        .filter(|it| it.replica == by);
    let rejected = events.filter_map(|it| match it.note {
        ProtocolEvent::RequestRejected {
            client, rejection, ..
        } => Some((it.tick, client, rejection)),
        _ => None,
    });
    rejected.collect()
}

#[test]
fn restart_logs_out_all_clients() {
    let url = "v=1&seed=3&shell=1&load=0&replicas=1&act=50.write.c0_300.write.c0_500.crash.0\
                _520.restart.0_900.write.c0_1200.write.c0";
    let mut sim = simulate(url, 2_000);
    let rejected = rejections(&sim, ReplicaId(0));
    let reasons: Vec<Rejection> = rejected.iter().map(|it| it.2).collect();
    assert_eq!(reasons, [Rejection::NotLoggedIn; 2]);
    assert!(
        rejected[0].0 < Tick(50) && rejected[1].0 > Tick(900),
        "{rejected:?}"
    );
    assert_eq!((sim.totals().logins, sim.totals().replies), (2, 4));
    assert_converges(&mut sim);
}

#[test]
fn log_records_session_owners_but_no_plaintext_password() {
    let url = "v=1&seed=2&shell=1&clients=4&load=1&plane=metadata";
    let sim = simulate(url, 3_000);
    let record = sim.record();
    let (mut openers, mut sent, mut logged) = (Vec::new(), Vec::new(), Vec::new());
    let keep_password = |passwords: &mut Vec<Vec<u8>>, body: &[u8]| {
        if let Ok(Command::CreateUser { password, .. }) = Command::decode(body) {
            passwords.push(password.hash.to_vec());
        }
    };
    for event in record.recorder().events() {
        match &event.kind {
            EventKind::Sent { frame, .. } => {
                if let Message::Request(request) = &frame.message {
                    keep_password(&mut sent, &request.body);
                }
            }
            EventKind::Noted {
                note: ProtocolEvent::Executed { prepare, .. },
                ..
            } if prepare.header.operation == Operation::Register => {
                openers.push(u32::from_le_bytes(prepare.body[..].try_into().unwrap()));
            }
            EventKind::Noted {
                note: ProtocolEvent::Executed { prepare, .. },
                ..
            } => keep_password(&mut logged, &prepare.body),
            _ => {}
        }
    }
    openers.sort_unstable();
    openers.dedup();
    assert!(openers.len() > 1 && openers[0] == 1, "{openers:?}");
    assert!(sent.len() > 10 && logged.len() > 10);
    assert!(logged.iter().all(|hash| !sent.contains(hash)));
}
