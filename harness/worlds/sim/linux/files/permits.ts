/**
 * Decides which calls cannot fail, so that the kernel need not wait for their answers. A permit is for the writes, the seeks or the record locks
 * of one open file. It comes with the answer to such a call, and lasts until all permits are revoked.
 */

import type { Machine } from '../../programs/machine.ts';
import type { Link } from '../link/link.ts';
import type { Inode } from './inode.ts';
import type { Lock, Locks } from './locks.ts';

export class Permits {
  private readonly link: Link;
  private readonly machine: Machine;
  private readonly locks: Locks;
  private written = new WeakSet<Inode>();
  private lockers = new WeakMap<Inode, Lock['owner']>();
  private hasWriters = false;

  constructor(link: Link, machine: Machine, locks: Locks) {
    this.link = link;
    this.machine = machine;
    this.locks = locks;
  }

  /** A fault or a crash point is only ever set between two events. */
  beginEvent(): void {
    if (this.hasWriters && this.machine.mayRefuseWrites()) this.revoke();
  }

  wrote(inode: Inode): void {
    if (inode.memory !== undefined || this.machine.mayRefuseWrites()) return;
    this.written.add(inode);
    this.hasWriters = true;
    this.link.add('permit');
  }

  /** A mapping must show each write at once. */
  mapped(inode: Inode): void {
    if (this.written.has(inode)) this.revoke();
  }

  sought(): void {
    this.link.add('permit');
  }

  locked(inode: Inode, owner: Lock['owner']): void {
    if ((this.lockers.get(inode) ?? owner) !== owner) this.revoke();
    if (typeof owner !== 'number' || this.locks.hasOtherOwner(inode, owner)) return;
    this.lockers.set(inode, owner);
    this.link.add('permit');
  }

  private revoke(): void {
    this.written = new WeakSet();
    this.lockers = new WeakMap();
    this.hasWriters = false;
    this.link.add('revoke');
  }
}
