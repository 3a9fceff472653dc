/** The run's written rules in Settings. Each leads to its editor, and can be removed. */

import { html } from "lit";
import { mergeLink } from "../../pure/link.js";
import { exerciseOf } from "../../pure/rule/exercise.js";

/** @import { WrittenRule } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */

/** @param {App} app @param {WrittenRule} rule */
export function writtenRuleRow({ store, commands, now }, { name, key, text, sentence }) {
  const edit = () => {
    const { exercise } = store.state.jobs;
    store.jobs.draftRule(name, text);
    if (exercise.rule !== name) store.jobs.openExercise(exerciseOf(name));
    store.route.showView("rule");
  };
  // A rule is fixed for its run, so the same actions are replayed without it.
  const remove = () => {
    const link = mergeLink(now.link(), { [key]: null, at: store.state.run.shown.tick, hash: null });
    return commands.open(link, { isCalm: true, isGiven: true, isOwn: true });
  };
  return html`<li class="rule disabled">
    <p><b>Written ${name} rule.</b> ${sentence}</p>
    <div class="row">
      <button aria-label="Edit the ${name} rule" @click=${edit}>Edit</button>
      <button aria-label="Remove the ${name} rule" @click=${remove}>Remove</button>
      <span class="small">Removing it replays your actions with the built-in rule.</span>
    </div>
  </li>`;
}
