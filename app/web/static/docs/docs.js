// The server's page /docs, which shows its API in Swagger UI.

const response = await fetch("api/v1/openapi.json");
const spec = await response.json();
spec.info.description =
  "To try a request, press Authorize and enter a token: what follows “token=” in the server's link.";
spec.security = [{ HTTPBearer: [] }]; // also for /metrics and others that don't declare it
// Requests go to where the page came from. The policy would refuse the public address, if that is another one.
spec.servers = [{ url: new URL(".", location.href).href }];

document.documentElement.classList.toggle("dark-mode", matchMedia("(prefers-color-scheme: dark)").matches);
/** @type {any} */ (globalThis).SwaggerUIBundle({
  domNode: document.getElementById("api"),
  spec,
  deepLinking: true,
  tagsSorter: "alpha",
  defaultModelsExpandDepth: 0,
  tryItOutEnabled: true,
  validatorUrl: null,
});
