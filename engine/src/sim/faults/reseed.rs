//! Reseeds the PRNG streams from a tick onwards. Earlier draws are unaffected, so packets in flight keep
//! their delivery times.

use crate::ids::ReplicaId;
use crate::prng::{Seeds, Stream};
use crate::shard::boot::jitter;
use crate::sim::simulator::Simulator;

impl Simulator {
    pub(in crate::sim) fn change_luck(&mut self, luck: u32) {
        for stream in Stream::ALL {
            self.reseed(luck, stream);
        }
    }

    pub(in crate::sim) fn reseed(&mut self, luck: u32, stream: Stream) {
        let seed = *Seeds::derive(self.run.seed).with_luck(luck).of_mut(stream);
        *self.seeds.of_mut(stream) = seed;
        let replicas = self.replica_ids();
        match stream {
            Stream::Network => self.network.set_seed(seed),
            Stream::Workload => self.generator.set_seed(seed),
            Stream::Executor => self.choices.set_seed(seed),
            Stream::Disk => replicas.for_each(|replica| self.world.disk(replica).set_seed(seed)),
            Stream::Jitter => replicas.for_each(|replica| self.redraw_jitter(replica)),
            // These are read from `seeds` at each draw.
            Stream::EntryShard | Stream::Faults | Stream::Clock => {}
        }
    }

    /// A replica that runs keeps a stream of its own for as long as it lives.
    fn redraw_jitter(&self, replica: ReplicaId) {
        let place = &self.places[usize::from(replica.0)];
        let Some(boot) = &place.boot else {
            return;
        };
        boot.jitter_seed.set(self.seeds.jitter);
        for hosted in place.host.all() {
            let core = &mut hosted.group().borrow_mut().replica;
            core.set_jitter(jitter(self.seeds.jitter, core.roster(), boot.life));
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::ids::Tick;
    use crate::testing::{notes, played, session};
    use crate::vsr::events::note::Note;
    use crate::vsr::timeout::Timer;

    const RUN: &str =
        "v=1&seed=7&clients=3&load=0.2&faults=heavy&cluster-crash=0.01&cluster-restart=0.02";

    fn hashes(link: &str) -> [u64; 2] {
        let mut session = session(link);
        [500, 500].map(|ticks| {
            session.advance_ticks(ticks);
            session.hash()
        })
    }

    #[test]
    fn another_luck_changes_what_comes_and_nothing_before() {
        let with = |luck: u32| hashes(&format!("{RUN}&act=501.luck.{luck}"));
        let plain = hashes(RUN);
        let (one, other) = (with(1), with(2));
        assert_eq!([one[0], other[0]], [plain[0]; 2]);
        assert_ne!(one[1], other[1]);
        assert_eq!(with(1), one, "a luck is the same each time");
    }

    #[test]
    fn a_replica_that_runs_has_the_new_luck_too() {
        // Nothing but its back-off is left to chance when it sends a write that nobody acknowledges.
        let resends = |luck: u32| -> Vec<Tick> {
            let acts = format!("90.filter.0to12.Prepare_98.luck.{luck}_99.write.c0");
            let run = played(
                &format!("v=1&seed=7&delay-mean=1&load=0&do=0.warm.1&act={acts}"),
                500,
            );
            let notes = notes(&run).into_iter();
            let resend = |note: &Note| {
                matches!(
                    note,
                    Note::TimerFired {
                        timer: Timer::PrepareResend,
                        ..
                    }
                )
            };
            notes
                .filter(|it| resend(&it.note))
                .map(|it| it.tick)
                .collect()
        };
        assert!(resends(1).len() > 1);
        assert_ne!(resends(1), resends(2));
    }
}
