// The server's page /docs, which shows its API in Swagger UI.

const response = await fetch("api/v1/openapi.json");
const spec = await response.json();
spec.security = [{ HTTPBearer: [] }]; // also for /metrics and others that don't declare it
// Requests go to where the page came from. The policy would refuse the public address, if that is another one.
spec.servers = [{ url: new URL(".", location.href).href }];

document.documentElement.classList.toggle("dark-mode", matchMedia("(prefers-color-scheme: dark)").matches);
const ui = /** @type {any} */ (globalThis).SwaggerUIBundle({
  domNode: document.getElementById("api"),
  spec,
  deepLinking: true,
  defaultModelsExpandDepth: 0,
  tryItOutEnabled: true,
  validatorUrl: null,
  // The class has most of the operations, and few readers.
  onComplete: () => location.hash.startsWith("#/class") || ui.layoutActions.show(["operations-tag", "class"], false),
});
