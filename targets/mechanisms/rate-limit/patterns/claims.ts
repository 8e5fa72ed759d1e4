/** The specification's recommended resolution and claim for rate limiting. */
import { percent } from '#harness/core/measure/format';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { healthyAgain } from '../../parts/recovery.ts';

const isBursty = (user: string | undefined): boolean => user === 'eager';

export const quotaRefresh: Resolution = {
  quote: "Reset every user's quota",
  about: 'all limits are reset',
  act: { nemesis: 'operator', options: { command: { refresh: true } } },
  recoveredAt: healthyAgain(({ key, completion }) => (isBursty(key) ? undefined : completion.type === 'ok')),
};

export const fairSharing: Claim = {
  id: 'rate-limit/provides-fair-sharing',
  quote: 'A heavy user is limited without affecting the others',
  measure({ fixed }) {
    if (fixed === undefined) return undefined;
    const shareOf = (eager: boolean): number => {
      const asked = fixed.operations.filter(({ key }) => isBursty(key) === eager);
      return asked.filter(({ completion }) => completion.type === 'ok').length / Math.max(1, asked.length);
    };
    const [modest, eager] = [shareOf(false), shareOf(true)];
    const measured = `${percent(modest)} of requests were admitted for users below their limit on average, and ${percent(eager)} for the bursty user`;
    return { measured, holds: modest > 0.9 && eager < modest };
  },
};
