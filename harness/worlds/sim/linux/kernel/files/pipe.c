// Pipes, with and without a name. The capacity is in bytes, whereas Linux counts pages, which small writes may not
// fill.
#include "files.h"
#include <linux/limits.h>

#define DEFAULT_CAPACITY (64 << 10)
#define MAX_CAPACITY (1 << 20)

typedef struct PipeEnd PipeEnd;

// The readers or the writers of a pipe.
typedef struct {
  int count;
  unsigned opens; // ever
} Side;

typedef struct Pipe {
  Buffer unread;
  size_t capacity;
  Side readers, writers;
  PipeEnd *ends;
  long inode; // of a named pipe, or 0
  struct Pipe *next_named;
} Pipe;

struct PipeEnd {
  File file;
  Pipe *pipe;
  PipeEnd *next;
  // A reader that was there before any writer sees no hang-up while `writers.opens` has this value.
  unsigned opens_before_first_writer;
  bool awaits_first_writer;
};

static Pipe *named_pipes;
static Pipe *input;

static bool reads(const File *file) {
  return (file->flags & O_ACCMODE) != O_WRONLY;
}

static bool writes(const File *file) {
  return (file->flags & O_ACCMODE) != O_RDONLY;
}

static void announce_to(const Pipe *pipe, bool (*is_concerned)(const File *file), unsigned events) {
  for (PipeEnd *end = pipe->ends; end != NULL; end = end->next) {
    if (is_concerned(&end->file)) announce(&end->file, events);
  }
}

static size_t room_in(const Pipe *pipe) {
  return pipe->capacity - MIN(pipe->unread.size, pipe->capacity);
}

static long read_pipe(File *file, Transfer *transfer) {
  Pipe *pipe = ((PipeEnd *)file)->pipe;
  while (transfer->left > 0 && pipe->unread.size == 0 && pipe->writers.count > 0) {
    long error = await_file(file, transfer->flags, NEVER);
    if (error < 0) return error;
  }
  bool was_full = room_in(pipe) < PIPE_BUF;
  if (!give_from_buffer(transfer, &pipe->unread)) return -EFAULT;
  if (was_full) announce_to(pipe, writes, WRITABLE);
  return transfer->done;
}

static long write_pipe(File *file, Transfer *transfer) {
  Pipe *pipe = ((PipeEnd *)file)->pipe;
  // A small write is never split.
  size_t needed = transfer->left <= PIPE_BUF ? transfer->left : 1;
  while (transfer->left > 0) {
    if (pipe->readers.count == 0) return broken_pipe(transfer);
    if (room_in(pipe) < needed) {
      long error = await_file(file, transfer->flags, NEVER);
      if (error < 0) return done_or(transfer, error);
      continue;
    }
    size_t size = MIN(transfer->left, room_in(pipe));
    if (!take_into_buffer(transfer, &pipe->unread, size)) return done_or(transfer, -EFAULT);
    announce_to(pipe, reads, READABLE);
  }
  return transfer->done;
}

static unsigned poll_pipe(File *file) {
  const PipeEnd *end = (PipeEnd *)file;
  const Pipe *pipe = end->pipe;
  unsigned events = 0;
  if (reads(file)) {
    bool has_seen_writer = !end->awaits_first_writer || end->opens_before_first_writer != pipe->writers.opens;
    if (pipe->unread.size > 0) events |= READABLE;
    if (pipe->writers.count == 0 && has_seen_writer) events |= POLLHUP;
  }
  if (writes(file)) {
    if (room_in(pipe) >= PIPE_BUF) events |= WRITABLE;
    if (pipe->readers.count == 0) events |= POLLERR;
  }
  return events;
}

static size_t unread_in_pipe(File *file) {
  return ((PipeEnd *)file)->pipe->unread.size;
}

