// Futexes that hold the ID of their owner: robust ones, and those with priority inheritance. No thread has a priority.
#include "processes.h"
#include <linux/futex.h>

static void wake_everyone(FutexKey key) {
  wake_futex(key, INT_MAX, FUTEX_BITSET_MATCH_ANY);
}

long try_futex(int *word) {
  int owner = *word & FUTEX_TID_MASK;
  if (owner == current->id) return -EDEADLK;
  if (owner != 0) return find_thread(owner) == NULL ? -ESRCH : -EAGAIN;
  *word |= current->id;
  return 0;
}

long lock_futex(int *word, FutexKey key, Deadline deadline) {
  for (;;) {
    long result = try_futex(word);
    if (result != -EAGAIN) return result;
    *word |= FUTEX_WAITERS;
    result = await_futex(key, deadline, FUTEX_BITSET_MATCH_ANY);
    if (result != 0) return result == -EINTR ? -ERESTARTNOINTR : result;
  }
}

// The waiters that lose the race mark the word again.
long unlock_futex(int *word, FutexKey key) {
  if ((*word & FUTEX_TID_MASK) != current->id) return -EPERM;
  *word = 0;
  wake_everyone(key);
  return 0;
}

// The lowest bit of a pointer in the list says which kind of mutex it is.
static struct robust_list *without_mark(const struct robust_list *entry) {
  return (struct robust_list *)((unsigned long)entry & ~1UL);
}

static void abandon(const struct robust_list *entry, long offset, int owner) {
  int *address = (int *)((char *)entry + offset), word;
  if (!copy_checked(&word, address, sizeof word)) return;
  if ((word & FUTEX_TID_MASK) == owner) {
    copy_checked(address, &(int){(word & FUTEX_WAITERS) | FUTEX_OWNER_DIED}, sizeof word);
  } else if (word != 0) { // At 0, it has unlocked the mutex, and may have died before it woke a waiter.
    return;
  }
  wake_everyone(futex_key(address, false));
}

void abandon_futexes(Thread *thread) {
  const struct robust_list_head *list = thread->robust_list;
  struct robust_list_head head;
  thread->robust_list = NULL;
  if (list == NULL || !copy_checked(&head, list, sizeof head)) return;
  struct robust_list link = head.list;
  for (int count = 0; count < ROBUST_LIST_LIMIT && without_mark(link.next) != &list->list; count++) {
    const struct robust_list *entry = without_mark(link.next);
    if (!copy_checked(&link, entry, sizeof link)) break;
    abandon(entry, head.futex_offset, thread->id);
  }
  if (head.list_op_pending != NULL) abandon(without_mark(head.list_op_pending), head.futex_offset, thread->id);
}

SYSCALL(set_robust_list, const void *list, size_t size) {
  if (size != sizeof(struct robust_list_head)) return -EINVAL;
  current->robust_list = list;
  return 0;
}

SYSCALL(get_robust_list, int id, const void **list, size_t *size) {
  const Thread *thread = id == 0 ? current : find_thread(id);
  if (thread == NULL) return -ESRCH;
  *list = thread->robust_list;
  *size = sizeof(struct robust_list_head);
  return 0;
}
