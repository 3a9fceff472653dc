/** Link previews, and the URLs that Share makes: where they start, and which site they name. */

import { mkdtemp, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { READY_EXPERIMENTS } from "../../pure/analysis/ready-experiments.js";
import { dist } from "../../tools/server.mjs";
import { expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { openEmbedTab } from "../host-page.mjs";
import { Person } from "../person.mjs";
import { visitUrl } from "../shell/visit-url.mjs";

const root = await mkdtemp(join(tmpdir(), "vsr-previews-"));
await symlink(dist, join(root, "vsr"));
const host = await openSite({ root });
const site = { ...host, url: `${host.url}vsr/` };
after(async () => {
  await host.close();
  await rm(root, { recursive: true });
});

/** @param {Person} person */
const urlField = ({ page }) => page.getByRole("textbox", { name: "URL", exact: true });

/** @param {Person} person @param {RegExp} pattern @returns {Promise<string>} the URL that Share offers */
async function expectShared(person, pattern) {
  await person.button("Share").click();
  await expect(urlField(person)).toHaveValue(pattern);
  const url = await urlField(person).inputValue();
  await person.button("Close").click();
  return url;
}

test("without scripts, a preview page shows its title and links to its run", async () => {
  const { page, close } = await site.open({ javaScriptEnabled: false });
  await page.goto(`${site.url}story/kill9.html`);
  await page.getByRole("heading", { name: "kill -9 hides a missing fsync" }).waitFor();
  await page.getByRole("link", { name: "Open in VSR Playground" }).click();
  await expect(page).toHaveURL(/\/vsr\/index\.html#v=1.*story=kill9/);
  await close();
});

test("a recipient can start just before the fault, and sees it happen", async () => {
  const person = await Person.shared(site);
  await person.open("v=1&seed=7&act=100.crash.2_150.restart.2_300.crash.0&at=900");
  await person.button("Share").click();
  const start = person.page.getByLabel("Start at");
  const labels = ["This moment: 9.00 s", "Just before the last fault: R0 crashed", "Just before the first fault: R2 crashed", "The beginning"];
  await expect(start.locator("option")).toHaveText(labels);
  await start.selectOption({ index: 3 });
  await expect(urlField(person)).toHaveValue(/^(?!.*(at|hash)=)http/);
  await start.selectOption({ index: 1 });
  await expect(urlField(person)).toHaveValue(/at=280/);
  await visitUrl(person, await urlField(person).inputValue());
  await person.at(280);
  await person.replica(0, "primary").waitFor();
  await person.button("Play").click();
  await person.replica(0, "crashed").waitFor();
  await person.close();
});

test("on a local server Share warns, and remembers the public address for URLs and embed code", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await person.open("v=1&story=a5&at=10");
  const code = await openEmbedTab(page);
  await page.getByText(/Other people cannot reach 127\.0\.0\.1/).waitFor();
  const field = page.getByLabel("Public address");
  await field.fill("my blog");
  await page.getByText("That is not a web address.").waitFor();
  await field.fill("/vsr/");
  await poll(code).toMatch(/^<iframe src="\/vsr\/embed\.html.*href="\/vsr\/story\/a5\.html#/);
  await field.fill("example.org/lab");
  await poll(code).toMatch(/^<iframe src="https:\/\/example\.org\/lab\/embed\.html.*href="https:\/\/example\.org\/lab\/story\/a5\.html#/);
  await page.getByLabel("Format").selectOption("element");
  await poll(code).toMatch(/^<script src="https:\/\/example\.org\/lab\/embed\.js">(?!.*127\.0)/s);
  await page.frameLocator('iframe[title="Preview"]').getByRole("button", { name: "Play" }).waitFor();
  await person.share("Clip");
  await page.getByRole("button", { name: "Copy Markdown", disabled: false }).waitFor();
  await expect(page.getByLabel("Markdown")).toHaveValue(/\]\(https:\/\/example\.org\/lab\/#v=1/);
  await page.reload();
  await person.at(10);
  await expectShared(person, /^https:\/\/example\.org\/lab\/story\/a5\.html#/);
  await person.close();
});

test("a preview page opens its run, and Share uses it", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  await page.goto(`${site.url}experiment/durability.html`);
  await page.getByText(READY_EXPERIMENTS.find(({ name }) => name === "durability")?.answer ?? "").waitFor();
  await expectShared(person, /\/vsr\/experiment\/durability\.html\?view=experiment#.*&vary=/);

  await page.goto(`${site.url}challenge/failover.html?theme=dark#_=_`);
  await page.getByRole("heading", { name: "Trigger a failover" }).waitFor();
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");
  await expectShared(person, /\/vsr\/challenge\/failover\.html.*challenge=failover$/);

  await page.goto(`${site.url}story/a5.html`);
  await page.getByRole("heading", { name: "Split brain" }).waitFor();
  await visitUrl(person, "?view=messages#v=1&story=a5&at=100");
  const url = await expectShared(person, /\/vsr\/story\/a5\.html\?view=messages#.*&at=100&.*hash=/);
  await page.goto(url);
  await person.at(100);
  await expect(page).toHaveURL(url.replace("story/a5.html", "index.html"));
  await person.close();
});
