// Timers that no thread has to wait for, and the alarm of a process.
#include "../processes/processes.h"

static Timer *armed;

static void arm_timer(Timer *timer, Deadline deadline, long interval) {
  timer->deadline = deadline;
  timer->interval = interval;
  timer->is_armed = true;
  timer->next = armed;
  armed = timer;
}

void disarm_timer(Timer *timer) {
  if (timer->is_armed) UNLINK(armed, timer, next);
  timer->is_armed = false;
  timer->interval = 0;
}

static long timer_left(const Timer *timer) {
  return timer->is_armed ? time_left(timer->deadline) : 0;
}

struct itimerspec describe_timer(const Timer *timer) {
  return (struct itimerspec){to_timespec(timer->interval), to_timespec(timer_left(timer))};
}

long set_timer(Timer *timer, clockid_t clock, int flags, struct itimerspec setting, struct itimerspec *previous) {
  if (!is_valid_time(&setting.it_value) || !is_valid_time(&setting.it_interval)) return -EINVAL;
  if (previous != NULL) *previous = describe_timer(timer);
  disarm_timer(timer);
  long time = from_timespec(setting.it_value);
  Deadline deadline = flags & TIMER_ABSTIME ? (Deadline){time, clock} : after(time);
  if (time > 0) arm_timer(timer, deadline, from_timespec(setting.it_interval));
  return 0;
}

long fire_timers(void) {
  long earliest = LONG_MAX;
  for (Timer *timer = armed; timer != NULL; timer = timer->next) {
    long overdue = now - due_time(timer->deadline);
    if (overdue >= 0) {
      long expirations = timer->interval == 0 ? 1 : 1 + overdue / timer->interval;
      timer->deadline.time += expirations * timer->interval;
      if (timer->interval == 0) disarm_timer(timer);
      timer->fire(timer->owner, expirations);
    }
    if (timer->is_armed) earliest = MIN(earliest, due_time(timer->deadline));
  }
  return earliest;
}

static void ring(void *process, long expirations) {
  (void)expirations;
  signal_process(process, (Signal){.number = SIGALRM, .code = SI_KERNEL});
}

static void set_alarm(long delay, long interval) {
  Timer *alarm = &current->process->alarm;
  disarm_timer(alarm);
  alarm->fire = ring;
  alarm->owner = current->process;
  if (delay > 0) arm_timer(alarm, after(delay), interval);
}

SYSCALL(getitimer, int kind, struct itimerval *setting) {
  if (kind != ITIMER_REAL) return missing("timer", kind, EINVAL);
  const Timer *alarm = &current->process->alarm;
  *setting = (struct itimerval){to_timeval(alarm->interval), to_timeval(timer_left(alarm))};
  return 0;
}

SYSCALL(setitimer, int kind, const struct itimerval *setting, struct itimerval *previous) {
  if (kind != ITIMER_REAL) return missing("timer", kind, EINVAL);
  struct itimerval wanted = setting == NULL ? (struct itimerval){0} : *setting;
  if (previous != NULL) sys_getitimer(kind, previous);
  set_alarm(from_timeval(wanted.it_value), from_timeval(wanted.it_interval));
  return 0;
}

SYSCALL(alarm, unsigned seconds) {
  long left = timer_left(&current->process->alarm);
  set_alarm(seconds * SECOND, 0);
  return left == 0 ? 0 : MAX((left + SECOND / 2) / SECOND, 1);
}
