// The semaphores of System V. As on Linux, the thread that changes a value also completes the waits that it ends.
#include "ipc.h"
#include <linux/sem.h>

typedef struct {
  int value, last_user;
} Semaphore;

// What the exit of a process adds to each semaphore of a set.
typedef struct Undo {
  const Process *process;
  struct Undo *next;
  int amounts[];
} Undo;

typedef struct {
  IpcObject object;
  int count;
  long used_at;
  Undo *undos;
  Semaphore semaphores[];
} Set;

// A call of semop, on the stack of its thread. The set is that thread's channel.
struct SemaphoreCall {
  struct sembuf operations[SEMOPM];
  unsigned count;
  const struct sembuf *obstacle;
  unsigned long ticket;
};

#define MUST_WAIT 1

static IpcTable sets;

static size_t set_size(int count) {
  return sizeof(Set) + count * sizeof(Semaphore);
}

static size_t undo_size(const Set *set) {
  return sizeof(Undo) + set->count * sizeof(int);
}

static Undo *find_undo(const Set *set, const Process *process) {
  Undo *undo = set->undos;
  while (undo != NULL && undo->process != process) undo = undo->next;
  return undo;
}

static Undo *undo_of(Set *set, const Process *process) {
  Undo *undo = find_undo(set, process);
  if (undo != NULL) return undo;
  undo = allocate(undo_size(set));
  *undo = (Undo){process, set->undos};
  return set->undos = undo;
}

static void remove_undo(Set *set, Undo *undo) {
  UNLINK(set->undos, undo, next);
  deallocate(undo, undo_size(set));
}

// Performs all operations or none. Returns 0, an error or MUST_WAIT.
static long attempt(Set *set, SemaphoreCall *call, const Process *process) {
  const struct sembuf *first = call->operations, *end = first + call->count;
  for (const struct sembuf *each = first; each < end; each++) {
    int value = set->semaphores[each->sem_num].value + each->sem_op;
    for (const struct sembuf *earlier = first; earlier < each; earlier++) {
      if (earlier->sem_num == each->sem_num) value += earlier->sem_op;
    }
    if (value < 0 || (each->sem_op == 0 && value != 0)) {
      call->obstacle = each;
      return each->sem_flg & IPC_NOWAIT ? -EAGAIN : MUST_WAIT;
    }
    if (value > SEMVMX) return -ERANGE;
  }
  for (const struct sembuf *each = first; each < end; each++) {
    set->semaphores[each->sem_num].value += each->sem_op;
    set->semaphores[each->sem_num].last_user = process->id;
    if (each->sem_flg & SEM_UNDO) undo_of(set, process)->amounts[each->sem_num] -= each->sem_op;
  }
  set->used_at = wall_seconds();
  return 0;
}

// The thread that began to wait first, after the one with this ticket.
static Thread *next_waiter(const Set *set, unsigned long ticket) {
  Thread *first = NULL;
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->channel != set || thread->semaphore_call->ticket <= ticket) continue;
    if (first == NULL || thread->semaphore_call->ticket < first->semaphore_call->ticket) first = thread;
  }
  return first;
}

static void serve_waiters(Set *set) {
  for (Thread *thread = next_waiter(set, 0); thread != NULL;) {
    long result = attempt(set, thread->semaphore_call, thread->process);
    if (result != MUST_WAIT) wake(thread, result);
    // A success may end an earlier wait.
    thread = next_waiter(set, result == 0 ? 0 : thread->semaphore_call->ticket);
  }
}

void undo_semaphores(void) {
  for (Set *set = (Set *)sets.first; set != NULL; set = (Set *)set->object.next) {
    Undo *undo = find_undo(set, current->process);
    if (undo == NULL) continue;
    for (int i = 0; i < set->count; i++) {
      int value = MIN(MAX(set->semaphores[i].value + undo->amounts[i], 0), SEMVMX);
      if (undo->amounts[i] != 0) set->semaphores[i] = (Semaphore){value, current->process->id};
    }
    remove_undo(set, undo);
    serve_waiters(set);
  }
}

SYSCALL(semget, int key, int count, int flags) {
  if (count < 0 || count > SEMMSL) return -EINVAL;
  IpcObject *found;
  long error = find_ipc_key(&sets, key, flags, &found);
  if (error < 0) return error;
  if (found != NULL) return count > ((Set *)found)->count ? -EINVAL : found->id;
  if (count == 0) return -EINVAL;
  Set *set = allocate(set_size(count));
  set->count = count;
  return add_ipc_object(&sets, &set->object, key, flags);
}

