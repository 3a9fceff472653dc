/** Defines every card, and the frames around them. They are small and share much, so they download together. */

import "../data/write-card.js";
import "../fault-edit/edit-card.js";
import "../history/entry-card.js";
import "../history/latency-card.js";
import "../history/span-card.js";
import "../history/verdict-card.js";
import "../history/wait-card.js";
import "./client-card.js";
import "./cluster-card.js";
import "./link-card.js";
import "./message-card.js";
import "./poll-card.js";
import "./replica-card.js";
import "./sheet.js";
