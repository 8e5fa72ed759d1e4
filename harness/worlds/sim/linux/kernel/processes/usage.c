// The CPU time of threads and processes. Only system calls take any, and it counts as user time.
#include "processes.h"
#include <sys/times.h>

#define CLOCK_TICK (10 * MILLISECOND)

// A negative clock has the complement of an ID above these bits.
#define ID_SHIFT 3
#define OF_THREAD 4
#define KIND_BITS 3
#define PRECISE_KIND 2

bool is_cpu_clock(clockid_t clock) {
  return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

static bool is_of_thread(clockid_t clock) {
  return clock < 0 ? clock & OF_THREAD : clock == CLOCK_THREAD_CPUTIME_ID;
}

static int owner_of(clockid_t clock) {
  int id = clock < 0 ? ~(clock >> ID_SHIFT) : 0;
  if (id != 0) return id;
  return is_of_thread(clock) ? current->id : current->process->id;
}

clockid_t pin_clock(clockid_t clock) {
  if (!is_cpu_clock(clock)) return clock;
  return ~(unsigned)owner_of(clock) << ID_SHIFT | (is_of_thread(clock) ? OF_THREAD : 0) | PRECISE_KIND;
}

long read_cpu_clock(clockid_t clock) {
  if (clock < 0 && (clock & KIND_BITS) > PRECISE_KIND) return -EINVAL;
  int id = owner_of(clock);
  if (is_of_thread(clock)) {
    const Thread *thread = id == current->id ? current : find_thread(id);
    return thread == NULL || thread->process != current->process ? -EINVAL : thread->cpu_time;
  }
  const Process *process = find_process(id);
  return process == NULL ? -EINVAL : process->cpu_time;
}

// Memory, page faults and switches read as 0, because the real ones depend on the host.
void describe_usage(struct rusage *usage, long cpu_time) {
  // A C library may declare more fields than Linux fills.
  memset(usage, 0, offsetof(struct rusage, ru_nivcsw) + sizeof usage->ru_nivcsw);
  usage->ru_utime = to_timeval(cpu_time);
}

SYSCALL(getrusage, int who, struct rusage *usage) {
  if (who == RUSAGE_SELF) {
    describe_usage(usage, current->process->cpu_time);
  } else if (who == RUSAGE_THREAD) {
    describe_usage(usage, current->cpu_time);
  } else if (who == RUSAGE_CHILDREN) {
    describe_usage(usage, current->process->children_cpu_time);
  } else {
    return -EINVAL;
  }
  return 0;
}

SYSCALL(times, struct tms *times) {
  const Process *process = current->process;
  struct tms own = {.tms_utime = process->cpu_time / CLOCK_TICK, .tms_cutime = process->children_cpu_time / CLOCK_TICK};
  if (times != NULL) *times = own;
  return now / CLOCK_TICK;
}
