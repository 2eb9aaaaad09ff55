// What the other scripts of templates/search.html define. Browsers load no modules from a file: URL.

/** The `Section` of search_sections.py. */
interface Section {
  url: string;
  page: string;
  heading: string;
  text: string;
}

declare const SECTIONS: Section[];
declare const MiniSearch: typeof import("minisearch").default;
declare const Stemmer: new () => { stemWord(word: string): string };
