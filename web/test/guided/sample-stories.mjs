/** Authors' stories, shared with the browser tests. */

/** Has a quiz, and a rule to disable. */
export const QUIZ_STORY = `\
# The next primary knows least

The primary dies right after its promise, and next in line is the one replica that never heard of it.

Settings: \`clients=1&load=0&retry=100&delay-mean=1\`

Rules: M08

## Two of three hold the write

    0.warm.1
    filter.0to1.Prepare write.c0.to0
    when-replied-c0-2.expect-r0-executed-c0-2

Nothing with this write reaches replica 1. Replica 2 has it, so the client is told that it is *safe*.

## Replica 0 dies

    crash.0 filter.0to1.none

Who can lead now?

- [ ] Replica 2, which has the write
- [x] Replica 1, whose turn it is

## The promise holds

    when-r1-primary-v1.expect-executed-c0-2

Replica 1 asked 2 for its log, and fetched what it lacked before it began.
`;

/** Has a card that waits for the reader, in the middle. */
export const WAITING_STORY = `# A question

Settings: \`load=0&delay-mean=1&heartbeat-wait=60\`

## Your turn

    0.send.c0.hex.3c693e7b6f707d
    expect-replied-c0-1

[Crash one](crash.0) [Crash two](crash.0_crash.1)

Wait: reader

### Kept by {winner}

Outcome: surviving-write

*{write}* is **{op}**.

### Stalled

Outcome: no-quorum

### Electing

Outcome: no-primary

## The script goes on

    a20.crash.2
    expect-r0-primary
`;
