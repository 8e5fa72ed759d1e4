/**
 * A service that runs wherever its group's leader is. It is written for one machine with a journal; here the journal is the group's,
 * and a failover is to it what a restart was.
 */

import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import type { Journal, openJournal } from '../../mechanisms/parts/journal.ts';
import type { Group } from './groups.ts';

export interface Standby {
  /** To be called often: begins to serve where the replica has come to lead. Returns the term in which it serves, or 0. */
  look(): number;
  onMessage: Node['onMessage'];
}

export type CreateService = (environment: Environment, open: typeof openJournal) => Node;

interface Reign {
  readonly term: number;
  readonly session: string;
  service?: Node;
}

export function createStandby(environment: Environment, group: Group, create: CreateService): Standby {
  const { timers, network, random } = environment;
  let current: Reign | undefined;
  const lasts = (reign: Reign): boolean => reign === current && reign.term === group.term();
  const end = (reign: Reign): void => {
    if (reign === current) current = undefined;
  };

  const serve = (reign: Reign, records: readonly Json[]): void => {
    let place = records.length;
    let opened = (): void => {};
    const journal: Journal = {
      append(record, durable) {
        if (!lasts(reign)) return;
        group.store(reign.session, place++, record, (isStored) => (isStored && lasts(reign) ? durable() : end(reign)));
      },
    };
    const fenced: Environment = {
      ...environment,
      timers: { ...timers, set: (name, after, handler) => timers.set(name, after, () => lasts(reign) && handler()) },
      network: { send: (to, body) => lasts(reign) && group.maySpeak() && network.send(to, body) },
    };
    reign.service = create(fenced, (_disk, _file, ready) => {
      opened = ready;
      return { journal, records };
    });
    reign.service.start();
    opened();
  };

  return {
    look() {
      const term = group.term();
      if (term === 0) current = undefined;
      else if (term !== current?.term) {
        const reign = { term, session: String(random.int(0, 2 ** 40)) };
        current = reign;
        group.load(reign.session, (records) =>
          records !== undefined && lasts(reign) ? serve(reign, records) : end(reign),
        );
      }
      return current?.service === undefined ? 0 : term;
    },
    onMessage: (from, body) => current?.service?.onMessage(from, body),
  };
}
