//! One row per verb: its syntax, effect, words and tool. The table in docs/scripts.md is generated from it.

use std::fmt;

use vsr::ReplicaSet;
use vsr::ids::{ClientId, Op, ReplicaId};
use vsr::kind::KindSet;
use vsr::machine::codec::quoted;
use vsr::mutation::Mutation;

use super::Effect::{
    Asserts, Configures, Damages, Directs, Ends, Opens, Operates, Packet, Request,
};
use super::Needs::{Clock, Disk, Down, Link, Power, Running};
use super::arguments::*;
use super::description::{menu, switch, tool};
use super::{ACTION_TICKS_MAX, ArgumentSource, Effect, SLOW_FACTOR_MAX, Tool, Usage, usage_error};
use crate::prng::Stream;
use crate::regions::Region;
use crate::scenario::duration::{duration_text, parse_duration};
use crate::scenario::fault::FaultKind::*;
use crate::scenario::mutations::parse_mutation;
use crate::scenario::problem::{Problem, parse_u32};
use crate::scenario::rate::{millionths_to_text, parse_rate};
use crate::scenario::regions::parse_region;
use crate::scenario::script::targets::*;
use crate::scenario::script::words::*;
use crate::scenario::{Cluster, Condition, MessageText, Profile, Setting, Skew};

macro_rules! is_given {
    () => {
        false
    };
    (group) => {
        true
    };
    (real) => {
        true
    };
}

/// Defines [`Verb`]. Each row has a doc comment, the name, `group` if the verb can target a single
/// group, `+real` if `vsr-node` implements it (link faults and assertions need no mark), examples,
/// and a description of the arguments. Then come the argument pattern, the variant
/// with a parser for each field, and the format of the arguments. After `=>` come its effect, its words
/// in the event log, and the page's tool for it, if it has one.
macro_rules! verbs {
    ($(
        $(#[doc = $doc:literal])+
        $name:literal $($group:ident)? $(+$real:ident)? [$($example:literal),+] $arguments:literal
        $words:pat $(if $guard:expr)? => $verb:ident $(($($value:ident: $type:ty = $read:expr),+))?
        $(, $text:literal $(, $part:expr)*)?
        => $effect:expr, $sentence:expr $(, $tool:expr)?;
    )+) => {
        /// A fault to inject, a client request, or another change to a running cluster.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Verb {
            $($(#[doc = $doc])+ $verb $(($($type),+))?,)+
        }

        pub(in crate::scenario) const USAGES: &[Usage] = &[
            $(Usage {
                name: $name, examples: &[$($example),+], arguments: $arguments,
                #[cfg(test)]
                doc: concat!($($doc),+),
            },)+
        ];

        /// The verbs that the page offers as a tool.
        pub(crate) const TOOLS: &[Tool] = &[$($(Tool { name: $name, ..$tool },)?)+];

        impl Verb {
            #[allow(unused_variables, reason = "most effects do not depend on the arguments")]
            pub(crate) fn effect(self) -> Effect {
                match self { $(Self::$verb $(($($value),+))? => $effect,)+ }
            }

            /// Describes the verb briefly: `crash R2`.
            pub(crate) fn words(self) -> String {
                match self { $(Self::$verb $(($($value),+))? => $sentence,)+ }
            }

            pub(super) fn read(name: &str, words: &[&str]) -> Result<Self, Problem> {
                match (name, words) {
                    $(($name, $words) $(if $guard)? => {
                        $($(let $value: $type = $read;)+)?
                        Ok(Self::$verb $(($($value),+))?)
                    })+
                    _ => Err(usage_error(name, words)),
                }
            }

            /// Builds the `row`th kind of verb. The arguments from `source` are not validated.
            pub(crate) fn generate<S>(row: usize, source: &mut S) -> Option<Self>
            where
                $($($(S: ArgumentSource<$type>,)+)?)+
            {
                let rows: &[fn(&mut S) -> Option<Self>] = &[
                    $(|_source| Some(Self::$verb $(($(ArgumentSource::<$type>::argument(_source)?),+))?),)+
                ];
                rows.get(row)?(source)
            }

            /// Returns the script name of each kind of verb. Names may repeat.
            pub(crate) fn row_names() -> impl Iterator<Item = &'static str> {
                [$($name),+].into_iter()
            }

            pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
                match *self {
                    $(Self::$verb $(($($value),+))? => {
                        $($($value.check_in(cluster)?;)+)?
                        Ok(())
                    })+
                }
            }

            /// Passes each replica and set of links that the verb acts on to `visit`, which may change it.
            pub(crate) fn visit_targets(&mut self, visit: &mut dyn FnMut(Target<'_>)) {
                match self {
                    $(Self::$verb $(($($value),+))? => {
                        $($($value.visit(visit);)+)?
                    })+
                }
            }

            /// Whether the verb can target a single consensus group.
            pub(crate) fn takes_group(&self) -> bool {
                match self {
                    $(Self::$verb { .. } => is_given!($($group)?),)+
                }
            }

            /// Whether `vsr-node` plays the verb on real processes.
            pub(crate) fn is_real(self) -> bool {
                let is_marked = match self { $(Self::$verb { .. } => is_given!($($real)?),)+ };
                is_marked || self.effect() == Asserts || self.fault().is_some_and(|it| it.is_on_link())
            }
        }

        impl fmt::Display for Verb {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match *self {
                    $(Self::$verb $(($($value),+))? => {
                        f.write_str($name)?;
                        $(write!(f, $text $(, $part)*)?;)?
                        Ok(())
                    })+
                }
            }
        }
    };
}

