// The system calls that send a signal. Any process may signal any other, whatever their users are.
#include "processes.h"

Signal own_signal(int number, int code) {
  return (Signal){.number = number, .code = code, .sender = current->process->id, .uid = current->process->uid};
}

// The init process passes what it can catch on to the container's command, as that of Docker does.
static long signal_init(int number) {
  bool is_passed_on = number != 0 && number != SIGKILL && number != SIGSTOP && number != SIGCHLD;
  if (is_passed_on) signal_from_outside(MAIN_ID, number);
  return 0;
}

SYSCALL(kill, int selector, unsigned number) {
  if (number > SIGNAL_COUNT) return -EINVAL;
  if (selector == INIT_ID) return signal_init(number);
  long result = -ESRCH;
  for (Process *process = processes; process != NULL; process = process->next) {
    if (!is_selected(process, selector) || (selector == -1 && process == current->process)) continue;
    if (number != 0) signal_process(process, own_signal(number, SI_USER));
    result = 0;
  }
  return result;
}

// A `process_id` of 0 matches any.
static long send_to_thread(int process_id, int id, Signal signal) {
  if (id <= 0 || (unsigned)signal.number > SIGNAL_COUNT) return -EINVAL;
  Thread *thread = find_thread(id);
  if (thread == NULL || (process_id != 0 && thread->process->id != process_id)) return -ESRCH;
  if (signal.number != 0) signal_thread(thread, signal);
  return 0;
}

SYSCALL(tkill, int id, int number) {
  return send_to_thread(0, id, own_signal(number, SI_TKILL));
}

SYSCALL(tgkill, int process_id, int id, int number) {
  return process_id <= 0 ? -EINVAL : send_to_thread(process_id, id, own_signal(number, SI_TKILL));
}

static Signal queued_signal(int number, const siginfo_t *info) {
  return (Signal){number, info->si_code, info->si_pid, (long)info->si_value.sival_ptr, {info->si_uid}};
}

// Only to itself may a thread pretend that the kernel or `kill` has sent a signal.
static bool is_forged(const siginfo_t *info, int receiver) {
  return (info->si_code >= 0 || info->si_code == SI_TKILL) && receiver != current->id;
}

SYSCALL(rt_sigqueueinfo, int id, unsigned number, const siginfo_t *info) {
  if (is_forged(info, id)) return -EPERM;
  Process *process = find_process(id);
  if (process == NULL) return -ESRCH;
  if (number > SIGNAL_COUNT) return -EINVAL;
  if (number != 0) signal_process(process, queued_signal(number, info));
  return 0;
}

SYSCALL(rt_tgsigqueueinfo, int process_id, int id, int number, const siginfo_t *info) {
  if (process_id <= 0) return -EINVAL;
  return is_forged(info, id) ? -EPERM : send_to_thread(process_id, id, queued_signal(number, info));
}
