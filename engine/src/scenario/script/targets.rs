//! Parses and formats the targets of actions: processes (`01`, `0c0`), links (`0to12`), message types
//! (`Prepare-Commit`) and single packets (`0to1.57`).

use std::fmt;

use vsr::ReplicaSet;
use vsr::ids::{CLIENTS_MAX, ClientId, Op, Process, REPLICAS_MAX, ReplicaId};
use vsr::kind::KindSet;
use vsr::message::MessageKind;

use crate::error::InputError;
use crate::process_set::ProcessSet;
use crate::scenario::problem::{Problem, parse_u64};
use crate::scenario::suggest;
use crate::scenario::values::Cluster;

/// Parses a set of replicas and clients, such as `01` or `0c0`.
pub(crate) fn parse_processes(text: &str) -> Result<ProcessSet, Problem> {
    let wrong = || {
        Problem::invalid(
            text,
            "replica digits and c-prefixed clients, such as 01 or 2c0",
        )
    };
    let mut set = ProcessSet::default();
    let mut client = false;
    for character in text.chars() {
        if character == 'c' && !client {
            client = true;
            continue;
        }
        let digit = character.to_digit(10).ok_or_else(wrong)?;
        let digit = u8::try_from(digit).map_err(|_| wrong())?;
        let process = if client {
            (digit < CLIENTS_MAX).then_some(Process::Client(ClientId(digit)))
        } else {
            (digit < REPLICAS_MAX).then_some(Process::Replica(ReplicaId(digit)))
        }
        .ok_or_else(wrong)?;
        if set.contains(process) {
            return Err(wrong());
        }
        set.insert(process);
        client = false;
    }
    if set.is_empty() || client {
        return Err(wrong());
    }
    Ok(set)
}

pub(crate) fn check_processes(set: ProcessSet, cluster: Cluster) -> Result<(), Problem> {
    set.iter()
        .try_for_each(|process| check_process(process, cluster))
}

pub(crate) fn replicas_of(set: ProcessSet) -> impl Iterator<Item = ReplicaId> {
    set.iter().filter_map(|process| match process {
        Process::Replica(replica) => Some(replica),
        Process::Client(_) => None,
    })
}

pub(crate) fn check_process(process: Process, cluster: Cluster) -> Result<(), Problem> {
    let (kind, index, count, prefix) = match process {
        Process::Replica(ReplicaId(replica)) => ("replica", replica, cluster.replicas, ""),
        Process::Client(ClientId(client)) => ("client", client, cluster.clients, "c"),
    };
    if index < count {
        return Ok(());
    }
    let expected = match count {
        1 => format!("{kind} {prefix}0, the only one"),
        _ => format!("a {kind} from {prefix}0 to {prefix}{}", count - 1),
    };
    Err(Problem::new(format!("{kind} {process}"), expected))
}

/// Parses a replica, such as `2`.
pub(crate) fn parse_replica(text: &str) -> Result<ReplicaId, Problem> {
    let value = parse_u64(text, 0, u64::from(REPLICAS_MAX - 1))
        .ok()
        .filter(|_| text.len() == 1)
        .and_then(|value| u8::try_from(value).ok())
        .ok_or_else(|| Problem::invalid(text, "a replica, 0 to 8"))?;
    Ok(ReplicaId(value))
}

/// Parses a client, such as `c0`.
pub(crate) fn parse_client(text: &str) -> Result<ClientId, Problem> {
    let members = parse_processes(text).map(|set| set.iter().collect::<Vec<_>>());
    match members.as_deref() {
        Ok([Process::Client(client)]) => Ok(*client),
        _ => Err(Problem::invalid(text, "a client, c0 to c7")),
    }
}

/// Parses an op number, written as `op5` or `5`.
pub(crate) fn parse_op(text: &str) -> Result<Op, Problem> {
    let digits = text.strip_prefix("op").unwrap_or(text);
    parse_u64(digits, 1, u64::from(u32::MAX))
        .map(Op)
        .map_err(|_| Problem::invalid(text, "an op number of at least 1, such as op5"))
}

/// The part of an op's WAL entry to corrupt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WalPart {
    Prepare,
    /// The redundant copy of the header, which is stored apart from the prepare.
    Header,
    Both,
}

impl WalPart {
    pub(crate) const ALL: [Self; 3] = [Self::Prepare, Self::Header, Self::Both];

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        Self::ALL
            .into_iter()
            .find(|part| part.name() == text)
            .ok_or_else(|| Problem::invalid(text, "prepare, header or both"))
    }

    fn name(self) -> &'static str {
        match self {
            Self::Prepare => "prepare",
            Self::Header => "header",
            Self::Both => "both",
        }
    }
}

impl fmt::Display for WalPart {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A set of directed network links, from each sender to each receiver.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Links {
    pub from: ProcessSet,
    pub to: ProcessSet,
}

impl Links {
    /// Creates the links from each of `from` to each of `to`. Use [`Process`] to mix replicas and
    /// clients on one side.
    ///
    /// # Errors
    /// If an id is too high for any cluster.
    pub fn new(
        from: impl IntoIterator<Item: Into<Process>>,
        to: impl IntoIterator<Item: Into<Process>>,
    ) -> Result<Self, InputError> {
        Ok(Self {
            from: checked_set(from)?,
            to: checked_set(to)?,
        })
    }

