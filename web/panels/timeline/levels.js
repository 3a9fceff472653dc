/** The timeline's levels. Each is downloaded on first use. */

import { onDemand } from "../../pure/on-demand.js";

/** @import { Level as LevelName } from "../../pure/routes.js" */
/** @import { Level } from "../../pure/timeline/types.js" */
/** @import { App } from "../panel.js" */

/** @type {Record<LevelName, () => Promise<{ Level: new (app: App, onChange: () => void) => Level }>>} */
export const LOAD_LEVEL = {
  overview: () => onDemand("the overview", () => import("./overview.js")),
  messages: () => onDemand("the messages", () => import("./messages.js")),
  executor: () => onDemand("the tasks", () => import("./tasks.js")),
};
