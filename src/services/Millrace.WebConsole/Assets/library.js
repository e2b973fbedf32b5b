// Keeps the focus and the scroll position in the library. The browser cannot restore them, because the entries arrive
// after the navigation.
/* global Element, HTMLElement, addEventListener, document, location, scrollTo, scrollY */

const positionsMax = 100;

/**
 * The last click on the library page, by address.
 * @type {Map<string, { top: number, path: string | null | undefined }>}
 */
const positions = new Map();

// Whether the next view is one that the user comes back to.
let isReturning = false;

addEventListener("popstate", () => (isReturning = true));
addEventListener("input", () => (isReturning = false));
addEventListener("click", remember, { capture: true });

/** @param {MouseEvent} event */
function remember({ target }) {
  if (!(target instanceof Element)) return;
  const isLibrary = location.pathname.endsWith("/originals");
  isReturning = isLibrary ? !!target.closest(".breadcrumbs") : !target.closest(".menu");
  if (!isLibrary) return;
  positions.delete(location.href);
  positions.set(location.href, { top: scrollY, path: target.closest(".tile, .folder")?.getAttribute("title") });
  if (positions.size > positionsMax) positions.delete([...positions.keys()][0]);
}

/** @param {boolean} hasMoved Whether another folder or page has replaced the entries. */
export function arrive(hasMoved) {
  const library = document.querySelector(".library");
  const position = isReturning ? positions.get(location.href) : undefined;
  isReturning = false;
  if (!library || (!position && (!hasMoved || document.activeElement?.closest(".library-tools")))) return;
  const isUndoFocused = !hasMoved && document.activeElement?.closest(".undo");
  const entries = [...library.querySelectorAll(".folder, .tile")];
  const opened = entries.find((entry) => entry.getAttribute("title") === position?.path);
  const next = opened ?? entries[0] ?? library.querySelector("[aria-current]");
  if (position) scrollTo(0, position.top);
  else if (library.getBoundingClientRect().top < 0) library.scrollIntoView();
  if (!isUndoFocused && next instanceof HTMLElement) next.focus({ preventScroll: true });
}

/** Moves the focus to the entries if a change has removed the focused button. */
export function recoverFocus() {
  const next = document.querySelector(".library .folder, .library .tile");
  if (document.activeElement === document.body && next instanceof HTMLElement) next.focus({ preventScroll: true });
}
