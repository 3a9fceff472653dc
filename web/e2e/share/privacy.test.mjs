/** Nothing that a visitor types or does reaches the host. The server's own view of each request is checked, so workers and frames count too. */

import assert from "node:assert/strict";
import { subscribe } from "node:diagnostics_channel";
import { after, before, test } from "node:test";
import { expect, poll } from "../expect.mjs";
import { openHost } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { editorIn } from "../rule/editor.mjs";

const WORD = "zebrafish";
/** For the fields that take only numbers, and the seed of every run here. */
const NUMBER = "7340033";
const RUN = `v=1&seed=${NUMBER}&load=0.2&own-client=yes&clients=2&act=40.send.c0.${WORD}_300.crash.0&at=900`;
const TEXT_FIELDS = ':is(input:is([type=text], [type=search], :not([type])), textarea, [contenteditable="true"]):not([readonly], :disabled):visible';

let host;
let requests = [];
subscribe("http.server.request.start", ({ request }) => requests.push(request));
before(async () => {
  host = await openHost();
});
after(() => host?.close());

/** The text, and all that percent-decoding and base64 can make of it. */
function readings(text, depth = 3) {
  if (depth === 0) return [text];
  const unescaped = new URLSearchParams(`x=${text.replaceAll("&", "%26").replaceAll("+", "%2B")}`).get("x");
  const decoded = (unescaped.match(/[\w+/-]{12,}/g) ?? []).map((word) => Buffer.from(word, "base64").toString("latin1"));
  return [text, ...[unescaped, ...decoded].flatMap((each) => readings(each, depth - 1))];
}

/** Checks the requests since the last call. */
function assertNothingSent() {
  const own = requests.filter(({ headers }) => headers.host === new URL(host.site.url).host);
  assert.ok(own.length > 0, "the server saw requests");
  const secret = new RegExp(`${WORD}|${NUMBER}|\\bact=|crash\\.0`, "i");
  const lines = own.flatMap(({ url, rawHeaders }) => [url, ...rawHeaders]);
  const leaks = lines.filter((line) => readings(line).some((reading) => secret.test(reading)));
  assert.deepEqual([...new Set(leaks)], []);
  // A page of the site is named in no referrer. A post, or a style sheet that asks for a font, may be.
  const referrers = own.map(({ headers }) => headers.referer ?? "").filter((url) => url.startsWith(host.site.url) && !url.includes("/assets/"));
  assert.deepEqual([...new Set(referrers)], []);
  requests = [];
}

/** Types into each text field, and submits it. */
async function typeEverywhere(root) {
  await root.locator(TEXT_FIELDS).first().waitFor();
  const fields = await root.locator(TEXT_FIELDS).elementHandles();
  for (const field of fields) {
    // An earlier field may have filtered this one out.
    if (!(await field.isVisible())) continue;
    await field.fill(WORD);
    await field.press("Enter");
  }
}

/** Loads a URL as its recipient would, and again as a reload does. */
async function receive(person, url, check = () => {}) {
  const page = await person.page.context().newPage();
  for (const load of [() => page.goto(url), () => page.reload()]) {
    await load();
    if (/embed\.html/.test(url)) await page.locator("#play, vsr-app").first().waitFor({ state: "attached" });
    else await page.waitForFunction(() => document.querySelector("vsr-app")?.runHash);
    await check(page);
  }
  await page.close();
}

async function sharedUrl(person) {
  const dialog = await person.share();
  const url = await dialog.getByRole("textbox", { name: "URL", exact: true }).inputValue();
  await person.page.keyboard.press("Escape");
  return url;
}

/** Opens the URL in the address bar, once it has `marker`, and the one in Share. */
async function receiveBoth(person, marker, check) {
  await expect(person.page).toHaveURL(marker);
  for (const url of [person.page.url(), await sharedUrl(person)]) await receive(person, url, check);
}

const openPerson = () => Person.calm(host.site, { permissions: ["clipboard-read", "clipboard-write"], viewport: { width: 1440, height: 900 } });
const clipboard = (person) => person.page.evaluate(() => navigator.clipboard.readText());

test("the check finds a word that is percent-encoded or in base64", () => {
  const query = new URLSearchParams({ compare: btoa(`v=1&act=1.send.c0.${WORD}`) });
  assert.ok(readings(`/?${query}`).some((reading) => reading.includes(WORD)));
  assert.ok(readings("/?note=%257Aebrafish").some((reading) => reading.includes(WORD)));
});

