//! A simulated client. It opens one connection per group on first use, each with its own session, request
//! numbers and one request in flight. Further requests can queue. If a replica requires a login, the client
//! logs in and resends the request.

pub mod connection;
pub(super) mod logins;
pub mod round_trip;
pub(super) mod shell;

use std::collections::VecDeque;
use std::rc::Rc;

use crate::collections::VecMap;
use crate::ids::{ClientId, GroupId, Process, ReplicaId, Tick};
use crate::sim::client::connection::{First, Lane, LaneEffect, NotSubmitted};
use crate::sim::client::logins::Logins;
use crate::vsr::login::Proof;
use crate::vsr::message::{Frame, Message, Rejection};

/// One client.
#[derive(Clone, Debug)]
pub struct Client {
    id: ClientId,
    replica_count: u8,
    request_timeout_ticks: u32,
    /// By group, ascending: few, and looked at in every tick.
    lanes: Vec<(GroupId, Lane)>,
    /// Requests that leave one by one as soon as their lane is free; no group without any.
    queues: VecMap<GroupId, VecDeque<Rc<[u8]>>>,
    /// Nothing where replicas take anybody's requests.
    logins: Option<Logins>,
    /// The account that opened each lane's session, by its place among all that the client went by.
    opened_as: VecMap<GroupId, u32>,
}

impl Client {
    /// A client that has dealt with no group yet.
    #[must_use]
    pub fn new(id: ClientId, replica_count: u8, request_timeout_ticks: u32) -> Self {
        Self {
            id,
            replica_count,
            request_timeout_ticks,
            lanes: Vec::new(),
            queues: VecMap::new(),
            logins: None,
            opened_as: VecMap::new(),
        }
    }

    /// The same, with an account to log in by.
    #[must_use]
    pub fn with_account(mut self, account: Proof) -> Self {
        self.logins = Some(Logins::new(self.id, account, self.request_timeout_ticks));
        self
    }

    /// Opens the lane of a group: the next tick asks for a session there.
    pub fn open(&mut self, group: GroupId) -> &mut Lane {
        let place = self.lanes.partition_point(|(known, _)| *known < group);
        if self
            .lanes
            .get(place)
            .is_none_or(|(known, _)| *known != group)
        {
            let (count, timeout) = (self.replica_count, self.request_timeout_ticks);
            let lane = Lane::new(self.id, group, count, timeout);
            self.lanes.insert(place, (group, lane));
        }
        &mut self.lanes[place].1
    }

    fn lane_mut(&mut self, group: GroupId) -> Option<&mut Lane> {
        let mut lanes = self.lanes.iter_mut();
        let found = lanes.find(|(known, _)| *known == group);
        found.map(|(_, lane)| lane)
    }

    /// Closes the lanes of groups that are no more: nobody is left to answer there.
    pub fn keep(&mut self, groups: &[GroupId]) {
        self.lanes.retain(|(group, _)| groups.contains(group));
        self.queues.retain(|group, _| groups.contains(group));
        self.opened_as.retain(|group, _| groups.contains(group));
    }

    /// Lets a tick pass in every lane.
    pub fn tick(&mut self, now: Tick, out: &mut Vec<LaneEffect>) {
        for (_, lane) in &mut self.lanes {
            lane.tick(now, out);
        }
    }

    /// The first tick in which [`Client::tick`] does anything, as it stands.
    #[must_use]
    pub fn next_due(&self) -> Tick {
        let due = self.lanes.iter().map(|(_, lane)| lane.next_due()).min();
        due.unwrap_or(Tick(u64::MAX))
    }

    /// Asks a group for `body` to be executed, at `target` or else at the replica taken for its
    /// primary. A lane that was not open yet asks for its session first.
    ///
    /// # Errors
    /// If the lane has no session, waits for another answer, or the cluster has no such replica.
    pub fn submit(
        &mut self,
        now: Tick,
        group: GroupId,
        body: Rc<[u8]>,
        target: Option<ReplicaId>,
        out: &mut Vec<LaneEffect>,
    ) -> Result<(), NotSubmitted> {
        if !self.must_reopen(group)
            && let Some(lane) = self.lane_mut(group)
        {
            return lane.submit(now, body, target, out);
        }
        if let Some(replica) = target.filter(|replica| replica.0 >= self.replica_count) {
            return Err(NotSubmitted::NoSuchReplica { replica });
        }
        if let Some(lane) = self.lane_mut(group) {
            lane.reopen_with(now, First { body, target }, out);
            return Ok(());
        }
        let lane = self.open(group);
        lane.begin_with(First { body, target });
        lane.tick(now, out);
        Ok(())
    }

    /// Asks a group for `body` to be executed: now, or behind whatever is under way or queues there.
    pub fn enqueue(
        &mut self,
        now: Tick,
        group: GroupId,
        body: Rc<[u8]>,
        out: &mut Vec<LaneEffect>,
    ) {
        self.queues.entry(group).or_default().push_back(body);
        self.submit_queued(now, group, out);
    }

