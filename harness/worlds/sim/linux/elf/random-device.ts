/**
 * `std::random_device` of libstdc++ takes its numbers from the processor, if CPUID lists `rdrand`. Where that cannot be hidden,
 * the function that draws them is replaced by one that asks the kernel. MongoDB shuffles its start with such a number.
 */
import { Protection } from '../abi.ts';
import type { Inode } from '../files/inode.ts';
import { drawFromKernel } from '../x86-64.ts';
import { parseElf } from './elf.ts';
import { type Read, readerOf, sectionsOf, symbolsOf } from './sections.ts';

/** `std::random_device::_M_getval()` */
const drawingFunction = '_ZNSt13random_device9_M_getvalEv';
const tables = [
  ['.dynsym', '.dynstr'],
  ['.symtab', '.strtab'],
] as const;

const known = new Map<string, number | undefined>();

/** Where that function is in a file of the image or of a mount. Undefined if it has none, or no symbol for it. */
export function offsetOfRandomDevice({ content, original }: Inode): number | undefined {
  const { data } = original;
  if (content !== undefined || data === undefined || !('file' in data)) return undefined;
  const key = JSON.stringify(data);
  if (!known.has(key)) known.set(key, find(readerOf(original)));
  return known.get(key);
}

function find(read: Read): number | undefined {
  const code = parseElf(read)?.segments.filter(({ protection }) => protection & Protection.execute) ?? [];
  const address = code.length === 0 ? undefined : addressIn(read);
  if (address === undefined) return undefined;
  const segment = code.find((one) => one.address <= address && address < one.address + one.fileSize);
  return segment && address - segment.address + segment.offset;
}

function addressIn(read: Read): number | undefined {
  try {
    const sections = sectionsOf(read);
    return tables
      .filter(([, names]) => sections.get(names)?.bytes().includes(drawingFunction))
      .flatMap(([symbols, names]) => symbolsOf(sections, symbols, names))
      .find(({ name, size }) => name === drawingFunction && size >= drawFromKernel.length)?.address;
  } catch (error) {
    // The program can run all the same, since Linux does not read these tables.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
