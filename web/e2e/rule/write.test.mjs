/** “Write a rule” in Find bugs, in a story and in an embed, and the runs that have a written rule. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openHost, pressPlay } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { editorIn, ruleTable, TABS } from "./editor.mjs";

const host = await openHost({ site: { "Access-Control-Allow-Origin": "*" } });
after(() => host.close());

const STORY = `# Fix the commit rule

Settings: \`load=0&mutations=M01\`

## R0 is cut off

    0.warm.1 a0.cut.0c0-12 a0.send.c0.pear

## Your turn

Write: commit, from \`acks > 0\`

Pause: no

## Done

Wait: 20 ticks`;

test("a rule is typed, corrected, checked, watched, shared and removed, and each tab gives its verdict", async () => {
  const person = await Person.shared(host.site);
  const { page } = person;
  const { root, field, button, result, check, states } = editorIn(page);
  await person.open("", "?view=bug");
  const isLoaded = await page.evaluate(() => Boolean(customElements.get("vsr-write-rule")));
  assert.equal(isLoaded, false, "it loads on demand");
  await person.findBugs("Write a rule");
  await root.getByRole("tab", { name: "Log" }).click();
  await field.fill("(log.view, ");
  await page.waitForURL(/rule=log/);
  await page.reload();
  await expect(field).toHaveValue("(log.view, ");

  await field.fill("1 + log.veiw");
  await field.press("Enter");
  await poll(() => field.evaluate((input) => [input.selectionStart, input.ariaInvalid])).toEqual([4, "true"]);
  await button("Use log.view").click();
  await expect(field).toHaveValue("1 + log.view");

  await field.fill("view, len");
  await field.press("Enter");
  await button("Stop").click();
  await root.getByText("You stopped the check").waitFor();
  await poll(async () => (await states()).at(-1)).toBe("waiting");

  const headline = await check("len");
  assert.match(headline, /loses/);
  await expect(result.getByRole("listitem").filter({ hasText: "chosen" })).toHaveText(/log\.length = (\d+)\b.*gives \1\b/s);
  await isClean(person, "a failed rule");

  const harm = await result.getByRole("heading").innerText();
  await button("Open this run").click();
  await person.button("Written log rule: log.length").waitFor();
  await page.goBack();
  await result.getByRole("heading", { name: harm }).waitFor();

  const dialog = await person.share();
  await eventually(async () => {
    const url = new URL(await dialog.getByRole("textbox").first().inputValue());
    assert.deepEqual([url.searchParams.get("rule"), new URLSearchParams(url.hash.slice(1)).get("expr")], ["log", "len"]);
  });
  await person.share("Playground");
  await expect(dialog.getByLabel("Code", { exact: true })).toHaveValue(/rule=log&.*show=rule.*#.*&amp;expr=len&/);
  await dialog
    .locator("iframe")
    .contentFrame()
    .getByText(/Which log/)
    .waitFor();
  await page.keyboard.press("Escape");

  await button("Watch it happen").click();
  await button("Open this run").click();
  await page.getByRole("tab", { name: "Logs" }).click();
  await person.button("View change").click();
  await page
    .locator("vsr-logs")
    .getByText(/by the written rule log\.length/)
    .first()
    .waitFor({ state: "attached" });
  await person.button("Written log rule: log.length").click();
  await person.button("Remove the log rule").click();
  await person.button("Written log rule: log.length").waitFor({ state: "hidden" });
  await poll(async () => (await person.place()).link).not.toMatch(/rule-log/);

  await person.findBugs("Write a rule");
  const ruleOf = (name, verdict) => ruleTable().find((row) => row.name === name && row.verdict === verdict).text;
  for (const [name, tab] of Object.entries(TABS)) {
    await root.getByRole("tab", { name: tab }).click();
    await check(ruleOf(name, "case"));
    await expect(result.getByRole("list", { name: "What your rule read and gave" })).toBeVisible();
    await poll(states).toContain("failed");
  }
  await root.getByRole("tab", { name: TABS["new-request"] }).click();
  await check(ruleOf("new-request", "pass"));
  await expect(result).toHaveText(/seeds.*proof/s, { useInnerText: true });
  await poll(async () => [...new Set(await states())]).toEqual(["passed"]);
  await person.close();
});

test("a large constant gets a run of its size, and one that is too large is refused in the result", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 390, height: 720 } });
  const { button, result, check, states } = editorIn(person.page);
  await person.open("", "?rule=log");
  const refused = await check("(view, min(length, 1000000))");
  assert.match(refused, /no verdict/);
  await expect(result.getByRole("alert")).toContainText("1000001 ops");
  await expect(result.getByRole("alert")).toBeInViewport({ ratio: 1 });
  await expect(button("Check my rule")).toBeVisible();
  await poll(async () => [...new Set(await states())]).toEqual(["passed"]);

  const failed = await check("(view, min(length, 256))");
  assert.match(failed, /loses/);
  await poll(async () => (await states()).slice(-2)).toEqual(["passed", "failed"]);
  await person.close();
});

test("a failure's steps end in the decision, and a step opens the replay", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 1280, height: 720 } });
  const { button, result, check } = editorIn(person.page);
  await person.open("", "?rule=log");
  await check("(log.last_op_view, log.length)");
  const steps = result.getByRole("list", { name: "Steps" }).getByRole("listitem");
  const decision = result.getByRole("group", { name: "The decision" });
  await expect(steps.first()).toBeInViewport({ ratio: 1 });
  await expect(decision).toBeInViewport({ ratio: 1 });
  await expect(decision).toContainText("A red outline");
  await expect(result.getByText(/^Raft can rank/)).toBeInViewport({ ratio: 1 });
  const texts = await steps.locator("[id]").allInnerTexts();

  const caption = result.getByRole("status");
  await steps.nth(1).getByRole("button").press("Enter");
  await expect(caption).toContainText(texts[1]);
  await expect(button("Back to the steps")).toBeFocused();
  await isClean(person, "the replay of a failed rule");
  await button("Next step").click();
  await expect(caption).toContainText(texts[2]);
  await button("Step 1").click();
  await expect(caption).toContainText(texts[0]);
  await button("Play").click();
  await expect(caption).toContainText(texts[1]);
  await button("Previous step").click();
  await expect(button("Play")).toBeVisible();
  await button(`Step ${texts.length}`).click();
  await expect(button("Replay")).toBeVisible();
  await button("Back to the steps").click();
  await expect(decision).toBeInViewport({ ratio: 1 });
  await person.close();
});

for (const [width, height] of [
  [680, 600],
  [683, 325],
]) {
  test(`in a figure of ${width} by ${height}, a failure covers the editor, and its logs and values are in view`, async () => {
    const source = `${host.site.url}embed.html?figure&rule=log&expr=log.length#v=1`;
    const { embed, close } = await host.post(`<iframe width="${width}" height="${height}" src="${source}"></iframe>`);
    const { field, button, result } = editorIn(embed);
    await field.press("Enter");
    const steps = result.getByRole("list", { name: "Steps" }).getByRole("listitem");
    const logs = result.getByRole("list", { name: "What your rule read and gave" }).getByRole("listitem");
    await steps.first().waitFor({ timeout: 60_000 });
    await expect(result.locator(".body")).toBeFocused();
    await expect(height > 500 ? steps.last() : steps.first()).toBeInViewport({ ratio: 1 });
    await expect(logs.last()).toBeInViewport({ ratio: 1 });
    await expect(logs.last().getByText("plum")).toBeVisible();
    await button("Edit the rule").click();
    await expect(field).toBeFocused();
    await expect(logs.first()).toBeInViewport();
    await close();
  });
}

test("at 200% zoom, a failure has two thirds of the window in Find bugs, the finale and a lesson", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 683, height: 325 } });
  const { result } = editorIn(person.page);
  const screens = [
    ["", "?rule=commit", "Check my rule"],
    ["", "?rule=all&review=5", "Blame the log rule"],
    ["challenge=fix-commit", "", "Show me", "Now fix it", "Check my rule"],
  ];
  for (const [fragment, query, ...buttons] of screens) {
    await person.open(fragment, query);
    for (const name of buttons) await person.button(name).click({ timeout: 60_000 });
    const steps = result.getByRole("list", { name: "Steps" }).getByRole("listitem");
    await expect(steps.first()).toBeInViewport({ ratio: 1, timeout: 60_000 });
    await poll(async () => (await result.locator(".body").boundingBox()).height).toBeGreaterThan(210);
    await person.button(/^(Edit|Fix) the .*rule$/).click();
    await expect(editorIn(person.page).field).toBeInViewport({ ratio: 1 });
    if (query === "?rule=commit") await expect(person.page.getByRole("tab", { name: "Plant a bug" })).toBeVisible();
  }
  await person.close();
});

test("in a lesson, keys leave the hidden run alone, and the field undoes its buttons", async () => {
  const person = await Person.shared(host.site);
  const { page } = person;
  const { root, field, button, check } = editorIn(page);
  await person.open("challenge=fix-retry");
  await person.button("Show me").click();
  await person.button("Now fix it").click({ timeout: 60_000 });
  const holds = (text) => expect(field).toHaveValue(text);
  await field.waitFor();
  await person.stands();
  const before = await person.place();

  await field.fill("");
  await field.pressSequentially("last <");
  await button(/^request/).click();
  await holds("last < request");
  await button("Clear").press("Enter");
  await holds("");
  for (const text of ["last < request", "last <"]) {
    await page.keyboard.press("Control+z");
    await holds(text);
  }
  await field.press("Control+Shift+z");
  await holds("last < request");

  await button("Hint").focus();
  for (const key of ["h", "w", "c", "1", "Home", "Shift+ArrowRight", "Control+z"]) await page.keyboard.press(key);
  await check("request > last + 1");
  await root.getByRole("group", { name: "The decision" }).getByText("request = 1").waitFor();
  await poll(() => person.place()).toEqual(before);

  await page.setViewportSize({ width: 683, height: 325 });
  await expect(root.getByRole("list", { name: "Steps" }).getByRole("listitem").first()).toBeInViewport({ ratio: 1 });
  await button("Edit the rule").click();
  await expect(page.getByRole("heading", { name: "When is a request new?" }).first()).toBeInViewport();
  await person.close();
});

test("an embed reads a typed rule whole, says that its run has one, and reports a mistyped or unknown one", async () => {
  const rule = "acks > 1 && acks > replicas%16 / 2";
  const element = `<vsr-playground id="v" link="v=1" rule-commit="${rule}"></vsr-playground>`;
  const { page, embed, close } = await host.post(element);
  await embed.locator("#picture[data-written]").waitFor();
  await pressPlay(embed);
  await embed.getByText("Written commit rule: acks > 1 && acks > replicas % 16 / 2").waitFor();
  await page.evaluate('v.setAttribute("rule-commit", "acks > 1 && replicsa > 2")');
  await embed.getByText(/unknown name “replicsa” at character 13/).waitFor();
  await page.evaluate('v.removeAttribute("rule-commit"); v.setAttribute("rule-log", "view")');
  await embed.getByText("Written log rule: log.view").waitFor();
  await page.evaluate('v.rule = "vote"');
  await embed.getByText("There is no rule named “vote”").waitFor();
  await close();
});

test("a decision quotes the written rule in place of the built-in code", async () => {
  const person = await Person.shared(host.site);
  await person.open("v=1&load=0&rule-commit=acks.gt.2&do=0.warm.1_a0.crash.2_a0.send.c0.hi&at=150");
  const decision = person.page.getByRole("button", { name: /^R0: 2 of 3 acks/ });
  await expect(decision).toHaveText("Written rule: acks > 2");
  await decision.click();
  await person.page.locator("vsr-rule").getByText("acks > 2").waitFor();
  await expect(person.page.locator("vsr-code")).toHaveCount(0);
  await person.close();
});

test("a planted bug leads to its rule, which a phone writes without a keyboard", async () => {
  const person = await Person.calm(host.site, { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });
  const { page } = person;
  const { field, button, stages, states, check } = editorIn(page);
  await person.open("", "?bug=early-reply&first=1");
  await person.button("Watch it happen").tap({ trial: true, timeout: 90_000 });
  await person.button("Write the fix").tap();
  await expect(stages.first()).toHaveText(/The run that exposed the bug/, { useInnerText: true });
  await check();
  await poll(async () => (await states())[0], "the bug's own run breaks the first draft").toBe("failed");
  await expect(button("Check my rule"), "it would only repeat the failure").toBeHidden();
  await expect(button("Edit the rule")).toBeInViewport({ ratio: 1 });
  await button("Edit the rule").tap();

  const place = await button("Clear").boundingBox();
  for (const name of ["Clear", /^acks/, ">", "Delete", "==", /^replicas/]) {
    await button(name).tap();
    await person.idle();
    const placeAfter = await button("Clear").boundingBox();
    assert.deepEqual(placeAfter, place, "no button moves");
  }
  await poll(() => field.evaluate((input) => [input.value, input.inputMode])).toEqual(["acks == replicas", "none"]);
  const headline = await check();
  assert.match(headline, /stops/);
  await page.reload();
  await expect(stages.first()).toHaveText(/The run that exposed the bug/, { useInnerText: true });
  await person.close();
});

test("a story waits at a card that asks for a rule", async () => {
  const { page, embed, close } = await host.post(`<vsr-playground id="v"><pre>${STORY}</pre></vsr-playground>`);
  const { root, field, button, states, check } = editorIn(embed);
  await pressPlay(embed);
  const next = embed.getByRole("button", { name: "Next", exact: true });
  await page.evaluate("v.step(1)");
  await embed.getByRole("heading", { name: "R0 is cut off" }).waitFor();
  await page.evaluate("v.play()");
  await expect(field).toHaveValue("acks > 0");
  const countdowns = await next.locator("i").count();
  assert.equal(countdowns, 0, "no countdown");
  await check();
  await button("Edit the rule").click();
  await poll(async () => (await states())[0], "the story's run breaks it").toBe("failed");
  await next.click();
  await root.waitFor({ state: "hidden" });
  await close();
});

test("a figure checks a rule in a sandbox, without workers or storage", async () => {
  const source = `${host.site.url}embed.html?figure&rule=new-request&expr=true#v=1`;
  const { embed, close } = await host.post(`<iframe sandbox="allow-scripts" width="720" height="420" src="${source}"></iframe>`);
  const { field, result } = editorIn(embed);
  await field.press("Enter");
  await result.getByText(/^last = \d/).waitFor();
  await close();
});
