// The library that is preloaded into a server. It replaces every call that waits, reads a clock, draws a random number
// or reaches another process, so that the server's behavior depends only on what the simulator gives it.
#pragma once
#include "../common/interpose.h"
#include "../kernel/kernel.h"
#include <sys/uio.h>

// NULL until this library's constructor has run. The constructors of other libraries run before it.
extern Kernel *kernel;
// The calling thread's task.
extern __thread int current __attribute__((tls_model("initial-exec")));

static inline int process_index(void) { return kernel->tasks[current].process; }
static inline Process *this_process(void) { return &kernel->processes[process_index()]; }
static inline int file_id(const File *file) { return file - kernel->files; }
static inline void watch(TaskSet *watchers) { watchers->words[current / 64] |= 1ULL << (current % 64); }
static inline Micros timespec_micros(const struct timespec *time) {
  return time->tv_sec * 1000000LL + (time->tv_nsec + 999) / 1000;
}

// waiting.c
void await_first_turn(int task);
bool wait_until(Micros deadline);
void take_time(Micros duration);
int refuse(const char *action);

// signals.c
bool deliver_signals(void);

// processes.c
bool await_exited_children(void);
_Noreturn void stop_server(void);

// descriptors.c
File *file_at(int fd);
int open_descriptor(int file, bool is_nonblocking);

// transfer.c
short ready_events(File *file);
ssize_t read_file(File *file, void *bytes, size_t size, int flags);
ssize_t write_file(File *file, const void *bytes, size_t size, int flags);

// polling.c
void forget_interests(int fd);
