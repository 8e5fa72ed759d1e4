// The attributes of a process that the kernel needs. The simulator has the others, and checks each change.
#include "processes.h"
#include <sys/prctl.h>

void learn_identity(void) {
  Process *process = current->process;
  unsigned uid = forward(SYS_geteuid, VALUES(0)), gid = forward(SYS_getegid, VALUES(0));
  if (uid != process->uid || gid != process->gid) process->parent_death_signal = 0;
  process->uid = uid;
  process->gid = gid;
}

static long change_identity(void) {
  long result = forward_current_call();
  if (result == 0) learn_identity();
  return result;
}

SYSCALL(setuid, void) {
  return change_identity();
}

SYSCALL(setgid, void) {
  return change_identity();
}

SYSCALL(setreuid, void) {
  return change_identity();
}

SYSCALL(setregid, void) {
  return change_identity();
}

SYSCALL(setresuid, void) {
  return change_identity();
}

SYSCALL(setresgid, void) {
  return change_identity();
}

SYSCALL(prlimit64, int id, int resource, const struct rlimit *wanted, struct rlimit *previous) {
  Process *process = process_or_own(id);
  if (process == NULL || process->has_exited) return -ESRCH;
  bool limits_descriptors = resource == RLIMIT_NOFILE && wanted != NULL;
  // The two pointers may be the same.
  rlim_t soft = limits_descriptors ? wanted->rlim_cur : 0;
  long result = forward(SYS_prlimit64, VALUES(process->id, resource, (long)wanted, (long)previous));
  if (result == 0 && limits_descriptors) process->descriptor_limit = soft;
  return result;
}

SYSCALL(setrlimit, int resource, const struct rlimit *wanted) {
  return wanted == NULL ? -EFAULT : sys_prlimit64(0, resource, wanted, NULL);
}

static long set_name(const char *name) {
  char copy[sizeof current->name] = {};
  for (size_t i = 0; i < sizeof copy - 1 && name[i] != '\0'; i++) copy[i] = name[i];
  memcpy(current->name, copy, sizeof copy);
  return current->id == current->process->id ? forward(SYS_prctl, VALUES(PR_SET_NAME, (long)copy)) : 0;
}

SYSCALL(prctl, int option, void *argument) {
  Process *process = current->process;
  switch (option) {
  case PR_SET_PDEATHSIG:
    if ((unsigned long)argument > SIGNAL_COUNT) return -EINVAL;
    process->parent_death_signal = (long)argument;
    return 0;
  case PR_GET_PDEATHSIG:
    *(int *)argument = process->parent_death_signal;
    return 0;
  case PR_SET_CHILD_SUBREAPER:
    process->is_subreaper = argument != NULL;
    return 0;
  case PR_GET_CHILD_SUBREAPER:
    *(int *)argument = process->is_subreaper;
    return 0;
  case PR_SET_NAME:
    return set_name(argument);
  case PR_GET_NAME:
    if (current->name[0] == '\0') return forward_current_call();
    memcpy(argument, current->name, sizeof current->name);
    return 0;
  default:
    return forward_current_call();
  }
}
