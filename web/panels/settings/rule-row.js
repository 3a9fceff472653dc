/** One protocol rule in Settings: what it protects, the checkbox that disables it, and its stories. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { countText } from "../../pure/format.js";
import { ruleUrl } from "../../pure/help/manual.js";

/** @import { Catalog, Frame } from "../../pure/types.js" */
/** @import { App } from "../panel.js" */
/** @typedef {ReturnType<typeof rulesOf>[number]} Rule */

export const ruleStyles = css`
  .rule {
    display: grid;
    gap: 3px;
    margin: 0 -8px 4px;
    padding: 8px;
    border-radius: 7px;
  }
  .rule.disabled, mark {
    background: var(--mark);
    color: var(--ink);
  }
  .rule.disabled .soft {
    color: inherit;
  }
  mark {
    padding: 1px 8px;
    border-radius: 10px;
  }
  .rule .check {
    margin-right: auto;
  }
  .rule .row {
    font-size: 14px;
  }
  .rule button {
    min-height: 28px;
    padding: 2px 8px;
  }
  .rule .more button {
    display: block;
    min-height: 24px;
    padding: 0;
    text-align: left;
    white-space: normal;
  }
`;

/** Joins the catalog's rules with their state in this run, as rows that can be searched. @param {Catalog} catalog @param {Frame} frame */
export function rulesOf({ rules }, { mutations, checks }) {
  const invariantText = (/** @type {string} */ id) => `${checks.find((check) => check.id === id)?.name} (${id})`;
  return rules.flatMap(({ id: key, name: label, topic }) => {
    const mutation = mutations.find(({ id }) => id === key);
    if (!mutation) return [];
    const protects = mutation.oracles.map(invariantText).join("; ");
    const hint = `${mutation.rule} ${mutation.instead} ${protects}`;
    return { ...mutation, key, label, topic, protects, hint, keywords: mutation.on ? "disabled rule" : "rule" };
  });
}

/** @param {App} app @param {Rule} rule */
export function ruleRow({ audience, commands, store }, { id, on, hits, rule, instead, protects }) {
  const toggle = (/** @type {Event} */ event) => commands.act(/** @type {HTMLInputElement} */ (event.target).checked ? `mutate.${id}` : `mutate.${id}.off`);
  const [story, ...moreStories] = store.state.story.stories.filter(({ rules }) => rules.includes(id));
  const others = story?.rules.filter((other) => other !== id) ?? [];
  const times = hits === 1 ? "once" : `${countText(hits)} times`;
  const storyButtons =
    story &&
    html`<button title=${story.title} aria-label="Story of ${id}: ${story.title}" @click=${() => audience.open(story)}>Story</button>
      <button aria-label="Break it without ${id}" @click=${() => audience.breakStory(story)}>Break it</button>`;
  const moreButtons = moreStories.map((other) => html`<button class="link" @click=${() => audience.open(other)}>${other.title}</button>`);
  return html`<li class="rule ${on ? "disabled" : ""}">
    <p id="rule-${id}">${rule}</p>
    <p class="soft small">
      <b>If disabled:</b> ${instead} ${protects && html`<b>Protects:</b> ${protects}.`}
      ${others.length === 0 ? nothing : `“Break it” also disables ${others.join(", ")}.`}
      ${hits === 0 ? nothing : `Skipped ${times} in this run.`}
    </p>
    <div class="row">
      <label class="check"><input type="checkbox" .checked=${live(on)} aria-describedby="rule-${id}" @change=${toggle} />Disable ${id}</label>
      <a class="soft small" href=${ruleUrl(id)} target="_blank" aria-label="Docs for ${id}">Docs</a>
      ${storyButtons}
    </div>
    ${moreButtons.length === 0 ? nothing : html`<p class="more soft small"><b>More stories:</b> ${moreButtons}</p>`}
  </li>`;
}

/** @param {Rule[]} rules of one topic */
export function ruleCount(rules) {
  const { length } = rules.filter(({ on }) => on);
  return length === 0 ? rules.length : html`<mark>${length} of ${rules.length} disabled</mark>`;
}
