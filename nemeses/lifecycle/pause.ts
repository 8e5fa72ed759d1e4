/**
 * Pauses processes with SIGSTOP, and resumes them with SIGCONT when the fault ends. Resembles a long GC pause.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { processNemesis } from '../select-nodes.ts';

export const pause = processNemesis({
  name: 'pause',
  about: 'pauses processes (SIGSTOP), then resumes them',
  kind: 'pause',
  verb: 'paused',
});
