// node python.mjs PYODIDE FOLDER CODE: run code with the page's own Python, which sees the folder as /mnt.
import { pathToFileURL } from "node:url";

const [pyodide, folder, code] = process.argv.slice(2);
const { loadPyodide } = await import(pathToFileURL(`${pyodide}/pyodide.mjs`).href);
const python = await loadPyodide({
  indexURL: pyodide,
  lockFileContents: { info: { abi_version: "2026_0" }, packages: {} },
  env: { HOME: "/", PYTHONNODEBUGRANGES: "1" }, // columns would need the source code, which the site lacks
});
python.mountNodeFS("/mnt", folder);
python.runPython(code);
