/** Test support: drives Share's figure editor. */

import { Person } from "../person.mjs";

/** Opens it after a failover. @param {import("../harness.mjs").Site} site */
export async function openFigureEditor(site, path = "") {
  const person = await Person.calm(site, { permissions: ["clipboard-read", "clipboard-write"] });
  const { page } = person;
  await person.open("v=1&load=0.2&act=300.crash.0&at=900", path);
  const dialog = await person.share("Figure");
  return {
    person,
    dialog,
    view: dialog.getByRole("combobox", { name: "View" }),
    sentence: dialog.getByLabel("Sentence of step 1", { exact: true }),
    async savePoster() {
      const [download] = await Promise.all([page.waitForEvent("download"), person.button("Save poster").click()]);
      await dialog.getByText(`Put ${download.suggestedFilename()} `).waitFor();
      return download;
    },
    /** Call it once after an edit. */
    async copy() {
      await person.button("Copy code").click();
      await dialog.getByText("Copied.").waitFor();
      return page.evaluate(() => navigator.clipboard.readText());
    },
  };
}
