/** Opens the second run of an embed that shows two runs side by side. */

import { comparisonOf } from "../../pure/comparison.js";
import { linkOf } from "../../state/branches.js";
import { branchOf } from "../../state/store.js";

/**
 * @param {import("../../state/parts.js").App} app
 * @param {string} compare the embed's option
 */
export async function openComparison({ store, beside }, compare) {
  const branch = branchOf(store.state);
  if (!branch) return;
  const comparison = comparisonOf(linkOf(branch, null), compare, branch.telling?.rules ?? []);
  if (comparison) await beside.restore(comparison.other, comparison.names);
  else store.notices.notify('There is no second run to show side by side. Set "compare" to a URL or to settings such as seed=8.', "warn");
}
