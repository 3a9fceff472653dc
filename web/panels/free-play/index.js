/** The panels of free play, and of a story's decision. The first screen has none of them, so they are one later download. */

import "../data/send.js";
import "../story/decision.js";
import "../timeline/groups.js";
import "../timeline/run-bar.js";
import "./totals.js";
import "./try-this.js";
