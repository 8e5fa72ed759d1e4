// Waiting for files: for one, and with poll and select for several.
#include "files.h"

// The channel of the threads in poll or select. Each looks at its files again after any announcement.
static char any_file;

unsigned poll_file(File *file) {
  return file->type->poll == NULL ? READABLE | WRITABLE : file->type->poll(file);
}

void announce(File *file, unsigned events) {
  wake_all(file);
  wake_all(&any_file);
  notify_watches(file, events);
  signal_owner(file);
}

long await_file(File *file, int flags, Deadline deadline) {
  if ((file->flags & O_NONBLOCK) || (flags & MSG_DONTWAIT)) return -EAGAIN;
  long result = block(file, deadline, INTERRUPTIBLE);
  if (result == -EINTR && deadline.time == LONG_MAX) return -ERESTARTSYS;
  return result == -ETIMEDOUT ? -EAGAIN : result;
}

static long poll_until(struct pollfd *entries, unsigned count, Deadline deadline) {
  if (count > (unsigned)current->process->descriptor_limit) return -EINVAL;
  for (;;) {
    long ready = 0;
    for (struct pollfd *entry = entries; entry < entries + count; entry++) {
      File *file = find_file(entry->fd);
      entry->revents = entry->fd < 0 ? 0 : POLLNVAL;
      if (file != NULL && !(file->flags & O_PATH)) {
        entry->revents = poll_file(file) & (entry->events | POLLERR | POLLHUP);
      }
      if (entry->revents != 0) ready++;
    }
    if (ready > 0 || time_left(deadline) == 0) return ready;
    if (block(&any_file, deadline, INTERRUPTIBLE) == -EINTR) return -EINTR;
  }
}

SYSCALL(poll, struct pollfd *entries, unsigned count, int timeout) {
  return poll_until(entries, count, after_milliseconds(timeout));
}

SYSCALL(ppoll, struct pollfd *entries, unsigned count, struct timespec *timeout, const uint64_t *mask) {
  if (!is_valid_time(timeout)) return -EINVAL;
  mask_during_call(mask);
  Deadline deadline = after_timespec(timeout);
  long result = poll_until(entries, count, deadline);
  struct timespec left = to_timespec(time_left(deadline));
  // Linux does not mind if the timeout is in read-only memory.
  if (timeout != NULL) copy_checked(timeout, &left, sizeof left);
  return result;
}

// Counts the ready descriptors in the three sets of select, and may remove the others.
static long scan_sets(int count, uint8_t *const sets[3], bool removes) {
  static const unsigned wanted[] = {POLLIN | POLLHUP | POLLERR, POLLOUT | POLLERR, POLLPRI};
  long ready = 0;
  for (size_t set = 0; set < COUNT_OF(wanted); set++) {
    for (int descriptor = 0; sets[set] != NULL && descriptor < count; descriptor++) {
      uint8_t *byte = &sets[set][descriptor / 8], bit = 1 << descriptor % 8;
      if (!(*byte & bit)) continue;
      File *file = find_file(descriptor);
      if (file == NULL) return -EBADF;
      if (poll_file(file) & wanted[set]) {
        ready++;
      } else if (removes) {
        *byte &= ~bit;
      }
    }
  }
  return ready;
}

static long select_until(int count, uint8_t *const sets[3], Deadline deadline) {
  if (count < 0) return -EINVAL;
  count = MIN(count, ROUND_UP(current->process->descriptor_count, 64));
  for (;;) {
    long ready = scan_sets(count, sets, false);
    if (ready < 0) return ready;
    if (ready > 0 || time_left(deadline) == 0) return scan_sets(count, sets, true);
    if (block(&any_file, deadline, INTERRUPTIBLE) == -EINTR) return -EINTR;
  }
}

SYSCALL(select, int count, uint8_t *reads, uint8_t *writes, uint8_t *urgent, struct timeval *timeout) {
  if (timeout != NULL && (timeout->tv_sec < 0 || timeout->tv_usec < 0)) return -EINVAL;
  Deadline deadline = timeout == NULL ? NEVER : after(from_timeval(*timeout));
  long result = select_until(count, (uint8_t *[]){reads, writes, urgent}, deadline);
  if (timeout != NULL) *timeout = to_timeval(time_left(deadline));
  return result;
}

SYSCALL(pselect6, int count, uint8_t *reads, uint8_t *writes, uint8_t *urgent, struct timespec *timeout,
        uint64_t **mask) {
  if (!is_valid_time(timeout)) return -EINVAL;
  if (mask != NULL) mask_during_call(*mask);
  Deadline deadline = after_timespec(timeout);
  long result = select_until(count, (uint8_t *[]){reads, writes, urgent}, deadline);
  if (timeout != NULL) *timeout = to_timespec(time_left(deadline));
  return result;
}
