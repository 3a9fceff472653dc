/** Test support: opens a URL that has a query, which `person.visit` cannot. */

/**
 * The page opens a history entry as it opens its first URL, at a fifth of the cost.
 * @param {import("../person.mjs").Person} person
 * @param {string} url a query and a fragment
 */
export async function visitUrl(person, url) {
  if (person.page.url() === "about:blank") {
    const { hash, search } = new URL(url, person.url);
    return person.open(hash.slice(1), search);
  }
  await person.page.evaluate((next) => {
    history.pushState(null, "", next);
    dispatchEvent(new PopStateEvent("popstate"));
  }, url);
  await person.idle();
  await person.stands();
}
