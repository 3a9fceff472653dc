//! What an oracle says when a property is broken, and the book that keeps it. Must never know how a
//! property is checked.

use std::rc::Rc;

use serde::{Serialize, Serializer};

use super::explain::causes::Causes;
use super::explain::request_owners::People;
use super::property::{Invariant, PROPERTIES};
use crate::ids::{GroupId, Op, ReplicaId, TICK_MICROS, Tick};
use crate::process_set::members;
use crate::trace::Violated;

/// A small set of replicas. Written as a list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Replicas(u16);

impl Replicas {
    /// Nobody.
    pub const NONE: Self = Self(0);
    /// Everybody.
    pub const ALL: Self = Self(u16::MAX);

    /// One replica.
    #[must_use]
    pub fn one(replica: ReplicaId) -> Self {
        Self(1 << replica.0)
    }

    /// This set and one more.
    #[must_use]
    pub fn with(self, replica: ReplicaId) -> Self {
        Self(self.0 | 1 << replica.0)
    }

    /// Those of this set and those of another.
    #[must_use]
    pub fn and(self, others: Self) -> Self {
        Self(self.0 | others.0)
    }

    /// This set but for another.
    #[must_use]
    pub fn without(self, others: Self) -> Self {
        Self(self.0 & !others.0)
    }

    /// Those of this set that are in another, too.
    #[must_use]
    pub fn within(self, others: Self) -> Self {
        Self(self.0 & others.0)
    }

    /// Whether a replica is in it.
    #[must_use]
    pub fn contains(self, replica: ReplicaId) -> bool {
        self.0 & (1 << replica.0) != 0
    }

    /// Whether nobody is in it.
    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// How many are in it.
    #[must_use]
    pub fn count(self) -> u8 {
        u8::try_from(self.0.count_ones()).expect("sixteen bits have at most sixteen ones")
    }

    /// Its members, ascending.
    pub fn iter(self) -> impl Iterator<Item = ReplicaId> {
        members(u32::from(self.0)).map(ReplicaId)
    }
}

impl FromIterator<ReplicaId> for Replicas {
    fn from_iter<I: IntoIterator<Item = ReplicaId>>(replicas: I) -> Self {
        replicas.into_iter().fold(Self::NONE, Self::with)
    }
}

impl Serialize for Replicas {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// Reads `R0`, `R0 and R2`, `R0, R1 and R2`.
impl std::fmt::Display for Replicas {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let last = self.count().saturating_sub(1);
        for (place, replica) in (0_u8..).zip(self.iter()) {
            let glue = match place {
                0 => "",
                place if place == last => " and ",
                _ => ", ",
            };
            write!(f, "{glue}R{replica}")?;
        }
        Ok(())
    }
}

/// A violation of an invariant.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Violation {
    /// The invariant.
    pub property: Invariant,
    /// When it was detected.
    pub tick: Tick,
    /// The consensus group.
    pub group: GroupId,
    /// The affected op, if there is one.
    pub op: Option<Op>,
    /// The replicas involved.
    pub replicas: Replicas,
    /// A description.
    pub text: String,
}

impl std::fmt::Display for Violation {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (name, id) = (self.property.name(), self.property.id());
        write!(
            f,
            "{name} ({id}) violated at tick {}: {}",
            self.tick, self.text
        )
    }
}

impl std::error::Error for Violation {}

impl Violation {
    /// The payload of its event.
    #[must_use]
    pub fn told(&self) -> Violated {
        let alone = self.replicas.count() == 1;
        Violated {
            property: self.property.id(),
            name: self.property.name(),
            group: self.group,
            replica: self.replicas.iter().next().filter(|_| alone),
            op: self.op,
            text: Rc::from(self.text.as_str()),
        }
    }
}

/// Violations kept of each property: one broken op breaks all after it, and the first ones explain.
const KEPT_PER_PROPERTY: u64 = 16;

/// All that was found: the first violations of each property in order, how many there were, and how
/// often each property was put to the test.
#[derive(Debug, Default)]
pub struct Book {
    kept: Vec<Violation>,
    /// What each of them means to people who know neither codes nor hashes.
    words: Vec<Rc<str>>,
    found: [u64; PROPERTIES],
    compared: [u64; PROPERTIES],
}

impl Book {
    /// Writes one down, with what it means to people. Those words are made only where they are kept.
    pub fn report(&mut self, violation: Violation, words: impl FnOnce() -> String) {
        let found = &mut self.found[violation.property as usize];
        *found += 1;
        if *found <= KEPT_PER_PROPERTY {
            self.kept.push(violation);
            self.words.push(Rc::from(words()));
        }
    }

