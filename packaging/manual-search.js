// The manual's search. This script precedes the theme's search worker, uses its copy of lunr, and handles its messages.
// The theme's own ranking has no stemming or weights for pages, and lets one word in a title outweigh all other words.

/**
 * @typedef {{ location: string, page: string, title: string, text: string, weight: number }} Section
 * @typedef {{ ref: string, score: number }} Match
 */
{
  const [SETUP, READY, RESULT] = [0, 1, 3];
  const RESULTS_MAX = 100;
  const EXCERPT_LENGTH = 220;
  const WORD = /[\p{L}\p{N}]+/gu;
  const SYNONYMS = new Map(Object.entries({
    photo: "image", photos: "image", picture: "image", pictures: "image", jpg: "jpeg", max: "maximum", min: "minimum",
    ram: "memory", folder: "directory", folders: "directory", ssl: "tls", k8s: "kubernetes", postgres: "postgresql",
  }));
  const FILLER = /\b(?:much|many|need|make|want)\b/gi;
  const getLunr = () => Reflect.get(globalThis, "lunr");

  /** @type {Map<string, Section>} */
  let sections = new Map();
  /** @type {{ search(query: string): Match[] }} */
  let index;

  /** @param {string} word @returns {string} */
  const stem = word => {
    const { stemmer, Token } = getLunr();
    // The stemmer would treat HTTPS as a plural.
    return word === "https" ? word : stemmer(new Token(SYNONYMS.get(word) ?? word)).toString();
  };

  /** @param {string} text */
  const toTerms = text => (text.toLowerCase().match(WORD) ?? []).filter(getLunr().stopWordFilter).map(stem);

  /** @param {Section[]} all */
  const setUp = all => {
    sections = new Map(all.map(section => [section.location, section]));
    const builder = new (getLunr().Builder)();
    builder.field("title", { boost: 1.5 });
    builder.field("page", { boost: 0.5 });
    builder.field("text");
    builder.b(0.4);
    for (const { location, page, title, text } of all)
      builder.add({ id: location, page: toTerms(page), title: toTerms(title), text: toTerms(text) });
    index = builder.build();
  };

  /** A term that matches nothing may be unfinished or misspelled. @param {string} term */
  const find = term => {
    for (const query of [term, `${term}*`, `${term}~1`]) {
      const matches = index.search(query);
      if (matches.length > 0) return matches;
    }
    return [];
  };

  /** Prefers sections with all terms, and with a name such as rs:fill as typed. @param {string} query */
  const rank = query => {
    const terms = [...new Set(toTerms(query.replace(FILLER, "")))];
    const names = query.toLowerCase().replaceAll("__", ":").match(/\w+(?:[-:_.]\w+)+/g) ?? [];
    const scores = terms.map(term => new Map(find(term).map(match => [match.ref, match.score])));
    return [...sections.values()].flatMap(section => {
      const found = scores.flatMap(each => each.get(section.location) ?? []);
      if (found.length === 0) return [];
      const isNamed = names.some(name => `${section.title} ${section.text}`.toLowerCase().includes(name));
      const score = found.reduce((sum, each) => sum + each) * found.length * section.weight * (isNamed ? 10 : 1);
      return { section, score };
    }).sort((one, other) => other.score - one.score).slice(0, RESULTS_MAX);
  };

  /** Returns the HTML of an excerpt with the terms marked. @param {string} text @param {string[]} terms */
  const highlight = (text, terms) => {
    const isTerm = (/** @type {string} */ word) => terms.includes(stem(word.toLowerCase()));
    const first = [...text.matchAll(WORD)].find(word => isTerm(word[0]))?.index ?? 0;
    const start = first < EXCERPT_LENGTH / 2 ? 0 : text.lastIndexOf(" ", first - 30) + 1;
    return (start > 0 ? "… " : "") + text.slice(start, start + EXCERPT_LENGTH).replace(/[&<]|[\p{L}\p{N}]+/gu, part => {
      if (part === "&" || part === "<") return `&#${part.charCodeAt(0)};`;
      return isTerm(part) ? `<mark>${part}</mark>` : part;
    });
  };

  /** The theme expects one list for each page, which must contain the page's first section. @param {string} query */
  const search = query => {
    const [hits, terms] = [rank(query), toTerms(query)];
    const getPage = (/** @type {{ section: Section }} */ hit) => hit.section.location.split("#")[0];
    return [...new Set(hits.map(getPage))].map(page => {
      const group = hits.filter(hit => getPage(hit) === page);
      const top = /** @type {Section} */ (sections.get(page));
      if (!group.some(hit => hit.section === top)) group.push({ section: top, score: 0 });
      return group.map(({ section: { location, title, text }, score }) =>
        ({ location, score, title: highlight(title, terms), text: highlight(text, terms), terms: {} }));
    });
  };

  globalThis.addEventListener("message", event => {
    event.stopImmediatePropagation();
    const { type, data } = event.data;
    if (type === SETUP) setUp(data.docs);
    globalThis.postMessage(type === SETUP ? { type: READY } : { type: RESULT, data: { items: index ? search(data) : [] } });
  });
}
