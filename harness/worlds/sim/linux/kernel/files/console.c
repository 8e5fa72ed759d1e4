// The standard streams. As in a container, the input is usually empty and the outputs look like pipes.
// Unlike /dev/null, the input fails to seek. Programs expect that, since it is often a pipe.
#include "files.h"

typedef struct {
  File file;
  int stream; // 0 discards the output
} Console;

static long read_nothing(File *file, Transfer *transfer) {
  (void)file;
  (void)transfer;
  return 0;
}

static long print(File *file, Transfer *transfer) {
  int stream = ((Console *)file)->stream;
  if (stream == 0) return transfer->left;
  while (transfer->left > 0) {
    size_t size = MIN(transfer->left, MAX_CHUNK);
    if (!take_into_notice(transfer, NOTICE_PRINT, VALUES(stream), size)) return done_or(transfer, -EFAULT);
    flush_if_large();
  }
  return transfer->done;
}

static unsigned poll_output(File *file) {
  (void)file;
  return WRITABLE;
}

static const FileType input_type = {.size = sizeof(Console), .mode = S_IFCHR, .read = read_nothing, .write = print};
static const FileType output_type = {.size = sizeof(Console), .mode = S_IFIFO, .write = print, .poll = poll_output};

File *create_output(int stream) {
  Console *console = create_file(&output_type, O_WRONLY);
  console->stream = stream;
  return &console->file;
}

File *reopen_output(File *file) {
  if (file->type != &output_type) return NULL;
  File *copy = create_output(((Console *)file)->stream);
  copy->number = file->number;
  return copy;
}

void open_console(Process *process, bool prints, bool has_input) {
  install_at(process, 0, has_input ? create_input() : create_file(&input_type, O_RDWR), 0);
  for (int stream = 1; stream <= 2; stream++) install_at(process, stream, create_output(prints ? stream : 0), 0);
}
