// Evaluated in a lesson's page, or on a class's wall, by flaws.py. Returns a sentence for each flaw of the layout.
({ hasRoomForFingers = false, smallestPx = 0 }) => {
  const TARGET = 43.5;
  const SLACK = 2;
  const BLEED = 8;
  const THIN = 4;
  const OPAQUE = 0.8;
  const stage = document.querySelector(".figure-step, .story, #screen");
  const page = stage?.closest("#lesson, #page");
  const root = document.documentElement;
  const screen = new DOMRect(0, 0, root.clientWidth, root.clientHeight);
  const flaws = new Set();

  const isSeen = (element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !element.closest(".unseen");
  const name = (element) => `.${element.classList[0] ?? element.parentElement.classList[0]}`;
  const reach = (box, around) =>
    Math.max(around.left - box.left, box.right - around.right, around.top - box.top, box.bottom - around.bottom);
  const overlap = (one, other) => ({
    width: Math.min(one.right, other.right) - Math.max(one.left, other.left),
    height: Math.min(one.bottom, other.bottom) - Math.max(one.top, other.top),
    x: Math.max(one.left, other.left),
    y: Math.max(one.top, other.top),
  });
  const readAlpha = (colour) => Number(/(?:rgba\(.*,|\/) ([\d.]+)\)/.exec(colour)?.[1] ?? 1);
  const isOpaque = (element) => readAlpha(getComputedStyle(element).backgroundColor) >= OPAQUE;

  /** Each row of each text, with the box of its ink. */
  function listRows() {
    const rows = [];
    const texts = document.createTreeWalker(stage, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const { data, parentElement: element } = texts.currentNode;
      if (!data.trim() || !isSeen(element)) continue;
      const range = new Range();
      range.selectNode(texts.currentNode);
      const leading = parseFloat(getComputedStyle(element).fontSize) / 5;
      const face = element.closest(".flows-address")?.closest(".flows-face");
      for (const { x, y, width, height } of range.getClientRects()) {
        const hasGivenWay = face && x >= face.getBoundingClientRect().right; // an address, but never half of it
        const ink = new DOMRect(x, y + leading, width, height - 2 * leading);
        if (width && !hasGivenWay) rows.push({ text: data.trim(), element, ink });
      }
    }
    return rows;
  }

  function checkControls() {
    for (const control of document.querySelectorAll("#lesson :is(button, a, input:not([type=range]))")) {
      if (!isSeen(control)) continue;
      const box = control.getBoundingClientRect();
      const label = control.ariaLabel ?? control.textContent;
      if (hasRoomForFingers && Math.min(box.width, box.height) < TARGET)
        flaws.add(`small target “${label}”: ${box.width.toFixed(0)}x${box.height.toFixed(0)}`);
      if (reach(box, screen) > SLACK) flaws.add(`“${label}” is off the screen`);
    }
  }

  /** Returns whether the row can be read where it is. */
  function checkRoom({ text, element, ink }) {
    const size = parseFloat(getComputedStyle(element).fontSize) * element.currentCSSZoom;
    if (size < smallestPx) flaws.add(`“${text}” in ${name(element)} has ${size.toFixed(1)} px`);
    if (element.closest("svg")) flaws.add(`“${text}” is SVG, which browsers don't translate`);
    for (let around = element; around !== page; around = around.parentElement) {
      const beyond = reach(ink, around.getBoundingClientRect());
      const isClipped = beyond > SLACK && getComputedStyle(around).overflow !== "visible";
      const spills = beyond > BLEED && around.matches(".figure, .figure-bar > *, #screen");
      const leavesTile = beyond > SLACK && around.matches(".blocks-block") && element.matches("span");
      if (isClipped || spills || leavesTile) {
        flaws.add(`“${text}” ${isClipped ? "is clipped by" : "overflows"} ${name(around)}`);
        return false;
      }
    }
    return true;
  }

  /** Whether something opaque lies on an element at a point. */
  function isCovered(element, x, y) {
    const stack = document.elementsFromPoint(x, y);
    const depth = stack.findIndex((found) => found.contains(element));
    return stack.slice(0, depth).some((found) => !element.contains(found) && isOpaque(found));
  }

  const isHidden = ({ element, ink }) => isCovered(element, ink.x + ink.width / 2, ink.y + ink.height / 2);

  function checkCrossings(rows) {
    for (const [index, row] of rows.entries()) {
      for (const other of rows.slice(0, index)) {
        const { width, height } = overlap(row.ink, other.ink);
        if (width > SLACK && height > SLACK) flaws.add(`“${row.text}” intersects “${other.text}”`);
      }
    }
  }

  /** The points along a line, whether it is a thin element or a stroke. Anything else has none. */
  function listPoints(element) {
    const style = getComputedStyle(element);
    if (element instanceof SVGGeometryElement) {
      if (style.stroke === "none" || readAlpha(style.stroke) * style.strokeOpacity * style.opacity < 0.4) return [];
      const { width, height } = element.getBoundingClientRect();
      const count = Math.ceil((width + height) / THIN);
      const step = element.getTotalLength() / count;
      const matrix = element.getScreenCTM();
      return Array.from({ length: count }, (_, index) => element.getPointAtLength(index * step).matrixTransform(matrix));
    }
    const { x, y, width, height } = element.getBoundingClientRect();
    const hasBorder = parseFloat(style.borderTopWidth) + parseFloat(style.borderLeftWidth) > 0;
    const isPainted = hasBorder || isOpaque(element) || style.backgroundImage !== "none";
    if (!isPainted || Math.min(width, height) > THIN) return [];
    const count = Math.ceil(Math.max(width, height) / THIN);
    return Array.from({ length: count }, (_, index) =>
      width > height ? { x: x + index * THIN, y: y + height / 2 } : { x: x + width / 2, y: y + index * THIN },
    );
  }

  function checkLines(rows) {
    const strikes = ({ x, y }, { ink }) => reach(new DOMRect(x, y), ink) < -1;
    for (const line of stage.querySelectorAll(".figure *:not([class*=grid])")) {
      for (const point of isSeen(line) ? listPoints(line) : []) {
        const row = rows.find((candidate) => strikes(point, candidate));
        if (row && !isCovered(line, point.x, point.y)) flaws.add(`the line ${name(line)} strikes “${row.text}”`);
      }
    }
  }

  /** A translated task must not speak of things whose labels stay English. */
  function checkTranslation(rows) {
    const listWords = (found) => found.flatMap(({ text }) => text.match(/(?<![\w“])[a-z]{4,}\b/g) ?? []);
    const prose = new Set(listWords(rows.filter(({ element }) => element.translate && !element.closest(".figure"))));
    const kept = rows.filter(({ element }) => !element.translate && !element.closest(".figure-code, .verbatim"));
    for (const word of listWords(kept)) if (prose.has(word)) flaws.add(`the word “${word}” can't be translated`);
  }

  if (!stage) return [];
  const isEndless = (motion) => motion.effect.getComputedTiming().endTime === Infinity;
  for (const motion of document.getAnimations()) if (!isEndless(motion)) motion.finish();
  if (root.scrollWidth > screen.width || root.scrollHeight > screen.height)
    flaws.add(`the page scrolls: ${root.scrollWidth}x${root.scrollHeight}`);
  checkControls();
  const everythingIsHit = new CSSStyleSheet();
  everythingIsHit.replaceSync(".figure *:not(svg, g) { pointer-events: auto !important }");
  document.adoptedStyleSheets.push(everythingIsHit);
  const inert = [...stage.querySelectorAll("[inert]")];
  for (const element of inert) element.inert = false;
  const rows = listRows().filter(checkRoom);
  const readable = rows.filter((row) => !isHidden(row));
  checkCrossings(readable);
  checkLines(readable);
  checkTranslation(readable);
  document.adoptedStyleSheets.pop();
  for (const element of inert) element.inert = true;
  return [...flaws];
};
