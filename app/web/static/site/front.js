// What the front page has below its opening.
import story from "OURS/story.js";
import { h } from "../components/dom.js";
import { openOwn } from "./engine.js";
import { SITE } from "./routes.js";
import { store } from "./state.js";

// Unless chainroom works there, --clear empties the folder, which too old a Python may have made. It must not be a clone.
const VENV = "chainroom-venv";
const BIN = `${VENV}/bin/`;
const SCRIPTS = `${VENV}\\Scripts\\`;
const INSTALL = {
  "macOS and Linux": `${BIN}chainroom --version 2>/dev/null || python3 -m venv --clear ${VENV} && ${BIN}pip install -q ${SITE}program.zip && ${BIN}chainroom`,
  "Windows (cmd)": `(${SCRIPTS}chainroom --version 2>nul || py -m venv --clear ${VENV}) && ${SCRIPTS}pip install -q ${SITE}program.zip && ${SCRIPTS}chainroom`,
};
const STORAGE =
  "Everything happens in this tab, and nothing you do leaves your browser. The browser keeps your network, lessons, " +
  "wallets and throwaway accounts for your next visit. Other pages of this host can read and change them. A private " +
  "window forgets them, and any browser may delete them when it is short of space or after a time without a visit: " +
  "export what matters to you. An export has a throwaway account only once you have kept it in a wallet.";

const Door = (props, title, text) =>
  h("a", { class: "door", ...props }, h("b", null, title), " ", h("span", null, text));

function Installation() {
  const drawLine = ([system, line]) => {
    const onclick = () => store.update({ link: { title: `Install on ${system}`, url: line, isText: true } });
    return h("p", null, `${system}: `, h("code", null, line), h("button", { type: "button", onclick }, "Copy…"));
  };
  return h(
    "details",
    { class: "door" },
    h("summary", null, "Install it"),
    h("p", null, "With Python 3.14 or newer, one line installs it and starts it in a terminal."),
    h("p", null, "Next time, run only the part after the last &&. The whole line also upgrades it."),
    Object.entries(INSTALL).map(drawLine),
  );
}

function Teaching() {
  return h(
    "details",
    { class: "door" },
    h("summary", null, "Teach with it"),
    h(
      "p",
      null,
      "Give your students the link to a lesson. It works on phones, and everyone has a network of their own.",
    ),
    h("p", null, "If you install it, your whole class can join one network, and you can ask questions."),
    h("p", null, h("a", { href: "manual/teaching-guide.html" }, "The guide for teachers")),
    h("p", null, h("a", { href: "manual/lesson-notes.html" }, "Notes for each lesson, with the answers")),
  );
}

export function Doors() {
  const drawRecording = ({ name, title, description }) => Door({ href: `#play=${name}` }, title, description);
  const pay = "You get 100 simulated coins on a throwaway account, and see how a payment becomes final.";
  return h(
    "section",
    { id: "doors" },
    h("h2", null, "Look inside"),
    h("p", { class: "weak" }, "The whole program runs here too. It is made for a keyboard and a large screen."),
    h(
      "div",
      { class: "doors" },
      Door(
        { id: "own", href: "#program", onclick: openOwn },
        "Open the whole program",
        "Your own network: fork it, attack it, call its contracts.",
      ),
      Door({ href: "#scenario=classroom&view=pay" }, "Pay someone", pay),
      Door({ href: "#desk" }, "Set and mark homework", "The teacher's desk: from your class list to the marks."),
      Door(
        { href: "class.html" },
        "Teach with a projector",
        "A whole period with one button. The class votes by a show of hands.",
      ),
      Teaching(),
      Installation(),
    ),
    h(
      "details",
      { id: "recordings" },
      h("summary", null, "Recordings to watch, stop and wind back"),
      h("div", { class: "doors" }, story.recordings.map(drawRecording)),
    ),
  );
}

export function Footer() {
  const links = { "manual/": "Manual", "program.zip": "Source code", "licences.txt": "Licences" };
  if (story.repository) links[`${story.repository}/blob/HEAD/CONTRIBUTING.md#reporting-a-problem`] = "Report a problem";
  return h(
    "footer",
    null,
    h("p", null, STORAGE),
    h(
      "p",
      null,
      Object.entries(links).map(([href, title]) => h("a", { href }, title)),
    ),
  );
}
