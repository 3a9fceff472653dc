/** Set by the build: the keys of a link except `v`, separated by spaces. */
declare const LINK_KEYS: string;
/** Set by the build: the text of `embed.css`. */
declare const POSTER_CSS: string;
/** The ids of the built-in stories that show the logs picture, separated by spaces. */
declare const TABLE_STORIES: string;
/** The parsed stories of the articles' figures, as JSON. */
declare const ARTICLE_STORIES: string;
/** The files in `assets/` that an embed loads on demand. */
declare const EMBED_FILES: { app: string; style: string };
