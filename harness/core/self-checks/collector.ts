/**
 * Turns what the programs of a run say about themselves into notes of its history: their assertions, and the reports of their sanitizers.
 * Each is noted once, so a program that repeats itself costs no memory.
 */
import { caveatNote, doubtNote } from '../faults/caveats.ts';
import { serviceOf } from '../faults/topology.ts';
import { formatCount, truncate } from '../measure/format.ts';
import type { Json, NodeId } from '../model/types.ts';
import { createLineSplitter, type LineSplitter } from '../util/lines.ts';
import { parseAssertion } from './assertions.ts';
import { type SanitizerReport, SanitizerScanner } from './sanitizers.ts';

/** Data: an `Assertion`. */
export const assertionNote = 'assertion';
/** Data: a `SanitizerReport`. */
export const sanitizerNote = 'sanitizer-report';

export const limits = {
  /** The characters of assertions that are read from one start of a node. */
  text: 16_000_000,
  assertions: 10_000,
  reports: 20,
};

export interface CollectorParts {
  note(node: NodeId, name: string, data: Json): void;
  mask(text: string): string;
}

interface AssertionFile {
  readonly lines: LineSplitter;
  length: number;
  /** Its last few characters. */
  end: string;
}

export class SelfCheckCollector {
  readonly #parts: CollectorParts;
  readonly #files = new Map<NodeId, AssertionFile>();
  readonly #scanners = new Map<NodeId, SanitizerScanner>();
  /** The states that have been noted, by the ID of an assertion. */
  readonly #states = new Map<string, Set<string>>();
  readonly #reports = new Set<string>();
  readonly #caveats = new Set<string>();

  constructor(parts: CollectorParts) {
    this.#parts = parts;
  }

  /** Takes the next text of a node's file of assertions. */
  wrote(node: NodeId, text: string): void {
    const file = this.#files.get(node) ?? {
      lines: createLineSplitter((line) => this.#readAssertion(node, line), limits.text),
      length: 0,
      end: '',
    };
    this.#files.set(node, file);
    file.lines.write(text.slice(0, Math.max(0, limits.text - file.length)));
    file.length += text.length;
    file.end = (file.end + text.slice(-8)).slice(-8);
    if (file.length > limits.text)
      this.#warn(
        node,
        doubtNote,
        `wrote more than ${limits.text / 1e6} MB of assertions in one start, and the rest was not read`,
      );
  }

  /** Reads a last assertion that lacks only its line end. One that a crash or a truncation has cut short is dropped. */
  endFile(node: NodeId): void {
    const file = this.#files.get(node);
    this.#files.delete(node);
    if (file !== undefined && file.length <= limits.text && /}\s*}\s*$/.test(file.end)) file.lines.flush();
  }

  logged(node: NodeId, line: string): void {
    const scanner = this.#scanners.get(node) ?? new SanitizerScanner((report) => this.#addReport(node, report));
    this.#scanners.set(node, scanner);
    scanner.add(line);
  }

  endOutput(node: NodeId): void {
    this.#scanners.get(node)?.flush();
  }

  /** Call it when the run ends. */
  flush(): void {
    for (const node of this.#scanners.keys()) this.endOutput(node);
    for (const node of this.#files.keys()) this.endFile(node);
  }

  #readAssertion(node: NodeId, line: string): void {
    if (line.trim() === '') return;
    const parsed = parseAssertion(line, this.#parts.mask);
    if (parsed.kind === 'malformed')
      this.#warn(node, doubtNote, `wrote an assertion that ${parsed.problem}, so it may have been broken`);
    if (parsed.kind !== 'assertion') return;
    const { assertion } = parsed;
    const states = this.#states.get(assertion.id) ?? new Set();
    if (states.has(assertion.state)) return;
    // The first broken ones are kept in any case.
    const limit = limits.assertions + (assertion.state === 'broken' ? limits.reports : 0);
    if (states.size === 0 && this.#states.size >= limit) {
      this.#warn(
        node,
        caveatNote,
        `has more than ${formatCount(limits.assertions)} different assertions, and the others were not counted`,
      );
      return;
    }
    this.#states.set(assertion.id, states.add(assertion.state));
    this.#parts.note(node, assertionNote, assertion);
  }

  #addReport(node: NodeId, report: SanitizerReport): void {
    if (this.#reports.has(report.id) || this.#reports.size === limits.reports) return;
    this.#reports.add(report.id);
    const text = (one: string): string => truncate(this.#parts.mask(one), 300);
    const { anomaly, title, id, lines } = report;
    this.#parts.note(node, sanitizerNote, { anomaly, title: text(title), id: text(id), lines: lines.map(text) });
  }

  #warn(node: NodeId, note: string, clause: string): void {
    const caveat = `${serviceOf(node)} ${clause}`;
    if (!this.#caveats.has(caveat)) this.#parts.note(node, note, caveat);
    this.#caveats.add(caveat);
  }
}
