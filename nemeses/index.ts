// The general-purpose nemeses, by name. A nemesis that is specific to one target belongs in `Target.nemeses`.

import { clock, drift } from './clock.ts';
import { dependency } from './dependency/dependency.ts';
import { crashPoint } from './disk/crash-point.ts';
import { diskNemeses } from './disk/disk.ts';
import { power } from './disk/power.ts';
import { churn } from './lifecycle/churn.ts';
import { crashLoop } from './lifecycle/crash-loop.ts';
import { kill } from './lifecycle/kill.ts';
import { cpu, files, memory } from './lifecycle/limits.ts';
import { killProcess, pauseProcess } from './lifecycle/one-process.ts';
import { pause } from './lifecycle/pause.ts';
import { rollingRestart, stop, wipe } from './lifecycle/stop.ts';
import { slowTakeover } from './lifecycle/takeover.ts';
import { upgrade } from './lifecycle/upgrade.ts';
import { thunderingHerd } from './load/herd.ts';
import { celebrity, hotKey } from './load/keys.ts';
import { lull } from './load/lull.ts';
import { overload } from './load/overload.ts';
import { membership } from './membership.ts';
import { clog, swizzle } from './network/clog.ts';
import { connectionExhaustion } from './network/connections.ts';
import { bandwidth, corrupt, duplicate, loss, reorder, slow } from './network/disturb.ts';
import { dns } from './network/dns.ts';
import { drip } from './network/drip.ts';
import { partition } from './network/partition.ts';
import { partitions } from './network/partitions.ts';
import { redeliver } from './network/redeliver.ts';
import { reset } from './network/reset.ts';
import { services } from './network/services.ts';
import { stall } from './network/stall.ts';
import { operator } from './operator.ts';

export const nemeses = {
  partition,
  partitions,
  kill,
  pause,
  clock,
  power,
  slow,
  loss,
  duplicate,
  redeliver,
  reorder,
  bandwidth,
  corrupt,
  clog,
  swizzle,
  drip,
  reset,
  stop,
  'rolling-restart': rollingRestart,
  upgrade,
  wipe,
  membership,
  drift,
  ...diskNemeses,
  'crash-point': crashPoint,
  'crash-loop': crashLoop,
  'connection-exhaustion': connectionExhaustion,
  overload,
  'hot-key': hotKey,
  celebrity,
  'thundering-herd': thunderingHerd,
  lull,
  cpu,
  memory,
  files,
  dependency,
  operator,
  services,
  churn,
  'slow-takeover': slowTakeover,
  stall,
  dns,
  'pause-process': pauseProcess,
  'kill-process': killProcess,
} as const;
