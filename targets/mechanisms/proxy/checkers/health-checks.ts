/** Health checks tell the truth, and a backend goes out and in after just as many of them as is set. */

import { breaches } from '../../../../checkers/lib/breaches.ts';
import { rates } from '../../../../checkers/traffic/rates.ts';
import { isDisturbed } from '../../../../harness/core/measure/series.ts';
import { seconds } from '../../../../harness/core/model/define.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';
import { notesOf, settingsHoldUntil } from '../../parts/notes.ts';
import { settingsOf } from '../settings.ts';

type Check = { readonly backend: NodeId; readonly isWell: boolean; readonly wasUp: boolean };

const endsOfLife = ['killed', 'stopped', 'power-cut', 'crashed'];

/** Judged of the first process of each proxy: the last notes of one that dies may be lost. */
export const riseAndFall = (): Checker =>
  breaches({
    ...{ name: 'rise-and-fall', anomaly: 'wrong-health', what: 'health checks' },
    cases(history) {
      const { rise, fall } = settingsOf(history.header.variant);
      const until = settingsHoldUntil(history);
      const deaths = history.events.filter(({ kind }) => endsOfLife.includes(kind));
      const known = new Map<string, { readonly isUp: boolean; readonly results: readonly boolean[] }>();
      return notesOf<Check>(history, 'check')
        .filter(({ at, node }) => at < until && !deaths.some((death) => death.node === node && death.at <= at))
        .map(({ at, node, backend, isWell, wasUp }) => {
          const { isUp, results: before } = known.get(`${node} ${backend}`) ?? { isUp: true, results: [] };
          const needed = isUp ? fall : rise;
          const results = [...before, isWell].slice(-needed);
          const turns = results.length === needed && !results.includes(isUp);
          known.set(`${node} ${backend}`, { isUp: turns ? isWell : isUp, results });
          return {
            at,
            breach:
              wasUp === isUp
                ? undefined
                : `${node} took ${backend} for ${wasUp ? 'up' : 'down'}, against its checks with rise ${rise} and fall ${fall}.`,
          };
        });
    },
  });

/** Where all checks fail all backends are used, so no client would tell that they are broken. */
export const wellBackendsPass = (): Checker =>
  rates({
    name: 'well-backends-pass',
    anomaly: 'wrong-health',
    events: 'checks that passed',
    because: 'though nothing was wrong',
    claim: { atLeast: 0.5 },
    alpha: 1e-6,
    optional: true,
    samples(history) {
      // On containers the first proxy checks before the run begins, and before its backends are there.
      const checks = notesOf<Check>(history, 'check').filter(
        ({ at }) => at > 0 && !isDisturbed(history, { from: at, to: at }, { after: seconds(1) }),
      );
      const events = checks.filter(({ isWell }) => isWell).length;
      return checks.length === 0 ? [] : [{ what: 'Without a fault', events, trials: checks.length }];
    },
  });
