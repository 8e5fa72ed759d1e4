// Files of the file system. The simulator has their contents and positions.
#include "files.h"

static long next_offset(const Transfer *transfer) {
  return transfer->offset == OWN_POSITION ? OWN_POSITION : transfer->offset + (long)transfer->done;
}

static long read_stored(File *file, Transfer *transfer) {
  for (;;) {
    size_t size = MIN(transfer->left, MAX_CHUNK);
    NOTIFY(NOTICE_READ, file->handle, next_offset(transfer), size, (transfer->flags & MSG_PEEK) != 0);
    const Record *reply = ask_simulator();
    if (reply->values[0] < 0) return done_or(transfer, reply->values[0]);
    if (!give_bytes(transfer, reply->bytes, reply->size)) return done_or(transfer, -EFAULT);
    if (reply->size < size || transfer->left == 0) return transfer->done;
  }
}

static long write_stored(File *file, Transfer *transfer) {
  while (transfer->left > 0) {
    long size = MIN(transfer->left, MAX_CHUNK);
    Values values = VALUES(file->handle, next_offset(transfer), file->flags, current->id);
    if (!take_into_notice(transfer, NOTICE_WRITE, values, size)) return done_or(transfer, -EFAULT);
    long written = await_result(ask_simulator());
    if (written < size) {
      transfer->done -= size - MAX(written, 0);
      return done_or(transfer, written);
    }
  }
  return transfer->done;
}

static void release_stored(File *file) {
  NOTIFY(NOTICE_FILE_RELEASED, file->handle);
}

static const FileType stored_type = {
    .size = sizeof(File),
    .read = read_stored,
    .write = write_stored,
    .release = release_stored,
};

long install_stored_file(int handle, int flags) {
  File *file = create_file(&stored_type, flags & ~(O_CREAT | O_EXCL | O_TRUNC | O_NOCTTY));
  file->handle = handle;
  return install(file, flags);
}
