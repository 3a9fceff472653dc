/** Set by the build: the URL of the search index. */
declare const SEARCH_INDEX: string;
