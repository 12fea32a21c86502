// A component is a function from data to a tree of `h(...)`. `render` changes the document to match such a tree. It keeps
// the elements that remain, so that focus, typed text and open menus survive. Texts are never read as HTML.
//
// A browser that translates the page rewrites text nodes or replaces them with its own. So an element's texts are left
// alone while they stay the same, and are all written afresh when one of them changes. Code and
// hashes, in `code` elements, are never translated.

/** @typedef {{tag: string, props: Record<string, any>, children: View[], key?: string, node?: any}} View */
/** @typedef {View | string | number | boolean | null | undefined | Child[]} Child */

const TEXT = "#text";
const SVG = "http://www.w3.org/2000/svg";
/** @type {WeakMap<Element, View[]>} */
const rendered = new WeakMap();

/**
 * Describe an element. `props` are attributes, handlers such as `onclick`, and a `key` that identifies it in a list.
 * An element with `reveal` scrolls into view whenever that value changes.
 * @param {string} tag
 * @param {Record<string, any> | null} [props]
 * @param {Child[]} children
 * @returns {View}
 */
export function h(tag, props, ...children) {
  return { tag, props: props ?? {}, children: toViews(children) };
}

/** Join the names of those classes that apply. */
export function classes(...names) {
  return names.filter(Boolean).join(" ");
}

/** @returns {View[]} */
function toViews(children) {
  const views = [];
  for (const child of children.flat(Infinity)) {
    if (child !== 0 && (!child || child === true)) continue;
    if (child.tag) views.push(child);
    else if (views.at(-1)?.tag === TEXT)
      views.at(-1).props.text += child; // a sentence is translated as a whole
    else views.push({ tag: TEXT, props: { text: String(child) }, children: [] });
  }
  return views;
}

/**
 * @param {Element} parent
 * @param {Child[]} children
 */
export function render(parent, ...children) {
  const views = toViews(children);
  patchChildren(parent, rendered.get(parent) ?? [], views);
  rendered.set(parent, views);
}

function assignKeys(views) {
  const counts = new Map();
  for (const view of views) {
    const name = `${view.tag} ${view.props.key ?? view.props.id ?? view.props.name ?? ""}`;
    const count = counts.get(name) ?? 0;
    counts.set(name, count + 1);
    view.key = `${name} ${count}`;
  }
}

function patchChildren(parent, oldViews, views) {
  assignKeys(views);
  if (!isInPlace(parent, oldViews, views)) {
    arrange(parent, oldViews, views);
    return;
  }
  for (const [index, view] of views.entries()) {
    view.node = oldViews[index].node;
    patch(view, oldViews[index]);
  }
}

/** Return whether an element still has the right children, with the right texts or their translation. */
function isInPlace(parent, oldViews, views) {
  const isKept = (old, view) => (view.tag === TEXT ? old.props.text === view.props.text : parent.contains(old.node));
  return (
    oldViews.length === views.length &&
    oldViews.every((old, index) => old.key === views[index].key && isKept(old, views[index]))
  );
}

function arrange(parent, oldViews, views) {
  const keys = new Set(views.map((view) => view.key));
  const kept = new Map(oldViews.filter((old) => old.tag !== TEXT && keys.has(old.key)).map((old) => [old.key, old]));
  const keptNodes = new Set([...kept.values()].map((old) => old.node));
  for (const node of [...parent.childNodes]) if (!keptNodes.has(node)) node.remove();
  /** @type {Node | null} */
  let previous = null;
  for (const view of views) {
    const old = kept.get(view.key);
    view.node = old?.node ?? create(parent, view);
    patch(view, old);
    const next = previous ? previous.nextSibling : parent.firstChild;
    if (next !== view.node) parent.insertBefore(view.node, next);
    previous = view.node;
  }
}

function create(parent, { tag, props }) {
  if (tag === TEXT) return document.createTextNode(props.text);
  if (tag === "svg" || parent.namespaceURI === SVG) return document.createElementNS(SVG, tag);
  return Object.assign(document.createElement(tag), tag === "code" && { translate: false });
}

function patch({ tag, props, children, node }, old) {
  if (tag === TEXT) return;
  const before = old?.props ?? {};
  patchChildren(node, old?.children ?? [], children); // first, because a menu's value needs its options
  for (const name of Object.keys({ ...before, ...props })) {
    if (name !== "key" && before[name] !== props[name]) setProperty(node, name, props[name]);
  }
}

function setProperty(node, name, value) {
  const isMissing = value === undefined || value === null;
  if (name.startsWith("on")) node[name] = value ?? null;
  else if (name === "checked")
    node.checked = Boolean(value); // the attribute has no effect after a click
  else if (name === "reveal") requestAnimationFrame(() => node.scrollIntoView({ block: "nearest" }));
  else if (name === "value") setValue(node, value ?? "");
  else if (name.startsWith("aria-") && !isMissing) node.setAttribute(name, String(value));
  else if (isMissing || value === false) node.removeAttribute(name);
  else node.setAttribute(name, value === true ? "" : value);
}

/** Setting a field to what it already holds would interrupt a phone's keyboard in the middle of a word. */
function setValue(node, value) {
  if (node !== document.activeElement || node.value !== String(value)) node.value = value;
}

/**
 * Hold the one state of a page, and draw it after every change.
 * @template State
 * @param {State} state
 */
export function createStore(state) {
  /** @type {((state: State, before: State) => void)[]} */
  const listeners = [];
  const store = {
    state,
    /** @param {Partial<State>} changes */
    update(changes) {
      const before = store.state;
      store.state = { ...before, ...changes };
      for (const listener of listeners) listener(store.state, before);
    },
    /** @param {(state: State, before: State) => void} listener */
    subscribe(listener) {
      listeners.push(listener);
      listener(store.state, store.state);
    },
  };
  return store;
}

/** @returns {any} */
export const byId = (/** @type {string} */ id) => document.getElementById(id);

export function plural(count, one, many = `${one}s`) {
  return `${count} ${count === 1 ? one : many}`;
}
