// A copy of unconfirmed progress that survives a reload. Browsers are shared, so it stays in the tab and names nobody.
import { computeChecksum } from "./note.js";
import { platform } from "./platform.js";

/**
 * @typedef {object} Copy
 * @property {number} owner The checksum of the student and the activity.
 * @property {number[]} sums The checksums of the last confirmed progress, and of each change since.
 * @property {{state: string}} report The site's last `suspend` message.
 */

/** Use the storage of the platform's tab, which outlasts a pop-up. Return null if it is denied, full or damaged. */
function accessTabStorage(/** @type {(storage: Storage) => any} */ action) {
  try {
    return action(platform.sessionStorage);
  } catch {
    return null;
  }
}

export class Backup {
  #key;
  #owner;
  #given;
  #sums;

  /** `given` is the progress that the platform has given to this page. */
  constructor(activity, student, given) {
    this.#key = `chainroom-unsent-${computeChecksum(activity)}`;
    this.#owner = computeChecksum(`${activity} ${student}`);
    this.#given = given;
    this.#sums = [computeChecksum(given)];
  }

  /** Return the report that an earlier page left for this student, and whether it builds on the given progress. */
  find() {
    return accessTabStorage((storage) => {
      /** @type {Copy} */
      const { owner, sums, report } = JSON.parse(storage.getItem(this.#key) ?? "{}");
      if (owner !== this.#owner || typeof report.state !== "string") return null;
      // Empty progress may be a new attempt.
      return { report, fits: this.#given !== "" && sums.includes(computeChecksum(this.#given)) };
    });
  }

  /** Copy a report before it is sent. */
  add(report) {
    this.#sums.push(computeChecksum(report.state));
    const copy = { owner: this.#owner, sums: this.#sums, report };
    accessTabStorage((storage) => storage.setItem(this.#key, JSON.stringify(copy)));
  }

  /** Erase the copy. The next one builds on this page's latest progress. */
  erase() {
    this.#sums = this.#sums.slice(-1);
    accessTabStorage((storage) => storage.removeItem(this.#key));
  }
}
