// Copies from one descriptor to another. This also works for devices and across mounts, where Linux makes the program
// fall back to read and write.
#include "files.h"

#define PIECE_SIZE ((size_t)64 << 10)

typedef struct {
  File *file;
  long *offset; // null for the file's own position
} End;

static Transfer transfer_of(End end, const struct iovec *part, int flags) {
  long offset = end.offset == NULL ? OWN_POSITION : *end.offset;
  return (Transfer){.parts = part, .left = part->iov_len, .offset = offset, .flags = flags};
}

// The target may take less than the source has, so bytes leave the source only after they have been written.
static long copy_piece(End source, End target, struct iovec piece, int flags) {
  Transfer transfer = transfer_of(source, &piece, flags | MSG_PEEK);
  long size = read_file(source.file, &transfer);
  if (size <= 0) return size;

  piece.iov_len = size;
  transfer = transfer_of(target, &piece, flags);
  size = write_file(target.file, &transfer);
  if (size <= 0) return size;

  piece.iov_len = size;
  transfer = transfer_of(source, &piece, MSG_DONTWAIT);
  read_file(source.file, &transfer);
  if (source.offset != NULL) *source.offset += size;
  if (target.offset != NULL) *target.offset += size;
  return size;
}

static long copy(End source, End target, size_t size, int flags) {
  if ((source.offset != NULL && *source.offset < 0) || (target.offset != NULL && *target.offset < 0)) return -EINVAL;
  if (is_stored(target.file) && (target.file->flags & O_APPEND)) return -EINVAL;
  bool goes_on = is_stored(source.file) && target.file->type->mode != S_IFIFO;
  void *bytes = allocate(PIECE_SIZE);
  long done = 0, result;
  do {
    result = copy_piece(source, target, (struct iovec){bytes, MIN(size - done, PIECE_SIZE)}, flags);
    done += MAX(result, 0);
  } while (goes_on && result > 0);
  deallocate(bytes, PIECE_SIZE);
  return done > 0 ? done : result;
}

SYSCALL(sendfile, int to, int from, long *offset, size_t size) {
  End source = {use_file(from), offset}, target = {use_file(to), NULL};
  if (source.file == NULL || target.file == NULL) return -EBADF;
  return is_stored(source.file) ? copy(source, target, size, 0) : -EINVAL;
}

SYSCALL(copy_file_range, int from, long *from_offset, int to, long *to_offset, size_t size, unsigned flags) {
  End source = {use_file(from), from_offset}, target = {use_file(to), to_offset};
  if (source.file == NULL || target.file == NULL) return -EBADF;
  if (flags != 0 || !is_stored(source.file) || !is_stored(target.file)) return -EINVAL;
  if (target.file->flags & O_APPEND) return -EBADF;
  // Linux refuses ranges that overlap, but only the simulator knows the positions.
  if (source.file == target.file && from_offset == NULL && to_offset == NULL && size > 0) return -EINVAL;
  return copy(source, target, size, 0);
}

// The other flags are hints.
SYSCALL(splice, int from, long *from_offset, int to, long *to_offset, size_t size, unsigned flags) {
  End source = {use_file(from), from_offset}, target = {use_file(to), to_offset};
  if (flags & ~(SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT)) return -EINVAL;
  if (source.file == NULL || target.file == NULL) return -EBADF;
  if (source.file->type->mode != S_IFIFO && target.file->type->mode != S_IFIFO) return -EINVAL;
  return copy(source, target, size, flags & SPLICE_F_NONBLOCK ? MSG_DONTWAIT : 0);
}
