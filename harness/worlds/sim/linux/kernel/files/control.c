// The flags of descriptors and open files. The simulator has the other requests, such as locks.
#include "files.h"
#include <sys/ioctl.h>

#define CHANGEABLE_FLAGS (O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME)

static long set_flags(File *file, int flags) {
  if ((flags & O_DIRECT) && !is_stored(file)) {
    return file->type->mode == S_IFIFO ? missing("flags", O_DIRECT, EINVAL) : -EINVAL;
  }
  int changeable = CHANGEABLE_FLAGS | (can_signal(file) ? O_ASYNC : 0);
  file->flags = (file->flags & ~changeable) | (flags & changeable);
  return 0;
}

static long switch_flag(File *file, int flag, const int *argument) {
  int is_on;
  if (!copy_checked(&is_on, argument, sizeof is_on)) return -EFAULT;
  if (is_on && flag == O_ASYNC && !can_signal(file)) return -ENOTTY;
  return set_flags(file, is_on ? file->flags | flag : file->flags & ~flag);
}

SYSCALL(fcntl, int descriptor, int command, long argument) {
  File *file = find_file(descriptor);
  if (file == NULL) return -EBADF;
  Descriptor *entry = &current->process->descriptors[descriptor];
  switch (command) {
  case F_DUPFD:
    return duplicate(descriptor, argument, 0);
  case F_DUPFD_CLOEXEC:
    return duplicate(descriptor, argument, O_CLOEXEC);
  case F_GETFD:
    return entry->closes_on_exec ? FD_CLOEXEC : 0;
  case F_SETFD:
    entry->closes_on_exec = argument & FD_CLOEXEC;
    return 0;
  case F_GETFL:
    return file->flags;
  case F_SETFL:
    return file->flags & O_PATH ? -EBADF : set_flags(file, argument);
  case F_SETOWN:
  case F_GETOWN:
  case F_SETOWN_EX:
  case F_GETOWN_EX:
  case F_SETSIG:
  case F_GETSIG:
    return control_owner(file, command, argument);
  case F_SETLK:
  case F_SETLKW:
    return set_record_lock(use_file(descriptor), (struct flock *)argument);
  case F_GETPIPE_SZ:
  case F_SETPIPE_SZ:
    return control_pipe(file, command, argument);
  default:
    return forward_current_call();
  }
}

// From TCGETS to the last request of ioctl_tty(2). For a socket, TIOCOUTQ has another meaning.
static bool is_for_terminal(unsigned request) {
  unsigned type_and_number = request & 0xffff;
  return type_and_number >= TCGETS && type_and_number <= TIOCGICOUNT && request != TIOCOUTQ;
}

SYSCALL(ioctl, int descriptor, unsigned request, int *argument) {
  File *file = find_file(descriptor);
  if (file == NULL || (file->flags & O_PATH)) return -EBADF;
  switch (request) {
  case FIONBIO:
    return switch_flag(file, O_NONBLOCK, argument);
  case FIOASYNC:
    return switch_flag(file, O_ASYNC, argument);
  case FIOCLEX:
    return sys_fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  case FIONCLEX:
    return sys_fcntl(descriptor, F_SETFD, 0);
  case FIONREAD:
    if (file->type->unread == NULL) return forward_current_call();
    return copy_checked(argument, &(int){file->type->unread(file)}, sizeof *argument) ? 0 : -EFAULT;
  default:
    return is_for_terminal(request) ? -ENOTTY : forward_current_call();
  }
}
