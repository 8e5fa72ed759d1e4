// Parents and children: waiting for them, and what happens to one if the other ends.
#include "processes.h"
#include <sys/wait.h>

// Linux's own options, which not every C library names.
#define WAIT_OWN_THREAD 0x20000000U
#define WAIT_ALL 0x40000000U
#define WAIT_CLONES 0x80000000U
#define WAIT_OPTIONS (WNOHANG | WSTOPPED | WCONTINUED | WAIT_OWN_THREAD | WAIT_ALL | WAIT_CLONES)

bool is_selected(const Process *process, int selector) {
  if (selector > 0) return process->id == selector;
  return selector == -1 || process->group == (selector == 0 ? current->process->group : -(long)selector);
}

Signal status_signal_of(const Process *process) {
  int status = process->status;
  Signal signal = {SIGCHLD, CLD_KILLED, process->id, WTERMSIG(status), {process->uid}};
  if (WIFEXITED(status) || WIFSTOPPED(status)) {
    signal.code = WIFEXITED(status) ? CLD_EXITED : CLD_STOPPED;
    signal.status = WEXITSTATUS(status);
  } else if (WIFCONTINUED(status)) {
    signal.code = CLD_CONTINUED;
    signal.status = SIGCONT;
  }
  return signal;
}

static void reap(Process *process) {
  ASSERT(process->has_exited);
  UNLINK(processes, process, next);
  deallocate(process, sizeof *process);
}

static bool keeps_zombies(const Process *parent) {
  const SignalAction *action = &parent->actions[SIGCHLD];
  return action->handler != (unsigned long)SIG_IGN && !(action->flags & SA_NOCLDWAIT);
}

void report_exit(Process *process) {
  Process *parent = process->parent;
  if (parent != NULL) {
    wake_all(parent);
    Signal signal = status_signal_of(process);
    signal.number = process->exit_signal;
    if (signal.number != 0) signal_process(parent, signal);
  }
  if (parent == NULL || (process->exit_signal == SIGCHLD && !keeps_zombies(parent))) reap(process);
}

// PR_SET_PDEATHSIG concerns the thread that has created the child, and not its whole process.
static void lose_parent_thread(Process *child, int heir) {
  child->parent_thread = heir;
  if (child->parent_death_signal != 0) signal_process(child, own_signal(child->parent_death_signal, SI_USER));
}

void pass_on_children(const Thread *thread, int heir) {
  for (Process *child = processes; child != NULL; child = child->next) {
    if (child->parent == thread->process && child->parent_thread == thread->id) lose_parent_thread(child, heir);
  }
}

static bool supervises(const Process *parent, const Process *child) {
  return parent != NULL && parent->group != child->group && parent->session == child->session;
}

void orphan_children(const Process *parent) {
  Process *reaper = parent->parent;
  while (reaper != NULL && !reaper->is_subreaper) reaper = reaper->parent;
  for (Process *child = processes, *next; child != NULL; child = next) {
    next = child->next;
    if (child->parent != parent) continue;
    child->parent = reaper;
    child->exit_signal = SIGCHLD;
    lose_parent_thread(child, reaper == NULL ? INIT_ID : reaper->id);
    if (supervises(parent, child)) hang_up_if_stopped(child->group);
    if (child->has_exited) report_exit(child);
  }
  if (supervises(parent->parent, parent)) hang_up_if_stopped(parent->group);
}

static bool is_awaited(const Process *process, int selector, unsigned options) {
  if (process->parent != current->process || !is_selected(process, selector)) return false;
  if ((options & WAIT_OWN_THREAD) && process->parent_thread != current->id) return false;
  if (process->has_exited && !(options & WEXITED)) return false;
  return (options & WAIT_ALL) || (process->exit_signal != SIGCHLD) == ((options & WAIT_CLONES) != 0);
}

static bool has_news(const Process *child, unsigned options) {
  if (child->has_exited) return true;
  return child->status != 0 && (options & (WIFSTOPPED(child->status) ? WSTOPPED : WCONTINUED));
}

// With WNOHANG, `found` may stay null.
static long await_child(int selector, unsigned options, Process **found) {
  for (;;) {
    bool has_child = false;
    for (Process *process = processes; process != NULL; process = process->next) {
      if (!is_awaited(process, selector, options)) continue;
      has_child = true;
      if (has_news(process, options)) *found = process;
    }
    if (!has_child) return -ECHILD;
    if (*found != NULL || (options & WNOHANG)) return 0;
    if (block(current->process, NEVER, INTERRUPTIBLE) == -EINTR) return -ERESTARTSYS;
  }
}

static void take_news(Process *child, unsigned options, struct rusage *usage) {
  long cpu_time = child->cpu_time + child->children_cpu_time;
  if (usage != NULL) describe_usage(usage, cpu_time);
  if (options & WNOWAIT) return;
  child->status = 0;
  if (!child->has_exited) return;
  current->process->children_cpu_time += cpu_time;
  reap(child);
}

SYSCALL(wait4, int selector, int *status, unsigned options, struct rusage *usage) {
  if (options & ~WAIT_OPTIONS) return -EINVAL;
  Process *child = NULL;
  long result = await_child(selector, options | WEXITED, &child);
  if (child == NULL) return result;
  int id = child->id;
  if (status != NULL) *status = child->status;
  take_news(child, options, usage);
  return id;
}

SYSCALL(waitid, int kind, int id, siginfo_t *info, unsigned options, struct rusage *usage) {
  if ((options & ~(WAIT_OPTIONS | WEXITED | WNOWAIT)) || !(options & (WEXITED | WSTOPPED | WCONTINUED))) return -EINVAL;
  if (kind != P_ALL && !(kind == P_PID && id > 0) && !(kind == P_PGID && id >= 0)) return -EINVAL;
  int selector = kind == P_PID ? id : -id;
  Process *child = NULL;
  long result = await_child(kind == P_ALL ? -1 : selector, options, &child);
  if (result < 0) return result;
  if (info != NULL) *info = describe_signal(child == NULL ? (Signal){0} : status_signal_of(child));
  if (child != NULL) take_news(child, options, usage);
  return 0;
}
