/** Reads the position in a host page's `seek`. */

import { Engine } from "../../sim/engine.js";
import { messageOf } from "../../state/errors.js";
import { report } from "./parent.js";

/**
 * @param {number | string} time a tick, or any value of a URL's `at`, such as `15s`
 * @returns {Promise<import("../../pure/link.js").Position | null>} null once the host has been told what is wrong
 */
export async function positionForHost(time) {
  if (typeof time === "number") return { tick: time, step: 0 };
  try {
    const { tick, step } = (await Engine.make()).read(`v=1&at=${encodeURIComponent(time)}`);
    return { tick, step };
  } catch (error) {
    report({ type: "refused", action: "seek", reason: messageOf(error) });
    return null;
  }
}
