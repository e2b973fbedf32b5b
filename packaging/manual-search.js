// Adapts the manual's search to names such as Pictures:Cache:BytesMax, Pictures__Ttl and source-refused. The index
// contains their parts, and the search library would read a colon as a field selector. The theme takes this function
// from the element with the ID __search.
Object.assign(/** @type {HTMLElement} */ (globalThis.document.getElementById("__search")), {
  transform: (/** @type {string} */ query) => query.split(/\s+/).flatMap(word => {
    const parts = word.split(/__|[-:"+*^~]/).filter(Boolean);
    // Only the longest part is required, because the index omits words such as "not".
    const required = parts.length > 1 ? parts.toSorted((one, other) => other.length - one.length)[0] : null;
    return parts.map(part => part === required ? `+${part}` : part);
  }).join(" "),
});
