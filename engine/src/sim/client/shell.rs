//! The client side of the request shell: the initial account, random logins and known credentials. Inactive
//! unless the run enables the shell.

use std::rc::Rc;

use crate::digest::checksum_bytes;
use crate::ids::{ClientId, GROUP_METADATA, RequestNumber};
use crate::prng::Seeds;
use crate::scenario::Run;
use crate::shard::secrets::Secrets;
use crate::sim::client::Client;
use crate::sim::client::connection::LaneEffect;
use crate::sim::simulator::Simulator;
use crate::trace::EventKind;
use crate::vsr::login::Proof;
use crate::workload::DrawnLogin;

/// What the user root begins with, and keeps.
pub(in crate::sim) const ROOT_PASSWORD: &[u8] = b"root";

/// What replicas hash secrets with, where clients log in.
pub(in crate::sim) fn secrets_of(run: &Run) -> Option<Secrets> {
    let is_on = run.workload.shell;
    is_on.then(|| Secrets::new(Seeds::derive(run.seed).workload))
}

/// Gives a client the account that is always there, where it needs one.
pub(in crate::sim) fn with_account(client: Client, run: &Run) -> Client {
    if !run.workload.shell {
        return client;
    }
    client.with_account(Proof::Password {
        name: Rc::from("root"),
        password: Rc::from(ROOT_PASSWORD),
    })
}

impl Simulator {
    /// Lets a client log in of its own accord, where its luck says so.
    pub(in crate::sim) fn let_log_in(&mut self, client: ClientId, effects: &mut Vec<LaneEffect>) {
        let drawn = {
            let record = self.world.record.borrow();
            self.generator
                .next_login(self.tick, client, &record.auditors)
        };
        let asker = &mut self.clients[usize::from(client.0)];
        match drawn {
            None => {}
            Some(DrawnLogin::Switch(account)) => asker.switch_account(self.tick, account, effects),
            Some(DrawnLogin::TryOut(proof)) => asker.try_out(self.tick, proof, effects),
        }
    }

    /// A client's event as auditors must see it: a log holds hashes where the client sent secrets.
    pub(in crate::sim) fn as_logged(&self, mut event: EventKind) -> EventKind {
        let EventKind::Requested {
            client,
            group: GROUP_METADATA,
            request: RequestNumber(1..),
            body_checksum,
            ..
        } = &mut event
        else {
            return event;
        };
        let Some(secrets) = secrets_of(&self.run) else {
            return event;
        };
        let lane = self.clients[usize::from(client.0)].lane(GROUP_METADATA);
        let Some(body) = lane.and_then(|lane| lane.waiting_for()) else {
            return event;
        };
        let sealed = secrets.seal(body);
        if let Some(sealed) = &sealed {
            *body_checksum = checksum_bytes(&sealed.body);
        }
        let hashed = sealed.map_or_else(Vec::new, |sealed| sealed.hashed);
        let auditors = &mut self.world.record.borrow_mut().auditors;
        auditors.asked(self.tick, body, &hashed);
        event
    }
}
