/** All system calls that the simulator performs for the kernel. */
import { Errno, type ErrorName, Missing } from '../abi.ts';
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
import { schedulingCalls } from './scheduling.ts';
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
  ...schedulingCalls,
  // Memory is never swapped.
  ...each('mlock mlock2 munlock mlockall munlockall', () => 0),
  // These are newer than the release that `uname` reports, so programs must expect that they fail.
  ...each(
    'clone3 pidfd_open pidfd_getfd process_madvise process_mrelease futex_waitv memfd_secret',
    failWith('ENOSYS'),
  ),
  ...each('landlock_create_ruleset set_mempolicy_home_node', failWith('ENOSYS')),
  // Linux can be built without it. glibc tries it at its start.
  rseq: failWith('ENOSYS'),
  // The simulated processor has no protection keys.
  pkey_alloc: failWith('ENOSPC'),
  // A container may not do these either.
  ...each(
    'get_mempolicy set_mempolicy mbind move_pages migrate_pages perf_event_open bpf userfaultfd',
    failWith('EPERM'),
  ),
  ...each(
    'mount umount2 pivot_root unshare setns swapon swapoff reboot acct syslog iopl ioperm kcmp',
    failWith('EPERM'),
  ),
  ...each('settimeofday clock_settime sethostname setdomainname add_key request_key keyctl', failWith('EPERM')),
};

export function performCall(call: Call): Reply {
  const name = callNames.get(call.number) ?? `${call.number}`;
  call.system.options.startSaver?.called(call);
  try {
    const handler = handlers[name];
    if (handler === undefined) throw new Missing('ENOSYS');
    return handler(call);
  } catch (error) {
    if (error instanceof Missing) call.system.gaps.missingCall(name, error.detail);
    throw error;
  }
}
