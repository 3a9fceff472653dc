/** Rebuilds from the event log, the fault history and the last frame when each timer ran and each state held. A span is `from..until`, in ticks. */

import { MOMENT_TICKS, numbersIn, replicasIn } from "./witness.mjs";

/** @returns {number} how many ticks of the window are in any of the spans */
export function covered(spans, window) {
  let [total, reached] = [0, window.from];
  for (const { from, until } of spans.toSorted((a, b) => a.from - b.from)) {
    const end = Math.min(until, window.until);
    total += Math.max(0, end - Math.max(from, reached));
    reached = Math.max(reached, end);
  }
  return total;
}

/** For each timer, the reason in the vote that it causes. */
const VOTES = {
  "heartbeat-wait": /: no heartbeat from R\d for (\d+) ticks?$/,
  "view-change-wait": /: the view change timed out after (\d+) ticks?$/,
  abdicate: /: no op reached a quorum for (\d+) ticks?$/,
};

const FAULT_KINDS = {
  paused: ["paused"],
  hung: ["hung-disk"],
  misconfigured: ["wrong-cluster-size"],
  slow: ["slow-disk"],
  full: ["full-disk"],
  cut: ["cut", "random-partition"],
  clogged: ["clog", "random-clog"],
  delayed: ["delay", "fixed-delay"],
  filtered: ["filter"],
  "holding messages": ["hold", "random-hold"],
};

export const isProbe = ({ text }) => text.startsWith("probed for the current view");
const isProbesVote = ({ text }) => /^voted .*: no reply to \d+ probe/.test(text);
const isStop = ({ up }) => up === false;

export class Spans {
  #witness;
  #end;
  #rows;

  constructor(witness, { group, until }) {
    this.#witness = witness;
    this.#end = until;
    this.#rows = witness.rows.filter((row) => row.packet === null && (row.group === null || row.group === group));
  }

  /** The rows at a replica that are not about a packet. */
  rowsAt(id) {
    return this.#rows.filter(({ replica }) => replica === id);
  }

  /** From each row that opens a span to the next that closes it, or to the end of the replay. */
  #between(rows, opens, closes) {
    const spans = [];
    let open = null;
    for (const row of rows) {
      if (open && closes(row)) [open.until, open] = [row.tick, null];
      if (open || !opens(row)) continue;
      open = { from: row.tick, until: this.#end, row };
      spans.push(open);
    }
    return spans;
  }

