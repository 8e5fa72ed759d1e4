/**
 * Degrades a dependency without killing a process or dropping a packet. For a service, that is a stub. In a mechanism, the selected
 * nodes receive the command `{ failureRate, latencyMs }`, and both values are reset to 0 when the fault ends.
 *
 * - `target`: The host of a stub, `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `all`.
 * - `failureRate`: Fraction of requests that fail, from 0 to 1. Default: 0; for a stub 1, unless the fault only delays.
 * - `latencyMs`: Response latency, in milliseconds. Default: 0.
 * - `failure`: How a request to a stub fails: `error`, `close` or `hang`; or after it has taken effect, `close-reply`, `hang-reply` or `alter-reply`. Default: `error`.
 * - `status`: The HTTP status of a stub's `error`. Default: 503.
 * - `retryAfter`: The `Retry-After` header of a stub's `error`, in whole seconds. Default: 1 for HTTP 429, and otherwise no header.
 * - `retryAfterAs`: The form of that header: `seconds`, `date` (rounded up to a whole second), or `none` to leave it out. Default: `seconds`.
 * - `answers`: One answer for each of the next requests to the stub, such as `[{ status: 503 }, {}, { latencyMs: 200 }]`. Each takes `failure`, `status`, `retryAfter`, `retryAfterAs`, `field` and `latencyMs`. `{}` and all later requests are served as usual. Default: none.
 * - `field`: The top-level field of the JSON answer to which `alter-reply` gives another value. Default: none.
 * - `route`: Only affect this route of the stub, such as `POST /charges`. Default: all routes.
 * - `contains`: Only affect requests to the stub that have this text in their path, query or body. Default: all requests.
 * - `every`: Only every Nth request to the stub fails. Default: 1.
 * - `times`: At most this many requests to the stub fail. Default: no limit.
 * - `capacity`: The stub works on this many requests at once, each for `latencyMs`. The others wait. Default: no limit.
 * - `role`: Only pick nodes with this role. Default: `dependency`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 *
 * @example
 * { nemesis: 'dependency', first: '1s', lasts: '2s', options: { failureRate: 0.5, latencyMs: 200 } }
 */
import { percent } from '../../harness/core/measure/format.ts';
import { defineNemesis } from '../../harness/core/model/define.ts';
import { numberOption, refuse } from '../options.ts';
import { selectionOptions, selectNodes, validateTarget } from '../select-nodes.ts';
import { injectOnStubs, stubOptions, validateForStubs } from './stubs.ts';

const healthy = { failureRate: 0, latencyMs: 0 } as const;

export const dependency = defineNemesis({
  name: 'dependency',
  about: 'makes a dependency fail or respond slowly',
  needs: ['control'],
  actsOnStubs: true,
  options: [...selectionOptions, 'failureRate', 'latencyMs', ...stubOptions],
  validate(options, topology) {
    if (topology.stubRoutes?.length) return validateForStubs(options, topology.stubRoutes);
    const given = stubOptions.find((name) => options[name] !== undefined);
    if (given !== undefined)
      refuse(given, options[given], 'It applies to a stub: add one to the `stubs` of the service.');
    validateTarget(options, topology);
  },
  async inject(context, options) {
    if (context.cluster.stubs !== undefined) {
      await injectOnStubs(context, options);
      return undefined;
    }
    const degraded = {
      failureRate: Math.min(1, numberOption(options, 'failureRate', healthy.failureRate)),
      latencyMs: numberOption(options, 'latencyMs', healthy.latencyMs),
    };
    const nodes = await selectNodes(context, { role: 'dependency', target: 'all', ...options });
    if (nodes === undefined) return undefined;
    const how = [
      ...(degraded.failureRate > 0 ? [`${percent(degraded.failureRate)} failures`] : []),
      ...(degraded.latencyMs > 0 ? [`${degraded.latencyMs} ms latency`] : []),
    ];
    context.record(nodes, `${nodes.join(' ')}: ${how.join(', ') || 'healthy'}`);
    for (const node of nodes)
      await context.inflict(context.cluster.inject({ kind: 'control', node, command: degraded, undo: healthy }));
    return undefined;
  },
});
