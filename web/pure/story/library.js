/** The built-in stories and challenges that the page treats specially. */

/** The story that the page opens by default. */
export const OPENING_ID = "rescue";
/** The challenge that follows it. */
export const DARE_ID = "lose-hi";
/** The fewest moves that win each version of that game. A test searches for fewer. @type {Record<string, number>} */
export const DARE_BEST = { [DARE_ID]: 4, dare: 6 };
/** Earlier releases wrote a found bug as a story, with this tag and then the bug's id. Shared URLs still carry those. */
const PLANTED_TAG = "planted bug";

/** @param {{ tags: string[] } | null | undefined} story @returns {string | undefined} the id of the planted bug that it replays */
export const plantedBugOf = (story) => (story?.tags[0] === PLANTED_TAG ? story.tags[1] : undefined);
