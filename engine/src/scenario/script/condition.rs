//! Conditions on cluster state, used by script triggers, expectations and "run until".

use std::fmt;

use vsr::ids::{Checksum, ClientId, GroupId, Op, Process, ReplicaId, RequestNumber, View};
use vsr::io::Status;

use super::group_name::GroupName;
use super::targets::{
    check_process, check_processes, parse_client, parse_op, parse_processes, parse_replica,
    replicas_of,
};
use crate::process_set::ProcessSet;
use crate::scenario::problem::{Problem, parse_u32, parse_u64};
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// The state of one replica in one group, as needed to evaluate conditions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ReplicaFacts {
    /// Whether the replica is running. A paused replica counts as running.
    pub(crate) up: bool,
    pub(crate) status: Status,
    pub(crate) view: View,
    /// The last view whose log the replica installed.
    pub(crate) log_view: View,
    /// The last op in the replica's log.
    pub(crate) head: Op,
    /// The head op's checksum, or the root's if the log is empty. Equal checksums imply equal logs.
    pub(crate) head_checksum: Checksum,
    /// The highest op that the replica has executed.
    pub(crate) commit_min: Op,
    /// The highest op that the replica knows to be committed.
    pub(crate) commit_max: Op,
    /// Whether the replica is the primary of its view and has status normal.
    pub(crate) primary: bool,
    /// The highest view for which the replica has sent a DoViewChange, in any incarnation.
    pub(crate) voted: View,
    /// The highest number of acks from backups for an op that still lacks a quorum.
    pub(crate) acks: u8,
}

/// The state of one client in one group, as needed to evaluate conditions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClientFacts {
    /// The highest request with an accepted reply, or 0 if there is none.
    pub(crate) replied: RequestNumber,
    /// Whether the client believes that it has a session.
    pub(crate) has_session: bool,
    /// The number of sessions that the client has had so far.
    pub(crate) sessions: u32,
}

/// Read-only cluster state for evaluating conditions. Called every tick, so it must be cheap.
pub(crate) trait ObservedCluster {
    fn cluster(&self) -> Cluster;
    fn groups(&self) -> &[GroupId];
    /// Resolves a group name, if that group currently exists.
    fn group(&self, name: GroupName) -> Option<GroupId>;
    /// Returns a replica's state in a group, whether it is running or crashed.
    fn replica(&self, group: GroupId, replica: ReplicaId) -> ReplicaFacts;
    fn client(&self, group: GroupId, client: ClientId) -> ClientFacts;
    /// Returns the client's highest request that the replica has executed with an effect.
    fn executed(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> RequestNumber;
    /// Whether the replica is running and its client table has a session for the client.
    fn remembers(&self, group: GroupId, replica: ReplicaId, client: ClientId) -> bool;
    /// Whether the replica's disk holds both the prepare and the header of `op`.
    fn is_on_disk(&self, group: GroupId, replica: ReplicaId, op: Op) -> bool;
    /// Returns the number of replies that all clients have accepted, excluding registrations.
    fn replies(&self, group: GroupId) -> u64;
    /// Returns the number of views started after the initial one.
    fn views_started(&self, group: GroupId) -> u64;
    /// Whether the given invariant, or any invariant if `None`, was violated in any group.
    fn violated(&self, invariant: Option<u8>) -> bool;
    /// Whether the replica is a primary that has abdicated.
    fn has_abdicated(&self, _group: GroupId, _replica: ReplicaId) -> bool {
        false
    }
    /// Returns view 0 of the configuration that the group's executed handovers lead to.
    fn configuration(&self, _group: GroupId) -> View {
        View(0)
    }
    /// Whether the replica is running, and its log ends with the handover of its configuration.
    fn is_sealed(&self, _group: GroupId, _replica: ReplicaId) -> bool {
        false
    }
    /// Whether every group has the members that were asked for, and the other machines can be switched off.
    fn is_reconfigured(&self) -> bool {
        false
    }
}

/// A group's counters at the start of a wait, for conditions such as `new-view` and `reply`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct GroupBaseline {
    replies: u64,
    views_started: u64,
    commit_max: Op,
}

