/** Renders the poster of a figure with the same functions that draw it live. Share and the npm command both use it, so it needs no browser. */

import { measureIn, parseExperiment } from "../pure/analysis/experiment.js";
import { BUGS, bugRun, seedCount, TICKS } from "../pure/bugs/ladder.js";
import { comparisonOf } from "../pure/comparison.js";
import { isOn } from "../pure/embed-options.js";
import { ADJUST_HEIGHT, readAdjustOptions } from "../pure/fault-edit/adjust.js";
import { drawAdjustFigure } from "../pure/fault-edit/figure.js";
import { answerAt } from "../pure/figure/answer.js";
import { crashJob, drawCrashGrid, NO_CRASHES, withReport } from "../pure/figure/crash-grid.js";
import { drawDistribution, measureError } from "../pure/figure/distribution.js";
import { mergeLink, valueIn } from "../pure/link.js";
import { focusOf } from "../pure/logs/brief.js";
import { drawExercise } from "../pure/rule/draw.js";
import { parseExercise, singleRules } from "../pure/rule/exercise.js";
import { reviewedRules } from "../pure/rule/review.js";
import { writtenLabel } from "../pure/rule/written.js";
import { figureViews } from "../pure/share/embed-views.js";
import { figureOf, sentencesOf, widened } from "../pure/share/figure.js";
import { POSTER_SIZE, posterOf, STEPS, seedsPosterOf, whatHappenedPosterOf } from "../pure/share/figure-poster.js";
import { detailedPictureOf } from "../pure/share/picture.js";
import { isPicture, PICTURES, painterOf, recentScene } from "../pure/share/pictures.js";
import { isDownRole } from "../pure/replica-state.js";
import { outlooksOf } from "../pure/stage/forecast.js";
import { walledSplitOf } from "../pure/stage/sides.js";
import { marksAt } from "../pure/story/card-marks.js";
import { planCardPicture } from "../pure/story/card-picture.js";
import { STORY_TICKS_MAX } from "../pure/story/limits.js";
import { cueAt, playbackSetting } from "../pure/story/playback.js";
import { cuedTable, parseTable } from "../pure/table/choice.js";
import { parseRange } from "../pure/timeline/range.js";
import { drawWhatHappened } from "../pure/what-happened/picture.js";
import { requestOf, subjectError } from "../pure/what-happened/request.js";
import { replayAdjusted } from "./adjusted.js";
import { withCacheFaults } from "./frames.js";
import { packetsOf } from "./packets.js";
import { replayCardPicture, replayPicture } from "./pictures.js";
import { lacksCards, withViolationCards } from "./violation-cards.js";

/**
 * @typedef {import("./engine.js").Glue} Glue
 * @typedef {Parameters<typeof drawDistribution>[0]} Compared
 * @typedef {import("../pure/fault-edit/figure.js").Adjusting} Adjusting
 * @typedef {import("../pure/types.js").Playground} Playground
 * @typedef {import("../pure/share/figure-poster.js").Pane} Pane
 * @typedef {{ tick: number, range: import("../pure/figure/forms.js").Range, marks: import("../pure/story/marks.js").Marks | null, step?: import("../pure/share/figure-poster.js").Step, cue?: ReturnType<typeof cueAt>, cued?: ReturnType<typeof cuedTable>, plan?: ReturnType<typeof planCardPicture> }} Moment
 * @typedef {Moment & { compared?: Compared | null | undefined, glue: Glue, link: string, options: URLSearchParams, figure: import("../pure/share/figure.js").Figure }} Subject
 */

/** About three hours of cluster time, which take a few seconds. */
const TICKS_MAX = 1_000_000;
const TOO_LONG = "a poster can show only the first 1,000,000 ticks";
/** The live crash grid keeps this much room for the result of a pressed cell. */
const CRASH_RESULT_HEIGHT = 60;
/** That of an element with the attribute `rule`. */
const EDITOR_HEIGHT = 600;
const LOOKAHEAD_EVENTS = 10_000;

/** @type {Partial<Record<import("../pure/share/embed-views.js").ViewName, (subject: Subject) => Pane[]>>} */
const PANES = { cluster: clusters, compare: () => [], experiment, crashes, "what-happened": whatHappened };

/**
 * @param {Glue} glue
 * @param {{ link: string, at: number | null, story: import("../pure/types.js").Telling | null, adjusting?: Adjusting | null, compared?: Compared | null }} run
 *   at: the tick in its URL; adjusting, compared: the replays for `adjust` or `vary`, if they are already made
 * @param {URLSearchParams} options those of a figure, and `width`, `height`, `at`, `step` and `words`
 * @param {string} faces CSS that embeds the fonts
 * @returns {string} SVG; throws a message for the user
 */
