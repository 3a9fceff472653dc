/** Defines the parts of the guided screen that stay empty until the visitor acts. The first visit does without them. */

import "../data/requests.js";
import "../stage/tool-prompt.js";