impl GroupBaseline {
    pub(in crate::scenario) fn capture(observed: &impl ObservedCluster, group: GroupId) -> Self {
        Self {
            replies: observed.replies(group),
            views_started: observed.views_started(group),
            commit_max: commit_max(observed, group),
        }
    }
}

/// A predicate on the cluster, optionally negated, such as `not-r1-primary`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Condition {
    pub claim: Predicate,
    /// Whether the predicate is negated.
    pub is_denied: bool,
}

impl From<Predicate> for Condition {
    fn from(claim: Predicate) -> Self {
        let is_denied = false;
        Self { claim, is_denied }
    }
}

impl Condition {
    /// Whether the condition holds. `since` has the group's counters from when waiting began.
    pub(crate) fn holds(
        &self,
        group: GroupId,
        now: &impl ObservedCluster,
        since: &GroupBaseline,
    ) -> bool {
        self.claim.holds(group, now, since) != self.is_denied
    }

    /// Whether the condition is about one group. The others also work after the first topic
    /// partition is deleted.
    pub(crate) fn needs_group(&self) -> bool {
        !matches!(
            self.claim,
            Predicate::Violation(_)
                | Predicate::Reconfigured
                | Predicate::Replica(
                    _,
                    ReplicaCondition {
                        what: ReplicaPredicate::Up | ReplicaPredicate::Down,
                        in_view: None,
                    }
                )
        )
    }

    pub(crate) fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        self.claim.check(cluster)
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let negated = text.strip_prefix("not-");
        Ok(Self {
            claim: Predicate::parse(negated.unwrap_or(text))?,
            is_denied: negated.is_some(),
        })
    }
}

impl fmt::Display for Condition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let not = if self.is_denied { "not-" } else { "" };
        write!(f, "{not}{}", self.claim)
    }
}

/// A predicate on the cluster. Unless it names replicas, it applies to the running members.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Predicate {
    /// `primary`: some replica is the primary of its view.
    Primary,
    /// `no-primary`: no replica is the primary of its view.
    NoPrimary,
    /// `view-1`: every replica is in exactly this view.
    View(View),
    /// `new-view`: a view has started since the wait began.
    NewView,
    /// `reply`: a client has accepted a reply since the wait began.
    Reply,
    /// `replies-5`: clients have accepted at least this many replies in total.
    Replies(u64),
    /// `replied-c0-2`: this client accepted a reply to this request.
    Replied(ClientId, RequestNumber),
    /// `executed-c0-2`, `executed-c0-2-02`: every running replica, or each listed replica, has
    /// executed this request. Listed replicas must be running.
    Executed(ClientId, RequestNumber, ProcessSet),
    /// `session-c0`, `session-c0-2`: this client has a session, and has had at least this many.
    Session(ClientId, u32),
    /// `acks-1`: some primary has at least this many backup acks for an op without a quorum.
    Acks(u8),
    /// `commit`: an op has been committed since the wait began.
    Commit,
    /// `commit-5`: some replica knows this op to be committed.
    CommitAt(Op),
    /// `same-log`, `same-log-02`: all running replicas, or the listed ones, have equal and fully
    /// executed logs. Listed replicas must be running.
    SameLog(ProcessSet),
    /// `violation`, `violation-I4`: any invariant, or the given one, was violated.
    Violation(Option<u8>),
    /// `r1-…`: a condition on one replica.
    Replica(ReplicaId, ReplicaCondition),
    /// `config-2`: the handover to this configuration, or to a later one, has been executed.
    Configuration(u8),
    /// `sealed`: some replica's log ends with the handover of its configuration.
    Sealed,
    /// `reconfigured`: every group has the members that were asked for, and the other machines can be switched off.
    Reconfigured,
}

/// A condition on one replica. All except `down` and `disk` require the replica to be running.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ReplicaCondition {
    pub what: ReplicaPredicate,
    /// The view that the replica must also be in, from a suffix such as `-v1`.
    pub in_view: Option<View>,
}

