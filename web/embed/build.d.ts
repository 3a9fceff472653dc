/** Set by the build: the keys of a link except `v`, separated by spaces. */
declare const LINK_KEYS: string;
/** Set by the build: the text of `embed.css`. */
declare const POSTER_CSS: string;
