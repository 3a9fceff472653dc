/** Generates the scripts of someone who tries the page's menus: common faults, some at once, typed writes, and restarts up to 30 s later. */

import { randomOf } from "../generate.mjs";

export const FREE_PLAY = "clients=2&load=0.1&retry=50&ordered=yes&own-client=yes";
const SETTINGS = [...Array(5).fill(FREE_PLAY), "clients=2&load=0.1", "clients=1&load=0.1&retry=50", "clients=3&load=0.05&retry=100&ordered=yes"];
const WORDS = ["milk", "eggs", "tea", "rice", "salt"];

/** @returns {{ link: string, ticks: number }} */
export function ordinaryScript(seed) {
  const random = randomOf(seed + 0x5eed);
  const below = (limit) => Math.floor(random() * limit);
  const pick = (items) => items[below(items.length)];
  const replicas = pick([3, 3, 5]);
  const ids = Array.from({ length: replicas }, (_, id) => id);
  // The first two primaries matter most.
  const any = () => (random() < 0.5 ? below(2) : below(replicas));
  const others = (id) => ids.filter((other) => other !== id).join("");
  const peer = (id) => (id + 1 + below(replicas - 1)) % replicas;
  const words = [...WORDS];
  const faults = [
    ...Array(4).fill((id) => [`crash.${id}`, `restart.${id}`]),
    (id) => [`kill.${id}`, `restart.${id}`],
    (id) => [`pause.${id}`, `resume.${id}`],
    (id) => [`cut.${id}${pick(["", "", "c0"])}-${others(id)}`, "heal"],
    (id) => [pick([`cut.${id}-${peer(id)}`, `cut.c${below(2) * Number(settings === FREE_PLAY)}-${id}`]), "heal"],
    (id) => [pick([`mute.${id}-${others(id)}`, `mute.${others(id)}-${id}`, `mute.${id}-${peer(id)}`]), "heal"],
    (id) => [`clog.${pick([`${id}to${peer(id)}`, `${id}to${others(id)}`, `c0to${id}`, `${id}toc0`])}.${pick([200, 500, 1000])}`],
    (id) => [`hang.${id}`, `hang.${id}.off`],
    (id) => [`slow.${id}.${pick([20, 100])}`, `slow.${id}.1`],
  ];
  const settings = pick(SETTINGS);
  const acts = [];
  let tick = 50 + below(200);
  for (let count = 1 + below(4); count > 0; count -= 1) {
    if (random() < 0.4) acts.push([Math.max(1, tick - 40 + below(pick([80, 400]))), `send.c0.${words.shift()}`]);
    const [fault, first] = [pick(faults), any()];
    const targets = pick([[first], [first], [first], [first, (first + 1) % replicas], [first, peer(first)]]);
    for (const id of targets) {
      const [act, undo] = (random() < 0.7 ? fault : pick(faults))(id);
      acts.push([tick, act]);
      if (undo && random() < 0.7) acts.push([tick + 1 + below(pick([100, 600, 600, 1500, 3000])), undo]);
      tick += pick([0, 0, below(60)]);
    }
    tick += 1 + below(pick([50, 400, 900]));
  }
  acts.sort(([a], [b]) => a - b);
  const [last] = acts.at(-1);
  const ticks = pick([last + below(30), pick(acts.slice(-3))[0] + below(30), last + below(600), last + 600 + below(700)]);
  const script = acts.filter(([at]) => at <= ticks).map((act) => act.join("."));
  return { link: `v=1&seed=${seed}&replicas=${replicas}&${settings}&act=${script.join("_")}`, ticks };
}
