//! Plays a plan on real processes, one 10 ms tick of wall-clock time after another.

use std::collections::VecDeque;
use std::rc::Rc;
use std::time::{Duration, Instant};

use anyhow::Result;
use engine::ids::{Process, TICK_MICROS, formatted_groups};
use engine::machine::codec::{self, Answer};
use engine::sim::client::Client;
use engine::sim::client::connection::ConnectionEffect;
use engine::sim::shared;
use engine::vsr::message::{Frame, Message};
use engine::workload::{self, AuditorOptions, Auditors, Generator, PartitionSummary};
use engine::{ClientId, EventKind, GroupId, Run, Tick};
use tempfile::TempDir;

use super::history::Phase;
use super::measure::{Measurements, of_members};
use super::plan::Plan;
use super::processes::Processes;
use super::relay::{self, Relay};
use super::simulated::{Simulated, Step};
use crate::client::frame_from;
use crate::log;
use crate::members::Survey;
use crate::server::micros;
use crate::status::group_name;
use crate::wire::{Control, Record};

/// How long a story's action waits for real clients to catch up with the simulated ones.
const CATCH_UP_TICKS_MAX: u64 = 3_000;
/// A wait of this length gets a line, since the forecast did not count on it.
const QUIET_TICKS: u64 = 300;

pub(super) struct Harness {
    /// The run, with the settings that are in effect now.
    pub run: Run,
    pub now: Tick,
    started: Instant,
    timeout_ticks: u64,
    pub groups: Vec<GroupId>,
    pub processes: Processes,
    pub relay: Relay,
    pub clients: Vec<Client>,
    pub generator: Generator,
    /// They audit nothing here. The generator asks them which groups exist.
    auditors: Auditors,
    /// For each group, the end of its messages as far as clients know.
    next_offsets: Vec<u64>,
    steps: VecDeque<Step>,
    /// How many ticks later than in the simulator the remaining steps are due.
    lag: u64,
    /// False once clients have failed to catch up. Every later step would wait for the same reply.
    awaits_replies: bool,
    pub measured: Measurements,
    notes: Vec<String>,
}

pub(crate) struct Real {
    pub(super) measured: Measurements,
    pub(super) notes: Vec<String>,
    /// Whether replicas that executed the same log have different states.
    pub(super) has_diverged: bool,
    pub(super) directory: TempDir,
}

pub(crate) async fn play(plan: &Plan, simulated: &Simulated) -> Result<Real> {
    let mut harness = Harness::start(plan, simulated).await?;
    while !harness.steps.is_empty() || harness.now.0 < simulated.end.0 + harness.lag {
        harness.tick().await;
    }
    harness.measured.history.phase = Phase::Healing;
    for verb in plan.healing_verbs() {
        let _ = harness.apply(verb.into());
    }
    // A paused replica's last report is stale.
    harness.processes.forget_statuses();
    let is_converged =
        |it: &mut Harness| it.survey(|survey| it.measured.is_converged(survey, &it.clients));
    harness.measured.has_converged = harness
        .run_until("the healed cluster to converge", is_converged)
        .await;
    let has_diverged = harness.measured.has_converged && harness.has_diverged();
    if !harness.measured.has_converged {
        harness.describe_stall();
    }
    harness.measured.history.phase = Phase::FinalRead;
    let read = |it: &mut Harness| plan.partitions().all(|group| it.read_back(group));
    harness.run_until("the final read", read).await;
    Ok(Real {
        measured: harness.measured,
        notes: harness.notes,
        has_diverged,
        directory: harness.processes.stop(),
    })
}

/// Returns whether a wait is within its limit, and tells the user about a long one.
fn keeps_waiting(what: &str, ticks: u64, limit: u64) -> bool {
    if ticks == QUIET_TICKS && ticks < limit {
        let seconds = (limit * TICK_MICROS).div_ceil(1_000_000);
        log(format_args!("Waiting up to {seconds} s for {what}."));
    }
    ticks < limit
}

