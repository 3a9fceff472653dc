/** Test support: what each view parameter shows. `test/site/files.test.mjs` compares these with the manual. */

const RUN = "v=1&seed=4&load=0.1&act=200.crash.0&at=900";
const STORY = "v=1&story=a1&at=640";
const CARD = ["vsr-card .words", /\w/];
const tab = (name) => ["[role=tab][aria-selected=true]", name];
const choice = (name) => ["label:has([type=radio]:checked)", name];

/** A query, its run, and the elements that must be visible, each with some of its text. */
export const CASES = [
  ["view=messages&group=meta", RUN, ["vsr-timeline", "StartView"], tab("metadata")],
  ["view=charts&speed=0.5&idle=play", RUN, ["vsr-timeline", /latency/i], ["vsr-playback select", "0.5× steady"]],
  ["view=executor&poll=62.2", "v=1&story=tick&at=61", ["vsr-timeline", "Tick 62, poll 2"]],
  ["view=messages", STORY, ["vsr-timeline", "Reply 9"], CARD],
  ["view=messages&range=690-730", RUN, ["vsr-timeline", "2 of 2 logs"]],
  ["view=fuzz", RUN, tab("Fuzz this run"), choice("Seed")],
  ["view=search", RUN, tab("Fuzz this run"), choice("Next actions")],
  ["view=crashes", RUN, tab("Fuzz this run"), choice("Crash point")],
  ["view=stories&progress=1.rescue.1", RUN, ["vsr-course", "1 of 11 done"]],
  ["view=challenges", RUN, ["vsr-library li", "Trigger a failover"]],
  ["view=topics", RUN, ["vsr-library h3", "View changes"]],
  ["view=bug", RUN, tab("Plant a bug")],
  [`rule=log&expr=veiw&attack=${btoa(RUN)}`, RUN, tab("Write a rule"), ["vsr-rule-input mark", "veiw"], ["li", "exposed the bug"]],
  ["rule=all&review=1&guess=log", RUN, ["vsr-write-rule p", "names the log rule"], ["code", "request - last == 1"]],
  ["view=experiment", RUN, tab("Compare settings")],
  ["table=logs&ops=2-3&follow=3", RUN, ["vsr-logs", "C0 #2"], ["vsr-entry-card", "R0 stored"]],
  ["table=view-change", RUN, ["vsr-logs", /new log/i]],
  ["table=disk", RUN, ["vsr-logs", "fsynced"], tab("Disks")],
  ["follow=I4", "v=1&story=a3&mutations=M08&at=700", ["vsr-verdict-card", "R1 skipped rule M08"]],
  ["present=1", STORY, ["vsr-presenter", "Exit"], CARD],
  [`compare=${btoa("v=1&seed=4&load=0.1")}&name=Crash&name=Calm`, RUN, ["vsr-pair", /Crash.*Calm/s]],
  ["note=Look+here", STORY, ["vsr-banners", "Look here"], CARD],
  ["subject=run.900", "v=1&seed=4&load=0.1&faults=heavy&at=1", ["vsr-what-happened .later", /\w/]],
  ["card=off", STORY, tab("Overview")],
  ["card=on", "v=1&story=a1&act=100.end-story&at=200", ["vsr-card .words", "You left the story"]],
  ["panels=explore.events", RUN, ["vsr-logs", "R2"], ["vsr-events", "R1"]],
  ["panels=explore&select=1", STORY, ["vsr-logs", "R2"], ["vsr-replica-card", "R1"], CARD],
  ["panels=event-log&select=c0", RUN, ["vsr-events", "R1"]],
  ["select=c0", RUN, ["vsr-client-card", "Send"]],
  ["panels=inspector", RUN, ["vsr-cluster-card", "R1"]],
  ["panels=inspector&select=1-2", RUN, ["vsr-link-card", "R1"]],
  ["panels=list", RUN, ["vsr-timeline-list", "R1 is primary of view 1"]],
  ["panels=outage-188-900", RUN, ["vsr-span-card", "R0"]],
  ["panels=settings", RUN, ["vsr-details", /heartbeat timeout/i]],
  ["panels=rules", RUN, ["vsr-details", "Disable a rule"]],
  ["panels=faults", RUN, ["vsr-details", /wipe/i]],
  ["panels=invariants", RUN, ["vsr-verdict-card", "I4"]],
  ["step=fix", "challenge=fix-retry&act=110.mute.0-c0_130.send.c0.rent", ["li", "Your own attack"]],
  ["beat=7", "challenge=lose-hi", ["vsr-guided", "Your friend needed 7"]],
  [`vary=replicas%3D3,5&seeds=2&ticks=300&measure=view_changes&base=${btoa("v=1&load=1")}`, RUN, ["select:has([value=view_changes]:checked)", "per run"]],
  [`vary=replicas%3D3,5&seeds=2&ticks=300&base=${btoa("v=1&load=1")}`, RUN, ["vsr-find-bugs", /3 replicas.*5 replicas|replicas\W+3.*replicas\W+5/s]],
  ["vary=replicas%3D3,5&seeds=2&ticks=300&threshold=70", RUN, ["vsr-find-bugs", /outage.{0,60}700\sms/s]],
  ["view=fuzz&bug=early-reply&first=1&fixed=1", RUN, tab("Plant a bug"), ["vsr-find-bugs", /fix/i]],
];