test("free play, two runs and the editor send nothing", async () => {
  const person = await openPerson();
  const { page } = person;
  await person.open(RUN);
  await person.button(/^Your client, C0/).press("Enter");
  await typeEverywhere(page);
  for (const panel of ["Events", "Invariants", "Faults", "Rules", "Runs and branches"]) {
    await person.panel(panel);
    if (panel === "Events") await person.button("Filter").click();
    await typeEverywhere(person.card);
  }
  await person.open(RUN);
  for (const label of ["Packet loss", "Heartbeat timeout"]) {
    const field = await person.setting(label);
    await field.fill(WORD);
    await field.press("Enter");
  }
  await typeEverywhere(page);
  await person.timelineMenu("Run until…");
  await typeEverywhere(page);

  await person.open(RUN);
  await person.button("Explain: R0 crashed").click();
  await person.button("Watch both runs").click();
  await receiveBoth(person, /compare=/, (other) => other.getByRole("region", { name: /^Without “R0/ }).waitFor());

  await person.open(RUN);
  await person.menu("Make a story from this run");
  await page.locator(".cm-content").waitFor();
  await page.locator(".cm-content").press("ControlOrMeta+End");
  await page.keyboard.insertText(`\n\n${WORD}`);
  await page.reload();
  await page.locator(".cm-content").waitFor();
  await page.context().close();
  assertNothingSent();
});

test("Share, its previews, its URLs and its embed code send nothing", async () => {
  const person = await openPerson();
  const { page } = person;
  await person.open(RUN);
  const dialog = await person.share();
  await dialog.getByRole("textbox", { name: "Note" }).fill(`Why ${WORD}?`);
  const noted = await dialog.getByRole("textbox", { name: "URL", exact: true }).inputValue();
  await receive(person, noted, (other) => other.getByText(`Why ${WORD}?`).first().waitFor());

  const codes = [];
  for (const [part, label] of [
    ["Playground", "Caption"],
    ["Figure", "Text alternative"],
  ]) {
    await person.share(part);
    if (part === "Figure") {
      await dialog.getByRole("combobox", { name: "View" }).selectOption("cluster");
      await dialog.getByText("More options").click();
      await dialog.getByLabel("Sentence of step 1", { exact: true }).fill(WORD);
    }
    await dialog.getByLabel(label, { exact: true }).fill(`${WORD}.`);
    await dialog.getByLabel(label, { exact: true }).press("Enter");
    const formats = dialog.getByRole("combobox").filter({ has: page.getByRole("option", { name: "Embed URL" }) });
    for (const format of ["html", "element", "url"]) {
      await formats.selectOption(format);
      await person.button(/^Copy (code|URL)$/).click();
      await poll(async () => codes.includes(await clipboard(person))).toBe(false);
      codes.push(await clipboard(person));
    }
    await receive(person, codes.pop(), (other) => expect(other).toHaveTitle(`${WORD}.`));
  }
  for (const code of codes) assert.doesNotMatch(/ link="([^"]*)"/.exec(code)?.[1] ?? "", /caption|still/, "0.1.11 refuses them in `link`");
  await person.share("Clip");
  await typeEverywhere(dialog);
  await page.context().close();

  const post = await host.post(codes.join("\n"), { viewport: { width: 820, height: 2600 } });
  await expect(post.page.locator("body iframe")).toHaveCount(codes.length);
  for (const frame of await post.page.locator("body iframe").all()) {
    await poll(() =>
      frame
        .contentFrame()
        .locator("html")
        .evaluate(() => document.title),
    ).toBe(`${WORD}.`);
  }
  for (const href of new Set(await post.page.locator("a").evaluateAll((links) => links.map((link) => link.href)))) await post.page.goto(href);
  await post.context.close();
  assertNothingSent();
});