impl Harness {
    async fn start(plan: &Plan, simulated: &Simulated) -> Result<Self> {
        let run = plan.run.clone();
        let (listener, addresses) = relay::bind(run.cluster.replicas).await?;
        let mut processes = Processes::start(&run, addresses).await?;
        processes.poll(&run);
        let groups: Vec<_> = formatted_groups(run.cluster.partitions).collect();
        let (clients, generator) = shared::clients(&run);
        Ok(Self {
            now: Tick(0),
            started: Instant::now(),
            timeout_ticks: plan.timeout_ticks,
            relay: Relay::new(listener, processes.codec, &run),
            processes,
            clients,
            generator,
            auditors: Auditors::new(AuditorOptions {
                sessions_max: run.knobs.sessions_max,
                retention: run.retention(),
                genesis: shared::genesis_of(&run),
            }),
            next_offsets: vec![0; groups.len()],
            groups,
            steps: simulated.steps.iter().copied().collect(),
            lag: 0,
            awaits_replies: true,
            measured: Measurements::default(),
            notes: Vec::new(),
            run,
        })
    }

    pub(super) fn micros(&self) -> u64 {
        micros(self.started.elapsed())
    }

    /// Reads the processes' last reports.
    pub(super) fn survey<T>(&self, read: impl FnOnce(Survey) -> T) -> T {
        let (run, statuses) = (&self.run, &self.processes.statuses());
        read(Survey { run, statuses })
    }

    pub(super) fn note(&mut self, text: String) {
        if !self.notes.contains(&text) {
            self.notes.push(text);
        }
    }

    async fn run_until(&mut self, what: &str, condition: impl Fn(&mut Self) -> bool) -> bool {
        let began = self.now;
        while keeps_waiting(what, self.now.0 - began.0, self.timeout_ticks) {
            self.tick().await;
            if condition(self) {
                return true;
            }
        }
        false
    }

    async fn tick(&mut self) {
        let next = Duration::from_micros((self.now.0 + 1) * TICK_MICROS);
        tokio::time::sleep_until((self.started + next).into()).await;
        // Lets the connections run when the harness is behind, and does not sleep.
        tokio::task::yield_now().await;
        self.receive();
        self.now.0 += 1;
        self.run_script();
        self.repeat_wanted_members();
        self.run_clients();
        for frame in self.relay.tick(self.now) {
            match frame.to {
                Process::Replica(id) => self.processes.send_frame(id, &frame),
                Process::Client(id) => {
                    let mut effects = Vec::new();
                    self.clients[usize::from(id.0)].on_frame(self.now, &frame, &mut effects);
                    self.perform(id, effects);
                }
            }
        }
        self.processes.poll(&self.run);
    }

    /// Takes in what the processes have sent during the tick that ends.
    fn receive(&mut self) {
        for frame in self.relay.take_received() {
            self.forward(frame);
        }
        for id in self.processes.ids() {
            for record in self.processes.take_records(id) {
                match record {
                    Record::Frame(frame) => self.forward(frame),
                    Record::Control(Control::LocalRead(result)) => {
                        let (now, found) = (self.now, codec::describe_answer(&result));
                        self.note(format!(
                            "At tick {now}, a local read of R{id} returned: {found}"
                        ));
                    }
                    Record::Control(_) => {}
                }
            }
        }
        for exit in self.processes.take_exits() {
            self.note(exit);
        }
        self.measured
            .on_tick(self.micros(), &self.processes.statuses());
    }

    fn forward(&mut self, frame: Frame) {
        let exists = |process| match process {
            Process::Replica(id) => id.0 < self.run.cluster.replicas,
            Process::Client(id) => id.0 < self.run.cluster.clients,
        };
        if exists(frame.from) && exists(frame.to) && self.groups.contains(&frame.group) {
            self.relay.submit(self.now, frame);
        }
    }

    /// Without random load, a story's action also waits for the replies that preceded it in the simulator, so
    /// that a slow machine plays the same story. It always waits for a condition about members, and the script ends if that
    /// never holds: the next action may wipe a machine that is still needed.
    fn run_script(&mut self) {
        while let Some(&Step {
            action,
            tick,
            replies,
            conditions,
        }) = self.steps.front()
            && let Some(waited) = self.now.0.checked_sub(tick.0 + self.lag)
        {
            let is_behind = self.measured.history.replies < replies
                && !self.clients.iter().all(Client::is_idle);
            if is_behind && self.awaits_replies && self.run.workload.load_per_million == 0 {
                let what = format!("a reply that the simulated clients had before {action}");
                if !keeps_waiting(&what, waited, CATCH_UP_TICKS_MAX) {
                    self.note(format!("Gave up waiting for {what} at tick {}.", self.now));
                    (self.awaits_replies, self.lag) = (false, self.lag + waited);
                }
                return;
            }
            let mut conditions = conditions.into_iter().flatten();
            if let Some(unmet) = conditions.find(|&it| !self.has_reached(it)) {
                let what = format!("the condition {unmet}");
                if !keeps_waiting(&what, waited, CATCH_UP_TICKS_MAX) {
                    self.note(format!(
                        "Gave up waiting for {what} at tick {}, and ended the script.",
                        self.now
                    ));
                    self.steps.clear();
                }
                return;
            }
            self.lag += waited;
            self.steps.pop_front();
            if let Err(reason) = self.apply(action) {
                self.note(format!("Skipped {action} at tick {}: {reason}", self.now));
            }
        }
    }