    /// Iterates over the links. There are none from a process to itself or between clients.
    pub fn iter(self) -> impl Iterator<Item = (Process, Process)> {
        self.from.iter().flat_map(move |from| {
            self.to
                .iter()
                .filter(move |&to| is_link(from, to))
                .map(move |to| (from, to))
        })
    }

    pub(crate) fn parse(text: &str) -> Result<Self, Problem> {
        let wrong = || Problem::invalid(text, "a network link, such as 0to1, c0to1 or 0to12");
        let (from, to) = text.split_once("to").ok_or_else(wrong)?;
        let set = Self {
            from: parse_processes(from).map_err(|_| wrong())?,
            to: parse_processes(to).map_err(|_| wrong())?,
        };
        if set.iter().next().is_none() {
            return Err(wrong());
        }
        Ok(set)
    }

    pub(crate) fn check(self, cluster: Cluster) -> Result<(), Problem> {
        check_processes(self.from, cluster)?;
        check_processes(self.to, cluster)
    }
}

fn checked_set(
    processes: impl IntoIterator<Item: Into<Process>>,
) -> Result<ProcessSet, InputError> {
    let largest = Cluster {
        replicas: REPLICAS_MAX,
        clients: CLIENTS_MAX,
        partitions: 1,
    };
    let mut set = ProcessSet::default();
    for process in processes.into_iter().map(Into::into) {
        check_process(process, largest).map_err(|problem| problem.at("links"))?;
        set.insert(process);
    }
    Ok(set)
}

fn is_link(from: Process, to: Process) -> bool {
    from != to && !matches!((from, to), (Process::Client(_), Process::Client(_)))
}

impl fmt::Display for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.from.fmt(f)?;
        f.write_str("to")?;
        self.to.fmt(f)
    }
}

/// Parses the two sides of a network partition, such as `01-2`.
pub(crate) fn parse_sides(text: &str) -> Result<Links, Problem> {
    let wrong = || Problem::invalid(text, "two sides that do not overlap, such as 01-2");
    let (from, to) = text.split_once('-').ok_or_else(wrong)?;
    let from = parse_processes(from).map_err(|_| wrong())?;
    let to = parse_processes(to).map_err(|_| wrong())?;
    let sides = Links { from, to };
    if !from.intersection(to).is_empty() || sides.iter().next().is_none() {
        return Err(wrong());
    }
    Ok(sides)
}

fn all_kinds() -> KindSet {
    MessageKind::ALL.into_iter().collect()
}

/// The message types that refer to a single op.
pub(crate) const OP_KINDS: [MessageKind; 4] = [
    MessageKind::Prepare,
    MessageKind::PrepareOk,
    MessageKind::Reply,
    MessageKind::RepairPrepare,
];

/// Parses a set of message types: `Prepare-Commit`, `all` or `none`.
pub(crate) fn parse_kinds(text: &str) -> Result<KindSet, Problem> {
    match text {
        "none" => return Ok(KindSet::default()),
        "all" => return Ok(all_kinds()),
        _ => {}
    }
    text.split('-')
        .map(MessageKind::from_name)
        .collect::<Option<KindSet>>()
        .ok_or_else(|| {
            let names = MessageKind::ALL.map(MessageKind::name);
            let some = "all, none, or message types joined by -, such as Prepare-Commit";
            Problem::invalid(text, suggest::fix_typos_with(text, &names, some))
        })
}

/// Formats a set of message types, using `all` for the full set.
pub(crate) fn kinds_text(kinds: KindSet) -> String {
    if kinds == all_kinds() {
        "all".to_owned()
    } else {
        kinds.to_string()
    }
}

/// Identifies a packet by its link and sequence number, such as `0to1.57`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PacketName {
    pub from: Process,
    pub to: Process,
    /// The packet's 1-based sequence number on the link.
    pub number: u64,
}

impl PacketName {
    pub(crate) fn parse(link: &str, packet: &str) -> Result<Self, Problem> {
        let links: Vec<_> = Links::parse(link)?.iter().collect();
        let [(from, to)] = links.as_slice() else {
            return Err(Problem::invalid(link, "a single link, such as 0to1"));
        };
        Ok(Self {
            from: *from,
            to: *to,
            number: parse_u64(packet, 1, u64::from(u32::MAX))?,
        })
    }

    pub(crate) fn check(self, cluster: Cluster) -> Result<(), Problem> {
        check_process(self.from, cluster)?;
        check_process(self.to, cluster)
    }
}

impl fmt::Display for PacketName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}to{}.{}", self.from, self.to, self.number)
    }
}

/// Parses the members of a configuration: `013`, or as people also write them, `0,1,3` or `R0 R1 R3`.
pub(in crate::scenario) fn parse_members(text: &str) -> Result<ReplicaSet, Problem> {
    let mut members = ReplicaSet::NONE;
    let mut ids = text
        .chars()
        .filter(|it| !matches!(it, 'r' | 'R' | ',' | ' ' | '+'));
    let are_ids = ids.all(|id| {
        let id = id
            .to_digit(REPLICAS_MAX.into())
            .and_then(|it| u8::try_from(it).ok());
        id.is_some_and(|it| members.insert(ReplicaId(it)))
    });
    if !are_ids || members.is_empty() {
        return Err(Problem::invalid(
            text,
            "the id of each member, once, such as 013",
        ));
    }
    Ok(members)
}

pub(in crate::scenario) fn members_text(members: ReplicaSet) -> String {
    members.iter().map(|it| char::from(b'0' + it.0)).collect()
}
