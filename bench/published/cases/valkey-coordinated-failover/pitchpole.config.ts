import type { ContractCall } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { command, waitForPromotion } from '../../kit/redis/client.ts';
import { servers, watched } from '../../kit/redis/sentinel.ts';
import { waitFor } from '../../kit/wait.ts';

/** Sentinel chooses the successor by the priorities, which it reads every 10 s. */
async function switchover(call: ContractCall<string>): Promise<void> {
  const { input, address } = call;
  const sentinel = (...words: string[]): Promise<string> => command(address('s1'), 'sentinel', ...words);
  const priorityOf = (node: string): number => (node === input ? 1 : 100);
  for (const node of servers) await command(address(node), 'config', 'set', 'replica-priority', priorityOf(node));
  const [, id] = /run_id:(\w+)/.exec(await command(address(input), 'info', 'server')) ?? [];
  await waitFor(`s1 to prefer ${input}`, 250, async () => {
    const replicas = (await sentinel('replicas', 'test')).matchAll(/runid,(\w*),.*?slave-priority,(\d+)/g);
    const preferred = [...replicas].filter(([, , priority]) => priority === '1');
    return preferred.length === 1 && preferred[0]?.[1] === id;
  });
  await sentinel('failover', 'test', 'coordinated');
  await waitForPromotion(call);
}

export default only(watched('address', { switchover }));