export function renderPoster(glue, { link, at, story, adjusting, compared }, options, faces) {
  const figure = figureOf(options);
  if (figure.error) throw new Error(figure.error);
  const size = { width: sizeIn(options, "width", POSTER_SIZE.width), height: sizeIn(options, "height", figure.hasSteps ? STEPS.height : POSTER_SIZE.height) };
  const form = { ...size, theme: options.get("theme"), faces, isFluid: !options.has("width") };
  if (options.has("bug")) return seedsPosterOf(failedSeeds(glue, options), form);
  const exercise = parseExercise(options);
  if (exercise) return posterOf([editor(glue, exercise)], null, { ...form, height: sizeIn(options, "height", EDITOR_HEIGHT) });
  const [theirs, ours] = [link, glue.default_link()].map((it) => valueIn(it, "epoch"));
  if (theirs !== null && theirs !== ours)
    throw new Error(`the URL is from epoch ${theirs}, and this engine is epoch ${ours}. Save an image from Share instead`);
  if (options.has("adjust")) return posterOf([adjustable(glue, link, options, adjusting)], null, { ...form, height: sizeIn(options, "height", ADJUST_HEIGHT) });
  const views = figureViews(options);
  if (views.join() === "what-happened") {
    const result = tell({ glue, link, options, figure }, at);
    return whatHappenedPosterOf(result, form, options.has("height") ? form.height : null);
  }
  const drawn = views.flatMap((view) => (isPicture(view) ? picture.bind(null, view) : (PANES[view] ?? [])));
  const known = Object.keys({ ...PANES, ...PICTURES }).join(", ");
  if (drawn.length === 0) throw new Error(`there is no poster of ${views.join(" or ")}. Show one of ${known}`);
  if (figure.hasSteps && story && lacksCards(story, link)) return posterWithoutRules(glue, link, story, options, faces);
  const moment = figure.hasSteps ? stepOf(glue, link, story, options) : momentOf(glue, figure, at, options, views.includes("experiment"));
  if (Math.max(moment.tick, Number.isFinite(moment.range.to) ? moment.range.to : 0) > TICKS_MAX) throw new Error(TOO_LONG);
  const subject = { ...moment, glue, link, options, figure, compared };
  return posterOf(
    drawn.flatMap((panes) => panes(subject)),
    moment.step ?? null,
    { ...form, rules: writtenLabel(withRun(glue, link, 0, (run) => run.frame())) },
  );
}

/**
 * @param {Glue} glue
 * @param {string} link
 * @param {import("../pure/types.js").Telling} story whose cards do not describe that run
 * @param {URLSearchParams} options
 * @param {string} faces
 * @returns {string}
 */
function posterWithoutRules(glue, link, story, options, faces) {
  const work = withViolationCards(glue, story, link);
  let told = work.next().value;
  while (!told) told = work.next().value;
  const run = { link: mergeLink(link, { act: told.given?.join("_") || null, hash: null }), at: null, story: told };
  const group = playbackSetting(told, "group", 1);
  return renderPoster(glue, run, new URLSearchParams({ ...Object.fromEntries(options), ...(group && { group }) }), faces);
}

/** @param {Glue} glue @param {import("../pure/rule/exercise.js").Exercise} exercise @returns {Pane} */
function editor(glue, exercise) {
  // An editor of several rules opens on the first.
  const [{ rule, start: lines, line }] = singleRules(exercise);
  const text = exercise.review === undefined ? lines : reviewedRules(exercise.review);
  const start = line === undefined ? text : text?.split("\n")[line];
  const catalog = glue.rule_catalog();
  const info = catalog.find(({ name }) => name === rule);
  if (!info) throw new Error(`there is no rule "${rule}". Use one of ${catalog.map(({ name }) => name).join(", ")}`);
  return { draw: (form) => drawExercise(info, start ?? info.start, form) };
}

/** @param {Glue} glue @param {string} link @param {URLSearchParams} query @param {Adjusting | null} [known] @returns {Pane} */
function adjustable(glue, link, query, known) {
  const options = readAdjustOptions(query);
  const shown = known ?? replayAdjusted(glue, link, options);
  return { draw: (form) => drawAdjustFigure(shown, options, form).layers.join("") };
}

/** @param {URLSearchParams} options @param {string} key @param {number} usual */
function sizeIn(options, key, usual) {
  const size = Number(options.get(key) ?? usual);
  if (!(size >= 120 && size <= 4000)) throw new Error(`${key} must be 120 to 4000 pixels`);
  return size;
}

/** @param {Glue} glue @param {URLSearchParams} options @returns {number | null} the tick of `at`; throws if it is invalid */
function chosenTick(glue, options) {
  const at = options.get("at");
  return at ? glue.read_link(`v=1&at=${encodeURIComponent(at)}`).tick : null;
}

