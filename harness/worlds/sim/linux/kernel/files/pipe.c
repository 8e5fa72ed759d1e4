// Pipes.
#include "files.h"
#include <linux/limits.h>

#define DEFAULT_CAPACITY (64 << 10)
#define MAX_CAPACITY (1 << 20)

typedef struct PipeEnd {
  File file;
  struct PipeEnd *other; // null once that end is closed
  Buffer unread;         // only in the reading end
  size_t capacity;
} PipeEnd;

static size_t room_in(const PipeEnd *reader) {
  return reader->capacity - MIN(reader->capacity, reader->unread.size);
}

static long read_pipe(File *file, Transfer *transfer) {
  PipeEnd *end = (PipeEnd *)file;
  while (transfer->left > 0 && end->unread.size == 0 && end->other != NULL) {
    long error = await_file(file, transfer->flags, NEVER);
    if (error < 0) return error;
  }
  bool was_full = room_in(end) < PIPE_BUF;
  if (!give_from_buffer(transfer, &end->unread)) return -EFAULT;
  if (was_full && end->other != NULL) announce(&end->other->file, WRITABLE);
  return transfer->done;
}

static long write_pipe(File *file, Transfer *transfer) {
  // A small write is never split.
  size_t needed = transfer->left <= PIPE_BUF ? transfer->left : 1;
  while (transfer->left > 0) {
    PipeEnd *reader = ((PipeEnd *)file)->other;
    if (reader == NULL) return broken_pipe(transfer);
    if (room_in(reader) < needed) {
      long error = await_file(file, transfer->flags, NEVER);
      if (error < 0) return done_or(transfer, error);
      continue;
    }
    size_t size = MIN(transfer->left, room_in(reader));
    if (!take_into_buffer(transfer, &reader->unread, size)) return done_or(transfer, -EFAULT);
    announce(&reader->file, READABLE);
  }
  return transfer->done;
}

static unsigned poll_pipe(File *file) {
  const PipeEnd *end = (PipeEnd *)file;
  if ((file->flags & O_ACCMODE) == O_RDONLY) {
    return (end->unread.size > 0 ? READABLE : 0) | (end->other == NULL ? POLLHUP : 0);
  }
  if (end->other == NULL) return WRITABLE | POLLERR;
  return room_in(end->other) >= PIPE_BUF ? WRITABLE : 0;
}

static size_t unread_in_pipe(File *file) {
  const PipeEnd *end = (PipeEnd *)file;
  return end->unread.size + (end->other == NULL ? 0 : end->other->unread.size);
}

static void release_pipe(File *file) {
  PipeEnd *end = (PipeEnd *)file;
  buffer_free(&end->unread);
  if (end->other == NULL) return;
  end->other->other = NULL;
  announce(&end->other->file, ANY_EVENT);
}

static const FileType pipe_type = {
    .size = sizeof(PipeEnd),
    .mode = S_IFIFO,
    .read = read_pipe,
    .write = write_pipe,
    .poll = poll_pipe,
    .unread = unread_in_pipe,
    .release = release_pipe,
};

long control_pipe(File *file, int command, long size) {
  if (file->type != &pipe_type) return -EBADF;
  PipeEnd *end = (PipeEnd *)file;
  if (command == F_GETPIPE_SZ) return end->capacity;
  if (size > MAX_CAPACITY) return -EPERM;
  end->capacity = PAGE;
  while ((long)end->capacity < size) end->capacity *= 2;
  if (end->other != NULL) end->other->capacity = end->capacity;
  return end->capacity;
}

SYSCALL(pipe2, int descriptors[2], int flags) {
  if (flags & O_DIRECT) return missing("flags", O_DIRECT, EINVAL);
  if (flags & ~(O_NONBLOCK | O_CLOEXEC)) return -EINVAL;
  PipeEnd *reader = create_file(&pipe_type, O_RDONLY | flags);
  PipeEnd *writer = create_file(&pipe_type, O_WRONLY | flags);
  reader->other = writer;
  writer->other = reader;
  reader->capacity = writer->capacity = DEFAULT_CAPACITY;
  return install_pair(&reader->file, &writer->file, flags, descriptors);
}

SYSCALL(pipe, int descriptors[2]) {
  return sys_pipe2(descriptors, 0);
}
