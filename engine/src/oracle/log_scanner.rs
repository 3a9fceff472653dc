//! A round-robin scan over the replicas' executed ops, which checks logs at constant cost per tick.

use vsr::ids::Op;

use super::view::MemberView;

/// The position of a background scan over the replicas' executed ops.
#[derive(Debug, Default)]
pub(super) struct LogScanner {
    member: usize,
    op: Op,
}

impl LogScanner {
    /// Returns the next replica and op to check, among the ops from `base` on that running replicas
    /// have executed. Returns `None` when moving on to the next replica.
    pub(super) fn next<'a>(
        &mut self,
        members: &'a [MemberView],
        base: Op,
    ) -> Option<(&'a MemberView, Op)> {
        let Some(member) = members.get(self.member) else {
            self.member = 0;
            return None;
        };
        let op = self.op.next().max(base).max(member.restored.next());
        if member.up && op <= member.commit_min {
            self.op = op;
            return Some((member, op));
        }
        self.op = Op(0);
        self.member = (self.member + 1) % members.len();
        None
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::FakeCluster;
    use super::*;

    #[test]
    fn scan_visits_every_executed_op_of_running_replicas() {
        let mut world = FakeCluster::new(3);
        world.execute_everywhere(3);
        world.members[1].up = false;
        let mut scanner = LogScanner::default();
        let mut seen: Vec<(u8, u64)> = (0..12)
            .filter_map(|_| scanner.next(&world.members, Op(1)))
            .map(|(member, op)| (member.replica.0, op.0))
            .collect();
        seen.sort_unstable();
        seen.dedup();
        assert_eq!(seen, [(0, 1), (0, 2), (0, 3), (2, 1), (2, 2), (2, 3)]);
    }
}