    fn submit_queued(&mut self, now: Tick, group: GroupId, out: &mut Vec<LaneEffect>) {
        if !self.is_ready(group) {
            return;
        }
        let Some(queue) = self.queues.get_mut(&group) else {
            return;
        };
        let next = queue.pop_front();
        if queue.is_empty() {
            self.queues.remove(&group);
        }
        if let Some(body) = next {
            // The lane is free, and no replica is named.
            let _ = self.submit(now, group, body, None, out);
        }
    }

    /// Whether an idle lane's session is of another account than the one that the replica it asks takes
    /// the client for: the next will be of that.
    fn must_reopen(&mut self, group: GroupId) -> bool {
        let Some(target) = self
            .lane(group)
            .filter(|it| it.is_ready())
            .map(Lane::target)
        else {
            return false;
        };
        let Some(logins) = &mut self.logins else {
            return false;
        };
        let known_as = logins.known_as(target);
        self.opened_as.insert(group, known_as).unwrap_or(0) != known_as
    }

    /// Takes a frame.
    pub fn on_frame(&mut self, now: Tick, frame: &Frame, out: &mut Vec<LaneEffect>) {
        if self.logins.is_some() && self.is_about_login(now, frame, out) {
            return;
        }
        if let Some(lane) = self.lane_mut(frame.group) {
            lane.on_frame(now, frame, out);
            self.submit_queued(now, frame.group, out);
        }
    }

    /// Takes what a front says; false where it is for the lane.
    fn is_about_login(&mut self, now: Tick, frame: &Frame, out: &mut Vec<LaneEffect>) -> bool {
        let (Some(logins), Process::Replica(from)) = (&mut self.logins, frame.from) else {
            return false;
        };
        match &frame.message {
            Message::LoginReply { login, answer } => {
                let answer = (*login, answer.is_ok());
                if logins.on_answer(now, from, answer, out) {
                    for (_, lane) in &mut self.lanes {
                        lane.on_let_in(now, from, out);
                    }
                }
                true
            }
            Message::Eviction {
                session,
                request,
                rejection: rejection @ (Rejection::NotLoggedIn | Rejection::SessionOfAnother),
            } => {
                if logins.on_turned_away(now, from, *rejection, out) {
                    return false;
                }
                if let Some(lane) = self.lane_mut(frame.group) {
                    lane.on_turned_away(*session, *request);
                }
                true
            }
            _ => false,
        }
    }

    /// Goes by another account from now on, where replicas have a front.
    pub fn switch_account(&mut self, now: Tick, account: Proof, out: &mut Vec<LaneEffect>) {
        let to = self.asks_first();
        if let Some(logins) = &mut self.logins {
            logins.switch(now, to, account, out);
        }
    }

    /// Tries to get in with something that should be refused.
    pub fn try_out(&mut self, now: Tick, proof: Proof, out: &mut Vec<LaneEffect>) {
        let to = self.asks_first();
        if let Some(logins) = &mut self.logins {
            logins.try_out(now, to, proof, out);
        }
    }

    /// Whom it asks in the first group that it deals with.
    fn asks_first(&self) -> ReplicaId {
        let first = self.lanes.first();
        first.map_or(ReplicaId(0), |(_, lane)| lane.target())
    }

    /// Changes the knob; it counts from the last send.
    pub fn set_request_timeout_ticks(&mut self, ticks: u32) {
        self.request_timeout_ticks = ticks;
        if let Some(logins) = &mut self.logins {
            logins.set_retry_ticks(ticks);
        }
        for (_, lane) in &mut self.lanes {
            lane.set_request_timeout_ticks(ticks);
        }
    }

    /// Its name.
    #[must_use]
    pub fn id(&self) -> ClientId {
        self.id
    }

    /// Its lane in a group, where it has used one.
    #[must_use]
    pub fn lane(&self, group: GroupId) -> Option<&Lane> {
        let mut lanes = self.lanes.iter();
        let found = lanes.find(|(known, _)| *known == group);
        found.map(|(_, lane)| lane)
    }

    /// How many requests queue for a group.
    #[must_use]
    pub fn queued(&self, group: GroupId) -> usize {
        self.queues.get(&group).map_or(0, VecDeque::len)
    }

    /// Whether it waits for no group.
    #[must_use]
    pub fn is_idle(&self) -> bool {
        self.lanes.iter().all(|(_, lane)| lane.is_ready())
    }

