// Handles dragging in the playground, which must not wait for the server.
/* global AbortController, Element, HTMLElement, HTMLInputElement, devicePixelRatio, document, addEventListener */
import { report } from "./files.js";

/** @typedef {{ x: number, y: number }} Point */

/**
 * @param {number} value
 * @param {number} least
 * @param {number} most
 */
const clamp = (value, least, most) => Math.min(Math.max(value, least), most);

/**
 * Calls a function for the pressed pointer and for each of its moves, and another one when it is released.
 * @param {HTMLElement} element
 * @param {PointerEvent} down
 * @param {(event: PointerEvent) => void} move
 * @param {() => void} [finish]
 */
function track(element, down, move, finish) {
  const listeners = new AbortController();
  down.preventDefault();
  element.setPointerCapture(down.pointerId);
  element.addEventListener("pointermove", move, { signal: listeners.signal });
  element.addEventListener("pointerup", () => finish?.(), { signal: listeners.signal });
  element.addEventListener("lostpointercapture", () => listeners.abort(), { signal: listeners.signal });
  move(down);
}

/**
 * Returns the position of a pointer as fractions of an element's size.
 * @param {Element} element
 * @param {PointerEvent} event
 * @returns {Point}
 */
function locate(element, event) {
  const { left, top, width, height } = element.getBoundingClientRect();
  return { x: clamp((event.clientX - left) / width, 0, 1), y: clamp((event.clientY - top) / height, 0, 1) };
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

/**
 * Draws a new crop area, or moves the current one, or moves the focus point.
 * @param {HTMLElement} editor
 * @param {PointerEvent} down
 */
function edit(editor, down) {
  const mark = /** @type {HTMLElement} */ (editor.querySelector(".mark"));
  const [left, top, width, height] = (mark.dataset.area ?? "").split(",").map(Number);
  const start = locate(editor, down);
  const isMoving = down.target === mark && width * height < 1;
  /** @type {(to: Point) => number[]} */
  const getArea = ({ x, y }) => {
    if (mark.classList.contains("point")) return [x, y, 0, 0];
    const [dx, dy] = [x - start.x, y - start.y];
    if (isMoving) return [clamp(left + dx, 0, 1 - width), clamp(top + dy, 0, 1 - height), width, height];
    return [Math.min(x, start.x), Math.min(y, start.y), Math.abs(dx), Math.abs(dy)];
  };
  const before = mark.style.cssText;
  let area = getArea(start);
  const move = (/** @type {PointerEvent} */ event) => {
    area = getArea(locate(editor, event));
    const [x, y, w, h] = area.map((fraction) => `${fraction * 100}%`);
    Object.assign(mark.style, { left: x, top: y, width: w, height: h });
  };
  track(editor, down, move, () => {
    // A click without a drag is not a crop.
    if (mark.classList.contains("point") || Math.min(area[2], area[3]) > 0.01) report(editor, area.join(","));
    else mark.style.cssText = before;
  });
}

document.addEventListener("pointerdown", (event) => {
  if (event.button !== 0 || !(event.target instanceof Element) || event.target instanceof HTMLInputElement) return;
  const element = event.target.closest(".viewer, .editor");
  if (element instanceof HTMLElement) (element.matches(".viewer") ? pan : edit)(element, event);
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
