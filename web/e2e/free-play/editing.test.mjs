/** Editing faults on the timeline and in their card, by mouse, touch and keyboard. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { expect, poll } from "../expect.mjs";
import { takesScreenshots } from "../harness.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person, replayer } from "../person.mjs";
import { centreOf, Editing, FREE_PLAY } from "./editing.mjs";

const CUT = "300.cut.0-12";
const RUN = `${FREE_PLAY}&act=120.send.c0.hi_${CUT}_450.heal&at=900`;
const WAIT = "Longest wait for a reply";

const host = await openHost();
const { site } = host;
after(() => host.close());

async function visit(link, { width = 1440, height = 900, colorScheme = "light" } = {}) {
  const isTouch = Math.min(width, height) < 500;
  const person = await Person.calm(site, { viewport: { width, height }, colorScheme, hasTouch: isTouch, isMobile: isTouch });
  await person.open(link);
  const acts = () => poll(async () => (await person.place()).acts.join("_"));
  return { person, page: person.page, editing: new Editing(person, isTouch), acts };
}

test("a dragged end changes the lanes and the table before its release, and is one Undo", async () => {
  const { person, page, editing, acts } = await visit(RUN);
  await page.getByText("Select a fault to move").waitFor();
  await editing.select(CUT);
  await editing.dragGrip("End of", 270, async () => {
    await expect(editing.field("Lasts")).toHaveValue("4.20 s");
    await expect(editing.row(WAIT)).toHaveText(["3.30 s", "6.91 s"]);
    await person.timeline.getByText("no reply to C1 for 6.9 s").waitFor();
    await expect(page.locator("vsr-timeline .ghost")).toHaveCount(1);
  });
  await acts().toBe(`120.send.c0.hi_${CUT}_720.join.0-12`);
  const { link, hash, tick } = await person.place();
  const replay = await replayer();
  assert.deepEqual([tick, replay(link)], [900, hash]);
  await expect(page.getByRole("group", { name: "Other branches" })).toHaveCount(0);
  await editing.curveIsComplete();
  await editing.card.getByText(/^1 view change from 4\.\d\d s$/).waitFor();
  await isClean(person, "a fault that is being edited");

  await editing.dragGrip("Move", 200, () => page.keyboard.press("Escape"));
  await expect(editing.field("Starts at")).toHaveValue("3.00 s");
  await editing.dragGrip("End of", 280);
  await person.button("Close the card").click();
  await page.getByRole("tab", { name: "Try this" }).click();
  await person.button("Reached: make a shorter partition hurt more").waitFor();
  await expect(page.getByText("Select a fault to move")).toHaveCount(0);
  await person.button("Undo: make the partition last 7 s").click();
  await person.button("Undo: make the partition last 4.2 s").click();
  await acts().toBe(`120.send.c0.hi_${CUT}_450.heal`);
  await person.close();
});

test("any other drag scrubs, and with a tool it adds a fault that can be repeated on each replica", async () => {
  const { person, editing, acts } = await visit(`${FREE_PLAY}&at=1000`);
  const [from, to] = [await editing.pointAt(200, 1), await editing.pointAt(400, 1)];
  await editing.drag(from, to.x - from.x);
  await poll(() => person.place()).toMatchObject({ tick: 400, acts: [] });
  await person.button("Partition").click();
  await person.page.getByText("Or drag along a replica’s lane").waitFor();
  await editing.drag(from, to.x - from.x);
  await acts().toBe("200.cut.1-02_400.join.1-02");
  await person.button("Repeat…").click();
  await editing.card.getByLabel("Each replica in turn").check();
  await editing.type("Every", "1");
  await editing.card.getByText(/would overlap/).waitFor();
  await editing.type("Every", "5");
  await acts().toBe("200.cut.1-02_400.join.1-02_700.cut.2-01_900.join.2-01_1200.cut.0-12_1400.join.0-12");
  await person.button("Remove this fault").click();
  await acts().toBe("700.cut.2-01_900.join.2-01_1200.cut.0-12_1400.join.0-12");
  await person.close();
});

test("the fields and the keyboard edit a fault, and bad input leaves the run as it was", async () => {
  const { person, page, editing, acts } = await visit(`${FREE_PLAY}&act=100.crash.1_150.wipe.1_200.restart.1_600.kill.1&at=900`);
  await page.getByRole("listbox", { name: "Marks on the lanes" }).focus();
  for (const key of ["Home", "ArrowRight", "Enter"]) await page.keyboard.press(key);
  await editing.type("Lasts", "soon");
  await editing.card.getByText(/^Lasts: .*soon.*; expected a time/).waitFor();
  await expect(editing.field("Lasts")).toHaveValue("soon");
  await editing.type("Lasts", "9");
  await editing.card.getByText("It stops at 6.00 s, because of “kill R1's process”.").waitFor();
  await editing.type("Lasts", "0,2 s");
  await editing.card.getByText(/Wipe R1's disk was refused: R1 is running/).waitFor();
  await expect(page.locator("vsr-timeline .refused")).toHaveCount(1);
  await editing.field("Starts at").press("Shift+ArrowUp");
  await acts().toBe("150.wipe.1_200.crash.1_220.restart.1_600.kill.1");
  await editing.grip("End of").press("Alt+ArrowRight");
  await editing.grip("Start of").press("ArrowLeft");
  await acts().toBe("150.wipe.1_190.crash.1_221.restart.1_600.kill.1");
  await person.close();
});

test("a typed write has a mark that moves", async () => {
  const { person, editing, acts } = await visit(RUN);
  await editing.select("120.send.c0.hi");
  await editing.dragGrip("Move", 240);
  await acts().toBe(`${CUT}_360.send.c0.hi_450.heal`);
  await person.close();
});

test("on a phone, the card leaves the bar in sight, and the curve is the slider", async () => {
  for (const size of [
    { width: 390, height: 844 },
    { width: 375, height: 553 },
  ]) {
    const { person, editing, acts } = await visit(`${FREE_PLAY}&act=${CUT}&at=500`, size);
    await editing.select(CUT);
    await expect(editing.field("Lasts")).toHaveValue("forever");
    await expect(editing.grip("Move")).toBeInViewport();
    await expect(editing.curve).toBeInViewport({ ratio: 0.8 });
    await editing.drag(await centreOf(editing.curve), -60);
    await acts().toMatch(/^300\.cut\.0-12_5\d0\.join\.0-12$/);
    await editing.dragGrip("Move", 200);
    await acts().toMatch(/^500\.cut/);
    await person.close();
  }
});

test("in mid-drag, the handle and the fields are in sight at every size", async () => {
  const sizes = takesScreenshots ? ["1440x900", "1280x720", "390x844", "375x553", "844x390"] : ["844x390"];
  for (const [index, size] of sizes.entries()) {
    for (const [turn, colorScheme] of ["light", "dark"].entries()) {
      const [width, height] = size.split("x").map(Number);
      const others = "12345678".slice(0, [2, 4, 8][(index + turn) % 3]);
      const link = `${FREE_PLAY}&replicas=${others.length + 1}&act=120.send.c0.hi_300.cut.0-${others}_450.heal&at=900`;
      const { person, editing } = await visit(link, { width, height, colorScheme });
      await editing.select(`300.cut.0-${others}`);
      await editing.curveIsComplete();
      await editing.dragGrip("End of", 250, async () => {
        await expect(editing.row(WAIT).first()).not.toBeEmpty();
        for (const part of [editing.grip("End of"), editing.field("Lasts")]) await expect(part).toBeInViewport({ ratio: 0.9 });
        await person.picture(`editing-${size}-${colorScheme}`);
      });
      await person.close();
    }
  }
});

test("a fault without grips says why", async () => {
  const { person, page, editing } = await visit(`${FREE_PLAY}&act=${CUT}_400.join.0-1&at=900`);
  await editing.press(await editing.pointAt(350, 0, "band"));
  await person.card.getByText(/^It cannot be moved\. .*healed in parts/).waitFor();
  await person.button("Remove this fault").waitFor();
  await expect(page.getByRole("group", { name: "Selected fault" })).toHaveCount(0);
  await person.close();
});

test("an embed offers editing unless it limits the tools", async () => {
  for (const [controls, count] of [
    ["all", 1],
    ["crash heal", 0],
  ]) {
    const { embed, close } = await host.post(
      `<vsr-playground show="cluster clients" controls="${controls}" link="${FREE_PLAY}&act=${CUT}&at=400"></vsr-playground>`,
    );
    await pressPlay(embed);
    await embed.getByRole("button", { name: /^Explain: / }).click();
    await embed.getByRole("button", { name: "Remove this fault" }).waitFor();
    const edit = embed.getByRole("button", { name: "Edit", exact: true });
    await expect(edit).toHaveCount(count);
    if (count > 0) {
      await edit.click();
      await expect(embed.locator("vsr-edit-card").getByRole("slider")).toHaveAttribute("data-points", /^1\d\d$/);
    }
    await close();
  }
});
