// Python's large files and its stored memory: from the browser's cache, or else from the host.
import { nameCache, openCache, readCache, UNPACKED, writeCache } from "./caches.js";
import { loadPack } from "./packs.js";

const TOTAL_BYTES = Number("PACK_BYTES");
const DOWNLOAD_SHARE = 0.7;
const MODULES = "/lib/python3.14/site-packages/";
let loadedBytes = 0;
let reportedPercent = 0;

export const locate = (name) => new URL(name, import.meta.url).href;
export const send = (name, value) => postMessage({ name, value });
const CACHES = ["../", "PACKAGES/"].map((folder) => nameCache(UNPACKED, locate(folder)));

export const canKeep = async () => Boolean(await openCache(UNPACKED, locate("../")));
export const forgetAll = () => Promise.all(CACHES.map((name) => self.caches?.delete(name)));

/** What only later visits need. Storing it takes a while, so it waits until the page calls `keepAll`. */
const unkept = new Map();
export const keep = (name, bytes) => unkept.set(name, bytes);

export function keepAll() {
  for (const [name, bytes] of unkept) writeCache(UNPACKED, locate(name), bytes);
  unkept.clear();
}

export async function recall(name) {
  const kept = await readCache(UNPACKED, locate(name));
  return kept && new Uint8Array(await kept.arrayBuffer());
}

function count(bytes) {
  loadedBytes += bytes;
  const percent = Math.floor((100 * DOWNLOAD_SHARE * loadedBytes) / TOTAL_BYTES);
  if (percent > reportedPercent) send("progress", percent / 100);
  reportedPercent = percent;
}

export async function load(name) {
  const kept = await recall(name);
  if (kept) return kept;
  const bytes = await loadPack(locate(`${name}.pack`), count);
  keep(name, bytes);
  return bytes;
}

/** Return the paths and contents of a pack, which consists of the length of its index, the index, and the files. */
export async function unpack(name) {
  const bytes = await load(name);
  let offset = 4 + new DataView(bytes.buffer).getUint32(0, true);
  return JSON.parse(new TextDecoder().decode(bytes.subarray(4, offset))).map(([path, length]) => {
    offset += length;
    return [MODULES + path, bytes.subarray(offset - length, offset)];
  });
}

/** Delete what other versions at this address have unpacked. Copies in other folders of the host still need theirs. */
export async function deleteOldCaches() {
  if (!(await canKeep())) return;
  const ofThisSite = nameCache(UNPACKED, locate("../../"));
  for (const name of await caches.keys()) {
    const withoutFolder = name.replace(/[^/]+\/$/, "");
    if (withoutFolder === ofThisSite && !CACHES.includes(name)) await caches.delete(name);
  }
}
