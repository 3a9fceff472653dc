//! The regions that replicas and clients are in, and the delays between them.

use std::fmt;

use vsr::ids::{Process, REPLICAS_MAX};

/// The settings of regions. Change them through [`Setting`](crate::Setting).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Regions {
    pub(crate) replicas: Placement,
    pub(crate) clients: Placement,
    pub(crate) latency: Latencies,
    pub(crate) delays: RegionDelays,
}

/// Everything is in one region.
impl Default for Regions {
    fn default() -> Self {
        Self {
            replicas: Placement(1),
            clients: Placement(1),
            latency: Latencies(4),
            delays: RegionDelays::NONE,
        }
    }
}

impl Regions {
    /// Returns the region that a replica or client is in.
    #[must_use]
    pub fn region_of(self, process: Process) -> Region {
        match process {
            Process::Replica(replica) => self.replicas.region_at(replica.0),
            Process::Client(client) => self.clients.region_at(client.0),
        }
    }

    /// Returns the ticks that their regions add to each packet between two processes.
    #[must_use]
    pub(crate) fn latency_ticks(self, from: Process, to: Process) -> u8 {
        self.latency
            .between(self.region_of(from), self.region_of(to))
    }
}

/// The random delays that come on top of the latency between regions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RegionDelays {
    /// Each packet is delayed by up to this much.
    pub(crate) jitter_ticks: u8,
    /// The probability that a region has a latency spike in a given second.
    pub(crate) spike_per_million: u32,
    /// A spike delays all packets to and from its region equally, by up to this much.
    pub(crate) spike_ticks_max: u8,
}

impl RegionDelays {
    pub(crate) const NONE: Self = Self {
        jitter_ticks: 0,
        spike_per_million: 0,
        spike_ticks_max: 50,
    };

    /// The most that they add to a packet.
    pub(crate) fn ticks_max(self) -> u32 {
        let spike = u32::from(self.spike_ticks_max) * self.spike_per_million.min(1);
        u32::from(self.jitter_ticks) + spike
    }
}

/// A group of machines that fail together, and are far from the other groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Region {
    A,
    B,
    C,
}

impl Region {
    pub(crate) const ALL: [Self; 3] = [Self::A, Self::B, Self::C];

    pub(crate) fn from_letter(letter: u8) -> Option<Self> {
        let index = letter.to_ascii_lowercase().checked_sub(b'a')?;
        Self::ALL.get(usize::from(index)).copied()
    }

    /// The name in prose, such as `A`.
    #[must_use]
    pub(crate) fn name(self) -> &'static str {
        ["A", "B", "C"][self as usize]
    }
}

/// Formats the region in URL and script syntax, such as `a`.
impl fmt::Display for Region {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(["a", "b", "c"][*self as usize])
    }
}

/// A pattern of regions that repeats for as many replicas or clients as there are. The values 1 to 3
/// stand for that many regions in turn. Any other has two zero bits, then two bits per region.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Placement(pub(crate) u32);

impl Placement {
    pub(crate) const LENGTH_MAX: usize = REPLICAS_MAX as usize;

    /// `pattern` must have 1 to [`Self::LENGTH_MAX`] regions.
    pub(crate) fn of(pattern: &[Region]) -> Self {
        let mut presets = (1..=3).map(Self);
        let is_pattern = |it: &Self| {
            (0..it.len())
                .map(|at| it.region_at(at))
                .eq(pattern.iter().copied())
        };
        presets.find(is_pattern).unwrap_or_else(|| {
            let regions = pattern.iter().rev();
            Self(regions.fold(0, |bits, &it| (bits | (it as u32 + 1)) << 2))
        })
    }

    pub(crate) fn is_preset(self) -> bool {
        self.0 <= 3
    }

    pub(crate) fn len(self) -> u8 {
        let length = if self.is_preset() {
            self.0
        } else {
            self.0.ilog2() / 2
        };
        u8::try_from(length).unwrap_or(1).max(1)
    }

    pub(crate) fn region_at(self, index: u8) -> Region {
        let position = index % self.len();
        if self.is_preset() {
            return Region::ALL[usize::from(position)];
        }
        let bits = (self.0 >> (2 + 2 * position)) & 3;
        Region::ALL[bits.saturating_sub(1) as usize]
    }
}

/// The one-way latencies between regions, in ticks. A value below 256 applies to every pair. Any
/// other has a byte each for A–B, A–C and B–C, and then a 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Latencies(pub(crate) u32);

impl Latencies {
    /// One second. The default timeouts, to which the quiesce phase can fall back, must allow for it.
    pub(crate) const TICKS_MAX: u8 = 100;

    pub(crate) fn of([ab, ac, bc]: [u8; 3]) -> Self {
        if ab == ac && ac == bc {
            return Self(ab.into());
        }
        Self(u32::from_le_bytes([ab, ac, bc, 1]))
    }

    pub(crate) fn by_pair(self) -> [u8; 3] {
        match self.0.to_le_bytes() {
            [all, 0, 0, 0] => [all; 3],
            [ab, ac, bc, _] => [ab, ac, bc],
        }
    }

    pub(crate) fn between(self, one: Region, other: Region) -> u8 {
        if one == other {
            return 0;
        }
        self.by_pair()[one as usize + other as usize - 1]
    }
}
