/** Opens the files that are chosen, dropped or pasted while the editor is open. */

import { textOfFile } from "../../browser/given.js";
import { hasRun } from "../../pure/link.js";
import { isTitled } from "../../pure/story/playback.js";
import { STORY_BYTES_MAX } from "../../pure/story/url.js";
import { DRAFT_LENGTH_MAX } from "../../state/editor/drafts.js";
import { isUnfinishedDraft } from "../../state/editor/epoch.js";

/**
 * Each story becomes a draft, even one with errors. A run file opens in the cluster.
 * @param {File[]} files
 * @param {import("../../state/editor/session.js").EditorSession} session
 * @param {import("../panel.js").App} app
 */
export async function openFiles(files, session, { store, commands }) {
  for (const file of files) {
    const text = await textOfFile(file, store).catch(() => undefined);
    if (text === null) continue;
    // A warning would be dismissed as soon as another of the files had opened.
    const refuse = (/** @type {string} */ reason) => store.notices.notify(`${file.name} was not opened: ${reason}.`, "bad");
    const create = (/** @type {string} */ draft) => session.create(draft.replace(/\r\n?/g, "\n"));
    if (text === undefined) refuse("it could not be read");
    else if (isUnfinishedDraft(text)) await create(text);
    else if (text.trim() === "") refuse("it is empty");
    else if (!isTitled(text) && hasRun(text)) await commands.open(text, { isCalm: true, isGiven: true });
    else if (text.length > DRAFT_LENGTH_MAX) refuse(`a story can have at most ${STORY_BYTES_MAX / 1024} KiB`);
    else await create(text);
  }
}
