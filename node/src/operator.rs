//! `vsr-node members` and `vsr-node step-down`: each gives an order, and polls the machines until it has taken effect.
//!
//! An earlier `members` command must never undo a later one. Each takes a [`Ticket`], and fails when it sees a higher one.
//! A restarted machine has forgotten the tickets, so a command also asks for only one configuration number, and fails if
//! other members get it. After a suspension, it goes on only if a machine still has its ticket.

use std::io::{Write, stdout};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, bail, ensure};
use engine::ids::{GROUP_METADATA, GROUP_PARTITION_0};
use engine::vsr::ReplicaSet;
use engine::{ReplicaId, Run, View};

use crate::client::{RemoteClient, TICK};
use crate::members::Survey;
use crate::server::micros;
use crate::status::{GroupStatus, Statuses, group_name};
use crate::wire::{Control, Ticket};
use crate::{log, random};

/// How long a poll waits for machines that may be down. A later reply counts in the next poll.
const POLL_LIMIT: Duration = Duration::from_millis(200);
/// A longer time between two polls means that this process was not running.
const SUSPENSION: Duration = Duration::from_millis(500);
/// Shorter waits are normal, and not worth a line.
const QUIET: Duration = Duration::from_secs(1);

pub(crate) struct Operator {
    client: RemoteClient,
    run: Run,
    statuses: Statuses,
    /// This command's ticket, once it has asked for members.
    ticket: Ticket,
    highest_ticket: Ticket,
    started: Instant,
    /// When it last checked its ticket. Unlike an `Instant`, this also counts the time that a laptop sleeps.
    polled: SystemTime,
    limit: Duration,
    /// What it last said that it waits for.
    logged: String,
}

impl Operator {
    /// Polls until there is a primary, or else for a second, since a lone machine may have missed a change.
    pub(crate) async fn connect(client: RemoteClient, limit: Duration) -> Result<Self> {
        let mut operator = Self {
            client,
            run: Run::default(),
            statuses: Statuses::new(),
            started: Instant::now(),
            polled: SystemTime::now(),
            limit,
            ticket: Ticket::default(),
            highest_ticket: Ticket::default(),
            logged: String::new(),
        };
        loop {
            operator.poll().await?;
            let (survey, waited) = (operator.survey(), operator.started.elapsed());
            let has_primary = |group| survey.primary(group).is_some();
            let has_reply = survey.in_group(GROUP_METADATA).next().is_some();
            if has_primary(GROUP_METADATA) && has_primary(GROUP_PARTITION_0)
                || has_reply && waited >= QUIET.min(limit)
            {
                return Ok(operator);
            }
            if let Some(error) = operator
                .client
                .wrong_addresses()
                .filter(|_| waited >= limit)
            {
                return Err(error);
            }
            ensure!(
                waited < limit,
                "no reply within {limit:?}; check --addresses, and that the replicas are running"
            );
        }
    }

    async fn poll(&mut self) -> Result<()> {
        tokio::time::sleep(TICK).await;
        let replies = self.client.status(POLL_LIMIT).await?;
        let tickets = replies.iter().flatten().map(|it| it.ticket);
        self.highest_ticket = tickets.fold(self.highest_ticket, Ticket::max);
        // A machine with a lower ticket may still act on an earlier request.
        let current = replies
            .into_iter()
            .map(|it| it.filter(|it| it.ticket >= self.ticket));
        self.statuses = current.map(|it| it.unwrap_or_default().groups).collect();
        if let Some(run) = &self.client.settings {
            self.run.clone_from(run);
        }
        Ok(())
    }

