//! Plain English for the arguments of verbs, and for conditions.

use vsr::ids::{Op, Process, ReplicaId, RequestNumber};
use vsr::kind::KindSet;

use super::condition::{Condition, Predicate, ReplicaCondition, ReplicaPredicate};
use super::skew::Skew;
use super::targets::{Links, PacketName, kinds_text};
use crate::process_set::ProcessSet;

/// Formats a process as `R2` or `C0`.
pub(crate) fn process(process: Process) -> String {
    match process {
        Process::Replica(replica) => format!("R{replica}"),
        Process::Client(client) => format!("C{client}"),
    }
}

/// Formats a duration as `1 tick` or `3 ticks`.
pub(crate) fn ticks(ticks: u64) -> String {
    match ticks {
        1 => "1 tick".to_string(),
        many => format!("{many} ticks"),
    }
}

/// Spells out numbers below ten, with `none` for zero.
pub(crate) fn numeral(number: u8) -> String {
    const WORDS: [&str; 10] = [
        "none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine",
    ];
    let word = WORDS.get(usize::from(number));
    word.map_or(number.to_string(), ToString::to_string)
}

/// Formats a count with its noun: `1 vote`, `2 votes`.
pub(crate) fn count(number: u64, thing: &str) -> String {
    let plural = if number == 1 { "" } else { "s" };
    format!("{number} {thing}{plural}")
}

/// Formats replicas as `R0`, `R0 and R2` or `R0, R1 and R2`.
pub(crate) fn list(replicas: &[ReplicaId]) -> String {
    let names: Vec<String> = replicas.iter().map(|id| format!("R{id}")).collect();
    join_with_and(&names)
}

pub(crate) fn join_with_and(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [one] => one.clone(),
        [most @ .., last] => format!("{} and {last}", most.join(", ")),
    }
}

/// Formats a request as `request #3`, or as `session registration` for request number 0.
pub(crate) fn request(request: RequestNumber) -> String {
    match request {
        RequestNumber(0) => "session registration".to_string(),
        number => format!("request #{number}"),
    }
}

/// Describes a replica's status, as the reason it ignored a message.
/// Formats a packet as `packet #57 from R0 to R1`.
pub(super) fn describe_packet(PacketName { from, to, number }: PacketName) -> String {
    format!("packet #{number} from {} to {}", process(from), process(to))
}

/// Formats a set of processes as `R0 and R1` or `C0`.
pub(super) fn describe_processes(set: ProcessSet) -> String {
    let names: Vec<String> = set.iter().map(process).collect();
    join_with_and(&names)
}

/// Formats links as `R0 to R1 and R2`.
pub(super) fn describe_links(Links { from, to }: Links) -> String {
    format!("{} to {}", describe_processes(from), describe_processes(to))
}

/// Formats message types as `Prepare and Commit messages` or `Prepare messages for op 5`.
pub(super) fn describe_message_types(kinds: KindSet, op: Option<Op>) -> String {
    let kinds = kinds_text(kinds).replace('-', " and ") + " messages";
    match op {
        None => kinds,
        Some(op) => format!("{kinds} for op {op}"),
    }
}

/// Formats a clock skew as `500 ms behind, gaining 20 ppm`.
pub(super) fn describe_skew(skew: Skew) -> String {
    let offset_ms = skew.offset_ms.unsigned_abs();
    let is = match skew.offset_ms {
        0 => "to the correct time".to_string(),
        1.. => format!("{offset_ms} ms ahead"),
        _ => format!("{offset_ms} ms behind"),
    };
    let drift_ppm = skew.drift_ppm.unsigned_abs();
    match skew.drift_ppm {
        0 => is,
        1.. => format!("{is}, gaining {drift_ppm} ppm"),
        _ => format!("{is}, losing {drift_ppm} ppm"),
    }
}

pub(super) fn describe_expectation(expected: Condition, within: Option<u32>) -> String {
    let expected = describe_condition(expected);
    match within {
        None => format!("expect that {expected}"),
        Some(0) => format!("assert that {expected}"),
        Some(wait) => {
            format!("expect within {} that {expected}", ticks(u64::from(wait)))
        }
    }
}

/// Describes a condition as a clause, such as `there is a primary`.
pub(crate) fn describe_condition(condition: Condition) -> String {
    let claim = describe_predicate(condition.claim);
    if condition.is_denied {
        format!("it is not true that {claim}")
    } else {
        claim
    }
}

