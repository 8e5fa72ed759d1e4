// The forms of read and write.
#include "files.h"

typedef long (*Direction)(File *file, Transfer *transfer);

static long move(Direction direction, int descriptor, const struct iovec *parts, size_t count, long offset, int flags) {
  // RWF_HIPRI only affects speed.
  if (flags & ~(RWF_HIPRI | RWF_DSYNC | RWF_SYNC | RWF_APPEND | RWF_NOWAIT)) return missing("flags", flags, EOPNOTSUPP);
  // Many file systems refuse this, so programs fall back to a call that may wait.
  if (flags & RWF_NOWAIT) return -EOPNOTSUPP;
  Transfer transfer;
  long error = begin_transfer(&transfer, parts, count);
  transfer.offset = offset;
  transfer.file_flags = (flags & (RWF_DSYNC | RWF_SYNC) ? O_DSYNC : 0) | (flags & RWF_APPEND ? O_APPEND : 0);
  return error < 0 ? error : direction(use_file(descriptor), &transfer);
}

SYSCALL(readv, int descriptor, const struct iovec *parts, unsigned count) {
  return move(read_file, descriptor, parts, count, OWN_POSITION, 0);
}

SYSCALL(writev, int descriptor, const struct iovec *parts, unsigned count) {
  return move(write_file, descriptor, parts, count, OWN_POSITION, 0);
}

SYSCALL(preadv, int descriptor, const struct iovec *parts, unsigned count, long offset) {
  return offset < 0 ? -EINVAL : move(read_file, descriptor, parts, count, offset, 0);
}

SYSCALL(pwritev, int descriptor, const struct iovec *parts, unsigned count, long offset) {
  return offset < 0 ? -EINVAL : move(write_file, descriptor, parts, count, offset, 0);
}

SYSCALL(preadv2, int descriptor, const struct iovec *parts, unsigned count, long offset, long high, int flags) {
  (void)high;
  return offset < OWN_POSITION ? -EINVAL : move(read_file, descriptor, parts, count, offset, flags);
}

SYSCALL(pwritev2, int descriptor, const struct iovec *parts, unsigned count, long offset, long high, int flags) {
  (void)high;
  return offset < OWN_POSITION ? -EINVAL : move(write_file, descriptor, parts, count, offset, flags);
}

SYSCALL(read, int descriptor, void *bytes, size_t size) {
  return sys_readv(descriptor, &(struct iovec){bytes, size}, 1);
}

SYSCALL(write, int descriptor, void *bytes, size_t size) {
  return sys_writev(descriptor, &(struct iovec){bytes, size}, 1);
}

SYSCALL(pread64, int descriptor, void *bytes, size_t size, long offset) {
  return sys_preadv(descriptor, &(struct iovec){bytes, size}, 1, offset);
}

SYSCALL(pwrite64, int descriptor, void *bytes, size_t size, long offset) {
  return sys_pwritev(descriptor, &(struct iovec){bytes, size}, 1, offset);
}
