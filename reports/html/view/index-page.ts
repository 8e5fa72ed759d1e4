/** The index page of a suite: the totals, what has changed, and a tile for each pattern or finding. Failures come first. */

import { html } from 'htm/preact';
import type { VNode } from 'preact';
import { counted, formatCount } from '#harness/core/measure/format';
import { pointTotals } from '#harness/core/test/points';
import { groupBy } from '#harness/core/util/groups';
import { seedText } from '#harness/core/util/random';
import type { Coverage, FaultCoverage, Finding, SuiteResult, TestResult } from '#targets/catalogue/results';
import type { MutationResult } from '#targets/mutate/results';
import { scenarioLines } from '../../contract.ts';
import { type Entry, entriesOf, entryTitle } from '../../entries.ts';
import { groupPairs, testedText } from '../../fault-coverage.ts';
import { isSabotage, pageName, testStatus, totalsOf } from '../../model.ts';
import { changeLabel, changeOfEntry, changeOfPattern, mostUrgentFirst } from '../../nights/changes.ts';
import { ChangesSection, MeasurementsSection } from '../../nights/sections.ts';
import { linesBesideKnown, untestedServices } from '../../partial.ts';
import {
  displayStatuses,
  needsAttention,
  outcomesText,
  statusClass,
  statusGlyph,
  statusLabel,
  statusMeaning,
} from '../../status.ts';
import { mutantsPageName, scoreText } from '../../terminal/mutants.ts';
import { durationText, sentence } from '../../text.ts';
import { type Proposal, unpromisedOf } from '../../unpromised.ts';
import { withCode } from './code.ts';
import { ConfigurationSections } from './configuration.ts';
import { warningOf } from './frame.ts';
import { entryAnchor } from './state.ts';

export function IndexPage({ suite, mutations }: { suite: SuiteResult; mutations: readonly MutationResult[] }): VNode {
  const totals = totalsOf(suite);
  const present = displayStatuses.filter((status) => totals.statuses.has(status));
  const gaps = [...(suite.missing ?? []).map(sentence), ...untestedServices(suite.findings)];
  const worst = present.find(needsAttention) ?? (gaps.length > 0 ? 'unknown' : (present[0] ?? 'skipped'));
  const urgent = mostUrgentFirst(suite);
  const others = suite.findings.filter((finding) => !urgent.includes(finding));
  const tiles = (title: string, findings: readonly Finding[]): VNode =>
    html`<section class="mechanism"><h2>${title}</h2><ul class="tiles">${findings.flatMap((finding) => tilesOf(finding, suite))}</ul></section>` as VNode;
  return html`<main class="static index">
    <header class=${`verdict ${statusClass(worst)}`}>
      <p class="crumb">pitchpole ${suite.version}, run ${suite.id} <a id="all-runs" href="../../" hidden>All runs</a></p>
      <h1><span class="word"><span aria-hidden="true">${statusGlyph(worst)}</span> ${outcomesText(totals.statuses) || 'nothing was run'}</span></h1>
      ${suite.interrupted ? html`<p class="sentence">Interrupted: these are the results so far.</p>` : null}
      ${[...gaps, ...linesBesideKnown(suite.findings).map(sentence)].map((gap) => html`<p class="sentence">${withCode(gap)}</p>`)}
      ${(suite.warnings ?? []).map(warningOf)}
      <dl class="facts">${factsOf(suite).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
    </header>
    <${ChangesSection} suite=${suite} />
    ${suite.configuration && html`<${ConfigurationSections} report=${suite.configuration} findings=${suite.findings} />`}
    <p class="filter needs-js"><label>Filter <input type="search" id="filter" placeholder="name, fail …" /></label> <span id="filter-count" role="status"></span></p>
    ${urgent.length > 0 && tiles('Needs attention', urgent)}
    <${MeasurementsSection} suite=${suite} />
    ${[...groupBy(others, mechanismOf)].map(([mechanism, findings]) => tiles(mechanism, findings))}
    ${unpromisedSection(unpromisedOf(suite.findings))}
    ${(suite.coverage ?? []).map(coverageSection)}
    ${suite.faultCoverage && faultCoverageSection(suite.faultCoverage)}
    ${
      mutations.length === 0
        ? null
        : html`<section><h2>Mutation testing</h2><dl class="facts wide">${mutations.map(
            (result) =>
              html`<div><dt><a href=${`./${mutantsPageName(result)}`}>${result.target}</a></dt><dd>${scoreText(result)}</dd></div>`,
          )}</dl></section>`
    }
    <section><h2>Legend</h2><dl class="facts wide">${present.map((status) => html`<div><dt>${statusGlyph(status)} ${statusLabel(status)}</dt><dd>${statusMeaning(status)}</dd></div>`)}</dl></section>
    <section><h2>Environment</h2><dl class="facts wide">${Object.entries(suite.environment).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl></section>
  </main>` as VNode;
}

function unpromisedSection(proposals: readonly Proposal[]): VNode | null {
  if (proposals.length === 0) return null;
  const blocks = proposals.map(({ title, lines }) => html`<p>${title}</p><pre tabindex="0">${lines.join('\n')}</pre>`);
  return html`<section><h2>Not promised</h2>${blocks}</section>` as VNode;
}