  /** The runs of a timer that ended in a vote, and the one that is still running. */
  timer(id, name) {
    const votes = this.rowsAt(id).filter(({ text }) => text.startsWith("voted") && VOTES[name].test(text));
    const spans = votes.map((row) => {
      const length = Number(VOTES[name].exec(row.text)[1]);
      return { from: row.tick - length, until: row.tick, length, view: row.view, row };
    });
    const last = this.#witness.at(this.#end);
    const running = last.hasGroup && last.replicas[id].timers.find(({ timer }) => timer === name);
    if (running) spans.push({ from: this.#end + running.left - running.of, until: this.#end, length: running.of, view: last.replicas[id].view });
    return spans;
  }

  down(id) {
    return this.#between(this.rowsAt(id), isStop, ({ up }) => up === true);
  }

  /** From a restart until the replica is in a view or a view change. */
  recovering(id) {
    const rows = this.rowsAt(id);
    // A wiped replica follows view changes while it rebuilds.
    const isRebuilding = ({ number }) =>
      /wiped/.test(rows.findLast((it) => it.number < number && /^(started with a wiped|recovered from disk|finished rebuilding)/.test(it.text))?.text);
    const closes = (row) => isStop(row) || row.text.startsWith("finished rebuilding") || (["joined", "view-change"].includes(row.moment) && !isRebuilding(row));
    return this.#between(rows, ({ up }) => up === true, closes);
  }

  /** From a recovering replica's first probe, if it went on to vote for lack of an answer or is still recovering. */
  probing(id) {
    const rows = this.rowsAt(id);
    // It can also probe during a view change that it has joined.
    const rounds = rows.filter(isProbesVote).map(({ number, tick }) => {
      const first = rows.findLast((row) => row.number < number && isProbe(row) && !row.text.includes("unanswered"));
      return { from: first?.tick ?? tick, until: tick };
    });
    const recoveries = this.recovering(id).flatMap(({ row: restart, until }) => {
      const since = rows.filter(({ number, tick }) => number > restart.number && tick <= until);
      const hasVoted = since.some(isProbesVote);
      const first = since.find(isProbe);
      return first && (hasVoted || until === this.#end) ? [{ from: first.tick, until }] : [];
    });
    return [...rounds, ...recoveries];
  }

  fetching(id) {
    const opens = ({ text }) => text.startsWith("started state transfer");
    const closes = (row) => isStop(row) || /^(finished state transfer|abandoned the transfer.*caught up)/.test(row.text);
    return this.#between(this.rowsAt(id), opens, closes);
  }

  primary(id) {
    const closes = (row) => isStop(row) || ["view-change", "configuration", "joined"].includes(row.moment);
    const opens = ({ text }) => /^(became primary|started view)/.test(text);
    const rows = this.rowsAt(id);
    // No event makes the first primary.
    const first = { from: 0, until: rows.find(closes)?.tick ?? this.#end };
    return [...(id === this.#witness.primaryOf(0) ? [first] : []), ...this.#between(rows, opens, closes)];
  }

  /** For each expiry of a primary's Prepare timer, since when its oldest uncommitted op had waited. The running timer counts too. */
  backoff(id) {
    const rows = this.rowsAt(id);
    const expiries = this.#witness.resends.filter(({ replica }) => replica === id);
    const isRunning = this.#witness.at(this.#end).replicas[id].timers.some(({ timer }) => timer === "prepare-resend");
    return [...expiries, ...(isRunning ? [{ tick: this.#end, number: Infinity }] : [])].map(({ tick, number }) => {
      const earlier = rows.filter((row) => row.number < number);
      const start = earlier.findLast(({ moment }) => moment === "start-view");
      const inView = earlier.filter((row) => !(row.number < start?.number));
      const committed = inView.findLast(({ moment }) => moment === "commit")?.op ?? numbersIn(start?.text ?? "", /up to op (\d+)/g)[0] ?? 0;
      const oldest = inView.find(({ moment, op }) => ["start-view", "prepared", "handover"].includes(moment) && op > committed);
      // The timer may have started for an op just before it.
      return { from: oldest ? oldest.tick - MOMENT_TICKS : tick, until: tick };
    });
  }

  /** While a replica has queued or dropped a client's request for lack of room, and has not prepared one of that client since. */
  noRoom(id, client, place) {
    const opens = (row) => row.client === client && /^(queued|dropped) /.test(row.text) && row.text.includes(place);
    const closes = (row) => isStop(row) || row.moment === "view-change" || (row.moment === "prepared" && row.client === client);
    return this.#between(this.rowsAt(id), opens, closes);
  }

  /** From the loss of a session to the reply to anything but a registration. */
  sessionless(client) {
    const rows = this.#rows.filter((row) => row.client === client);
    const closes = ({ moment, text }) => moment === "reply" && !text.includes("session registration");
    return this.#between(rows, ({ moment }) => moment === "session-lost", closes);
  }

  /** Each attempt of a client until its next attempt or reply, with the replicas that it went to. */
  attempts(client) {
    const rows = this.#witness.of("request", "retry", "reply", "session-lost").filter((row) => row.client === client);
    const isAttempt = ({ moment }) => moment === "request" || moment === "retry";
    const numberOf = ({ text }) => numbersIn(text, /attempt (\d+)/g)[0] ?? 1;
    const attempts = [];
    for (const row of rows) {
      const last = attempts.at(-1);
      // A retry to all replicas has a row for each.
      if (row.moment === "retry" && last?.from === row.tick && last.count === numberOf(row)) {
        last.to.push(...replicasIn(row.text));
        continue;
      }
      if (last && !last.next) Object.assign(last, { until: row.tick, next: row });
      if (isAttempt(row)) attempts.push({ from: row.tick, until: this.#end, to: replicasIn(row.text), count: numberOf(row) });
    }
    return attempts;
  }

  #faults(state) {
    return this.#witness.spans.filter(({ kind }) => FAULT_KINDS[state].includes(kind)).map((it) => ({ ...it, until: it.until ?? this.#end }));
  }

  /** @param {string} state of the replica or its disk */
  fault(id, state) {
    return state === "down" ? this.down(id) : this.#faults(state).filter(({ label }) => replicasIn(label).includes(id));
  }

  /** @param {string} link such as `c0to1`. The history of random clogs and holds names no links, which leaves them to the frames. */
  linkFault(link, state) {
    return this.#faults(state).filter(({ links }) => links.length === 0 || links.includes(link));
  }
}
