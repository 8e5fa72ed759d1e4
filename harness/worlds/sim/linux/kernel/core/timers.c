// Timers that no thread has to wait for, and the alarms of a process.
#include "../processes/processes.h"

static Timer *armed, *armed_on_cpu_time;

static Timer **list_of(const Timer *timer) {
  return is_cpu_clock(timer->deadline.clock) ? &armed_on_cpu_time : &armed;
}

static void arm_timer(Timer *timer, Deadline deadline, long interval) {
  ASSERT(!timer->is_armed);
  timer->deadline = deadline;
  timer->interval = interval;
  timer->is_armed = true;
  timer->next = *list_of(timer);
  *list_of(timer) = timer;
}

void disarm_timer(Timer *timer) {
  if (timer->is_armed) UNLINK(*list_of(timer), timer, next);
  timer->is_armed = false;
  timer->interval = 0;
}

static long timer_left(const Timer *timer) {
  return timer->is_armed ? MAX(timer->deadline.time - read_clock(timer->deadline.clock), 0) : 0;
}

// A duration does not change when the wall clock jumps.
static Deadline after_on(clockid_t clock, long duration) {
  return is_cpu_clock(clock) ? (Deadline){read_clock(clock) + duration, pin_clock(clock)} : after(duration);
}

struct itimerspec describe_timer(const Timer *timer) {
  return (struct itimerspec){to_timespec(timer->interval), to_timespec(timer_left(timer))};
}

long set_timer(Timer *timer, clockid_t clock, int flags, struct itimerspec setting, struct itimerspec *previous) {
  if (!is_valid_time(&setting.it_value) || !is_valid_time(&setting.it_interval)) return -EINVAL;
  if (previous != NULL) *previous = describe_timer(timer);
  disarm_timer(timer);
  long time = from_timespec(setting.it_value);
  Deadline deadline = flags & TIMER_ABSTIME ? (Deadline){time, clock} : after_on(clock, time);
  if (time > 0) arm_timer(timer, deadline, from_timespec(setting.it_interval));
  return 0;
}

static void fire_if_due(Timer *timer, long overdue) {
  if (overdue < 0) return;
  long expirations = timer->interval == 0 ? 1 : 1 + overdue / timer->interval;
  timer->deadline.time += expirations * timer->interval;
  if (timer->interval == 0) disarm_timer(timer);
  timer->fire(timer->owner, expirations);
}

long fire_timers(void) {
  long earliest = LONG_MAX;
  for (Timer *timer = armed; timer != NULL; timer = timer->next) {
    fire_if_due(timer, now - due_time(timer->deadline));
    if (timer->is_armed) earliest = MIN(earliest, due_time(timer->deadline));
  }
  return earliest;
}

void fire_cpu_timers(void) {
  for (Timer *timer = armed_on_cpu_time; timer != NULL; timer = timer->next) {
    fire_if_due(timer, read_clock(timer->deadline.clock) - timer->deadline.time);
  }
}

static void ring(void *owner, long expirations) {
  (void)expirations;
  const Alarm *alarm = owner;
  signal_process(alarm->process, (Signal){.number = alarm->signal, .code = SI_KERNEL});
}

static void set_alarm(unsigned kind, long delay, long interval) {
  static const int signals[] = {[ITIMER_REAL] = SIGALRM, [ITIMER_VIRTUAL] = SIGVTALRM, [ITIMER_PROF] = SIGPROF};
  Alarm *alarm = &current->process->alarms[kind];
  disarm_timer(&alarm->timer);
  *alarm = (Alarm){{.fire = ring, .owner = alarm}, current->process, signals[kind]};
  clockid_t clock = kind == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  if (delay > 0) arm_timer(&alarm->timer, after_on(clock, delay), interval);
}

SYSCALL(getitimer, unsigned kind, struct itimerval *setting) {
  if (kind > ITIMER_PROF) return -EINVAL;
  const Timer *timer = &current->process->alarms[kind].timer;
  *setting = (struct itimerval){to_timeval(timer->interval), to_timeval(timer_left(timer))};
  return 0;
}

static bool is_valid_timeval(struct timeval time) {
  return time.tv_sec >= 0 && time.tv_usec >= 0 && time.tv_usec < SECOND / MICROSECOND;
}

SYSCALL(setitimer, unsigned kind, const struct itimerval *setting, struct itimerval *previous) {
  struct itimerval wanted = setting == NULL ? (struct itimerval){0} : *setting;
  if (kind > ITIMER_PROF || !is_valid_timeval(wanted.it_value) || !is_valid_timeval(wanted.it_interval)) return -EINVAL;
  if (previous != NULL) sys_getitimer(kind, previous);
  set_alarm(kind, from_timeval(wanted.it_value), from_timeval(wanted.it_interval));
  return 0;
}

SYSCALL(alarm, unsigned seconds) {
  long left = timer_left(&current->process->alarms[ITIMER_REAL].timer);
  set_alarm(ITIMER_REAL, seconds * SECOND, 0);
  return left == 0 ? 0 : MAX((left + SECOND / 2) / SECOND, 1);
}
