/** Drops answers on their way to the clients, and then breaks their connections. */
import type { ProgramChannel } from '#harness/core/client-program/channel';
import { clientProgramId } from '#harness/core/client-program/model';
import type { ActiveFault } from '#harness/core/faults/cluster';
import type { FaultOf, FaultTable } from '#harness/core/faults/faults';
import { createAnswerLoss, longestSilence, lostAnswersEvidence } from '#harness/core/faults/lost-answers';
import type { Evidence, Nanos } from '#harness/core/model/types';
import { createRandom } from '#harness/core/util/random';
import type { ClusterParts, Injector } from './injector.ts';

export function lostAnswers(
  { clientPorts, clientProgram, recorder, agent, closed }: ClusterParts,
  { activeFault, lease }: Injector,
  sleep: (duration: Nanos) => Promise<void>,
): NonNullable<FaultTable['lost-answers']> {
  const random = createRandom(recorder.header.seed).split('lost answers');

  /** Drops all that the nodes send to the program for a moment, and resets its connections to them before any of that can arrive. */
  async function silence(program: ProgramChannel, { nodes }: FaultOf<'lost-answers'>): Promise<Evidence> {
    const cut = await lease({ kind: 'cut', drops: nodes.map((node) => [node, clientProgramId]) });
    await sleep(random.int(0, longestSilence));
    const affected = program.countOpenAt(nodes);
    const reset = await agent.prove({ do: 'reset', nodes: [clientProgramId], peers: nodes });
    const failed = [cut.evidence, reset, await cut.heal()].find(({ took }) => !took);
    return failed ?? lostAnswersEvidence(affected);
  }

  /** No relay is between a client program and the nodes, so `share` is that of the time. */
  function atProgram(program: ProgramChannel, fault: FaultOf<'lost-answers'>, evidence: Evidence): ActiveFault {
    const meanPause = ((longestSilence / 2) * (1 - fault.share)) / fault.share;
    let wake = (): void => {};
    let isHealed = false;
    async function repeat(): Promise<Evidence> {
      let affected = 0;
      while (!isHealed && !closed() && fault.share > 0) {
        const one = await silence(program, fault);
        if (!one.took) return one;
        affected += one.affected ?? 0;
        if (isHealed) break;
        await Promise.race([sleep(2 * meanPause * random.unit()), new Promise<void>((resolve) => (wake = resolve))]);
      }
      return lostAnswersEvidence(affected);
    }
    const ended = repeat();
    return activeFault(evidence, () => {
      isHealed = true;
      wake();
      return ended;
    });
  }

  return async (fault) => {
    const loss = createAnswerLoss(fault, random, (delay, action) => void sleep(delay).then(action));
    if (clientProgram !== undefined) return atProgram(clientProgram, fault, loss.evidence);
    if (!clientPorts.hasRelays) throw new Error('cannot lose answers here: this run has no relays for its clients');
    clientPorts.losses.add(loss);
    return activeFault(loss.evidence, async () => {
      clientPorts.losses.delete(loss);
      return loss.end();
    });
  };
}
