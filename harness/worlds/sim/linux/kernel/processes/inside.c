// The commands with which the simulator looks inside a stopped run. `inside/inside.ts` sends them.
#include "../files/files.h"

// `inside/core-file.ts` decodes this.
typedef struct {
  long id, call; // the call is -1 unless the thread waits in one
  unsigned long thread_pointer;
  Registers registers;
} RegisterReport;

void list_registers(int process_id) {
  const Process *process = find_process(process_id);
  size_t count = 0;
  for (const Thread *thread = threads; thread != NULL; thread = thread->next) count += thread->process == process;
  // A new process has no real one until it has run.
  if (count == 0 || process->space->real_id == NULL) {
    NOTIFY(NOTICE_RESULT, 0);
    return;
  }
  Record *notice = add_notice(NOTICE_RESULT, VALUES(*process->space->real_id), count * sizeof(RegisterReport));
  RegisterReport *report = (RegisterReport *)notice->bytes;
  for (const Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process != process) continue;
    long call = thread->is_in_call && thread->state != RUNNABLE ? thread->call : -1;
    *report++ = (RegisterReport){thread->id, call, thread->context.thread_pointer, *thread->context.registers};
  }
}

// The run ends afterwards, so nothing is undone or released.
void isolate_process(int process_id, int signal) {
  Process *process = find_process(process_id);
  if (process == NULL) return;
  for (Thread *thread = threads; thread != NULL; thread = thread->next) thread->is_stopped = thread->process != process;
  // A script may have sent its output to a file or a pipe.
  for (int stream = 1; stream <= 2; stream++) install_at(process, stream, create_output(stream), 0);
  signal_from_outside(process_id, signal);
}
