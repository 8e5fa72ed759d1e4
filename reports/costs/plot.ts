/** Plots the successes and the latency of one run over its time, below its faults. */

import { html } from 'htm/preact';
import type { Course, Slice } from '../../harness/core/costs/course.ts';
import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import { timestampText, visible } from '../text.ts';

/** The drawings stretch with the window, so their labels are outside them. */
export function coursePlot({ access, sliceLength, slices, faults }: Course, title: string): unknown {
  const perSecond = (count: number): string => formatCount(Number(((count * 1e9) / sliceLength).toPrecision(2)));
  const mostRequests = Math.max(1, ...slices.map(([succeeded, failed]) => succeeded + failed));
  const slowest = Math.max(1, ...slices.map(([, , p99]) => p99));
  const end = sliceLength * slices.length;
  const bands = faults.map(({ from, until, what }) => {
    const [x, width] = [from / sliceLength, Math.max(0.15, (until - from) / sliceLength)];
    return html`<rect x=${x.toFixed(2)} width=${width.toFixed(2)} height="100"><title>${timestampText(from)}: ${visible(what)}</title></rect>`;
  });
  const drawing = (label: string, content: unknown): unknown =>
    html`<svg viewBox=${`0 0 ${slices.length} 100`} preserveAspectRatio="none" role="img" aria-label=${label}>${content}</svg>`;
  const bars = (
    name: string,
    bottom: (slice: Slice) => number,
    top: (slice: Slice) => number,
    most: number,
  ): unknown => {
    const heightOf = (value: number): number => Math.ceil((100 * value) / most);
    const outlines = slices.map((slice, x) =>
      top(slice) > bottom(slice)
        ? `M${x} ${100 - heightOf(bottom(slice))}h.85V${100 - heightOf(top(slice))}h-.85z`
        : '',
    );
    return html`<path class=${name} d=${outlines.join('')} />`;
  };
  const none = (): number => 0;
  const successes = ([succeeded]: Slice): number => succeeded;
  const requests = ([succeeded, failed]: Slice): number => succeeded + failed;
  return html`<figure class="course"><figcaption>${title}</figcaption>
    <span>faults</span><div class="bands">${drawing(`${faults.length} faults`, bands)}</div>
    <span>${access}s that <b class="ok">succeeded</b> and <b class="failed">failed</b>, up to ${perSecond(mostRequests)}/s</span>
    ${drawing('Successes and failures over time', [bars('ok', none, successes, mostRequests), bars('failed', successes, requests, mostRequests)])}
    <span>p99 latency, up to ${formatDuration(slowest)}</span>
    ${drawing(
      'Latency over time',
      bars('latency', none, ([, , p99]) => p99, slowest),
    )}
    <div class="axis">${[0, 0.25, 0.5, 0.75, 1].map((share) => html`<span>${formatDuration(Number((share * end).toPrecision(3)))}</span>`)}</div></figure>`;
}
