/** Saving clips from the Share dialog. The files are read back with the browser's own decoders. */

import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { after, before } from "node:test";
import { detailedPictureOf } from "../../pure/share/picture.js";
import { stillOf } from "../../pure/share/still.js";
import { packStory } from "../../pure/story/url.js";
import { withCacheFaults } from "../../sim/frames.js";
import { packetsOf } from "../../sim/packets.js";
import { isSoak, sized, soakTest, sweep, test } from "../../test/soak.mjs";
import { isClean } from "../axe.mjs";
import { eventually, expect, poll } from "../expect.mjs";
import { openSite } from "../harness.mjs";
import { engine, Person, QUICK } from "../person.mjs";

/** @type {import("../harness.mjs").Site} */
let site;
before(async () => {
  site = await openSite();
});
after(() => site?.close());

const CRASHED = `v=1&${QUICK}&act=200.crash.0&at=210`;

/** @param {Person} person */
async function openClip(person) {
  person.page.setDefaultTimeout(120_000);
  await person.share("Clip");
}

/** @param {Person} person @param {string} from @param {string} to */
async function setRange({ page }, from, to) {
  await page.getByRole("textbox", { name: "From", exact: true }).fill(from);
  await page.getByRole("textbox", { name: "To", exact: true }).fill(to);
  await page.keyboard.press("Enter");
}

/** @param {Person} person @param {"GIF" | "video"} format */
async function save(person, format) {
  const [download] = await Promise.all([person.page.waitForEvent("download"), person.button(`Save as ${format}`).click()]);
  return { name: download.suggestedFilename(), bytes: await readFile(await download.path()) };
}

/** Lists in `window.drawn` every text that is drawn on a canvas. @param {Person} person */
function recordTexts({ page }) {
  return page.evaluate(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    window.drawn = new Set();
    CanvasRenderingContext2D.prototype.fillText = function (...args) {
      window.drawn.add(args[0]);
      fillText.apply(this, args);
    };
  });
}

test("from the bare page, three presses save a looping GIF of the crash and the recovery, and its Markdown opens the run", async () => {
  const person = await Person.hasty(site, { reducedMotion: "no-preference" });
  const { page } = person;
  await person.open("");
  await recordTexts(person);
  await person.button("Survives").click();
  await page.getByRole("heading", { name: "It survived" }).waitFor();
  await openClip(person);
  const { name, bytes } = await save(person, "GIF");
  assert.ok(bytes.length < 300 * 1024, `${bytes.length} bytes`);
  const drawn = (await page.evaluate(() => [...window.drawn])).join("\n");
  for (const caption of [/^Can a crash lose/m, /^Crash R0: is/m, /^R2 is in both/m, /^It survived$/m, /^VSR Playground$/m]) {
    assert.match(drawn, caption);
  }

  await page.getByLabel("Preview position").press("End");
  await eventually(async () => {
    const gif = await page.locator("vsr-clip canvas").evaluate(async (preview, base64) => {
      const decoder = new ImageDecoder({ type: "image/gif", data: Uint8Array.from(atob(base64), (letter) => letter.charCodeAt(0)) });
      await decoder.tracks.ready;
      const { frameCount, repetitionCount } = decoder.tracks.selectedTrack;
      const [first, last] = [(await decoder.decode()).image, (await decoder.decode({ frameIndex: frameCount - 1 })).image];
      const context = new OffscreenCanvas(180, 120).getContext("2d", { willReadFrequently: true });
      context.imageSmoothingQuality = "high";
      const [expected, ...frames] = [preview, first, last].map((image) => {
        context.drawImage(image, 0, 0, 180, 120);
        return context.getImageData(0, 0, 180, 120).data;
      });
      const differences = frames.map((pixels) => pixels.filter((value, at) => Math.abs(value - expected[at]) > 60).length);
      return { size: [last.displayWidth, last.displayHeight], frameCount, loops: repetitionCount === Number.POSITIVE_INFINITY, differences };
    }, bytes.toString("base64"));
    assert.deepEqual([gif.size, gif.loops], [[720, 480], true]);
    assert.ok(gif.frameCount > 50, `${gif.frameCount} frames`);
    // The last frame is the sum of all the partial frames before it.
    assert.ok(gif.differences[0] > 1000 && gif.differences[1] < 100, `the first and last frames differ from the ending in ${gif.differences} values`);
  });

  const shared = await person.place();
  const url = await eventually(async () => {
    const markdown = await page.getByLabel("Markdown", { exact: true }).inputValue();
    const [, image, target] = /^\[!\[.+\]\((.+)\)\]\((.+)\)$/.exec(markdown);
    assert.equal(image, name);
    return new URL(target);
  });
  await expect(page.getByRole("textbox", { name: "From", exact: true })).toHaveValue("0.00 s");
  assert.ok(!url.hash.includes("at="), url.hash);
  await person.open(url.hash.slice(1));
  await poll(async () => (await person.place()).acts).toEqual(shared.acts);
  // It plays to the answer by itself.
  await page.getByRole("heading", { name: "It survived" }).waitFor();
  await person.close();
});

