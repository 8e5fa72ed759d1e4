/** TCP keep-alive. A probe is not a packet: it is answered if the peer can be reached in both directions. */
import type { Nanos } from '#harness/core/model/types';
import { type Alarm, createAlarm } from '../../scheduler.ts';
import type { Probes } from '../machine.ts';
import type { Socket } from './socket.ts';

/** libuv's settings. */
const defaultProbes: Probes = { interval: 1_000_000_000, count: 10 };

/** Probes the peer whenever the connection has been idle for `idle`, until the alarm is cancelled. */
export function startKeepAlive(socket: Socket, idle: Nanos, { interval, count } = defaultProbes): Alarm {
  const { scheduler, internet } = socket.host.kernel;
  let unanswered = 0;
  let answeredAt = scheduler.now;
  const alarm = createAlarm(scheduler, () => {
    const { host, peer, heardAt } = socket;
    const isDue = scheduler.now >= heardAt + idle && socket.sender.isIdle();
    if (isDue && !(internet.isReachable(host, peer.host) && internet.isReachable(peer.host, host))) {
      // A user timeout takes the place of the count, once a probe is unanswered.
      const { userTimeout } = socket.sender;
      const isOverdue = unanswered > 0 && scheduler.now - Math.max(heardAt, answeredAt) >= userTimeout;
      if (Number.isFinite(userTimeout) ? isOverdue : unanswered >= count) socket.fail('ETIMEDOUT');
      else alarm.set(scheduler.now + interval);
      unanswered++;
      return;
    }
    unanswered = 0;
    if (isDue) answeredAt = scheduler.now;
    if (isDue && !peer.isConnected()) peer.sendReset();
    alarm.set(Math.max(scheduler.now + interval, (isDue ? scheduler.now : heardAt) + idle));
  });
  alarm.set(scheduler.now + idle);
  return alarm;
}
