// Sends values to the platform until it has confirmed them, and warns the student meanwhile.
import { setProblem } from "./banner.js";
import { confirmCurrent } from "./freshness.js";
import { commit, feignCommit, probeServer, setValues } from "./platform.js";

/** @import {Backup} from "./backup.js" */
/** @import {Note} from "./note.js" */

export const MAX_SUSPEND_LETTERS = 4096;
/** One refusal by a server that is up may have been the end of an outage. */
const MAX_CHANCE_REFUSALS = 1;

/** Return another value, which does little harm if a platform stores it. */
function findStandIn(name, value) {
  if (name.endsWith(".score.raw")) return Math.abs(Number(value) - 0.01).toFixed(2);
  if (name.endsWith("status")) return value === "incomplete" ? "browsed" : "incomplete";
  if (name === "cmi.core.exit") return "";
  if (name.endsWith(".id")) return `${value}-`;
  return value.length < MAX_SUSPEND_LETTERS ? `${value} ` : value;
}

export class Outbox {
  #note;
  #backup;
  /** @type {Record<string, string>} All that the platform should hold, by the names of its elements. */
  #wanted = {};
  /** Whether the platform may lack some of that. */
  #isInDoubt = false;
  /** How many writes are waiting for their probe. */
  #probing = 0;
  /** How many writes in a row were refused while the server was up. */
  #refusals = 0;

  constructor(/** @type {Note} */ note, /** @type {Backup} */ backup) {
    this.#note = note;
    this.#backup = backup;
  }

  isConfirmed() {
    return !this.#isInDoubt && this.#probing === 0;
  }

  /** Send values at once, because browsers drop the requests of a page that is closing. */
  async store(values) {
    if (!confirmCurrent(this.#note)) return;
    Object.assign(this.#wanted, values);
    if (this.#isInDoubt) this.#prepareResending();
    const outcome = commit(this.#wanted);
    if (outcome === "accepted") this.#note.countWrite();
    this.#setDoubt(outcome !== "accepted");

    // Some platforms report success before their server has answered.
    this.#probing += 1;
    const server = await probeServer();
    this.#probing -= 1;
    if (!confirmCurrent(this.#note)) return;
    if (server === "down") this.#setDoubt(true);

    this.#refusals = outcome === "refused" && server === "up" ? this.#refusals + 1 : 0;
    setProblem("refused", this.#isInDoubt && this.#refusals > MAX_CHANCE_REFUSALS);
    if (!this.isConfirmed()) return;
    this.#note.confirm();
    this.#backup.erase();
    setProblem("unconfirmed", false);
  }

  /** Send everything again if it is in doubt. A hidden tab would learn nothing from that. */
  retry() {
    if (this.#isInDoubt && !document.hidden) this.store({});
  }

  /** A reload asks for its page before this one ends. So what is in doubt has to leave earlier, to be on that page. */
  sendBeforeLeaving() {
    if (!this.#isInDoubt || !confirmCurrent(this.#note)) return;
    this.#prepareResending();
    commit(this.#wanted, { isLeaving: true });
  }

  /** Set the values that the end of the session stores. */
  setLastValues() {
    if (this.#isInDoubt) this.#prepareResending();
    setValues(this.#isInDoubt ? this.#wanted : {});
  }

  /** The warning begins with the doubt, but ends only with the confirmation. */
  #setDoubt(isInDoubt) {
    this.#isInDoubt = isInDoubt;
    if (isInDoubt) setProblem("unconfirmed");
  }

  /**
   * Moodle sends only the values that differ from its last request, whether that arrived or not. So after a failure,
   * each value has to change before it is sent again. The true values must follow at once.
   */
  #prepareResending() {
    const entries = Object.entries(this.#wanted).map(([name, value]) => [name, findStandIn(name, value)]);
    feignCommit(Object.fromEntries(entries));
  }
}
