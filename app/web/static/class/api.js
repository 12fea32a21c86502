// Requests to the class's server, and their effects on the state.
import { byId } from "../components/dom.js";
import { revealMessage } from "../components/form.js";
import { Run } from "../components/life-cycle.js";
import { getRole, IS_ALONE, store } from "./state.js";

export const AGAIN = "press the button again. It will count only once";
export const TOP = "top";
const CHECK = "check whether this has worked before you try again";
const PATHS = { participant: "/class/me", teacher: "/class", reader: "/class/screen" };
const READ_TIMEOUT_MS = 10_000; // a lost network may never report an error
const WRITE_TIMEOUT_MS = 30_000;
const MOMENT_MS = 5000;

/** What answers the requests. On the static site, it is Python in a tab, whose files `erase` deletes. */
export const server = { fetch: (url, options) => fetch(url, options), erase: async () => {} };
export const send = (path, options) => server.fetch(`api/v1${path}`, options);

export async function request(method, path, body = /** @type {any} */ (undefined), advice = CHECK) {
  const { token, geography } = store.state;
  const headers = { Authorization: `Bearer ${token}` };
  if (body) headers["Content-Type"] = "application/json";
  // An order for the network on the page must not reach that of a new lesson.
  if (geography && method === "POST" && getRole() === "participant")
    headers["Chainroom-Run"] = encodeURIComponent(geography.run);
  const signal = AbortSignal.timeout?.(method === "GET" ? READ_TIMEOUT_MS : WRITE_TIMEOUT_MS);
  let response;
  let content;
  try {
    response = await send(path, { method, headers, signal, body: body && JSON.stringify(body) });
    content = response.status === 204 ? null : await response.json();
  } catch {
    throw Object.assign(new Error(`The class isn't responding. When it is back, ${advice}.`), { isLost: true });
  }
  if (!response.ok) throw Object.assign(new Error(content.detail), content);
  return content;
}

/** The request for the page's state. It is closed when the page learns something newer. */
export const loading = new Run();
/** @type {number | null} The number of commands in the run, unless an order has just changed it. */
let commands = null;

store.subscribe((state, before) => state.token !== before.token && loading.close());

/** Fetch and show all that this role sees. */
async function load(ticket = loading.open()) {
  const role = getRole();
  const seen = await request("GET", PATHS[role]);
  let { geography, choices, ownCode } = store.state;
  if (role === "participant" && seen.name !== store.state.seen?.name) ownCode = await request("GET", "/class/me/code");
  const projected = role === "teacher" && store.state.isOneScreen ? await request("GET", PATHS.reader) : null;
  const isNewRun = geography?.run !== seen.run;
  if (isNewRun && (role !== "teacher" || projected)) {
    const [land, positions] = await request("GET", "/class/map");
    const { run } = await request("GET", PATHS[role]);
    if (run !== seen.run) return load(ticket); // the map may be that of the next run, with fewer nodes
    geography = { run: seen.run, land, positions };
  }
  if (role === "teacher") {
    choices ??= { ...(await request("GET", "/class/choices")), plans: await request("GET", "/class/plans") };
    seen.controls = await request("GET", "/class/controls");
    if (byId("messages")?.open) seen.messages = await request("GET", "/class/messages");
  }
  const shown = (role === "reader" || projected) && seen.shown !== null ? await request("GET", "/class/shown") : null;
  loading.receive(ticket, () => showLoaded({ seen, geography, choices, ownCode, projected, shown }, isNewRun));
}

const identifyScene = ({ stage, question }) => [stage?.scene, stage?.title, question?.id].join();

function showLoaded(loaded, isNewRun) {
  const { seen } = loaded;
  commands = seen.commands;
  const { message, seen: before } = store.state;
  const isNewScene = Boolean(before) && identifyScene(before) !== identifyScene(seen);
  const isOver = { node: seen.is_online, coins: seen.coins !== "0 CR" }[message?.field ?? ""];
  const isOutdated = getRole() === "participant" && (isNewRun || isOver || (isNewScene && !message?.isGood));
  store.update({
    ...loaded,
    connection: "",
    isOut: false,
    message: isOutdated ? null : message,
  });
}

function explainLoss(error) {
  if ([401, 403].includes(error.status)) {
    return "This link is no longer valid. Open the one that the server printed when it started.";
  }
  if (!error.isLost) return error.message;
  if (IS_ALONE) return "The class runs in the teacher's page, which isn't responding. If it is closed, open it again.";
  const command = store.state.seen?.command;
  const advice = command ? ` If the program has stopped, start it again with “${command}”. Nothing is lost.` : "";
  return `The connection to the class is lost. This page reconnects by itself.${advice}`;
}

function showLoss(error) {
  const isRefused = [401, 403].includes(error.status);
  if (isRefused) store.update({ seen: null, slips: null, ownCode: "" }); // the class may have been deleted
  const isOut = isRefused && getRole() === "participant";
  store.update(isOut ? { isOut, connection: "" } : { connection: explainLoss(error) });
}

async function loadEntrance() {
  const { device } = localStorage;
  const entrance = await request("GET", "/join");
  const returning = device ? await request("POST", "/join/returning", { device }) : [];
  store.update({ entrance, returning, connection: "" });
}

export async function refresh() {
  const ticket = loading.open();
  const onLoss = (error) => loading.receive(ticket, () => showLoss(error));
  if (getRole() in PATHS) await load(ticket).catch(onLoss);
  if (store.state.isOut || !(getRole() in PATHS)) await loadEntrance().catch(onLoss);
}

/** @param {import("../components/models.js").Message} message */
export function showMessage(message) {
  store.update({ message });
  revealMessage(message);
}

/** Do the work of the form or button with this id. A problem is shown next to it until the next action or scene. */
export async function act(near, work) {
  store.update({ busy: [...store.state.busy, near], message: null });
  try {
    await work();
  } catch (error) {
    // A new scene or network removes earlier messages. If it is why the work was refused, it must come first.
    if (error.status && getRole() === "participant") await refresh();
    const message = { text: error.message, near, field: error.field || "", candidates: error.candidates };
    if (!byId(near)?.elements && !["node", "coins"].includes(message.field)) message.field = "";
    showMessage(message);
    if (error.field === "moment") setTimeout(() => withdraw(message), MOMENT_MS); // then it is no longer true
  }
  store.update({ busy: store.state.busy.filter((id) => id !== near) });
  await refresh();
}

function withdraw(message) {
  if (store.state.message === message) store.update({ message: null });
}

/** By path, the number of commands before an order whose response was lost. */
const unsure = new Map();

/** Send a student's order. If its response is lost, the next press repeats it, and the class follows it only once. */
export async function order(path, body = {}) {
  while (commands === null) await load();
  const since = unsure.get(path);
  const before = since ?? commands;
  unsure.delete(path);
  try {
    const answer = await request("POST", `/class/me/${path}`, { ...body, since }, AGAIN);
    commands = null;
    return answer;
  } catch (error) {
    if (error.isLost) unsure.set(path, before);
    throw error;
  }
}
