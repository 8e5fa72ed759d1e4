// Futexes. A waiting thread has the futex's address as its channel.
#include "processes.h"
#include <linux/futex.h>

static bool waits_at(const Thread *thread, const void *address, uint32_t bits) {
  return thread->channel == address && (thread->futex_bits & bits) && thread->process->space == current->process->space;
}

// Linux promises no order, so the seed chooses.
static Thread *pick_waiter(const void *address, uint32_t bits) {
  Thread *chosen = NULL;
  unsigned seen = 0;
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (waits_at(thread, address, bits) && random_below(++seen) == 0) chosen = thread;
  }
  return chosen;
}

long wake_futex(const void *address, int count, uint32_t bits) {
  long woken = 0;
  for (; woken < count; woken++) {
    Thread *thread = pick_waiter(address, bits);
    if (thread == NULL) break;
    wake(thread, 0);
  }
  return woken;
}

// Another process may have the same memory at another address. All its waiters wake up, and check their values again.
static void wake_other_processes(const void *address) {
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->call != SYS_futex || thread->state != INTERRUPTIBLE) continue;
    bool has_same_offset = (unsigned long)thread->channel % PAGE == (unsigned long)address % PAGE;
    if (has_same_offset && thread->process->space != current->process->space) wake(thread, 0);
  }
}

static long wait_futex(const int *address, int expected, Deadline deadline, uint32_t bits) {
  if (*address != expected) return -EAGAIN;
  current->futex_bits = bits;
  long result = block(address, deadline, INTERRUPTIBLE);
  return result == -EINTR && deadline.time == LONG_MAX ? -ERESTARTSYS : result;
}

static long requeue(const int *from, int wake_count, int move_count, const int *to) {
  long total = wake_futex(from, wake_count, FUTEX_BITSET_MATCH_ANY);
  for (Thread *thread = threads; thread != NULL && move_count > 0; thread = thread->next) {
    if (!waits_at(thread, from, FUTEX_BITSET_MATCH_ANY)) continue;
    thread->channel = to;
    move_count--;
    total++;
  }
  return total;
}

SYSCALL(futex, int *address, int operation, int value, const struct timespec *time, int *other, int third) {
  if (address == NULL) return -EFAULT;
  if ((unsigned long)address % sizeof *address != 0) return -EINVAL;
  int command = operation & FUTEX_CMD_MASK;
  clockid_t clock = operation & FUTEX_CLOCK_REALTIME ? CLOCK_REALTIME : CLOCK_MONOTONIC;
  uint32_t bits =
      command == FUTEX_WAIT_BITSET || command == FUTEX_WAKE_BITSET ? (uint32_t)third : FUTEX_BITSET_MATCH_ANY;
  if (bits == 0) return -EINVAL;
  switch (command) {
  case FUTEX_WAIT:
  case FUTEX_WAIT_BITSET:
    if (!is_valid_time(time)) return -EINVAL;
    if (command == FUTEX_WAIT || time == NULL) return wait_futex(address, value, after_timespec(time), bits);
    return wait_futex(address, value, (Deadline){from_timespec(*time), clock}, bits);
  case FUTEX_WAKE:
  case FUTEX_WAKE_BITSET:
    if (!(operation & FUTEX_PRIVATE_FLAG)) wake_other_processes(address);
    return wake_futex(address, MAX(value, 1), bits);
  case FUTEX_REQUEUE:
  case FUTEX_CMP_REQUEUE:
    if (command == FUTEX_CMP_REQUEUE && *address != third) return -EAGAIN;
    return requeue(address, value, (long)time, other);
  default:
    return missing("operation", command, ENOSYS);
  }
}
