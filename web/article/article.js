/** The articles' buttons. They use only the documented attributes of the element. */

const SEED = 211;

/** @param {string} id */
const figure = (id) => /** @type {import("../embed/embed.js").PlaygroundElement} */ (document.getElementById(id));

/** @param {string} id of a button @param {string} undo its label while it is on @param {(isOn: boolean) => void} change */
function toggle(id, undo, change) {
  const button = document.getElementById(id);
  const label = button?.textContent ?? "";
  button?.addEventListener("click", () => {
    const isOn = button.textContent === label;
    button.textContent = isOn ? undo : label;
    change(isOn);
  });
}

toggle("skip-fsync", "Fix the bug", (isOn) => figure("crashes")[isOn ? "setAttribute" : "removeAttribute"]("mutations", "M17"));
toggle("reseed", "Use the same seed", (isOn) => figure("twice").setAttribute("compare", `seed=${isOn ? 3 : SEED}`));
toggle("reseed-faults", "Reseed the network instead", (isOn) => figure("streams").setAttribute("act", `1.reseed.1.${isOn ? "faults" : "network"}`));
toggle("reorder", "Back to the first seed", (isOn) => figure("order").setAttribute("seed", String(isOn ? 214 : SEED)));
