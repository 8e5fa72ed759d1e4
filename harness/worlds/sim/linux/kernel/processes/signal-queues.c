// Pending signals. A real-time signal is kept as often as it is sent, and any other at most once.
#include "processes.h"

#define FIRST_REAL_TIME_SIGNAL 32

struct QueuedSignal {
  Signal signal;
  QueuedSignal *next;
};

// A timer has one entry at most, and counts the rest as overruns.
static bool absorbs(const Signal *earlier, Signal signal) {
  if (earlier->number != signal.number) return false;
  if (signal.number < FIRST_REAL_TIME_SIGNAL) return true;
  return signal.code == SI_TIMER && earlier->code == SI_TIMER && earlier->sender == signal.sender;
}

void add_pending(PendingSignals *pending, Signal signal) {
  ASSERT(signal.number >= 1 && signal.number <= SIGNAL_COUNT);
  QueuedSignal **end = &pending->first;
  for (; *end != NULL; end = &(*end)->next) {
    Signal *earlier = &(*end)->signal;
    if (!absorbs(earlier, signal)) continue;
    if (earlier->code == SI_TIMER && signal.code == SI_TIMER) earlier->overruns += 1 + signal.overruns;
    return;
  }
  *end = allocate(sizeof **end);
  (*end)->signal = signal;
  pending->set |= SIGNAL_BIT(signal.number);
}

Signal take_pending(PendingSignals *pending, uint64_t set) {
  if (!(pending->set & set)) return (Signal){0};
  int number = __builtin_ctzl(pending->set & set) + 1;
  QueuedSignal *taken = NULL;
  pending->set = 0;
  for (QueuedSignal *each = pending->first; each != NULL; each = each->next) {
    if (taken == NULL && each->signal.number == number) {
      taken = each;
    } else {
      pending->set |= SIGNAL_BIT(each->signal.number);
    }
  }
  ASSERT(taken != NULL);
  Signal signal = taken->signal;
  UNLINK(pending->first, taken, next);
  deallocate(taken, sizeof *taken);
  return signal;
}

void drop_pending(PendingSignals *pending, uint64_t set) {
  while (pending->set & set) take_pending(pending, set);
}

void discard_signals(Process *process, uint64_t set) {
  drop_pending(&process->pending, set);
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process == process) drop_pending(&thread->pending, set);
  }
}
