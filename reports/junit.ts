/**
 * JUnit's XML, as CI systems read it: a suite for each target, a case for each pattern. What is unknown is skipped with
 * its reason, and the body of a failure holds the command that shows it again.
 *
 * Each text is there twice. GitLab shows only the content of an element, others (Azure, some actions of GitHub)
 * its `message`, and Jenkins either.
 */
import { stripVTControlCharacters } from 'node:util';
import type { FindingStatus, SuiteResult } from '../harness/core/model/finding.ts';
import { findingReplay, findingSentence, statusOf } from './model.ts';
import { statusWords } from './text.ts';

type Outcome = 'failure' | 'error' | 'skipped';

const outcomes: Readonly<Record<FindingStatus | 'skipped', Outcome | undefined>> = {
  reproduced: undefined,
  'not-reproduced': 'failure',
  regressed: 'failure',
  crashed: 'error',
  unknown: 'skipped',
  skipped: 'skipped',
};

export function junitText(suite: SuiteResult): string {
  const cases = suite.findings.map((finding) => {
    const status = statusOf(finding);
    const sentence = findingSentence(finding);
    const until = finding.accepted && `Accepted until ${finding.accepted.until}.`;
    return {
      ...{ target: finding.target, name: finding.pattern.id, seconds: finding.milliseconds / 1000 },
      ...{ outcome: finding.accepted === undefined ? outcomes[status] : 'skipped', type: statusWords[status] },
      text: [until, sentence, findingReplay(finding)].filter((line) => line !== undefined).join('\n'),
    };
  });
  const totalsOf = (chosen: typeof cases): Attributes => {
    const count = (outcome: Outcome): number => chosen.filter((one) => one.outcome === outcome).length;
    return {
      ...{ tests: chosen.length, failures: count('failure'), errors: count('error'), skipped: count('skipped') },
      time: Number(chosen.reduce((sum, { seconds }) => sum + seconds, 0).toFixed(3)),
    };
  };
  const suites = [...new Set(cases.map(({ target }) => target))].map((target) => {
    const own = cases.filter((one) => one.target === target);
    const children = own.map(({ name, seconds, outcome, type, text }) => {
      const result = outcome === undefined ? '' : element(outcome, { message: text, type }, escaped(text));
      return element('testcase', { classname: target, name, time: seconds }, result);
    });
    return element('testsuite', { name: `${target} (${suite.world})`, ...totalsOf(own) }, children.join('\n'));
  });
  return `<?xml version="1.0" encoding="UTF-8"?>\n${element('testsuites', totalsOf(cases), suites.join('\n'))}\n`;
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

/** What processes say may hold characters that XML does not allow in any form: one of them would cost the whole file. */
function escaped(text: string, isAttribute = false): string {
  const allowed = stripVTControlCharacters(text).replace(/(?![\t\n\r])[\p{Cc}\p{Cs}\ufffe\uffff]/gu, '');
  return allowed.replace(isAttribute ? /[&<>"\n]/g : /[&<>]/g, (character) => entities[character] as string);
}
