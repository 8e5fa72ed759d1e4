// Lets a server run until all of its tasks wait. No simulated time passes meanwhile.
#include "server.h"
#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum { CHECK_INTERVAL_MS = 50 };

// A process that has died stays a zombie, because its parent cannot reap it without the turn.
static bool has_died(pid_t pid) {
  char path[32], status[512] = "";
  snprintf(path, sizeof path, "/proc/%d/stat", pid);
  FILE *file = fopen(path, "re");
  if (file == NULL) return errno == ENOENT;
  char *name_end = fgets(status, sizeof status, file) == NULL ? NULL : strrchr(status, ')');
  fclose(file);
  return name_end != NULL && name_end[2] == 'Z';
}

// A process that a signal kills cannot pass the turn on. Returns true if the simulator has taken it back for that
// reason.
static bool reclaim_turn(Kernel *kernel) {
  int task = kernel->running;
  if (task < 0) return false;
  int process = kernel->tasks[task].process;
  if (!has_died(kernel->processes[process].real_pid) || kernel->running != task) return false;
  end_process(kernel, process);
  kernel->running = -1;
  return true;
}

// Returns false if the turn does not come back in time.
static bool run_task(Kernel *kernel, int task, int timeout_ms) {
  const struct timespec interval = {0, CHECK_INTERVAL_MS * 1000000L};
  give_turn(kernel, task);
  // Counting intervals, instead of reading a clock, leaves out the time in which pitchpole was suspended.
  for (int waited_ms = 0; waited_ms < timeout_ms; waited_ms += CHECK_INTERVAL_MS) {
    if (await_turn(&kernel->simulator_turn, &interval) || reclaim_turn(kernel)) return true;
  }
  return false;
}

// Between steps the simulator's thread is free to move, so that parallel runs spread over the CPUs.
static bool run_on_this_cpu(Kernel *kernel, int task, int timeout_ms) {
  cpu_set_t allowed;
  bool can_restore = sched_getaffinity(0, sizeof allowed, &allowed) == 0;
  kernel->cpu = sched_getcpu();
  if (can_restore) stay_on_cpu(kernel->cpu);
  bool is_back = run_task(kernel, task, timeout_ms);
  if (can_restore) sched_setaffinity(0, sizeof allowed, &allowed);
  return is_back;
}

StepResult step_server(Server *server, int timeout_ms) {
  Kernel *kernel = server->kernel;
  while (kernel->processes[0].state == PROCESS_ALIVE) {
    int task = next_runnable(kernel, -1);
    if (task < 0) return STEP_WAITING;
    if (!run_on_this_cpu(kernel, task, timeout_ms)) return STEP_HUNG;
  }
  while (server->pid != 0 && waitpid(server->pid, &server->status, 0) < 0 && errno == EINTR) continue;
  server->pid = 0;
  return STEP_EXITED;
}
