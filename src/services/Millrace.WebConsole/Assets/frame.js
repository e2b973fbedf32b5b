// Moves and resizes a crop area or a focal point. All lengths are fractions of the image's sides.
/* global Element, HTMLElement, addEventListener, document */
import { report } from "./files.js";
import { clamp, track } from "./viewer.js";

/** @typedef {{ x: number, y: number }} Point */
/** @typedef {number[]} Area The left edge, the top edge, the width and the height. */

const step = 0.01;

/** @type {Record<string, Point | undefined>} */
const arrows = {
  ArrowLeft: { x: -step, y: 0 },
  ArrowRight: { x: step, y: 0 },
  ArrowUp: { x: 0, y: -step },
  ArrowDown: { x: 0, y: step },
};

/**
 * The result of the arrow keys so far. The server's area can be several keystrokes behind.
 * @type {Area | undefined}
 */
let typed;

/** @param {HTMLElement} mark */
const readArea = (mark) => (mark.dataset.area ?? "").split(",").map(Number);

/** @param {Area} area */
const isLargeEnough = ([, , width, height]) => Math.min(width, height) > step;

/**
 * Returns the position of a pointer as fractions of an element's size.
 * @param {Element} element
 * @param {PointerEvent} event
 * @returns {Point}
 */
function locate(element, event) {
  const { left, top, width, height } = element.getBoundingClientRect();
  return { x: (event.clientX - left) / width, y: (event.clientY - top) / height };
}

/**
 * @param {HTMLElement} mark
 * @param {Area} area
 */
function show(mark, area) {
  const [left, top, width, height] = area.map((fraction) => `${fraction * 100}%`);
  Object.assign(mark.style, { left, top, width, height });
  mark.dataset.area = area.join(",");
}

/**
 * Returns the area between a fixed corner and a point.
 * @param {Point} from
 * @param {Point} to
 * @param {number} ratio The width divided by the height, or 0 for any shape.
 */
function span(from, to, ratio) {
  const [isLeft, isUp] = [to.x < from.x, to.y < from.y];
  const [widthMax, heightMax] = [isLeft ? from.x : 1 - from.x, isUp ? from.y : 1 - from.y];
  const [across, down] = [Math.abs(to.x - from.x), Math.abs(to.y - from.y)];
  const width = Math.min(Math.max(across, down * ratio), widthMax, ratio ? heightMax * ratio : 1);
  const height = Math.min(ratio ? width / ratio : down, heightMax);
  return [isLeft ? from.x - width : from.x, isUp ? from.y - height : from.y, width, height];
}

/**
 * @param {Area} area
 * @param {string | undefined} handle The compass point of the edge or corner that moves. Without one, all of them do.
 * @param {Point} by
 * @param {number} ratio
 */
function adjust([left, top, width, height], handle, by, ratio) {
  if (!handle) return [clamp(left + by.x, 0, 1 - width), clamp(top + by.y, 0, 1 - height), width, height];
  /** @type {(start: number, length: number, distance: number, edges: string) => number[]} */
  const getEnds = (start, length, distance, edges) => {
    if (handle.includes(edges[0])) return [start + length, start + distance];
    if (handle.includes(edges[1])) return [start, start + length + distance];
    return [start, ratio ? start : start + length];
  };
  const [x, y] = [getEnds(left, width, by.x, "we"), getEnds(top, height, by.y, "ns")];
  return span({ x: x[0], y: y[0] }, { x: x[1], y: y[1] }, ratio);
}

/**
 * @param {HTMLElement} editor
 * @param {PointerEvent} down
 */
function drag(editor, down) {
  const mark = /** @type {HTMLElement} */ (editor.querySelector(".mark"));
  const handle = /** @type {HTMLElement} */ (down.target).dataset.handle;
  const [before, start, ratio] = [readArea(mark), locate(editor, down), Number(mark.dataset.ratio)];
  const isPoint = mark.matches(".point");
  const isDrawing = !handle && (down.target !== mark || before[2] * before[3] === 1);
  let area = before;
  const move = (/** @type {PointerEvent} */ event) => {
    const { x, y } = locate(editor, event);
    if (isPoint) area = [clamp(x, 0, 1), clamp(y, 0, 1), 0, 0];
    else if (isDrawing) area = span(start, { x, y }, ratio);
    else area = adjust(before, handle, { x: x - start.x, y: y - start.y }, ratio);
    show(mark, area);
  };
  mark.focus({ preventScroll: true });
  // A click without a drag is not a crop.
  track(editor, down, move, () => (isPoint || isLargeEnough(area) ? report(editor, area.join()) : show(mark, before)));
}

for (const type of ["pointerdown", "focusout", "popstate"]) addEventListener(type, () => (typed = undefined));

document.addEventListener("pointerdown", (event) => {
  const editor = event.target instanceof Element && event.target.closest(".editor");
  if (event.button === 0 && editor instanceof HTMLElement) drag(editor, event);
});

document.addEventListener("keydown", (event) => {
  const [mark, by] = [event.target, arrows[event.key]];
  if (!by || event.altKey || event.metaKey || !(mark instanceof HTMLElement && mark.matches(".mark"))) return;
  event.preventDefault();
  const handle = event.shiftKey && !mark.matches(".point") ? (by.x ? "e" : "s") : undefined;
  const area = adjust(typed ?? readArea(mark), handle, by, Number(mark.dataset.ratio));
  if (handle && !isLargeEnough(area)) return;
  typed = area;
  show(mark, area);
});

document.addEventListener("keyup", ({ key, target }) => {
  const editor = target instanceof Element && target.closest(".editor");
  if (editor && typed && arrows[key]) report(editor, typed.join());
});
