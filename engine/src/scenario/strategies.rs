//! Proptest strategies that generate arbitrary runs.

use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use vsr::ids::{ClientId, Op, PARTITIONS_MAX, Process, ReplicaId, RequestNumber, Tick, View};
use vsr::kind::KindSet;
use vsr::message::MessageKind;
use vsr::mutation::Mutation;

use super::script::targets::OP_KINDS;
use super::*;
use crate::prng::Stream;
use crate::process_set::ProcessSet;
use crate::scenario::TICK_MAX;

/// The cluster size that all strategies assume, so that every generated run is valid.
const REPLICAS: u8 = 5;
const CLIENTS: u8 = 3;

fn replica() -> impl Strategy<Value = ReplicaId> {
    (0..REPLICAS).prop_map(ReplicaId)
}

fn client() -> impl Strategy<Value = ClientId> {
    (0..CLIENTS).prop_map(ClientId)
}

fn process() -> impl Strategy<Value = Process> {
    prop_oneof![
        replica().prop_map(Process::Replica),
        client().prop_map(Process::Client),
    ]
}

fn processes() -> impl Strategy<Value = ProcessSet> {
    vec(process(), 1..4).prop_map(|members| members.into_iter().collect())
}

fn links() -> impl Strategy<Value = Links> {
    (processes(), processes())
        .prop_map(|(from, to)| Links { from, to })
        .prop_filter("a link", |links| links.iter().next().is_some())
}

fn sides() -> impl Strategy<Value = Links> {
    links().prop_filter("disjoint", |links| {
        !links.from.iter().any(|process| links.to.contains(process))
    })
}

fn packet() -> impl Strategy<Value = PacketName> {
    let two = (process(), process(), 1..=u64::from(u32::MAX));
    two.prop_map(|(from, to, number)| PacketName { from, to, number })
        .prop_filter("a link", |packet| {
            packet.from != packet.to
                && !matches!(
                    (packet.from, packet.to),
                    (Process::Client(_), Process::Client(_))
                )
        })
}

fn kinds() -> impl Strategy<Value = KindSet> {
    vec(0..MessageKind::ALL.len(), 1..14)
        .prop_map(|indices| indices.into_iter().map(|at| MessageKind::ALL[at]).collect())
}

fn request() -> impl Strategy<Value = (ClientId, RequestNumber)> {
    (client(), 1..=u64::from(u32::MAX)).prop_map(|(client, n)| (client, RequestNumber(n)))
}

fn view() -> impl Strategy<Value = View> {
    any::<u32>().prop_map(View)
}

fn op() -> impl Strategy<Value = Op> {
    (1..=u64::from(u32::MAX)).prop_map(Op)
}

fn replica_condition() -> impl Strategy<Value = ReplicaCondition> {
    let plain = prop_oneof![
        Just(ReplicaPredicate::Up),
        Just(ReplicaPredicate::Down),
        view().prop_map(ReplicaPredicate::Voted),
        view().prop_map(ReplicaPredicate::View),
        op().prop_map(ReplicaPredicate::Head),
        op().prop_map(ReplicaPredicate::Commit),
        (1..=8_u8).prop_map(ReplicaPredicate::Acks),
        request().prop_map(|(client, n)| ReplicaPredicate::Executed(client, n)),
    ];
    let status = prop_oneof![
        Just(ReplicaPredicate::Primary),
        Just(ReplicaPredicate::Normal),
        Just(ReplicaPredicate::ViewChange),
        Just(ReplicaPredicate::Recovering),
    ];
    prop_oneof![
        plain.prop_map(|what| ReplicaCondition {
            what,
            in_view: None
        }),
        (status, option::of(view())).prop_map(|(what, in_view)| ReplicaCondition { what, in_view }),
    ]
}

fn condition() -> impl Strategy<Value = Condition> {
    (predicate(), any::<bool>()).prop_map(|(claim, is_denied)| Condition { claim, is_denied })
}

fn predicate() -> impl Strategy<Value = Predicate> {
    let replicas = || {
        vec(replica(), 0..3).prop_map(|members| {
            members
                .into_iter()
                .map(Process::Replica)
                .collect::<ProcessSet>()
        })
    };
    prop_oneof![
        Just(Predicate::Primary),
        Just(Predicate::NoPrimary),
        view().prop_map(Predicate::View),
        Just(Predicate::NewView),
        Just(Predicate::Reply),
        (1..=u64::from(u32::MAX)).prop_map(Predicate::Replies),
        request().prop_map(|(client, n)| Predicate::Replied(client, n)),
        (request(), replicas()).prop_map(|((client, n), of)| Predicate::Executed(client, n, of)),
        (client(), 1..=u32::MAX).prop_map(|(client, count)| Predicate::Session(client, count)),
        (1..=8_u8).prop_map(Predicate::Acks),
        Just(Predicate::Commit),
        op().prop_map(Predicate::CommitAt),
        replicas().prop_map(Predicate::SameLog),
        option::of(0..=18_u8).prop_map(Predicate::Violation),
        (replica(), replica_condition())
            .prop_map(|(replica, what)| Predicate::Replica(replica, what)),
    ]
}

