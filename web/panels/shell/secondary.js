/** The views that a first visit does not show. Each is downloaded on first use, in the page and in an embed. */

import { lazy } from "../lazy.js";

export const timeline = lazy("the timeline", () => import("../timeline/timeline.js"));
export const experiment = lazy("the experiment", () => import("../bugs/experiment.js"));
export const freePlay = lazy("the panel", () => import("../free-play/index.js"));
export const plant = lazy("the search", () => import("../bugs/plant.js"));
export const writeRule = lazy("the editor", () => import("../rule/write-rule.js"));
export const probability = lazy("the failure probability", () => import("../bugs/probability-strip.js"));
export const logTable = lazy("the logs", () => import("../logs/logs.js"));
export const pair = lazy("the side-by-side view", () => import("../stage/pair.js"));
export const freePlayScreen = lazy("free play", () => import("../free-play/free-play.js"));
export const cardPicture = lazy("the picture", () => import("../story/card-picture.js"));
export const cards = lazy("the card", () => import("../details/all-cards.js"));
export const attack = lazy("the lesson", () => import("../story/attack-content.js"));