static void release_pipe(File *file) {
  PipeEnd *end = (PipeEnd *)file;
  Pipe *pipe = end->pipe;
  if (file->handle != 0) NOTIFY(NOTICE_FILE_RELEASED, file->handle);
  UNLINK(pipe->ends, end, next);
  if (reads(file) && --pipe->readers.count == 0) announce_to(pipe, writes, ANY_EVENT);
  if (writes(file) && --pipe->writers.count == 0) announce_to(pipe, reads, ANY_EVENT);
  if (pipe->ends != NULL) return;
  if (pipe->inode != 0) UNLINK(named_pipes, pipe, next_named);
  buffer_free(&pipe->unread);
  deallocate(pipe, sizeof *pipe);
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

static Pipe *create_pipe(void) {
  Pipe *pipe = allocate(sizeof *pipe);
  pipe->capacity = DEFAULT_CAPACITY;
  return pipe;
}

static void join(Side *side) {
  side->count++;
  side->opens++;
  wake_all(side);
}

static File *create_end(Pipe *pipe, int flags) {
  PipeEnd *end = create_file(&pipe_type, flags);
  if (pipe->ends != NULL) end->file.number = pipe->ends->file.number;
  end->pipe = pipe;
  end->next = pipe->ends;
  pipe->ends = end;
  end->awaits_first_writer = pipe->inode != 0 && pipe->writers.count == 0;
  end->opens_before_first_writer = pipe->writers.opens;
  if (reads(&end->file)) join(&pipe->readers);
  if (writes(&end->file)) join(&pipe->writers);
  return &end->file;
}

File *create_input(void) {
  input = create_pipe();
  create_end(input, O_WRONLY);
  return create_end(input, O_RDONLY);
}

// The simulator cannot wait, so this may exceed the capacity.
void add_input(const void *bytes, size_t size) {
  memcpy(buffer_extend(&input->unread, size), bytes, size);
  announce_to(input, reads, READABLE);
}

File *open_named_pipe(long inode, int flags) {
  Pipe *pipe = named_pipes;
  while (pipe != NULL && pipe->inode != inode) pipe = pipe->next_named;
  if (pipe == NULL) {
    pipe = create_pipe();
    pipe->inode = inode;
    pipe->next_named = named_pipes;
    named_pipes = pipe;
  }
  return create_end(pipe, flags);
}

File *reopen_pipe(File *file, int flags) {
  return file->type == &pipe_type ? create_end(((PipeEnd *)file)->pipe, flags) : NULL;
}

long await_other_end(File *file) {
  if (file->type != &pipe_type) return 0;
  Pipe *pipe = ((PipeEnd *)file)->pipe;
  const Side *other = reads(file) ? &pipe->writers : &pipe->readers;
  if (pipe->inode == 0 || other->count > 0) return 0;
  if (file->flags & O_NONBLOCK) return reads(file) ? 0 : -ENXIO;
  // The other end may be closed again before this thread runs.
  for (unsigned opens = other->opens; opens == other->opens;) {
    if (block(other, NEVER, INTERRUPTIBLE) == -EINTR && opens == other->opens) return -ERESTARTSYS;
  }
  return 0;
}

long control_pipe(File *file, int command, unsigned size) {
  if (file->type->mode != S_IFIFO) return -EBADF;
  // The console takes any amount at once.
  if (file->type != &pipe_type) return command == F_GETPIPE_SZ ? DEFAULT_CAPACITY : missing("command", command, EPERM);
  Pipe *pipe = ((PipeEnd *)file)->pipe;
  if (command == F_GETPIPE_SZ) return pipe->capacity;
  if (size > MAX_CAPACITY) return size > INT_MAX ? -EINVAL : -EPERM;
  size_t capacity = PAGE;
  while (capacity < size) capacity *= 2;
  if (capacity < pipe->unread.size) return -EBUSY;
  bool was_full = room_in(pipe) < PIPE_BUF;
  pipe->capacity = capacity;
  if (was_full) announce_to(pipe, writes, WRITABLE);
  return capacity;
}

SYSCALL(pipe2, int descriptors[2], int flags) {
  if (flags & O_DIRECT) return missing("flags", O_DIRECT, EINVAL);
  if (flags & ~(O_NONBLOCK | O_CLOEXEC)) return -EINVAL;
  Pipe *pipe = create_pipe();
  File *reader = create_end(pipe, O_RDONLY | flags);
  return install_pair(reader, create_end(pipe, O_WRONLY | flags), flags, descriptors);
}

SYSCALL(pipe, int descriptors[2]) {
  return sys_pipe2(descriptors, 0);
}
