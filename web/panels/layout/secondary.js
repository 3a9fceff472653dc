/** The views that a first visit does not show. Each is downloaded on first use, in the page and in an embed. */

import { lazy } from "../lazy.js";

export const charts = lazy("the charts", () => import("../tabs/charts.js"));
export const diagram = lazy("the message diagram", () => import("../tabs/diagram.js"));
export const events = lazy("the events", () => import("../tabs/events.js"));
export const executor = lazy("the Executor view", () => import("../executor/executor.js"));
export const experiment = lazy("the Compare view", () => import("../experiment/experiment.js"));
export const eventDetail = lazy("the details", () => import("../history/event-detail.js"));
export const freePlay = lazy("the panel", () => import("../free-play/index.js"));
export const fuzz = lazy("the Fuzz view", () => import("../fuzz/workspace.js"));
export const historyPanel = lazy("the history", () => import("../history/history.js"));
export const plant = lazy("the search", () => import("../plant/plant.js"));
export const probability = lazy("the failure probability", () => import("../tabs/odds.js"));
export const sidePanel = lazy("the panel", () => import("./side-panels.js"));