// `storyboard.test.mjs` has the short case.
soakTest("a range gives the same GIF under CPU throttling", async () => {
  const person = await Person.calm(site);
  await person.open(CRASHED);
  await openClip(person);
  await setRange(person, "1.98", "2.04 s");
  const quick = await save(person, "GIF");
  await person.button("Close").click();
  await (await person.page.context().newCDPSession(person.page)).send("Emulation.setCPUThrottlingRate", { rate: 4 });
  await openClip(person);
  await setRange(person, "1.98", "2.04 s");
  const slow = await save(person, "GIF");
  assert.ok(slow.bytes.equals(quick.bytes));
  await person.close();
});

test("a video is MP4 where H.264 can be encoded, else WebM, and a failed encoder saves nothing", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  const player = await page.context().newPage();
  const open = async (/** @type {() => void} */ limitBrowser) => {
    // The muxer library remembers which codecs the browser has, so each case needs a page load.
    await page.goto("about:blank");
    await person.open(CRASHED);
    await page.evaluate(limitBrowser);
    await openClip(person);
    await setRange(person, "tick 196", "1980 ms");
  };
  const withoutH264 = () => {
    const { isConfigSupported } = VideoEncoder;
    VideoEncoder.isConfigSupported = async (config) => (config.codec.startsWith("avc") ? { supported: false } : isConfigSupported.call(VideoEncoder, config));
  };
  for (const limitBrowser of [() => {}, withoutH264]) {
    await open(limitBrowser);
    const hasH264 = await page.evaluate(async () => (await VideoEncoder.isConfigSupported({ codec: "avc1.64001f", width: 1280, height: 720 })).supported);
    const { name, bytes } = await save(person, "video");
    assert.equal(name, `vsr-211-196-198.${hasH264 ? "mp4" : "webm"}`);
    const video = await player.evaluate(async (base64) => {
      const video = Object.assign(document.createElement("video"), { muted: true, src: `data:video/mp4;base64,${base64}` });
      await video.play();
      return [video.videoWidth, video.videoHeight, Math.round(video.duration)];
    }, bytes.toString("base64"));
    const seconds = async () => Number.parseInt(await page.getByText(/s of playback/).innerText(), 10);
    await poll(async () => [1280, 720, await seconds()]).toEqual(video);
  }

  // H.264 passes the probe, and then fails.
  await open(() => {
    const { isConfigSupported, prototype } = VideoEncoder;
    const { configure } = prototype;
    window.configs = [];
    VideoEncoder.isConfigSupported = async (config) =>
      config.codec.startsWith("avc") ? { supported: true, config } : isConfigSupported.call(VideoEncoder, config);
    prototype.configure = function (config) {
      window.configs.push(`${config.codec.slice(0, 3)} ${config.framerate}`);
      if (config.codec.startsWith("avc")) throw new DOMException("no such profile", "NotSupportedError");
      configure.call(this, config);
    };
  });
  const fallback = await save(person, "video");
  assert.equal(fallback.name, "vsr-211-196-198.webm");
  const configs = () => page.evaluate(() => window.configs.filter((config) => config.endsWith(" 20")));
  await poll(configs).toEqual(["avc 20", "vp0 20"]);

  let downloads = 0;
  page.on("download", () => (downloads += 1));
  await page.evaluate(() => {
    VideoEncoder.prototype.encode = () => {
      throw new DOMException("out of memory", "EncodingError");
    };
  });
  await person.button("Save as video").click();
  await page.getByText("The browser could not encode the video.").waitFor();
  assert.equal(downloads, 0);
  await person.close();
});

