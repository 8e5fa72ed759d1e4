// Moves bytes between the program's buffers and the kernel's.
#include "files.h"

#define MAX_PARTS 1024

long begin_transfer(Transfer *transfer, const struct iovec *parts, size_t count) {
  *transfer = (Transfer){.parts = parts, .offset = OWN_POSITION};
  if (count > MAX_PARTS) return -EINVAL;
  for (size_t i = 0; i < count; i++) {
    if (parts[i].iov_len > LONG_MAX - transfer->left) return -EINVAL;
    transfer->left += parts[i].iov_len;
  }
  return 0;
}

static bool copy_parts(Transfer *transfer, uint8_t *own, size_t size, bool is_to_program) {
  for (size_t copied = 0; copied < size;) {
    uint8_t *part = (uint8_t *)transfer->parts->iov_base + transfer->part_offset;
    size_t length = MIN(size - copied, transfer->parts->iov_len - transfer->part_offset);
    bool is_copied =
        is_to_program ? copy_checked(part, own + copied, length) : copy_checked(own + copied, part, length);
    if (!is_copied) return false;
    copied += length;
    transfer->part_offset += length;
    if (transfer->part_offset == transfer->parts->iov_len) {
      transfer->parts++;
      transfer->part_offset = 0;
    }
  }
  transfer->done += size;
  transfer->left -= size;
  return true;
}

bool take_bytes(Transfer *transfer, void *to, size_t size) {
  return copy_parts(transfer, to, size, false);
}

bool give_bytes(Transfer *transfer, const void *from, size_t size) {
  return copy_parts(transfer, (uint8_t *)from, size, true);
}

bool take_into_buffer(Transfer *transfer, Buffer *buffer, size_t size) {
  if (take_bytes(transfer, buffer_extend(buffer, size), size)) return true;
  buffer->size -= size;
  return false;
}

bool take_into_notice(Transfer *transfer, Notice type, Values values, size_t size) {
  Record *notice = add_notice(type, values, size);
  if (take_bytes(transfer, notice->bytes, size)) return true;
  cancel_notice(notice);
  return false;
}

bool give_from_buffer(Transfer *transfer, Buffer *buffer) {
  size_t size = MIN(transfer->left, buffer->size);
  if (!give_bytes(transfer, buffer_front(buffer), size)) return false;
  if (!(transfer->flags & MSG_PEEK)) buffer_drop(buffer, size);
  return true;
}

long done_or(const Transfer *transfer, long error) {
  return transfer->done > 0 ? (long)transfer->done : error;
}

long broken_pipe(const Transfer *transfer) {
  if (!(transfer->flags & MSG_NOSIGNAL)) signal_thread(current, own_signal(SIGPIPE, SI_USER));
  return done_or(transfer, -EPIPE);
}

static long check_access(const File *file, const Transfer *transfer, int wrong_mode) {
  if (file == NULL || (file->flags & O_PATH)) return -EBADF;
  if (transfer->offset != OWN_POSITION && !is_stored(file)) return -ESPIPE;
  return (file->flags & O_ACCMODE) == wrong_mode ? -EBADF : 0;
}

long read_file(File *file, Transfer *transfer) {
  long error = check_access(file, transfer, O_WRONLY);
  if (error < 0) return error;
  if (transfer->left == 0 && file->type->mode == S_IFSOCK) return 0;
  return file->type->read == NULL ? -EINVAL : file->type->read(file, transfer);
}

long write_file(File *file, Transfer *transfer) {
  long error = check_access(file, transfer, O_RDONLY);
  if (error < 0) return error;
  return file->type->write == NULL ? -EINVAL : file->type->write(file, transfer);
}
