// Blazor discards the events that occur while its connection is down, or before it has noticed that. This script
// repeats the changes of fields after reconnecting, so that a field never shows a value that the server lacks.
/* global Event, HTMLInputElement, HTMLTextAreaElement, PopStateEvent, addEventListener, dispatchEvent, document */
/* global history, location */

/** @typedef {HTMLInputElement | HTMLTextAreaElement} Field */

/**
 * The last edit of each field, oldest first.
 * @type {Map<Field, { state: string | boolean, isLost: boolean }>}
 */
const edits = new Map();

/**
 * The page's address when the connection was lost, or undefined while it is up.
 * @type {string | undefined}
 */
let lostAt;

/** @param {Field} field */
const getState = (field) => ("checked" in field && field.type === "checkbox" ? field.checked : field.value);

/** @param {Event} event */
function record({ target }) {
  if (!(target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement) || target.type === "file") return;
  for (const field of edits.keys()) if (field === target || !field.isConnected) edits.delete(field);
  edits.set(target, { state: getState(target), isLost: lostAt !== undefined });
}

function repeat() {
  const hasNavigated = lostAt !== undefined && lostAt !== location.href;
  lostAt = undefined;
  for (const [field, { state, isLost }] of [...edits]) {
    // If the server has set another value since an earlier edit, it has received that edit.
    if (!isLost && getState(field) !== state) continue;
    Object.assign(field, typeof state === "boolean" ? { checked: state } : { value: state });
    for (const type of ["input", "change"]) field.dispatchEvent(new Event(type, { bubbles: true }));
  }
  if (hasNavigated) dispatchEvent(new PopStateEvent("popstate", { state: history.state }));
}

for (const type of ["input", "change"]) addEventListener(type, record, { capture: true });

const banner = document.getElementById("components-reconnect-modal");
banner?.addEventListener("components-reconnect-state-changed", (event) => {
  if (/** @type {CustomEvent} */ (event).detail.state === "hide") repeat();
  else lostAt ??= location.href;
});
