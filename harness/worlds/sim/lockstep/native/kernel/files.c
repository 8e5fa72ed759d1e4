// Simulated sockets and pipes, and the outbox through which the simulator learns what happened to them.
#include "kernel.h"
#include <stdlib.h>
#include <string.h>

// Returns 0 if the table is full. The caller owns one reference.
int create_file(Kernel *kernel, FileKind kind) {
  for (int file = 1; file < MAX_FILES; file++) {
    if (kernel->files[file].kind != FILE_FREE) continue;
    kernel->files[file] = (File){.kind = kind, .references = 1};
    return file;
  }
  return 0;
}

static void close_pipe_end(Kernel *kernel, const File *end) {
  if (end->next == 0) return;
  File *other = &kernel->files[end->next];
  other->next = 0;
  other->has_ended = true;
  wake_all(kernel, &other->watchers);
}

static void close_listener(Kernel *kernel, int id) {
  for (int waiting = kernel->files[id].next; waiting != 0; waiting = kernel->files[waiting].next)
    release_file(kernel, waiting);
  emit(kernel, EVENT_CLOSED, id, 0, NULL, 0);
}

void release_file(Kernel *kernel, int id) {
  File *file = &kernel->files[id];
  if (--file->references > 0) return;
  if (file->kind == FILE_PIPE_READER || file->kind == FILE_PIPE_WRITER) close_pipe_end(kernel, file);
  if (file->kind == FILE_LISTENER) close_listener(kernel, id);
  if (file->kind == FILE_CONNECTION) emit(kernel, EVENT_CLOSED, id, file->input_end > file->input_start, NULL, 0);
  file->kind = FILE_FREE;
}

// Returns how many bytes fitted.
size_t append_input(Kernel *kernel, int id, const void *bytes, size_t size) {
  File *file = &kernel->files[id];
  size_t room = INPUT_SIZE - file->input_end;
  if (size > room) size = room;
  if (size == 0) return 0;
  memcpy(kernel->inputs[id] + file->input_end, bytes, size);
  file->input_end += size;
  wake_all(kernel, &file->watchers);
  return size;
}

void emit(Kernel *kernel, EventKind kind, int file, int value, const void *bytes, size_t size) {
  Event event = {kind, file, value, size};
  if (kernel->outbox_size + sizeof event + size > OUTBOX_SIZE) abort();
  char *end = kernel->outbox + kernel->outbox_size;
  memcpy(end, &event, sizeof event);
  if (size > 0) memcpy(end + sizeof event, bytes, size);
  kernel->outbox_size += sizeof event + size;
}