sweep("on a phone, a bad or long range is rejected before an encoder loads, and a save can be cancelled", async () => {
  const person = await Person.calm(site, { viewport: { width: 390, height: 844 }, hasTouch: true, colorScheme: "dark" });
  const { page } = person;
  const [encoders, downloads] = [[], []];
  page.on("request", (request) => /app-(gif|video)-/.test(request.url()) && encoders.push(request.url()));
  page.on("download", (download) => downloads.push(download.suggestedFilename()));
  await person.open(CRASHED);
  const { hash } = await person.place();
  await openClip(person);
  for (const [from, to, message] of [
    ["0", "999999999999", /too long: a clip plays for at most 5 minutes/],
    ["soon", "3", /“soon” is not a time/],
    ["3", "2,5", /must end after it starts/],
    ["700", "701", /must start by \d+\.\d\d s/],
    ["tick 0", " 50,000 ticks", /too long: a clip plays for at most 5 minutes/],
  ].slice(...sized([1, -1], []))) {
    await setRange(person, from, to);
    await page.getByText(message).waitFor();
    await person.button("Save as GIF").tap({ force: true });
  }
  assert.deepEqual(encoders, []);
  await isClean(person, "a bad range");

  // Finding where a range gets too long takes seconds. `storyboard.test.mjs` has that case too.
  if (isSoak) await person.button(/^End at \d+\.\d\d s$/).tap();
  else await setRange(person, "0", "10");
  await person.button("Save as GIF").tap();
  await page.locator('progress:not([value="0"])').waitFor();
  await person.button("Cancel").press("Enter");
  await page.getByText("Cancelled.").waitFor();
  await page.locator("vsr-clip button.main:focus").waitFor();
  await setRange(person, "tick 196", "1980 ms");
  await save(person, "GIF");
  assert.deepEqual(downloads, ["vsr-211-196-198.gif"]);
  await poll(() => person.place()).toMatchObject({ hash });
  await person.close();
});

test("markup and emoji in a whole story stay text", async () => {
  const person = await Person.shared(site);
  const { page } = person;
  const text = '</text><img src=x onerror="alert(1)"> &amp; 💥';
  const story = `# A ](title) 🎉\n\nThe hook.\n\n## The crash\n\n    4.crash.0\n\n\`${text}\`\n`;
  await person.open(`v=1&do=4.crash.0&text=${await packStory(story)}`);
  await recordTexts(person);
  await openClip(person);
  await save(person, "GIF");
  await expect(page.getByRole("combobox", { name: "Range" })).toHaveValue("story");
  const drawn = await page.evaluate(() => [...window.drawn]);
  for (const line of ["A ](title) 🎉", text]) assert.ok(drawn.includes(line), `${line} in ${drawn}`);
  const markdown = /^\[!\[A &#93;\(title\) 🎉\]\(vsr-211-0-4\.gif\)\]\(http\S+&text=[\w-]+\)$/;
  await expect(page.getByLabel("Markdown", { exact: true })).toHaveValue(markdown);
  await person.close();
});

test("the canvas painter draws the cluster as the browser draws its SVG", async () => {
  const { Playground } = await engine("clip");
  const { page, close } = await site.open();
  const source = await readFile(new URL("../../browser/clip/paint.js", import.meta.url), "base64");
  for (const [link, tick] of [
    [`${QUICK}&replicas=5&clients=2&act=205.mute.0-1234_206.clog.1to2.0_207.delay.3to4.20_208.crash.4_209.skew.1.500`, 230],
    ["story=a1&mutations=M06", 1626],
  ]) {
    const run = new Playground(`v=1&${link}`);
    run.advance_ticks(tick);
    const frame = withCacheFaults(run.frame());
    const svg = detailedPictureOf(frame, stillOf(frame, packetsOf(run.packets(), frame.groups), tick + 0.5), { width: 720, height: 400, look: "light" });
    const differing = await page.evaluate(
      async ([source, svg]) => {
        const { paintSvg } = await import(`data:text/javascript;base64,${source}`);
        const image = Object.assign(new Image(), { src: `data:image/svg+xml,${encodeURIComponent(svg)}` });
        await image.decode();
        const [painted, expected] = [(context) => paintSvg(context, svg), (context) => context.drawImage(image, 0, 0)].map((draw) => {
          const context = new OffscreenCanvas(720, 400).getContext("2d");
          draw(context);
          return context.getImageData(0, 0, 720, 400).data;
        });
        return painted.filter((value, at) => Math.abs(value - expected[at]) > 16).length;
      },
      // Glyphs are positioned differently on a canvas, so only shapes are compared.
      [source, svg.replace(/<text.*?<\/text>/g, "")],
    );
    assert.ok(differing < 500, `${link}: ${differing} values differ`);
  }
  await close();
});
