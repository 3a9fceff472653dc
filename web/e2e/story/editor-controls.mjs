/** Drives the story editor through its visible controls. */

import { readFile } from "node:fs/promises";

export const editor = ({ page }) => page.getByRole("region", { name: "Story editor" });
export const text = ({ page }) => page.getByRole("textbox", { name: "Story Markdown" });

/** Outside the editor and the library, the authoring buttons are in the menu. */
export async function pressAuthoring(person, button) {
  const isInMenu = ["Make a story from this run", "Edit this story", "Drafts"].includes(button);
  if (isInMenu && !(await person.button(button).isVisible())) await person.menu(button);
  else await person.button(button).click();
}

export async function openEditor(person, button = "Make a story from this run") {
  await pressAuthoring(person, button);
  await editor(person).getByText("No errors.").waitFor();
  await person.stands();
}

export async function replaceText(person, markdown) {
  await text(person).press("ControlOrMeta+a");
  await person.page.keyboard.insertText(markdown);
}

/** Only for texts of about a screen: CodeMirror does not render the rest. */
export async function shownText(person) {
  await text(person).waitFor();
  // CodeMirror renders the first lines at once, and the rest after it has measured them in a frame.
  await person.page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  return (await text(person).locator(".cm-line").allTextContents()).join("\n");
}

export async function download(person) {
  const [file] = await Promise.all([person.page.waitForEvent("download"), person.button("Download").click()]);
  return readFile(await file.path(), "utf8");
}

export async function chooseFile(person, name, content) {
  const [chooser] = await Promise.all([person.page.waitForEvent("filechooser"), editor(person).getByRole("button", { name: "Open", exact: true }).click()]);
  await chooser.setFiles({ name, mimeType: "text/markdown", buffer: Buffer.from(content) });
}

export async function dropFile(target, name, content) {
  await target.evaluate(
    (element, [name, bytes]) => {
      const dataTransfer = new DataTransfer();
      dataTransfer.items.add(new File([Uint8Array.from(bytes)], name));
      const { x, y } = element.getBoundingClientRect();
      element.dispatchEvent(new DragEvent("drop", { dataTransfer, clientX: x + 9, clientY: y + 9, bubbles: true, cancelable: true, composed: true }));
    },
    [name, [...Buffer.from(content)]],
  );
}
