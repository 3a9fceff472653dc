/** The browsers that the page supports, for error messages. A test compares this with the README. */

export const BROWSERS = "Chrome or Edge 120, Firefox 125 or Safari 17.4";
