// The system calls that handle, block and await signals.
#include "processes.h"

#define MIN_SIGNAL_STACK 2048
// SS_AUTODISARM, which not every C library has.
#define DISARMS_ITSELF (1U << 31)

SYSCALL(rt_sigaction, int number, const SignalAction *action, SignalAction *previous, size_t size) {
  if (size != sizeof(uint64_t) || number < 1 || number > SIGNAL_COUNT) return -EINVAL;
  Process *process = current->process;
  SignalAction old = process->actions[number];
  if (action != NULL) {
    if (number == SIGKILL || number == SIGSTOP) return -EINVAL;
    process->actions[number] = *action;
    if (is_ignored(process, number)) discard_signals(process, SIGNAL_BIT(number));
  }
  if (previous != NULL) *previous = old;
  return 0;
}

SYSCALL(rt_sigprocmask, int how, const uint64_t *given, uint64_t *previous, size_t size) {
  if (size != sizeof *given) return -EINVAL;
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
    if (stack->ss_flags & DISARMS_ITSELF) return missing("flags", DISARMS_ITSELF, EINVAL);
    if (stack->ss_flags != 0 && stack->ss_flags != SS_ONSTACK && stack->ss_flags != SS_DISABLE) return -EINVAL;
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
  if (mask == NULL) return -EFAULT;
  mask_during_call(mask);
  return sys_pause();
}

SYSCALL(rt_sigtimedwait, const uint64_t *given, siginfo_t *info, const struct timespec *timeout) {
  if (!is_valid_time(timeout)) return -EINVAL;
  uint64_t set = *given & ~SIGNAL_BIT(SIGKILL) & ~SIGNAL_BIT(SIGSTOP);
  Deadline deadline = after_timespec(timeout);
  long result = 0;
  if (!(pending_signals() & set)) {
    current->awaited_signals = set;
    result = block(NULL, deadline, INTERRUPTIBLE);
    current->awaited_signals = 0;
  }
  Signal signal = take_signal(set);
  if (signal.number == 0) return result == -ETIMEDOUT ? -EAGAIN : -EINTR;
  if (info != NULL) *info = describe_signal(signal);
  return signal.number;
}
