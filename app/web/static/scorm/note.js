// What this browser remembers of a student's progress. Browsers are shared, so it is only checksums and counts.

/**
 * @typedef {object} Trail
 * @property {number[]} sums The checksums of the progress that a page was given, and of each change since.
 * @property {number} confirmed How many of them the platform is known to have had.
 */

/** Return a number that stands for a text (FNV-1a). */
export function computeChecksum(text) {
  return [...text].reduce((sum, letter) => Math.imul(sum ^ letter.codePointAt(0), 0x01000193) >>> 0, 0x811c9dc5);
}

/** The note is never resumed from, so a new attempt starts empty. Without storage, it vouches for no progress. */
export class Note {
  #owner;
  #key;
  /** How many writes of this browser the platform had accepted when this page last took part. */
  #writes;
  /** @type {Trail} */
  #trail;
  #isReadable = true;

  /** `owner` names the student and the lessons. `given` is the progress that the platform has given to this page. */
  constructor(owner, given) {
    this.#owner = owner;
    this.#key = `chainroom-scorm-${computeChecksum(owner)}`;
    this.#writes = this.#read()?.writes ?? 0;
    this.#trail = this.#beginTrail(given);
  }

  #sum(progress) {
    return computeChecksum(`${progress} ${this.#owner}`);
  }

  #beginTrail(progress) {
    return { sums: [this.#sum(progress)], confirmed: 1 };
  }

  #read() {
    try {
      return JSON.parse(localStorage.getItem(this.#key) ?? "null");
    } catch {
      this.#isReadable = false;
      return null;
    }
  }

  #write(writes = this.#writes) {
    if (this.isOvertaken()) return;
    try {
      localStorage.setItem(this.#key, JSON.stringify({ writes, trail: this.#trail }));
      this.#writes = writes;
    } catch {
      // the browser denies storage
    }
  }

  /**
   * Return how some progress relates to that of the last page in this browser.
   * @returns {"same" | "lacksUnconfirmed" | "lacksConfirmed" | "other"}
   */
  compare(progress) {
    const { sums, confirmed } = this.#read()?.trail ?? this.#beginTrail("");
    const known = sums.lastIndexOf(this.#sum(progress)) + 1;
    if (known === 0 || !this.#isReadable) return "other";
    if (known === sums.length) return known === confirmed ? "same" : "other";
    if (known >= confirmed) return "lacksUnconfirmed";
    return progress ? "lacksConfirmed" : "other"; // a new attempt is empty
  }

  /** Return whether the platform has accepted a write of another page since. */
  isOvertaken() {
    const note = this.#read();
    return note !== null && (note.writes ?? 0) !== this.#writes;
  }

  /** Note progress before it is sent. */
  add(progress) {
    this.#trail.sums.push(this.#sum(progress));
    this.#write();
  }

  /** Note that the platform has accepted a write, which stops all other pages. */
  countWrite() {
    this.#write(this.#writes + 1);
  }

  /** Note that all progress so far has arrived. */
  confirm() {
    this.#trail.confirmed = this.#trail.sums.length;
    this.#write();
  }
}