/** How much the suite tested. */
function factsOf(suite: SuiteResult): (readonly [name: string, value: string])[] {
  const { runs, operations, faults, unknowns } = totalsOf(suite);
  const marks = (suite.coverage ?? []).flatMap((coverage) => coverage.marks);
  const never = marks.filter((mark) => mark.runs === 0).length;
  return [
    ['patterns', `${formatCount(suite.findings.length)} in ${suite.world === 'sim' ? 'the simulator' : suite.world}`],
    suite.asked?.search === undefined
      ? ['seeds', `${formatCount(suite.seeds)}, starting at ${seedText(suite.baseSeed)}`]
      : ['search', `${durationText(suite.asked.search)}, starting at seed ${seedText(suite.baseSeed)}`],
    ['runs', formatCount(runs)],
    ['operations', formatCount(operations)],
    ['faults injected', faults === 0 ? 'none: nothing was tested under faults' : formatCount(faults)],
    ['inconclusive runs', formatCount(unknowns)],
    ...(marks.length === 0
      ? []
      : [['code paths never reached', `${formatCount(never)} of ${formatCount(marks.length)}`] as const]),
    ['duration', durationText(suite.milliseconds * 1e6)],
  ];
}

/** The marked code paths that the fixed variants reached, least covered first. */
function coverageSection({ target, marks }: Coverage): VNode {
  const rows = marks.toSorted((a, b) => a.runs / a.wanted - b.runs / b.wanted);
  const seen = ({ runs, wanted }: Coverage['marks'][number]): string =>
    runs === 0 ? 'never' : `${counted(runs, 'run')}${runs < wanted ? ` (expected: ${formatCount(wanted)})` : ''}`;
  return html`<section><h2>Which code paths of ${target} were reached?</h2><dl class="facts wide">${rows.map(
    (mark) => html`<div><dt>${mark.name}</dt><dd>${seen(mark)}</dd></div>`,
  )}</dl></section>` as VNode;
}

/** For each target, the pairs of role and fault that no run injected. */
function faultCoverageSection(coverage: readonly FaultCoverage[]): VNode {
  const lines = (pairs: FaultCoverage['pairs'], status: 'untested' | 'excluded', label: string) =>
    groupPairs(pairs, status).map(
      ({ role, faults, because }) => html`<br />${label} at ${role}: ${faults.join(', ')}${because && ` (${because})`}`,
    );
  return html`<section><h2>Which faults reached which roles?</h2><dl class="facts wide">${coverage.map(
    ({ target, pairs }) =>
      html`<div><dt>${target}</dt><dd>${testedText(pairs)}${lines(pairs, 'untested', 'Not tested')}${lines(pairs, 'excluded', 'Excluded')}</dd></div>`,
  )}</dl></section>` as VNode;
}

const mechanismOf = (finding: Finding): string => finding.pattern.id.split('/')[0] ?? finding.target;

const tilesOf = (finding: Finding, suite: SuiteResult): VNode[] =>
  entriesOf(finding, suite).map((entry, index) => tile(entry, finding, suite, index === 0));

function tile(entry: Entry, finding: Finding, suite: SuiteResult, isFirst: boolean): VNode {
  const { status, name } = entry;
  const change = name === undefined ? changeOfPattern(finding, suite) : changeOfEntry(entry, finding, suite);
  const replay = needsAttention(status) ? entry.replay : undefined;
  const link = `./${pageName(finding)}${isFirst || name === undefined ? '' : `#${entryAnchor(name)}`}`;
  const words = [
    finding.pattern.id,
    finding.pattern.title,
    ...(name === undefined ? [] : [name]),
    statusLabel(status),
    status,
    change === undefined ? '' : changeLabel(change),
  ]
    .join(' ')
    .toLowerCase();
  return html`<li class=${`tile ${statusClass(status)}`} data-words=${words}>
    <p class="head"><span class=${`status ${statusClass(status)}`}><span aria-hidden="true">${statusGlyph(status)}</span> ${statusLabel(status)}</span>
      ${change === undefined ? null : html`<span class="change">${changeLabel(change)}</span>`}</p>
    <h3>${finding.skipped === undefined ? html`<a href=${link}>${entryTitle(finding, entry)}</a>` : finding.pattern.id}</h3>
    <p class="id">Pattern “${finding.pattern.title}”${finding.world === 'sim' ? '' : ` · ${finding.world}`}</p>
    <p>${withCode(entry.text)}</p>
    ${isFirst && testList(finding)}
    ${replay === undefined ? null : html`<code class="command">${replay}</code>`}
  </li>` as VNode;
}

function testList(finding: Finding): VNode {
  return html`<ul class="plain flaws">${finding.tests.map((result) => {
    const status = testStatus(result);
    const glyph = html`<span aria-hidden="true">${statusGlyph(status)}</span><span class="sr"> ${statusLabel(status)}</span>`;
    return html`<li><span class=${`status ${statusClass(status)}`}>${glyph}</span>
      ${` ${result.test.name}: ${runsText(result)}`}</li>`;
  })}${scenarioLines({ ...finding, tests: [] }).map((line) => html`<li>${withCode(line)}</li>`)}</ul>` as VNode;
}

/** The results of the variants that were run. */
function runsText(result: TestResult): string {
  const { tried, failedSeeds, inconclusive, buggy, sweep } = result;
  if (sweep !== undefined) return pointTotals(sweep);
  const own =
    failedSeeds.length > 0
      ? `failed on ${counted(result.search?.failed ?? failedSeeds.length, 'seed')}`
      : `passed ${formatCount(tried - inconclusive)} of ${counted(tried, 'run')}`;
  if (buggy === undefined) return own;
  const search =
    buggy.shown?.valid === 'invalid'
      ? `failed in run ${buggy.tried}`
      : `did not fail in ${counted(buggy.tried, 'run')}`;
  if (isSabotage(result)) return search;
  return [...(buggy.tried > 0 ? [`buggy variant ${search}`] : []), ...(tried > 0 ? [`fixed variant ${own}`] : [])].join(
    '; ',
  );
}
