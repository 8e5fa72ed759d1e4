/**
 * Stores less of a large simulator suite. A history is stored in one of three forms, and the run's result names it in the field
 * for that form, so that `file` is always a complete, uncompressed history.
 *
 * Of a pattern that passed, the run that its page opens with is compressed, unless it is long. The others are omitted: a small
 * file holds what is needed to regenerate them. Of any other pattern, nothing is omitted. Neither is a history of a service,
 * which could not be regenerated once its code has changed.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { z } from 'zod';
import type { HistoryHeader } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { parseHistory } from '../../harness/histories/history-file.ts';
import type { RunStore } from '../../harness/histories/store.ts';
import { mapRuns } from '../../targets/catalogue/map-runs.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';

/** The field of a run that names each form, and what the form appends to the history's name. */
export const suffixes = { file: '', compressedFile: '.gz', omittedFile: '.omitted' } as const;
type Form = keyof typeof suffixes;

/** Scripts read the histories of failures, so these stay uncompressed until they add up to this many characters. */
const uncompressedBudget = 10_000_000;

/** A history with more characters than this takes about 100 kB even when compressed. */
const longHistory = 600_000;

export interface CompactStore {
  /** Holds saved histories in memory until `write` is called. */
  readonly store: RunStore;
  /** Writes the histories of a finished pattern. */
  write(finding: Finding): void;
  /** Returns the finding with the names of the files that were written for it. */
  withFiles(finding: Finding): Finding;
}

/** @param services the names of the targets that are services */
export function createCompactStore(store: RunStore, version: string, services: readonly string[]): CompactStore {
  const pending = new Map<string, Iterable<string>>();
  /** The histories that must survive a `kill -9`, and so are written at once and in full. */
  const urgent = new Set<string>();
  const forms = new Map<string, Form>();
  let left = uncompressedBudget;
  /** Lines may be serialized on demand, so they are read only if the history might be kept. */
  const contentOf = (run: RunResult, finding: Finding, lines: Iterable<string>): [Form, string | Uint8Array] => {
    const isOptional = finding.outcome === 'PASS' && run.hash !== undefined;
    const [first] = finding.tests;
    const isShown = run === (first?.shrunk?.run ?? first?.buggy?.shown);
    const mayOmit = isOptional && !services.includes(finding.target);
    const text = mayOmit && !isShown ? undefined : `${[...lines].join('\n')}\n`;
    if (text === undefined || (mayOmit && text.length > longHistory)) {
      const [header] = lines;
      return ['omittedFile', `${JSON.stringify({ omitted: notice, version, hash: digestOf(run), header })}\n`];
    }
    // The fastest level saves time, and still makes a history six times smaller.
    if (isOptional || text.length > left) return ['compressedFile', gzipSync(text, { level: 1 })];
    left -= text.length;
    return ['file', text];
  };
  return {
    store: {
      ...store,
      saveHistory(name, lines, isUrgent = urgent.has(name)) {
        if (isUrgent) store.saveHistory(name, lines);
        else pending.set(name, lines);
        if (isUrgent) urgent.add(name);
      },
    },
    write(finding) {
      mapRuns(finding, (run) => {
        const lines = run.file === undefined ? undefined : pending.get(run.file);
        if (run.file === undefined || lines === undefined) return run;
        const [form, content] = contentOf(run, finding, lines);
        store.saveFile(`${run.file}${suffixes[form]}`, content);
        pending.delete(run.file);
        forms.set(run.file, form);
        return run;
      });
    },
    withFiles: (finding) =>
      mapRuns(finding, (run) => {
        const { file = '', replayFile, ...rest } = run;
        const form = forms.get(file);
        if (form === undefined) return run;
        const suffix = suffixes[form];
        return {
          ...rest,
          [form]: `${file}${suffix}`,
          ...(replayFile === undefined ? {} : { replayFile: replayFile + suffix }),
        };
      }),
  };
}

const notice = 'This history was omitted. Pass this file to `pitchpole check`, `convert` or `replay` to regenerate it.';

/** Identifies a run. The simulator's fingerprint covers when things happened, but not the values that the clients saw. */
export const digestOf = ({ hash, history }: RunResult): string =>
  createHash('sha256')
    .update(JSON.stringify([hash, history?.operations.map(({ input, completion }) => [input, completion])]))
    .digest('hex');

/** What is left of an omitted history. */
export interface Omitted {
  /** The version of pitchpole that omitted it. */
  readonly version: string;
  /** The digest that the regenerated run must have. */
  readonly hash: string;
  readonly header: HistoryHeader;
}

const omittedSchema = z.object({ version: z.string(), hash: z.string(), header: z.string() });

/** @throws HarnessError (`bad-input`) if the file is missing or damaged. */
export function readOmitted(file: string): Omitted {
  try {
    const { version, hash, header } = omittedSchema.parse(JSON.parse(readFileSync(file, 'utf8')));
    return { version, hash, header: parseHistory(`${header}\n`, file).history.header };
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${file}\` stands for an omitted history, but is missing or damaged.`,
      hint: 'Replay the run with the command in its report.',
      cause,
    });
  }
}
