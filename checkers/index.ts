// The factories of all general checkers, by name. To add a checker, write its file and add a line here.

import { answered } from './availability/answered.ts';
import { availability } from './availability/availability.ts';
import { backlog } from './availability/backlog.ts';
import { crashes } from './availability/crashes.ts';
import { goodput } from './availability/goodput.ts';
import { limits } from './availability/limits.ts';
import { okShare } from './availability/ok-share.ts';
import { progress } from './availability/progress.ts';
import { recovery } from './availability/recovery.ts';
import { served } from './availability/served.ts';
import { slo } from './availability/slo.ts';
import { agreement } from './consistency/agreement.ts';
import { causal } from './consistency/causal.ts';
import { convergence } from './consistency/convergence.ts';
import { counterSums } from './consistency/counter-sums.ts';
import { echoes } from './consistency/echoes.ts';
import { linearizable } from './consistency/linearizable.ts';
import { rows } from './consistency/rows.ts';
import { sessions } from './consistency/sessions.ts';
import { spread } from './consistency/spread.ts';
import { staleness } from './consistency/staleness.ts';
import { uniqueIds } from './consistency/unique-ids.ts';
import { balance } from './coordination/balance.ts';
import { deadlock } from './coordination/deadlock.ts';
import { electionStorm } from './coordination/election-storm.ts';
import { invariants } from './coordination/invariants.ts';
import { movement } from './coordination/movement.ts';
import { mutualExclusion } from './coordination/mutual-exclusion.ts';
import { needs } from './coordination/needs.ts';
import { overtaking } from './coordination/overtaking.ts';
import { selfReports } from './coordination/self-reports.ts';
import { splitBrain } from './coordination/split-brain.ts';
import { stateMachine } from './coordination/state-machine.ts';
import { dataLoss } from './durability/data-loss.ts';
import { effects } from './durability/effects.ts';
import { kafka } from './durability/kafka.ts';
import { replicas } from './replication/replicas.ts';
import { admission } from './traffic/admission.ts';
import { amplification } from './traffic/amplification.ts';
import { isolation } from './traffic/bulkhead.ts';
import { deadline } from './traffic/deadline.ts';
import { permits } from './traffic/permits.ts';
import { rates } from './traffic/rates.ts';
import { traffic } from './traffic/traffic.ts';
import { conservation } from './transactions/conservation.ts';
import { transactional } from './transactions/transactional.ts';
import { transfers } from './transactions/transfers.ts';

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
  slo,
  recovery,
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
  replicas,
  'counter-sums': counterSums,
  kafka,
  'ok-share': okShare,
  spread,
  traffic,
  needs,
  'self-reports': selfReports,
} as const;