/// A predicate on one replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaPredicate {
    /// `up`: the replica is running.
    Up,
    /// `down`: the replica is crashed.
    Down,
    /// `primary`: the replica is the primary of its view.
    Primary,
    /// `normal`: the replica has status normal.
    Normal,
    /// `view-change`: the replica is in a view change.
    ViewChange,
    /// `recovering`: the replica has restarted and is probing for the current view.
    Recovering,
    /// `voted-v1`: the replica has ever sent a DoViewChange for this view or a later one.
    Voted(View),
    /// `view-1`: the replica is in this view or a later one.
    View(View),
    /// `head-5`: the replica's log reaches this op.
    Head(Op),
    /// `disk-5`: the replica's disk holds this op's prepare and header. The replica may be crashed.
    Disk(Op),
    /// `commit-5`: the replica has executed this op.
    Commit(Op),
    /// `acks-1`: this primary has at least this many backup acks for an op without a quorum.
    Acks(u8),
    /// `executed-c0-2`: the replica has executed this request.
    Executed(ClientId, RequestNumber),
    /// `session-c0`: the replica's client table has a session for this client.
    Session(ClientId),
    /// `abdicated`: this primary has stopped its heartbeats, because nothing commits.
    Abdicated,
    /// `member`: the replica is a member of the configuration that it is in.
    Member,
}

impl Predicate {
    fn holds(&self, group: GroupId, now: &impl ObservedCluster, since: &GroupBaseline) -> bool {
        match *self {
            Self::Primary => running_replicas(now, group).any(|(_, facts)| facts.primary),
            Self::NoPrimary => !running_replicas(now, group).any(|(_, facts)| facts.primary),
            Self::View(view) => all_running(now, group, |_, facts| facts.view.count() == view.0),
            Self::NewView => now.views_started(group) > since.views_started,
            Self::Reply => now.replies(group) > since.replies,
            Self::Replies(count) => now.replies(group) >= count,
            Self::Replied(client, request) => now.client(group, client).replied >= request,
            Self::Executed(client, request, replicas) if replicas.is_empty() => {
                all_running(now, group, |replica, _| {
                    now.executed(group, replica, client) >= request
                })
            }
            Self::Executed(client, request, replicas) => replicas_of(replicas).all(|replica| {
                now.replica(group, replica).up && now.executed(group, replica, client) >= request
            }),
            Self::Session(client, count) => {
                let facts = now.client(group, client);
                facts.has_session && facts.sessions >= count
            }
            Self::Acks(count) => running_replicas(now, group).any(|(_, facts)| facts.acks >= count),
            Self::Commit => commit_max(now, group) > since.commit_max,
            Self::CommitAt(op) => commit_max(now, group) >= op,
            Self::SameLog(replicas) => same_log(now, group, replicas),
            Self::Violation(invariant) => now.violated(invariant),
            Self::Replica(replica, condition) => condition.holds(group, replica, now),
            Self::Configuration(number) => now.configuration(group).configuration() >= number,
            Self::Sealed => running_replicas(now, group).any(|(it, _)| now.is_sealed(group, it)),
            Self::Reconfigured => now.is_reconfigured(),
        }
    }

    fn check(&self, cluster: Cluster) -> Result<(), Problem> {
        let client = |client| check_process(Process::Client(client), cluster);
        match *self {
            Self::Replied(id, _) | Self::Session(id, _) => client(id),
            Self::Executed(id, _, replicas) => {
                client(id)?;
                check_processes(replicas, cluster)
            }
            Self::SameLog(replicas) => check_processes(replicas, cluster),
            Self::Replica(replica, condition) => {
                check_process(Process::Replica(replica), cluster)?;
                match condition.what {
                    ReplicaPredicate::Executed(id, _) | ReplicaPredicate::Session(id) => client(id),
                    _ => Ok(()),
                }
            }
            _ => Ok(()),
        }
    }

