// Signals between the server's processes. They wait in the shared memory until the receiver has the turn.
#include "server.h"
#include <signal.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <unistd.h>

static bool runs_handler(int signal) {
  sigset_t blocked;
  struct sigaction action;
  sigprocmask(SIG_BLOCK, NULL, &blocked);
  sigaction(signal, NULL, &action);
  return !sigismember(&blocked, signal) && action.sa_handler != SIG_IGN && action.sa_handler != SIG_DFL;
}

// Returns true if a handler ran. Linux keeps a blocked signal until the thread unblocks it, which also happens in its
// turn.
bool deliver_signals(void) {
  Task *task = &kernel->tasks[current];
  if (task->alarm <= kernel->monotonic) {
    task->alarm = NEVER;
    this_process()->pending_signals |= signal_bit(SIGALRM);
  }
  bool has_handled = false;
  for (;;) {
    Process *process = this_process();
    uint64_t pending = process->pending_signals & ~process->signalfd_mask;
    if (pending == 0) return has_handled;
    int signal = __builtin_ctzll(pending) + 1;
    process->pending_signals &= ~signal_bit(signal);
    if (runs_handler(signal)) has_handled = true;
    raise(signal);
  }
}

static int find_process(pid_t pid) {
  for (int index = 0; index < kernel->task_limit; index++) {
    if (kernel->processes[index].state != PROCESS_FREE && kernel->processes[index].pid == pid) return index;
  }
  return -1;
}

// Reaches only this server's processes. A process group is taken to contain just its leader.
REPLACE int kill(pid_t pid, int signal) {
  int target = find_process(abs(pid));
  if (target < 0) return fail(ESRCH);
  Process *process = &kernel->processes[target];
  if (signal == 0 || process->state != PROCESS_ALIVE) return 0;
  if (signal == SIGKILL) {
    syscall(SYS_kill, process->real_pid, SIGKILL);
    end_process(kernel, target);
    if (process->parent == current) await_exited_children();
    return 0;
  }
  send_signal(kernel, target, signal);
  if (target == current) deliver_signals();
  return 0;
}

REPLACE int signalfd(int fd, const sigset_t *signals, int flags) {
  uint64_t mask = 0;
  for (int signal = 1; signal < 32; signal++) {
    if (sigismember(signals, signal)) mask |= signal_bit(signal);
  }
  this_process()->signalfd_mask = mask;
  return fd >= 0 ? fd : open_descriptor(create_file(kernel, FILE_SIGNALS), flags & SFD_NONBLOCK);
}

// Neither server uses a repeating timer.
REPLACE int setitimer(__itimer_which_t which, const struct itimerval *timer, struct itimerval *previous) {
  Micros delay = timer->it_value.tv_sec * 1000000LL + timer->it_value.tv_usec;
  kernel->tasks[process_index()].alarm = delay == 0 ? NEVER : kernel->monotonic + delay;
  if (previous != NULL) *previous = (struct itimerval){0};
  return 0;
}
