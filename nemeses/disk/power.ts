/**
 * Cuts the power, and restarts the nodes when the fault ends. Unlike `kill`, this loses or tears unsynced data.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { processNemesis } from '../select-nodes.ts';

export const power = processNemesis({
  name: 'power',
  about: 'cuts the power, losing unsynced data, then restarts the nodes',
  kind: 'power',
  verb: 'power cut of',
});
