/** A compact list of every setting of a swarm run. */

import { html } from "lit";
import { byTopic } from "../../pure/filter.js";
import { controlOf, valueText } from "../../pure/settings.js";
import { clockText } from "./clock-verbs.js";

/**
 * @param {import("../../pure/types.js").Frame} frame
 * @param {import("../../pure/settings.js").Setting[]} settings
 */
export function drawnList(frame, settings) {
  const rows = [
    { topic: "Cluster", label: "Replicas", value: frame.replica_count },
    { topic: "Cluster", label: "Clients", value: frame.client_count },
    { topic: "Cluster", label: "Topic partitions", value: frame.partition_count },
    ...settings.map((setting) => ({ topic: setting.topic, label: controlOf(setting).label, value: valueText(setting) })),
    ...frame.replicas.map((replica) => ({ topic: "Clocks", label: `R${replica.id}`, value: clockText(replica) })),
  ];
  return html`<details class="drawn" open>
    <summary>Swarm settings for seed ${frame.seed}</summary>
    <p class="soft small">Current values, including your changes. Switching to swarm during a run randomizes only the network.</p>
    ${byTopic(rows).map(([topic, group]) => html`<h3>${topic}</h3><dl class="num">${group.map(({ label, value }) => html`<dt>${label}</dt><dd>${value}</dd>`)}</dl>`)}
  </details>`;
}
