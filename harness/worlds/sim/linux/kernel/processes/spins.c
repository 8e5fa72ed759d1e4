// Preempts a thread that waits for another one in a loop without system calls, as Go's garbage collector does.
//
// A real timer notices such a thread, but at a random instruction. So the thread is single-stepped until its registers
// repeat, and then stopped in the state with the lowest hash. That state depends only on the loop.
#include "processes.h"

#define TICK (10 * MILLISECOND)
// `halts.ts` and the manual state these limits.
#define MAX_CPU_TIME (10 * SECOND)
#define MAX_SPINS 100

#define MAX_LOOP_LENGTH 1500
#define FIRST_PAUSE (5 * MILLISECOND)
#define PAUSE_DOUBLINGS 4U

static unsigned long calls_at_last_tick;
static long silent_ticks;

static struct {
  unsigned steps;
  uint64_t first, lowest;
  bool has_repeated;
} loop;

void start_spin_timer(void) {
  struct itimerval timer = {to_timeval(TICK), to_timeval(TICK)};
  HOST(setitimer, ITIMER_VIRTUAL, &timer);
}

bool suspects_spin(void) {
  silent_ticks = call_count == calls_at_last_tick ? silent_ticks + 1 : 0;
  calls_at_last_tick = call_count;
  if (silent_ticks * TICK >= MAX_CPU_TIME) halt(HALT_SPINS, 0);
  loop.steps = 0;
  // Stepping is slow, so a long computation is examined less and less often.
  bool is_power_of_two = (silent_ticks & (silent_ticks - 1)) == 0;
  return silent_ticks >= 2 && is_power_of_two;
}

SpinStep follow_spin(uint64_t state) {
  if (loop.steps++ == 0) {
    loop.first = loop.lowest = state;
    loop.has_repeated = false;
    return SPIN_STEP_AGAIN;
  }
  if (state == loop.first) loop.has_repeated = true;
  if (loop.has_repeated && state == loop.lowest) return SPIN_PREEMPT;
  loop.lowest = MIN(loop.lowest, state);
  unsigned rounds = loop.has_repeated ? 2 : 1;
  return loop.steps < rounds * MAX_LOOP_LENGTH ? SPIN_STEP_AGAIN : SPIN_NOT_FOUND;
}

void preempt_spinner(void) {
  if (current->spins == MAX_SPINS) halt(HALT_SPINS, 0);
  LOG(LOG_SPIN, 0);
  silent_ticks = 0;
  block(NULL, after(FIRST_PAUSE << MIN(current->spins, PAUSE_DOUBLINGS)), UNINTERRUPTIBLE);
  current->spins++;
  deliver_signals(false);
}
