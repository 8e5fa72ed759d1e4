/** The stages of a cascading failure, and the stage at which each safeguard stops it. Rendered statically. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { Stage, Stages } from '#harness/core/model/verdict';
import type { Finding, RunResult } from '#targets/catalogue/results';
import { Table } from './table.ts';

interface Row extends Stages {
  readonly name: string;
  readonly about: string;
  /** The number of failure stages reached. */
  readonly reached: number;
}

export function Chain({ finding }: { finding: Finding }): VNode | null {
  const [whole] = finding.tests.flatMap(({ test, buggy }) => rowOf(test, buggy?.shown));
  if (whole === undefined) return null;
  const controls = finding.tests.flatMap(({ test, shown, buggy }) => (buggy === undefined ? rowOf(test, shown) : []));
  const [first] = controls.filter(({ reached }) => reached < whole.reached).sort((a, b) => a.reached - b.reached);
  return html`<section class="chain"><h2>Stages of the failure</h2>
    <div class="scroll" tabindex="0" role="group" aria-label="Stages of the failure">${picture(whole)}</div>
    ${whole.remark === undefined ? null : html`<p>${whole.remark}</p>`}
    <h2>Where each safeguard stops the failure</h2>
    ${first === undefined ? null : html`<p><b>${first.name}</b> stops it earliest, after ${first.failure.findLast(isReached)?.name}.</p>`}
    <${Table} label="When each run reached each stage" heads=${['safeguard', ...whole.failure.map(({ name }) => name)]}>
      ${[whole, ...controls].map(tableRow)}<//></section>` as VNode;
}

const isReached = ({ at }: Stage): boolean => at !== undefined;
const secondsText = (at: number): string => `${(at / 1e9).toFixed(1)} s`;

function rowOf({ name, about }: Pick<Row, 'name' | 'about'>, run: RunResult | undefined): Row[] {
  const stages = run?.verdicts.find((verdict) => verdict.stages !== undefined)?.stages;
  return stages === undefined ? [] : [{ name, about, ...stages, reached: stages.failure.findLastIndex(isReached) + 1 }];
}

function tableRow({ name, about, failure, reached }: Row): unknown {
  const cell = ({ at }: Stage, position: number): unknown => {
    if (at !== undefined) return html`<td class="reached">✕ ${secondsText(at)}</td>`;
    return position === reached ? html`<td class="stopped">✓ prevented</td>` : html`<td>–</td>`;
  };
  return html`<tr><th scope="row">${name}<div class="of">${about}</div></th>${failure.map(cell)}</tr>`;
}

const [width, labels, lane] = [1100, 170, 22];

/** One lane per stage, in time order. Each bar ends when the next stage begins. */
function picture({ failure, recovery }: Stages): unknown {
  const timed = (stages: readonly Stage[], kind: string) =>
    stages.flatMap(({ name, at }) => (at === undefined ? [] : [{ name, at, kind }]));
  const all = [...timed(failure, 'failure'), ...timed(recovery, 'recovery')].sort((a, b) => a.at - b.at);
  const x = (at: number): number => labels + ((width - labels - 70) * at) / (all.at(-1)?.at || 1);
  const label = all.map(({ name, at }) => `${name} at ${secondsText(at)}`).join(', ');
  return html`<svg viewBox=${`0 0 ${width} ${all.length * lane + 2}`} role="img" aria-label=${label}>
    ${all.map(({ name, at, kind }, position) => {
      const y = position * lane;
      return html`<g><line class="rule" x1="0" x2=${width} y1=${y + lane} y2=${y + lane} />
        <text x="0" y=${y + 15}>${kind === 'failure' ? '✕' : '✓'} ${name}</text>
        <rect class=${kind} x=${x(at)} y=${y + 4} height="14" width=${Math.max(4, x(all[position + 1]?.at ?? at) - x(at))} />
        <text x=${x(at) - 6} y=${y + 15} text-anchor="end">${secondsText(at)}</text></g>`;
    })}</svg>`;
}
