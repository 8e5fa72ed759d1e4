// The timers of timer_create, which send a signal.
#include "processes.h"

// Linux's `struct sigevent`. C libraries hide its last field.
typedef struct {
  long value;
  int signal, kind, thread;
} Event;

struct SignalTimer {
  Timer timer;
  int id;
  clockid_t clock;
  Event event;
  long overruns;
  Process *process;
  SignalTimer *next;
};

static void fire(void *owner, long expirations) {
  SignalTimer *timer = owner;
  Signal signal = {timer->event.signal, SI_TIMER, timer->id, timer->event.value};
  Thread *thread = timer->event.kind == SIGEV_THREAD_ID ? find_thread(timer->event.thread) : NULL;
  timer->overruns = expirations - 1;
  if (timer->event.kind == SIGEV_SIGNAL) signal_process(timer->process, signal);
  if (thread != NULL) signal_thread(thread, signal);
}

static SignalTimer *find_timer(int id) {
  SignalTimer *timer = current->process->timers;
  while (timer != NULL && timer->id != id) timer = timer->next;
  return timer;
}

SYSCALL(timer_create, clockid_t clock, const Event *given, int *id) {
  if (is_cpu_clock(clock)) return missing("CPU clock", clock, EINVAL);
  if (clock > CLOCK_TAI) return -EINVAL;
  Process *process = current->process;
  int free_id = process->timers == NULL ? 0 : process->timers->id + 1;
  Event event = given != NULL ? *given : (Event){.value = free_id, .signal = SIGALRM, .kind = SIGEV_SIGNAL};
  if (event.kind != SIGEV_NONE && (event.signal < 1 || event.signal > SIGNAL_COUNT)) return -EINVAL;

  SignalTimer *timer = allocate(sizeof *timer);
  *timer = (SignalTimer){.id = free_id, .clock = clock, .event = event, .process = process, .next = process->timers};
  timer->timer = (Timer){.fire = fire, .owner = timer};
  process->timers = timer;
  *id = free_id;
  return 0;
}

SYSCALL(timer_settime, int id, int flags, const struct itimerspec *setting, struct itimerspec *previous) {
  SignalTimer *timer = find_timer(id);
  if (timer == NULL || setting == NULL) return -EINVAL;
  return set_timer(&timer->timer, timer->clock, flags, *setting, previous);
}

SYSCALL(timer_gettime, int id, struct itimerspec *setting) {
  const SignalTimer *timer = find_timer(id);
  if (timer == NULL) return -EINVAL;
  *setting = describe_timer(&timer->timer);
  return 0;
}

SYSCALL(timer_getoverrun, int id) {
  const SignalTimer *timer = find_timer(id);
  return timer == NULL ? -EINVAL : MIN(timer->overruns, INT_MAX);
}

SYSCALL(timer_delete, int id) {
  SignalTimer *timer = find_timer(id);
  if (timer == NULL) return -EINVAL;
  disarm_timer(&timer->timer);
  UNLINK(current->process->timers, timer, next);
  deallocate(timer, sizeof *timer);
  return 0;
}

void delete_signal_timers(void) {
  while (current->process->timers != NULL) sys_timer_delete(current->process->timers->id);
}
