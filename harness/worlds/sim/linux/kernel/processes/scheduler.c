// Decides which thread runs. One runs at a time, and only the seed chooses. When all wait, the simulator gets its turn.
#include "processes.h"

// The kernel skips a wait that ends this soon after the simulator's time, which saves a change of turn.
#define LOOKAHEAD (150 * MICROSECOND)
// Busy threads stop when their clock is this far ahead, so that other machines and new events get their turn.
#define MAX_LEAD MILLISECOND
#define CALLS_PER_SLICE 1024
#define SHORTEST_STALL (20 * MICROSECOND)
#define STALL_DOUBLINGS 10
#define SHORTEST_YIELD (2 * MICROSECOND)
#define YIELD_DOUBLINGS 9U

Thread *current;

typedef struct {
  unsigned runnable;
  long earliest, latest; // when the next wait may end, and when one must
} Survey;

// Ends the waits whose time is up, and sums up the others.
static Survey survey_threads(void) {
  long next_timer = fire_timers();
  Survey survey = {0, next_timer, next_timer};
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    long due = due_time(thread->deadline);
    if (thread->state != RUNNABLE && due <= now) wake(thread, -ETIMEDOUT);
    if (thread->state == RUNNABLE) {
      survey.runnable += !thread->is_stopped;
    } else {
      survey.earliest = MIN(survey.earliest, due);
      survey.latest = MIN(survey.latest, due + thread->slack);
    }
  }
  return survey;
}

static Thread *runnable_thread(unsigned index) {
  for (Thread *thread = threads;; thread = thread->next) {
    ASSERT(thread != NULL);
    if (thread->state == RUNNABLE && !thread->is_stopped && index-- == 0) return thread;
  }
}

void await_events(void) {
  const Record *run = ask_simulator();
  set_clocks(run->values[0], run->values[1]);
}

void schedule(void) {
  for (;;) {
    Survey survey = survey_threads();
    if (survey.runnable > 0 && now <= simulator_now + MAX_LEAD) {
      Thread *chosen = runnable_thread(random_below(survey.runnable));
      if (chosen != current) switch_to(chosen);
      return;
    }
    if (survey.runnable == 0 && survey.earliest <= simulator_now + LOOKAHEAD) {
      now = survey.earliest;
      continue;
    }
    long next = survey.runnable > 0 ? now : survey.latest;
    NOTIFY(NOTICE_IDLE, next == LONG_MAX ? -1 : next);
    await_events();
  }
}

static long suspend(const void *channel, Deadline deadline, ThreadState state) {
  ASSERT(current->state == RUNNABLE && state != RUNNABLE);
  current->state = state;
  current->channel = channel;
  current->deadline = deadline;
  schedule();
  return current->wake_result;
}

long block(const void *channel, Deadline deadline, ThreadState state) {
  if (state == INTERRUPTIBLE && (pending_signals() & ~current->mask)) return -EINTR;
  current->calls_since_wait = 0;
  return suspend(channel, deadline, state);
}

void wake(Thread *thread, long result) {
  ASSERT(thread->state != RUNNABLE);
  thread->state = RUNNABLE;
  thread->channel = NULL;
  thread->wake_result = result;
}

void wake_all(const void *channel) {
  ASSERT(channel != NULL);
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->channel == channel) wake(thread, 0);
  }
}

void finish_call(int thread_id, long result) {
  Thread *thread = find_thread(thread_id);
  if (thread != NULL && thread->state != RUNNABLE) wake(thread, result);
}

// After any call, another thread may run, or this one may lose the processor for up to 20 ms.
void maybe_preempt(void) {
  uint32_t drawn = random_below(1000000);
  if (drawn < settings.stall_rate) {
    long length = SHORTEST_STALL + random_below(SHORTEST_STALL);
    suspend(NULL, after(length << random_below(STALL_DOUBLINGS)), UNINTERRUPTIBLE);
  } else if (drawn < settings.switch_rate || call_count % CALLS_PER_SLICE == 0 || now > simulator_now + MAX_LEAD) {
    schedule();
  }
}

// A thread that yields again and again waits for a stalled one, so each yield lets more time pass.
SYSCALL(sched_yield, void) {
  block(NULL, after(SHORTEST_YIELD << MIN(current->yields, YIELD_DOUBLINGS)), UNINTERRUPTIBLE);
  current->yields++;
  return 0;
}

// Allocators ask this all the time, so the simulator is not bothered with it.
SYSCALL(getcpu, unsigned *cpu, unsigned *memory_node) {
  if (cpu != NULL) *cpu = 0;
  if (memory_node != NULL) *memory_node = 0;
  return 0;
}
