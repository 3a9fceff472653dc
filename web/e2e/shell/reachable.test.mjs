/** What a visitor can do, and the visible controls that lead there. A redesign may change a path, but must not remove a row. */

import assert from "node:assert/strict";
import { after } from "node:test";
import { sized, sweep } from "../../test/soak.mjs";
import { openSite } from "../harness.mjs";
import { Person } from "../person.mjs";

const site = await openSite();
after(() => site.close());

const RUN = "v=1&seed=4&load=0.1&act=100.crash.2&at=200";
const STORY = "v=1&story=a1&at=640";
const PLACES = ["Learn", "Free play", "Find bugs"];

/** From each run: what to do, the controls to press, and the controls that must then be offered. Each is the start of a name. */
const ABILITIES = {
  [RUN]: [
    ["inject, heal and undo faults", [], ["Crash", "Partition", "Clog", "Heal", "Undo", "Reset", "Restart"]],
    ["write and read", [], ["Message", "Send", "Read"]],
    ["play, step and scrub", [], ["Play", "Step one event", "One event back", "Timeline"]],
    ["choose a speed, step by ticks and zoom", ["Timeline options"], ["Speed", "Step one tick", "Zoom in", "Zoom out"]],
    ["see the metadata group", ["Timeline options", "Metadata group"], ["metadata", "topic partition 0"]],
    ["choose a seed and a fault profile", ["Settings"], ["seed", "New run with a random seed", "Random faults"]],
    ["run until an event", ["Timeline options", "Run until"], ["View change", "Condition"]],
    ["inject any other fault", ["More faults"], ["Wipe", "Kill", "Corrupt an op", "Skew", "Cut inbound", "Change members", "Quiesce"]],
    ["change settings", ["Settings"], ["Replicas", "Clients", "Load", "Heartbeat timeout", "Packet loss", "Changed", "All", "Rules"]],
    ["inspect a replica", ["Replica 0", "All fields"], ["Show WAL and superblock"]],
    ["list replicas and packets", ["Menu", "Cluster as a list"], ["Select packet"]],
    ["check the invariants", ["Invariants hold"], ["Filter invariants"]],
    ["remove a fault, or watch without it", ["Timeline options", "As a list", "1.00 s R2 crashed"], ["Remove this fault", "Watch both runs"]],
    ["see logs, view changes and disks", ["Logs"], ["View change", "Disks"]],
    ["filter events", ["Timeline options", "As a list", "All events", "Filter"], ["Search events", "packets"]],
    ["see messages and charts", ["Timeline options", "Charts", "Messages"], ["Heartbeats"]],
    ["step by polls", ["Tasks"], ["Next poll", "Step one tick"]],
    ["open a URL and switch branches", ["Menu", "Runs and branches"], ["URL or command line", "crash R2 at 1.00 s"]],
    ["present, get help and choose a theme", ["Menu"], ["Present", "Help", "Dark", "Docs", "Article", "Make a story"]],
    ["share", ["Share"], ["Copy URL", "Picture", "Embed"]],
    ["plant a bug, write a rule and compare", ["Find bugs"], ["Reply too early", "Write a rule", "Compare settings"]],
    ["fuzz", ["Find bugs", "Fuzz this run"], ["Fuzz$", "Seeds", "Your actions", "Next actions", "Crash point"]],
  ],
  "v=1&mutations=M25&load=1&act=100.cut.0c0-12_900.heal&at=1000": [["estimate a failure probability", ["Find bugs", "Fuzz this run"], ["Failure probability"]]],
  [STORY]: [
    ["follow a story, and inject faults", [], ["Steps", "Back", "Play", "Crash", "More faults", "Safe, may stall"]],
    ["edit or present it", ["Menu"], ["Edit this story", "Present"]],
    ["examine its run, or cancel its script", ["Open in free play", "Menu", "Runs and branches"], ["Show the story", "Cancel the script"]],
    ["browse stories and challenges", ["Course", "All stories"], ["Search", "Challenges", "Lose “hi”"]],
  ],
};

function control({ page }, start) {
  const name = new RegExp(`^${start}`);
  const roles = ["button", "tab", "link", "textbox", "searchbox", "spinbutton", "combobox", "checkbox", "radio", "slider"];
  return roles
    .map((role) => page.getByRole(role, { name }))
    .reduce((all, each) => all.or(each))
    .first();
}

for (const viewport of [
  { width: 390, height: 844 },
  ...sized(
    [],
    [
      { width: 844, height: 390 },
      { width: 1280, height: 720 },
    ],
  ),
]) {
  sweep(`every ability is reachable by touch at ${viewport.width}×${viewport.height}`, async () => {
    const person = await Person.calm(site, { viewport, hasTouch: true });
    const missing = [];
    for (const [link, abilities] of Object.entries(ABILITIES)) {
      for (const [ability, path, offered] of abilities) {
        await person.visit(link);
        if (["Timeline options", "Tasks"].includes(path[0])) await person.openTimeline();
        for (const name of path) await (PLACES.includes(name) ? person.goTo(name) : control(person, name).tap());
        for (const name of offered)
          await control(person, name)
            .waitFor()
            .catch(() => missing.push(`${ability}: ${name}`));
        await person.page.keyboard.press("Escape");
        if (path.includes("Run until")) await person.page.keyboard.press("Escape");
        await person.button("Dismiss").evaluateAll((all) => all.map((button) => button.click()));
      }
    }
    assert.deepEqual(missing, []);
    await person.close();
  });
}
