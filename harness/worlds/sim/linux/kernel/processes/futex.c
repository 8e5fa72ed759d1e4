// Futexes, also in memory that several processes share.
#include "processes.h"
#include <linux/futex.h>

// The channel of all threads that wait for one.
static char any_futex;

FutexKey futex_key(const void *address, bool is_private) {
  const Region *region = is_private ? NULL : find_region((unsigned long)address);
  if (region == NULL) return (FutexKey){(long)current->process->space, (long)address};
  return (FutexKey){region->real_descriptor, region->offset + ((unsigned long)address - region->start)};
}

static bool waits_at(const Thread *thread, FutexKey key, uint32_t bits) {
  if (thread->channel != &any_futex) return false;
  return thread->futex.offset == key.offset && thread->futex.memory == key.memory && (thread->futex_bits & bits);
}

// Linux promises no order, so the seed chooses.
static Thread *pick_waiter(FutexKey key, uint32_t bits) {
  Thread *chosen = NULL;
  unsigned seen = 0;
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (waits_at(thread, key, bits) && random_below(++seen) == 0) chosen = thread;
  }
  return chosen;
}

long wake_futex(FutexKey key, int count, uint32_t bits) {
  long woken = 0;
  for (; woken < count; woken++) {
    Thread *thread = pick_waiter(key, bits);
    if (thread == NULL) break;
    wake(thread, 0);
  }
  return woken;
}

long await_futex(FutexKey key, Deadline deadline, uint32_t bits) {
  current->futex = key;
  current->futex_bits = bits;
  return block(&any_futex, deadline, INTERRUPTIBLE);
}

void leave_futex(Thread *thread) {
  if (thread->channel == &any_futex) wake(thread, -ERESTARTNOINTR);
}

static long requeue(FutexKey from, int wake_count, int move_count, FutexKey to) {
  if (wake_count < 0 || move_count < 0) return -EINVAL;
  long total = wake_futex(from, wake_count, FUTEX_BITSET_MATCH_ANY);
  for (Thread *thread = threads; thread != NULL && move_count > 0; thread = thread->next) {
    if (!waits_at(thread, from, FUTEX_BITSET_MATCH_ANY)) continue;
    thread->futex = to;
    move_count--;
    total++;
  }
  return total;
}

// Changes a word as FUTEX_WAKE_OP does. Returns whether its old value passed the comparison, or an error.
static long operate(int *word, int code) {
  unsigned operation = code >> 28 & 7, comparison = code >> 24 & 15;
  // These have 12 bits and a sign.
  int operand = (int)((unsigned)code << 8) >> 20, bound = (int)((unsigned)code << 20) >> 20;
  if (code >> 28 & FUTEX_OP_OPARG_SHIFT) operand = 1U << (operand & 31);
  int old = *word;
  // In the order of the constants FUTEX_OP_* and FUTEX_OP_CMP_*.
  const int values[] = {operand, (unsigned)old + operand, old | operand, old & ~operand, old ^ operand};
  const bool outcomes[] = {(old == bound), (old != bound), (old < bound),
                           (old <= bound), (old > bound),  (old >= bound)};
  if (operation >= COUNT_OF(values) || comparison >= COUNT_OF(outcomes)) return -ENOSYS;
  *word = values[operation];
  return outcomes[comparison];
}

// `time` is a count for the operations that have two futexes.
SYSCALL(futex, int *address, int operation, int value, const struct timespec *time, int *other, int third) {
  if ((unsigned long)address % sizeof *address != 0) return -EINVAL;
  int command = operation & FUTEX_CMD_MASK;
  bool is_private = operation & FUTEX_PRIVATE_FLAG;
  FutexKey key = futex_key(address, is_private);
  clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  uint32_t bits =
      command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET ? (uint32_t)third : FUTEX_BITSET_MATCH_ANY;
  if (bits == 0) return -EINVAL;
  switch (command) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET: {
    if (!is_valid_time(time)) return -EINVAL;
    if (*address != value) return -EAGAIN;
    long result = await_futex(key, command == FUTEX_WAIT ? after_timespec(time) : at_timespec(time, clock), bits);
    return result == -EINTR && time == NULL ? -ERESTARTSYS : result;
  }
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    return address == NULL && !is_private ? -EFAULT : wake_futex(key, MAX(value, 1), bits);
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE:
    if (command == FUTEX_CMP_REQUEUE && *address != third) return -EAGAIN;
    return requeue(key, value, (long)time, futex_key(other, is_private));
  case FUTEX_WAKE_OP: {
    long passes = operate(other, third);
    if (passes < 0) return passes;
    long woken = wake_futex(key, MAX(value, 1), bits);
    return woken + (passes ? wake_futex(futex_key(other, is_private), MAX((int)(long)time, 1), bits) : 0);
  }
  case FUTEX_LOCK_PI:
    return is_valid_time(time) ? lock_futex(address, key, at_timespec(time, CLOCK_REALTIME)) : -EINVAL;
  case FUTEX_TRYLOCK_PI:
    return try_futex(address);
  case FUTEX_UNLOCK_PI:
    return unlock_futex(address, key);
  case FUTEX_WAIT_REQUEUE_PI:
  case FUTEX_CMP_REQUEUE_PI:
    return missing("operation", command, ENOSYS);
  default: // The others are newer than the release that uname reports.
    return -ENOSYS;
  }
}
