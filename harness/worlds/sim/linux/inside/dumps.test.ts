import { expect, test } from 'vitest';
import { parseGoroutines, parseThreadDump } from './dumps.ts';

const go = `SIGSTKFLT: stack fault
PC=0x48d2a1 m=0 sigcode=0

goroutine 0 gp=0xc00200 m=0 mp=0xc007a0 [idle]:
runtime.futex(0xc008f8, 0x80, 0x0)
\truntime/sys_linux_amd64.s:569 +0x21 fp=0x5ffe sp=0x5ffe pc=0x48d2a1

goroutine 2 gp=0x21b7 m=nil [force gc (idle)]:
runtime.forcegchelper()
\truntime/proc.go:373 +0xb3
created by runtime.init.7 in goroutine 1
\truntime/proc.go:361 +0x1a

goroutine 18 gp=0x21b8 m=nil [sync.Mutex.Lock, 2 minutes, locked to thread]:
runtime.gopark(0x0?, 0x0?)
\truntime/proc.go:460 +0xce fp=0x21b7 sp=0x21b7 pc=0x4850ee
sync.(*Mutex).Lock(...)
\tsync/mutex.go:46
main.(*store[...]).put(0x21b7, {0x7a1f20, 0x3})
\t/my app/main.go:10 +0x25 fp=0x21b7 sp=0x21b7 pc=0x4850ee
main.main.gowrap1()
\t/my app/main.go:20 +0x25
created by main.main in goroutine 1
\t/my app/main.go:20 +0x4f

goroutine 5 [chan receive (nil chan)]:
main.wait()
\tmain.go:3 +0x1

rax    0xca
`;

const jvm = `Full thread dump OpenJDK 64-Bit Server VM (17.0.15+6 mixed mode):

"worker "1"" #12 prio=5 os_prio=0 cpu=0.01ms tid=0x1100 nid=0x1c waiting for monitor entry  [0x1100]
   java.lang.Thread.State: BLOCKED (on object monitor)
\tat Server.apply(Server.java:5)
\t- waiting to lock <0x00000000c0> (a java.lang.Class for Server)
\tat java.lang.Thread.run(java.base@17.0.15/Thread.java:840)

"Signal Dispatcher" #4 daemon prio=9 tid=0x1100 nid=0xc waiting on condition  [0x0000]
   java.lang.Thread.State: RUNNABLE

"VM Thread" os_prio=0 cpu=0.02ms tid=0x1100 nid=0x9 runnable

JNI global refs: 6, weak refs: 0

Found one Java-level deadlock:
"worker "1"":
\tat Server.apply(Server.java:5)
`;

test('goroutines keep their states and lines, without arguments or the runtime', () => {
  expect(parseGoroutines(go)).toEqual([
    {
      name: 'goroutine',
      state: 'sync.Mutex.Lock',
      frames: [
        { name: 'sync.(*Mutex).Lock', place: 'sync/mutex.go:46' },
        { name: 'main.(*store[...]).put', place: '/my app/main.go:10' },
        { name: 'created by main.main', place: '/my app/main.go:20' },
      ],
    },
    { name: 'goroutine', state: 'chan receive (nil chan)', frames: [{ name: 'main.wait', place: 'main.go:3' }] },
  ]);
});

test('a thread dump gives each Java thread once', () => {
  const frames = [
    { name: 'Server.apply', place: 'Server.java:5' },
    { name: 'java.lang.Thread.run', place: 'Thread.java:840' },
  ];
  expect(parseThreadDump(jvm)).toEqual([{ name: 'thread "worker "1""', state: 'BLOCKED', frames }]);
});
