/** All system calls that the simulator performs for the kernel. */
import { Errno, type ErrorName, Missing } from '../abi.ts';
import { Halt } from '../halts.ts';
import { callNames } from '../x86-64.ts';
import { attributeCalls } from './attributes.ts';
import type { Call, Handlers, Reply } from './call.ts';
import { controlCalls } from './control.ts';
import { execCalls } from './exec.ts';
import { folderCalls } from './folders.ts';
import { identityCalls } from './identity.ts';
import { limitCalls } from './limits.ts';
import { mappingCalls } from './mapping.ts';
import { nameCalls } from './names.ts';
import { openCalls } from './open.ts';
import { contentCalls } from './read-write.ts';
import { statusCalls } from './status.ts';

const each = (names: string, handler: Handlers[string]): Handlers =>
  Object.fromEntries(names.split(' ').map((name) => [name, handler]));

const failWith = (error: ErrorName) => (): never => {
  throw new Errno(error);
};

const handlers: Handlers = {
  ...openCalls,
  ...contentCalls,
  ...mappingCalls,
  ...nameCalls,
  ...folderCalls,
  ...statusCalls,
  ...attributeCalls,
  ...controlCalls,
  ...execCalls,
  ...identityCalls,
  ...limitCalls,
  // These only affect speed. Memory is never swapped, and code takes no time.
  ...each('mlock mlock2 munlock mlockall munlockall', () => 0),
  ...each('sched_setaffinity sched_setscheduler sched_setparam setpriority ioprio_set', () => 0),
  // Every thread of glibc registers its list. It matters only if one dies while it holds a robust mutex.
  set_robust_list: () => 0,
  // C libraries and runtimes try these at their start, and then use an older call.
  ...each('clone3 rseq pidfd_open', failWith('ENOSYS')),
  // A container may not do these either.
  ...each('get_mempolicy set_mempolicy mbind perf_event_open bpf mount unshare setns', failWith('EPERM')),
  ...each('settimeofday clock_settime sethostname', failWith('EPERM')),
  ...each('shmget semget msgget', ({ number }) => {
    throw new Halt('shared-memory', number);
  }),
};

export function performCall(call: Call): Reply {
  const name = callNames.get(call.number) ?? `${call.number}`;
  try {
    const handler = handlers[name];
    if (handler === undefined) throw new Missing('ENOSYS');
    return handler(call);
  } catch (error) {
    if (error instanceof Missing) call.system.gaps.missingCall(name, error.detail);
    throw error;
  }
}
