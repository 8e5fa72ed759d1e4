/** Adds up the functions that were reached: in one trial, or in a whole search. */
import { sumBy } from 'es-toolkit';
import type { CodeWatch, ProgramFile, ProgramHits } from '#harness/core/model/world';
import { addProgramCode, type ProgramCode, programCodeOf } from '#harness/core/search/reached-code';
import { functionsOf, keyOf } from './functions.ts';
import { withNativeNames } from './native-names.ts';

interface Account {
  readonly program: ProgramFile;
  readonly reached: Set<number>;
  serves: boolean;
}

export class CodeLedger implements CodeWatch {
  private readonly accounts = new Map<string, Account>();

  constructor(earlier: readonly ProgramHits[] = []) {
    for (const hits of earlier) this.add(hits);
  }

  reachedIn(program: ProgramFile): ReadonlySet<number> {
    return this.accounts.get(keyOf(program))?.reached ?? new Set();
  }

  add({ program, serves, functions }: ProgramHits): void {
    const account = this.accounts.get(keyOf(program)) ?? { program, reached: new Set(), serves };
    this.accounts.set(keyOf(program), account);
    account.serves ||= serves;
    for (const number of functions) account.reached.add(number);
  }

  /** As plain data, for another thread. */
  hits(): ProgramHits[] {
    return [...this.accounts.values()].map(({ reached, ...account }) => ({ ...account, functions: [...reached] }));
  }

  /** Counts the reached functions of the programs that have listened on the network. */
  count(): number {
    return sumBy([...this.accounts.values()], ({ reached, serves }) => (serves ? reached.size : 0));
  }

  /** Names the functions of the programs that have listened on the network. */
  async listing(): Promise<ProgramCode[]> {
    const programs: ProgramCode[] = [];
    for (const { program, reached, serves } of this.accounts.values()) {
      if (!serves) continue;
      const { functions, hasLineTable, ...omissions } = functionsOf(program);
      const marked = functions.map((one, number) => ({ ...one, isReached: reached.has(number) }));
      const named = await withNativeNames(program, marked, hasLineTable === true);
      programs.push(programCodeOf(program.path, named, omissions));
    }
    return addProgramCode(programs);
  }
}
