/** A poster cannot load the story parser or the engine, and must still not contradict the player. */

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { packStory } from "../../pure/story/url.js";
import { dist } from "../../tools/server.mjs";
import { storyParser } from "../../tools/story-files.mjs";
import { eventually, expect } from "../expect.mjs";
import { idle, openHost, pressPlay, replica, STORY } from "../host-page.mjs";
import { Person } from "../person.mjs";

const host = await openHost();
after(() => host.close());
const parser = await storyParser(dist);

const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
const CALM = { reducedMotion: "reduce" };
const WITH_LOGS = `# When 1 < 2 at the café

The primary crashes.

Settings: \`replicas=5&clients=2&load=0\`

## A write

    0.warm.1

**show:** logs

## The crash

    a5.crash.0
`;
const PACKED = `v=1&${parser.read(WITH_LOGS).link.replace(/^v=1&/, "")}&text=${await packStory(WITH_LOGS)}`;

const CASES = [
  ["controls that are off", 'seed="7" controls="off"'],
  ["controls in capitals", 'seed="7" controls="SEND" show="Cluster,Logs"'],
  ["a link with other spellings", 'link="https://example.org/?table=disk#v=1&amp;amp;Replicas=5" controls="0"'],
  ["a story in Markdown", "", `<pre>${escaped(STORY)}</pre>`],
  ["a story with front matter", "", `<pre>---\n# draft\nlevel: beginner\n---\n${escaped(STORY)}</pre>`],
  ["a story that was rendered", 'show="cluster logs"', "<h1>A new &lt;b&gt;</h1><h2>One</h2><pre>0.warm.1</pre><p><strong>Show:</strong> logs</p>"],
  ["a story in a link", `link="${escaped(PACKED)}" show="cluster logs"`],
];

test("the player has its poster's title, views and replicas", async () => {
  for (const [name, attributes, content = ""] of CASES) {
    const element = `<vsr-playground id="a" height="700" ${attributes}>${content}</vsr-playground>`;
    const { page, embed, close } = await host.shared(element, CALM);
    const isStory = content !== "" || attributes.includes("text=");
    const picture = embed.locator(isStory ? '#picture[data-title*=" "]' : "#picture[data-title]");
    const poster = await picture.evaluate((box) => ({
      title: box.dataset.title,
      hasLogs: box.querySelector(".logs") !== null,
      replicas: Number(box.style.getPropertyValue("--replicas")),
    }));
    const { y: before } = await embed.locator("#picture .cluster").boundingBox();
    await page.evaluate(isStory ? "a.step(0)" : "a.seek(1)");
    await embed.locator("vsr-stage").waitFor();
    await embed.locator("#still").waitFor({ state: "detached" });
    await idle(embed);
    await eventually(async () => {
      const player = await embed.locator("vsr-embed").evaluate((box) => ({
        title: box.shadowRoot.querySelector(".caption")?.textContent ?? "",
        hasLogs: box.shadowRoot.querySelector(".rows:not([hidden])") !== null,
        replicas: Number(box.style.getPropertyValue("--replicas")),
      }));
      assert.deepEqual({ name, ...poster }, { name, ...player });
    });
    // Only a built-in story's poster knows the height of its card.
    const { y: live } = await embed.locator("vsr-stage").boundingBox();
    if (!isStory) assert.ok(Math.abs(live - before) <= 8, `${name}: the cluster moves from ${before} to ${live}`);
    await close();
  }
});

test("a story with its own cluster has no picture without `still`, and plays whole", async () => {
  const { embed, close } = await host.shared(`<vsr-playground><pre>${escaped(WITH_LOGS)}</pre></vsr-playground>`, CALM);
  await embed.getByText("Press Play to open the story").waitFor();
  await expect(embed.locator("#caption")).toHaveText("When 1 < 2 at the café");
  await expect(embed.getByRole("img"), "three replicas are not passed off as its five").toHaveCount(0);
  await pressPlay(embed);
  await replica(embed, 4).waitFor();
  await embed.locator("vsr-logs").waitFor();
  await close();
});

test("a poster takes no card's heading for the title, and marks a story's written rule", async () => {
  const story = "Failover\n===\n\nSettings: `rule-log=length`\n\n## The crash\n\n    a5.crash.0\n";
  const { embed, close } = await host.shared(`<vsr-playground><pre>${story}</pre></vsr-playground>`, CALM);
  await embed.locator('#picture[data-title=""][data-written]').waitFor();
  await close();
});

test("Share's code for an author's story has its cluster and its views", async () => {
  const person = await Person.calm(host.site);
  await person.open(PACKED);
  const field = (await person.share("Playground")).getByLabel("Code", { exact: true });
  await expect(field).toHaveValue(/ still="[^"]*\*logs\..*<pre hidden>/s);
  const code = await field.inputValue();
  await person.close();
  const { embed, close } = await host.shared(code.replace(/^<script.*/, ""), CALM);
  await embed.getByRole("img", { name: /Replica 4/ }).waitFor();
  await embed.getByRole("img", { name: "logs" }).waitFor();
  await expect(embed.locator("#picture")).toHaveAttribute("data-title", "When 1 < 2 at the café");
  await close();
});

test("a caption takes its direction from its own letters, also in a view that hides the run", async () => {
  const { embed, close } = await host.shared('<vsr-playground seed="7" show="bug" caption="R0 يتعطل"></vsr-playground>', CALM);
  await embed.getByText("يتعطل").waitFor();
  await expect(embed.locator("#caption")).toHaveCSS("direction", "rtl");
  await pressPlay(embed);
  await expect(embed.locator("footer .credit")).toHaveCSS("direction", "rtl");
  await close();
});
