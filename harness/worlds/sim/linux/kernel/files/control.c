// The flags of descriptors and open files. The simulator has the other requests, such as locks.
#include "files.h"
#include <sys/ioctl.h>

#define CHANGEABLE_FLAGS (O_APPEND | O_NONBLOCK | O_DIRECT | O_NOATIME)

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
    if (argument & O_ASYNC) return missing("flags", O_ASYNC, EINVAL);
    file->flags = (file->flags & ~CHANGEABLE_FLAGS) | (argument & CHANGEABLE_FLAGS);
    return 0;
  case F_GETPIPE_SZ:
  case F_SETPIPE_SZ:
    return control_pipe(file, command, argument);
  default:
    return forward_current_call();
  }
}

SYSCALL(ioctl, int descriptor, unsigned request, int *argument) {
  File *file = find_file(descriptor);
  if (file == NULL) return -EBADF;
  switch (request) {
  case FIONBIO:
    return sys_fcntl(descriptor, F_SETFL, *argument ? file->flags | O_NONBLOCK : file->flags & ~O_NONBLOCK);
  case FIOCLEX:
    return sys_fcntl(descriptor, F_SETFD, FD_CLOEXEC);
  case FIONCLEX:
    return sys_fcntl(descriptor, F_SETFD, 0);
  case FIONREAD:
    if (file->type->unread == NULL) return forward_current_call();
    *argument = file->type->unread(file);
    return 0;
  default:
    return forward_current_call();
  }
}