fn setting_value() -> impl Strategy<Value = (Setting, u32)> {
    (0..Setting::ALL.len(), any::<u32>()).prop_map(|(index, draw)| {
        let setting = Setting::ALL[index];
        let high = (0..21).rev().map(|bit| 1_u32 << bit);
        let value = high
            .map(|size| draw % size)
            .find(|&value| setting.check(value).is_ok());
        (
            setting,
            value.unwrap_or_else(|| setting.read(&Run::default())),
        )
    })
}

/// Generates one message type that refers to a single op.
fn op_kind() -> impl Strategy<Value = KindSet> {
    (0..OP_KINDS.len()).prop_map(|index| KindSet::from_iter([OP_KINDS[index]]))
}

fn verb() -> impl Strategy<Value = Verb> {
    let ticks = || 0..=10_000_000_u32;
    let set = setting_value().prop_filter("changes while running", |(setting, _)| {
        setting.changes_while_running()
    });
    prop_oneof![
        replica().prop_map(Verb::Crash),
        replica().prop_map(Verb::Restart),
        replica().prop_map(Verb::Pause),
        replica().prop_map(Verb::Resume),
        sides().prop_map(Verb::Cut),
        sides().prop_map(Verb::Mute),
        sides().prop_map(Verb::Join),
        (links(), ticks()).prop_map(|(links, ticks)| Verb::Clog(links, ticks)),
        (links(), ticks()).prop_map(|(links, ticks)| Verb::Delay(links, ticks)),
        (links(), 1..=10_000_000_u32).prop_map(|(links, ticks)| Verb::DelayExactly(links, ticks)),
        (links(), kinds()).prop_map(|(links, kinds)| Verb::Filter(links, kinds, None)),
        links().prop_map(|links| Verb::Filter(links, KindSet::default(), None)),
        (links(), kinds()).prop_map(|(links, kinds)| Verb::Hold(links, kinds, None)),
        (links(), op_kind(), op()).prop_map(|(links, kind, op)| Verb::Filter(
            links,
            kind,
            Some(op)
        )),
        (links(), op_kind(), op()).prop_map(|(links, kind, op)| Verb::Hold(links, kind, Some(op))),
        links().prop_map(Verb::Release),
        packet().prop_map(Verb::Drop),
        packet().prop_map(Verb::Dup),
        packet().prop_map(Verb::Deliver),
        (packet(), 1..1_000_u32).prop_map(|(packet, ticks)| Verb::DelayPacket(packet, ticks)),
        Just(Verb::Heal),
        (replica(), op(), 0..3_usize).prop_map(|(at, op, part)| Verb::Corrupt(
            at,
            op,
            WalPart::ALL[part]
        )),
        (replica(), op()).prop_map(|(at, op)| Verb::Punch(at, op)),
        replica().prop_map(Verb::CorruptSnapshot),
        (replica(), 0..4_u8).prop_map(|(at, copy)| Verb::CorruptSuperblock(at, copy)),
        (replica(), op(), op())
            .prop_filter("another op", |(_, op, to)| op != to)
            .prop_map(|(at, op, to)| Verb::Misdirect(at, op, to)),
        replica().prop_map(Verb::Tear),
        replica().prop_map(Verb::Kill),
        replica().prop_map(Verb::PartialWriteback),
        (replica(), any::<bool>()).prop_map(|(at, on)| Verb::Hang(at, on)),
        replica().prop_map(Verb::Disarm),
        any::<bool>().prop_map(|on| Verb::FailRegion(crate::regions::Region::A, on)),
        replica().prop_map(Verb::Wipe),
        replica().prop_map(Verb::FailSync),
        replica().prop_map(Verb::FailRead),
        (replica(), any::<bool>()).prop_map(|(at, on)| Verb::Fill(at, on)),
        (replica(), 0..9_u8).prop_map(|(at, more)| Verb::Boot(at, (at.0 + 1 + more).min(9))),
        (replica(), any::<bool>()).prop_map(|(at, ignores_fsync)| Verb::Lie(at, ignores_fsync)),
        (replica(), 1..=1_000_u32).prop_map(|(at, factor)| Verb::Slow(at, factor)),
        (replica(), -86_400_000..=86_400_000, -100_000..=100_000).prop_map(
            |(at, offset_ms, drift_ppm)| {
                let skew = Skew {
                    offset_ms,
                    drift_ppm,
                };
                Verb::Skew(at, skew)
            }
        ),
        (client(), option::of(replica())).prop_map(|(client, to)| Verb::Write(client, to)),
        client().prop_map(Verb::Enqueue),
        client().prop_map(Verb::Respawn),
        client().prop_map(Verb::ReadBack),
        (client(), replica()).prop_map(|(client, to)| Verb::ReadLocal(client, to)),
        (client(), "[a-z0-9-]{1,8}|.{1,25}").prop_map(|(client, text)| Verb::Send(
            client,
            super::MessageText::new(&text).expect("1 to 100 bytes")
        )),
        (client(), option::of(replica())).prop_map(|(client, to)| Verb::Read(client, to)),
        client().prop_map(Verb::Create),
        client().prop_map(Verb::Delete),
        (1..=1_000_u32).prop_map(Verb::Warm),
        (0..=MILLION).prop_map(Verb::Load),
        set.prop_map(|(setting, value)| Verb::Set(setting, value)),
        (0..4_usize).prop_map(|index| Verb::Profile(Profile::ALL[index])),
        (1..=u32::MAX).prop_map(Verb::Luck),
        (1..=u32::MAX, 0..Stream::ALL.len())
            .prop_map(|(reseed, index)| Verb::Reseed(reseed, Stream::ALL[index])),
        (1..=u32::MAX, 1..=u32::MAX).prop_map(|(poll, task)| Verb::Pick(poll, task)),
        Just(Verb::Settle),
        Just(Verb::EndStory),
        (1..=u32::MAX).prop_map(Verb::Omit),
        (0..Mutation::ALL.len(), any::<bool>())
            .prop_map(|(index, on)| Verb::Mutate(Mutation::ALL[index], on)),
        (condition(), option::of(ticks())).prop_map(|(what, ticks)| Verb::Expect(what, ticks)),
        (condition(), any::<bool>()).prop_map(|(what, on)| Verb::Never(what, on)),
    ]
}

