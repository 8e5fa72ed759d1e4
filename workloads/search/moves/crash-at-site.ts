/** A node is held before the least-tried of its file operations, crashed, and started again. */

import { z } from 'zod';
import type { MoveContext } from '../play/state.ts';
import { type FieldsOf, type MoveDefinition, nameField } from './definition.ts';
import { crashAtSite, hasCrashSites, whyNoCrashSite } from './parts/crash-sites.ts';

const fields = {
  /** The names of the sites to choose from. Default: all. */
  sites: z.array(nameField).min(1).optional(),
};
type Move = FieldsOf<typeof fields>;

export const crashAtNextSite: MoveDefinition<'crash-at-site', typeof fields> = {
  name: 'crash-at-site',
  about: 'a node crashes at a file operation',
  fields,
  needs: [
    {
      text: '`survives` and a `dataFolder`',
      isMet: ({ controls, generation }) => hasCrashSites(controls, generation.crashes),
    },
  ],
  goal: { rounds: 'crashes at file operations', capability: 'crash-point' },
  // If no crash site comes, a node is only killed.
  wasMade: (faults) => faults.some(({ trap }) => trap?.site),
  play,
};

async function play({ search, tell }: MoveContext, { sites }: Move): Promise<void> {
  search.sites.ledger.only = sites;
  if (whyNoCrashSite(search, search.sites) !== undefined) return;
  await crashAtSite(search.sites, {
    ...search,
    leaderAmong: async (nodes) => search.leaders.among(nodes),
    allServe: () => search.allServeReads || search.generation.replicas === undefined,
    underLoad: (work) => work(),
    tellCrash: (what) => tell(`there is a crash at a file operation: ${what}`),
    tellPlainKill: (target) => tell(`there is a plain kill of ${target}, because no crash site came`),
  });
}
