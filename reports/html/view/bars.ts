/** Bars of requests over time, with their successful part filled. */
import { html } from 'htm/preact';
import type { VNode } from 'preact';
import type { Nanos } from '#harness/core/model/types';
import type { Axis } from '../../timeline/axes.ts';
import type { Bin } from '../../traffic.ts';

/** @param scale pixels per request */
export function bars(bins: readonly Bin[], step: Nanos, axis: Axis, floor: number, scale: number): VNode {
  const path = (part: keyof Bin): string =>
    bins
      .map((bin, position) => {
        const [from, to] = [round(axis.x(position * step)), round(axis.x((position + 1) * step))];
        const height = round(bin[part] * scale);
        return `M${from},${floor} v${-height} H${to} v${height} z`;
      })
      .join('');
  return html`<path class="unsuccessful" d=${path('sent')} /><g class="bars"><path class="ok" d=${path('succeeded')} /></g>` as VNode;
}

/** @param hatched what the hatched bands are called */
export const barsKey = (hatched: string): VNode =>
  html`<p class="key"><span><svg width="26" height="14" aria-hidden="true"><g class="bars"><path class="ok" d="M2,1 h22 v12 h-22 z" /></g></svg> succeeded</span>
    <span><svg width="26" height="14" aria-hidden="true"><path class="unsuccessful" d="M2,1 h22 v12 h-22 z" /></svg> failed or timed out</span>
    <span><svg width="26" height="14" aria-hidden="true"><path class="hatch-stroke" d="M2,13 l12,-12 M9,13 l12,-12 M16,13 l8,-8" /></svg> ${hatched}</span></p>` as VNode;

/** A small bar beside a number. */
export const shareBar = (part: number, whole: number): VNode =>
  html`<svg class="share" width="80" height="8" aria-hidden="true"><rect width=${part && Math.ceil((80 * part) / whole)} height="8" fill="currentColor" /></svg>` as VNode;

/** Rounds to a tenth of a pixel, to keep pages small. */
const round = (length: number): number => Math.round(length * 10) / 10;
