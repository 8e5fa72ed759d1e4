// eventfd and timerfd: counters that a read resets.
#include "files.h"
#include <sys/eventfd.h>
#include <sys/timerfd.h>

#define MAX_COUNT (UINT64_MAX - 1)

typedef struct {
  File file;
  uint64_t count;
  bool is_semaphore;
  clockid_t clock;
  Timer timer;
} Counter;

static long read_counter(File *file, Transfer *transfer) {
  Counter *counter = (Counter *)file;
  if (transfer->left < sizeof counter->count) return -EINVAL;
  while (counter->count == 0) {
    long error = await_file(file, 0, NEVER);
    if (error < 0) return error;
  }
  uint64_t taken = counter->is_semaphore ? 1 : counter->count;
  counter->count -= taken;
  announce(file, WRITABLE);
  return give_bytes(transfer, &taken, sizeof taken) ? (long)sizeof taken : -EFAULT;
}

static void add(void *file, long amount) {
  ((Counter *)file)->count += amount;
  announce(file, READABLE);
}

static long write_counter(File *file, Transfer *transfer) {
  uint64_t amount;
  if (transfer->left < sizeof amount) return -EINVAL;
  if (!take_bytes(transfer, &amount, sizeof amount)) return -EFAULT;
  if (amount > MAX_COUNT) return -EINVAL;
  while (amount > MAX_COUNT - ((Counter *)file)->count) {
    long error = await_file(file, 0, NEVER);
    if (error < 0) return error;
  }
  add(file, amount);
  return sizeof amount;
}

static unsigned poll_counter(File *file) {
  uint64_t count = ((Counter *)file)->count;
  return (count > 0 ? POLLIN : 0) | (file->type->write != NULL && count < MAX_COUNT ? POLLOUT : 0);
}

static void release_timer(File *file) {
  disarm_timer(&((Counter *)file)->timer);
}

static const FileType event_type = {
    .size = sizeof(Counter),
    .name = "eventfd",
    .read = read_counter,
    .write = write_counter,
    .poll = poll_counter,
};

static const FileType timer_type = {
    .size = sizeof(Counter),
    .name = "timerfd",
    .read = read_counter,
    .poll = poll_counter,
    .release = release_timer,
};

SYSCALL(eventfd2, unsigned count, int flags) {
  if (flags & ~(EFD_NONBLOCK | EFD_CLOEXEC | EFD_SEMAPHORE)) return -EINVAL;
  Counter *counter = create_file(&event_type, O_RDWR | (flags & EFD_NONBLOCK));
  counter->count = count;
  counter->is_semaphore = flags & EFD_SEMAPHORE;
  return install(&counter->file, flags);
}

SYSCALL(eventfd, unsigned count) {
  return sys_eventfd2(count, 0);
}

SYSCALL(timerfd_create, clockid_t clock, int flags) {
  // A container may not wake its host.
  if (clock == CLOCK_REALTIME_ALARM || clock == CLOCK_BOOTTIME_ALARM) return -EPERM;
  if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC && clock != CLOCK_BOOTTIME) return -EINVAL;
  if (flags & ~(TFD_NONBLOCK | TFD_CLOEXEC)) return -EINVAL;
  Counter *counter = create_file(&timer_type, O_RDWR | flags);
  counter->clock = clock;
  counter->timer = (Timer){.fire = add, .owner = counter};
  return install(&counter->file, flags);
}

SYSCALL(timerfd_gettime, int descriptor, struct itimerspec *setting) {
  const Counter *counter = (Counter *)find_file(descriptor);
  if (counter == NULL) return -EBADF;
  if (counter->file.type != &timer_type) return -EINVAL;
  *setting = describe_timer(&counter->timer);
  return 0;
}

SYSCALL(timerfd_settime, int descriptor, int flags, const struct itimerspec *setting, struct itimerspec *previous) {
  if (flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET)) return -EINVAL;
  if (flags & TFD_TIMER_CANCEL_ON_SET) return missing("flags", flags, EINVAL);
  Counter *counter = (Counter *)find_file(descriptor);
  if (counter == NULL) return -EBADF;
  if (counter->file.type != &timer_type) return -EINVAL;
  long error = set_timer(&counter->timer, counter->clock, flags, *setting, previous);
  if (error < 0) return error;
  counter->count = 0;
  fire_timers();
  return 0;
}
