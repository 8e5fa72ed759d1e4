// Runs a system call: by its handler in the kernel if it has one, and otherwise in the simulator.
#include "../files/files.h"

// Code takes no time, but a call does, so that a loop which watches the clock comes to an end.
#define CALL_TIME 100
// A thread that has made this many calls without waiting is polling. Its calls take longer, to keep the run moving.
#define POLLING_CALLS 500000
#define POLLING_CALL_TIME (20 * MICROSECOND)
// If all calls took equally long, a loop could see each tick of a clock at the same place. MySQL then waits in vain
// for one between two readings. So after many readings in a row, some take twice as long.
#define EVEN_READINGS 20000
#define SLOW_READING_INTERVAL 997

typedef long (*Handler)(long, long, long, long, long, long);

// The linker marks the ends of the section that SYSCALL fills.
extern const Syscall __start_syscalls[], __stop_syscalls[];

unsigned long call_count;
static const Syscall *syscalls[512];

void register_syscalls(void) {
  for (const Syscall *entry = __start_syscalls; entry < __stop_syscalls; entry++) {
    ASSERT(syscalls[entry->number] == NULL);
    syscalls[entry->number] = entry;
  }
}

static const Syscall *find_syscall(unsigned long number) {
  return number < COUNT_OF(syscalls) ? syscalls[number] : NULL;
}

long perform_call(unsigned long number, Values arguments) {
  const Syscall *entry = find_syscall(number);
  if (entry == NULL) return forward(number, arguments);
  const long *values = arguments.values;
  return ((Handler)entry->handler)(values[0], values[1], values[2], values[3], values[4], values[5]);
}

static void return_from_call(long result) {
  ASSERT(current->state == RUNNABLE);
  current->is_in_call = false;
  LOG(LOG_RETURN, result);
  // The result of rt_sigreturn is a restored register, which can have any value.
  bool is_status = current->call != SYS_rt_sigreturn;
  bool may_restart = is_status && result == -ERESTARTSYS;
  set_result(&current->context, may_restart ? -EINTR : result);
  if (is_status && result == -ERESTARTNOINTR) repeat_call(&current->context, current->call);
  release_used_files(current);
  fire_cpu_timers();
  flush_if_large();
  maybe_preempt();
  deliver_signals(may_restart);
}

static long duration_of(long number) {
  long duration = ++current->calls_since_wait > POLLING_CALLS ? POLLING_CALL_TIME : CALL_TIME;
  bool reads_clock = number == SYS_clock_gettime || number == SYS_gettimeofday || number == SYS_times;
  current->readings = reads_clock ? current->readings + 1 : 0;
  bool is_slow = current->readings > EVEN_READINGS && current->readings % SLOW_READING_INTERVAL == 0;
  return is_slow ? 2 * duration : duration;
}

void on_system_call(long number) {
  call_count++;
  current->call = number;
  current->spins = 0;
  if (number != SYS_sched_yield && number != SYS_clock_gettime) current->yields = 0;
  long duration = duration_of(number);
  now += duration;
  current->cpu_time += duration;
  current->process->cpu_time += duration;

  LOG(LOG_CALL, number);
  Values arguments;
  get_arguments(&current->context, arguments.values);
  current->is_in_call = true;
  return_from_call(perform_call(number, arguments));
}

// The kernel has no pointer of its own to the program's addresses, except for null. That is the program's only if a
// parameter that is declared as a pointer is near null too, or is no address at all, which faults as null does.
bool is_fault_of_caller(unsigned long address) {
  if (current == NULL || !current->is_in_call || current->state != RUNNABLE) return false;
  if (address >= PAGE) return address < KERNEL_CODE || address >= KERNEL_END;
  const Syscall *entry = find_syscall(current->call);
  long arguments[6], *argument = arguments;
  get_arguments(&current->context, arguments);
  for (const char *text = entry == NULL ? "" : entry->parameters; *text != '\0'; text++) {
    if (*text == ',') argument++;
    bool is_pointer = *text == '*' || *text == '[';
    if (is_pointer && ((unsigned long)*argument <= address || (unsigned long)*argument >= KERNEL_END)) return true;
  }
  return false;
}

void fail_call(void) {
  return_from_call(-EFAULT);
}
