// Clocks, deadlines and sleeping. The program gets no vDSO, so it reads the clocks with system calls.
#include "../processes/processes.h"

// Linux's default timer slack.
#define OVERSLEEP (50 * MICROSECOND)
// Go's monitor thread sleeps for 20 us at a time. Such a sleep may last longer, so that it needs no event of its own.
#define SHORT_SLEEP MILLISECOND
#define SHORT_SLEEP_SLACK (2 * MILLISECOND)
// Later times count as this one, in the year 2128, so that sums do not overflow.
#define MAX_SECONDS 5000000000L
// Linux has no clock with this number.
#define UNUSED_CLOCK 10

long now, simulator_now;
static long wall_offset;

void set_clocks(long monotonic, long wall) {
  simulator_now = monotonic;
  now = MAX(now, monotonic);
  wall_offset = settings.epoch + wall - monotonic;
}

static bool is_wall_clock(clockid_t clock) {
  return clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM ||
         clock == CLOCK_TAI;
}

bool is_valid_clock(clockid_t clock) {
  return is_cpu_clock(clock) ? read_cpu_clock(clock) >= 0 : clock <= CLOCK_TAI && clock != UNUSED_CLOCK;
}

bool is_valid_time(const struct timespec *time) {
  return time == NULL || (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < SECOND);
}

long from_timespec(struct timespec time) {
  return MIN(time.tv_sec, MAX_SECONDS) * SECOND + time.tv_nsec;
}

long from_timeval(struct timeval time) {
  return from_timespec((struct timespec){time.tv_sec, time.tv_usec * MICROSECOND});
}

struct timespec to_timespec(long time) {
  return (struct timespec){time / SECOND, time % SECOND};
}

struct timeval to_timeval(long time) {
  return (struct timeval){time / SECOND, time % SECOND / MICROSECOND};
}

Deadline after(long duration) {
  return (Deadline){now + duration, CLOCK_MONOTONIC};
}

Deadline after_timespec(const struct timespec *duration) {
  return duration == NULL ? NEVER : after(from_timespec(*duration));
}

Deadline at_timespec(const struct timespec *time, clockid_t clock) {
  return time == NULL ? NEVER : (Deadline){from_timespec(*time), clock};
}

Deadline after_milliseconds(int duration) {
  return duration < 0 ? NEVER : after(duration * MILLISECOND);
}

long due_time(Deadline deadline) {
  return is_wall_clock(deadline.clock) ? deadline.time - wall_offset : deadline.time;
}

long time_left(Deadline deadline) {
  return MAX(due_time(deadline) - now, 0);
}

long read_clock(clockid_t clock) {
  if (is_cpu_clock(clock)) return read_cpu_clock(clock);
  return is_wall_clock(clock) ? now + wall_offset : now;
}

SYSCALL(clock_gettime, clockid_t clock, struct timespec *time) {
  if (!is_valid_clock(clock)) return -EINVAL;
  *time = to_timespec(read_clock(clock));
  return 0;
}

// The coarse clocks are as fine as the others.
SYSCALL(clock_getres, clockid_t clock, struct timespec *resolution) {
  if (!is_valid_clock(clock)) return -EINVAL;
  if (resolution != NULL) *resolution = to_timespec(1);
  return 0;
}

SYSCALL(gettimeofday, struct timeval *time, struct timezone *zone) {
  if (time != NULL) *time = to_timeval(read_clock(CLOCK_REALTIME));
  if (zone != NULL) *zone = (struct timezone){0};
  return 0;
}

SYSCALL(time, time_t *copy) {
  time_t seconds = read_clock(CLOCK_REALTIME) / SECOND;
  if (copy != NULL) *copy = seconds;
  return seconds;
}

SYSCALL(clock_nanosleep, clockid_t clock, int flags, const struct timespec *time, struct timespec *rest) {
  if (time == NULL) return -EFAULT;
  if (!is_valid_clock(clock) || !is_valid_time(time)) return -EINVAL;
  if (clock >= CLOCK_THREAD_CPUTIME_ID && clock <= CLOCK_MONOTONIC_COARSE) return -EOPNOTSUPP;
  if (is_cpu_clock(clock)) return missing("a clock of CPU time, number", clock, EINVAL);
  bool is_absolute = flags & TIMER_ABSTIME;
  long length = from_timespec(*time) + OVERSLEEP;
  Deadline deadline = is_absolute ? (Deadline){length, clock} : after(length);
  if (time_left(deadline) < SHORT_SLEEP) current->slack = SHORT_SLEEP_SLACK;
  long result = block(NULL, deadline, INTERRUPTIBLE);
  current->slack = 0;
  if (result != -EINTR) return 0;
  if (rest != NULL && !is_absolute) *rest = to_timespec(time_left(deadline));
  return -EINTR;
}

SYSCALL(nanosleep, const struct timespec *duration, struct timespec *rest) {
  return sys_clock_nanosleep(CLOCK_MONOTONIC, 0, duration, rest);
}
