//! Descriptions of script actions, triggers and expectations.

use vsr::message::Frame;

use super::labels::{self, ticks};
use crate::scenario::duration::duration_text;
use crate::scenario::words::describe_condition;
use crate::scenario::{Action, GroupCondition, GroupName, StoryAction, Trigger, Verb};

/// Describes a story action with its trigger: `When R1 is primary of view 1: C3 writes to R1`.
#[must_use]
pub fn describe_story_action(action: &StoryAction) -> String {
    let what = describe_action(action.action);
    match action.trigger {
        Trigger::At(tick) if tick.0 == 0 => format!("At the start: {what}"),
        Trigger::At(tick) => format!("At tick {tick}: {what}"),
        Trigger::After(0) => format!("Then: {what}"),
        Trigger::After(wait) => format!("{} later: {what}", ticks(u64::from(wait))),
        Trigger::When(awaited) => format!("When {}: {what}", self::describe_awaited(awaited)),
    }
}

/// Describes an action. For one that disables a rule, also says what replicas do instead.
pub(crate) fn describe_action(action: Action) -> String {
    let what = action_summary(action);
    match action.verb {
        Verb::Mutate(mutation, true) => {
            format!(
                "{what}: {}",
                mutation.behaviour_when_disabled().trim_end_matches('.')
            )
        }
        _ => what,
    }
}

/// Describes an action briefly, with its group if it names one: `crash R2`.
#[must_use]
pub(crate) fn action_summary(Action { verb, group }: Action) -> String {
    append_group(verb.words(), group)
}

/// Describes an action on one packet by the message in it:
/// `drop R0's message to R1: Prepare for op 5`.
pub(crate) fn describe_packet_action(verb: Verb, frame: &Frame) -> Option<String> {
    let what = match verb {
        Verb::Drop(_) => "drop",
        Verb::Dup(_) => "duplicate",
        Verb::Deliver(_) => "immediately deliver",
        Verb::DelayPacket(_, wait) => {
            &format!("add {} of delay to", duration_text(u64::from(wait)))
        }
        _ => return None,
    };
    let (from, to) = (labels::process(frame.from), labels::process(frame.to));
    let message = labels::message(frame);
    Some(format!("{what} {from}'s message to {to}: {message}"))
}

pub(crate) fn describe_awaited(awaited: GroupCondition) -> String {
    let what = describe_condition(awaited.condition);
    append_group(what, awaited.group)
}

pub(crate) fn append_group(what: String, group: Option<GroupName>) -> String {
    match group {
        None => what,
        Some(GroupName::Metadata) => format!("{what} (metadata group)"),
        Some(GroupName::Partition(index)) => format!("{what} (topic partition {index})"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scenario::{BUILT_IN, parse_story};

    #[test]
    fn story_actions_are_described_with_their_triggers() {
        let script = "0.warm.1_a0.cut.0-12_a0.cut.c0c1c2-12_a0.write.c0.to0\
            _when-r1-primary-v1.write.c3.to1_a10.crash.1_a1.heal\
            _when-replied-c3-2.expect-r1-executed-c3-2_a1500.expect-view-0.0\
            _120.set.heartbeat-wait.100_when-r2-acks-1.write.c0.meta\
            _a0.expect-same-log-02.300_a0.corrupt.1.op5.prepare.g1";
        let described: Vec<String> = parse_story("do", script)
            .unwrap()
            .iter()
            .map(describe_story_action)
            .collect();
        assert_eq!(
            described,
            [
                "At the start: every client registers and writes once",
                "Then: partition R0 from R1 and R2",
                "Then: partition C0, C1 and C2 from R1 and R2",
                "Then: C0 writes to R0",
                "When R1 is primary of view 1: C3 writes to R1",
                "10 ticks later: crash R1",
                "1 tick later: heal the network",
                "When C3 has the reply to request #2: expect that R1 has executed C3's request #2",
                "1500 ticks later: assert that all replicas are in view 0",
                "At tick 120: set heartbeat-wait to 100",
                "When R2 has counted an ack from one backup: C0 writes (metadata group)",
                "Then: expect within 300 ticks that R0 and R2 have the same, fully executed log",
                "Then: corrupt the prepare of op 5 on R1's disk (topic partition 1)",
            ]
        );
    }

    #[test]
    fn actions_are_described_in_plain_english() {
        for (text, words) in [
            ("cut.01-2", "partition R0 and R1 from R2"),
            ("cut.c0c1-12", "partition C0 and C1 from R1 and R2"),
            (
                "mute.2-01",
                "block messages from R2 to R0 and R1 (one-way partition)",
            ),
            ("clog.0to2.200", "clog the link from R0 to R2 for 2 s"),
            ("clog.0to2.1", "unclog the link from R0 to R2"),
            (
                "filter.0to1.Prepare-Commit",
                "drop Prepare and Commit messages from R0 to R1",
            ),
            (
                "filter.0to34.Prepare",
                "drop Prepare messages from R0 to R3 and R4",
            ),
            (
                "filter.0to1.Commit.meta",
                "drop Commit messages from R0 to R1 (metadata group)",
            ),
            (
                "filter.0to1.none.op6",
                "allow all messages for op 6 from R0 to R1",
            ),
            ("filter.0to1.all", "drop all messages from R0 to R1"),
            (
                "hold.0to1.Prepare.op5",
                "hold Prepare messages for op 5 from R0 to R1",
            ),
            ("drop.0toc1.57", "drop packet #57 from R0 to C1"),
            ("write.c0", "C0 writes"),
            ("write.c0.g2", "C0 writes (topic partition 2)"),
            ("write.c0.queued", "C0 queues a write"),
            (
                "corrupt.1.op5.prepare",
                "corrupt the prepare of op 5 on R1's disk",
            ),
            (
                "corrupt.1.op5.both",
                "corrupt the prepare and header of op 5 on R1's disk",
            ),
            ("punch.1.op5", "erase op 5 from R1's disk"),
            (
                "misdirect.1.op5.op6",
                "misdirect R1's write of op 5 to the slot of op 6",
            ),
            ("lie.1.off", "restore fsync on R1's disk"),
            ("slow.1.20", "slow R1's disk by a factor of 20"),
            ("fail-sync.1", "fail R1's next fsync"),
            ("fail-read.1", "fail R1's next disk read"),
            ("fill.1", "fill R1's disk"),
            ("fill.1.off", "free space on R1's disk"),
            (
                "mutate.M03",
                "disable rule M03: One nack is enough to truncate",
            ),
            ("mutate.M03.off", "enable rule M03"),
            ("skew.1.m500", "set R1's clock 500 ms behind"),
            (
                "skew.1.0.d20",
                "set R1's clock to the correct time, gaining 20 ppm",
            ),
            ("skew.1.5.dm20", "set R1's clock 5 ms ahead, losing 20 ppm"),
            ("skew.1.0", "reset R1's clock"),
        ] {
            assert_eq!(
                describe_action(Action::from_text(text).unwrap()),
                words,
                "{text}"
            );
        }
    }

    #[test]
    fn built_in_story_descriptions_contain_no_script_syntax() {
        for story in BUILT_IN {
            for action in story.run().story.actions() {
                let described = describe_story_action(action);
                let raw = action.action.to_string();
                assert!(
                    !raw.contains('.') || !described.contains(&raw),
                    "{}: {described}",
                    story.name
                );
            }
        }
    }
}
