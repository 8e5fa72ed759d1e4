/** write-file-atomic (https://github.com/npm/write-file-atomic). */
import { promisify } from 'node:util';
import type { FileAdapter } from './parts/adapter.ts';

interface WriteFileAtomic {
  (path: string, text: string, options: object, done: (error?: Error) => void): void;
  sync(path: string, text: string, options: object): void;
}

export const writeFileAtomic: FileAdapter = {
  name: 'write-file-atomic',
  version: '7.0.0',
  workload: 'atomic-file',
  options: { sync: [false, true] },
  bugs: [
    {
      name: 'no-fsync',
      about: 'the file is renamed before it is synced, so a power failure leaves it empty or torn',
      source: 'https://github.com/npm/write-file-atomic/commit/ae7c8a8',
      buggy: '1.3.1',
      fixed: '1.3.4',
      expect: ['torn-file'],
    },
  ],
  open({ load, options: { sync, ...options } }, path) {
    const write = load<WriteFileAtomic>('write-file-atomic');
    return async (text) => (sync ? write.sync(path, text, options) : promisify(write)(path, text, options));
  },
};