/**
 * @param {Glue} glue @param {Subject["figure"]} figure @param {number | null} at @param {URLSearchParams} options
 * @param {boolean} isTimeless @returns {Moment}
 */
function momentOf(glue, { from, to }, at, options, isTimeless) {
  const polled = Number.parseInt(options.get("poll") ?? "", 10);
  const tick = polled || (chosenTick(glue, options) ?? (Number.isFinite(to) ? to : (from ?? (at || null))));
  if (tick === null && !isTimeless) throw new Error("the URL names no moment to draw. Add one, such as &at=90");
  return { tick: tick ?? 0, range: polled ? { from: polled, to: polled } : { from: from ?? (Number.isFinite(to) ? 0 : (at ?? 0)), to }, marks: null };
}

/** @param {Glue} glue @param {string} link @param {import("../pure/types.js").Telling | null} story @param {URLSearchParams} options @returns {Moment} */
function stepOf(glue, link, story, options) {
  if (!story?.cards.length) throw new Error("steps need a story with at least one card");
  const index = Number(options.get("step") ?? 1) - 1;
  const card = story.cards[index];
  if (!card) throw new Error(`step must be 1 to ${story.cards.length}`);
  const ticks = cardTicks(glue, link, story);
  const cued = cuedTable(story.cues, { step: "card", told: { number: index + 1 } });
  const cue = cueAt(story, index + 1);
  const plan = planCardPicture(story, { link, card: index + 1, tick: ticks[index], isAtCard: true });
  const answers = figureOf(options).decides ? (answerAt(story, index + 1) ? [] : card.answers).map(({ text }) => text) : undefined;
  const isWordless = options.has("words") && !isOn(options, "words");
  const shown = isWordless ? { title: "", text: "" } : { ...card, answer: answerAt(story, index + 1) };
  const step = { shown, all: sentencesOf(story), answers, language: story.language };
  const range = widened(figureOf(options), { from: ticks[0], to: ticks[ticks.length - 1] });
  return { step, tick: ticks[index], plan, cued, cue, range, marks: marksAt(story, index + 1) };
}

/** @param {Glue} glue @param {string} link @param {import("../pure/types.js").Telling} story @returns {number[]} without the cover */
export function cardTicks(glue, link, story) {
  return withRun(glue, link, 0, (run) => {
    run.set_card_stops(story.stops);
    return story.cards.map(({ title }, before) => {
      while (run.cards_reached() <= before && run.tick() < STORY_TICKS_MAX) advance(run, 1);
      if (run.cards_reached() <= before) throw new Error(`the card “${title}” is never reached`);
      return run.tick();
    });
  });
}

/** @template T @param {Glue} glue @param {string} link @param {number} tick @param {(run: Playground) => T} read called at that tick */
function withRun(glue, link, tick, read) {
  const run = new glue.Playground(link);
  try {
    advance(run, Math.max(0, tick));
    return read(run);
  } finally {
    run.free();
  }
}

/** Throws if the run stops at its memory limit. @param {Playground} run @param {number} ticks */
function advance(run, ticks) {
  run.advance_ticks(ticks);
  const stop = run.memory_stop();
  if (stop) throw new Error(stop);
}

/** @param {Playground} run @param {URLSearchParams} options */
function frameOf(run, options) {
  if (options.has("group")) run.select_group(options.get("group") ?? "");
  return withCacheFaults(run.frame());
}

/** @param {Glue} glue @param {import("../pure/types.js").Order} request @param {(report: import("../pure/types.js").Report) => void} onReport */
function runJob(glue, request, onReport) {
  const job = new glue.Errand(request);
  while (!job.go_on(1000, onReport));
}

/** @param {Subject} subject @returns {{ links: string[], names?: string[] }} its run, and any that it is compared with */
function runsOf({ glue, link, options }) {
  const compare = options.get("compare");
  const comparison = compare !== null && withRun(glue, link, 0, (run) => comparisonOf(run.link(), compare, []));
  return comparison ? { links: [link, comparison.other], names: comparison.names } : { links: [link] };
}

/** @param {Subject} subject @returns {Pane[]} */
function clusters(subject) {
  const { glue, tick, options, figure, marks, cue } = subject;
  const { links, names } = runsOf(subject);
  if (subject.plan && !names) return [replayCardPicture(glue, subject.plan)];
  return links.map((each, index) =>
    withRun(glue, each, tick, (run) => {
      const frame = frameOf(run, options);
      const still = figure.draw(frame, packetsOf(run.packets(), frame.groups), tick, marks, cue);
      if (walledSplitOf(still, isDownRole)) still.outlooks = outlooksOf(frame, { sides: predictSides(run) });
      /** @type {Pane["draw"]} */
      const draw = ({ width, height, look }) => detailedPictureOf(frame, still, { width, height, look, isClear: true });
      return { draw, ...(names && { heading: `${names[index]}: hash ${frame.hash.slice(0, 8)}` }) };
    }),
  );
}

