// Downloads and decompresses the file that names this worker, while another one starts Python.
import "PACKAGES/xz-decompress.min.js";
import { FILES, readCache, writeCache } from "./caches.js";

const STALL_MS = 60_000;
const file = self.name.split("/").at(-1);
const download = new AbortController();
let stallTimer = 0;

function expectMore() {
  clearTimeout(stallTimer);
  stallTimer = setTimeout(() => download.abort(), STALL_MS);
}

/** Return nothing for another kind of file, or for one that is cut short or fails its checksum. */
async function decompress(stream) {
  const counter = new TransformStream({
    transform(chunk, controller) {
      expectMore();
      postMessage({ loaded: chunk.length });
      controller.enqueue(chunk);
    },
  });
  const unpacked = new Response(new self["xz-decompress"].XzReadableStream(stream.pipeThrough(counter)));
  return unpacked.arrayBuffer().catch(() => undefined);
}

/** @param {RequestCache} cache */
async function fetchPack(cache) {
  expectMore();
  const response = await fetch(self.name, { cache, signal: download.signal });
  if (!response.ok) return { problem: `The server answers ${response.status} for ${file}.` };
  const [packed, unpacked] = await Promise.all([response.clone().arrayBuffer(), decompress(response.body)]);
  if (!unpacked) return { problem: `The server has sent something else for ${file}.` };
  await writeCache(FILES, self.name, packed);
  return { bytes: new Uint8Array(unpacked) };
}

async function load() {
  const kept = await readCache(FILES, self.name);
  const unpacked = kept && (await decompress(kept.body));
  if (unpacked) return { bytes: new Uint8Array(unpacked) };
  const result = await fetchPack("default");
  return result.bytes ? result : fetchPack("reload"); // the browser's own cache may hold a wrong answer
}

/** @type {{bytes?: Uint8Array<ArrayBuffer>, problem?: string}} */
const result = await load().catch(() => ({ problem: `The download of ${file} broke off.` }));
postMessage(result, { transfer: result.bytes ? [result.bytes.buffer] : [] });
