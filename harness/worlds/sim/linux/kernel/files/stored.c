// Files of the file system. The simulator has their contents and positions.
#include "files.h"
#include <sys/mman.h>

static long next_offset(const Transfer *transfer) {
  return transfer->offset == OWN_POSITION ? OWN_POSITION : transfer->offset + (long)transfer->done;
}

static long read_stored(File *file, Transfer *transfer) {
  for (;;) {
    size_t size = MIN(transfer->left, MAX_CHUNK);
    NOTIFY(NOTICE_READ, file->handle, next_offset(transfer), size, (transfer->flags & MSG_PEEK) != 0, file->flags);
    const Record *reply = ask_simulator();
    if (reply->values[0] < 0) return done_or(transfer, reply->values[0]);
    if (!give_bytes(transfer, reply->bytes, reply->size)) return done_or(transfer, -EFAULT);
    if (reply->size < size || transfer->left == 0) return transfer->done;
  }
}

static long write_stored(File *file, Transfer *transfer) {
  while (transfer->left > 0) {
    long size = MIN(transfer->left, MAX_CHUNK);
    Values values = VALUES(file->handle, next_offset(transfer), file->flags | transfer->file_flags, current->id);
    bool is_deferred = may_defer_write(file, transfer);
    Notice type = is_deferred ? NOTICE_WROTE : NOTICE_WRITE;
    if (!take_into_notice(transfer, type, values, size)) return done_or(transfer, -EFAULT);
    if (is_deferred) {
      flush_if_large();
      continue;
    }
    const Record *reply = ask_simulator();
    accept_permit(&file->to_write);
    long written = await_result(reply);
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

File *create_stored_file(int flags) {
  return create_file(&stored_type, flags);
}

bool is_stored(const File *file) {
  return file->type == &stored_type;
}

static long open_file(void) {
  // Without a descriptor, no file may be created or truncated.
  if (free_descriptor(0) < 0) return -EMFILE;
  long error = forward_current_call();
  long descriptor = error < 0 ? error : opened_descriptor;
  if (descriptor < 0) return descriptor;
  error = await_other_end(use_file(descriptor));
  if (error == 0) return descriptor;
  close_descriptor(descriptor);
  return error;
}

SYSCALL(open, void) {
  return open_file();
}

SYSCALL(openat, void) {
  return open_file();
}

SYSCALL(creat, void) {
  return open_file();
}

SYSCALL(memfd_create, void) {
  return open_file();
}

static long take_hint(int descriptor, bool is_valid) {
  const File *file = find_file(descriptor);
  if (file == NULL || (file->flags & O_PATH)) return -EBADF;
  if (!is_stored(file)) return -ESPIPE;
  return is_valid ? 0 : -EINVAL;
}

// It does not flush the drive's cache, so it makes nothing durable.
SYSCALL(sync_file_range, int descriptor, long offset, long size, unsigned flags) {
  unsigned known = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  return take_hint(descriptor, offset >= 0 && size >= 0 && !(flags & ~known));
}

// It only affects speed, with one exception: after a failed sync, dropping the cache does not show the older data.
SYSCALL(fadvise64, int descriptor, long offset, long size, unsigned advice) {
  (void)offset;
  return take_hint(descriptor, size >= 0 && advice <= POSIX_FADV_NOREUSE);
}

SYSCALL(msync, unsigned long address, size_t size) {
  long result = forward_current_call();
  if (result < 0 || size == 0) return result;
  // The mapped parts are synced even if the range has holes. This advice has no effect, but finds those.
  bool is_program_range = address <= KERNEL_CODE && size <= KERNEL_CODE - address;
  return is_program_range && HOST(madvise, address, size, MADV_NORMAL) == 0 ? 0 : -ENOMEM;
}
