/** The end of a client program's log, for an error message. */
import { isCrashLine } from '../exemptions/fatal-exits.ts';

const shownLines = 12;

/** The stacks of all threads may follow a panic, so the lines of the last panic are kept too. */
export class LogTail {
  readonly #last: string[] = [];
  #crash: string[] = [];
  #linesSinceCrash = 0;

  add(line: string): void {
    if (line.trim() === '') return;
    if (this.#last.push(line) > shownLines) this.#last.shift();
    if (!/^\s/.test(line) && isCrashLine(line)) [this.#crash, this.#linesSinceCrash] = [[], 0];
    else if (this.#crash.length === 0) return;
    if (this.#linesSinceCrash++ < shownLines) this.#crash.push(line);
  }

  lines(): readonly string[] {
    const later = this.#linesSinceCrash - this.#crash.length;
    if (later === 0) return this.#last;
    return [...this.#crash, ...(later > shownLines ? ['…'] : []), ...this.#last.slice(-later)];
  }
}
