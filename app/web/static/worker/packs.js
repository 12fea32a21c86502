// Downloads, checks and decompresses Python's large files.
import { ZSTDDecoder } from "PACKAGES/zstddec.js";
import { FILES, readCache, writeCache } from "./caches.js";

const STALL_MS = 60_000;
/** Without a limit, the decoder would take the size from a header that may be none. */
const MAX_UNPACKED_BYTES = 32 << 20;
const decoder = new ZSTDDecoder();

/** Return nothing for another kind of file, or for one that is cut short or fails its checksum. */
async function decompress(packed) {
  await decoder.init();
  const bytes = decoder.decode(new Uint8Array(packed), MAX_UNPACKED_BYTES);
  return bytes.length > 0 ? bytes : undefined;
}

/**
 * Return the host's status and content. Fail if the download breaks off or stalls.
 * @param {RequestCache} cache
 */
async function download(url, cache, count) {
  const stall = new AbortController();
  let timer = 0;
  const expectMore = () => {
    clearTimeout(timer);
    timer = setTimeout(() => stall.abort(), STALL_MS);
  };
  const counter = new TransformStream({
    transform(chunk, controller) {
      expectMore();
      count(chunk.length);
      controller.enqueue(chunk);
    },
  });
  expectMore();
  try {
    const { ok, status, body } = await fetch(url, { cache, signal: stall.signal });
    return { status, packed: ok && (await new Response(body?.pipeThrough(counter)).arrayBuffer()) };
  } catch {
    throw new Error(`The download of ${nameFile(url)} broke off.`);
  } finally {
    clearTimeout(timer);
  }
}

const nameFile = (url) => url.split("/").at(-1);

/** @param {RequestCache} cache */
async function fetchPack(url, cache, count) {
  const { status, packed } = await download(url, cache, count);
  if (!packed) return { problem: `The server answers ${status} for ${nameFile(url)}.` };
  const bytes = await decompress(packed);
  if (!bytes) return { problem: `The server has sent something else for ${nameFile(url)}.` };
  await writeCache(FILES, url, packed);
  return { bytes };
}

/** Return the content of a pack. `count` is told how many more bytes have arrived. */
export async function loadPack(url, count) {
  const kept = await readCache(FILES, url);
  const unpacked = kept && (await decompress(await kept.arrayBuffer().catch(() => [])));
  if (unpacked) return unpacked;
  const first = await fetchPack(url, "default", count);
  // The browser's own cache may hold a wrong answer.
  const { bytes, problem } = first.bytes ? first : await fetchPack(url, "reload", count);
  if (!bytes) throw new Error(problem);
  return bytes;
}
