/** The articles' controls. Each sets the attribute that it names on its figure, which then reruns the same seed. */

/** @import { PlaygroundElement } from "../embed/embed.js" */

for (const input of document.querySelectorAll("input")) {
  const figure = /** @type {PlaygroundElement} */ (input.closest("figure")?.querySelector("vsr-playground"));
  const apply = input.type === "range" ? slide : toggle;
  input.addEventListener("input", () => apply(input, figure));
}

/** @param {HTMLInputElement} input @param {PlaygroundElement} figure */
function slide(input, figure) {
  const { name, value, dataset } = input;
  input.ariaValueText = `${value} ${dataset.unit}`;
  input.nextElementSibling?.replaceChildren(input.ariaValueText);
  figure.setAttribute(name, value + dataset.unit);
  // Whole runs are easier to compare than replays.
  figure.seek(Number(figure.getAttribute("to")));
}

/** @param {HTMLInputElement} input @param {PlaygroundElement} figure */
function toggle({ name, value, checked }, figure) {
  if (checked) figure.setAttribute(name, value);
  else figure.removeAttribute(name);
}
