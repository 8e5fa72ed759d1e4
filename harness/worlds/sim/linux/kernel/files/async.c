// Signal-driven I/O: with O_ASYNC, the owner of a pipe or a socket gets SIGIO whenever it may have become ready.
#include "files.h"

bool can_signal(const File *file) {
  return file->type->mode == S_IFIFO || file->type->mode == S_IFSOCK;
}

static bool is_owner(const Process *process, struct f_owner_ex owner) {
  return owner.pid == (owner.type == F_OWNER_PGRP ? process->group : process->id);
}

void signal_owner(const File *file) {
  if (!(file->flags & O_ASYNC) || file->owner.pid == 0) return;
  Signal signal = {.number = SIGIO, .code = SI_KERNEL};
  if (file->owner.type == F_OWNER_TID) {
    Thread *thread = find_thread(file->owner.pid);
    if (thread != NULL) signal_thread(thread, signal);
    return;
  }
  for (Process *process = processes; process != NULL; process = process->next) {
    if (is_owner(process, file->owner) && !process->has_exited) signal_process(process, signal);
  }
}

static bool exists(struct f_owner_ex owner) {
  for (const Process *process = processes; process != NULL; process = process->next) {
    if (process->id == owner.pid || process->group == owner.pid) return true;
  }
  return find_thread(owner.pid) != NULL;
}

static long set_owner(File *file, struct f_owner_ex owner) {
  if (owner.type != F_OWNER_TID && owner.type != F_OWNER_PID && owner.type != F_OWNER_PGRP) return -EINVAL;
  if (owner.pid != 0 && !exists(owner)) return -ESRCH;
  file->owner = owner;
  return 0;
}

long control_owner(File *file, int command, long argument) {
  struct f_owner_ex owner = file->owner;
  int id = argument;
  switch (command) {
  case F_SETOWN:
    if (id == INT_MIN) return -EINVAL;
    return set_owner(file, (struct f_owner_ex){id < 0 ? F_OWNER_PGRP : F_OWNER_PID, id < 0 ? -id : id});
  case F_GETOWN:
    return owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid;
  case F_SETOWN_EX:
    return copy_checked(&owner, (void *)argument, sizeof owner) ? set_owner(file, owner) : -EFAULT;
  case F_GETOWN_EX:
    return copy_checked((void *)argument, &owner, sizeof owner) ? 0 : -EFAULT;
  case F_SETSIG:
    return id == 0 ? 0 : missing("command", command, EINVAL);
  default: // F_GETSIG
    return 0;
  }
}
