import { expect, test } from 'vitest';
import { parseBacktraces } from './gdb.ts';

const output = `[New LWP 8]
#0  0x0000000000001010 in accept4 ()

Thread 2 (Thread 0x1100002086c0 (LWP 8)):
#0  0x0000000000001010 in accept4 ()
#1  0x0000000000009000 in Store::operator() (...) at src/store.cc:12
#2  0x0000000000009100 in server::main::h0123456789abcdef ()
#3  0x0000000000001020 in ?? ()
[New LWP 9]
#0  0x0000000000001010 in accept4 ()

Thread 1 (process 9 "postgres"):
#0  0x0000000000001010 in accept4 ()
`;

test('a native frame has its line, or else its library', () => {
  const stacks = parseBacktraces(output, [{ path: '/lib/libc.so.6', address: 0x1000, size: 0x1000, offset: 0x4000 }]);
  const first = { name: 'accept4', place: 'libc.so.6' };
  expect(Object.fromEntries(stacks)).toEqual({
    8: [
      first,
      { name: 'Store::operator()', place: 'src/store.cc:12' },
      { name: 'server::main' },
      { name: '??', place: 'libc.so.6+0x4020' },
    ],
    9: [first],
  });
});
