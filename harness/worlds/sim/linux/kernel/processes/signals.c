// Sends and delivers signals. A thread takes its signals when it leaves the kernel.
#include "../files/files.h"

#define UNBLOCKABLE (SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP))
#define IGNORED_BY_DEFAULT (SIGNAL_BIT(SIGCHLD) | SIGNAL_BIT(SIGURG) | SIGNAL_BIT(SIGWINCH) | SIGNAL_BIT(SIGCONT))
#define STOP_SIGNALS (SIGNAL_BIT(SIGSTOP) | SIGNAL_BIT(SIGTSTP) | SIGNAL_BIT(SIGTTIN) | SIGNAL_BIT(SIGTTOU))

bool is_ignored(const Process *process, int number) {
  unsigned long handler = process->actions[number].handler;
  if (handler == (unsigned long)SIG_DFL) return IGNORED_BY_DEFAULT & SIGNAL_BIT(number);
  return handler == (unsigned long)SIG_IGN;
}

static bool stops(const Process *process, int number) {
  return (STOP_SIGNALS & SIGNAL_BIT(number)) && process->actions[number].handler == (unsigned long)SIG_DFL;
}

static bool accepts(const Thread *thread, int number) {
  return (~thread->mask | thread->awaited_signals) & SIGNAL_BIT(number);
}

static void interrupt(Thread *thread) {
  if (thread->state == INTERRUPTIBLE) wake(thread, -EINTR);
}

// No thread returns to the program after this.
static void kill_process(Process *process, Signal signal) {
  continue_process(process, SIGKILL);
  add_pending(&process->pending, signal);
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process == process) interrupt(thread);
  }
}

// `receiver` is null if the signal is blocked. It is then kept even if it is ignored, since that may change.
static void post(Process *process, PendingSignals *pending, Thread *receiver, Signal signal) {
  uint64_t bit = SIGNAL_BIT(signal.number);
  if (process->has_exited || (process->pending.set & SIGNAL_BIT(SIGKILL))) return;
  if (signal.number == SIGABRT && signal.code != SI_TIMER && signal.sender != process->id)
    process->was_told_to_abort = true;
  if (bit & STOP_SIGNALS) discard_signals(process, SIGNAL_BIT(SIGCONT));
  if (signal.number == SIGCONT) {
    discard_signals(process, STOP_SIGNALS);
    continue_process(process, SIGCONT);
  }

  if (signal.number == SIGKILL) {
    kill_process(process, signal);
  } else if (receiver == NULL) {
    add_pending(pending, signal);
    announce_blocked_signal();
  } else if (stops(process, signal.number) && !(receiver->mask & bit)) {
    stop_process(process, signal.number);
  } else if (!is_ignored(process, signal.number) || (receiver->mask & bit)) {
    add_pending(pending, signal);
    interrupt(receiver);
  }
}

void signal_thread(Thread *thread, Signal signal) {
  post(thread->process, &thread->pending, accepts(thread, signal.number) ? thread : NULL, signal);
}

void signal_process(Process *process, Signal signal) {
  Thread *thread = threads;
  while (thread != NULL && !(thread->process == process && accepts(thread, signal.number))) thread = thread->next;
  // The chosen thread gets the signal as its own. Otherwise another could take it, and this one would see only EINTR.
  bool is_woken = thread != NULL && thread->state == INTERRUPTIBLE;
  post(process, is_woken ? &thread->pending : &process->pending, thread, signal);
}

void pass_on_signals(uint64_t set) {
  PendingSignals *pending = &current->process->pending;
  for (Thread *thread = threads; thread != NULL && (pending->set & set); thread = thread->next) {
    if (thread->process != current->process || thread->state != INTERRUPTIBLE) continue;
    Signal signal = take_pending(pending, set & (~thread->mask | thread->awaited_signals));
    if (signal.number == 0) continue;
    add_pending(&thread->pending, signal);
    interrupt(thread);
  }
}

void signal_from_outside(int process_id, int number) {
  Process *process = find_process(process_id);
  if (process != NULL) signal_process(process, (Signal){.number = number, .code = SI_USER});
}

uint64_t pending_signals(void) {
  return current->pending.set | current->process->pending.set;
}

Signal take_signal(uint64_t set) {
  if (set & current->process->pending.set & SIGNAL_BIT(SIGKILL)) set = SIGNAL_BIT(SIGKILL);
  Signal signal = take_pending(current->pending.set & set ? &current->pending : &current->process->pending, set);
  if (signal.code == SI_TIMER) note_overruns(signal);
  return signal;
}

siginfo_t describe_signal(Signal signal) {
  siginfo_t info;
  memset(&info, 0, sizeof info);
  info.si_signo = signal.number;
  info.si_code = signal.code;
  info.si_pid = signal.sender;
  // A timer has `si_overrun` in this place.
  info.si_uid = signal.uid;
  // `si_status` is the first half of this field.
  info.si_value.sival_ptr = (void *)signal.status;
  return info;
}

void set_signal_mask(uint64_t mask) {
  uint64_t added = mask & ~UNBLOCKABLE & ~current->mask;
  current->mask = mask & ~UNBLOCKABLE;
  pass_on_signals(added);
}

void mask_during_call(const uint64_t *mask) {
  if (mask == NULL) return;
  uint64_t wanted = *mask;
  current->saved_mask = current->mask;
  current->has_saved_mask = true;
  set_signal_mask(wanted);
}

static uint64_t take_lasting_mask(void) {
  uint64_t mask = current->has_saved_mask ? current->saved_mask : current->mask;
  current->has_saved_mask = false;
  return mask;
}

stack_t describe_signal_stack(void) {
  stack_t stack = current->signal_stack;
  bool is_in_use = stack_of(&current->context) - (unsigned long)stack.ss_sp < stack.ss_size;
  stack.ss_flags = is_in_use ? SS_ONSTACK : 0;
  if (stack.ss_size == 0) stack.ss_flags = SS_DISABLE;
  return stack;
}

static void deliver(const siginfo_t *info) {
  int number = info->si_signo;
  SignalAction *action = &current->process->actions[number];
  LOG(LOG_SIGNAL, number);
  if (action->handler == (unsigned long)SIG_DFL) end_process(number);
  if (!enter_handler(action, info, take_lasting_mask())) end_process(SIGSEGV);
  set_signal_mask(current->mask | action->mask | (action->flags & SA_NODEFER ? 0 : SIGNAL_BIT(number)));
  if (action->flags & SA_RESETHAND) action->handler = (unsigned long)SIG_DFL;
}

void deliver_signals(bool may_restart) {
  for (;;) {
    if (current->is_stopped) schedule();
    if (!(pending_signals() & ~current->mask)) break;
    Signal signal = take_signal(~current->mask);
    if (is_ignored(current->process, signal.number)) continue;
    if (stops(current->process, signal.number)) {
      stop_process(current->process, signal.number);
      continue;
    }
    bool restarts = may_restart && (current->process->actions[signal.number].flags & SA_RESTART);
    if (restarts) repeat_call(&current->context, current->call);
    may_restart = false;
    siginfo_t info = describe_signal(signal);
    deliver(&info);
  }
  // No handler runs, so the program must not notice the interruption.
  if (may_restart) repeat_call(&current->context, current->call);
  current->mask = take_lasting_mask();
}

void deliver_fault(const siginfo_t *info) {
  int number = info->si_signo;
  if (is_ignored(current->process, number) || (current->mask & SIGNAL_BIT(number))) end_process(number);
  deliver(info);
}
