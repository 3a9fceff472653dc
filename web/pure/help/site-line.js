/** What the site is, in one line, for someone who has arrived by a shared URL. */

export const SITE_LINE = "VSR Playground simulates a Viewstamped Replication cluster.";
