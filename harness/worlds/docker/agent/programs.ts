/** The requests about the programs in a container: their assertions, and what they may reach. */

import { mainProcess } from './context.ts';
import { AssertionFiles } from './files/assertions.ts';
import { closeBoundary } from './network/boundary.ts';
import { confine } from './network/confinement.ts';
import type { AgentEvent, AgentRequest } from './protocol.ts';
import type { EngineCall } from './removal.ts';

type ProgramRequest = Extract<AgentRequest, { do: 'follow-assertions' | 'read-assertions' | 'confine' | 'boundary' }>;

export function createProgramRequests(
  call: EngineCall,
  emit: (event: AgentEvent) => void,
): (request: ProgramRequest) => Promise<object> {
  const assertionFiles = new AssertionFiles(call, emit);
  return async (request) => {
    const pid = request.do === 'confine' ? await mainProcess(call, request.container) : undefined;
    if (request.do === 'follow-assertions') await assertionFiles.follow(request);
    if (request.do === 'read-assertions') assertionFiles.readAll();
    if (request.do === 'confine' && pid !== undefined) await confine(pid, request.addresses);
    if (request.do === 'boundary') await closeBoundary(request, emit);
    return {};
  };
}