/** @param {Playground} run which is of no use afterwards */
function predictSides(run) {
  run.begin_lookahead("sides", "");
  for (;;) {
    const prediction = run.advance_lookahead(LOOKAHEAD_EVENTS);
    if (prediction) return prediction;
  }
}

/** @param {keyof typeof PICTURES} view @param {Subject} subject @returns {Pane[]} */
function picture(view, subject) {
  const { glue, tick, range, options, figure, cued = null } = subject;
  const { links, names } = runsOf(subject);
  // A share URL names only a moment, whose picture is of what led up to it.
  const isMoment = range.from === tick && !Number.isFinite(range.to);
  const scene = { ...(isMoment ? recentScene(view, tick) : { tick, range }), choice: parseTable(options) ?? cued, focus: focusOf(subject.cue) };
  const shown = isMoment && parseRange(options.get("range"));
  if (shown && shown.from <= tick && shown.to <= TICKS_MAX) scene.range = shown;
  const runs = links.map((link) => replayPicture(new glue.Playground(link), view, scene, options.get("group")));
  const paint = painterOf(view, scene, runs, names);
  const { hidesNames, hidesExtras, hidesSessions, countsTicks } = figure;
  const followed = figure.hidesOthers ? subject.marks : null;
  return [{ draw: (form) => paint({ ...form, followed, hidesNames, hidesExtras, hidesSessions, countsTicks }) }];
}

/** @param {Pick<Subject, "glue" | "link" | "options" | "figure">} subject @param {number | null} at the tick in its URL */
function tell({ glue, link, options, figure }, at) {
  const frame = withRun(glue, link, 0, (run) => run.frame());
  const position = chosenTick(glue, options) || (at ?? 0);
  const { until, question, group, looksAhead } = requestOf(options, figure.to, position, frame);
  if (until > TICKS_MAX) throw new Error(TOO_LONG);
  const replay = new glue.WhatHappenedReplay(link, question, group, looksAhead);
  try {
    let result = replay.advance(until);
    while (!result) result = replay.advance(until);
    const error = subjectError(question, result);
    if (error) throw new Error(error);
    return result;
  } finally {
    replay.free();
  }
}

/** Beside other views. @param {Subject} subject @returns {Pane[]} */
function whatHappened(subject) {
  const result = tell(subject, subject.tick);
  return [{ draw: (form) => drawWhatHappened(result, form) }];
}

/** @param {Subject} subject @returns {Pane[]} */
function experiment({ glue, link, options, compared }) {
  const request = parseExperiment(options, link);
  if (!request) throw new Error("an experiment needs vary, such as vary=replicas=3,5,7");
  const measure = measureIn(options);
  if (measureError(measure)) throw new Error(measureError(measure));
  if (compared) return [{ draw: (form) => drawDistribution(compared, form, measure) }];
  const { base: run, vary, seeds, ticks, threshold = "" } = request;
  const results = new glue.ExperimentResults(run, vary, seeds, ticks);
  results.set_threshold(threshold);
  runJob(glue, { kind: "compare", run, vary, seeds, ticks, threshold, first: 0, step: 1 }, (report) => {
    for (const text of report.kind === "measured" ? report.runs : []) results.add(text);
  });
  const [plan, summaries, table] = [results.plan(), results.summaries(), results.table()];
  return [{ draw: (form) => drawDistribution({ plan, summaries, table, points: (metric) => results.points(metric) }, form, measure) }];
}

/** @param {Subject} subject @returns {Pane[]} */
function crashes({ glue, link, range }) {
  let found = NO_CRASHES;
  runJob(glue, crashJob(link, range), (report) => {
    found = withReport(found, report);
  });
  return [{ draw: (form) => drawCrashGrid(found, { ...form, height: form.height - CRASH_RESULT_HEIGHT }).markup }];
}

/** @param {Glue} glue @param {URLSearchParams} options @returns {boolean[]} which seeds fail with the planted bug */
function failedSeeds(glue, options) {
  const bug = BUGS.find(({ id }) => id === options.get("bug"));
  if (!bug) throw new Error(`bug must be one of ${BUGS.map(({ id }) => id).join(", ")}`);
  const first = Number(options.get("first") ?? 1);
  if (!Number.isSafeInteger(first) || first < 0) throw new Error("first must be a seed, such as 500");
  const [run, seeds] = [bugRun(bug, options.get("fixed") === "1"), seedCount(bug, true)];
  const failed = Array(seeds).fill(false);
  runJob(glue, { kind: "sweep", run, first, last: first + seeds - 1, step: 1, ticks: TICKS, isSingle: false }, (report) => {
    for (const { seed } of "found" in report ? report.found : []) failed[Number(seed) - first] = true;
  });
  return failed;
}
