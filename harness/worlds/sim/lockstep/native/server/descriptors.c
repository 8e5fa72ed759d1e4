// The calls that take any descriptor. Each goes to a simulated file, or on to Linux.
#include "server.h"
#include <fcntl.h>
#include <stdarg.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

// NULL for a real descriptor.
File *file_at(int fd) {
  if (kernel == NULL || fd < 0 || fd >= MAX_DESCRIPTORS) return NULL;
  int file = this_process()->files[fd];
  return file == 0 ? NULL : &kernel->files[file];
}

// Takes over the caller's reference to `file`. An unused real descriptor reserves the number.
int open_descriptor(int file, bool is_nonblocking) {
  if (file == 0) return fail(ENFILE);
  int fd = syscall(SYS_eventfd2, 0, EFD_CLOEXEC);
  if (fd < 0 || fd >= MAX_DESCRIPTORS) {
    if (fd >= 0) syscall(SYS_close, fd);
    release_file(kernel, file);
    return fail(EMFILE);
  }
  Process *process = this_process();
  process->files[fd] = file;
  if (fd >= process->descriptor_limit) process->descriptor_limit = fd + 1;
  kernel->files[file].is_nonblocking = is_nonblocking;
  return fd;
}

REPLACE int close(int fd) {
  File *file = file_at(fd);
  if (file != NULL) {
    forget_interests(fd);
    this_process()->files[fd] = 0;
    release_file(kernel, file_id(file));
  }
  return syscall(SYS_close, fd);
}

REPLACE int pipe2(int fds[2], int flags) {
  fds[0] = open_descriptor(create_file(kernel, FILE_PIPE_READER), flags & O_NONBLOCK);
  if (fds[0] < 0) return -1;
  fds[1] = open_descriptor(create_file(kernel, FILE_PIPE_WRITER), flags & O_NONBLOCK);
  if (fds[1] < 0) {
    close(fds[0]);
    return fail(EMFILE);
  }
  file_at(fds[0])->next = file_id(file_at(fds[1]));
  file_at(fds[1])->next = file_id(file_at(fds[0]));
  return 0;
}

REPLACE int pipe(int fds[2]) { return pipe2(fds, 0); }

REPLACE int fcntl(int fd, int command, ...) {
  va_list rest;
  va_start(rest, command);
  long argument = va_arg(rest, long);
  va_end(rest);
  File *file = file_at(fd);
  if (file != NULL && command == F_GETFL) return O_RDWR | (file->is_nonblocking ? O_NONBLOCK : 0);
  if (file != NULL && command == F_SETFL) {
    file->is_nonblocking = argument & O_NONBLOCK;
    return 0;
  }
  return syscall(SYS_fcntl, fd, command, argument);
}
int fcntl64(int fd, int command, ...) ALIAS_OF(fcntl);

REPLACE ssize_t read(int fd, void *bytes, size_t size) {
  File *file = file_at(fd);
  return file != NULL ? read_file(file, bytes, size, 0) : syscall(SYS_read, fd, bytes, size);
}

// What `read` becomes under _FORTIFY_SOURCE.
REPLACE ssize_t __read_chk(int fd, void *bytes, size_t size, size_t capacity) { return read(fd, bytes, size); }

REPLACE ssize_t write(int fd, const void *bytes, size_t size) {
  File *file = file_at(fd);
  return file != NULL ? write_file(file, bytes, size, 0) : syscall(SYS_write, fd, bytes, size);
}

REPLACE ssize_t writev(int fd, const struct iovec *parts, int count) {
  File *file = file_at(fd);
  if (file == NULL) return syscall(SYS_writev, fd, parts, count);
  ssize_t total = 0;
  for (const struct iovec *part = parts; part < parts + count; part++) {
    ssize_t written = write_file(file, part->iov_base, part->iov_len, 0);
    if (written < 0) return total > 0 ? total : -1;
    total += written;
    if ((size_t)written < part->iov_len) break;
  }
  return total;
}
