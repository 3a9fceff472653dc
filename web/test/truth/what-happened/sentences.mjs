/**
 * Checks the sentences and the headline. A sentence is read by its kind, names and numbers, and by a few key words.
 * The soak fails if a claim is never made, so a rewording cannot silently end its check.
 */

import { durationsIn, numbersIn, range, replicasIn, viewNumber } from "./witness.mjs";

const namesIn = (text) => text.replace(/“.*?”/g, "").match(/\b(?:[RC]\d|(?:op|view) \d+)\b/g) ?? [];
const invariantsIn = (text) => text.match(/\bI\d+\b/g) ?? [];
const countOf = (text, noun) => numbersIn(text, new RegExp(`(\\d+) ${noun}`, "g"))[0];
const isAction = (row) => row.act !== null && row.refused === null;
const isFault = (row) => isAction(row) || row.up === false;
const isRepeatedReply = (row) => row.text.includes("cached reply");
const isAmong = (moments) => (row) => moments.split(" ").includes(row.moment);

const subjectOf = (row) => (row.refused === null ? (row.act ?? row.text) : `refused: ${row.refused}`);

/** Each shape of a result, and the event that it needs. Both must capture the same. */
const RESULTS = [
  [/^The action to .* was refused: /, /^refused: /],
  [/^Client C(\d+) restarted as a new process/, /^respawn\.c(\d+)/],
  [/ stepped down in favour of R\d/, /^began a view change .*stepped down/],
  [/ forfeited (?:its|their) turn as primary, and began the change to view (\d+)/, /^began a view change .* to view (\d+).*forfeited/],
  [/ did not step down, because (.*?)\./, /^did not step down, because (.*)/],
  [/ had no disk space for a checkpoint/, /^ran out of disk space: the snapshot/],
  [/ ran out of disk space: (.*?)\./, /^ran out of disk space: (.*)/],
  [/ withheld the ack for op (\d+), for lack of a durable checkpoint at op (\d+)/, /^withheld its ack for op (\d+) until the checkpoint at op (\d+)/],
  [/ abdicated, with \d of \d acks for op (\d+)/, /^timed out waiting for op (\d+) to commit/],
  [/ abdicated, with a full WAL/, /^timed out waiting for a checkpoint/],
  [/ abdicated\./, /^timed out waiting (?!for op|for a checkpoint)/],
  [/ evicted C(\d+)’s session, because the session table was full/, /^evicted C(\d+)'s session/],
  [/ too far behind for repair, and began to fetch a snapshot/, /^started state transfer(?!.*unreadable)/],
  [/ could not read (?:its|their) snapshots?, and began to fetch another/, /^started state transfer.*unreadable/],
  [/ installed a fetched snapshot of op (\d+)/, /^finished state transfer .* to op (\d+)/],
  [/ made \d+ state transfers without catching up/, /^finished state transfer/],
];

/** The events that each kind of sentence may cite, and whether it must cite one. */
const EVENTS = {
  fault: [isFault, true],
  "fault-end": [(row) => isAction(row) || row.up === true, false],
  operation: [(row) => /^(members|step-down|set|profile|mutate)\./.test(row.act), true],
  request: [(row) => isAction(row) || isAmong("request retry session-lost packet-lost refusal queued")(row) || isRepeatedReply(row), true],
  prepare: [isAmong("prepared handover"), true],
  replicate: [isAmong("stored repaired"), true],
  commit: [isAmong("commit executed"), true],
  reply: [isAmong("reply read"), true],
  "other-reply": [isAmong("reply"), true],
  "copy-lost": [(row) => isAmong("truncation recovery repaired")(row) || row.up === false || /^(corrupt|wipe|punch|misdirect)/.test(row.act), true],
  recovery: [() => false, false],
  vote: [(row) => row.text.startsWith("voted"), true],
  merge: [(row) => row.moment === "merge" || row.text.startsWith("halted"), true],
  "view-start": [isAmong("start-view"), true],
  "catch-up": [() => false, false],
  decision: [() => true, true],
  harm: [isAmong("violation"), false],
  summary: [() => false, false],
  result: [(row) => RESULTS.some(([, event]) => event.test(subjectOf(row))), true],
};

/** The verb that a word for a fault needs. */
const VERBS = [
  [/\bcrashed\b/, /^crash\./],
  [/\blost power\b/, /^(crash|fail-region)\./],
  [/\bkilled\b/, /^kill\./],
  [/\bpaused\b/, /^pause\./],
  [/\bcut off\b/, /^(cut|mute)\./],
  [/\bclogged\b/, /^clog\./],
  [/\bhung\b/, /^hang\./],
  [/\bwiped\b/, /^wipe\./],
  [/\bcorrupted\b/, /^corrupt/],
];

/** For each kind, checks its claims, and returns the names that it may have beyond those of its events. */
const CLAIMS = {
  fault({ text: whole, tick, step, rows, witness, claim, judge }) {
    // The ends that no step tells follow the beginning, each with its time.
    const isEnd = (it, index) => index > 0 && / at [\d.]+ s\.$/.test(it);
    const sentences = whole.split(/(?<=\.) /);
    const [text, ends] = [sentences.filter((it, index) => !isEnd(it, index)).join(" "), sentences.filter(isEnd)];
    const hasEnded = (end) => {
      const at = durationsIn(end).at(-1);
      const hasRestarted = (id) => witness.of("restart").some((row) => row.replica === id && row.tick === at);
      if (/\brestarted\b/.test(end)) return replicasIn(end).every(hasRestarted);
      // The fault history has no span for a fault that ended in its first tick.
      const isLifted = (id) => witness.rows.some((row) => row.tick === at && new RegExp(`^\\w+\\.${id}\\.off$`).test(row.act));
      if (at === tick && replicasIn(end).length > 0 && replicasIn(end).every(isLifted)) return true;
      const ended = witness.spans.filter(({ from, until }) => from <= step.tick && until === at);
      return ended.length > 0 && namesIn(end).every((name) => ended.some(({ label }) => namesIn(label).includes(name)));
    };
    judge("a fault has its end", ends.length > 0 ? ends.every(hasEnded) : null);
    const areAll = (verb) => rows.every(({ act }) => verb.test(act));
    for (const [word, verb] of VERBS) claim(word, "a fault is of its kind", () => areAll(verb));
    const ops = numbersIn(text, /messages for op (\d+)/g);
    judge("a filter has its op", ops.length > 0 ? ops.every((op) => rows.some(({ act }) => act?.includes(`.op${op}`))) : null);
    const [first] = replicasIn(text);
    claim(/\bthe primary\b/, "a fault hit the primary", () => witness.role(first, tick - 1)[0] === "primary");
    const begun = witness.spans.filter(({ from, until }) => from >= tick && from <= step.tick && until !== null);
    const lengths = [...rows.flatMap((row) => durationsIn(row.text)), ...begun.map((it) => it.until - it.from)];
    claim(/\d m?s\b/, "a fault has its duration", () => durationsIn(text).every((it) => lengths.includes(it)));
    const alike = witness.rows.filter(({ act }) => act && rows.some((row) => row.act === act));
    const times = new Set(alike.map((row) => row.tick)).size;
    claim(/\d+ times in\b/, "repeats are counted", () => countOf(text, "times in") === times);
    const isRegion = rows.some(({ act }) => act?.startsWith("fail-region"));
    const labels = witness.spans.filter(({ from }) => from === tick).map(({ label }) => label);
    // A replica that restarts in the same tick leaves no span.
    const restarted = witness.rows.filter((row) => row.tick === tick && row.up).map(({ replica }) => `R${replica}`);
    const message = /message to \w+ \((.*)\) was/.exec(text)?.[1] ?? "";
    const isItsSending = (row) => row.tick <= tick && row.text.includes(message);
    claim(/\bmessage to\b/, "a packet has its message", () => witness.rows.some(isItsSending));
    return namesIn([...ends, ...(isRegion ? [...labels, ...restarted] : [message])].join(" "));
  },

  "fault-end"({ text, tick, step, witness, claim, judge }) {
    const isThen = (at) => at !== null && tick <= at && at <= step.tick;
    const ended = witness.spans.filter(({ until }) => isThen(until));
    // A fault that ends in the tick in which it began has no span.
    const isBrief = witness.rows.filter((it) => it.tick === tick && isFault(it)).length > 1;
    judge("a fault ended", ended.length > 0 || isBrief);
    const hasRestarted = (id) => witness.of("restart").some((row) => row.replica === id && isThen(row.tick));
    claim(/\brestarted\b/, "a replica restarted", () => replicasIn(text).every(hasRestarted));
    const lasts = ({ links, from, until }) => links.length > 0 && from <= tick && (until ?? Infinity) > step.tick;
    claim(/\bnetwork healed\b/, "no link has a fault", () => !witness.spans.some(lasts));
    return ended.flatMap(({ label }) => namesIn(label));
  },

  request({ text, rows: [row], witness, told, claim }) {
    // The trace finds a request's text by its number, which a restarted client may use again.
    const isNamesake = (it) => it.client === row.client && it.request === row.request;
    const word = witness.of("request").find(isNamesake) === row ? row.word : null;
    const isFirst = () => row === witness.sent && (word ?? witness.word) === witness.word;
    claim(/\bsent\b(?!.*\bagain\b)/, "the subject was sent", isFirst);
    const hasWaited = () => row.tick <= told.request.from && witness.sent?.tick !== row.tick;
    claim(/\bqueued\b/, "the subject was queued", hasWaited);
    claim(/\blost its session\b/, "the session was lost", () => row.moment === "session-lost" && !witness.reply);
    const isOwn = () => row.client === told.request.client && row.request === witness.sent?.request;
    claim(/\bagain\b/, "the subject was sent again", () => row.moment === "retry" && isOwn());
    const wasRetried = () => witness.retries.some(({ number }) => number < row.number);
    const isRepeated = () => row.client === told.request.client && witness.own.some(({ op }) => op === row.op) && wasRetried();
    claim(/\battempt \d/, "a retry has its number", () => row.text.includes(/attempt \d+/.exec(text)[0]));
    claim(/\bsaved reply\b/, "a reply was repeated", isRepeated);
    const place = /\b(WAL|pipeline)\b/.exec(text)?.[0];
    claim(/\bno room\b/, "the subject found no room", () => row.client === told.request.client && row.text.includes(place));
    claim(/\bdropped C\d/, "the subject was dropped", isOwn);
    claim(/\bdid not (arrive|reach)\b/, "a message was lost", () => row.moment === "packet-lost");
    return [`C${told.request.client}`];
  },

  prepare({ text, rows: [entry], witness, told, claim, judge }) {
    const place = witness.own.indexOf(entry);
    const isRival = place < 0 && witness.entries.includes(entry);
    const name = / copy of (.*)/.exec(told.caption)?.[1];
    const isSubject = /\b(it as|retry)\b/.test(text) || (text.includes(name) && !/\banother\b|#\d/.test(text));
    // Without a request, the subject is named by its op, which its rivals share.
    const isRight = told.request && isSubject ? place >= 0 : isRival || (!told.request && place >= 0);
    judge("an entry is the subject or a rival", isRight);
    claim(/\bretry\b/, "an entry is a retry", () => place > 0);
    claim(/“/, "an entry has its text", () => text.includes(`“${entry.word}”`));
    const changes = witness.of("view-change", "adopted", "joined", "start-view", "configuration");
    const viewAt = (row) => changes.findLast((it) => it.replica === row.replica && it.number < row.number)?.view;
    const isCopy = (row) => row.checksum === entry.checksum && row.replica !== entry.replica;
    const copies = witness.of("stored").filter(isCopy);
    claim(/\bno backup\b/, "no backup stored it", () => copies.every((row) => viewAt(row) !== viewAt(entry)));
    return [`view ${viewNumber(viewAt(entry))}`];
  },

  replicate({ text, rows, witness, judge }) {
    const isOwn = (row) => witness.own.some(({ checksum }) => checksum === row.checksum);
    const receivers = [...new Set(rows.map(({ replica }) => replica))].sort();
    judge("backups received the subject", rows.every(isOwn) && String(replicasIn(text)) === String(receivers));
    return witness.own.filter(({ checksum }) => checksum === rows[0].checksum).map(({ view }) => `view ${viewNumber(view)}`);
  },

  commit({ text, rows: [row], witness, claim, judge }) {
    const isHere = (it) => it.replica === row.replica && it.op === row.op && it.tick <= row.tick;
    const executed = witness.of("executed").findLast(isHere);
    const entry = witness.entries.find(({ checksum }) => checksum === executed?.checksum);
    judge("a commit is of the subject or a rival", entry !== undefined);
    // One row can commit several ops.
    const covers = (it) => it.replica === row.replica && it.op >= row.op && it.number > entry?.number;
    const acks = witness.of("commit").find((it) => covers(it) && it.tick <= row.tick);
    claim(/\d acks?\b/, "acks are counted", () => countOf(text, "ack") === acks?.others.length);
    const ackers = replicasIn(/\backs? (?:from|of) [^:]*/.exec(text)?.[0] ?? "");
    const isCount = (it) => it.replica === row.replica && it.group === row.group && it.text.includes(`ack for op ${row.op}:`);
    const counts = witness.rows.filter((it) => it.number < row.number && it.text.startsWith("counted") && isCount(it));
    const senders = counts.slice(counts.findLastIndex((it) => it.text.includes(": 1 of"))).map((it) => replicasIn(it.text)[0] ?? it.replica);
    claim(/\backs? (from|of)\b/, "acks have their senders", () => String(ackers) === String(senders.toSorted()));
    claim(/\bits own ack\b/, "only the primary acked", () => String(senders) === String(row.replica));
    const isOwn = (it) => witness.own.some(({ checksum }) => checksum === it.checksum);
    const isEarlier = (it) => it.number < row.number && it.checksum !== entry?.checksum && isOwn(it);
    claim(/\bsecond time\b/, "it was executed before", () => witness.of("executed").some(isEarlier));
    const origin = `view ${viewNumber(entry?.view)}`;
    claim(/\bhad stored\b/, "a commit has its origin", () => text.includes(`R${entry.replica} had stored in ${origin}`));
    return [...[entry?.replica, ...ackers].map((id) => `R${id}`), `C${entry?.client}`, origin];
  },

  reply({ text, rows: [row], witness, told, claim }) {
    const isIts = (it) => it.client === row.client && it.from + it.ticks === row.tick;
    const isWait = (it) => isIts(it) && it.ticks === durationsIn(text)[0];
    claim(/\bafter waiting\b/, "another reply has its wait", () => witness.outages.some(isWait));
    claim(/\bafter \d/, "a reply has its wait", () => durationsIn(text)[0] === row.tick - told.request.from);
    claim(/\bits reply\b/, "the reply is the subject's", () => row === witness.reply);
    const attempts = numbersIn(witness.retries?.at(-1)?.text ?? "", /attempt (\d+)/g)[0];
    claim(/\d attempts\b/, "attempts are counted", () => countOf(text, "attempts") === attempts);
    const isDelivery = (it) => it.kind === "Reply" && it.to === `c${row.client}` && it.fate === "delivered";
    const missed = witness.of("reply").filter((it) => it.number < row.number && it.op > row.op);
    const [, writer, word] = /which missed (?:C(\d+)|“(.*)”)/.exec(text) ?? [];
    const isMissed = (it) => (word ? witness.of("prepared").some((its) => its.op === it.op && its.word === word) : it.client === Number(writer));
    claim(/\bstale read\b/, "a read missed an acknowledged write", () => missed.some(isMissed));
    return [`R${witness.rows.findLast((it) => it.number < row.number && isDelivery(it))?.from}`, `C${writer}`];
  },

  "copy-lost"({ text, tick, step, rows, witness, claim, judge }) {
    const ids = replicasIn(text);
    const lacksOne = (id, at) => witness.own.some((entry) => entry.tick <= at && witness.mayLack(id, at, [entry]));
    const hasLost = (id) => range(tick, step.tick).some((at) => witness.hasHad(id, at) && lacksOne(id, at));
    judge("a copy was lost", ids.every(hasLost));
    const isGone = (id, at) => witness.entries.some((entry) => entry.tick <= at && witness.hasHad(id, at, [entry]) && !witness.keeps(id, entry, at));
    judge(
      "a lost copy is not on disk",
      ids.every((id) => range(tick, step.tick).some((at) => isGone(id, at))),
    );
    claim(/\btruncated\b/, "a copy was truncated", () => ids.every((id) => rows.some((row) => row.replica === id && row.moment === "truncation")));
    const hits = (id) => (row) => row.replica === id || row.act?.split(".")[1] === String(id);
    judge(
      "a loss has its event",
      ids.every((id) => rows.some(hits(id))),
    );
    const lastWrite = (id) => {
      const isIts = (row) => row.replica === id && row.number < rows.find(hits(id))?.number && witness.own.some(({ op }) => op === row.op);
      return witness.of("prepared", "handover", "stored", "synced").findLast(isIts)?.text ?? "";
    };
    claim(/\bnot yet fsynced\b|\bno fsync had run\b/, "a lost copy had no fsync", () => !ids.some((id) => lastWrite(id).includes("fsynced it")));
    claim(/\bthe fsync had returned\b/, "a lost copy had an fsync", () => ids.every((id) => lastWrite(id).includes("fsynced it")));
    return namesIn(text);
  },

  recovery({ text, tick, step, witness, judge }) {
    const hasRestarted = (id) => witness.of("restart").some((row) => row.replica === id && row.tick <= step.tick);
    const isOwn = (row) => row.tick <= tick && witness.own.some(({ checksum }) => checksum === row.checksum);
    const hasCopy = (id) => range(tick, step.tick).some((at) => witness.own.some((it) => witness.holdings(id, it, at).includes("stored")));
    const isRight = witness.of("executed").some(isOwn) && replicasIn(text).every((id) => hasRestarted(id) && hasCopy(id));
    judge("a committed copy was recovered", isRight);
    return namesIn(text);
  },

  result({ text, rows, witness, claim, judge }) {
    const [words, event] = RESULTS.find(([it]) => it.test(text)) ?? [];
    const isIts = (row) => event.test(subjectOf(row)) && String(event.exec(subjectOf(row)).slice(1)) === String(words.exec(text).slice(1));
    if (!judge("a result is that of its event", Boolean(words) && rows.every(isIts))) return namesIn(text);
    const [row] = rows;
    const actors = [...new Set(rows.flatMap(({ replica }) => replica ?? []))].sort();
    judge("a result has its replicas", String(replicasIn(/^(R\d|, | and )*/.exec(text)[0])) === String(actors));
    claim(/\bwas refused\b/, "a refusal has its reason", () => text.includes(row.refused.replaceAll("'", "’")));
    const successor = replicasIn(/\bin favour of R\d/.exec(text)?.[0] ?? "");
    claim(/\bin favour of\b/, "a primary has its successor", () => successor[0] === witness.primaryOf(row.view));
    const acks = `${replicasIn(row.text).length} of ${numbersIn(row.text, /quorum is (\d)/g)[0]} acks`;
    claim(/\d of \d acks\b/, "an abdication has its acks", () => text.includes(acks));
    const alike = witness.rows.filter((it) => it.replica === row.replica && it.group === row.group && event.test(subjectOf(it)));
    claim(/\d state transfers\b/, "transfers are counted", () => countOf(text, "state transfers") <= alike.filter((it) => it.number <= row.number).length);
    claim(/\d times in\b/, "results are counted", () => countOf(text, "times in") <= alike.length);
    return [...successor.map((id) => `R${id}`), ...namesIn(rows.map(subjectOf).join(" "))];
  },

  vote: () => [],

  merge({ text, tick, rows: [row], witness, claim, judge }) {
    const [, view, listed] = /view (\d+).*? logs? of (.*?)(?:, (?:and none|and only|of which|with|which)|\.$)/.exec(text);
    const senders = replicasIn(listed);
    const hasReported = (id) => (it) => it.replica === id && viewNumber(it.view) === Number(view) && it.tick <= tick;
    const reports = senders.map((id) => witness.of("view-change", "log-sent", "configuration").findLast(hasReported(id)));
    judge("a merge has the logs of its view", replicasIn(text)[0] === row.replica && reports.every(Boolean));
    const holders = replicasIn(/\b(only|of which) .*? reported\b/.exec(text)?.[0] ?? "");
    claim(/\b(only|of which)\b/, "a log had the subject", () => holders.every((id) => witness.hasHad(id, tick)));
    // A disabled rule can make a replica report less than it has.
    const endsBefore = (id, { op }) => id === row.replica || reports[senders.indexOf(id)]?.op < op;
    const isMissing = (id, entry) => witness.mayLack(id, reports[senders.indexOf(id)]?.tick ?? tick, [entry]);
    const isMisreport = witness.of("mutation").some((it) => it.tick <= tick);
    const lacks = (id) => witness.own.some((entry) => isMissing(id, entry) || (isMisreport && endsBefore(id, entry)));
    claim(/\bnone reported\b/, "no log had the subject", () => senders.every(lacks));
    return namesIn(text);
  },

  "view-start"({ text, tick, step, rows: [row], witness, told, claim, judge }) {
    judge("a view has its primary", replicasIn(text)[0] === row.replica);
    const hasJoined = (it) => it.replica === row.replica && it.view === row.view && it.tick <= step.tick;
    claim(/\bbecame primary\b/, "a primary serves", () => witness.of("joined").some(hasJoined));
    const earlier = witness.own.filter(({ number }) => number < row.number);
    claim(/\bwith\b.*\bin its log\b/, "a view kept the subject", () => witness.mayList(row, earlier));
    claim(/\bwithout\b/, "a view dropped the subject", () => witness.mayLack(row.replica, tick, earlier));
    const stale = replicasIn(/[^.]*\bstill\b/.exec(text)?.[0] ?? "");
    claim(/\bstill\b/, "a primary is stale", () => stale.every((id) => witness.role(id, tick)[0] === "stale-primary"));
    const { members } = witness.at(tick).views[row.replica];
    const named = replicasIn(/\bmembers (?:are )?((R\d|, | and )+)/.exec(text)?.[1] ?? "");
    claim(/\bmembers\b/, "a view has its members", () => String(named) === String(members));
    const vote = /[^.]*\bvoted\b.*/.exec(text)?.[0] ?? "";
    const isVote = (it) => it.replica === replicasIn(vote)[0] && it.view === row.view - 1 && it.number < row.number;
    const votes = witness.rows.filter((it) => it.group === told.group && it.text.startsWith("voted") && isVote(it));
    claim(/\bvoted\b/, "a replica voted", () => votes.length > 0);
    const voters = votes.flatMap((it) => namesIn(`R${it.replica} ${it.text}`));
    return [...[...stale, ...named].map((id) => `R${id}`), ...voters, ...namesIn(told.caption)];
  },

  "catch-up"({ text, tick, step, witness, judge }) {
    const isCurrent = (id, at) => {
      const [role, view] = witness.role(id, at);
      const isInView = numbersIn(text, /view (\d+)/g).every((named) => named === viewNumber(view));
      return role === "backup" && isInView && witness.at(at).lags[id] === 0;
    };
    const hasCaughtUp = (id) => range(tick, step.tick).some((at) => isCurrent(id, at));
    judge("a replica caught up", replicasIn(text).every(hasCaughtUp));
    return namesIn(text);
  },

  decision({ text, rows, claim, judge }) {
    const isHit = (rule) => rows.some((row) => row.moment === "mutation" && row.text.includes(rule));
    claim(/\bM\d+\b/, "a disabled rule decided", () => text.match(/\bM\d+\b/g).some(isHit));
    judge("a replica decided", replicasIn(text).length === 0 || rows.some((row) => text.includes(`R${row.replica}`)));
    return namesIn(text);
  },

  harm({ text, tick, step, witness, told, judge }) {
    const [invariant] = invariantsIn(text);
    const found = witness.at(told.until).violations.filter((it) => it.property === invariant && it.tick === tick);
    if (invariant) judge("a violation was found", found.length > 0);
    else judge("data was lost", hasLoss(witness.at(tick)));
    const names = found.flatMap((it) => [...namesIn(`${it.text} ${it.words}`), ...it.replicas.map((id) => `R${id}`)]);
    const versions = [...text.matchAll(/by R(\d) in view (\d+)/g)];
    const isStored = ([, id, view]) => witness.own.some((it) => it.replica === Number(id) && viewNumber(it.view) === Number(view));
    judge("the versions were stored", versions.length > 0 ? versions.every(isStored) : null);
    names.push(...versions.flatMap(([words]) => namesIn(words)));
    if (/\b(lost too|is lost)\b/.test(text)) {
      const isGone = ({ role, entry }) => role !== "primary" || !entry || entry.is_rival || entry.holding === "lost";
      judge("the subject was lost too", witness.reply?.tick <= tick && step.cells.every(isGone));
      names.push(...namesIn(`op ${witness.reply?.op} C${witness.reply?.client}`));
    }
    return invariant ? names : namesIn(text);
  },

  summary({ text, witness, told, claim }) {
    const { violations, lags } = witness.at(told.until);
    claim(/\bno view change\b/, "there was no view change", () => witness.of("view-change", "start-view").length === 0);
    claim(/\bno new view\b/i, "no view started", () => witness.of("start-view").length === 0);
    const isAt = (words, tick) => durationsIn(words).every((it) => it === tick);
    const isFound = (words) => violations.some((it) => it.property === invariantsIn(words)[0] && isAt(words, it.tick));
    const areFound = () => text.match(/\bI\d+\b\)?( at [\d.]+ s)?/g).every(isFound);
    claim(/\bI\d/, "other violations were found", areFound);
    const isShort = (row) => row.waited_ticks <= durationsIn(text)[0];
    claim(/\bwaited more than\b/, "no wait was longer", () => witness.rows.every(isShort));
    const { client, from } = told.request ?? {};
    const isOpen = () => !witness.reply && text.includes(`C${client}`) && durationsIn(text)[0] === told.until - from;
    claim(/\bstill waiting, after\b/, "the client still waits", isOpen);
    const behind = replicasIn(/[^;:]*\bstill behind\b/.exec(text)?.[0] ?? "");
    claim(/\bstill behind\b/, "replicas are behind", () => behind.every((id) => lags[id] > 0));
    const wait = text.split(/(?<=\.) /).find((it) => /\bC\d/.test(it) && /\b(waited|wait was|no reply for)\b/.test(it));
    const isIt = (it) => wait.includes(`C${it.client}`) && it.ticks === durationsIn(wait)[0];
    const longest = Math.max(...witness.outages.map(({ ticks }) => ticks));
    if (wait && witness.outages.length > 0 && !text.startsWith("At the end")) {
      claim(/./, "the longest wait is right", () => witness.outages.some((it) => isIt(it) && it.ticks === longest));
    }
    const waiting = new Set(witness.outages.flatMap(({ from, ticks }) => range(from, from + ticks - 1)));
    const [without, total] = durationsIn(text);
    claim(/\d outages\b/, "outages are summed", () => without === waiting.size && total === told.until);
    return namesIn(text);
  },
};
CLAIMS.operation = CLAIMS.fault;
CLAIMS["other-reply"] = CLAIMS.reply;

const hasLoss = (frame) => frame.lost_ops > 0 || frame.data.writes.some(({ state }) => state === "lost");

/** @returns a function that judges a claim if the text has its key words, and otherwise only registers it */
function claimsOf(text, judge) {
  const unquoted = text.replace(/“.*?”/g, "“”");
  return (words, name, isTrue) => judge(name, words.test(unquoted) ? Boolean(isTrue()) : null);
}

export function checkSentence({ text, kind, tick, events }, step, told, witness, judgeAny) {
  const rows = events.map((number) => witness.byNumber.get(number));
  const evidence = rows.map((row) => `R${row?.replica} C${row?.client} op ${row?.op} ${row?.text}`).join("; ");
  const judge = (name, isTrue) => judgeAny(name, isTrue, `tick ${tick}: ${text} [${evidence}]`);
  // A client gives up without an event if its group is deleted, or if it sends another request instead.
  const hasMovedOn = () => !witness.at(told.until).hasGroup || witness.of("request").some((row) => row.tick === tick && row.client === told.request.client);
  if (rows.length === 0 && /gave the request up/.test(text)) return judge("a request was given up", hasMovedOn() && !witness.reply);
  const [fits, needsEvent] = EVENTS[kind];
  const isInStep = (row) => row && tick <= row.tick && row.tick <= step.tick;
  const isOfGroup = (row) => row.group === null || row.group === told.group || kind === "harm" || kind === "decision";
  if (!judge("events are in their step", rows.every(isInStep) && (rows.length > 0 || !needsEvent))) return;
  const areFit = rows.every((row) => fits(row) && isOfGroup(row));
  if (!judge(`events fit: ${kind}`, areFit)) return;
  if (!witness.at(tick).hasGroup || !witness.at(step.tick).hasGroup) return;
  const claim = claimsOf(text, judge);
  const known = [...namesIn(evidence), ...CLAIMS[kind]({ text, tick, step, rows, witness, told, claim, judge })];
  const unknown = namesIn(text).filter((name) => !known.includes(name));
  judge(`names match: ${kind}`, unknown.length === 0);
}

export function checkHeadline(told, witness, judgeAny) {
  const { headline, request, outcome_at: outcome } = told;
  const judge = (name, isTrue) => judgeAny(`headline: ${name}`, isTrue, headline);
  const claim = claimsOf(headline, judge);
  const { reply, own } = witness;
  const [then, end] = [witness.at(outcome), witness.at(told.until)];
  const hasHarm = end.violations.some(({ tick }) => tick === outcome) || hasLoss(then);
  if (told.is_harm) judge("there was harm", hasHarm);
  else if (told.subject === "run") judge("there was no harm", end.violations.length === 0 && !hasLoss(end));
  const waited = request && request.until - request.from;
  claim(/(after|waited|for) \d/, "the wait is right", () => durationsIn(headline)[0] === waited);
  const [main, other = ""] = headline.split(/, but (?=client)/);
  claimsOf(main, judge)(/\bC\d/, "the client is right", () => main.includes(`C${request?.client}`));
  const isOther = ({ client, ticks }) => other.includes(`C${client}`) && ticks === durationsIn(other)[0];
  claim(/, but client\b/, "another client waited", () => witness.outages.some(isOther));
  const fills =
    (kind, text = /./) =>
    () =>
      2 * request.parts.reduce((sum, it) => sum + (it.kind === kind && text.test(it.text) ? it.until - it.from : 0), 0) > waited;
  claim(/\bmostly without a quorum\b/, "it mostly lacked a quorum", fills("no-quorum"));
  claim(/\bmostly between\b/, "it mostly waited to retry", fills("retry-timeout"));
  claim(/\bmostly behind\b/, "it mostly had a blocked link", fills("fault", /waited while .*\bC\d/));
  claim(/\bmostly after losing\b/, "it mostly lacked a session", fills("session"));
  claim(/\bwas acknowledged\b/, "it was acknowledged", () => reply?.tick <= outcome);
  claim(/\bno reply\b/, "there was no reply", () => !reply);
  claim(/\bno client (has )?noticed\b/i, "there was no outage", () => witness.outages.length === 0);
  claim(/\bnothing has gone wrong\b/i, "there was no fault", () => witness.strip.faults.length === 0);
  const starts = witness.of("start-view");
  const during = starts.filter(({ tick }) => request?.from <= tick && tick < request.until);
  const changes = /\bview changes\b/.test(headline) ? 2 : 1;
  claim(/\bacross\b/, "view changes are counted", () => Math.min(during.length, 2) === changes);
  claim(/\bretry\b/, "a retry was acknowledged", () => own.slice(1).some((it) => it.checksum === reply?.checksum));
  const executed = own.filter((it) => witness.of("executed").some(({ checksum }) => checksum === it.checksum));
  claim(/\btwice\b/, "it was executed twice", () => executed.length > 1);
  if (!then.hasGroup) return;
  const stateOf = { down: (id) => !then.replicas[id].up, paused: (id) => then.replicas[id].paused, "cut off": (id) => witness.isCutOff(id, outcome) };
  const areOut = () =>
    [...headline.matchAll(/(R\d(?:, R\d| and R\d)*) (down|paused|cut off)/g)].every(([, names, state]) => replicasIn(names).every(stateOf[state]));
  claim(/, with R\d/, "replicas were out", areOut);
  const hasRestarted = ({ id }) => witness.of("restart").some((row) => row.replica === id && row.tick >= reply?.tick);
  claim(/\bevery replica\b/, "every replica went down", () => then.replicas.every((it) => !it.up || hasRestarted(it)));
  const acknowledged = own.filter(({ checksum }) => checksum === reply?.checksum);
  const later = starts.filter(({ number }) => number > reply?.number);
  const keeps = (start) => witness.mayList(start, acknowledged);
  claim(/\bsurvived\b/, "it survived", () => later.length > 0 && later.every(keeps));
  const drops = ({ replica, tick }) => tick <= outcome && witness.mayLack(replica, tick, acknowledged);
  const isNowhere = () => then.replicas.every(({ id }) => witness.mayLack(id, outcome, acknowledged));
  claim(/\bthen lost\b/, "it was lost", () => starts.some((it) => it.view > reply?.view && drops(it)) || isNowhere());
}
