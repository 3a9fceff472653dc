/** The articles' checkboxes. Each sets the attribute that it names on its figure, which then reruns the same seed. */

for (const input of document.querySelectorAll("input")) {
  const figure = /** @type {Element} */ (input.closest("figure")?.querySelector("vsr-playground"));
  input.addEventListener("input", () => (input.checked ? figure.setAttribute(input.name, input.value) : figure.removeAttribute(input.name)));
}
