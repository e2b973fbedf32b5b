// Handles dragging in the playground, which must not wait for the server.
/* global AbortController, Element, HTMLElement, HTMLInputElement, devicePixelRatio, document, addEventListener */

/**
 * @param {number} value
 * @param {number} least
 * @param {number} most
 */
export const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

/**
 * Calls a function for the pressed pointer and for each of its moves, and another one when it is released.
 * @param {HTMLElement} element
 * @param {PointerEvent} down
 * @param {(event: PointerEvent) => void} move
 * @param {() => void} [finish]
 */
export function track(element, down, move, finish) {
  const listeners = new AbortController();
  down.preventDefault();
  element.setPointerCapture(down.pointerId);
  element.addEventListener("pointermove", move, { signal: listeners.signal });
  element.addEventListener("pointerup", () => finish?.(), { signal: listeners.signal });
  element.addEventListener("lostpointercapture", () => listeners.abort(), { signal: listeners.signal });
  move(down);
}

/**
 * @param {HTMLElement} viewer
 * @param {PointerEvent} down
 */
function pan(viewer, down) {
  const image = viewer.querySelector("img");
  if (!image || !viewer.classList.contains("zoomed")) return;
  const [x, y] = ["--x", "--y"].map((name) => parseFloat(viewer.style.getPropertyValue(name)) || 0);
  const roomX = Math.max(0, (image.width - viewer.clientWidth) / 2);
  const roomY = Math.max(0, (image.height - viewer.clientHeight) / 2);
  track(viewer, down, (event) => {
    viewer.style.setProperty("--x", `${Math.round(clamp(x + event.clientX - down.clientX, -roomX, roomX))}px`);
    viewer.style.setProperty("--y", `${Math.round(clamp(y + event.clientY - down.clientY, -roomY, roomY))}px`);
  });
}

document.addEventListener("pointerdown", (event) => {
  if (event.button !== 0 || !(event.target instanceof Element) || event.target instanceof HTMLInputElement) return;
  const element = event.target.closest(".viewer");
  if (element instanceof HTMLElement) pan(element, event);
});

document.addEventListener("input", ({ target }) => {
  if (target instanceof HTMLInputElement && target.matches(".viewer > input")) {
    target.parentElement?.style.setProperty("--split", `${target.value}%`);
  }
});

document.addEventListener("click", ({ target }) => {
  if (!(target instanceof Element) || !target.closest("[data-fullscreen]")) return;
  void (document.fullscreenElement ? document.exitFullscreen() : target.closest(".stage")?.requestFullscreen());
});

// At 1:1, one pixel of the image is one pixel of the screen, even on a dense display.
const measure = () => document.documentElement.style.setProperty("--density", String(devicePixelRatio));
measure();
addEventListener("resize", measure);
