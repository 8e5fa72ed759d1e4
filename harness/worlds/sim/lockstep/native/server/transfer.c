// Reads and writes of simulated files. They copy within the shared memory and make no system call.
#include "server.h"
#include <poll.h>
#include <string.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

static size_t smaller(size_t a, size_t b) { return a < b ? a : b; }

static uint64_t readable_signals(void) { return this_process()->pending_signals & this_process()->signalfd_mask; }

static short connection_events(const File *file) {
  if (file->is_reset) return POLLIN | POLLOUT | POLLRDHUP | POLLHUP | POLLERR;
  short events = file->has_ended ? POLLIN | POLLRDHUP : 0;
  if (file->input_end > 0) events |= POLLIN;
  if (kernel->outbox_size >= OUTBOX_DATA_SIZE) watch(&kernel->outbox_watchers);
  else if (!file->is_congested) events |= POLLOUT;
  return events;
}

// What poll would report. The calling task is woken when that may have changed.
short ready_events(File *file) {
  watch(&file->watchers);
  switch (file->kind) {
  case FILE_CONNECTION: return connection_events(file);
  case FILE_LISTENER: return file->next != 0 ? POLLIN : 0;
  case FILE_PIPE_READER: return (file->input_end > 0 ? POLLIN : 0) | (file->has_ended ? POLLHUP : 0);
  case FILE_PIPE_WRITER:
    return file->has_ended ? POLLERR : kernel->files[file->next].input_end < INPUT_SIZE ? POLLOUT : 0;
  case FILE_SIGNALS: return readable_signals() != 0 ? POLLIN : 0;
  case FILE_RANDOM: return POLLIN;
  default: return 0;
  }
}

static int await_ready(File *file, short event, int flags) {
  while (!(ready_events(file) & (event | POLLHUP | POLLERR))) {
    if (file->is_nonblocking || (flags & MSG_DONTWAIT)) return fail(EAGAIN);
    wait_until(NEVER);
  }
  return 0;
}

static ssize_t read_signal(void *bytes, size_t size) {
  struct signalfd_siginfo info = {.ssi_signo = __builtin_ctzll(readable_signals()) + 1};
  if (size < sizeof info) return fail(EINVAL);
  this_process()->pending_signals &= ~signal_bit(info.ssi_signo);
  memcpy(bytes, &info, sizeof info);
  return sizeof info;
}

ssize_t read_file(File *file, void *bytes, size_t size, int flags) {
  if (await_ready(file, POLLIN, flags) < 0) return -1;
  if (file->kind == FILE_SIGNALS) return read_signal(bytes, size);
  if (file->kind == FILE_RANDOM) {
    random_fill(bytes, size);
    return size;
  }
  if (file->is_reset && file->input_end == 0) return fail(ECONNRESET);
  size = smaller(size, file->input_end - file->input_start);
  memcpy(bytes, kernel->inputs[file_id(file)] + file->input_start, size);
  if (flags & MSG_PEEK) return size;
  file->input_start += size;
  if (file->input_start < file->input_end) return size;
  file->input_start = file->input_end = 0;
  if (file->kind == FILE_PIPE_READER && file->next != 0) wake_all(kernel, &kernel->files[file->next].watchers);
  return size;
}

// Both servers ignore SIGPIPE, so it is not raised.
static ssize_t write_some(File *file, const void *bytes, size_t size) {
  if (file->kind == FILE_PIPE_WRITER)
    return file->has_ended ? fail(EPIPE) : (ssize_t)append_input(kernel, file->next, bytes, size);
  if (file->is_reset) return fail(EPIPE);
  size = smaller(size, OUTBOX_DATA_SIZE - kernel->outbox_size);
  emit(kernel, EVENT_DATA, file_id(file), 0, bytes, size);
  return size;
}

ssize_t write_file(File *file, const void *bytes, size_t size, int flags) {
  size_t total = 0;
  while (total < size) {
    ssize_t written =
        await_ready(file, POLLOUT, flags) < 0 ? -1 : write_some(file, (const char *)bytes + total, size - total);
    if (written < 0) return total > 0 ? (ssize_t)total : -1;
    total += written;
  }
  return total;
}
