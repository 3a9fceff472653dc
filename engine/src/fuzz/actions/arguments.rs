//! Draws the arguments of any verb by their types. A verb with a new argument type needs one row here.

use vsr::ReplicaSet;
use vsr::ids::{ClientId, GROUP_METADATA, GroupId, Op, Process, REPLICAS_MAX, ReplicaId};
use vsr::kind::{KindSet, MessageKind};
use vsr::mutation::Mutation;

use super::sampler::Sampler;
use crate::prng::Stream;
use crate::process_set::ProcessSet;
use crate::regions::Region;
use crate::scenario::{
    ACTION_TICKS_MAX, Action, ArgumentSource, Condition, DRIFT_PPM_MAX, GroupName, Links,
    MessageText, OFFSET_MS_MAX, PacketName, Profile, Setting, Skew, Verb, WalPart,
};
use crate::sim::Simulator;

/// Arguments are drawn independently, so some combinations are invalid and drawn again.
const ATTEMPTS: u32 = 32;

/// Arguments that the caller has chosen, for the verbs that take them.
#[derive(Clone, Copy)]
pub(in crate::fuzz) struct Aim {
    pub(in crate::fuzz) group: Option<GroupName>,
    pub(in crate::fuzz) replica: ReplicaId,
    pub(in crate::fuzz) links: Links,
    pub(in crate::fuzz) kinds: KindSet,
    /// A duration, rate or factor.
    pub(in crate::fuzz) number: u32,
    pub(in crate::fuzz) text: Option<MessageText>,
}

/// Draws a valid action from one row of the verb table, aimed at ops and packets that exist now.
pub(super) fn draw_action(
    row: usize,
    simulator: &Simulator,
    sampler: &mut Sampler,
) -> Option<Action> {
    (0..ATTEMPTS).find_map(|_| {
        let groups = simulator.group_ids();
        let named = sampler.pick(groups).filter(|_| sampler.percent(30));
        let mut arguments = Arguments {
            simulator,
            sampler,
            group: *named.or(groups.get(1)).or(groups.first())?,
            setting: None,
            aim: None,
        };
        let action = Action {
            verb: Verb::generate(row, &mut arguments)?,
            group: named.and_then(|&group| simulator.group_name(group)),
        };
        validated(action, simulator)
    })
}

/// Like [`draw_action`], with some arguments given. Returns `None` if they do not suit the verb.
pub(in crate::fuzz) fn draw_aimed_action(
    row: usize,
    aim: Aim,
    simulator: &Simulator,
    sampler: &mut Sampler,
) -> Option<Action> {
    let group = simulator.group_by_name(aim.group.unwrap_or(GroupName::Partition(0)));
    let mut arguments = Arguments {
        simulator,
        sampler,
        group: group.unwrap_or(GROUP_METADATA),
        setting: None,
        aim: Some(aim),
    };
    let verb = Verb::generate(row, &mut arguments)?;
    let group = aim.group.filter(|_| verb.takes_group());
    validated(Action { verb, group }, simulator)
}

/// Parsing the action's text validates each argument's range.
fn validated(action: Action, simulator: &Simulator) -> Option<Action> {
    let parsed = Action::from_text(&action.to_string()).ok()?;
    parsed.validate(simulator.current_settings().cluster).ok()?;
    Some(parsed)
}

struct Arguments<'a> {
    simulator: &'a Simulator,
    sampler: &'a mut Sampler,
    group: GroupId,
    /// The setting that the next number is a value for.
    setting: Option<Setting>,
    aim: Option<Aim>,
}

macro_rules! arguments {
    ($($type:ty = |$from:pat_param| $draw:expr;)+) => {
        $(impl ArgumentSource<$type> for Arguments<'_> {
            fn argument(&mut self) -> Option<$type> {
                let $from = self;
                $draw
            }
        })+
    };
}

