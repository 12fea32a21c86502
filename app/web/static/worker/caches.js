// The browser's caches, of which each hashed folder has two. Without HTTPS there are none, and nothing is kept.

/** Files as the host has them. site/offline.js fills these caches too, and deletes those of earlier versions. */
export const FILES = "files";
/** What is made from the files, and can be made again without a connection. */
export const UNPACKED = "unpacked";

export const nameCache = (kind, url) => `${kind} ${new URL(".", url)}`;
export const openCache = async (kind, url) => self.caches?.open(nameCache(kind, url)).catch(() => undefined);

export async function readCache(kind, url) {
  return (await openCache(kind, url))?.match(url);
}

export async function writeCache(kind, url, content) {
  await (await openCache(kind, url))?.put(url, new Response(content)).catch(console.warn); // the disk is full
}
