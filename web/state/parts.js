/**
 * Puts together what stands behind the page: each part knows those made before it, and none that come after. Must never
 * hold state of its own.
 */

import { StoryNavigation } from "./story/navigation.js";
import { Jobs } from "./analysis/jobs.js";
import { announceStatus } from "./announcer.js";
import { Beside } from "./beside.js";
import { Copies } from "./copies.js";
import { Course } from "./course/course.js";
import { Forecaster } from "./forecaster.js";
import { Places } from "./navigation/places.js";
import { Now } from "./now.js";
import { Player } from "./player.js";
import { Reader } from "./reader.js";
import { Recorder } from "./recorder.js";
import { Commands } from "./run/commands.js";
import { CommandQueue } from "./run/queue.js";
import { Seeker } from "./run/seeker.js";
import { Store } from "./store.js";
import { openCuedHistories } from "./story/cued-history.js";
import { playAhead } from "./story/lookahead.js";
import { StoryPlayback } from "./story/playback.js";
import { Tools } from "./tools.js";
import { Narrator } from "./what-happened/narrator.js";

/** @typedef {ReturnType<typeof makeParts>["app"]} App what panels, keys and the address bar speak to */

/**
 * One set for the page: `app` for all that is shown, the others for those who look behind it. A run that stands beside another has
 * a set of its own.
 * @param {Player | null} clock by which packets move between two ticks, where that is another's
 */
export function makeParts(clock = null) {
  const store = new Store();
  const player = new Player(store);
  const recorder = new Recorder(store);
  /** A story's cards are found from tick 0, its outcomes from the reader's action on. @type {typeof playAhead} */
  const ahead = (link, last, onTick, first) => playAhead(link, last, onTick, first, first ? copies.open : undefined);
  const teller = new StoryPlayback(store, ahead);
  openCuedHistories(store);
  announceStatus(store);
  const reader = new Reader(store, player, recorder, teller);
  const queue = new CommandQueue();
  const seeker = new Seeker(store, recorder, reader, queue.wait);
  const copies = new Copies(store, seeker);
  const forecaster = new Forecaster(store, seeker, copies);
  const now = new Now(store, seeker, clock ?? player, recorder);
  const commands = new Commands(queue, player, { store, now, seeker, story: teller });
  const tools = new Tools(store, commands, now);
  const audience = new StoryNavigation(store, commands, teller, now);
  /** @type {() => import("./beside.js").Parts} */
  const makeOthers = () => makeParts(player);
  const beside = new Beside(store, commands, copies, makeOthers);
  const places = new Places({ store, commands, now, audience });
  const course = new Course(store, audience, places);
  const jobs = new Jobs(store);
  const whatHappened = new Narrator(store);
  const app = { store, commands, tools, now, copies, audience, beside, places, course, jobs, whatHappened };
  return { app, seeker, recorder, forecaster };
}
