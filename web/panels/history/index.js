/** The cards that tell a run's past. They share most of their code, so they are one download. */

import "./entry-card.js";
import "./span-card.js";
import "./verdict-card.js";
