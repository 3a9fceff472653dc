/** The address bar and history of a browser tab, which Node lacks. Import this before any module of `browser/`. */

const PAGE = "http://localhost/";

globalThis.location = new URL(PAGE);

/** Replaces the last tab. @param {string} fragment without `#` */
export function openTab(fragment) {
  const events = new EventTarget();
  const show = (state, _title, url) => {
    globalThis.history.state = structuredClone(state);
    globalThis.location = new URL(url, PAGE);
  };
  const pushState = (...entry) => {
    globalThis.history.length += 1;
    show(...entry);
  };
  globalThis.history = { length: 1, pushState, replaceState: show };
  globalThis.addEventListener = events.addEventListener.bind(events);
  globalThis.dispatchEvent = events.dispatchEvent.bind(events);
  show(null, "", `#${fragment}`);
}

/** As if the visitor had typed it into the address bar. @param {string} fragment without `#` */
export function enterFragment(fragment) {
  history.pushState(null, "", `#${fragment}`);
  for (const type of ["popstate", "hashchange"]) dispatchEvent(new Event(type));
}
