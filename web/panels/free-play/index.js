/** The panels of free play. The first screen has none of them, so they are one later download. */

import "../data/send.js";
import "../layout/groups.js";
import "./clients.js";
import "./cluster-controls.js";
import "./span-card.js";
import "./totals.js";