    /// Runs the clients' timers and random load.
    fn run_clients(&mut self) {
        for id in (0..self.run.cluster.clients).map(ClientId) {
            let (client, mut effects) = (&mut self.clients[usize::from(id.0)], Vec::new());
            client.tick(self.now, &mut effects);
            let is_blocked = self.run.workload.serial && !client.is_idle();
            let mut ready = self.groups.clone();
            ready.retain(|&group| client.is_ready(group));
            self.perform(id, effects);
            if !is_blocked
                && self.generator.should_send(self.now, id)
                && let Some(request) = self.generator.next(id, &ready, &self.auditors)
            {
                let body = match request.action {
                    workload::Action::Poll => self.next_poll(id, request.group),
                    _ => request.body,
                };
                // Cannot fail without a target.
                let _ = self.request(id, request.group, body, None);
            }
        }
    }

    /// A poll of the newest messages, where a stale read would show.
    pub(super) fn next_poll(&mut self, client: ClientId, group: GroupId) -> Rc<[u8]> {
        let next_offset = self.next_offsets[group.0 as usize];
        let known = PartitionSummary {
            first_offset: next_offset.saturating_sub(8),
            next_offset,
            consumers: 0,
        };
        self.generator.next_poll(client, known)
    }

    pub(super) fn perform(&mut self, client: ClientId, effects: Vec<ConnectionEffect>) {
        let (micros, history) = (self.micros(), &mut self.measured.history);
        for effect in effects {
            match effect {
                ConnectionEffect::Send { to, group, message } => {
                    if let Message::Request(request) = &message {
                        history.on_request(micros, group, request);
                    }
                    let frame = frame_from((client, to), self.run.cluster.replicas, group, message);
                    self.relay.submit(self.now, frame);
                }
                ConnectionEffect::Event(EventKind::Replied {
                    group, reply, view, ..
                }) => {
                    history.on_reply(micros, group, view, &reply);
                    if reply.request.0 > 0
                        && let Ok(Answer::Sent { first, count }) = Answer::decode(&reply.result)
                    {
                        self.next_offsets[group.0 as usize] = first + u64::from(count);
                    }
                }
                ConnectionEffect::Event(_) => {}
            }
        }
    }

    /// Continues the final read of a group. Returns whether it is complete.
    fn read_back(&mut self, group: GroupId) -> bool {
        let Some(body) = self.measured.history.next_final_read(group) else {
            return true;
        };
        if self.clients[0].is_ready(group) {
            let _ = self.request(ClientId(0), group, body, None);
        }
        false
    }

    fn has_diverged(&self) -> bool {
        self.survey(|survey| {
            let members = of_members(survey);
            let mut pairs = members
                .iter()
                .flat_map(|(_, groups)| groups.iter().zip(members[0].1));
            pairs.any(|(it, first)| it.digest != first.digest)
        })
    }

    /// Notes the members that are down or have not executed what others have, and what a change of members waits for.
    fn describe_stall(&mut self) {
        let (run, statuses) = (&self.run.clone(), &self.processes.statuses());
        let survey = Survey { run, statuses };
        if let Some(obstacle) = self
            .measured
            .wanted_members
            .and_then(|it| survey.obstacle(it))
        {
            self.note(format!("The change of members waits for {obstacle}."));
        }
        for (id, groups) in of_members(survey) {
            if groups.is_empty() {
                self.note(format!("R{id} is not running."));
            }
            for it in groups {
                let peers = statuses
                    .iter()
                    .flatten()
                    .filter(|peer| peer.group == it.group);
                let head = peers.map(|peer| peer.head).max().unwrap_or_default();
                let (name, view, executed) = (group_name(it.group), it.view, it.commit_min);
                if executed < head {
                    self.note(format!(
                        "R{id} is stalled in view {view} of {name}: it has executed {executed} of {head} ops."
                    ));
                }
            }
        }
    }
}
