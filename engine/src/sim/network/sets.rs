//! Sets used by link faults: message types filtered by group and op, and links by index.

use vsr::ids::{GroupId, Op};
use vsr::kind::{KindSet, MessageKind};

use crate::sim::network::packet::{Packet, Payload};

/// A set of message types, each applying to all groups, one group, or one op.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ScopedKinds {
    all_groups: KindSet,
    by_group: Vec<(GroupId, KindSet)>,
    by_op: Vec<(Option<GroupId>, Op, KindSet)>,
}

/// A bitset of link indices.
#[derive(Clone, Debug, Default)]
pub(crate) struct LinkSet([u64; 5]);

impl ScopedKinds {
    /// Whether the set matches a message with this type, group and op.
    pub(crate) fn contains(&self, kind: MessageKind, group: GroupId, op: Option<Op>) -> bool {
        let is_of_op = |&(in_group, of, kinds): &(Option<GroupId>, Op, KindSet)| {
            Some(of) == op
                && in_group.is_none_or(|in_group| in_group == group)
                && kinds.contains(kind)
        };
        self.all_groups.contains(kind)
            || self.in_group_only(group).contains(kind)
            || self.by_op.iter().any(is_of_op)
    }

    #[inline]
    pub(super) fn matches<P: Payload>(&self, packet: &Packet<P>) -> bool {
        let payload = &packet.payload;
        !self.is_empty() && self.contains(payload.kind(), payload.group(), payload.op())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.all_groups.is_empty() && self.by_group.is_empty() && self.by_op.is_empty()
    }

    fn in_group_only(&self, group: GroupId) -> KindSet {
        let known = self.by_group.iter().find(|&&(known, _)| known == group);
        known.map(|&(_, kinds)| kinds).unwrap_or_default()
    }

    /// Returns the types that apply to at least one group or op.
    pub(crate) fn in_any_group(&self) -> KindSet {
        let within = self.by_group.iter().map(|&(_, kinds)| kinds);
        let of_ops = self.by_op.iter().map(|&(_, _, kinds)| kinds);
        within.chain(of_ops).fold(self.all_groups, KindSet::union)
    }

    /// Splits [`Self::in_any_group`] by group. `None` stands for all groups.
    pub(crate) fn by_scope(&self) -> Vec<(Option<GroupId>, KindSet)> {
        let mut scopes = vec![(None, self.all_groups)];
        scopes.extend(
            self.by_group
                .iter()
                .map(|&(group, kinds)| (Some(group), kinds)),
        );
        for &(group, _, kinds) in &self.by_op {
            match scopes.iter_mut().find(|it| it.0 == group) {
                Some(scope) => scope.1 = scope.1.union(kinds),
                None => scopes.push((group, kinds)),
            }
        }
        scopes
    }

    /// Replaces one group's message types. With `None`, replaces everything, per-op entries
    /// included.
    pub(crate) fn set(&mut self, kinds: KindSet, group: Option<GroupId>) {
        match group {
            None => {
                *self = Self {
                    all_groups: kinds,
                    ..Self::default()
                };
            }
            Some(group) => {
                self.by_group.retain(|&(known, _)| known != group);
                if !kinds.is_empty() {
                    self.by_group.push((group, kinds));
                }
            }
        }
    }

    /// Replaces the types for one op. Entries that apply to all ops are unchanged.
    pub(crate) fn set_for_op(&mut self, kinds: KindSet, group: Option<GroupId>, op: Op) {
        self.by_op
            .retain(|&(in_group, of, _)| (in_group, of) != (group, op));
        if !kinds.is_empty() {
            self.by_op.push((group, op, kinds));
        }
    }

    /// Adds types for one group, or for all groups with `None`.
    pub(crate) fn add(&mut self, kinds: KindSet, group: Option<GroupId>) {
        match group {
            None => self.all_groups = self.all_groups.union(kinds),
            Some(group) => self.set(self.in_group_only(group).union(kinds), Some(group)),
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

    /// Iterates over the link indices in ascending order.
    pub(crate) fn iter(&self) -> impl Iterator<Item = usize> {
        let (mut word, mut bits) = (0, self.0[0]);
        std::iter::from_fn(move || {
            while bits == 0 {
                word += 1;
                bits = *self.0.get(word)?;
            }
            let bit = bits.trailing_zeros() as usize;
            bits &= bits - 1;
            Some(word * 64 + bit)
        })
    }

    /// Returns the lowest link index at or after `from`.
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
    fn per_group_message_types_do_not_match_other_groups() {
        let (meta, first) = (GroupId(0), GroupId(1));
        let one = |kind| KindSet::from_iter([kind]);
        let mut set = ScopedKinds::default();
        set.set(one(MessageKind::Commit), Some(meta));
        set.add(one(MessageKind::Prepare), Some(meta));
        assert!(set.contains(MessageKind::Commit, meta, None));
        assert!(!set.contains(MessageKind::Commit, first, None));
        set.add(one(MessageKind::Reply), None);
        assert!(set.contains(MessageKind::Reply, first, None));
        assert_eq!(set.in_any_group().to_string(), "Prepare-Reply-Commit");
        assert_eq!(set.all_groups.to_string(), "Reply");
        set.set(KindSet::default(), Some(meta));
        assert!(!set.contains(MessageKind::Commit, meta, None) && !set.is_empty());
        set.set(one(MessageKind::Commit), Some(meta));
        set.set(KindSet::default(), None);
        assert!(set.is_empty());
    }

    #[test]
    fn per_op_message_types_do_not_match_other_ops() {
        let (meta, first) = (GroupId(0), GroupId(1));
        let prepare = KindSet::from_iter([MessageKind::Prepare]);
        let mut set = ScopedKinds::default();
        set.set_for_op(prepare, Some(meta), Op(5));
        let is_in =
            |set: &ScopedKinds, group, op| set.contains(MessageKind::Prepare, group, Some(op));
        assert!(
            is_in(&set, meta, Op(5)) && !is_in(&set, meta, Op(6)) && !is_in(&set, first, Op(5))
        );
        assert!(!set.contains(MessageKind::Prepare, meta, None));
        assert_eq!(set.in_any_group(), prepare);
        set.set_for_op(prepare, None, Op(7));
        assert!(is_in(&set, first, Op(7)));
        set.set_for_op(KindSet::default(), Some(meta), Op(5));
        assert!(!is_in(&set, meta, Op(5)) && !set.is_empty());
        set.set(KindSet::default(), None);
        assert!(set.is_empty());
    }

    #[test]
    fn link_set_iterates_across_word_boundaries() {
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
