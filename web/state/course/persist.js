/** Asks the browser not to evict the site's storage, once there is something to lose. */

/** It is not one of the progress keys, so it neither counts as progress nor goes with a reset. */
const ASKED_KEY = "vsr-asked-to-persist";

let isPending = false;

/** Firefox shows a prompt, so this asks once ever, and only after a press. After a refusal, storage works as before. */
export function requestPersistence() {
  const { storage, userActivation } = globalThis.navigator ?? {};
  if (isPending || !storage?.persist) return;
  isPending = true;
  if (userActivation?.hasBeenActive) void askOnce(storage);
  else addEventListener("click", () => askOnce(storage), { capture: true, once: true });
}

/** @param {StorageManager} storage */
async function askOnce(storage) {
  try {
    if ((await storage.persisted()) || localStorage.getItem(ASKED_KEY) !== null) return;
    localStorage.setItem(ASKED_KEY, "1");
    await storage.persist();
  } catch {
    // Where the question cannot be remembered, it is not asked.
  }
}