    fn parse(text: &str) -> Result<Self, Problem> {
        let words: Vec<&str> = text.split('-').collect();
        let parsed = match words.as_slice() {
            ["primary"] => Ok(Self::Primary),
            ["no", "primary"] => Ok(Self::NoPrimary),
            ["view", view] => parse_view(view).map(Self::View),
            ["new", "view"] => Ok(Self::NewView),
            ["reply"] => Ok(Self::Reply),
            ["replies", count] => parse_u64(count, 1, u64::from(u32::MAX)).map(Self::Replies),
            ["replied", client, request] => parse_request(client, request)
                .map(|(client, request)| Self::Replied(client, request)),
            ["executed", client, request, replicas @ ..] if replicas.len() <= 1 => {
                parse_request(client, request).and_then(|(client, request)| {
                    let replicas = replicas.first().map(|replicas| parse_replicas(replicas));
                    let replicas = replicas.transpose()?.unwrap_or_default();
                    Ok(Self::Executed(client, request, replicas))
                })
            }
            ["session", client] => parse_client(client).map(|client| Self::Session(client, 1)),
            ["session", client, count] => parse_client(client)
                .and_then(|client| Ok(Self::Session(client, parse_u32(count, 2, u32::MAX)?))),
            ["acks", count] => parse_acks(count).map(Self::Acks),
            ["commit"] => Ok(Self::Commit),
            ["commit", op] => parse_op(op).map(Self::CommitAt),
            ["same", "log"] => Ok(Self::SameLog(ProcessSet::default())),
            ["same", "log", replicas] => parse_replicas(replicas).map(Self::SameLog),
            ["violation"] => Ok(Self::Violation(None)),
            ["violation", invariant] => parse_invariant(invariant).map(Self::Violation),
            ["config", number] => parse_u32(number, 1, View::CONFIGURATION_MAX.into())
                .map(|it| Self::Configuration(it.try_into().unwrap_or(u8::MAX))),
            ["sealed"] => Ok(Self::Sealed),
            ["reconfigured"] => Ok(Self::Reconfigured),
            [replica, rest @ ..] if replica.starts_with('r') && !rest.is_empty() => {
                let replica = parse_replica(&replica[1..]);
                replica.and_then(|replica| {
                    let condition = ReplicaCondition::parse(rest)?;
                    Ok(Self::Replica(replica, condition))
                })
            }
            _ => Err(Problem::new("", "")),
        };
        parsed.map_err(|_| {
            let all = "a condition: primary, no-primary, view-1, new-view, reply, replies-5, replied-c0-2, \
                 executed-c0-2, executed-c0-2-02, session-c0, session-c0-2, acks-1, commit, commit-5, \
                 same-log, same-log-02, config-2, sealed, reconfigured, violation, violation-I4; or, for one replica, r1- followed by up, \
                 down, primary, normal, view-change, recovering, abdicated, member, voted-v1, view-1, head-5, disk-5, \
                 commit-5, acks-1, executed-c0-2 or session-c0 (append -v1 to primary, normal, \
                 view-change or recovering to name a view); prefix not- to negate";
            Problem::invalid(text, suggest::fix_typos(text, all))
        })
    }
}

impl ReplicaCondition {
    fn holds(self, group: GroupId, replica: ReplicaId, now: &impl ObservedCluster) -> bool {
        let facts = now.replica(group, replica);
        if self
            .in_view
            .is_some_and(|view| view.0 != facts.view.count())
        {
            return false;
        }
        match self.what {
            ReplicaPredicate::Down => return !facts.up,
            ReplicaPredicate::Disk(op) => return now.is_on_disk(group, replica, op),
            _ => {}
        }
        facts.up
            && match self.what {
                ReplicaPredicate::Up => true,
                ReplicaPredicate::Down | ReplicaPredicate::Disk(_) => false,
                ReplicaPredicate::Primary => facts.primary,
                ReplicaPredicate::Normal => facts.status == Status::Normal,
                ReplicaPredicate::ViewChange => facts.status == Status::ViewChange,
                ReplicaPredicate::Recovering => {
                    matches!(facts.status, Status::Recovering | Status::RecoveringHead)
                }
                ReplicaPredicate::Abdicated => now.has_abdicated(group, replica),
                ReplicaPredicate::Voted(view) => facts.voted.count() >= view.0,
                ReplicaPredicate::View(view) => facts.view.count() >= view.0,
                ReplicaPredicate::Member => {
                    facts.view.members(now.cluster().replicas).contains(replica)
                }
                ReplicaPredicate::Head(op) => facts.head >= op,
                ReplicaPredicate::Commit(op) => facts.commit_min >= op,
                ReplicaPredicate::Acks(count) => facts.acks >= count,
                ReplicaPredicate::Executed(client, request) => {
                    now.executed(group, replica, client) >= request
                }
                ReplicaPredicate::Session(client) => now.remembers(group, replica, client),
            }
    }

