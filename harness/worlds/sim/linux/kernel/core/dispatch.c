// Runs a system call: by its handler in the kernel if it has one, and otherwise in the simulator.
#include "../files/files.h"

// Code takes no time, but a call does, so that a loop which watches the clock comes to an end.
#define CALL_TIME 100
// A thread that has made this many calls without waiting is polling. Its calls take longer, to keep the run moving.
#define POLLING_CALLS 500000
#define POLLING_CALL_TIME (20 * MICROSECOND)

typedef long (*Handler)(long, long, long, long, long, long);

// The linker marks the ends of the section that SYSCALL fills.
extern const Syscall __start_syscalls[], __stop_syscalls[];

unsigned long call_count;
static Handler handlers[512];

void register_syscalls(void) {
  for (const Syscall *entry = __start_syscalls; entry < __stop_syscalls; entry++) {
    handlers[entry->number] = (Handler)entry->handler;
  }
}

static long perform(unsigned long number) {
  if (number >= COUNT_OF(handlers) || handlers[number] == NULL) return forward_current_call();
  long arguments[6];
  get_arguments(&current->context, arguments);
  return handlers[number](arguments[0], arguments[1], arguments[2], arguments[3], arguments[4], arguments[5]);
}

void on_system_call(long number) {
  call_count++;
  current->call = number;
  current->spins = 0;
  if (number != SYS_sched_yield && number != SYS_clock_gettime) current->yields = 0;
  now += ++current->calls_since_wait > POLLING_CALLS ? POLLING_CALL_TIME : CALL_TIME;

  LOG(LOG_CALL, number);
  long result = perform(number);
  LOG(LOG_RETURN, result);
  // The result of rt_sigreturn is a restored register, which can have any value.
  bool may_restart = result == -ERESTARTSYS && number != SYS_rt_sigreturn;
  set_result(&current->context, may_restart ? -EINTR : result);
  release_used_files(current);
  flush_if_large();
  maybe_preempt();
  deliver_signals(may_restart);
}
