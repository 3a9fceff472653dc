/** Finds and starts Debian's Firefox and WebKitGTK. Playwright can drive only its own builds of them, so both get WebDriver's commands. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout } from "node:timers/promises";

/** Each command's path in WebDriver, and its name in Marionette. That is Firefox's own protocol, which needs no geckodriver. */
const COMMANDS = {
  navigate: ["url", "Navigate"],
  execute: ["execute/async", "ExecuteAsyncScript"],
  perform: ["actions", "PerformActions"],
  resize: ["window/rect", "SetWindowRect"],
  screenshot: ["screenshot", "TakeScreenshot"],
};
const CAPABILITIES = { timeouts: { script: 300_000 } };

const FIREFOX_PREFERENCES = {
  // Optimised code then takes over at a fixed point, so that a miscompilation shows in every run.
  "javascript.options.ion.offthread_compilation": false,
  // Firefox would otherwise contact its maker's hosts.
  "network.dns.disabled": true,
  "dom.ipc.processPrelaunch.enabled": false,
};

function onPath(...names) {
  const folders = (process.env.PATH ?? "").split(delimiter);
  return names.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
}

const firefox = process.env.VSR_FIREFOX || onPath("firefox-esr", "firefox");
const webkit = onPath("WebKitWebDriver");
const xvfb = onPath("xvfb-run");

/** `launch(t)` resolves to a function that sends one of `COMMANDS`. The browser ends with the test `t`. */
export const FIREFOX = { name: "Firefox", skip: !firefox && "install firefox-esr", launch: launchFirefox };
export const WEBKIT = { name: "WebKit", skip: !(webkit && xvfb) && "install webkit2gtk-driver, xvfb and xauth", launch: launchWebKit };

async function launchFirefox(t) {
  const [profile, port] = [await scratchFolder(), await freePort()];
  const preferences = Object.entries({ ...FIREFOX_PREFERENCES, "marionette.port": port });
  await writeFile(join(profile, "user.js"), preferences.map(([name, value]) => `user_pref("${name}", ${value});\n`).join(""));
  await start(t, profile, firefox, ["--headless", "--no-remote", "--marionette", "--profile", profile]);
  const socket = await whenListening(port);
  const messages = marionetteMessages(socket);
  // The first message is a greeting.
  await messages.next();
  const request = async (name, parameters = {}) => {
    const text = JSON.stringify([0, 1, `WebDriver:${name}`, parameters]);
    socket.write(`${Buffer.byteLength(text)}:${text}`);
    const [, , error, result] = (await messages.next()).value;
    if (error) throw new Error(`Firefox: ${error.error}: ${error.message}`);
    return result?.value;
  };
  await request("NewSession", CAPABILITIES);
  return (command, parameters) => request(COMMANDS[command][1], parameters);
}

/** Each message is `LENGTH:JSON`. */
async function* marionetteMessages(socket) {
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk]);
    const colon = bytes.indexOf(":");
    const end = colon + 1 + Number(bytes.subarray(0, colon));
    if (colon < 0 || bytes.length < end) continue;
    yield JSON.parse(bytes.subarray(colon + 1, end));
    bytes = bytes.subarray(end);
  }
  throw new Error("Firefox has ended");
}

async function launchWebKit(t) {
  const port = await freePort();
  await start(t, await scratchFolder(), xvfb, ["--auto-servernum", webkit, `--port=${port}`]);
  (await whenListening(port)).destroy();
  const request = async (path, body) => {
    const response = await fetch(`http://127.0.0.1:${port}/${path}`, body ? { method: "POST", body: JSON.stringify(body) } : {});
    const { value } = await response.json();
    if (!response.ok) throw new Error(`WebKit: ${value.error}: ${value.message}`);
    return value;
  };
  const { sessionId } = await request("session", { capabilities: { alwaysMatch: CAPABILITIES } });
  return (command, parameters) => request(`session/${sessionId}/${COMMANDS[command][0]}`, parameters);
}

const scratchFolder = () => mkdtemp(join(tmpdir(), "vsr-browser-"));

async function start(t, scratch, program, flags) {
  const env = { ...process.env, XDG_CACHE_HOME: scratch, XDG_DATA_HOME: scratch, TMPDIR: scratch };
  // xvfb-run does not pass signals on, so it needs a process group of its own.
  const detached = program === xvfb;
  const child = spawn(program, flags, { stdio: "ignore", detached, env });
  await once(child, "spawn");
  const ended = once(child, "exit");
  t.after(async () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(detached ? -child.pid : child.pid);
    await ended;
    await rm(scratch, { recursive: true, force: true, maxRetries: 10 });
  });
}

async function whenListening(port) {
  for (let tries = 0; tries < 600; tries += 1) {
    const socket = connect(port, "127.0.0.1");
    if (await once(socket, "connect").catch(() => null)) return socket;
    await setTimeout(200);
  }
  throw new Error("the browser did not start");
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}
