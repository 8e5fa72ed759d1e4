// All checkers by name, as makers: most take options, and have a default for each. A new one is a file and a line.
import { admission } from './admission.ts';
import { agreement } from './agreement.ts';
import { amplification } from './amplification.ts';
import { answered } from './answered.ts';
import { availability } from './availability.ts';
import { backlog } from './backlog.ts';
import { balance } from './balance.ts';
import { causal } from './causal.ts';
import { conservation } from './conservation.ts';
import { convergence } from './convergence.ts';
import { counterSums } from './counter-sums.ts';
import { crashes } from './crashes.ts';
import { dataLoss } from './data-loss.ts';
import { deadline } from './deadline.ts';
import { deadlock } from './deadlock.ts';
import { echoes } from './echoes.ts';
import { effects } from './effects.ts';
import { electionStorm } from './election-storm.ts';
import { goodput } from './goodput.ts';
import { invariants } from './invariants.ts';
import { isolation } from './isolation.ts';
import { kafka } from './kafka.ts';
import { limits } from './limits.ts';
import { linearizable } from './linearizable.ts';
import { movement } from './movement.ts';
import { mutualExclusion } from './mutual-exclusion.ts';
import { okShare } from './ok-share.ts';
import { overtaking } from './overtaking.ts';
import { permits } from './permits.ts';
import { progress } from './progress.ts';
import { rates } from './rates.ts';
import { rows } from './rows.ts';
import { served } from './served.ts';
import { sessions } from './sessions.ts';
import { splitBrain } from './split-brain.ts';
import { spread } from './spread.ts';
import { staleness } from './staleness.ts';
import { stateMachine } from './state-machine.ts';
import { traffic } from './traffic.ts';
import { transactional } from './transactional.ts';
import { transfers } from './transfers.ts';
import { uniqueIds } from './unique-ids.ts';

export const checkers = {
  linearizable,
  transactional,
  transfers,
  'data-loss': dataLoss,
  'split-brain': splitBrain,
  'election-storm': electionStorm,
  availability,
  crashes,
  invariants,
  progress,
  'mutual-exclusion': mutualExclusion,
  overtaking,
  deadlock,
  'state-machine': stateMachine,
  rates,
  limits,
  served,
  backlog,
  goodput,
  amplification,
  isolation,
  permits,
  deadline,
  admission,
  staleness,
  sessions,
  causal,
  rows,
  conservation,
  balance,
  movement,
  agreement,
  answered,
  effects,
  echoes,
  'unique-ids': uniqueIds,
  convergence,
  'counter-sums': counterSums,
  kafka,
  'ok-share': okShare,
  spread,
  traffic,
} as const;
