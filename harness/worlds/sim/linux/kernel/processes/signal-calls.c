// The system calls that handle, block and await signals.
#include "processes.h"

#define MIN_SIGNAL_STACK 2048

static void discard_pending(Process *process, int number) {
  process->pending.set &= ~SIGNAL_BIT(number);
  for (Thread *thread = threads; thread != NULL; thread = thread->next) {
    if (thread->process == process) thread->pending.set &= ~SIGNAL_BIT(number);
  }
}

SYSCALL(rt_sigaction, int number, const SignalAction *action, SignalAction *previous) {
  if (number < 1 || number > SIGNAL_COUNT) return -EINVAL;
  Process *process = current->process;
  SignalAction old = process->actions[number];
  if (action != NULL) {
    if (number == SIGKILL || number == SIGSTOP) return -EINVAL;
    process->actions[number] = *action;
    if (is_ignored(process, number)) discard_pending(process, number);
  }
  if (previous != NULL) *previous = old;
  return 0;
}

SYSCALL(rt_sigprocmask, int how, const uint64_t *given, uint64_t *previous) {
  uint64_t old = current->mask, set;
  if (given != NULL) {
    // Unwinders use this call to test an address.
    if (!copy_checked(&set, given, sizeof set)) return -EFAULT;
    if (how != SIG_BLOCK && how != SIG_UNBLOCK && how != SIG_SETMASK) return -EINVAL;
    if (how == SIG_BLOCK) set |= old;
    if (how == SIG_UNBLOCK) set = old & ~set;
    set_signal_mask(set);
  }
  if (previous != NULL) *previous = old;
  return 0;
}

SYSCALL(rt_sigpending, uint64_t *set) {
  *set = pending_signals() & current->mask;
  return 0;
}

SYSCALL(sigaltstack, const stack_t *stack, stack_t *previous) {
  stack_t old = describe_signal_stack();
  if (stack != NULL) {
    bool disables = stack->ss_flags & SS_DISABLE;
    if (old.ss_flags == SS_ONSTACK) return -EPERM;
    if (!disables && stack->ss_size < MIN_SIGNAL_STACK) return -ENOMEM;
    current->signal_stack = disables ? (stack_t){0} : *stack;
  }
  if (previous != NULL) *previous = old;
  return 0;
}

SYSCALL(pause, void) {
  return block(NULL, NEVER, INTERRUPTIBLE);
}

SYSCALL(rt_sigsuspend, const uint64_t *mask) {
  mask_during_call(mask);
  return sys_pause();
}

SYSCALL(rt_sigtimedwait, const uint64_t *given, siginfo_t *info, const struct timespec *timeout) {
  if (!is_valid_time(timeout)) return -EINVAL;
  uint64_t set = *given & ~SIGNAL_BIT(SIGKILL);
  long result = 0;
  if (!(pending_signals() & set)) {
    current->awaited_signals = set;
    result = block(NULL, after_timespec(timeout), INTERRUPTIBLE);
    current->awaited_signals = 0;
  }
  Signal signal = take_signal(set);
  if (signal.number == 0) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
  if (info != NULL) *info = describe_signal(signal);
  return signal.number;
}

SYSCALL(tkill, int id, unsigned number) {
  if (number > SIGNAL_COUNT) return -EINVAL;
  if (number == SIGSTOP) return missing("signal", number, EINVAL);
  Thread *thread = find_thread(id);
  if (thread == NULL) return -ESRCH;
  if (number != 0) signal_thread(thread, (Signal){number, SI_TKILL, current->process->id, 0});
  return 0;
}

SYSCALL(tgkill, int process_id, int id, unsigned number) {
  const Thread *thread = find_thread(id);
  return thread == NULL || thread->process->id != process_id ? -ESRCH : sys_tkill(id, number);
}
