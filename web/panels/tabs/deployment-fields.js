/** The fields of the settings form for members, quorums and regions. */

import { css, html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { latencyText } from "../../pure/settings.js";
import { lettersOf, quorumsOf } from "../../pure/stage/deployment.js";
import { parseMembers } from "../../pure/stage/membership.js";
import { quorumPicture, quorumStyles } from "../stage/quorums.js";

/**
 * @typedef {object} Form
 * @property {(key: string, fallback: string | number, format?: (value: string) => string) => string} value the value that the next run would start
 *   with; `format` applies until it is edited
 * @property {(key: string, value: string) => void} edit
 */

export const DEPLOYMENT_FIELDS = ["members", "replication-quorum", "view-change-quorum", "regions", "client-regions", "region-latency"];

const PRESETS = { 1: "one region", 2: "two regions", 3: "three regions" };

export const deploymentStyles = [
  quorumStyles,
  css`
    .new .quorums {
      margin: 10px 0 14px;
    }
    .placement {
      display: flex;
      flex-wrap: wrap;
      gap: 6px 12px;
      margin-bottom: 9px;
    }
    .unit [type="text"] {
      flex: none;
      width: 80px;
    }
  `,
];

/** @param {Event} event */
const valueOfField = (event) => /** @type {HTMLInputElement} */ (event.target).value;

/** @param {Record<string, string>} choices @param {string} chosen */
const options = (choices, chosen) =>
  Object.entries(choices).map(([value, text]) => html`<option value=${value} .selected=${live(value === chosen)}>${text}</option>`);

/** @param {Form} form @param {string} key @param {string} label @param {unknown} choices */
const menu = (form, key, label, choices) =>
  html`<div class="field"><label for=${key}>${label}</label><select id=${key} @change=${(/** @type {Event} */ event) => form.edit(key, valueOfField(event))}>${choices}</select></div>`;

/** @param {Form} form @param {import("../../pure/types.js").Frame} frame */
export function deploymentFields(form, frame) {
  const size = (/** @type {string} */ key, /** @type {number} */ now, /** @type {number} */ max) =>
    Math.min(max, Math.max(1, Math.trunc(Number(form.value(key, now))) || now));
  const replicas = size("replicas", frame.replica_count, 9);
  const members = parseMembers(form.value("members", "all"), replicas);
  return html`${membersField(form)} ${quorumFields(form, members)} ${regionFields(form, replicas, size("clients", frame.client_count, 8))}`;
}

/** @param {Form} form */
function membersField(form) {
  return html`<div class="field">
    <label for="members">Members</label>
    <span class="unit">
      <input id="members" type="text" autocomplete="off" aria-describedby="members-unit" .value=${live(form.value("members", "all"))}
        @input=${(/** @type {Event} */ event) => form.edit("members", valueOfField(event))} />
      <small id="members-unit">all, or ids such as 012; the rest are spares</small>
    </span>
  </div>`;
}

/** @param {Form} form @param {number[]} members */
function quorumFields(form, members) {
  const count = members.length;
  const given = [form.value("replication-quorum", "auto"), form.value("view-change-quorum", "auto")];
  const [replication = "", viewChange = ""] = given;
  const [toCommit, toElect] = quorumsOf(count, replication, viewChange);
  const fits = given.every((value) => !(Number(value) > count));
  const choices = (/** @type {string} */ chosen) => {
    const sizes = Array.from({ length: Math.max(count, Number(chosen) || 0) }, (_, index) => [index + 1, `${index + 1} of ${count}`]);
    return [options({ auto: "automatic" }, chosen), options(Object.fromEntries(sizes), chosen)];
  };
  return html`${menu(form, "replication-quorum", "Replication quorum", choices(replication))}
    ${menu(form, "view-change-quorum", "View change quorum", choices(viewChange))} ${fits ? quorumPicture(members, toCommit, toElect) : nothing}`;
}

/** @param {Form} form @param {number} replicas @param {number} clients */
function regionFields(form, replicas, clients) {
  const placement = form.value("regions", 1);
  const preset = menu(form, "regions", "Regions", options(placement in PRESETS ? PRESETS : { ...PRESETS, [placement]: "custom" }, placement));
  if (placement === "1" && form.value("client-regions", 1) === "1") return preset;
  /** @param {string} key @param {string} prefix @param {number} count */
  const places = (key, prefix, count) =>
    lettersOf(form.value(key, 1), count).map((letter, id, letters) => {
      const move = (/** @type {Event} */ event) => form.edit(key, letters.map((old, index) => (index === id ? valueOfField(event) : old)).join(""));
      return html`<label>${prefix}${id} <select aria-label="Region of ${prefix}${id}" @change=${move}>${options({ a: "A", b: "B", c: "C" }, letter)}</select></label>`;
    });
  return html`${preset}
    <div class="placement">${places("regions", "R", replicas)}${places("client-regions", "C", clients)}</div>
    <div class="field">
      <label for="region-latency">Region latency</label>
      <span class="unit">
        <input id="region-latency" type="text" autocomplete="off" aria-describedby="latency-unit" .value=${live(form.value("region-latency", 4, latencyText))}
          @input=${(/** @type {Event} */ event) => form.edit("region-latency", valueOfField(event))} />
        <small id="latency-unit">one way, in ms</small>
      </span>
    </div>
    <p class="small soft drawn">One value, or three for A–B, A–C and B–C, such as 40-70-100.</p>`;
}
