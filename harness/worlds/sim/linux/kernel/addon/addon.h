// The simulator's side of a kernel. This code runs in Node.js, with the C library.
#pragma once
#include "../mailbox.h"
#include <stdbool.h>
#include <sys/types.h>

typedef struct {
  Mailbox *mailbox; // null once the kernel is stopped
  pid_t pid;        // of its first process, and of the group of all
  int core;         // the one that its processes are bound to, or -1
  long next_tick;   // on the host's monotonic clock
} Kernel;

typedef enum { TURN_CAME, KERNEL_KILLED = -1, TICK_CAME = -2 } Awaited;

// process.c
// Returns 0 or an error number.
int launch_kernel(Kernel *kernel, const char *path);
Awaited await_turn(Kernel *kernel);
// Returns false if a process of the kernel was killed.
bool reap_processes(Kernel *kernel);
void pass_turn(Kernel *kernel);
void stop_kernel(Kernel *kernel);

// cores.c
void share_core(Kernel *kernel);
void leave_core(void);

// traps.c
// Call it in each thread before the others.
void prepare_traps(void);
// This trap ends with `exec`.
void trap_cpuid(bool is_on);
// A child process would inherit this one, and die of it.
void trap_clock(bool is_on);
