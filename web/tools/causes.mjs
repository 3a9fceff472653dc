/** Benchmarks the run strip early and late in a run: how soon a cause appears, and what reading and drawing the strip cost. It asserts nothing. */

import { Person } from "../e2e/person.mjs";

/** @typedef {{ strip: string, causeMs: number, frameMs: number, stepMs: number, bytes: number }} StripCost */

const RUN = "v=1&seed=211&replicas=5&clients=3&faults=chaos";
const LENGTHS = [10_000, 100_000];
const OUTAGES = 3;
const DRAWS = 300;

/**
 * @param {import("../e2e/harness.mjs").Site} site
 * @returns {Promise<StripCost[]>} causeMs is the worst of the last few outages, and bytes the size of the summary and its drawing
 */
export async function measureCauses(site) {
  const measured = [];
  for (const ticks of LENGTHS) {
    const person = await Person.calm(site, { viewport: { width: 1440, height: 900 } });
    const { page } = person;
    page.setDefaultTimeout(120_000);
    await person.open(`${RUN}&at=${ticks}`);
    const cost = await page.locator("vsr-timeline").evaluate(redraw, DRAWS);
    let causeMs = 0;
    for (const band of (await person.timeline.locator("rect.outage").all()).slice(-OUTAGES)) {
      const box = await band.boundingBox();
      if (!box) continue;
      const start = performance.now();
      await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
      await page
        .getByText(/^Cause: /)
        .first()
        .waitFor();
      causeMs = Math.max(causeMs, performance.now() - start);
      await person.button("Close the card").click();
    }
    measured.push({ strip: `tick ${ticks}`, causeMs, ...cost });
    await person.close();
  }
  return measured;
}

/** Runs in the page. Measures frames of playback in real time, and then single steps. @param {any} timeline @param {number} count */
async function redraw(timeline, count) {
  const { now, commands, store } = timeline.app;
  let [totalMs, render] = [0, timeline.performUpdate.bind(timeline)];
  timeline.performUpdate = () => {
    const start = performance.now();
    render();
    totalMs += performance.now() - start;
  };
  const meanMs = async (/** @type {() => unknown} */ advance) => {
    totalMs = 0;
    for (let frame = 0; frame < count; frame += 1) {
      await advance();
      await new Promise(requestAnimationFrame);
    }
    return totalMs / count;
  };
  store.playback.setSpeed({ isAutoPace: false, pace: 100, skipsQuiet: false });
  const frameMs = await meanMs(() => store.playback.play());
  store.takeOver();
  const stepMs = await meanMs(() => commands.stepTicks(1));
  const { tick } = timeline.state.run.shown;
  return { frameMs, stepMs, bytes: JSON.stringify(now.strip(tick - 6000, tick, 670)).length + timeline.renderRoot.innerHTML.length };
}
