/**
 * Recovers a page whose files are not where it expects them. A redeploy may have deleted every other script, so this one is inline, in each page.
 */

/** @type {Promise<void> | null} */
let checking = null;

/** Reloads only if the host now has a page with other files, so it cannot loop. If it reloads, it never resolves. */
async function reloadIfUpdated() {
  const used = [...document.querySelectorAll("script[src], link[href]")].map((it) => it.getAttribute("src") ?? it.getAttribute("href") ?? "");
  const fresh = await fetch(location.href, { cache: "reload", signal: AbortSignal.timeout(10_000) })
    .then((response) => (response.ok ? response.text() : ""))
    .catch(() => "");
  if (!fresh.includes("assets/") || used.every((url) => !/^\.\.?\/assets\//.test(url) || fresh.includes(url))) return;
  dispatchEvent(new Event("vsr-reload"));
  location.reload();
  await new Promise(() => {});
}

globalThis.recoverFromRedeploy = () => {
  checking ??= reloadIfUpdated().then(() => {
    checking = null;
  });
  return checking;
};

addEventListener(
  "error",
  ({ target }) => {
    if (!(target instanceof HTMLScriptElement || target instanceof HTMLLinkElement)) return;
    const { pathname, search, hash } = location;
    // A host may serve a folder's page without the slash that relative URLs need. One that removes the slash again must not cause a loop.
    const lacksSlash = document.documentElement.hasAttribute("data-index") && !/(\/|\.html|\/index)$/.test(pathname);
    if (lacksSlash && document.referrer !== location.origin + pathname + search) location.replace(`${location.origin}${pathname}/${search}${hash}`);
    else void globalThis.recoverFromRedeploy?.();
  },
  true,
);
