/** Finds the controls that a finger cannot press, however it scrolls. */

import { poll } from "../expect.mjs";

/** Runs in the page. @returns {string[]} each control whose centre something else covers or clips, and by what */
function findCovered() {
  const CONTROLS = "button, a[href], input, select, textarea, summary, [role=slider], .node";
  const SCROLL_STEP = 20;
  const descendants = (root) => [...root.querySelectorAll("*")].flatMap((each) => [each, ...(each.shadowRoot ? descendants(each.shadowRoot) : [])]);
  const ancestry = (node) => (node ? [node, ...ancestry(node.assignedSlot ?? node.parentElement ?? node.getRootNode().host)] : []);
  const isIn = (node, selector) => ancestry(node).some((each) => each.matches(selector));
  const centre = (element) => {
    // A link can wrap.
    const { x, y, width, height } = element.getClientRects()[0];
    return [x + width / 2, y + height / 2];
  };
  const hitAt = (point, root = document) => {
    const hit = root.elementFromPoint(...point);
    return hit?.shadowRoot && hit.shadowRoot !== root ? (hitAt(point, hit.shadowRoot) ?? hit) : hit;
  };
  const isHit = (control) => {
    const hit = hitAt(centre(control));
    // A hit on slotted text names the host.
    if (control.querySelector("slot") && hit === control.getRootNode().host) return true;
    // A strip's arrow leaves a frame after the strip has scrolled to its end.
    if (hit?.getRootNode().host?.matches("vsr-strip") && isIn(control, "vsr-strip")) return true;
    // A card floats over the cluster by design.
    return ancestry(hit).includes(control) || (isIn(control, "vsr-stage") && isIn(hit, "vsr-sheet"));
  };
  // A script can also scroll a box with `overflow: hidden`, which a finger cannot.
  const axesOf = (box) => {
    const { overflowX, overflowY } = getComputedStyle(box);
    const scrolls = (overflow) => /auto|scroll/.test(overflow) || (box === document.documentElement && overflow === "visible");
    return [
      { box, offset: "scrollTop", range: scrolls(overflowY) ? box.scrollHeight - box.clientHeight : 0 },
      { box, offset: "scrollLeft", range: scrolls(overflowX) ? box.scrollWidth - box.clientWidth : 0 },
    ].filter(({ range }) => range > 0);
  };
  const isReachable = (control, [axis, ...outer]) => {
    if (!axis) return isHit(control);
    const { box, offset, range } = axis;
    const start = box[offset];
    let isFound = isReachable(control, outer);
    for (let to = 0; !isFound && to < range + SCROLL_STEP; to += SCROLL_STEP) {
      box[offset] = to;
      isFound = isReachable(control, outer);
    }
    box[offset] = start;
    return isFound;
  };
  const isShown = (control) => {
    const isForScreenReaders = ancestry(control).some((each) => getComputedStyle(each).clipPath === "inset(50%)");
    return control.checkVisibility({ visibilityProperty: true }) && !isForScreenReaders;
  };
  const controls = descendants(document).filter((each) => each.matches(CONTROLS) && isShown(each));
  if (controls.length < 4) return ["the page has no controls"];
  const describe = (control) => {
    const owner = ancestry(hitAt(centre(control))).find(({ localName }) => localName.startsWith("vsr-"));
    return `${control.ariaLabel ?? control.textContent.trim()}, by ${owner?.localName ?? "the window's edge"}`;
  };
  return controls.filter((control) => !isReachable(control, ancestry(control).slice(1).flatMap(axesOf))).map(describe);
}

/** @param {import("../person.mjs").Person} person */
export async function coveredControls(person) {
  await person.idle();
  // A resize is observed, and then drawn.
  await person.page.evaluate(async () => {
    for (let frame = 0; frame < 2; frame += 1) await new Promise(requestAnimationFrame);
  });
  return person.page.evaluate(findCovered);
}

/** @param {import("../person.mjs").Person} person @param {string} where */
export async function assertUncovered(person, where) {
  const { width, height } = person.page.viewportSize();
  await poll(() => coveredControls(person), `${where} at ${width}×${height}`).toEqual([]);
}
