/** The side panels other than Events. They share most of their code, so they are one download. */

import "../tabs/checks.js";
import "../tabs/faults.js";
import "../tabs/inspector.js";
import "../tabs/protocol.js";
import "../tabs/run.js";
