/** Advisory locks: those of `flock`, and the record locks of `fcntl`. The two kinds do not affect each other. */
import type { Inode } from './inode.ts';

export interface Lock {
  readonly kind: 'flock' | 'record';
  /** A process ID, or an open file. */
  readonly owner: number | object;
  readonly isExclusive: boolean;
  readonly start: number;
  /** Exclusive, and may be infinite. */
  readonly end: number;
}

export class Locks {
  private readonly byInode = new WeakMap<Inode, readonly Lock[]>();

  findConflict(inode: Inode, wanted: Lock): Lock | undefined {
    return this.on(inode).find(
      (held) => held.owner !== wanted.owner && overlap(held, wanted) && (held.isExclusive || wanted.isExclusive),
    );
  }

  /** Whether another one has a record lock anywhere in the file. */
  hasOtherOwner(inode: Inode, owner: Lock['owner']): boolean {
    return this.on(inode).some((held) => held.kind === 'record' && held.owner !== owner);
  }

  /** Replaces the owner's locks in the range. Returns false if another owner's lock is in the way. */
  acquire(inode: Inode, wanted: Lock): boolean {
    if (this.findConflict(inode, wanted) !== undefined) return false;
    this.release(inode, wanted);
    const adjoins = (held: Lock): boolean =>
      held.kind === wanted.kind &&
      held.owner === wanted.owner &&
      held.isExclusive === wanted.isExclusive &&
      (held.end === wanted.start || held.start === wanted.end);
    const joined = [wanted, ...this.on(inode).filter(adjoins)];
    const [start, end] = [Math.min(...joined.map((lock) => lock.start)), Math.max(...joined.map((lock) => lock.end))];
    this.byInode.set(inode, [...this.on(inode).filter((held) => !adjoins(held)), { ...wanted, start, end }]);
    return true;
  }

  release(inode: Inode, range: Lock): void {
    const remaining = this.on(inode).flatMap((held) => {
      if (held.owner !== range.owner || !overlap(held, range)) return [held];
      return [
        { ...held, end: range.start },
        { ...held, start: range.end },
      ].filter(({ start, end }) => start < end);
    });
    this.byInode.set(inode, remaining);
  }

  releaseAll(inode: Inode, owner: Lock['owner']): void {
    const remaining = this.byInode.get(inode)?.filter((held) => held.owner !== owner);
    if (remaining !== undefined) this.byInode.set(inode, remaining);
  }

  private on(inode: Inode): readonly Lock[] {
    return this.byInode.get(inode) ?? [];
  }
}

const overlap = (one: Lock, other: Lock): boolean =>
  one.kind === other.kind && one.start < other.end && other.start < one.end;
