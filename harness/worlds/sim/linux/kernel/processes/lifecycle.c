// The life of a process: start or fork, exec, and exit. The simulator loads its program.
#include "../files/files.h"
#include <sys/wait.h>

#define NOT_FOUND_STATUS (127 << 8)

Process *processes;

Process *find_process(int id) {
  Process *process = processes;
  while (process != NULL && process->id != id) process = process->next;
  return process;
}

static Process *create_process(int id, Space *space) {
  Process *process = allocate(sizeof *process);
  process->id = process->group = process->session = id;
  process->descriptor_limit = MAX_DESCRIPTORS;
  process->space = space;
  space->users++;
  process->next = processes;
  processes = process;
  return process;
}

static void load_program(void) {
  NOTIFY(NOTICE_LOAD, current->process->id);
  if (await_result(ask_simulator()) < 0) end_process(NOT_FOUND_STATUS);
}

void start_process(int id, bool prints) {
  Process *process = create_process(id, first_space);
  open_console(process, prints);
  create_thread(process, id, load_program);
}

Process *fork_process(bool shares_memory) {
  Process *parent = current->process;
  Process *child = create_process(next_id(), shares_memory ? parent->space : copy_space());
  child->parent = parent;
  child->group = parent->group;
  child->session = parent->session;
  child->descriptor_limit = parent->descriptor_limit;
  memcpy(child->actions, parent->actions, sizeof child->actions);
  inherit_descriptors(child);
  NOTIFY(NOTICE_FORKED, parent->id, child->id);
  return child;
}

static void resume_vfork_caller(Process *process) {
  finish_call(process->vfork_caller, 0);
  process->vfork_caller = 0;
}

void clear_process(void) {
  Process *process = current->process;
  end_other_threads();
  close_on_exec();
  delete_signal_timers();
  for (int number = 1; number <= SIGNAL_COUNT; number++) {
    if (process->actions[number].handler != (unsigned long)SIG_IGN) process->actions[number] = (SignalAction){0};
  }
  current->id = process->id;
  current->id_to_clear = NULL;
  current->signal_stack = (stack_t){0};
  if (process->space->users > 1) {
    process->space->users--;
    process->space = copy_space();
    process->space->users++;
    switch_to(current);
  }
  clear_memory();
  resume_vfork_caller(process);
}

void reap(Process *process) {
  UNLINK(processes, process, next);
  deallocate(process, sizeof *process);
}

Signal exit_signal_of(const Process *process) {
  int status = process->status;
  if (WIFEXITED(status)) return (Signal){SIGCHLD, CLD_EXITED, process->id, WEXITSTATUS(status)};
  return (Signal){SIGCHLD, CLD_KILLED, process->id, WTERMSIG(status)};
}

static void orphan_children(const Process *parent) {
  for (Process *process = processes, *next; process != NULL; process = next) {
    next = process->next;
    if (process->parent != parent) continue;
    process->parent = NULL;
    if (process->has_exited) reap(process);
  }
}

static bool keeps_zombies(const Process *parent) {
  const SignalAction *action = &parent->actions[SIGCHLD];
  return action->handler != (unsigned long)SIG_IGN && !(action->flags & SA_NOCLDWAIT);
}

void end_process(int status) {
  Process *process = current->process, *parent = process->parent;
  LOG(LOG_EXIT, status);
  end_other_threads();
  close_all_descriptors();
  disarm_timer(&process->alarm);
  delete_signal_timers();
  orphan_children(process);
  resume_vfork_caller(process);
  process->space->users--;
  process->has_exited = true;
  process->status = status;
  NOTIFY(NOTICE_EXITED, process->id, status);
  if (parent != NULL) {
    wake_all(parent);
    if (process->exit_signal == SIGCHLD) signal_process(parent, exit_signal_of(process));
  }
  if (parent == NULL || !keeps_zombies(parent)) reap(process);
  end_thread();
}