verbs! {
    /// Cuts a replica's power. Everything that is not durable is lost, also after a `kill`.
    "crash" +real ["crash.2"] "one replica"
    [at] => Crash(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(Crashed), format!("crash R{at}"),
    tool(Power, "crash.#", "Crash", "Cuts the power: unsynced writes are lost");

    /// Restarts a crashed replica from its disk.
    "restart" +real ["restart.2"] "one replica"
    [at] => Restart(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Ends(Crashed), format!("restart R{at}"),
    menu(Down, "restart.#", "Restart", "Boots from its disk");

    /// Restarts a crashed replica with the given cluster size, which may be wrong.
    "boot" ["boot.2.5"] "a replica and the cluster size to start it with"
    [at, count] => Boot(at: ReplicaId = parse_replica(at)?, count: u8 = parse_replica_count(at, count)?), ".{at}.{count}"
    => Opens(WrongClusterSize), format!("start R{at} configured for a cluster of {count}"),
    tool(Down, "boot.#.%", "Misconfigure", "Restarts with a wrong cluster size, which only a wiped disk accepts");

    /// Freezes a replica. It keeps its memory, and incoming messages queue.
    "pause" +real ["pause.1"] "one replica"
    [at] => Pause(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(Paused), format!("pause R{at}"),
    menu(Running, "pause.#", "Pause", "Freezes with its memory intact");

    /// Resumes a paused replica.
    "resume" +real ["resume.1"] "one replica"
    [at] => Resume(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Ends(Paused), format!("resume R{at}");

    /// Creates a network partition: drops packets between two sides, in both directions.
    "cut" ["cut.01-2"] "two sides"
    [sides] => Cut(sides: Links = parse_sides(sides)?), ".{}-{}", sides.from, sides.to
    => Opens(Cut), format!("partition {} from {}", describe_processes(sides.from), describe_processes(sides.to)),
    menu(Link, "cut.#", "Cut a link", "Drops every packet");

    /// Creates a one-way partition: drops packets from the first side to the second.
    "mute" ["mute.2-01"] "two sides"
    [sides] => Mute(sides: Links = parse_sides(sides)?), ".{}-{}", sides.from, sides.to
    => Opens(Cut), format!("block messages from {} (one-way partition)", describe_links(sides));

    /// Removes partitions between two sides, in both directions.
    "join" ["join.01-2"] "two sides"
    [sides] => Join(sides: Links = parse_sides(sides)?), ".{}-{}", sides.from, sides.to
    => Ends(Cut), format!("reconnect {} with {}", describe_processes(sides.from), describe_processes(sides.to));

    /// Queues the packets on these links for the given time, or until healed if 0. A time of 1 ends a clog.
    "clog" ["clog.0to2.200"] "links and ticks"
    [links, ticks] => Clog(links: Links = Links::parse(links)?, ticks: u32 = parse_ticks(ticks)?), ".{links}.{ticks}"
    => switch(ticks != 1, Clog), match ticks {
        0 => format!("clog the link from {} until healed", describe_links(links)),
        1 => format!("unclog the link from {}", describe_links(links)),
        _ => format!("clog the link from {} for {}", describe_links(links), duration_text(ticks.into())),
    },
    tool(Link, "clog.#.200", "Clog", "Queues a link’s packets for a while");

    /// Adds the given time to the random latency of these links. 0 removes any delay.
    "delay" ["delay.0to2.30"] "links and ticks"
    [links, ticks] => Delay(links: Links = Links::parse(links)?, ticks: u32 = parse_ticks(ticks)?), ".{links}.{ticks}"
    => switch(ticks > 0, Delay), match ticks {
        0 => format!("remove the delay from {}", describe_links(links)),
        _ => format!("delay the link from {} by {}", describe_links(links), duration_text(ticks.into())),
    },
    menu(Link, "delay.#.20", "Delay a link", "Adds 200 ms of latency");

    /// Gives these links a fixed latency.
    "delay" ["delay.0to2.3.exact"] "links, ticks and exact, for a fixed latency"
    [links, ticks, "exact"] => DelayExactly(
        links: Links = Links::parse(links)?,
        ticks: u32 = parse_duration(ticks, 1, ACTION_TICKS_MAX)?
    ), ".{links}.{ticks}.exact"
    => Opens(FixedDelay), format!("fix the latency from {} at {}", describe_links(links), duration_text(ticks.into()));

    /// Sets the message types that these links drop, or `none`. With an op, adds a filter of `Prepare`, `PrepareOk`,
    /// `Reply` or `RepairPrepare` for that op only.
    "filter" group ["filter.0to1.Prepare-Commit", "filter.0to1.Prepare.op5"]
    "links, message types and an optional op"
    [links, types, op @ ..] if op.len() <= 1 => Filter(
        links: Links = Links::parse(links)?,
        kinds: KindSet = parse_kinds(types)?,
        op: Option<Op> = parse_optional_op(types, kinds, op)?
    ), ".{links}.{}{}", kinds_text(kinds), op_suffix(op)
    => switch(!kinds.is_empty(), Filter), match (kinds.is_empty(), op) {
        (true, None) => format!("allow all messages from {}", describe_links(links)),
        (true, Some(op)) => format!("allow all messages for op {op} from {}", describe_links(links)),
        (false, _) => format!("drop {} from {}", describe_message_types(kinds, op), describe_links(links)),
    },
    tool(Link, "filter.#.Prepare-RepairPrepare", "Drop Prepares", "Lets every other message through");

    /// Adds these message types to those that the links queue until released, optionally for one op only.
    "hold" group ["hold.1to0.DoViewChange", "hold.0to1.Prepare.op5"]
    "links, message types and an optional op"
    [links, types, op @ ..] if op.len() <= 1 => Hold(
        links: Links = Links::parse(links)?,
        kinds: KindSet = parse_kinds_to_hold(links, types)?,
        op: Option<Op> = parse_optional_op(types, kinds, op)?
    ), ".{links}.{}{}", kinds_text(kinds), op_suffix(op)
    => Opens(Hold), format!("hold {} from {}", describe_message_types(kinds, op), describe_links(links)),
    tool(Link, "hold.#.all", "Hold messages", "Queues every message until it is released");

    /// Releases held packets and stops holding.
    "release" ["release.1to0"] "links"
    [links] => Release(links: Links = Links::parse(links)?), ".{links}"
    => Ends(Hold), format!("release held messages from {}", describe_links(links));

    /// Drops one packet in flight, named by its number on the link.
    "drop" ["drop.0to1.57"] "a link and a packet number"
    [link, number] => Drop(packet: PacketName = PacketName::parse(link, number)?), ".{packet}"
    => Packet, format!("drop {}", describe_packet(packet));

    /// Duplicates one packet in flight.
    "dup" ["dup.0to1.57"] "a link and a packet number"
    [link, number] => Dup(packet: PacketName = PacketName::parse(link, number)?), ".{packet}"
    => Packet, format!("duplicate {}", describe_packet(packet));

    /// Delivers one packet in flight now.
    "deliver" ["deliver.0to1.57"] "a link and a packet number"
    [link, number] => Deliver(packet: PacketName = PacketName::parse(link, number)?), ".{packet}"
    => Packet, format!("deliver {} now", describe_packet(packet));

    /// Removes all link faults, including random partitions and clogs.
    "heal" ["heal"] "no arguments"
    [] => Heal
    => Ends(RandomPartition), "heal the network".into();

    /// Corrupts an op's prepare, header or both in a replica's WAL.
    "corrupt" group +real ["corrupt.1.op5.prepare"] "a replica, an op, and prepare, header or both"
    [at, op, part] => Corrupt(
        at: ReplicaId = parse_replica(at)?,
        op: Op = parse_op(op)?,
        part: WalPart = WalPart::parse(part)?
    ), ".{at}.op{op}.{part}"
    => Damages, match part {
        WalPart::Both => format!("corrupt the prepare and header of op {op} on R{at}'s disk"),
        WalPart::Prepare | WalPart::Header => format!("corrupt the {part} of op {op} on R{at}'s disk"),
    },
    tool(Disk, "corrupt.#.op@.prepare", "Corrupt last op", "Bit rot: the checksum no longer matches");

    /// Corrupts the snapshot that a replica's superblock references.
    "corrupt-snapshot" group +real ["corrupt-snapshot.1"] "one replica"
    [at] => CorruptSnapshot(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Damages, format!("corrupt R{at}'s snapshot"),
    tool(Disk, "corrupt-snapshot.#", "Corrupt snapshot", "Found at restart, and replaced by state transfer. Needs a checkpoint");

    /// Corrupts one of the four copies of a replica's superblock.
    "corrupt-superblock" group +real ["corrupt-superblock.1.0"] "a replica, and a superblock copy from 0 to 3"
    [at, copy] => CorruptSuperblock(at: ReplicaId = parse_replica(at)?, copy: u8 = parse_copy(copy)?), ".{at}.{copy}"
    => Damages, format!("corrupt copy {copy} of R{at}'s superblock"),
    tool(Disk, "corrupt-superblock.#.0", "Corrupt superblock", "A restart needs two matching copies of the four");

    /// Erases an op from a replica's WAL, as if it had never been written.
    "punch" group ["punch.1.op5"] "a replica and an op"
    [at, op] => Punch(at: ReplicaId = parse_replica(at)?, op: Op = parse_op(op)?), ".{at}.op{op}"
    => Damages, format!("erase op {op} from R{at}'s disk"),
    tool(Disk, "punch.#.op@", "Erase last op", "Removes its prepare and header from the WAL, like a lost write");

    /// A misdirected write: the first op's prepare overwrites the second's, and its own slot reverts.
    "misdirect" group ["misdirect.1.op5.op6"] "a replica, an op, and the op whose slot it overwrites"
    [at, op, to] => Misdirect(
        at: ReplicaId = parse_replica(at)?,
        op: Op = parse_op(op)?,
        to: Op = parse_other_op(op, to)?
    ), ".{at}.op{op}.op{to}"
    => Damages, format!("misdirect R{at}'s write of op {op} to the slot of op {to}"),
    tool(Disk, "misdirect.#.op@.op1", "Misdirect last op", "Its prepare overwrites the slot of op 1");

    /// Makes a replica's next crash tear every write that is not durable.
    "tear" ["tear.1"] "one replica"
    [at] => Tear(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(TornWrites), format!("tear in-flight writes at R{at}'s next crash"),
    tool(Power, "tear.#", "Tear writes", "The next crash leaves every write in flight unreadable");

    /// Erases the whole disk of a crashed replica.
    "wipe" +real ["wipe.2"] "one replica"
    [at] => Wipe(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Damages, format!("wipe R{at}'s disk"),
    tool(Down, "wipe.#", "Wipe disk", "Erases all data. After a restart, the replica must rebuild from its peers");

    /// Sets whether a disk ignores fsync.
    "lie" ["lie.1", "lie.1.off"] "a replica, optionally followed by off"
    [at, off @ ..] if is_optional_off(off) => Lie(at: ReplicaId = parse_replica(at)?, on: bool = off.is_empty()), ".{at}{}", off_suffix(on)
    => switch(on, IgnoredFsync), match on {
        true => format!("make R{at}'s disk ignore fsync"),
        false => format!("restore fsync on R{at}'s disk"),
    },
    menu(Disk, "lie.#", "Ignore fsync", "A crash then loses synced writes");

    /// Multiplies a disk's latency. A factor of 1 restores it. An fsync takes 5 ms on average, a write 3 ms and a read
    /// 2 ms, so a factor of 800 gives a 4 s fsync.
    "slow" +real ["slow.1.20"] "a replica and a slowdown factor"
    [at, factor] => Slow(
        at: ReplicaId = parse_replica(at)?,
        factor: u32 = parse_u32(factor, 1, SLOW_FACTOR_MAX)?
    ), ".{at}.{factor}"
    => switch(factor > 1, SlowDisk), match factor {
        1 => format!("restore R{at}'s disk speed"),
        _ => format!("slow R{at}'s disk by a factor of {factor}"),
    },
    menu(Disk, "slow.#.20", "Slow disk", "I/O takes 20 times as long");

    /// Makes a disk's next fsync fail and drop the writes that it covered.
    "fail-sync" ["fail-sync.1"] "one replica"
    [at] => FailSync(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(FailingFsync), format!("fail R{at}'s next fsync"),
    tool(Disk, "fail-sync.#", "Fail next fsync", "The replica never retries it. It exits, and restarts a second later");

    /// Makes a disk's next read fail.
    "fail-read" ["fail-read.1"] "one replica"
    [at] => FailRead(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(FailingRead), format!("fail R{at}'s next disk read"),
    tool(Disk, "fail-read.#", "Fail next read", "A transient error at restart or during a repair. The read is retried");

    /// Sets whether a disk is full.
    "fill" ["fill.1", "fill.1.off"] "a replica, optionally followed by off"
    [at, off @ ..] if is_optional_off(off) => Fill(at: ReplicaId = parse_replica(at)?, on: bool = off.is_empty()), ".{at}{}", off_suffix(on)
    => switch(on, FullDisk), format!("{} R{at}'s disk", if on { "fill" } else { "free space on" }),
    tool(Disk, "fill.#", "Fill disk", "The preallocated WAL keeps working, but no checkpoint can free its slots");

    /// Sets the offset of a replica's wall clock, in ms or with a unit (`2s`), with `m` for minus, and its drift in ppm. They survive crashes
    /// and do not affect timers.
    "skew" ["skew.1.m500", "skew.1.500.d20"]
    "a replica, an offset in milliseconds or with a unit (prefix m if negative) and an optional drift in ppm"
    [at, skew @ ..] if !skew.is_empty() => Skew(at: ReplicaId = parse_replica(at)?, skew: Skew = Skew::parse(skew)?), ".{at}.{skew}"
    => switch(skew != Skew::default(), ClockSkew), match skew == Skew::default() {
        true => format!("reset R{at}'s clock"),
        false => format!("set R{at}'s clock {}", describe_skew(skew)),
    },
    tool(Clock, "skew.#.5000", "Skew clock", "Sets it 5 s ahead, which does not affect timers");

    /// Queues a write behind a client's pending requests.
    "write" group +real ["write.c0.queued"] "a client and queued, to wait until it is idle"
    [client, "queued"] => Enqueue(client: ClientId = parse_client(client)?), ".c{client}.queued"
    => Request, format!("C{client} queues a write");

    /// Makes an idle client send a write, to the replica it believes is primary or to the given one. With `.meta`, it
    /// creates a topic with no partitions.
    "write" group +real ["write.c0", "write.c0.to1"] "a client and an optional replica"
    [client, to @ ..] if to.len() <= 1 => Write(
        client: ClientId = parse_client(client)?,
        to: Option<ReplicaId> = parse_target(to)?
    ), ".c{client}{}", target_suffix(to)
    => Request, to.map_or(format!("C{client} writes"), |to| format!("C{client} writes to R{to}"));

    /// Queues a client write of this text. The message is exempt from the retention limit.
    "send" group +real ["send.c0.hello", "send.c0.hex.486921"] "a client and a message"
    [client, text @ ..] if !text.is_empty() => Send(
        client: ClientId = parse_client(client)?,
        text: MessageText = MessageText::parse(text)?
    ), ".c{client}.{text}"
    => Request, format!("C{client} sends {}", quoted(text.as_str()));

    /// Queues a client read of the messages that `send` wrote.
    "read-back" group +real ["read-back.c0"] "one client"
    [client] => ReadBack(client: ClientId = parse_client(client)?), ".c{client}"
    => Request, format!("C{client} reads the messages back");

    /// Makes an idle client send a read, optionally to a specific replica. With `.meta`, it reads the metadata catalogue.
    "read" group +real ["read.c0", "read.c0.to1"] "a client and an optional replica"
    [client, to @ ..] if to.len() <= 1 => Read(
        client: ClientId = parse_client(client)?,
        to: Option<ReplicaId> = parse_target(to)?
    ), ".c{client}{}", target_suffix(to)
    => Request, to.map_or(format!("C{client} reads"), |to| format!("C{client} reads from R{to}"));

    /// Makes an idle client add a partition to the first topic.
    "create" ["create.c0"] "one client"
    [client] => Create(client: ClientId = parse_client(client)?), ".c{client}"
    => Request, format!("C{client} creates a topic partition");

    /// Makes an idle client delete the last partition of the first topic.
    "delete" ["delete.c0"] "one client"
    [client] => Delete(client: ClientId = parse_client(client)?), ".c{client}"
    => Request, format!("C{client} deletes the last topic partition");

    /// Makes every client register and send this many writes. Completes when all writes have
    /// replies and every running replica has executed them.
    "warm" group +real ["warm.3"] "a number of writes"
    [writes] => Warm(writes: u32 = parse_u32(writes, 1, 1_000)?), ".{writes}"
    => Request, match writes {
        1 => "every client registers and writes once".into(),
        _ => format!("every client registers and writes {writes} times"),
    };

    /// Sets the probability per tick, in ppm, that an idle client sends a request.
    "load" +real ["load.20000"] "a rate in ppm"
    [rate] => Load(rate: u32 = parse_rate(rate)?), ".{rate}"
    => Configures, match rate {
        0 => "stop the background load".into(),
        _ => format!("set the load to {} requests per idle client per tick", millionths_to_text(rate)),
    };

    /// Changes one setting. A probability is written in ppm.
    "set" +real ["set.heartbeat-wait.100"] "a setting and its value"
    [setting, value] => Set(
        setting: Setting = parse_setting(setting)?,
        value: u32 = setting.parse_for_action(value)?
    ), ".{}.{}", setting.name(), setting.text_for_action(value)
    => Configures, format!("set {} to {}", setting.name(), setting.text_for_action(value));

    /// Switches to a profile's network faults, or to all the faults of `chaos`.
    "profile" +real ["profile.heavy"] "none, chaos, light, heavy, swarm, swarm-2, swarm-3 or swarm-4"
    [profile] => Profile(profile: Profile = Profile::parse(profile)?), ".{}", profile.name()
    => Configures, format!("switch to fault profile {}", profile.name());

    /// Disables a protocol rule on every replica, or enables it again.
    "mutate" +real ["mutate.M03", "mutate.M03.off"] "a mutation, optionally followed by off"
    [mutation, off @ ..] if is_optional_off(off) => Mutate(
        mutation: Mutation = parse_mutation(mutation)?,
        on: bool = off.is_empty()
    ), ".{}{}", mutation.name(), off_suffix(on)
    => Configures, format!("{} rule {}", if on { "disable" } else { "enable" }, mutation.name());

    /// Reseeds all future random draws. Each positive number gives a different continuation.
    "luck" +real ["luck.5"] "a positive number to reseed with"
    [luck] => Luck(luck: u32 = parse_u32(luck, 1, u32::MAX)?), ".{luck}"
    => Directs, format!("reseed the PRNG with {luck}");

    /// Starts the quiesce phase: stops fault injection and heals a quorum of replicas, which must then converge.
    "settle" ["settle"] "no arguments"
    [] => Settle
    => Directs, "stop faults and wait for convergence".into();

    /// Cancels the rest of the story's script, including actions due in the same tick. Its faults stay.
    "end-story" +real ["end-story"] "no arguments"
    [] => EndStory
    => Directs, "cancel the rest of the story".into();

    /// Asserts that a condition becomes true within the given time, by default five view change timeouts.
    "expect-" group ["expect-same-log", "expect-no-primary.0"]
    "a condition and an optional timeout in ticks"
    [condition, ticks @ ..] if ticks.len() <= 1 => Expect(
        condition: Condition = Condition::parse(condition)?,
        ticks: Option<u32> = ticks.first().map(|ticks| parse_ticks(ticks)).transpose()?
    ), "{condition}{}", timeout_suffix(ticks)
    => Asserts, describe_expectation(condition, ticks);

    /// Asserts that a condition is false at the end of every tick from now on, or ends that assertion.
    "never-" group ["never-new-view", "never-new-view.off"] "a condition, optionally followed by off"
    [condition, off @ ..] if is_optional_off(off) => Never(
        condition: Condition = Condition::parse(condition)?,
        on: bool = off.is_empty()
    ), "{condition}{}", off_suffix(on)
    => Asserts, format!("{} fail if {}", if on { "from now on," } else { "no longer" }, describe_condition(condition));

    /// Reseeds one PRNG stream: network, workload, executor, entry-shard, faults, disk, clock or jitter.
    "luck" +real ["luck.5.network"] "a positive number and the one stream to reseed"
    [luck, stream] => Reseed(
        luck: u32 = parse_u32(luck, 1, u32::MAX)?,
        stream: Stream = parse_stream(stream)?
    ), ".{luck}.{}", stream.name()
    => Directs, format!("reseed the {} stream with {luck}", stream.name());

    /// Forces the executor's nth poll of this tick to run the mth ready task, if there is one. Both count from 1.
    "pick" ["pick.3.2"] "a poll of this tick and a position in its ready set"
    [poll, task] => Pick(
        poll: u32 = parse_u32(poll, 1, u32::MAX)?,
        task: u32 = parse_u32(task, 1, u32::MAX)?
    ), ".{poll}.{task}"
    => Directs, format!("run ready task {task} at poll {poll}");

    /// Kills a replica's process, like `kill -9`. The page cache survives.
    "kill" +real ["kill.2"] "one replica"
    [at] => Kill(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(Killed), format!("kill R{at}'s process"),
    menu(Running, "kill.#", "Kill", "Like kill -9. Unlike Crash, keeps the page cache");

    /// Makes a replica's next power cut keep a random subset of the writes that are not durable.
    "partial-writeback" ["partial-writeback.1"] "one replica"
    [at] => PartialWriteback(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Opens(PartialWriteback), format!("keep some unsynced writes at R{at}'s next crash"),
    menu(Power, "partial-writeback.#", "Partial writeback", "The next crash keeps some unsynced writes");

    /// Sets whether a disk hangs: no fsync or read completes until it is released.
    "hang" ["hang.1", "hang.1.off"] "a replica, optionally followed by off"
    [at, off @ ..] if is_optional_off(off) => Hang(at: ReplicaId = parse_replica(at)?, on: bool = off.is_empty()), ".{at}{}", off_suffix(on)
    => switch(on, HungDisk), if on { format!("make R{at}'s disk hang") } else { format!("release R{at}'s hung disk") },
    menu(Disk, "hang.#", "Hang disk", "No fsync or read completes");

    /// Makes one packet in flight arrive this much later. Other packets overtake it, even on an ordered link.
    "delay-packet" ["delay-packet.0to1.57.20"] "a link, a packet number and ticks"
    [link, number, ticks] => DelayPacket(
        packet: PacketName = PacketName::parse(link, number)?,
        ticks: u32 = parse_duration(ticks, 1, ACTION_TICKS_MAX)?
    ), ".{packet}.{ticks}"
    => Packet, format!("delay {} by {}", describe_packet(packet), duration_text(ticks.into()));

    /// Reads the messages that `send` wrote from one replica's executed state, at once. It bypasses the network, the
    /// log and the linearizability checker.
    "read-local" group +real ["read-local.c0.to1"] "a client and a replica"
    [client, to] => ReadLocal(client: ClientId = parse_client(client)?, to: ReplicaId = parse_to_replica(to)?), ".c{client}.to{to}"
    => Request, format!("C{client} reads R{to}'s executed messages");

    /// Cuts the power of every replica in a region, or restarts them.
    "fail-region" +real ["fail-region.a", "fail-region.a.off"] "a region, optionally followed by off"
    [region, off @ ..] if is_optional_off(off) => FailRegion(
        region: Region = parse_region(region)?,
        on: bool = off.is_empty()
    ), ".{region}{}", off_suffix(on)
    => switch(on, Crashed), format!("{} region {}", if on { "fail" } else { "restore" }, region.name());

    /// Cancels a `tear`, `partial-writeback`, `fail-sync` or `fail-read` that has yet to strike.
    "disarm" ["disarm.1"] "one replica"
    [at] => Disarm(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Ends(FailingFsync), format!("cancel R{at}'s armed disk faults");

    /// Kills a client's process, and starts another with the same client id. A request in flight has an unknown outcome.
    "respawn" ["respawn.c0"] "one client"
    [client] => Respawn(client: ClientId = parse_client(client)?), ".c{client}"
    => Request, format!("C{client} restarts as a new process");

    /// Asks for these members. The change waits until they respond, and a later request replaces it.
    "members" +real ["members.013"] "the id of each member"
    [ids] => Members(members: ReplicaSet = parse_members(ids)?), ".{}", members_text(members)
    => Operates, format!("change the members to {members}");

    /// Makes a primary give up its view in every group that it leads, if a successor can serve.
    "step-down" +real ["step-down.0"] "one replica"
    [at] => StepDown(at: ReplicaId = parse_replica(at)?), ".{at}"
    => Operates, format!("make R{at} step down");

    /// Leaves out the nth of this tick's story actions and random faults, counted from 1. *Watch both runs* writes it.
    "omit" ["omit.1"] "a position among this tick's story actions and random faults"
    [number] => Omit(number: u32 = parse_u32(number, 1, u32::MAX)?), ".{number}"
    => Directs, format!("leave out fault {number} of this tick");
}
