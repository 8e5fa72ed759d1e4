// Keeps a simulator's thread and its kernels on one core. They never run together, and waking another core for each
// turn takes several times as long as the turn itself.
//
// Two simulators must not stay on the same core while another is idle. So the thread regularly lets go for a few
// turns, and then stays wherever the host has put it.
#include "addon.h"
#include <sched.h>
#include <unistd.h>

#define TURNS_PER_PERIOD 2048
#define FREE_TURNS 4

static __thread cpu_set_t allowed;
static __thread int own_core = -1;
static __thread unsigned turns;

static void bind_to_core(pid_t pid, int core) {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(core, &set);
  // A failure only costs speed.
  sched_setaffinity(pid, sizeof set, &set);
}

// Those that are forked later inherit the core.
static void bind_kernel(const Kernel *kernel, int core) {
  bind_to_core(kernel->pid, core);
  for (size_t i = 0; i < MAX_FORKS; i++) {
    // The program could have overwritten the list.
    pid_t pid = kernel->mailbox->forks[i];
    if (pid > 0 && getpgid(pid) == kernel->pid) bind_to_core(pid, core);
  }
}

void leave_core(void) {
  if (own_core >= 0) sched_setaffinity(0, sizeof allowed, &allowed);
  own_core = -1;
}

void share_core(Kernel *kernel) {
  if (turns++ % TURNS_PER_PERIOD < FREE_TURNS) {
    leave_core();
    return;
  }
  if (own_core < 0) {
    if (sched_getaffinity(0, sizeof allowed, &allowed) < 0) return;
    own_core = sched_getcpu();
    bind_to_core(0, own_core);
  }
  if (kernel->core != own_core) bind_kernel(kernel, own_core);
  kernel->core = own_core;
}