arguments! {
    bool = |from| Some(from.sampler.percent(70));
    u8 = |from| from.sampler.pick(0..=REPLICAS_MAX);
    u32 = |from| Some(from.number());
    ReplicaId = |from| from.replica();
    ClientId = |from| from.sampler.pick(0..from.simulator.current_settings().cluster.clients).map(ClientId);
    MessageText = |from| from.text();
    Links = |from| from.links();
    KindSet = |from| Some(from.kinds());
    PacketName = |from| from.packet();
    Op = |from| Some(from.op());
    WalPart = |from| from.sampler.pick(WalPart::ALL);
    Stream = |from| from.sampler.pick(Stream::ALL);
    Profile = |from| from.sampler.pick(Profile::all());
    Skew = |from| Some(Skew { offset_ms: from.signed(OFFSET_MS_MAX)?, drift_ppm: from.signed(DRIFT_PPM_MAX)? });
    Region = |from| from.sampler.pick(Region::ALL.into_iter().filter(|&it| !from.simulator.current_settings().replicas_in(it).is_empty()));
    ReplicaSet = |from| Some(from.sampler.subset((0..from.simulator.current_settings().cluster.replicas).map(ReplicaId), 60));
    Setting = |from| from.setting();
    // These are never drawn: a disabled rule or a random assertion would fail a correct run.
    Mutation = |_| None;
    Condition = |_| None;
}

impl<T> ArgumentSource<Option<T>> for Arguments<'_>
where
    Self: ArgumentSource<T>,
{
    fn argument(&mut self) -> Option<Option<T>> {
        if self.sampler.percent(70) {
            return Some(None);
        }
        Some(ArgumentSource::<T>::argument(self))
    }
}

impl Arguments<'_> {
    fn number(&mut self) -> u32 {
        let range = match (self.setting.take(), self.aim) {
            (Some(setting), _) => setting.range(),
            (None, Some(aim)) => return aim.number,
            (None, None) => 0..=self.sampler.one_of([1_000, ACTION_TICKS_MAX]),
        };
        self.sampler.log_uniform(range)
    }

    fn replica(&mut self) -> Option<ReplicaId> {
        let count = self.simulator.current_settings().cluster.replicas;
        match self.aim {
            Some(aim) => Some(aim.replica),
            None => self.sampler.pick(0..count).map(ReplicaId),
        }
    }

    fn text(&mut self) -> Option<MessageText> {
        match self.aim {
            Some(aim) => aim.text,
            None => MessageText::new(self.sampler.pick(["hello", "meta", "Grüße 🦀"])?),
        }
    }

    fn signed(&mut self, most: u32) -> Option<i32> {
        let size = i32::try_from(self.sampler.log_uniform(0..=most)).ok()?;
        self.sampler.pick([size, -size])
    }

    fn setting(&mut self) -> Option<Setting> {
        self.setting = self
            .sampler
            .pick(Setting::all().filter(|it| !it.is_deployment()));
        self.setting
    }

    fn links(&mut self) -> Option<Links> {
        if let Some(aim) = self.aim {
            return Some(aim.links);
        }
        let all = self.simulator.network().processes();
        let replicas = all.iter().filter(|it| matches!(it, Process::Replica(_)));
        let pool = self.sampler.one_of([all, replicas.collect()]);
        let from: ProcessSet = match self.sampler.percent(50) {
            true => ProcessSet::from_iter([self.sampler.pick(pool.iter())?]),
            false => self.sampler.subset(pool.iter(), 50),
        };
        let share = self.sampler.one_of([50, 100]);
        let others = pool.iter().filter(|&it| !from.contains(it));
        let to = self.sampler.subset(others, share);
        self.sampler
            .pick([Links { from, to }, Links { from: to, to: from }])
    }

    fn kinds(&mut self) -> KindSet {
        if let Some(aim) = self.aim {
            return aim.kinds;
        }
        let share = self.sampler.one_of([5, 10, 25, 100]);
        self.sampler.subset(MessageKind::ALL, share)
    }

    fn packet(&mut self) -> Option<PacketName> {
        let view = self.sampler.pick(self.simulator.network().packets())?;
        Some(PacketName {
            from: view.from,
            to: view.to,
            number: view.packet.number,
        })
    }

    /// Draws an op, usually near the commit point, where damage matters most.
    fn op(&mut self) -> Op {
        let executed = self
            .simulator
            .world()
            .record
            .borrow()
            .group_counters(self.group)
            .executed;
        let back = self.sampler.log_uniform(0..=32);
        Op((executed.0 + 2).saturating_sub(u64::from(back)))
    }
}
