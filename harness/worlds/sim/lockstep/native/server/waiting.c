// Joins the lockstep, and gives up the turn whenever the server would block.
#include "server.h"
#include <sched.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

Kernel *kernel;
__thread int current;

int64_t clock_micros(clockid_t clock) {
  if (kernel == NULL) return 0;
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? kernel->wall : kernel->monotonic;
}

uint64_t *random_state(void) {
  static uint64_t before_start;
  return kernel == NULL ? &before_start : &kernel->random;
}

static void await_own_turn(void) {
  static __thread int cpu __attribute__((tls_model("initial-exec"))) = -1;
  await_turn(&kernel->tasks[current].turn, NULL);
  if (kernel->is_stopping) stop_server();
  if (cpu != kernel->cpu) stay_on_cpu(cpu = kernel->cpu);
}

void await_first_turn(int task) {
  current = task;
  await_own_turn();
}

__attribute__((constructor)) static void join(void) {
  Kernel *shared = mmap(NULL, sizeof(Kernel), PROT_READ | PROT_WRITE, MAP_SHARED, KERNEL_FD, 0);
  if (shared == MAP_FAILED) abort();
  close(KERNEL_FD);
  close(LIBRARY_FD);
  unsetenv("LD_PRELOAD");
  confine(ONLY_SERVES);
  kernel = shared;
  await_first_turn(0);
}

static void pass_turn(void) {
  int next = next_runnable(kernel, current);
  if (next == current) return;
  give_turn(kernel, next);
  await_own_turn();
}

// SIGCHLD is the only signal that Linux sends by itself, and it must not be handled out of turn.
static bool pass_turn_as_parent(void) {
  sigset_t child_signal, previous;
  sigemptyset(&child_signal);
  sigaddset(&child_signal, SIGCHLD);
  sigprocmask(SIG_BLOCK, &child_signal, &previous);
  pass_turn();
  kernel->tasks[current].state = TASK_RUNNABLE;
  bool has_child_exited = await_exited_children();
  sigprocmask(SIG_SETMASK, &previous, NULL);
  return has_child_exited && !sigismember(&previous, SIGCHLD);
}

// Lets others run until `deadline`, or until something wakes this task. Callers check their condition again, because a
// wake-up can be spurious. Returns false if a signal handler ran.
bool wait_until(Micros deadline) {
  int saved_errno = errno;
  bool is_main_thread = current == process_index();
  bool is_interrupted = false;
  kernel->tasks[current].state = TASK_WAITING;
  kernel->tasks[current].deadline = deadline;
  if (is_main_thread && this_process()->children > 0) is_interrupted = pass_turn_as_parent();
  else pass_turn();
  kernel->tasks[current].state = TASK_RUNNABLE;
  if (is_main_thread && deliver_signals()) is_interrupted = true;
  errno = saved_errno;
  return !is_interrupted;
}

// Waits for the whole duration, even if signals arrive.
void take_time(Micros duration) {
  Micros deadline = kernel->monotonic + duration;
  while (kernel->monotonic < deadline) wait_until(deadline);
}

// Makes the simulator end the run. `action` completes the sentence "The server tried to".
int refuse(const char *action) {
  emit(kernel, EVENT_UNSUPPORTED, 0, 0, action, strlen(action));
  return fail(EPERM);
}

REPLACE int nanosleep(const struct timespec *duration, struct timespec *remaining) {
  Micros deadline = kernel->monotonic + timespec_micros(duration);
  while (kernel->monotonic < deadline) {
    if (wait_until(deadline) || kernel->monotonic >= deadline) continue;
    Micros left = deadline - kernel->monotonic;
    if (remaining != NULL) *remaining = (struct timespec){left / 1000000, left % 1000000 * 1000};
    return fail(EINTR);
  }
  return 0;
}

REPLACE int usleep(useconds_t micros) {
  return nanosleep(&(struct timespec){micros / 1000000, micros % 1000000 * 1000}, NULL);
}

REPLACE unsigned sleep(unsigned seconds) {
  struct timespec remaining = {};
  nanosleep(&(struct timespec){seconds, 0}, &remaining);
  return remaining.tv_sec;
}

REPLACE int sched_yield(void) {
  if (kernel != NULL) take_time(1);
  return 0;
}