fn describe_predicate(claim: Predicate) -> String {
    match claim {
        Predicate::Primary => "there is a primary".to_string(),
        Predicate::NoPrimary => "there is no primary".to_string(),
        Predicate::View(view) => format!("all replicas are in view {view}"),
        Predicate::NewView => "a new view starts".to_string(),
        Predicate::Reply => "a client gets a reply".to_string(),
        Predicate::Replies(replies) => format!("the reply count reaches {replies}"),
        Predicate::Replied(client, request) => {
            format!("C{client} has the reply to {}", self::request(request))
        }
        Predicate::Executed(client, request, replicas) => {
            let who = if replicas.is_empty() {
                "all replicas".to_string()
            } else {
                describe_replicas(replicas)
            };
            format!("{who} executed C{client}'s {}", self::request(request))
        }
        Predicate::Session(client, 0 | 1) => format!("C{client} has a session"),
        Predicate::Session(client, count) => format!("C{client} has opened {count} sessions"),
        Predicate::Acks(acks) => format!("a primary has counted {}", describe_acks(acks)),
        Predicate::Commit => "an op commits".to_string(),
        Predicate::CommitAt(op) => format!("op {op} is committed"),
        Predicate::SameLog(replicas) if replicas.is_empty() => {
            "all replicas have the same, fully executed log".to_string()
        }
        Predicate::SameLog(replicas) => {
            format!(
                "{} have the same, fully executed log",
                describe_replicas(replicas)
            )
        }
        Predicate::Violation(None) => "an invariant is violated".to_string(),
        Predicate::Violation(Some(invariant)) => format!("I{invariant} is violated"),
        Predicate::Configuration(number) => {
            format!("the handover to configuration {number} has committed")
        }
        Predicate::Sealed => "a log ends with a handover".to_string(),
        Predicate::Reconfigured => "the change of members is complete".to_string(),
        Predicate::Replica(replica, asked) => describe_replica_condition(replica, asked),
    }
}

fn describe_replica_condition(
    replica: ReplicaId,
    ReplicaCondition { what, in_view }: ReplicaCondition,
) -> String {
    let (is, preposition) = match what {
        ReplicaPredicate::Up => ("is up".to_string(), "in"),
        ReplicaPredicate::Down => ("is down".to_string(), "in"),
        ReplicaPredicate::Primary => ("is primary".to_string(), ""),
        ReplicaPredicate::Normal => ("has normal status".to_string(), "in"),
        ReplicaPredicate::ViewChange => ("is in a view change".to_string(), "to"),
        ReplicaPredicate::Recovering => ("is recovering".to_string(), "in"),
        ReplicaPredicate::Member => ("is a member".to_string(), "in"),
        ReplicaPredicate::Abdicated => ("has abdicated".to_string(), "in"),
        ReplicaPredicate::Voted(view) => (format!("has sent DoViewChange for view {view}"), "in"),
        ReplicaPredicate::View(view) => (format!("has reached view {view}"), "in"),
        ReplicaPredicate::Head(op) => (format!("has a log up to op {op}"), "in"),
        ReplicaPredicate::Disk(op) => (format!("has op {op} on disk"), "in"),
        ReplicaPredicate::Session(client) => (format!("has a session for C{client}"), "in"),
        ReplicaPredicate::Commit(op) => (format!("has executed op {op}"), "in"),
        ReplicaPredicate::Acks(acks) => (format!("has counted {}", describe_acks(acks)), "in"),
        ReplicaPredicate::Executed(client, request) => {
            let request = self::request(request);
            (format!("has executed C{client}'s {request}"), "in")
        }
    };
    match (in_view, preposition) {
        (None, _) => format!("R{replica} {is}"),
        (Some(view), "") => format!("R{replica} {is} of view {view}"),
        (Some(view), preposition) => format!("R{replica} {is} {preposition} view {view}"),
    }
}

/// Formats an ack count as `an ack from one backup` or `acks from two backups`.
fn describe_acks(acks: u8) -> String {
    match acks {
        1 => "an ack from one backup".to_string(),
        acks => format!("acks from {} backups", numeral(acks)),
    }
}

fn describe_replicas(set: ProcessSet) -> String {
    list(&Vec::from_iter(set.iter().filter_map(Process::replica)))
}
