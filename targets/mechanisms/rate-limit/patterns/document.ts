/** What the document recommends and claims of rate limits, for runs to show. */
import type { Claim, Resolution } from '../../../../harness/core/model/target.ts';
import { wellAgain } from '../../parts/recovery.ts';

const isEager = (user: string | undefined): boolean => user === 'eager';

export const quotaRefresh: Resolution = {
  quote: 'Recovery: Quota refresh',
  about: 'all limits begin anew, as if nobody had asked for anything',
  act: { nemesis: 'operator', options: { command: { refresh: true } } },
  recoveredAt: wellAgain(({ key, completion }) => (isEager(key) ? undefined : completion.type === 'ok')),
};

export const fairSharing: Claim = {
  id: 'rate-limit/provides-fair-sharing',
  quote: 'Provides: FlowControl, FairSharing',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const shareOf = (eager: boolean): number => {
      const asked = fixed.operations.filter(({ key }) => isEager(key) === eager);
      return asked.filter(({ completion }) => completion.type === 'ok').length / Math.max(1, asked.length);
    };
    const [modest, eager] = [shareOf(false), shareOf(true)];
    const measured = `users who ask for less than their limit on the average get ${percent(modest)} of what they ask for, and the one who comes in bursts gets ${percent(eager)}`;
    return { measured, holds: modest > 0.9 && eager < modest };
  },
};

const percent = (share: number): string => `${Math.round(100 * share)} %`;
