// Carries the requests of the class's windows to the one that runs Python, and its responses back.
export const CHANNEL = "chainroom class";
const channel = new BroadcastChannel(CHANNEL);
/** @type {Map<string, (response: Response) => void>} */
const waiting = new Map();
const windowId = crypto.getRandomValues(new Uint32Array(2)).join("-");
let onServing = () => {};
let requests = 0;

channel.onmessage = ({ data: { name, value } }) => {
  if (name === "serving") onServing();
  if (name === "response") waiting.get(value.id)?.(new Response(value.body || null, { status: value.status }));
};

/** Wait until a window runs the class. */
export function findHost() {
  channel.postMessage({ name: "hello" });
  return new Promise((resolve) => {
    onServing = () => resolve(undefined);
  });
}

/** Stands in for `fetch`. */
export function askHost(url, { method, headers, body, signal }) {
  requests += 1;
  const id = `${windowId} ${requests}`;
  const answered = new Promise((resolve, reject) => {
    waiting.set(id, resolve);
    signal?.addEventListener("abort", reject);
  });
  channel.postMessage({ name: "request", value: { id, url, method, headers, body } });
  return answered.finally(() => waiting.delete(id));
}
