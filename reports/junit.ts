/**
 * JUnit XML: a test suite per target and a test case per pattern. JUnit has no inconclusive result, so it is reported as skipped.
 * Each message starts with the outcome and ends with the replay command.
 *
 * The text appears twice because GitLab shows only an element's content, while Azure and some GitHub actions show its `message`.
 */

import { stripVTControlCharacters } from 'node:util';
import { sumBy } from 'es-toolkit';
import { inconclusiveExitCode } from '../harness/core/util/errors.ts';
import type { Finding, SuiteResult } from '../targets/catalogue/results.ts';
import { proofLines, scenarioLines, symptomLines } from './contract.ts';
import { type Entry, entriesOf, entryTitle } from './entries.ts';
import { findingSituation } from './model.ts';
import { linesBesideKnown, untestedServices } from './partial.ts';
import { type Outcome, outcomeOf, statusLabel } from './status.ts';
import { pointSummary } from './terminal/points.ts';

type Tag = 'failure' | 'error' | 'skipped';

const tags: Readonly<Partial<Record<Outcome, Tag>>> = {
  FAIL: 'failure',
  ERROR: 'error',
  INCONCLUSIVE: 'skipped',
  KNOWN: 'skipped',
  SKIPPED: 'skipped',
};

interface Case {
  readonly target: string;
  readonly name: string;
  readonly seconds: number;
  readonly tag: Tag | undefined;
  readonly type: Outcome;
  readonly output: string;
  readonly text: string;
}

/** An error for what fails the job without failing a pattern, so that the file is not green when the job is red. */
function gapsOf({ findings, missing = [], interrupted }: SuiteResult, exitCode: number): Case[] {
  const gaps = [...missing, ...untestedServices(findings)];
  if (interrupted) gaps.push('The suite was interrupted.');
  if (gaps.length === 0 && exitCode === inconclusiveExitCode)
    gaps.push('A result is inconclusive or partial, which fails this job.', ...linesBesideKnown(findings));
  if (gaps.length === 0) return [];
  return [
    {
      target: 'pitchpole',
      name: 'everything was tested',
      seconds: 0,
      tag: 'error',
      type: 'INCONCLUSIVE',
      output: '',
      text: gaps.join('\n'),
    },
  ];
}

/** The pattern's case has its first entry, and each further entry is a case of its own. */
function casesOf(finding: Finding, suite: SuiteResult): Case[] {
  const [first, ...others] = entriesOf(finding, suite);
  const warnings = (suite.warnings ?? []).map((warning) => `Warning: ${warning}`);
  const until = finding.accepted && `Accepted until ${finding.accepted.until}.`;
  const caseOf = (entry: Entry, details: readonly (string | undefined)[] = []): Case => {
    const { status, text, replay } = entry;
    const lines = [
      status === 'known' ? until : undefined,
      `${statusLabel(status)}: ${text}`,
      ...details,
      ...warnings,
      replay,
    ];
    return {
      target: finding.target,
      name: entryTitle(finding, entry),
      seconds: 0,
      tag: tags[outcomeOf(status)],
      type: outcomeOf(status),
      output: '',
      text: lines.filter((line) => line !== undefined).join('\n'),
    };
  };
  const situation = finding.pattern.contract && findingSituation(finding, suite);
  const ofPattern = {
    ...caseOf(first, [situation, ...proofLines(finding), ...symptomLines(finding)]),
    name: finding.pattern.id,
    seconds: finding.milliseconds / 1000,
    output: [...scenarioLines(finding), ...pointSummary(finding), ...warnings].join('\n'),
  };
  return [ofPattern, ...others.map((entry) => caseOf(entry, entry.reproduction))];
}

export function junitText(suite: SuiteResult, exitCode = 0): string {
  const cases = [...suite.findings.flatMap((finding) => casesOf(finding, suite)), ...gapsOf(suite, exitCode)];
  const totalsOf = (chosen: readonly Case[]): Attributes => {
    const count = (wanted: Tag): number => chosen.filter(({ tag }) => tag === wanted).length;
    return {
      tests: chosen.length,
      failures: count('failure'),
      errors: count('error'),
      skipped: count('skipped'),
      time: Number(sumBy(chosen, ({ seconds }) => seconds).toFixed(3)),
    };
  };
  const suites = [...new Set(cases.map(({ target }) => target))].map((target) => {
    const own = cases.filter((testCase) => testCase.target === target);
    const children = own.map(({ name, seconds, tag, type, text, output }) => {
      const result = tag === undefined ? '' : element(tag, { message: text, type }, escaped(text));
      return element(
        'testcase',
        { classname: target, name, time: seconds },
        result + (output && element('system-out', {}, escaped(output))),
      );
    });
    return element('testsuite', { name: `${target} (${suite.world})`, ...totalsOf(own) }, children.join('\n'));
  });
  // The schema of Jenkins' xUnit plugin forbids `skipped` on the root.
  const { skipped: _, ...totals } = totalsOf(cases);
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', totals, suites.join('\n'))}\n`;
}

type Attributes = Readonly<Record<string, string | number>>;

function element(name: string, attributes: Attributes, content: string): string {
  const list = Object.entries(attributes).map(([key, value]) => ` ${key}="${escaped(String(value), true)}"`);
  return content === '' ? `<${name}${list.join('')}/>` : `<${name}${list.join('')}>${content}</${name}>`;
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  '\n': '&#10;',
};

/** Also drops the characters that XML forbids. One of them in a program's output would make the whole file invalid. */
function escaped(text: string, isAttribute = false): string {
  const allowed = stripVTControlCharacters(text).replace(/(?![\t\n\r])[\p{Cc}\p{Cs}\ufffe\uffff]/gu, '');
  return allowed.replace(isAttribute ? /[&<>"\n]/g : /[&<>]/g, (character) => entities[character] as string);
}
