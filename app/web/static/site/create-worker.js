/** Return a new worker for Python. One from a blob inherits the page's security policy; a URL would need headers. */
export function createWorker() {
  const source = `import ${JSON.stringify(new URL("../worker/worker.js", import.meta.url).href)}`;
  return new Worker(URL.createObjectURL(new Blob([source], { type: "text/javascript" })), { type: "module" });
}
