/** Puts embeds into the layouts that posts use. */

/** Runs in a page that has defined the element, or that loads it from `script`. Returns the layouts that an embed overflows or collapses in. */
export async function overflowingLayouts(script) {
  if (script) await new Promise((onload) => document.head.append(Object.assign(document.createElement("script"), { src: script, onload })));
  const layouts = ["block", "grid", "flex"].flatMap((display) =>
    ["@", "<article><p>Text</p>@</article>"].map((it) => `<div style="display:${display}">${it}</div>`),
  );
  const column = document.body.appendChild(document.createElement("div"));
  column.style.width = "304px";
  return [...layouts, "<table><tr><td>@</td></tr></table>"]
    .flatMap((layout) => ["", "figure"].map((mode) => layout.replace("@", `<vsr-playground seed="7" ${mode}></vsr-playground>`)))
    .filter((html) => {
      column.innerHTML = html;
      const { offsetWidth, offsetHeight } = column.querySelector("vsr-playground");
      return column.scrollWidth > 304 || offsetWidth < 280 || offsetHeight < 300;
    });
}