    /// Whether [`Client::submit`] would be taken in a group.
    #[must_use]
    pub fn is_ready(&self, group: GroupId) -> bool {
        self.lane(group).is_none_or(Lane::is_ready)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{
        Checksum, GROUP_METADATA, GROUP_PARTITION_0, Incarnation, Op, Process, RequestNumber, View,
    };
    use crate::vsr::message::{Message, Operation, Reply};

    fn answer(group: GroupId, session: u64, request: u64) -> Frame {
        Frame {
            group,
            from: Process::Replica(ReplicaId(0)),
            to: Process::Client(ClientId(0)),
            replica_count: 3,
            view: View(0),
            incarnation: Incarnation(1),
            message: Message::Reply(Rc::new(Reply {
                client: ClientId(0),
                session: Op(session),
                request: RequestNumber(request),
                op: Op(session + request),
                checksum: Checksum(1),
                result: Rc::from([]),
            })),
        }
    }

    /// Group and operation of what was sent.
    fn sent(out: &mut Vec<LaneEffect>) -> Vec<(GroupId, Operation)> {
        let sent = out.drain(..).filter_map(|effect| match effect {
            LaneEffect::Send {
                group,
                message: Message::Request(request),
                ..
            } => Some((group, request.operation)),
            _ => None,
        });
        sent.collect()
    }

    #[test]
    fn a_lane_opens_on_first_use_and_then_makes_its_first_request() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        client.tick(Tick(1), &mut out);
        assert!(out.is_empty(), "no lane, no session");
        let group = GROUP_METADATA;
        assert!(client.is_ready(group));
        let body: Rc<[u8]> = Rc::from([7]);
        client.submit(Tick(2), group, body, None, &mut out).unwrap();
        assert_eq!(sent(&mut out), [(group, Operation::Register)]);
        assert!(!client.is_ready(group));
        client.on_frame(Tick(3), &answer(group, 5, 0), &mut out);
        assert_eq!(sent(&mut out), [(group, Operation::Machine)]);
        client.on_frame(Tick(4), &answer(group, 5, 1), &mut out);
        assert!(client.is_ready(group));
    }

    #[test]
    fn lanes_know_nothing_of_each_other() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        client.open(GROUP_METADATA);
        client.open(GROUP_PARTITION_0);
        client.tick(Tick(1), &mut out);
        assert_eq!(sent(&mut out).len(), 2);
        client.on_frame(Tick(2), &answer(GROUP_PARTITION_0, 5, 0), &mut out);
        assert!(client.is_ready(GROUP_PARTITION_0));
        assert!(!client.is_ready(GROUP_METADATA));
        assert_eq!(client.lane(GROUP_PARTITION_0).unwrap().session(), Op(5));
        assert_eq!(client.lane(GROUP_METADATA).unwrap().session(), Op(0));
    }

    #[test]
    fn a_lane_that_is_not_open_refuses_a_replica_that_is_not_there() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let replica = ReplicaId(3);
        let refused = client.submit(
            Tick(1),
            GROUP_METADATA,
            Rc::from([]),
            Some(replica),
            &mut Vec::new(),
        );
        assert_eq!(refused, Err(NotSubmitted::NoSuchReplica { replica }));
        assert!(client.lane(GROUP_METADATA).is_none());
    }

    #[test]
    fn what_is_enqueued_leaves_in_order_as_soon_as_the_lane_is_free() {
        let mut client = Client::new(ClientId(0), 3, 200);
        let mut out = Vec::new();
        let group = GROUP_PARTITION_0;
        client.open(group);
        client.tick(Tick(1), &mut out);
        for body in [7, 8] {
            client.enqueue(Tick(1), group, Rc::from([body]), &mut out);
        }
        assert_eq!(sent(&mut out), [(group, Operation::Register)]);
        assert_eq!(client.queued(group), 2);
        for (request, body) in (0..).zip([Some(7), Some(8), None]) {
            client.on_frame(Tick(2), &answer(group, 5, request), &mut out);
            let asked = client.lane(group).unwrap().waiting_for();
            assert_eq!(asked.map(|body| body[0]), body);
        }
        assert_eq!((client.queued(group), client.is_ready(group)), (0, true));
        client.enqueue(Tick(3), group, Rc::from([9]), &mut out);
        assert_eq!((client.queued(group), client.is_ready(group)), (0, false));
    }

    #[test]
    fn a_client_that_is_turned_away_logs_in_and_sends_the_same_request_again() {
        let account = Proof::Password {
            name: Rc::from("root"),
            password: Rc::from(*b"root"),
        };
        let mut client = Client::new(ClientId(0), 3, 200).with_account(account);
        let mut out = Vec::new();
        let group = GROUP_PARTITION_0;
        client.open(group);
        client.tick(Tick(1), &mut out);
        client.on_frame(Tick(2), &answer(group, 5, 0), &mut out);
        let body: Rc<[u8]> = Rc::from([7]);
        client.submit(Tick(3), group, body, None, &mut out).unwrap();
        out.clear();
        let say = |message| Frame {
            message,
            ..answer(group, 5, 1)
        };
        let refusal = Message::Eviction {
            session: Op(5),
            request: RequestNumber(1),
            rejection: Rejection::NotLoggedIn,
        };
        client.on_frame(Tick(4), &say(refusal), &mut out);
        let [LaneEffect::Send { message, .. }] = &out[..] else {
            panic!("{out:?}");
        };
        assert!(matches!(message, Message::Login(_)), "{message:?}");
        out.clear();
        let login = 1;
        let answer = Ok(crate::ids::UserId(1));
        let welcome = Message::LoginReply { login, answer };
        client.on_frame(Tick(5), &say(welcome), &mut out);
        let [_, LaneEffect::Send { message, .. }] = &out[..] else {
            panic!("{out:?}");
        };
        let Message::Request(request) = message else {
            panic!("{message:?}");
        };
        assert_eq!(
            (request.session, request.request),
            (Op(5), RequestNumber(1))
        );
    }
}