fn group() -> impl Strategy<Value = Option<GroupName>> {
    let partition = (0..=999_u16).prop_map(GroupName::Partition);
    option::of(prop_oneof![Just(GroupName::Metadata), partition])
}

pub(super) fn group_condition() -> impl Strategy<Value = GroupCondition> {
    (condition(), group()).prop_map(|(condition, group)| GroupCondition { condition, group })
}

fn action() -> impl Strategy<Value = Action> {
    (verb(), group()).prop_map(|(verb, group)| Action {
        verb,
        group: group.filter(|_| verb.takes_group()),
    })
}

pub(super) fn story_action() -> impl Strategy<Value = StoryAction> {
    let trigger = prop_oneof![
        (0..=TICK_MAX).prop_map(|tick| Trigger::At(Tick(tick))),
        (0..=10_000_000_u32).prop_map(Trigger::After),
        group_condition().prop_map(Trigger::When),
    ];
    (trigger, action()).prop_map(|(trigger, action)| StoryAction { trigger, action })
}

pub(super) fn timed_action() -> impl Strategy<Value = TimedAction> {
    (1..=TICK_MAX, action()).prop_map(|(tick, action)| TimedAction {
        tick: Tick(tick),
        action,
    })
}

fn story() -> impl Strategy<Value = Run> {
    prop_oneof![
        Just(Run::default()),
        vec(story_action(), 1..8).prop_map(|actions| Run {
            story: Story::custom(actions),
            ..Run::default()
        }),
        (0..BUILT_IN.len()).prop_map(|index| BUILT_IN[index].run()),
    ]
}

pub(super) fn run() -> impl Strategy<Value = Run> {
    let settings = vec(setting_value(), 0..10);
    let position = option::of((0..=TICK_MAX, any::<u32>(), option::of(any::<u64>())));
    let mutations = vec(0..Mutation::ALL.len(), 0..3);
    let parts = (
        story(),
        (any::<u64>(), 1..=PARTITIONS_MAX),
        1..=u32::MAX,
        option::of(0..4_usize),
        settings,
        vec(timed_action(), 0..8),
        position,
        mutations,
    );
    parts
        .prop_map(
            |(
                mut run,
                (seed, partitions),
                epoch,
                profile,
                settings,
                actions,
                position,
                mutations,
            )| {
                run.mutations = mutations.into_iter().map(|at| Mutation::ALL[at]).collect();
                run.seed = seed;
                run.epoch = epoch;
                run.cluster = Cluster {
                    replicas: REPLICAS,
                    clients: CLIENTS.max(run.cluster.clients),
                    partitions,
                };
                if let Some(position) = profile {
                    let cluster = run.cluster;
                    run.set_profile(Profile::ALL[position]);
                    run.cluster = cluster;
                }
                for (setting, value) in settings {
                    setting.write(value, &mut run);
                }
                for action in actions {
                    run.add_act(action);
                }
                if let Some((tick, step, hash)) = position {
                    let tick = Tick(tick);
                    run.at = Some(Cursor { tick, step });
                    run.expected_hash = hash;
                }
                run
            },
        )
        .prop_filter("valid", |run| run.validate().is_ok())
}
