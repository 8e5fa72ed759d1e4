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
  int overruns; // of the signal that was taken last
  Process *process;
  SignalTimer *next;
};

static void fire(void *owner, long expirations) {
  SignalTimer *timer = owner;
  Signal signal = {timer->event.signal, SI_TIMER, timer->id, timer->event.value, {MIN(expirations - 1, INT_MAX)}};
  Thread *thread = timer->event.kind == SIGEV_THREAD_ID ? find_thread(timer->event.thread) : NULL;
  if (timer->event.kind == SIGEV_SIGNAL || timer->event.kind == SIGEV_THREAD) signal_process(timer->process, signal);
  if (thread != NULL) signal_thread(thread, signal);
}

static SignalTimer *find_timer(int id) {
  SignalTimer *timer = current->process->timers;
  while (timer != NULL && timer->id != id) timer = timer->next;
  return timer;
}

void note_overruns(Signal taken) {
  SignalTimer *timer = find_timer(taken.sender);
  if (timer != NULL) timer->overruns = taken.overruns;
}

static bool is_valid_event(Event event) {
  if (event.kind == SIGEV_NONE) return true;
  if (event.signal < 1 || event.signal > SIGNAL_COUNT) return false;
  if (event.kind != SIGEV_THREAD_ID) return event.kind == SIGEV_SIGNAL || event.kind == SIGEV_THREAD;
  const Thread *thread = find_thread(event.thread);
  return thread != NULL && thread->process == current->process;
}

SYSCALL(timer_create, clockid_t clock, const Event *given, int *id) {
  if (!is_valid_clock(clock)) return -EINVAL;
  if (clock >= CLOCK_MONOTONIC_RAW && clock <= CLOCK_MONOTONIC_COARSE) return -EOPNOTSUPP;
  clock = pin_clock(clock);
  Process *process = current->process;
  int free_id = process->timers == NULL ? 0 : process->timers->id + 1;
  Event event = given != NULL ? *given : (Event){.value = free_id, .signal = SIGALRM, .kind = SIGEV_SIGNAL};
  if (!is_valid_event(event)) return -EINVAL;
  *id = free_id;

  SignalTimer *timer = allocate(sizeof *timer);
  *timer = (SignalTimer){.id = free_id, .clock = clock, .event = event, .process = process, .next = process->timers};
  timer->timer = (Timer){.fire = fire, .owner = timer};
  process->timers = timer;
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
  return timer == NULL ? -EINVAL : timer->overruns;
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
