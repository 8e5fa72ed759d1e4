// The scheduler. One task runs at a time and hands the turn straight to the next, or to the simulator if all are
// waiting.
#include "kernel.h"
#include <errno.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

// Returns -1 if the table is full. A `process` of -1 makes the task the main thread of a new process.
int create_task(Kernel *kernel, int process) {
  for (int task = 0; task < MAX_TASKS; task++) {
    if (kernel->tasks[task].state != TASK_FREE) continue;
    kernel->tasks[task] =
        (Task){.state = TASK_RUNNABLE, .process = process < 0 ? task : process, .deadline = NEVER, .alarm = NEVER};
    if (task >= kernel->task_limit) kernel->task_limit = task + 1;
    return task;
  }
  return -1;
}

void wake_task(Kernel *kernel, int task) {
  if (kernel->tasks[task].state == TASK_WAITING) kernel->tasks[task].state = TASK_RUNNABLE;
}

// Empties the set. A task that still cannot continue adds itself again.
void wake_all(Kernel *kernel, TaskSet *tasks) {
  for (int word = 0; word * 64 < kernel->task_limit; word++) {
    for (uint64_t bits = tasks->words[word]; bits != 0; bits &= bits - 1)
      wake_task(kernel, word * 64 + __builtin_ctzll(bits));
    tasks->words[word] = 0;
  }
}

static Micros due_time(const Task *task) {
  if (task->state == TASK_RUNNABLE) return 0;
  if (task->state != TASK_WAITING) return NEVER;
  return task->deadline < task->alarm ? task->deadline : task->alarm;
}

// Round robin. Returns -1 if every task is waiting.
int next_runnable(Kernel *kernel, int after) {
  for (int left = kernel->task_limit, task = after; left > 0; left--) {
    if (++task >= kernel->task_limit) task = 0;
    if (due_time(&kernel->tasks[task]) <= kernel->monotonic) return task;
  }
  return -1;
}

Micros next_deadline(Kernel *kernel) {
  Micros earliest = NEVER;
  for (int task = 0; task < kernel->task_limit; task++) {
    Micros due = due_time(&kernel->tasks[task]);
    if (due < earliest) earliest = due;
  }
  return earliest;
}

// A `task` of -1 is the simulator. The caller must not touch the kernel again before its own turn.
void give_turn(Kernel *kernel, int task) {
  _Atomic int *turn = task < 0 ? &kernel->simulator_turn : &kernel->tasks[task].turn;
  kernel->running = task;
  *turn = 1;
  syscall(SYS_futex, turn, FUTEX_WAKE, 1, NULL, NULL, 0);
}

// Returns false after `timeout`, which may be NULL.
bool await_turn(_Atomic int *turn, const struct timespec *timeout) {
  while (!atomic_exchange(turn, 0)) {
    if (syscall(SYS_futex, turn, FUTEX_WAIT, 0, timeout, NULL, 0) < 0 && errno == ETIMEDOUT) return false;
  }
  return true;
}

// Linux wakes a thread on an idle CPU if there is one. Here that costs an interrupt and cold caches and gains nothing,
// because the thread that wakes it goes to sleep.
void stay_on_cpu(int cpu) {
  cpu_set_t only;
  CPU_ZERO(&only);
  CPU_SET(cpu, &only);
  sched_setaffinity(0, sizeof only, &only);
}
