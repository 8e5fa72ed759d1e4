/** Finds the functions of a program, and the addresses that show that they were reached. */
import { basename } from 'node:path';
import type { ProgramFile } from '#harness/core/model/world';
import type { Omissions } from '#harness/core/search/reached-code';
import { Protection } from '../abi.ts';
import { parseElf } from '../elf/elf.ts';
import { type Read, readerOf, type Section, sectionsOf, symbolsOf } from '../elf/sections.ts';
import { functionsOfGo } from './go.ts';

export interface ProgramFunction {
  /** Without a `package`, it is a symbol as the linker sees it, which `native-names.ts` explains. */
  readonly name: string;
  readonly package?: string;
  readonly isOwn?: boolean;
  readonly file?: string;
  readonly line?: number;
  /** Addresses before relocation. The first is its start. */
  readonly sites: readonly number[];
}

/** What is known of a program. The number of a function is its place in the list. */
export interface ProgramFunctions extends Omissions {
  readonly functions: readonly ProgramFunction[];
  /** Whether `addr2line` can find the lines of its symbols. */
  readonly hasLineTable?: boolean;
}

/** Their own functions say nothing about the code that they run. */
const virtualMachines =
  /^(java|beam(\.smp)?|node(js)?|deno|bun|dotnet|mono(-sgen)?|(python|pypy|ruby|perl|php(-fpm)?|lua(jit)?)[\d.-]*)$/;
/** The rarely run part of another function, and the templates of the standard library of C++. */
const ignoredSymbols = /\.cold(\.\d+)?$|^_ZN?K?(St|Sa|Ss|9__gnu_cxx)/;
const noSymbols = 'has no symbols: build it without stripping them';

const known = new Map<string, ProgramFunctions>();

export const keyOf = ({ path, range }: ProgramFile): string => JSON.stringify([path, range]);

export function functionsOf(program: ProgramFile): ProgramFunctions {
  const key = keyOf(program);
  const functions = known.get(key) ?? examine(program);
  known.set(key, functions);
  return functions;
}

function examine({ path, range }: ProgramFile): ProgramFunctions {
  if (virtualMachines.test(basename(path))) return unmeasured('is a virtual machine, whose code is not the service');
  if (range === undefined) return unmeasured('is no file of the image or of a mount');
  const read = readerOf({ mode: 0, data: range });
  try {
    const sections = sectionsOf(read);
    const found = functionsOfGo(sections) ?? functionsOfSymbols(sections);
    const functions = insideCode(found.functions, read);
    return functions.length === 0 ? unmeasured(noSymbols) : { ...found, functions };
  } catch (error) {
    // The program can run all the same, since Linux does not read these tables.
    if (error instanceof RangeError) return unmeasured('has symbols that cannot be read');
    throw error;
  }
}

const unmeasured = (whyUnmeasured: string): ProgramFunctions => ({ functions: [], whyUnmeasured });

function functionsOfSymbols(sections: ReadonlyMap<string, Section>): ProgramFunctions {
  const symbols = symbolsOf(sections);
  const addressOf = (wanted: string): number => symbols.find(({ name }) => name === wanted)?.address ?? 0;
  // A cryptographic module for FIPS 140 computes the hash of its own code.
  const [hashedFrom, hashedTo] = [addressOf('BORINGSSL_bcm_text_start'), addressOf('BORINGSSL_bcm_text_end')];
  const functions = symbols
    .filter(({ isFunction, size, name }) => isFunction && size > 0 && !ignoredSymbols.test(name))
    .filter(({ address }) => address < hashedFrom || address >= hashedTo)
    .map(({ name, address }) => ({ name, sites: [address] }));
  return { functions, hasLineTable: sections.has('.debug_line') };
}

/** Keeps the functions in the largest segment of code, whose protection the kernel changes as a whole. */
function insideCode(functions: readonly ProgramFunction[], read: Read): ProgramFunction[] {
  const [code] = (parseElf(read)?.segments ?? [])
    .filter(({ protection }) => protection === (Protection.read | Protection.execute))
    .sort((a, b) => b.fileSize - a.fileSize);
  if (code === undefined) return [];
  const end = Math.min(code.address + code.fileSize, 2 ** 32);
  return functions.filter(({ sites }) => sites.every((site) => site >= code.address && site < end));
}
