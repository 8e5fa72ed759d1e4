// Waiting for children, and the IDs of processes, groups and sessions.
#include "processes.h"
#include <sys/resource.h>
#include <sys/wait.h>

// Processes without a parent seem to be children of an init process.
#define INIT_ID 1

// `selector` is the first argument of waitpid.
static bool is_selected(const Process *process, int selector) {
  if (selector > 0) return process->id == selector;
  return selector == -1 || process->group == (selector == 0 ? current->process->group : -selector);
}

// With WNOHANG, `found` may stay null.
static long await_child(int selector, int options, Process **found) {
  for (;;) {
    bool has_child = false;
    for (Process *process = processes; process != NULL; process = process->next) {
      if (process->parent != current->process || !is_selected(process, selector)) continue;
      has_child = true;
      if (process->has_exited) *found = process;
    }
    if (!has_child) return -ECHILD;
    if (*found != NULL || (options & WNOHANG)) return 0;
    if (block(current->process, NEVER, INTERRUPTIBLE) == -EINTR) return -ERESTARTSYS;
  }
}

static void clear_usage(struct rusage *usage) {
  // A C library may declare more fields than Linux fills.
  if (usage != NULL) memset(usage, 0, offsetof(struct rusage, ru_nivcsw) + sizeof usage->ru_nivcsw);
}

SYSCALL(wait4, int selector, int *status, int options, struct rusage *usage) {
  Process *child = NULL;
  long result = await_child(selector, options, &child);
  if (child == NULL) return result;
  int id = child->id;
  if (status != NULL) *status = child->status;
  clear_usage(usage);
  reap(child);
  return id;
}

SYSCALL(waitid, int kind, int id, siginfo_t *info, int options, struct rusage *usage) {
  if (kind != P_ALL && kind != P_PID && kind != P_PGID) return -EINVAL;
  if (!(options & WEXITED)) return missing("options", options, EINVAL);
  int selector = kind == P_PID ? id : -id;
  Process *child = NULL;
  long result = await_child(kind == P_ALL ? -1 : selector, options, &child);
  if (result < 0) return result;
  if (info != NULL) *info = describe_signal(child == NULL ? (Signal){0} : exit_signal_of(child));
  clear_usage(usage);
  if (child != NULL && !(options & WNOWAIT)) reap(child);
  return 0;
}

SYSCALL(kill, int selector, unsigned number) {
  if (number > SIGNAL_COUNT) return -EINVAL;
  if (number == SIGSTOP) return missing("signal", number, EINVAL);
  long result = selector == INIT_ID ? 0 : -ESRCH;
  for (Process *process = processes; process != NULL; process = process->next) {
    if (!is_selected(process, selector) || (selector == -1 && process == current->process)) continue;
    if (number != 0) signal_process(process, (Signal){number, SI_USER, current->process->id, 0});
    result = 0;
  }
  return result;
}

static Process *process_or_own(int id) {
  return id == 0 ? current->process : find_process(id);
}

SYSCALL(getpid, void) {
  return current->process->id;
}

SYSCALL(getppid, void) {
  const Process *parent = current->process->parent;
  return parent == NULL ? INIT_ID : parent->id;
}

SYSCALL(getpgid, int id) {
  const Process *process = process_or_own(id);
  return process == NULL ? -ESRCH : process->group;
}

SYSCALL(getpgrp, void) {
  return current->process->group;
}

SYSCALL(setpgid, int id, int group) {
  Process *process = process_or_own(id);
  if (group < 0) return -EINVAL;
  if (process == NULL) return -ESRCH;
  process->group = group == 0 ? process->id : group;
  return 0;
}

SYSCALL(getsid, int id) {
  const Process *process = process_or_own(id);
  return process == NULL ? -ESRCH : process->session;
}

SYSCALL(setsid, void) {
  Process *process = current->process;
  if (process->group == process->id) return -EPERM;
  process->group = process->session = process->id;
  return process->id;
}
