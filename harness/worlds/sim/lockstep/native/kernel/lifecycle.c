// The process table, from fork to wait.
#include "kernel.h"
#include <string.h>

// Returns -1 if the table is full. A `parent` of -1 creates the server's first process, whose index is 0.
int create_process(Kernel *kernel, int parent) {
  int index = create_task(kernel, -1);
  if (index < 0) return -1;
  Process *process = &kernel->processes[index];
  memset(process, 0, offsetof(Process, files));
  process->state = PROCESS_ALIVE;
  process->pid = ++kernel->last_pid;
  process->parent = parent;
  if (parent < 0) return index;

  Process *source = &kernel->processes[parent];
  source->children++;
  process->descriptor_limit = source->descriptor_limit;
  for (int fd = 0; fd < source->descriptor_limit; fd++) {
    process->files[fd] = source->files[fd];
    if (source->files[fd] != 0) kernel->files[source->files[fd]].references++;
  }
  return index;
}

static void set_task_states(Kernel *kernel, int process, TaskState state) {
  for (Task *task = kernel->tasks; task < kernel->tasks + kernel->task_limit; task++) {
    if (task->state != TASK_FREE && task->process == process) task->state = state;
  }
}

// The real process may still exist for a moment. Its parent waits for that before it continues.
void end_process(Kernel *kernel, int index) {
  Process *process = &kernel->processes[index];
  for (int fd = 0; fd < process->descriptor_limit; fd++) {
    if (process->files[fd] != 0) release_file(kernel, process->files[fd]);
    process->files[fd] = 0;
  }
  set_task_states(kernel, index, TASK_FINISHED);
  process->state = PROCESS_EXITING;
  if (process->parent >= 0) wake_task(kernel, process->parent);
}

void free_process(Kernel *kernel, int index) {
  Process *process = &kernel->processes[index];
  set_task_states(kernel, index, TASK_FREE);
  kernel->processes[process->parent].children--;
  process->state = PROCESS_FREE;
}

// The main thread raises the signal for real in its next turn, so that no handler runs out of turn.
void send_signal(Kernel *kernel, int process, int signal) {
  kernel->processes[process].pending_signals |= signal_bit(signal);
  wake_task(kernel, process);
}
