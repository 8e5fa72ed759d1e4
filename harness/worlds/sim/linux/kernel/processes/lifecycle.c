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

Process *process_or_own(int id) {
  return id == 0 ? current->process : find_process(id);
}

static Process *create_process(int id, Space *space) {
  Process *process = allocate(sizeof *process);
  process->id = process->group = id;
  process->session = INIT_ID;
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
  learn_identity();
}

void start_process(int id, bool prints, bool has_input) {
  Process *process = create_process(id, create_space());
  open_console(process, prints, has_input);
  create_thread(process, id, load_program);
}

Process *fork_process(bool shares_memory) {
  Process *parent = current->process;
  Process *child = create_process(next_id(), shares_memory ? parent->space : copy_space());
  child->parent = parent;
  child->parent_thread = current->id;
  child->uid = parent->uid;
  child->gid = parent->gid;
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

// What exec and exit have in common.
static void end_program(void) {
  // A fault from here on could not be undone.
  current->is_in_call = false;
  end_other_threads();
  abandon_futexes(current);
  delete_signal_timers();
  destroy_aio_contexts();
}

void clear_process(void) {
  Process *process = current->process;
  end_program();
  close_on_exec();
  process->has_own_program = true;
  current->name[0] = '\0';
  for (int number = 1; number <= SIGNAL_COUNT; number++) {
    if (process->actions[number].handler != (unsigned long)SIG_IGN) process->actions[number] = (SignalAction){0};
  }
  current->id = process->id;
  current->id_to_clear = NULL;
  current->signal_stack = (stack_t){0};
  if (process->space->users > 1) {
    process->space->users--;
    bool has_shared_files = process->space->layout.has_shared_files;
    process->space = create_space();
    process->space->users++;
    // The simulator must hear that they are gone.
    process->space->layout.has_shared_files = has_shared_files;
    switch_to(current);
  }
  clear_memory();
  resume_vfork_caller(process);
}

void end_process(int status) {
  Process *process = current->process;
  ASSERT(!process->has_exited && process->space->users > 0);
  LOG(LOG_EXIT, status);
  end_program();
  close_all_descriptors();
  for (size_t i = 0; i < COUNT_OF(process->alarms); i++) disarm_timer(&process->alarms[i].timer);
  undo_semaphores();
  if (--process->space->users == 0) remove_regions(0, KERNEL_CODE);
  process->has_exited = true;
  process->stop_signal = 0;
  process->status = status;
  drop_pending(&process->pending, ALL_SIGNALS);
  orphan_children(process);
  resume_vfork_caller(process);
  NOTIFY(NOTICE_EXITED, process->id, status, process->was_told_to_abort);
  report_exit(process);
  end_thread();
}
