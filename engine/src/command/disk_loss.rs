//! Converts Iggy's probability that a restart loses files into `wipe`, a rate per tick of downtime.

use super::{Flag, RunFlags};
use crate::error::InputError;
use crate::scenario::{MILLION, Run, Setting};

impl RunFlags {
    /// The flag that gives a probability of loss per restart, and its value in ppm.
    pub(super) fn disk_loss(&self) -> Result<Option<(Flag, u32)>, InputError> {
        let mut given = [Flag::PartitionLossProb, Flag::MetadataLossProb]
            .into_iter()
            .filter_map(|flag| Some((flag, self.value(flag)?)));
        let Some((flag, text)) = given.next() else {
            return Ok(None);
        };
        if let Some(other) = given
            .next()
            .map(|it| it.0)
            .or(self.flag_that_set(Setting::Wipe))
        {
            let other = match other {
                Flag::Set => "--set wipe",
                other => other.name(),
            };
            let found = format!("given with {other}");
            let expected = "only one of them, since both wipe the whole disk";
            return Err(InputError::new(flag.name(), found, expected));
        }
        let per_million = Setting::Wipe.value_from_text(flag.name(), text)?;
        Ok(Some((flag, per_million)))
    }

    /// Call it once `run` has its restart rates.
    pub(super) fn apply_disk_loss(&self, run: &mut Run) -> Result<(), InputError> {
        if let Some((_, per_million)) = self.disk_loss()? {
            Setting::Wipe.write(wipe_rate(per_million, run), run);
        }
        Ok(())
    }

    pub(super) fn disk_loss_warning(&self, run: &Run) -> Option<String> {
        let (flag, _) = self.disk_loss().ok()?.filter(|it| it.1 > 0)?;
        let flag = flag.name();
        Some(match Setting::Wipe.read(run) {
            0 => format!("{flag} does nothing without --restart-prob"),
            _ => format!("{flag} wipes the whole disk, and becomes the URL key wipe"),
        })
    }
}

/// The least rate at which a downtime has a wipe with probability `loss`. Both are in ppm.
fn wipe_rate(loss: u32, run: &Run) -> u32 {
    let faults = &run.faults;
    let restart = (faults.restart_per_million + faults.cluster_restart_per_million).min(MILLION);
    if restart == 0 {
        return 0;
    }
    if loss == 0 || loss == MILLION {
        return loss;
    }
    let fraction = |per_million| f64::from(per_million) / f64::from(MILLION);
    // A downtime is a fixed minimum, and then a geometric wait for the restart.
    let survives = |rate| {
        let (tick, restart) = (1.0 - fraction(rate), fraction(restart));
        let minimum = (0..faults.crash_stability_ticks.max(1)).fold(1.0, |all, _| all * tick);
        minimum * restart / (1.0 - tick * (1.0 - restart))
    };
    let (mut low, mut high) = (1, loss);
    while low < high {
        let middle = low.midpoint(high);
        match survives(middle) <= 1.0 - fraction(loss) {
            true => high = middle,
            false => low = middle + 1,
        }
    }
    low
}
