// The server's page /docs, which shows its API in Swagger UI.

const response = await fetch("api/v1/openapi.json");
// Requests go to where the page came from. The policy would refuse the public address, if that is another one.
const servers = [{ url: new URL(".", location.href).href }];

document.documentElement.classList.toggle("dark-mode", matchMedia("(prefers-color-scheme: dark)").matches);
/** @type {any} */ (globalThis).SwaggerUIBundle({
  domNode: document.getElementById("api"),
  spec: { ...(await response.json()), servers },
  deepLinking: true,
  docExpansion: "none",
  defaultModelsExpandDepth: 0,
  tryItOutEnabled: true,
  validatorUrl: null,
});