test("Find bugs, the course and the manual send nothing", async () => {
  const person = await openPerson();
  const { page } = person;
  await person.open("", "?rule=commit");
  const rule = `acks > ${NUMBER} or ${WORD}`;
  await editorIn(page).field.fill(rule);
  await receiveBoth(person, /expr=.*zebrafish/, (other) => expect(editorIn(other).field).toHaveValue(rule));

  await person.open(`${RUN}&vary=retry%3D50%2C60&seeds=2&ticks=500`);
  const seeds = `${NUMBER}..${Number(NUMBER) + 1}`;
  await page.locator("input[name=seeds]").fill(seeds);
  await person.button("Compare").click();
  await receiveBoth(person, new RegExp(`seeds=${NUMBER}`), (other) => expect(other.locator("input[name=seeds]")).toHaveValue(seeds));
  await typeEverywhere(page);
  for (const view of ["bug", "fuzz", "search", "crashes"]) {
    await person.open(RUN, `?view=${view}`);
    for (const summary of await page.locator("details:not([open]) > summary:visible").all()) await summary.click();
    if (await page.locator(TEXT_FIELDS).count()) await typeEverywhere(page);
  }

  await person.open(`progress=1.fix-commit.1&progress-commit=acks+%3E+${NUMBER}`, "?view=stories");
  await person.button("Copy progress URL").click();
  await page.getByText("URL copied.").waitFor();
  const progress = await clipboard(person);
  await person.button("Reset").click();
  // In this tab, only the fragment changes.
  await page.goto(progress);
  await expect(page.locator("vsr-course code")).toHaveText(`acks > ${NUMBER}`);
  await typeEverywhere(page);

  await page.goto(`${host.site.url}docs/index.html`);
  await typeEverywhere(page);
  await page.context().close();
  assertNothingSent();
});

test("an embed and its link to the playground send nothing", async () => {
  const post = await host.post(
    `<vsr-playground link="${RUN}" theme="dark" caption="${WORD}" compare="seed=${NUMBER}1"></vsr-playground>
    <vsr-playground link="${RUN}" controls="send" retry="${NUMBER}"></vsr-playground>
    <vsr-playground link="${host.site.url}?view=rule&rule=commit#v=1&expr=acks+%3E+${NUMBER}"></vsr-playground>`,
    { reducedMotion: "reduce", viewport: { width: 820, height: 2000 } },
  );
  const frames = (await post.page.locator("body iframe").all()).map((frame) => frame.contentFrame());
  const links = [];
  for (const frame of frames) {
    const leave = frame.getByRole("link", { name: "Open in the playground" });
    links.push(await leave.evaluate((link) => link.href));
    await frame.getByRole("button", { name: /^Play/ }).click();
    await frame.locator("vsr-leave").waitFor();
    if (frame !== frames[0]) await typeEverywhere(frame.locator("vsr-embed"));
    await leave.focus();
    links.push(await leave.evaluate((link) => link.href));
  }
  await expect(frames[0].locator("html"), "the running embed reads the frame's name too").toHaveAttribute("data-theme", "dark");
  assert.match(links[1], /#.*&compare=/);
  assert.match(links.at(-2), new RegExp(`#.*&expr=acks\\+%3E\\+${NUMBER}`));
  assert.match(links.at(-1), new RegExp(`#.*&expr=${WORD}`));
  for (const link of links) {
    await post.page.goto("about:blank");
    await post.page.goto(link);
    await post.page.waitForFunction(() => document.querySelector("vsr-app")?.runHash);
  }
  await post.context.close();
  assertNothingSent();
});

test("a plain iframe follows a change of its private parameters", async () => {
  const source = (caption) => `${host.site.url}embed.html#v=1&caption=${caption}`;
  const post = await host.post(`<iframe src="${source("First")}"></iframe>`);
  await post.embed.getByText("First").waitFor();
  await post.page.locator("iframe").evaluate((frame, src) => Object.assign(frame, { src }), source(WORD));
  await post.embed.getByText(WORD).waitFor();
  await post.close();
  assertNothingSent();
});

test("a stored URL opens whole, and only its first request has its query", async () => {
  const person = await openPerson();
  const { page } = person;
  const query = new URLSearchParams({ view: "messages", compare: btoa(RUN.replace("300.crash.0", "300.crash.1")), name: WORD, note: WORD });
  for (const path of ["", "story/a1.html"]) {
    await page.goto("about:blank");
    requests = [];
    await page.goto(`${host.site.url}${path}?${query}#${RUN}`);
    await page.getByRole("region", { name: WORD }).waitFor();
    await expect(page).toHaveURL(/\?view=messages#v=1.*&compare=.*&note=zebrafish$/);
    await page.reload();
    await page.getByRole("region", { name: WORD }).waitFor();
    await poll(() => page.evaluate(() => document.querySelector("vsr-page").app.store.state.senderNote)).toBe(WORD);
    assert.equal(requests.shift().url, `/${path}?${query}`);
    assertNothingSent();
  }
  await person.close();
});
