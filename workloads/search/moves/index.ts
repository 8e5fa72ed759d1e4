/** Every move of the search. `definition.ts` says how one is written. */

export { callEach } from './call-each.ts';
export { changeMembers } from './change-members.ts';
export { crashAtNextSite } from './crash-at-site.ts';
export { cut } from './cut.ts';
export { damage } from './damage.ts';
export { fault } from './fault.ts';
export { flood } from './flood.ts';
export { hold } from './hold.ts';
export { hook } from './hook.ts';
export { leave } from './leave.ts';
export { loseAnswers } from './lose-answers.ts';
export { breakDns, lateDns } from './machine/dns.ts';
export { fillDisk } from './machine/fill-disk.ts';
export { hangDisk } from './machine/hang-disk.ts';
export { killProcess, pauseProcess } from './machine/one-process.ts';
export { throttle } from './machine/throttle.ts';
export { restart } from './restart.ts';
export { restartWithout } from './restart-without.ts';
export { comeBack } from './return.ts';
export { roll } from './roll.ts';
export { send } from './send.ts';
export { silence } from './silence.ts';
export { slow } from './slow.ts';
export { stall } from './stall.ts';
export { upgrade } from './upgrade.ts';
