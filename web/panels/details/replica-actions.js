/** What can be done to the selected replicas, most common first. */

import { isEmbed } from "../../browser/host.js";
import { restOf, sidesAct } from "../../pure/acts.js";
import { hasPower } from "../../pure/replica-state.js";
import { memberActions, membersAct, targetMembers } from "../../pure/stage/membership.js";
import { hasCut } from "../../pure/wires.js";
import { addSpares, MACHINES_MAX } from "../../state/resize.js";
import { actOrAdvance } from "../../state/story/moves.js";

/** @import { Frame, Replica } from "../../pure/types.js" */
/** @import { Action } from "./actions.js" */
/** @import { DetailsCard } from "./card.js" */

/** @param {DetailsCard} card @param {Frame} frame @param {number[]} ids @returns {(Action | false | undefined)[]} */
export function replicaActions(card, frame, ids) {
  const { selection, route } = card.app.store;
  const chosen = frame.replicas.filter(({ id }) => ids.includes(id));
  const only = chosen.length === 1 ? chosen[0] : undefined;
  const { power, pause, cutPower, others } = machineActions(chosen);
  const [isolate, ...oneWay] = partitionActions(frame, ids);
  const changes = only && card.allowsMembers ? membershipActions(card, frame, only) : [];
  // A replica that is down cannot be paused, so that place goes to the likely next step.
  const replace = changes.find(({ isReplacement }) => isReplacement);
  const second = chosen.some(({ up }) => up) ? pause : (cutPower ?? replace ?? pause);
  const regions = card.regionActions.filter(({ region }) => ids.every((id) => region.replicas.includes(id)));
  const lastOp = only?.log.at(-1)?.op;
  const entry = only &&
    lastOp !== undefined && {
      control: "corrupt",
      label: `Op ${lastOp}…`,
      run: () => selection.selectEntry(only.id, lastOp),
    };
  return [
    power,
    ...(card.allows("pause") ? [second, isolate] : [isolate, second]),
    only && !isEmbed && { label: "All faults…", isRare: true, run: () => route.showPanel("faults") },
    ...others,
    ...oneWay,
    only && stepDown(frame, only),
    ...regions.map(({ label, hint, act }) => ({ label, hint, acts: [act] })),
    ...changes.filter((change) => change !== second),
    entry,
  ];
}

/** The faults of the process and of its disk. @param {Replica[]} chosen */
function machineActions(chosen) {
  /**
   * @param {string} control
   * @param {string[]} words the label, and the preposition that its name needs
   * @param {string} act with `#` for the replica
   * @param {Replica[]} replicas
   */
  const forAll = (control, words, act, replicas, hint = "") => ({
    control,
    hint,
    label: words[0],
    name: `${words.join(" ")} replica ${(replicas.length > 0 ? replicas : chosen).map(({ id }) => id).join(", ")}`,
    acts: replicas.map(({ id }) => act.replace("#", String(id))),
  });
  const up = chosen.filter((replica) => replica.up);
  const active = up.filter(({ paused }) => !paused);
  const powered = chosen.filter(hasPower);
  const hung = chosen.filter(({ disk }) => disk.hangs);
  const orderly = powered.filter(({ disk }) => !disk.partial_writeback);
  const isPaused = up.length > 0 && active.length === 0;
  const crashHint = "A power cut loses memory and the page cache";
  const crash = (/** @type {string[]} */ ...words) => forAll("crash", words, "crash.#", powered, crashHint);
  const release = forAll("hang", ["Release disk", "of"], "hang.#.off", hung);
  return {
    power: up.length > 0 ? crash("Crash") : forAll("restart", ["Restart"], "restart.#", chosen),
    pause: isPaused ? forAll("pause", ["Resume"], "resume.#", up) : forAll("pause", ["Pause"], "pause.#", active),
    cutPower: powered.length > 0 ? crash("Cut power", "to") : undefined,
    others: [
      forAll("kill", ["Kill"], "kill.#", up, "kill -9 loses memory, and keeps the page cache"),
      hung.length > 0 ? release : forAll("hang", ["Hang disk", "of"], "hang.#", chosen),
      forAll("partial-writeback", ["Partial writeback", "on"], "partial-writeback.#", orderly),
    ],
  };
}

/** @param {Frame} frame @param {number[]} ids @returns {Action[]} */
function partitionActions(frame, ids) {
  const rest = restOf(ids, frame.replica_count);
  if (rest.length === 0) return [];
  const names = ids.map((id) => `R${id}`).join(", ");
  const isCut = rest.some((other) => ids.some((id) => hasCut(frame, String(id), String(other))));
  const label = isCut ? "Rejoin" : "Isolate";
  return [
    { label, name: `${label} ${names}`, acts: [sidesAct(isCut ? "join" : "cut", ids, rest)] },
    { label: "Cut outbound", name: `Cut outbound links of ${names}`, acts: [sidesAct("mute", ids, rest)], isRare: true },
    { label: "Cut inbound", name: `Cut inbound links of ${names}`, acts: [sidesAct("mute", rest, ids)], isRare: true },
  ].map((action) => ({ ...action, control: "partition" }));
}

/** @param {Frame} frame @param {Replica} replica @returns {Action} */
function stepDown(frame, { id, up, primary, status }) {
  const isPossible = up && primary && status === "normal" && frame.membership.members.length > 1;
  return { control: "step-down", label: "Step down", name: `Step down R${id}`, acts: isPossible ? [`step-down.${id}`] : [] };
}

/**
 * If no spare is running, a member that is down can be replaced with a new machine.
 * @param {DetailsCard} card
 * @param {Frame} frame
 * @param {Replica} replica
 * @returns {(Action & { isReplacement?: boolean })[]}
 */
function membershipActions({ app, offered }, frame, { id, up }) {
  const changes = memberActions(frame, id).map(({ act, ...change }) => ({ ...change, acts: [act] }));
  const members = targetMembers(frame);
  const added = frame.replica_count;
  const hasSpare = frame.replicas.some((other) => other.up && !members.includes(other.id));
  if (up || offered !== null || hasSpare || added === MACHINES_MAX || !members.includes(id)) return changes;
  const act = membersAct([...members.filter((other) => other !== id), added]);
  const replace = {
    label: `Replace with R${added}`,
    isReplacement: true,
    hint: "Replays the run with one more machine, and changes the members",
    run: () => app.commands.send("rerun", async (controls) => (await addSpares(controls, 1)) && actOrAdvance(controls, [act])),
  };
  return [replace, ...changes];
}
