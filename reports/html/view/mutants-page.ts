/** The mutation report of a target: each mutant with its change, survivors first. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted } from '#harness/core/measure/format';
import { seedText } from '#harness/core/util/random';
import {
  categoryOf,
  isFound,
  type MutantResult,
  type MutantStatus,
  type MutationResult,
  scoreOf,
} from '#targets/mutate/results';
import { breakdownRows, categoryLabels, meaningOf, replayOf, scoreText } from '../../terminal/mutants.ts';
import { durationText } from '../../text.ts';
import { Table } from './table.ts';

const about: Readonly<Partial<Record<MutantStatus, string>>> = {
  error: 'A checker, rule or invariant threw, or a worker thread died. These mutants are not part of the score.',
  survived:
    'No pattern detected these changes. Each points to a missing checker, fault or workload, or is equivalent to the original code. Mutants that affect the most runs come first.',
  unknown: 'No checker failed, and some runs were inconclusive. A checker such as `crashes` can show the cause.',
  unreached: 'No run reached this code. A workload, fault or setting that exercises it is missing.',
  untried: 'The time limit was reached before these mutants ran.',
  equal: 'Marked in the source as equivalent to the original code.',
};

const titles: Readonly<Partial<Record<MutantStatus, string>>> = {
  error: 'Could not be tested',
  survived: 'Survived',
  unknown: 'Survived, with inconclusive runs',
  unreached: 'Never reached',
  untried: 'Not tried',
  equal: 'Equivalent',
};

/** @param index the index page of the suite, if the result is part of one */
export function MutantsPage({ result, index }: { result: MutationResult; index: string | undefined }): VNode {
  const { mutants, target, baseSeed, pitchpole, milliseconds, files } = result;
  const { percent, missed } = scoreOf(mutants);
  const sections = Object.keys(about) as MutantStatus[];
  const found = mutants.filter(isFound);
  const hasErrors = mutants.some(({ status }) => status === 'error');
  return html`<main class="static index">
    <header class=${`verdict ${missed === 0 && !hasErrors ? 'pass' : 'inconclusive'}`}>
      <p class="crumb">${index === undefined ? `pitchpole ${pitchpole}` : html`<a href=${`./${index}`}>All patterns of this run</a>`}</p>
      <h1><span class="word">${percent === undefined ? 'No score' : `${Math.floor(percent)}%`}</span> <span class="name">Mutation score of ${target}</span></h1>
      <p class="sentence">${scoreText(result)}.</p>
      <p class="meaning">Small bugs were inserted into ${counted(files.length, 'file')}, one at a time. For each, the patterns ran until one failed.</p>
    </header>
    <section><h2>Breakdown</h2><${Table} label="Mutants by result" heads=${['result', 'mutants', 'share']}>
      ${breakdownRows(result).map(({ label, count, share }) => html`<tr><td>${label}</td><td class="number">${count}</td><td class="number">${share}</td></tr>`)}
    </${Table}></section>
    <p class="filter needs-js"><label>Filter <input type="search" id="filter" placeholder="lock.ts, EqualityOperator …" /></label> <span id="filter-count" role="status"></span></p>
    ${sections.map((status) => section(status, mutants))}
    ${
      found.length === 0
        ? null
        : html`<section><h2>Detected</h2><${Table} label="Detected mutants" heads=${['location', 'change', 'result', 'evidence', 'run']}>${found.map(row)}</${Table}></section>`
    }
    <section><h2>Environment</h2><dl class="facts wide"><div><dt>pitchpole</dt><dd>${pitchpole}</dd></div>
      <div><dt>first seed</dt><dd>${seedText(baseSeed)}</dd></div><div><dt>duration</dt><dd>${durationText(milliseconds * 1e6)}</dd></div></dl></section>
  </main>` as VNode;
}

function section(status: MutantStatus, all: readonly MutantResult[]): VNode | null {
  const mutants = all.filter((mutant) => mutant.status === status);
  if (mutants.length === 0) return null;
  return html`<section class="mechanism"><h2>${titles[status]} (${mutants.length})</h2><p class="quiet">${about[status]}</p>
    <ul class="tiles">${mutants.map(tile)}</ul></section>` as VNode;
}

const placeOf = ({ file, place }: MutantResult): string => `${file}:${place.line}:${place.column}`;

function tile(mutant: MutantResult): VNode {
  const replay = ['error', 'survived', 'unknown'].includes(mutant.status) ? replayOf(mutant) : undefined;
  const words = [placeOf(mutant), mutant.kind, mutant.status, ...mutant.before, ...mutant.after]
    .join(' ')
    .toLowerCase();
  return html`<li class="tile" data-words=${words}>
    <h3 class="mono">${placeOf(mutant)}</h3>
    <p>${mutant.kind}: ${meaningOf(mutant)}</p>
    <pre>${changeText(mutant)}</pre>
    ${replay === undefined ? null : html`<p class="quiet">Apply the change, then replay an affected run:</p><code class="command">${replay}</code>`}
  </li>` as VNode;
}

const changeText = ({ before, after }: MutantResult): string =>
  [...before.map((line) => `- ${line}`), ...after.map((line) => `+ ${line}`)].join('\n');

const row = (mutant: MutantResult): VNode =>
  html`<tr><td class="mono">${placeOf(mutant)}</td><td class="mono">${(mutant.after[0] ?? '').trim().slice(0, 100)}</td><td>${categoryLabels[categoryOf(mutant)]}</td><td>${meaningOf(mutant)}</td>
    <td class="mono">${mutant.run === undefined ? '' : `${mutant.run.pattern} ${mutant.run.flaw} ${seedText(mutant.run.seed)}`}</td></tr>` as VNode;
