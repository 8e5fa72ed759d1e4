// Threads take turns as processes do. That orders the work of Redis's background threads, and with it their
// allocations.
#include "server.h"
#include <pthread.h>
#include <semaphore.h>

enum { MUTEX_RETRY_MICROS = 50 };

typedef struct {
  pthread_t id;
  void *(*run)(void *);
  void *argument;
} Thread;

// By task.
static Thread threads[MAX_TASKS];

static bool wait_at(const void *address, Micros deadline) {
  kernel->tasks[current].address = address;
  bool is_uninterrupted = wait_until(deadline);
  kernel->tasks[current].address = NULL;
  return is_uninterrupted;
}

// Shared memory has the same address in all processes, because they are forks of one.
static int wake_at(const void *address) {
  for (int task = 0; kernel != NULL && task < kernel->task_limit; task++) {
    if (kernel->tasks[task].address == address) wake_task(kernel, task);
  }
  return 0;
}

static void finish_thread(int task) {
  kernel->tasks[task].state = TASK_FINISHED;
  wake_at(&threads[task]);
}

static void *run_thread(void *argument) {
  Thread *thread = argument;
  await_first_turn(thread - threads);
  void *result = thread->run(thread->argument);
  finish_thread(current);
  give_turn(kernel, next_runnable(kernel, current));
  return result;
}

REPLACE int pthread_create(pthread_t *id, const pthread_attr_t *attributes, void *(*run)(void *), void *argument) {
  int task = kernel == NULL ? -1 : create_task(kernel, process_index());
  if (task < 0) return EAGAIN;
  threads[task] = (Thread){.run = run, .argument = argument};
  int error = REAL(pthread_create)(id, attributes, run_thread, &threads[task]);
  if (error == 0) threads[task].id = *id;
  else kernel->tasks[task].state = TASK_FREE;
  return error;
}

static int task_of(pthread_t id) {
  for (int task = 0; task < kernel->task_limit; task++) {
    if (threads[task].run != NULL && pthread_equal(threads[task].id, id)) return task;
  }
  return -1;
}

// The thread just never gets another turn. Redis cancels its threads only to write a crash report.
REPLACE int pthread_cancel(pthread_t id) {
  int task = task_of(id);
  if (task < 0) return ESRCH;
  finish_thread(task);
  return 0;
}

REPLACE int pthread_join(pthread_t id, void **result) {
  int task = task_of(id);
  if (task < 0) return ESRCH;
  while (kernel->tasks[task].state != TASK_FINISHED) wait_at(&threads[task], NEVER);
  if (result != NULL) *result = NULL;
  return 0;
}

// A mutex is taken only if its owner gave up the turn while holding it. That is too rare to keep a list of waiters.
REPLACE int pthread_mutex_lock(pthread_mutex_t *mutex) {
  int error;
  while ((error = pthread_mutex_trylock(mutex)) == EBUSY) {
    if (kernel != NULL) take_time(MUTEX_RETRY_MICROS);
  }
  return error;
}

REPLACE int pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex) {
  pthread_mutex_unlock(mutex);
  wait_at(condition, NEVER);
  return pthread_mutex_lock(mutex);
}

REPLACE int pthread_cond_timedwait(pthread_cond_t *condition, pthread_mutex_t *mutex, const struct timespec *until) {
  Micros deadline = kernel->monotonic + timespec_micros(until) - kernel->wall;
  pthread_mutex_unlock(mutex);
  wait_at(condition, deadline);
  pthread_mutex_lock(mutex);
  return kernel->monotonic >= deadline ? ETIMEDOUT : 0;
}

REPLACE int pthread_cond_signal(pthread_cond_t *condition) { return wake_at(condition); }

REPLACE int pthread_cond_broadcast(pthread_cond_t *condition) { return wake_at(condition); }

REPLACE int sem_wait(sem_t *semaphore) {
  while (sem_trywait(semaphore) != 0) {
    if (!wait_at(semaphore, NEVER)) return fail(EINTR);
  }
  return 0;
}

REPLACE int sem_post(sem_t *semaphore) {
  wake_at(semaphore);
  return REAL(sem_post)(semaphore);
}
