/** The panels of free play. The first screen has none of them, so they are one later download. */

import "../data/send.js";
import "../timeline/groups.js";
import "../timeline/run-bar.js";
import "./totals.js";
