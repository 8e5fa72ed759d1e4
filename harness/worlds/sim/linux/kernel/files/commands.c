// The simulator's commands that open files, and those that ask for the contents of /proc.
#include "files.h"

#define CREATION_FLAGS (O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY)

// `proc/kernel-state.ts` decodes these.
typedef struct {
  long handle;
  int descriptor, flags;
  char name[16];
} DescriptorState;

typedef struct {
  int id, state;
  uint64_t pending, blocked, ignored, caught;
  long cpu_time;
  char name[16];
} ThreadReport;

long opened_descriptor;

static long install_opened(int handle, int flags, long pipe_inode) {
  flags &= ~CREATION_FLAGS;
  File *file = pipe_inode == 0 ? create_stored_file(flags) : open_named_pipe(pipe_inode, flags);
  file->handle = handle;
  return install(file, flags);
}

// Opens /proc/PID/fd/N for a file that is not the simulator's. Process 1 has only the console.
static long reopen(int descriptor, int flags, const Process *process) {
  flags &= ~CREATION_FLAGS;
  if (process == NULL) return install(create_output(descriptor), flags);
  File *old = process->descriptors[descriptor].file;
  File *file = reopen_pipe(old, flags);
  if (file == NULL) file = reopen_output(old);
  return file == NULL ? -ENXIO : install(file, flags);
}

static void list_descriptors(const Process *process) {
  size_t count = 0;
  for (int i = 0; i < process->descriptor_count; i++) count += process->descriptors[i].file != NULL;
  DescriptorState *state = (DescriptorState *)add_notice(NOTICE_RESULT, VALUES(0), count * sizeof *state)->bytes;
  for (int i = 0; i < process->descriptor_count; i++) {
    const Descriptor *entry = &process->descriptors[i];
    if (entry->file == NULL) continue;
    const char *name = entry->file->type->name;
    *state = (DescriptorState){describe_file(entry->file), i, entry->file->flags, {0}};
    if (entry->closes_on_exec) state->flags |= O_CLOEXEC;
    if (name != NULL) memcpy(state->name, name, strlen(name));
    state++;
  }
}

static void list_threads(const Process *process) {
  uint64_t ignored = 0, caught = 0;
  for (int number = 1; number <= SIGNAL_COUNT; number++) {
    unsigned long handler = process->actions[number].handler;
    if (handler == (unsigned long)SIG_IGN) ignored |= SIGNAL_BIT(number);
    if (handler > (unsigned long)SIG_IGN) caught |= SIGNAL_BIT(number);
  }
  size_t count = 0;
  for (const Thread *thread = threads; thread != NULL; thread = thread->next) count += thread->process == process;
  bool has_alarm = false;
  for (size_t i = 0; i < COUNT_OF(process->alarms); i++) has_alarm |= process->alarms[i].timer.is_armed;
  int parent = process->parent == NULL ? 1 : process->parent->id;
  bool has_ipc = has_segments() || has_semaphores();
  Values family = VALUES(parent, process->group, process->session, process->cpu_time, has_alarm, has_ipc);
  ThreadReport *report = (ThreadReport *)add_notice(NOTICE_RESULT, family, count * sizeof *report)->bytes;
  for (const Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process != process) continue;
    int state = thread->state == RUNNABLE ? 'R' : 'S';
    if (process->stop_signal != 0) state = 'T';
    *report =
        (ThreadReport){thread->id, state, thread->pending.set, thread->mask, ignored, caught, thread->cpu_time, {0}};
    memcpy(report++->name, thread->name, sizeof thread->name);
  }
}

void obey_file_command(const Record *command) {
  const long *values = command->values;
  switch (command->type) {
  case COMMAND_INSTALL:
    opened_descriptor = install_opened(values[0], values[1], values[2]);
    break;
  case COMMAND_DUPLICATE:
    opened_descriptor = reopen(values[0], values[1], find_process(values[2]));
    break;
  default: {
    // The simulator knows a process that it has started before the kernel does.
    const Process *process = find_process(values[0]);
    if (process == NULL) {
      NOTIFY(NOTICE_RESULT, -ENOENT);
    } else if (command->type == COMMAND_DESCRIPTORS) {
      list_descriptors(process);
    } else {
      list_threads(process);
    }
  }
  }
}
