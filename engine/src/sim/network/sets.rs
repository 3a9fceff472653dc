//! Sets used by link faults: message types filtered by group and op, and links by index.

use crate::ids::{GroupId, Op};
use crate::vsr::kind::{KindSet, MessageKind};

/// Message types, in every group or in one, of all ops or of one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct GroupKinds {
    everywhere: KindSet,
    within: Vec<(GroupId, KindSet)>,
    of_ops: Vec<(Option<GroupId>, Op, KindSet)>,
}

/// A set of links, by index, that finds its next member in a few instructions.
#[derive(Clone, Debug, Default)]
pub(crate) struct LinkSet([u64; 5]);

impl GroupKinds {
    /// Whether a message of this type is in it, in this group and about this op.
    pub(crate) fn contains(&self, kind: MessageKind, group: GroupId, op: Option<Op>) -> bool {
        let is_of_op = |&(in_group, of, kinds): &(Option<GroupId>, Op, KindSet)| {
            Some(of) == op
                && in_group.is_none_or(|in_group| in_group == group)
                && kinds.contains(kind)
        };
        self.everywhere.contains(kind)
            || self.within(group).contains(kind)
            || self.of_ops.iter().any(is_of_op)
    }

    /// Whether nothing is in it.
    pub(crate) fn is_empty(&self) -> bool {
        self.everywhere.is_empty() && self.within.is_empty() && self.of_ops.is_empty()
    }

    /// The types of a group alone.
    fn within(&self, group: GroupId) -> KindSet {
        let known = self.within.iter().find(|&&(known, _)| known == group);
        known.map(|&(_, kinds)| kinds).unwrap_or_default()
    }

    /// The types that are in it in every group.
    pub(crate) fn everywhere(&self) -> KindSet {
        self.everywhere
    }

    /// The types that are in it in some group.
    pub(crate) fn somewhere(&self) -> KindSet {
        let within = self.within.iter().map(|&(_, kinds)| kinds);
        let of_ops = self.of_ops.iter().map(|&(_, _, kinds)| kinds);
        within.chain(of_ops).fold(self.everywhere, KindSet::union)
    }

    /// Puts these types, and no others, in: in one group, or in all and nothing in one alone.
    pub(crate) fn set(&mut self, kinds: KindSet, group: Option<GroupId>) {
        match group {
            None => {
                *self = Self {
                    everywhere: kinds,
                    ..Self::default()
                };
            }
            Some(group) => {
                self.within.retain(|&(known, _)| known != group);
                if !kinds.is_empty() {
                    self.within.push((group, kinds));
                }
            }
        }
    }

    /// Puts these types of one op, and no others of it, in; what is in of all ops stays.
    pub(crate) fn set_of_op(&mut self, kinds: KindSet, group: Option<GroupId>, op: Op) {
        self.of_ops
            .retain(|&(in_group, of, _)| (in_group, of) != (group, op));
        if !kinds.is_empty() {
            self.of_ops.push((group, op, kinds));
        }
    }

    /// Puts these types in, too.
    pub(crate) fn add(&mut self, kinds: KindSet, group: Option<GroupId>) {
        match group {
            None => self.everywhere = self.everywhere.union(kinds),
            Some(group) => self.set(self.within(group).union(kinds), Some(group)),
        }
    }
}

impl LinkSet {
    pub(crate) fn insert(&mut self, link: usize) {
        self.0[link / 64] |= 1 << (link % 64);
    }

    pub(crate) fn remove(&mut self, link: usize) {
        self.0[link / 64] &= !(1 << (link % 64));
    }

    /// Its members, ascending.
    pub(crate) fn iter(&self) -> impl Iterator<Item = usize> {
        let (mut word, mut bits) = (0, self.0[0]);
        std::iter::from_fn(move || {
            while bits == 0 {
                word += 1;
                bits = *self.0.get(word)?;
            }
            let place = bits.trailing_zeros() as usize;
            bits &= bits - 1;
            Some(word * 64 + place)
        })
    }

    /// The first member at or after `from`.
    pub(crate) fn next_from(&self, from: usize) -> Option<usize> {
        let mut word = from / 64;
        let mut bits = self.0.get(word)? & (u64::MAX << (from % 64));
        while bits == 0 {
            word += 1;
            bits = *self.0.get(word)?;
        }
        Some(word * 64 + bits.trailing_zeros() as usize)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn types_of_one_group_leave_the_others_alone() {
        let (meta, first) = (GroupId(0), GroupId(1));
        let one = |kind| KindSet::from_iter([kind]);
        let mut set = GroupKinds::default();
        set.set(one(MessageKind::Commit), Some(meta));
        set.add(one(MessageKind::Prepare), Some(meta));
        assert!(set.contains(MessageKind::Commit, meta, None));
        assert!(!set.contains(MessageKind::Commit, first, None));
        set.add(one(MessageKind::Reply), None);
        assert!(set.contains(MessageKind::Reply, first, None));
        assert_eq!(set.somewhere().to_string(), "Prepare-Reply-Commit");
        assert_eq!(set.everywhere().to_string(), "Reply");
        set.set(KindSet::default(), Some(meta));
        assert!(!set.contains(MessageKind::Commit, meta, None) && !set.is_empty());
        set.set(one(MessageKind::Commit), Some(meta));
        set.set(KindSet::default(), None);
        assert!(set.is_empty());
    }

    #[test]
    fn types_of_one_op_leave_the_others_alone() {
        let (meta, first) = (GroupId(0), GroupId(1));
        let prepare = KindSet::from_iter([MessageKind::Prepare]);
        let mut set = GroupKinds::default();
        set.set_of_op(prepare, Some(meta), Op(5));
        let is_in =
            |set: &GroupKinds, group, op| set.contains(MessageKind::Prepare, group, Some(op));
        assert!(
            is_in(&set, meta, Op(5)) && !is_in(&set, meta, Op(6)) && !is_in(&set, first, Op(5))
        );
        assert!(!set.contains(MessageKind::Prepare, meta, None));
        assert_eq!(set.somewhere(), prepare);
        set.set_of_op(prepare, None, Op(7));
        assert!(is_in(&set, first, Op(7)));
        set.set_of_op(KindSet::default(), Some(meta), Op(5));
        assert!(!is_in(&set, meta, Op(5)) && !set.is_empty());
        set.set(KindSet::default(), None);
        assert!(set.is_empty());
    }

    #[test]
    fn every_link_has_its_own_bit() {
        let members = [0, 63, 64, 127, 288];
        let mut set = LinkSet::default();
        members.iter().for_each(|&link| set.insert(link));
        let mut found = Vec::new();
        let mut from = 0;
        while let Some(link) = set.next_from(from) {
            found.push(link);
            from = link + 1;
        }
        assert_eq!(found, members);
        set.remove(64);
        assert_eq!(set.next_from(64), Some(127));
        assert_eq!(set.next_from(289), None);
        assert_eq!(set.next_from(320), None);
    }
}
