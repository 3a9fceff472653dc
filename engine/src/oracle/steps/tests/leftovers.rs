//! What must end with a view or a role, and what a replica owes the peers of a newer view or configuration.

use vsr::ids::GROUP_METADATA;
use vsr::message::Header;
use vsr::step::State;
use vsr::sync::snapshot::SnapshotManifest;

use super::*;

/// Returns what is wrong with a replica's timers, if a step changes its state but none of them.
fn keep_timers(subject: &Subject, change: impl FnOnce(&mut State)) -> &'static str {
    let mut result = Ok(());
    subject.alter(Input::Tick, |step| {
        change(&mut step.after);
        result = timer_roles::check(&Step(step));
    });
    result.err().map_or("", |it| it.1)
}

#[test]
fn a_timer_ends_with_its_role() {
    let enter = |replica, view, status| {
        keep_timers(&Subject::new(WARM, replica), |it| {
            (it.view, it.status) = (View(view), status)
        })
    };
    // R0 leads views 0 and 3, and R1 leads view 1.
    assert_eq!(enter(0, 3, Status::Normal), "");
    assert_says(enter(0, 1, Status::Normal), "not the primary");
    assert_says(enter(0, 3, Status::ViewChange), "not the primary");
    assert_eq!(enter(1, 2, Status::Normal), "");
    assert_says(enter(1, 1, Status::Normal), "not a backup");
    assert_says(enter(1, 2, Status::ViewChange), "not a backup");
}

#[test]
fn the_timers_of_a_view_change_and_of_a_vote_end_with_them() {
    let backup = Subject::new(WARM, 2);
    assert_eq!(backup.receive(0, 1, Message::StartViewChange), "");
    assert_eq!(keep_timers(&backup, |it| it.view = View(3)), "");
    assert_says(
        keep_timers(&backup, |it| it.status = Status::Normal),
        "a timer of a view change outside of one",
    );

    let backup = Subject::new(WARM, 2);
    let (recovering, anyone) = (true, false);
    let restarted = Message::RequestStartView { recovering, anyone };
    assert_eq!(backup.receive(0, 0, restarted), "");
    assert_says(
        keep_timers(&backup, |it| it.has_voted = false),
        "although it has not voted",
    );
}

#[test]
fn a_message_from_a_newer_view_draws_a_request_once_per_probe_interval() {
    let mut backup = Subject::new(WARM, 2);
    let interval = u64::from(backup.inspect(|it| it.knobs().probe_ticks));
    let mut receive = |ticks, may_send: bool| {
        backup.now += ticks;
        let (op, checksum) = (Op(3), Checksum(1));
        let ack = backup.frame(1, 2, Message::PrepareOk { op, checksum });
        backup.forge(Input::Frame(ack), |step| {
            let step = Step(step);
            let notes = step.events().cloned().map(Effect::Note);
            (!may_send).then(|| notes.collect())
        })
    };
    assert_eq!(receive(interval, true), "");
    assert_eq!(receive(interval - 1, false), "");
    assert_says(&receive(1, false), "without asking its sender");
}

#[test]
fn an_offer_ends_with_its_history() {
    let fetch = |durability, offered_in| {
        let backup = Subject::new(&format!("{WARM}&durability={durability}"), 2);
        let offer = Message::StateTransferTarget(Rc::new(SnapshotManifest {
            header: Rc::new(Header::root(GROUP)),
            checksum: Checksum(1),
            chunk_bytes: 256,
            machine_bytes: 1,
            sessions_bytes: 0,
            chunks: Rc::from([Checksum(0)]),
        }));
        let request = [Effect::SendReplica {
            to: ReplicaId(0),
            view: View(1),
            message: Message::RequestStateChunk {
                snapshot: Checksum(1),
                chunk_bytes: 256,
                first: 0,
                count: 1,
            },
        }];
        let mut result = Ok(());
        backup.alter(Input::Tick, |idle| {
            let mut checker = histories::OfferViews::default();
            let context = StepContext::of(&Step(idle), &Default::default());
            checker.check(&Step(idle), context).unwrap();
            let mut step = copy(idle, &[]);
            step.before.view = View(offered_in);
            step.frame = Some(backup.frame(0, offered_in, offer));
            checker.check(&Step(&step), context).unwrap();
            result = checker.check(&Step(&copy(idle, &request)), context);
        });
        result.err().map_or("", |it| it.1)
    };
    assert_eq!(fetch("replicated", 1), "");
    assert_eq!(fetch("persisted", 0), "");
    assert_says(fetch("replicated", 0), "had not offered in this view");
}

/// An idle step with other effects.
fn copy<'a>(step: &ReplicaStep<'a>, effects: &'a [Effect]) -> ReplicaStep<'a> {
    ReplicaStep {
        frame: None,
        input: step.input,
        timers_before: Default::default(),
        before: step.before.clone(),
        after: step.after.clone(),
        effects,
        replica: step.replica,
    }
}

#[test]
fn a_new_configuration_is_announced_until_its_machines_have_entered() {
    // R3 and R4 replace R2, but R2 and R4 are down. The topic partition cannot follow, so it may still need R2.
    let link = "v=1&load=0&replicas=5&members=012&do=0.warm.1_a0.crash.2_a0.filter.0to1.Prepare.g0\
                _a0.members.0134_when-sealed.crash.4";
    let omit = |peer| {
        let sim = simulate(link, 400);
        assert_eq!(first_violation(&sim), "");
        let shared = sim.simulator().group(ReplicaId(1), GROUP_METADATA).unwrap();
        {
            let group = &mut *shared.borrow_mut();
            let ctx = &mut Context {
                now_ticks: group.replica.timers().deadline(Timer::Ping).unwrap(),
                now_micros: 0,
                machine: &mut group.machine,
                effects: &mut Vec::new(),
            };
            let step = ReplicaStep::take(&mut group.replica, Input::Tick, ctx);
            let effects = Vec::from_iter(step.effects.iter().filter_map(|it| match it {
                Effect::SendReplica { to, .. } if to.0 == peer => None,
                Effect::SendReplica { to, view, message } => Some(Effect::SendReplica {
                    to: *to,
                    view: *view,
                    message: message.clone(),
                }),
                _ => None,
            }));
            let effects = effects.as_slice();
            let mut record = sim.simulator().world().record.borrow_mut();
            record.oracles.check_step(&ReplicaStep { effects, ..step });
            record.oracles.report_wrong_steps(Tick(400));
        }
        first_violation(&sim)
    };
    assert_eq!(omit(3), "");
    assert_says(&omit(2), "stopped pinging");
    assert_says(&omit(4), "stopped pinging");
}
