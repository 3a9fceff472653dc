/** The article's controls. They use only the documented attributes, methods and events of the element. */

const figure = (/** @type {string} */ id) => /** @type {import("../embed/embed.js").PlaygroundElement} */ (document.getElementById(id));
const control = (/** @type {string} */ id) => /** @type {HTMLInputElement} */ (document.getElementById(id));

const SEED = 211;
/** The tick in which the client of the timing figure sends its write. */
const SENT = 14;

/** @param {string} id of a button @param {string} undo its label while it is on @param {(isOn: boolean) => void} change */
function toggle(id, undo, change) {
  const button = control(id);
  const label = button.textContent;
  button.addEventListener("click", () => {
    const isOn = button.textContent === label;
    button.textContent = isOn ? undo : label;
    change(isOn);
  });
}

toggle("cut", "Start again", (isOn) => {
  const one = figure("one");
  if (!isOn) return one.reset();
  one.seek(Number(one.to));
  one.act("crash.primary");
});

toggle("reseed", "Use the same seed", (isOn) => {
  figure("twice").compare = `seed=${isOn ? 3 : SEED}`;
});

control("reorder").addEventListener("click", () => {
  figure("order").seed = Number(figure("order").seed || SEED) + 1;
});

const [timing, moment] = [figure("timing"), control("moment")];
const say = (result = "") => control("result").replaceChildren(`${moment.valueAsNumber * 10} ms. ${result}`);
moment.addEventListener("input", () => say());
moment.addEventListener("change", () => timing.setAttribute("act", `${SENT}.send.c0.hi_${SENT + moment.valueAsNumber}.crash.0`));
timing.addEventListener("status", ({ detail }) => say(detail.acknowledged ? `C0 waited ${detail.latency} ms.` : ""));
