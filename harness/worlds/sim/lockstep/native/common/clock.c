// The functions that read a clock.
#include "interpose.h"
#include <string.h>
#include <sys/resource.h>
#include <sys/time.h>

REPLACE int clock_gettime(clockid_t clock, struct timespec *time) {
  int64_t micros = clock_micros(clock);
  *time = (struct timespec){micros / 1000000, micros % 1000000 * 1000};
  return 0;
}

REPLACE int gettimeofday(struct timeval *time, void *zone) {
  int64_t micros = clock_micros(CLOCK_REALTIME);
  *time = (struct timeval){micros / 1000000, micros % 1000000};
  if (zone != NULL) memset(zone, 0, sizeof(struct timezone));
  return 0;
}

REPLACE time_t time(time_t *copy) {
  time_t seconds = clock_micros(CLOCK_REALTIME) / 1000000;
  if (copy != NULL) *copy = seconds;
  return seconds;
}

// Code takes no simulated time.
REPLACE clock_t clock(void) { return 0; }

REPLACE int getrusage(__rusage_who_t who, struct rusage *usage) {
  memset(usage, 0, sizeof *usage);
  return 0;
}
