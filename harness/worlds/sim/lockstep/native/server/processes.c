// fork, exit and wait, with process IDs that are the same in every run.
#include "server.h"
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

REPLACE pid_t getpid(void) { return kernel == NULL ? 1 : this_process()->pid; }

REPLACE pid_t getppid(void) {
  int parent = kernel == NULL ? -1 : this_process()->parent;
  return parent < 0 ? 0 : kernel->processes[parent].pid;
}

REPLACE pid_t fork(void) {
  int child = create_process(kernel, process_index());
  if (child < 0) return refuse("run more than 512 processes and threads");
  pid_t real_parent = kernel->processes[process_index()].real_pid;
  pid_t real_pid = REAL(fork)();
  if (real_pid == 0) {
    syscall(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    if (syscall(SYS_getppid) != real_parent) syscall(SYS_exit_group, 1);
    await_first_turn(child);
    return 0;
  }
  if (real_pid < 0) {
    end_process(kernel, child);
    free_process(kernel, child);
    return refuse("fork, which failed because this machine is out of memory or processes");
  }
  kernel->processes[child].real_pid = real_pid;
  return kernel->processes[child].pid;
}

// PostgreSQL would choose a signal that it can handle. A child that waits for its turn would then outlive kill -9.
REPLACE int prctl(int option, ...) {
  if (option == PR_SET_PDEATHSIG) return 0;
  unsigned long arguments[4];
  va_list rest;
  va_start(rest, option);
  for (int i = 0; i < 4; i++) arguments[i] = va_arg(rest, unsigned long);
  va_end(rest);
  return syscall(SYS_prctl, option, arguments[0], arguments[1], arguments[2], arguments[3]);
}

// The last act of a process. When the first process ends, the simulator ends the others.
static void leave(void) {
  if (kernel == NULL) return;
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, NULL);
  Kernel *shared = kernel;
  int index = process_index();
  end_process(shared, index);
  kernel = NULL;
  give_turn(shared, index == 0 ? -1 : next_runnable(shared, current));
}

__attribute__((destructor)) static void leave_at_exit(void) {
  fflush(NULL);
  leave();
}

REPLACE void _exit(int status) {
  leave();
  for (;;) syscall(SYS_exit_group, status);
}

static bool is_own_child(const Process *process) {
  return process->state != PROCESS_FREE && process->parent == process_index();
}

// Waits until the children that have left the lockstep are really gone, so that SIGCHLD arrives at a fixed point.
bool await_exited_children(void) {
  bool has_any = false;
  for (Process *child = kernel->processes; child < kernel->processes + kernel->task_limit; child++) {
    if (child->state != PROCESS_EXITING || !is_own_child(child)) continue;
    child->state = PROCESS_ZOMBIE;
    siginfo_t info;
    while (waitid(P_PID, child->real_pid, &info, WEXITED | WNOWAIT) < 0 && errno == EINTR) continue;
    has_any = true;
  }
  return has_any;
}

REPLACE pid_t waitpid(pid_t pid, int *status, int options) {
  for (;;) {
    bool has_match = false;
    for (int index = 0; index < kernel->task_limit; index++) {
      Process *child = &kernel->processes[index];
      if (!is_own_child(child) || (pid > 0 && child->pid != pid)) continue;
      has_match = true;
      if (child->state != PROCESS_ZOMBIE) continue;
      syscall(SYS_wait4, child->real_pid, status, 0, NULL);
      free_process(kernel, index);
      return child->pid;
    }
    if (!has_match) return fail(ECHILD);
    if (options & WNOHANG) return 0;
    wait_until(NEVER);
  }
}

// kill -9 of the whole server. The first process reaps the others, because a container's init process may never do so.
void stop_server(void) {
  sigset_t all;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, NULL);
  for (Process *child = kernel->processes; child < kernel->processes + kernel->task_limit; child++) {
    if (is_own_child(child) && child->real_pid > 0) syscall(SYS_kill, child->real_pid, SIGKILL);
  }
  while (syscall(SYS_wait4, -1, NULL, 0, NULL) > 0) continue;
  for (;;) syscall(SYS_exit_group, 0);
}

// Another program would run outside the lockstep, and on this machine instead of in a container.
static int refuse_command(const char *command) {
  char action[256];
  snprintf(action, sizeof action, "run the command `%.200s`", command);
  return refuse(action);
}

REPLACE int system(const char *command) { return refuse_command(command); }

REPLACE int execve(const char *path, char *const arguments[], char *const environment[]) {
  return refuse_command(path);
}

REPLACE FILE *popen(const char *command, const char *mode) {
  refuse_command(command);
  return NULL;
}
