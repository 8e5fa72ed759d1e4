// Conformance of what processes share: memory, semaphores, futexes and mutexes.
#include "cases.h"
#include <linux/futex.h>
#include <sys/sem.h>
#include <sys/shm.h>

static long attachments(int id) {
  struct shmid_ds status;
  return shmctl(id, IPC_STAT, &status) < 0 ? -1 : (long)status.shm_nattch;
}

static void await_waiter(volatile int *word) {
  while (syscall(SYS_futex, word, FUTEX_CMP_REQUEUE, 0, 1, word, *word) == 0) usleep(100);
}

CASE(segments) {
  SHOW(shmget(IPC_PRIVATE, 0, 0600));
  int id = shmget(IPC_PRIVATE, 10000, 0600);
  volatile int *first = shmat(id, NULL, 0), *second = shmat(id, NULL, SHM_RDONLY);
  // It now ends with its last attachment, so a failure leaves nothing on the host.
  SHOW(shmctl(id, IPC_RMID, NULL));
  first[2000] = 5;
  SHOW(second[2000]);
  SHOW(attachments(id));
  SHOW(shmat(id, (void *)first, 0));
  SHOW(shmdt((char *)first + 4096));
  SHOW(status_of(CHILD(*second, *(int *)second = 1)));

  pid_t child = CHILD(syscall(SYS_futex, second, FUTEX_WAIT, 0, NULL), first[1] = 7);
  await_waiter(first);
  SHOW(attachments(id));
  SHOW(syscall(SYS_futex, first + 1024, FUTEX_WAKE, 9));
  SHOW(syscall(SYS_futex, first, FUTEX_WAKE_PRIVATE, 9));
  SHOW(syscall(SYS_futex, first, FUTEX_WAKE, 9));
  SHOW(status_of(child));
  SHOW(first[1]);

  SHOW(munmap((char *)first + 4096, 4096));
  SHOW(attachments(id));
  SHOW(shmdt((void *)first));
  SHOW(attachments(id));
  SHOW(shmdt((void *)second));
  SHOW(attachments(id));
}

static int change(int id, int index, int amount, int flags) {
  return semop(id, &(struct sembuf){index, amount, flags}, 1);
}

CASE(semaphores) {
  int id = semget(IPC_PRIVATE, 2, 0600);
  SHOW(semctl(id, 0, SETALL, (unsigned short[]){1, 0}));
  SHOW(semop(id, (struct sembuf[]){{0, -1, 0}, {1, -1, IPC_NOWAIT}}, 2));
  SHOW(semctl(id, 0, GETVAL));
  SHOW(change(id, 2, 1, 0));
  SHOW(change(id, 0, 32767, 0));
  SHOW(semtimedop(id, &(struct sembuf){1, -1, 0}, 1, &(struct timespec){0, 1000}));

  pid_t holder = CHILD(change(id, 0, -1, SEM_UNDO), change(id, 1, 1, 0), pause());
  SHOW(change(id, 1, -1, 0));
  pid_t waiter = CHILD(change(id, 0, -1, 0));
  while (semctl(id, 0, GETNCNT) == 0) usleep(100);
  kill(holder, SIGKILL);
  SHOW(status_of(waiter));
  SHOW(semctl(id, 0, GETPID) == waiter);

  semctl(id, 0, SETVAL, 1);
  waiter = CHILD(change(id, 0, 0, 0), show("removed", change(id, 1, -1, 0)));
  while (semctl(id, 0, GETZCNT) == 0) usleep(100);
  // The value is 0 for only a moment.
  change(id, 0, -1, 0);
  change(id, 0, 1, 0);
  while (semctl(id, 1, GETNCNT) == 0) usleep(100);
  semctl(id, 0, IPC_RMID);
  SHOW(status_of(waiter));
  SHOW(change(id, 0, 1, 0));
}

// Keys belong to the whole host, so this runs only in the simulator.
CASE(ipc_keys) {
  SHOW(shmget(5, 4096, 0));
  SHOW(semget(5, 1, 0));
  pid_t child = CHILD(*(int *)shmat(shmget(5, 4096, IPC_CREAT), NULL, 0) = 7, semget(5, 1, IPC_CREAT));
  status_of(child);
  SHOW(*(int *)shmat(shmget(5, 0, 0), NULL, 0));
  SHOW(shmget(5, 8192, 0));
  SHOW(semget(5, 1, IPC_CREAT | IPC_EXCL));
}

typedef struct {
  pthread_mutex_t mutex;
  volatile int count, is_spinning;
} Shared;

static void count_up(Shared *shared) {
  for (int i = 0; i < 30; i++) {
    pthread_mutex_lock(&shared->mutex);
    int before = shared->count;
    sched_yield();
    shared->count = before + 1;
    pthread_mutex_unlock(&shared->mutex);
  }
}

static void *lock(void *mutex) {
  pthread_mutex_lock(mutex);
  return NULL;
}

static void try_mutex(Shared *shared, int protocol) {
  pthread_mutex_t *mutex = &shared->mutex;
  pthread_mutexattr_t attributes;
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setprotocol(&attributes, protocol);
  SHOW(pthread_mutex_init(mutex, &attributes));
  pid_t child = CHILD(count_up(shared));
  count_up(shared);
  status_of(child);
  SHOW(shared->count);

  child = CHILD(lock(mutex), shared->count = 0, usleep(2000), raise(SIGKILL));
  while (shared->count != 0) usleep(100);
  SHOW(pthread_mutex_lock(mutex) == EOWNERDEAD);
  SHOW(pthread_mutex_consistent(mutex) + pthread_mutex_unlock(mutex));
  pthread_t thread;
  pthread_create(&thread, NULL, lock, mutex);
  pthread_join(thread, NULL);
  SHOW(pthread_mutex_lock(mutex) == EOWNERDEAD);
  pthread_mutex_unlock(mutex);
}

CASE(mutexes) {
  Shared *shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  try_mutex(shared, PTHREAD_PRIO_NONE);
  try_mutex(shared, PTHREAD_PRIO_INHERIT);
  int word = 5;
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE_OP, 1, 1, &word, FUTEX_OP(FUTEX_OP_ADD, -2, FUTEX_OP_CMP_EQ, 5)));
  SHOW(word);

  shared->is_spinning = 1;
  pid_t child = CHILD(usleep(1000), shared->is_spinning = 0);
  while (shared->is_spinning) continue;
  SHOW(status_of(child));
}