    fn survey(&self) -> Survey<'_> {
        let (run, statuses) = (&self.run, &self.statuses);
        Survey { run, statuses }
    }

    pub(crate) fn print_members(&self) -> Result<()> {
        let survey = self.survey();
        let (members, number) = (
            survey.members(),
            survey.view(GROUP_METADATA).configuration(),
        );
        writeln!(stdout(), "Members of configuration {number}: {members}.")?;
        let spares = View(0).members(self.run.cluster.replicas).without(members);
        if !spares.is_empty() {
            writeln!(stdout(), "Spares: {spares}.")?;
        }
        if survey.primary(GROUP_METADATA).is_none() {
            log("warning: no primary replied, so the members may have changed since");
        }
        Ok(())
    }

    /// Asking for the present members is no error, so that the command can be repeated after a timeout.
    pub(crate) async fn change_members(&mut self, wanted: ReplicaSet) -> Result<()> {
        let request_for = |it: Survey| it.request_for(wanted).context("cannot change the members");
        // An impossible request supersedes none.
        request_for(self.survey())?;
        let mut before = self.survey().members();
        self.take_ticket()?;
        // An earlier request may already have its handover, and so the next number.
        self.ask_until(View(0), |survey| Ok(survey.undecided()))
            .await?;
        before = before.union(self.survey().members());
        let (request, view) = (
            request_for(self.survey())?,
            self.survey().view(GROUP_METADATA),
        );
        self.ask_until(request, |survey| {
            let (number, members) = (survey.view(GROUP_METADATA).configuration(), survey.members());
            ensure!(
                number <= view.configuration() || members == wanted,
                "another request has superseded this one, and made {members} the members. Switch no machine off \
                 because of this command"
            );
            let joining = Some(survey.joining()).filter(|it| !it.is_empty());
            Ok(survey.obstacle(wanted).or(joining.map(|it| format!("{it} to join"))))
        }).await?;
        self.print_members()?;
        let removed = before.without(wanted);
        if !removed.is_empty() {
            writeln!(stdout(), "{removed} can be switched off.")?;
        } else if before == wanted && wanted.len() < self.run.cluster.replicas {
            writeln!(stdout(), "Any spare can be switched off.")?;
        }
        Ok(())
    }

    /// The clock also orders this command after those that only unreachable machines remember. The random part breaks ties.
    fn take_ticket(&mut self) -> Result<()> {
        self.polled = SystemTime::now();
        let now = micros(UNIX_EPOCH.elapsed().unwrap_or_default()).saturating_mul(1_000);
        self.ticket = Ticket(
            now.max(self.highest_ticket.0)
                .saturating_add(1 + random()? % 1_000_000),
        );
        Ok(())
    }

    /// Polls, and fails unless this is still the latest command. A poll that takes too long was suspended. Any unread
    /// reply may be stale, and the machines may since have obeyed a later command and forgotten it in a restart.
    async fn poll_for_ticket(&mut self) -> Result<()> {
        let mut resumed: Option<Instant> = None;
        loop {
            self.poll().await?;
            ensure!(
                self.highest_ticket <= self.ticket,
                "a later `vsr-node members` command has superseded this one. \
                 Switch a machine off only once that command says so"
            );
            let before = std::mem::replace(&mut self.polled, SystemTime::now());
            if before.elapsed().unwrap_or_default() > SUSPENSION {
                resumed.get_or_insert_with(Instant::now);
                self.client.reconnect()?;
            } else if resumed.is_none() || self.survey().in_group(GROUP_METADATA).next().is_some() {
                return Ok(());
            }
            ensure!(
                resumed.is_none_or(|it| it.elapsed() < 3 * QUIET),
                "no machine remembers this command after it was suspended, so another may have superseded this one. \
                 Switch no machine off, and repeat the command if you still want the change"
            );
        }
    }

    /// Repeats a request, which a restarted machine has forgotten, until there is no obstacle.
    async fn ask_until(
        &mut self,
        request: View,
        obstacle: impl Fn(Survey) -> Result<Option<String>>,
    ) -> Result<()> {
        let order = Control::WantConfiguration(request, self.ticket);
        loop {
            (0..self.run.cluster.replicas).for_each(|id| self.client.order(ReplicaId(id), &order));
            self.poll_for_ticket().await?;
            let Some(obstacle) = obstacle(self.survey())? else {
                return Ok(());
            };
            ensure!(
                self.started.elapsed() < self.limit,
                "still waiting for {obstacle} after {:?}. The request is withdrawn, but a handover that has begun goes \
                 on: switch no machine off, and repeat the command",
                self.limit
            );
            if self.started.elapsed() >= QUIET && obstacle != self.logged {
                log(format_args!("Waiting for {obstacle}."));
                self.logged = obstacle;
            }
        }
    }

    /// By default, the primary of the first topic partition steps down.
    pub(crate) async fn step_down(&mut self, id: Option<ReplicaId>) -> Result<()> {
        let id = id.or(self.survey().primary(GROUP_PARTITION_0).map(|it| it.0));
        let id =
            id.context("there is no primary; `vsr-node status` shows whether a quorum is up")?;
        let mut led = self.statuses.get(usize::from(id.0)).cloned();
        let led = led.get_or_insert_default();
        led.retain(|it| it.is_primary);
        ensure!(
            !led.is_empty(),
            "R{id} is not a primary; `vsr-node status` shows which replica is"
        );
        self.client.order(id, &Control::StepDown);
        let (asked, mut failures) = (Instant::now(), Vec::new());
        for old in led {
            failures.extend(
                self.await_successor(id, old, asked)
                    .await
                    .err()
                    .map(|it| it.to_string()),
            );
        }
        ensure!(failures.is_empty(), failures.join(". "));
        Ok(())
    }

    async fn await_successor(
        &mut self,
        id: ReplicaId,
        old: &GroupStatus,
        asked: Instant,
    ) -> Result<()> {
        let name = group_name(old.group);
        loop {
            if let Some((primary, it)) = self.survey().primary(old.group) {
                let view = it.view;
                if view > old.view {
                    ensure!(
                        primary != id,
                        "R{id} is the primary of {name} again, in view {view}"
                    );
                    return Ok(writeln!(
                        stdout(),
                        "R{primary} is the primary of {name} in view {view}."
                    )?);
                }
                // The refusal of an earlier request shows until this one has arrived.
                let is_current = old.step_down_obstacle.is_none() || asked.elapsed() >= QUIET;
                if let Some(obstacle) = it.step_down_obstacle.as_ref().filter(|_| is_current) {
                    bail!("R{id} stays the primary of {name}: stepping down needs {obstacle}");
                }
            }
            ensure!(
                self.started.elapsed() < self.limit,
                "{name} has no new primary after {:?}, but R{id} may still step down; see `vsr-node status`",
                self.limit
            );
            self.poll().await?;
        }
    }
}
