// The IDs of processes, groups and sessions, and stopping and continuing a process.
#include "processes.h"
#include <sys/wait.h>

#define STOPPED_STATUS 0x7f
#define CONTINUED_STATUS 0xffff

static void set_stop_signal(Process *process, int number) {
  process->stop_signal = number;
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process != process) continue;
    thread->is_stopped = number != 0;
    // It must not use up a wake-up that is meant for a thread that can run.
    if (thread->is_stopped) leave_futex(thread);
  }
}

static void report_change(Process *process, int status) {
  process->status = status;
  Process *parent = process->parent;
  if (parent == NULL) return;
  wake_all(parent);
  if (!(parent->actions[SIGCHLD].flags & SA_NOCLDSTOP)) signal_process(parent, status_signal_of(process));
}

// Whether the process has a parent that can continue its group, as a shell does.
static bool is_supervised(const Process *process) {
  const Process *parent = process->parent;
  if (process->has_exited) return false;
  if (parent == NULL) return process->session == INIT_ID;
  return parent->group != process->group && parent->session == process->session;
}

static bool is_orphaned(int group) {
  for (const Process *process = processes; process != NULL; process = process->next) {
    if (process->group == group && is_supervised(process)) return false;
  }
  return true;
}

// Other calls go on waiting, although Linux lets a few fail with EINTR, such as epoll_wait.
void stop_process(Process *process, int number) {
  if (process->stop_signal != 0 || (number != SIGSTOP && is_orphaned(process->group))) return;
  set_stop_signal(process, number);
  report_change(process, number << 8 | STOPPED_STATUS);
}

void continue_process(Process *process, int number) {
  if (process->stop_signal == 0) return;
  set_stop_signal(process, 0);
  process->status = 0;
  if (number == SIGCONT) report_change(process, CONTINUED_STATUS);
}

void hang_up_if_stopped(int group) {
  bool has_stopped = false;
  for (const Process *process = processes; process != NULL; process = process->next) {
    if (process->group == group && process->stop_signal != 0) has_stopped = true;
  }
  if (!has_stopped || !is_orphaned(group)) return;
  for (Process *process = processes; process != NULL; process = process->next) {
    if (process->group != group) continue;
    signal_process(process, (Signal){.number = SIGHUP, .code = SI_KERNEL});
    signal_process(process, (Signal){.number = SIGCONT, .code = SI_KERNEL});
  }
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
  if (id == INIT_ID) return INIT_ID;
  return process == NULL ? -ESRCH : process->group;
}

SYSCALL(getpgrp, void) {
  return current->process->group;
}

static const Process *find_member(int group) {
  const Process *process = processes;
  while (process != NULL && process->group != group) process = process->next;
  return process;
}

SYSCALL(setpgid, int id, int group) {
  Process *own = current->process, *process = process_or_own(id);
  if (group < 0) return -EINVAL;
  if (process == NULL || (process != own && process->parent != own)) return -ESRCH;
  if (process->session != own->session) return -EPERM;
  if (process != own && process->has_own_program) return -EACCES;
  if (process->session == process->id) return -EPERM;
  if (group == 0) group = process->id;
  const Process *member = find_member(group);
  if (group != process->id && (member == NULL || member->session != own->session)) return -EPERM;
  process->group = group;
  return 0;
}

SYSCALL(getsid, int id) {
  const Process *process = process_or_own(id);
  if (id == INIT_ID) return INIT_ID;
  return process == NULL ? -ESRCH : process->session;
}

SYSCALL(setsid, void) {
  Process *process = current->process;
  if (find_member(process->id) != NULL) return -EPERM;
  process->group = process->session = process->id;
  return process->id;
}
