//! Parses, formats and checks the arguments of verbs.

use vsr::ReplicaSet;
use vsr::ids::{ClientId, Op, Process, REPLICAS_MAX, ReplicaId};
use vsr::journal::COPIES;
use vsr::kind::KindSet;
use vsr::mutation::Mutation;

use super::ACTION_TICKS_MAX;
use crate::prng::Stream;
use crate::regions::Region;
use crate::scenario::duration::parse_duration;
use crate::scenario::problem::{Problem, parse_u32};
use crate::scenario::script::targets::{
    Links, OP_KINDS, PacketName, WalPart, check_process, parse_kinds, parse_op, parse_replica,
};
use crate::scenario::{Cluster, Condition, MessageText, Profile, Setting, Skew, suggest};

/// An argument that says which replicas a verb acts on.
pub(crate) enum Target<'a> {
    Replica(&'a mut ReplicaId),
    Links(&'a mut Links),
}

/// A verb argument that may refer to replicas or clients, which must exist in the cluster.
pub(super) trait VerbArgument {
    fn check_in(&self, _cluster: Cluster) -> Result<(), Problem> {
        Ok(())
    }

    fn visit(&mut self, _visit: &mut dyn FnMut(Target<'_>)) {}
}

impl VerbArgument for ReplicaId {
    fn visit(&mut self, visit: &mut dyn FnMut(Target<'_>)) {
        visit(Target::Replica(self));
    }

    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        check_process(Process::Replica(*self), cluster)
    }
}

impl VerbArgument for ReplicaSet {
    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        self.iter().try_for_each(|it| it.check_in(cluster))
    }
}

impl VerbArgument for ClientId {
    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        check_process(Process::Client(*self), cluster)
    }
}

impl VerbArgument for Links {
    fn visit(&mut self, visit: &mut dyn FnMut(Target<'_>)) {
        visit(Target::Links(self));
    }

    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        self.check(cluster)
    }
}

impl VerbArgument for PacketName {
    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        self.check(cluster)
    }
}

impl VerbArgument for Condition {
    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        self.check(cluster)
    }
}

impl<T: VerbArgument> VerbArgument for Option<T> {
    fn visit(&mut self, visit: &mut dyn FnMut(Target<'_>)) {
        if let Some(argument) = self {
            argument.visit(visit);
        }
    }

    fn check_in(&self, cluster: Cluster) -> Result<(), Problem> {
        self.as_ref()
            .map_or(Ok(()), |named| named.check_in(cluster))
    }
}

impl VerbArgument for bool {}
impl VerbArgument for u8 {}
impl VerbArgument for u32 {}
impl VerbArgument for Op {}
impl VerbArgument for WalPart {}
impl VerbArgument for Stream {}
impl VerbArgument for KindSet {}
impl VerbArgument for Skew {}
impl VerbArgument for MessageText {}
impl VerbArgument for Setting {}
impl VerbArgument for Profile {}
impl VerbArgument for Mutation {}
impl VerbArgument for Region {}

pub(super) fn is_optional_off(words: &[&str]) -> bool {
    matches!(words, [] | ["off"])
}

pub(super) fn off_suffix(on: bool) -> &'static str {
    if on { "" } else { ".off" }
}

pub(super) fn timeout_suffix(ticks: Option<u32>) -> String {
    ticks.map_or(String::new(), |ticks| format!(".{ticks}"))
}

pub(super) fn op_suffix(op: Option<Op>) -> String {
    op.map_or(String::new(), |op| format!(".op{op}"))
}

pub(super) fn target_suffix(to: Option<ReplicaId>) -> String {
    to.map_or(String::new(), |to| format!(".to{to}"))
}

pub(super) fn parse_ticks(text: &str) -> Result<u32, Problem> {
    parse_duration(text, 0, ACTION_TICKS_MAX)
}

pub(super) fn parse_kinds_to_hold(links: Links, types: &str) -> Result<KindSet, Problem> {
    let kinds = parse_kinds(types)?;
    if kinds.is_empty() {
        let expected = format!("message types to hold (use release.{links} to release them)");
        return Err(Problem::invalid(types, expected));
    }
    Ok(kinds)
}

/// Parses the optional op of a `filter` or `hold`. The message types must each refer to one op.
pub(super) fn parse_optional_op(
    types: &str,
    kinds: KindSet,
    op: &[&str],
) -> Result<Option<Op>, Problem> {
    let &[op] = op else { return Ok(None) };
    let op = parse_op(op)?;
    let single_op_kinds = KindSet::from_iter(OP_KINDS);
    if kinds.without(single_op_kinds).is_empty() {
        return Ok(Some(op));
    }
    let expected = format!("message types that refer to a single op: {single_op_kinds}");
    Err(Problem::invalid(types, expected))
}

pub(super) fn parse_other_op(op: Op, text: &str) -> Result<Op, Problem> {
    let other = parse_op(text)?;
    if other == op {
        let expected = "a different op, whose slot is overwritten";
        return Err(Problem::invalid(text, expected));
    }
    Ok(other)
}

/// Parses a cluster size, which must be large enough to include `replica`.
pub(super) fn parse_replica_count(replica: ReplicaId, count: &str) -> Result<u8, Problem> {
    let count = parse_u32(count, u32::from(replica.0) + 1, u32::from(REPLICAS_MAX))?;
    Ok(u8::try_from(count).unwrap_or(REPLICAS_MAX))
}

pub(super) fn parse_target(words: &[&str]) -> Result<Option<ReplicaId>, Problem> {
    let &[target] = words else { return Ok(None) };
    parse_to_replica(target).map(Some)
}

pub(super) fn parse_to_replica(target: &str) -> Result<ReplicaId, Problem> {
    let replica = target
        .strip_prefix("to")
        .ok_or_else(|| Problem::invalid(target, "a target replica, such as to1"))?;
    parse_replica(replica)
}

pub(super) fn parse_setting(name: &str) -> Result<Setting, Problem> {
    let setting = Setting::from_name(name).ok_or_else(|| {
        let changing = Setting::all().filter(|setting| setting.changes_while_running());
        let some = "a setting, such as crash, loss or heartbeat";
        let expected = suggest::closest_or(name, changing.map(Setting::name), some);
        Problem::invalid(name, expected)
    })?;
    if !setting.changes_while_running() {
        let expected = "a setting that can change during a run, such as loss or heartbeat";
        return Err(Problem::new(setting.name(), expected));
    }
    Ok(setting)
}

pub(super) fn parse_stream(text: &str) -> Result<Stream, Problem> {
    let stream = Stream::ALL
        .into_iter()
        .find(|it| suggest::is_name(it.name(), text));
    stream.ok_or_else(|| {
        let names = Stream::ALL.map(Stream::name).join(", ");
        Problem::invalid(text, format!("one of {names}"))
    })
}

pub(super) fn parse_copy(text: &str) -> Result<u8, Problem> {
    let copy = text
        .parse()
        .ok()
        .filter(|&copy: &u8| u32::from(copy) < COPIES);
    copy.ok_or_else(|| Problem::invalid(text, "a superblock copy from 0 to 3"))
}
