/** The panels of free play. The first screen has neither, so they are one later download. */

import "./cluster-controls.js";
import "./impact.js";