SYSCALL(semtimedop, int id, const struct sembuf *operations, unsigned count, const struct timespec *timeout) {
  static unsigned long tickets;
  if (count > SEMOPM) return -E2BIG;
  if (count == 0 || !is_valid_time(timeout)) return -EINVAL;
  SemaphoreCall call = {.count = count, .ticket = ++tickets};
  if (!copy_checked(call.operations, operations, count * sizeof *operations)) return -EFAULT;
  Set *set = (Set *)find_ipc_object(&sets, id);
  if (set == NULL) return -EINVAL;
  for (unsigned i = 0; i < count; i++) {
    if (call.operations[i].sem_num >= set->count) return -EFBIG;
  }
  long result = attempt(set, &call, current->process);
  if (result == 0) serve_waiters(set);
  if (result != MUST_WAIT) return result;
  current->semaphore_call = &call;
  result = block(set, after_timespec(timeout), INTERRUPTIBLE);
  current->semaphore_call = NULL;
  return result == -ETIMEDOUT ? -EAGAIN : result;
}

SYSCALL(semop, int id, const struct sembuf *operations, unsigned count) {
  return sys_semtimedop(id, operations, count, NULL);
}

static long count_waiters(const Set *set, int index, bool for_zero) {
  long count = 0;
  for (const Thread *thread = threads; thread != NULL; thread = thread->next) {
    const struct sembuf *obstacle = thread->channel == set ? thread->semaphore_call->obstacle : NULL;
    if (obstacle != NULL && obstacle->sem_num == index && (obstacle->sem_op == 0) == for_zero) count++;
  }
  return count;
}

static long set_values(Set *set, int first, int count, const unsigned short *values) {
  for (int i = 0; i < count; i++) {
    if (values[i] > SEMVMX) return -ERANGE;
  }
  for (int i = 0; i < count; i++) {
    set->semaphores[first + i] = (Semaphore){values[i], current->process->id};
    for (Undo *undo = set->undos; undo != NULL; undo = undo->next) undo->amounts[first + i] = 0;
  }
  set->object.changed_at = wall_seconds();
  serve_waiters(set);
  return 0;
}

static void remove_set(Set *set) {
  for (Thread *thread = next_waiter(set, 0); thread != NULL; thread = next_waiter(set, 0)) wake(thread, -EIDRM);
  while (set->undos != NULL) remove_undo(set, set->undos);
  UNLINK(sets.first, &set->object, next);
  deallocate(set, set_size(set->count));
}

static long control_one(Set *set, int index, int command, int value) {
  if (index < 0 || index >= set->count) return -EINVAL;
  switch (command) {
  case GETVAL:
    return set->semaphores[index].value;
  case GETPID:
    return set->semaphores[index].last_user;
  case GETNCNT:
  case GETZCNT:
    return count_waiters(set, index, command == GETZCNT);
  case SETVAL:
    return value < 0 || value > SEMVMX ? -ERANGE : set_values(set, index, 1, &(unsigned short){value});
  default:
    return -EINVAL;
  }
}

SYSCALL(semctl, int id, int index, int command, void *argument) {
  if (command == IPC_INFO || (command >= SEM_STAT && command <= SEM_STAT_ANY)) {
    return missing("command", command, EINVAL);
  }
  Set *set = (Set *)find_ipc_object(&sets, id);
  if (set == NULL) return -EINVAL;
  struct semid64_ds *status = argument;
  switch (command) {
  case IPC_STAT:
    *status = (struct semid64_ds){
        .sem_perm = set->object.permissions,
        .sem_otime = set->used_at,
        .sem_ctime = set->object.changed_at,
        .sem_nsems = set->count,
    };
    return 0;
  case IPC_SET:
    set_ipc_permissions(&set->object, &status->sem_perm);
    return 0;
  case IPC_RMID:
    remove_set(set);
    return 0;
  case GETALL:
    for (int i = 0; i < set->count; i++) ((unsigned short *)argument)[i] = set->semaphores[i].value;
    return 0;
  case SETALL:
    return set_values(set, 0, set->count, argument);
  default:
    return control_one(set, index, command, (long)argument);
  }
}

bool has_semaphores(void) {
  return sets.first != NULL;
}
