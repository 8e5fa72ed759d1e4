/**
 * A stream on snapshots (P19 + P14): the nodes of `stream`, whose checkpoints are chains of a whole snapshot and changes. A processor
 * goes on from the last one that it can read, if need be from nothing: the sources have all that came after it.
 */

import type { NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings } from '../../../harness/core/model/settings.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { createProcessor } from '../../mechanisms/stream/processor.ts';
import { settingsOf, reference as stream } from '../../mechanisms/stream/settings.ts';
import { streamNode } from '../../mechanisms/stream/stream.ts';
import { withRole } from '../parts/host.ts';

const saving = {
  wholeEvery: 30,
  checksum: true,
  syncBeforeRemoving: true,
  deltasOnTheirBase: true,
  refusesToStartEmpty: false,
} as const;

export const reference = { ...stream, ...saving } as const;

export const recoverableStreamNode: NodeFactory = (environment, variant) => {
  if (environment.roles[environment.self] !== 'processor') return streamNode(environment, variant);
  const [sink] = withRole(environment, 'sink') as [NodeId];
  const settings = settingsOf(variant);
  return createProcessor(environment, withRole(environment, 'source'), sink, settings, {
    ...readSettings(saving, variant),
    snapshotEvery: settings.checkpointEvery,
  });
};