    /// The violations kept, in the order they were found.
    #[must_use]
    pub fn kept(&self) -> &[Violation] {
        &self.kept
    }

    /// What each of them means to people, in the same order.
    #[must_use]
    pub fn words(&self) -> &[Rc<str>] {
        &self.words
    }

    /// How often a property was found broken.
    #[must_use]
    pub fn found(&self, property: Invariant) -> u64 {
        self.found[property as usize]
    }

    /// Writes down that a property was put to the test so often.
    pub fn count(&mut self, property: Invariant, times: u64) {
        self.compared[property as usize] += times;
    }

    /// How often a property was put to the test: a zero makes a green run vacuous.
    #[must_use]
    pub fn compared(&self, property: Invariant) -> u64 {
        self.compared[property as usize]
    }
}

/// Where an oracle writes, with the moment already filled in.
pub(super) struct Report<'a> {
    pub(super) tick: Tick,
    pub(super) group: GroupId,
    pub(super) book: &'a mut Book,
    /// To say it in words.
    pub(super) people: &'a People,
    pub(super) causes: &'a Causes,
}

impl Report<'_> {
    pub(super) fn compared(&mut self, property: Invariant) {
        self.book.count(property, 1);
    }

    /// Writes down a violation: `text` for who knows the protocol, with every number, and `words` for people who
    /// do not. What made the difference, and the full stop, come after the words by themselves.
    pub(super) fn violated(
        &mut self,
        property: Invariant,
        op: Option<Op>,
        replicas: Replicas,
        text: String,
        words: impl FnOnce(&People) -> String,
    ) {
        let (people, causes) = (self.people, self.causes);
        let violation = Violation {
            property,
            tick: self.tick,
            group: self.group,
            op,
            replicas,
            text: causes.with_assumptions(text),
        };
        self.book
            .report(violation, || causes.sentence(property, &words(people)));
    }
}

/// How long something took, as people say it.
pub(super) fn seconds(ticks: u64) -> String {
    let tenths = ticks * TICK_MICROS / 100_000;
    match (tenths / 10, tenths % 10) {
        (1, 0) => "1 second".to_string(),
        (whole, 0) => format!("{whole} seconds"),
        (whole @ 10.., _) => format!("{whole} seconds"),
        (whole, tenth) => format!("{whole}.{tenth} seconds"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sets_of_replicas_read_as_people_write_them() {
        let set = |ids: &[u8]| ids.iter().copied().map(ReplicaId).collect::<Replicas>();
        let read: Vec<String> = [&[][..], &[2], &[0, 2], &[3, 0, 1]]
            .iter()
            .map(|ids| set(ids).to_string())
            .collect();
        assert_eq!(read, ["", "R2", "R0 and R2", "R0, R1 and R3"]);
    }

    #[test]
    fn the_book_keeps_the_first_of_each_property_and_counts_the_rest() {
        let mut book = Book::default();
        for op in 0..40 {
            book.report(
                Violation {
                    property: Invariant::EqualState,
                    tick: Tick(op),
                    group: GroupId(1),
                    op: Some(Op(op)),
                    replicas: Replicas::NONE,
                    text: String::new(),
                },
                || format!("{op}"),
            );
        }
        assert_eq!(book.kept().len(), 16);
        assert_eq!(book.found(Invariant::EqualState), 40);
        assert_eq!(book.kept()[15].op, Some(Op(15)));
        assert_eq!(book.words().len(), 16);
        assert_eq!(&*book.words()[15], "15");
    }

    #[test]
    fn ticks_read_as_people_count_them() {
        let read = [20, 100, 130, 900, 1_270, 5_123].map(seconds);
        let expected = [
            "0.2 seconds",
            "1 second",
            "1.3 seconds",
            "9 seconds",
            "12 seconds",
            "51 seconds",
        ];
        assert_eq!(read, expected);
    }

    #[test]
    fn an_event_names_the_replica_where_it_is_one_alone() {
        let mut violation = Violation {
            property: Invariant::Durability,
            tick: Tick(731),
            group: GroupId(1),
            op: Some(Op(7)),
            replicas: Replicas::one(ReplicaId(2)),
            text: "op 7 is gone".to_string(),
        };
        let told = violation.told();
        assert_eq!((told.property, told.name), ("I4", "Durability"));
        assert_eq!(told.replica, Some(ReplicaId(2)));
        violation.replicas = violation.replicas.with(ReplicaId(0));
        assert_eq!(violation.told().replica, None);
    }
}