    fn parse(words: &[&str]) -> Result<Self, Problem> {
        let plain = |what| {
            Ok(Self {
                what,
                in_view: None,
            })
        };
        match words {
            ["up"] => plain(ReplicaPredicate::Up),
            ["down"] => plain(ReplicaPredicate::Down),
            ["voted", view] => plain(ReplicaPredicate::Voted(parse_prefixed_view(view)?)),
            ["view", view] if *view != "change" => plain(ReplicaPredicate::View(parse_view(view)?)),
            ["head", op] => plain(ReplicaPredicate::Head(parse_op(op)?)),
            ["disk", op] => plain(ReplicaPredicate::Disk(parse_op(op)?)),
            ["commit", op] => plain(ReplicaPredicate::Commit(parse_op(op)?)),
            ["acks", count] => plain(ReplicaPredicate::Acks(parse_acks(count)?)),
            ["executed", client, request] => {
                let (client, request) = parse_request(client, request)?;
                plain(ReplicaPredicate::Executed(client, request))
            }
            ["session", client] => plain(ReplicaPredicate::Session(parse_client(client)?)),
            ["view", "change"] => plain(ReplicaPredicate::ViewChange),
            ["primary"] => plain(ReplicaPredicate::Primary),
            ["abdicated"] => plain(ReplicaPredicate::Abdicated),
            ["member"] => plain(ReplicaPredicate::Member),
            ["normal"] => plain(ReplicaPredicate::Normal),
            ["recovering"] => plain(ReplicaPredicate::Recovering),
            [status @ .., view]
                if matches!(
                    status,
                    ["primary"] | ["normal"] | ["recovering"] | ["view", "change"]
                ) =>
            {
                Ok(Self {
                    in_view: Some(parse_prefixed_view(view)?),
                    ..Self::parse(status)?
                })
            }
            _ => Err(Problem::new("", "")),
        }
    }
}

impl fmt::Display for Predicate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Primary => f.write_str("primary"),
            Self::NoPrimary => f.write_str("no-primary"),
            Self::View(view) => write!(f, "view-{}", view.0),
            Self::NewView => f.write_str("new-view"),
            Self::Reply => f.write_str("reply"),
            Self::Replies(count) => write!(f, "replies-{count}"),
            Self::Replied(client, request) => write!(f, "replied-c{client}-{request}"),
            Self::Executed(client, request, replicas) if replicas.is_empty() => {
                write!(f, "executed-c{client}-{request}")
            }
            Self::Executed(client, request, replicas) => {
                write!(f, "executed-c{client}-{request}-{replicas}")
            }
            Self::Session(client, 0 | 1) => write!(f, "session-c{client}"),
            Self::Session(client, count) => write!(f, "session-c{client}-{count}"),
            Self::Acks(count) => write!(f, "acks-{count}"),
            Self::Commit => f.write_str("commit"),
            Self::CommitAt(op) => write!(f, "commit-{op}"),
            Self::SameLog(replicas) if replicas.is_empty() => f.write_str("same-log"),
            Self::SameLog(replicas) => write!(f, "same-log-{replicas}"),
            Self::Violation(None) => f.write_str("violation"),
            Self::Violation(Some(invariant)) => write!(f, "violation-I{invariant}"),
            Self::Replica(replica, condition) => write!(f, "r{replica}-{condition}"),
            Self::Configuration(number) => write!(f, "config-{number}"),
            Self::Sealed => f.write_str("sealed"),
            Self::Reconfigured => f.write_str("reconfigured"),
        }
    }
}

impl fmt::Display for ReplicaCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.what {
            ReplicaPredicate::Up => f.write_str("up")?,
            ReplicaPredicate::Down => f.write_str("down")?,
            ReplicaPredicate::Primary => f.write_str("primary")?,
            ReplicaPredicate::Normal => f.write_str("normal")?,
            ReplicaPredicate::ViewChange => f.write_str("view-change")?,
            ReplicaPredicate::Abdicated => f.write_str("abdicated")?,
            ReplicaPredicate::Member => f.write_str("member")?,
            ReplicaPredicate::Recovering => f.write_str("recovering")?,
            ReplicaPredicate::Voted(view) => write!(f, "voted-v{}", view.0)?,
            ReplicaPredicate::View(view) => write!(f, "view-{}", view.0)?,
            ReplicaPredicate::Head(op) => write!(f, "head-{op}")?,
            ReplicaPredicate::Disk(op) => write!(f, "disk-{op}")?,
            ReplicaPredicate::Commit(op) => write!(f, "commit-{op}")?,
            ReplicaPredicate::Acks(count) => write!(f, "acks-{count}")?,
            ReplicaPredicate::Executed(client, request) => {
                write!(f, "executed-c{client}-{request}")?
            }
            ReplicaPredicate::Session(client) => write!(f, "session-c{client}")?,
        }
        match self.in_view {
            Some(view) => write!(f, "-v{}", view.0),
            None => Ok(()),
        }
    }
}

