/** The site's own addresses, on the host that serves this page. It is part of the poster script, so it must stay small. */

const { dataset } = document.documentElement;

/** The URL to which the path of a source file is appended; empty if the build had none. */
export const sourceUrl = dataset.source ?? "";

/** Whether this is the copy for embeds only, which has no playground, and no posters of stories. */
export const isEmbedsOnly = "embedsOnly" in dataset;

/**
 * Some hosts have no index for a folder. Others redirect a name with `.html`, and drop its query on the way. This page's own address tells which
 * form works here.
 */
const keepsExtensions = location.pathname.endsWith(".html");

/** The front page of a site, relative to its folder. */
export const FRONT_PAGE = keepsExtensions ? "index.html" : "./";

/** Likewise its page for embeds. Only an embed can tell, since a folder's address has no extension on any host. */
export const EMBED_PAGE = keepsExtensions ? "embed.html" : "embed";
