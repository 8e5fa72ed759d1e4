/**
 * Kills processes with SIGKILL, and restarts them when the fault ends. Written data is kept, even if it was not synced.
 *
 * - `target`: `random`, `primary`, `others`, `minority`, `majority`, `all`, or a node or service name. Default: `random`.
 * - `count`: Number of nodes to pick if `target` is `random` or a service. Default: 1.
 * - `spare`: `primary` excludes the primary from a random pick. Default: `nobody`.
 * - `role`: Only pick nodes with this role. Default: any role.
 * - `patienceMs`: How long to wait for a primary, in milliseconds. Default: 2,000.
 */
import { processNemesis } from '../select-nodes.ts';

export const kill = processNemesis({
  name: 'kill',
  about: 'kills processes (SIGKILL), then restarts them',
  kind: 'kill',
  verb: 'killed',
});