fn running_replicas(
    now: &impl ObservedCluster,
    group: GroupId,
) -> impl Iterator<Item = (ReplicaId, ReplicaFacts)> {
    (0..now.cluster().replicas)
        .map(move |replica| (ReplicaId(replica), now.replica(group, ReplicaId(replica))))
        .filter(|(_, facts)| facts.up)
}

fn running_members(
    now: &impl ObservedCluster,
    group: GroupId,
) -> impl Iterator<Item = (ReplicaId, ReplicaFacts)> {
    let members = now.configuration(group).members(now.cluster().replicas);
    running_replicas(now, group).filter(move |&(replica, _)| members.contains(replica))
}

/// Whether `holds` is true for every running member. False, not vacuously true, if none runs.
fn all_running(
    now: &impl ObservedCluster,
    group: GroupId,
    holds: impl Fn(ReplicaId, ReplicaFacts) -> bool,
) -> bool {
    let mut running = running_members(now, group).peekable();
    running.peek().is_some() && running.all(|(replica, facts)| holds(replica, facts))
}

fn commit_max(now: &impl ObservedCluster, group: GroupId) -> Op {
    running_replicas(now, group)
        .map(|(_, facts)| facts.commit_max)
        .max()
        .unwrap_or_default()
}

fn same_log(now: &impl ObservedCluster, group: GroupId, replicas: ProcessSet) -> bool {
    if replicas_of(replicas).any(|replica| !now.replica(group, replica).up) {
        return false;
    }
    let members = now.configuration(group).members(now.cluster().replicas);
    let mut compared = running_replicas(now, group).filter(|&(replica, _)| {
        replicas.is_empty() && members.contains(replica)
            || replicas.contains(Process::Replica(replica))
    });
    let Some((_, first)) = compared.next() else {
        return false;
    };
    let complete = |facts: ReplicaFacts| facts.commit_min == facts.head;
    complete(first)
        && compared.all(|(_, facts)| {
            complete(facts)
                && facts.head == first.head
                && facts.head_checksum == first.head_checksum
        })
}

fn parse_view(text: &str) -> Result<View, Problem> {
    parse_u32(text, 0, u32::MAX).map(View)
}

fn parse_prefixed_view(text: &str) -> Result<View, Problem> {
    let digits = text
        .strip_prefix('v')
        .ok_or_else(|| Problem::invalid(text, "a view, such as v1"))?;
    parse_view(digits)
}

fn parse_acks(text: &str) -> Result<u8, Problem> {
    let count = parse_u64(text, 1, 8)?;
    u8::try_from(count).map_err(|_| Problem::invalid(text, "1 to 8"))
}

fn parse_request(client: &str, request: &str) -> Result<(ClientId, RequestNumber), Problem> {
    let request = parse_u64(request, 1, u64::from(u32::MAX))?;
    Ok((parse_client(client)?, RequestNumber(request)))
}

fn parse_replicas(text: &str) -> Result<ProcessSet, Problem> {
    let set = parse_processes(text)?;
    if replicas_of(set).count() == set.iter().count() {
        Ok(set)
    } else {
        Err(Problem::invalid(text, "replicas"))
    }
}

/// The number of the last invariant. `oracle` is a higher layer, so one of its tests checks this.
pub(in crate::scenario) const INVARIANT_MAX: u64 = 19;

fn parse_invariant(text: &str) -> Result<Option<u8>, Problem> {
    let digits = text
        .strip_prefix('I')
        .ok_or_else(|| Problem::invalid(text, "an invariant, such as I4"))?;
    let invariant = parse_u64(digits, 0, INVARIANT_MAX)?;
    Ok(u8::try_from(invariant).ok())
}

#[cfg(test)]
mod tests;
