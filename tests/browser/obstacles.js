// Evaluated by flaws.py. Scrolls to each text and control, and returns a sentence for each that can't be seen there.
() => {
  const SLACK = 2;
  const root = document.documentElement;
  const stage = document.querySelector("dialog[open]") ?? document.body;
  const obstacles = new Set();

  const isSeen = (element) =>
    element.checkVisibility({ opacityProperty: true, visibilityProperty: true }) && !element.closest(".unseen");
  const name = (element) => element.id || element.getAttribute("class") || element.localName;

  /** Scroll a box to the middle of the screen, as a finger would: the page up and down, and a figure sideways. */
  function scrollTo(element, measure) {
    const { x, y, width, height } = measure();
    element.closest(".figure-area")?.scrollBy(x + width / 2 - root.clientWidth / 2, 0);
    const upright = element.closest("dialog") ?? window;
    upright.scrollBy(0, y + height / 2 - root.clientHeight / 2);
    return measure();
  }

  /** Within a figure, parts lie on each other on purpose. flaws.js judges that. */
  function check(label, element, measure) {
    const { x, y, width, height, right } = scrollTo(element, measure);
    const figure = element.closest(".figure-area");
    const top = document.elementFromPoint(x + width / 2, y + height / 2);
    if (!top || (!figure && (x < -SLACK || right > root.clientWidth + SLACK)))
      obstacles.add(`“${label}” is off the screen`);
    else if (!(figure ?? element).contains(top)) obstacles.add(`“${label}” is hidden by ${name(top)}`);
  }

  function checkTexts() {
    const texts = document.createTreeWalker(stage, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      const { data, parentElement: element } = texts.currentNode;
      if (!data.trim() || !isSeen(element) || element.closest(".flows-face, .chain, #ledger, svg")) continue; // they shorten
      const range = new Range();
      range.selectNode(texts.currentNode);
      for (const [index, { width }] of [...range.getClientRects()].entries()) {
        if (width > SLACK) check(data.trim(), element, () => range.getClientRects()[index]);
      }
      if (element.translate) checkWords(texts.currentNode);
    }
  }

  /** Only a word that is longer than a row may be broken. */
  function checkWords(text) {
    const range = new Range();
    for (const { 0: word, index } of text.data.matchAll(/\b\w{2,9}\b/g)) {
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      if (range.getClientRects().length > 1) obstacles.add(`the word “${word}” is broken`);
    }
  }

  function checkControls() {
    for (const control of stage.querySelectorAll("button, a, input, select, summary")) {
      const label = control.ariaLabel ?? control.textContent;
      if (isSeen(control)) check(label, control, () => control.getClientRects()[0]);
    }
  }

  const isEndless = (motion) => motion.effect.getComputedTiming().endTime === Infinity;
  for (const motion of document.getAnimations()) if (!isEndless(motion)) motion.finish();
  const noGuards = new CSSStyleSheet();
  noGuards.replaceSync("#shield { display: none } [data-pressed] { pointer-events: auto !important }");
  document.adoptedStyleSheets.push(noGuards);
  if (root.scrollWidth > root.clientWidth) obstacles.add(`the page scrolls sideways, to ${root.scrollWidth} px`);
  checkTexts();
  checkControls();
  document.adoptedStyleSheets.pop();
  return [...obstacles];
};
