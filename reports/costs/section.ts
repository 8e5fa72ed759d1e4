/** The section of a page on what each fault has cost: the table, and the runs behind its worst values. */

import { join } from 'node:path';
import { html } from 'htm/preact';
import { plottedTrials } from '../../harness/core/costs/course.ts';
import { longestOutageOf } from '../../harness/core/costs/model.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { seedText } from '../../harness/core/util/random.ts';
import type { Finding, RunResult, TestResult } from '../../targets/catalogue/results.ts';
import { withCode } from '../html/view/code.ts';
import { testReplay } from '../model.ts';
import { storedReplay } from '../replay-command.ts';
import { durationText, timestampText, visible } from '../text.ts';
import { type AdviceItem, adviceItems } from './advice.ts';
import { coursePlot } from './plot.ts';
import { type Cell, type CostRow, costHeads, costLegend, costRows } from './table.ts';

interface Props {
  readonly finding: Finding;
  /** The run's folder. */
  readonly folder: string | undefined;
}

export function CostSections({ finding, folder }: Props): unknown {
  const measured = finding.tests.filter(({ costs }) => costs !== undefined);
  return measured.map((result, position) => {
    const rows = result.costs === undefined ? [] : costRows(result.costs);
    const title = `What each fault cost${finding.tests.length > 1 ? ` in ${result.test.name}` : ''}`;
    const anchorOf = (seed: number): string => `run-${position + 1}-${seedText(seed)}`;
    return html`<section class="costs"><h2>${title}</h2>
      <div class="scroll" tabindex="0" role="group" aria-label=${title}><table>
        <thead><tr>${costHeads.map((head) => html`<th scope="col">${head}</th>`)}</tr></thead>
        <tbody>${rows.map((row) => rowOf(row, anchorOf))}</tbody></table></div>
      <p class="quiet legend">${costLegend(finding.world)} A worst value links to its run.</p>
      ${result.costs && adviceItems(result.costs).map(adviceOf)}${plotsOf(result)}${worstRuns(rows, { finding, folder, result, anchorOf })}</section>`;
  });
}

function rowOf({ label, cells }: CostRow, anchorOf: (seed: number) => string): unknown {
  const cellOf = ({ text, margin, worst, isLoss }: Cell): unknown =>
    html`<td class=${isLoss ? 'number loss' : 'number'}>${worst ? html`<a href=${`#${anchorOf(worst.seed)}`}>${text}</a>` : text}${margin && html` <small>${margin}</small>`}</td>`;
  return html`<tr><th scope="row">${withCode(visible(label))}</th>${cells.map(cellOf)}</tr>`;
}

const adviceOf = ({ heading, paragraphs }: AdviceItem): unknown =>
  html`<h3>${withCode(heading)}</h3><ul>${paragraphs.map((text) => html`<li>${withCode(text)}</li>`)}</ul>`;

function plotsOf({ search, shown }: TestResult): unknown {
  const runs = (search?.worst ?? [shown ?? []].flat()).filter(({ course }) => course !== undefined);
  const worst = runs.sort((a, b) => longestOutageOf(b) - longestOutageOf(a)).slice(0, plottedTrials);
  return worst.map((run) => {
    const outage = longestOutageOf(run);
    const title = `Seed ${seedText(run.seed)}${outage > 0 ? `, with an outage of ${durationText(outage)}` : ''}`;
    return run.course && coursePlot(run.course, title);
  });
}

interface Sources extends Props {
  readonly result: TestResult;
  anchorOf(seed: number): string;
}

/** A browser opens the fold when a link leads into it. */
function worstRuns(rows: readonly CostRow[], sources: Sources): unknown {
  const values = rows.flatMap(({ label, cells }) =>
    cells.flatMap(({ worst }, column) => (worst ? { ...worst, label, head: costHeads[column + 1] ?? '' } : [])),
  );
  const items = groupsOf(values, ({ seed }) => seedText(seed)).map((same) => {
    const [{ seed }] = same;
    const moments = groupsOf(same, ({ label, at }) => `${label} ${at}`).map(([{ label, at }]) =>
      at === 0 ? label : `${label} at ${timestampText(at)}`,
    );
    const run = sources.result.search?.worst?.find((one) => one.seed === seed);
    const file = run?.file ?? run?.compressedFile;
    const command = replayOf(run, seed, sources);
    return html`<li id=${sources.anchorOf(seed)}><b>Seed ${seedText(seed)}</b>: ${withCode(visible(moments.join('; ')))}.
      ${file && html` <a href=${`./${encodeURI(file)}`}>History</a>`}${command && html`<br /><code>${command}</code>`}</li>`;
  });
  return items.length > 0 && html`<details><summary>The runs with a worst value</summary><ul>${items}</ul></details>`;
}

/** The seed alone does not repeat a trial. */
function replayOf(run: RunResult | undefined, seed: number, { finding, folder, result }: Sources): string | undefined {
  if (result.search === undefined) return testReplay(finding, result, 'fixed', seed);
  const path = run?.replayFile ?? (run?.file && folder && join(folder, run.file));
  return path && storedReplay(path, finding);
}
