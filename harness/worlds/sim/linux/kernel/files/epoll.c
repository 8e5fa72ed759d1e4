// epoll. As in Linux, an announcement only queues a watch, and the file is polled when the events are collected.
#include "files.h"
#include <sys/epoll.h>
#include <sys/queue.h>

typedef struct {
  File file;
  LIST_HEAD(, Watch) all;
  TAILQ_HEAD(, Watch) queue;
  size_t queue_length;
} Epoll;

struct Watch {
  Epoll *epoll;
  File *file;
  int descriptor;
  struct epoll_event interest;
  bool is_queued;
  Watch *next_of_file;
  LIST_ENTRY(Watch) in_all;
  TAILQ_ENTRY(Watch) in_queue;
};

static void enqueue(Watch *watch) {
  if (watch->is_queued) return;
  watch->is_queued = true;
  watch->epoll->queue_length++;
  TAILQ_INSERT_TAIL(&watch->epoll->queue, watch, in_queue);
}

static void dequeue(Watch *watch) {
  if (!watch->is_queued) return;
  watch->is_queued = false;
  watch->epoll->queue_length--;
  TAILQ_REMOVE(&watch->epoll->queue, watch, in_queue);
}

static void remove_watch(Watch *watch) {
  dequeue(watch);
  LIST_REMOVE(watch, in_all);
  UNLINK(watch->file->watches, watch, next_of_file);
  deallocate(watch, sizeof *watch);
}

static void notify_watch(Watch *watch, unsigned events) {
  if (!(watch->interest.events & events)) return;
  enqueue(watch);
  announce(&watch->epoll->file, READABLE);
}

void notify_watches(File *file, unsigned events) {
  for (Watch *watch = file->watches; watch != NULL; watch = watch->next_of_file) notify_watch(watch, events);
}

void remove_watches(File *file) {
  while (file->watches != NULL) remove_watch(file->watches);
}

static unsigned poll_epoll(File *file) {
  for (Watch *watch = TAILQ_FIRST(&((Epoll *)file)->queue); watch != NULL; watch = TAILQ_NEXT(watch, in_queue)) {
    if (poll_file(watch->file) & watch->interest.events) return READABLE;
  }
  return 0;
}

static void release_epoll(File *file) {
  Epoll *epoll = (Epoll *)file;
  while (!LIST_EMPTY(&epoll->all)) remove_watch(LIST_FIRST(&epoll->all));
}

static const FileType epoll_type = {
    .size = sizeof(Epoll), .name = "eventpoll", .poll = poll_epoll, .release = release_epoll};

SYSCALL(epoll_create1, int flags) {
  if (flags & ~EPOLL_CLOEXEC) return -EINVAL;
  Epoll *epoll = create_file(&epoll_type, O_RDWR);
  TAILQ_INIT(&epoll->queue);
  return install(&epoll->file, flags);
}

SYSCALL(epoll_create, int size) {
  return size <= 0 ? -EINVAL : sys_epoll_create1(0);
}

static bool is_watched_by(const File *file, const File *watcher) {
  for (const Watch *watch = file->watches; watch != NULL; watch = watch->next_of_file) {
    if (&watch->epoll->file == watcher || is_watched_by(&watch->epoll->file, watcher)) return true;
  }
  return false;
}

static Watch *add_watch(Epoll *epoll, File *file, int descriptor) {
  Watch *watch = allocate(sizeof *watch);
  *watch = (Watch){.epoll = epoll, .file = file, .descriptor = descriptor, .next_of_file = file->watches};
  file->watches = watch;
  LIST_INSERT_HEAD(&epoll->all, watch, in_all);
  return watch;
}

// EPOLLEXCLUSIVE promises only that at least one waiter wakes, and EPOLLWAKEUP concerns suspending the machine.
static void set_interest(Watch *watch, const struct epoll_event *interest) {
  watch->interest = *interest;
  watch->interest.events |= EPOLLERR | EPOLLHUP;
  notify_watch(watch, poll_file(watch->file));
}

SYSCALL(epoll_ctl, int epoll_descriptor, int operation, int descriptor, const struct epoll_event *given) {
  struct epoll_event interest;
  Epoll *epoll = (Epoll *)find_file(epoll_descriptor);
  File *file = find_file(descriptor);
  if (operation != EPOLL_CTL_DEL && !copy_checked(&interest, given, sizeof interest)) return -EFAULT;
  if (epoll == NULL || file == NULL) return -EBADF;
  if (file->type->poll == NULL) return -EPERM;
  if (epoll->file.type != &epoll_type || file == &epoll->file) return -EINVAL;
  Watch *watch = file->watches;
  while (watch != NULL && (watch->epoll != epoll || watch->descriptor != descriptor)) watch = watch->next_of_file;

  switch (operation) {
  case EPOLL_CTL_ADD:
    if (watch != NULL) return -EEXIST;
    if (is_watched_by(&epoll->file, file)) return -ELOOP;
    set_interest(add_watch(epoll, file, descriptor), &interest);
    return 0;
  case EPOLL_CTL_MOD:
    if (interest.events & EPOLLEXCLUSIVE) return -EINVAL;
    if (watch == NULL) return -ENOENT;
    if (watch->interest.events & EPOLLEXCLUSIVE) return -EINVAL;
    set_interest(watch, &interest);
    return 0;
  case EPOLL_CTL_DEL:
    if (watch == NULL) return -ENOENT;
    remove_watch(watch);
    return 0;
  default:
    return -EINVAL;
  }
}

static int collect_events(Epoll *epoll, struct epoll_event *events, int room) {
  int count = 0;
  for (size_t left = epoll->queue_length; left > 0 && count < room; left--) {
    Watch *watch = TAILQ_FIRST(&epoll->queue);
    dequeue(watch);
    unsigned ready = poll_file(watch->file) & watch->interest.events;
    if (ready == 0) continue;
    if (!copy_checked(&events[count], &(struct epoll_event){ready, watch->interest.data}, sizeof *events)) {
      enqueue(watch);
      return count > 0 ? count : -EFAULT;
    }
    count++;
    if (watch->interest.events & EPOLLONESHOT) {
      watch->interest.events = 0;
    } else if (!(watch->interest.events & EPOLLET)) {
      enqueue(watch);
    }
  }
  return count;
}

static long wait_until(int descriptor, struct epoll_event *events, int room, Deadline deadline) {
  Epoll *epoll = (Epoll *)use_file(descriptor);
  if (epoll == NULL) return -EBADF;
  if (epoll->file.type != &epoll_type || room <= 0) return -EINVAL;
  for (;;) {
    int count = collect_events(epoll, events, room);
    if (count != 0 || time_left(deadline) == 0) return count;
    if (block(epoll, deadline, INTERRUPTIBLE) == -EINTR) return -EINTR;
  }
}

SYSCALL(epoll_wait, int descriptor, struct epoll_event *events, int room, int timeout) {
  return wait_until(descriptor, events, room, after_milliseconds(timeout));
}

SYSCALL(epoll_pwait, int descriptor, struct epoll_event *events, int room, int timeout, const uint64_t *mask) {
  mask_during_call(mask);
  return sys_epoll_wait(descriptor, events, room, timeout);
}

SYSCALL(epoll_pwait2, int descriptor, struct epoll_event *events, int room, struct timespec *timeout, uint64_t *mask) {
  if (!is_valid_time(timeout)) return -EINVAL;
  mask_during_call(mask);
  return wait_until(descriptor, events, room, after_timespec(timeout));
}
