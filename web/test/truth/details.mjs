/** Checks the cards of replicas and messages, and the tallies in the drawing. What a card says will survive is tried on a copy of the run. */

import { packetsOf } from "../../sim/packets.js";

/** What a boot finds in a slot whose entry it can read. */
const READABLE = ["intact", "header-unreadable", "header-missing", "header-mismatch", "beyond-wal"];
const BOOT_TICKS = 12;
const PACKETS_MAX = 4;

export function checkDetails(run, copy, judge) {
  const frame = run.frame();
  const cards = frame.replicas.map(({ id }) => run.details("replica", String(id)));
  for (const replica of frame.replicas) checkWait(frame, replica, cards[replica.id], judge);
  for (const { id } of frame.clients) checkFaults(frame, run.details("client", String(id)).faults, judge);
  for (const decision of frame.decisions.filter(({ is_open }) => is_open)) checkTally(frame.replicas[decision.replica], decision, judge);
  checkMessages(run, frame, copy, judge);
  const others = [...frame.clients.map(({ id }) => ["client", id]), ...frame.data.writes.map(({ id }) => ["write", id]), ["link", "0-c0"], ["entry", 2]];
  for (const [kind, name] of others) judge("everything has a card", /\.$/.test(run.details(kind, String(name))?.headline), `${kind} ${name}`);
  // An action waits for the end of its tick, in which a disk may still change.
  const running = frame.replicas.filter(({ up }) => up && frame.step === 0);
  const victim = running.find(({ id }) => cards[id].layers[1].entries.length > 0) ?? running.find(({ writes_pending }) => writes_pending > 0) ?? running[0];
  if (victim) for (const verb of ["kill", "crash"]) checkSurvival(copy(), verb, victim.id, cards[victim.id].layers, judge);
  judge("cards leave the run as it is", run.hash() === frame.hash);
}

function checkWait(frame, replica, { headline, text, faults }, judge) {
  const said = `R${replica.id}: ${headline} ${text}`;
  if (frame.lags[replica.id] > 0 || replica.status === "view-change") {
    const isIdle = /a request|next Prepare/.test(headline);
    judge("a replica that lags or changes views names what it awaits", /^Waiting /.test(headline) && !isIdle, said);
  }
  const lacked = /send op (\d+)/.exec(headline)?.[1];
  if (lacked) judge("an awaited op is missing", !replica.log.some(({ op, label }) => op === Number(lacked) && label), said);
  const unsynced = /fsync op (\d+)/.exec(headline)?.[1];
  if (unsynced) judge("an awaited fsync is pending", replica.writes_pending > 0, said);
  checkFaults(frame, faults, judge);
}

function checkFaults(frame, faults, judge) {
  for (const { kind, links, label } of faults) {
    const active = frame.active_faults.filter((fault) => fault.kind === kind);
    judge("a fault on a card is active", active.length > 0 && links.every((link) => active.some((fault) => fault.links.includes(link))), label);
  }
}

function checkTally({ id, leave_votes, log_votes, acks }, { compared, op, label }, judge) {
  const counted = { votes: leave_votes, acks: acks.find((each) => each.op === op)?.from ?? [] }[compared.of];
  // A log from before a wipe, or from a replica that has lost acks, does not count.
  const isTrue = counted ? counted.length === compared.have : compared.have <= log_votes.length;
  judge("an open tally is what its replica has counted", isTrue, `R${id}: ${label}`);
}

function checkMessages(run, frame, copy, judge) {
  const byKind = new Map(packetsOf(run.packets(), frame.groups).map((packet) => [packet.kind, packet]));
  const packets = [...byKind.values()].sort((a, b) => b.kind - a.kind).slice(0, PACKETS_MAX);
  const cards = packets.map(({ key }) => run.details("message", key));
  for (const [index, { key, op }] of packets.entries()) {
    const fields = Object.fromEntries(cards[index].fields);
    const word = frame.payloads.find((payload) => payload.packets.includes(key))?.entries[0]?.text;
    const hasWord = !word || !fields.payload || fields.payload === `“${word}”`;
    judge("a message's op and word are those of its packet", (!fields.op || Number(fields.op) === op) && hasWord, key);
  }
  const [packet] = packets;
  const later = packet && copy().arrival(packet.key);
  if (!later) return;
  const contents = ({ fields, all_fields }) => JSON.stringify([fields, all_fields]);
  judge("a message keeps its fields while its sender moves on", contents(later) === contents(cards[0]), packet.key);
  const effects = later.moments.filter(({ kind }) => !["packet-lost", "violation", "mutation"].includes(kind));
  const isOwn = ({ replica, client }) => packet.to === (replica === null ? `c${client}` : `${replica}`);
  judge("only its receiver acts on a message", effects.every(isOwn), `${packet.key}: ${effects.map(({ text }) => text)}`);
}

/** Stops the replica, starts it again, and compares the card with what its recovery read. */
function checkSurvival(run, verb, id, [memory, cache, disk], judge) {
  const [from, start] = [run.event_count(), run.tick()];
  run.plan(`${start + 1}.${verb}.${id}_${start + 1}.restart.${id}`);
  const bootOf = () => run.moments(from, 100, "recovery", false).find(({ replica }) => replica === id);
  while (run.tick() < start + BOOT_TICKS && !bootOf() && run.advance_event());
  const boot = bootOf();
  const { recovery, recovered_at } = run.disks()[id];
  const isDisturbed = run.moments(from, 1000, "action,fault", true).some(({ by, act }) => by !== "person" && act.split(".")[1] === String(id));
  if (!boot || recovered_at <= start || isDisturbed) return;

  const { checkpoint } = run.frame().replicas[id];
  const isFound = ({ op }) => op <= checkpoint || recovery.some((slot) => slot.op === op && READABLE.includes(slot.found));
  const whole = ({ entries }) => entries.filter(({ state }) => state === "committed" || state === "uncommitted");
  const [kept, gone] = verb === "kill" ? [[cache, disk], [memory]] : [[disk], [memory, cache]];
  for (const layer of kept) {
    for (const entry of whole(layer)) judge(`an entry in the ${layer.name.toLowerCase()} survives a ${verb}`, isFound(entry), `op ${entry.op} of R${id}`);
    if (layer.snapshot) judge("a stored snapshot survives", checkpoint >= layer.snapshot, `${verb} of R${id}`);
  }
  if (verb === "crash" && cache.fate !== "lost in a power cut") return;
  const view = kept.find((layer) => layer.view)?.view.split(",")[0];
  if (view) judge("a replica boots in its stored view", boot.text.includes(`${view}:`), `${verb} in ${view}: ${boot.text}`);
  const last = Math.max(checkpoint, ...kept.flatMap(({ entries }) => entries.map(({ op }) => op)));
  for (const entry of gone.flatMap(whole).filter(({ op }) => op > last))
    judge(`any other entry is lost in a ${verb}`, !isFound(entry), `op ${entry.op} of R${id}`);
}
