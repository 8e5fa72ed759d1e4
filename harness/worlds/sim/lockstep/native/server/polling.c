// epoll, poll and select, level-triggered.
#include "server.h"
#include <poll.h>
#include <sys/epoll.h>
#include <sys/select.h>

// A loop that polls without a timeout until the clock advances would never end. It gets a short pause now and then.
enum { EMPTY_POLLS_PER_PAUSE = 64, PAUSE_MICROS = 100 };

typedef struct {
  int epoll, fd;
  struct epoll_event event;
} Interest;

// Neither server shares an epoll instance between processes, so this need not be in the shared memory.
static Interest interests[MAX_DESCRIPTORS];
static int interest_count;

// Real descriptors are regular files, which are always ready. The bits of poll and epoll are the same.
static int ready_among(int fd, int wanted) {
  File *file = file_at(fd);
  return (file == NULL ? POLLIN | POLLOUT : ready_events(file)) & (wanted | POLLHUP | POLLERR);
}

// Calls `collect` until it finds something. A negative timeout means none.
static int await_events(int (*collect)(void *), void *request, Micros timeout) {
  static __thread int empty_polls __attribute__((tls_model("initial-exec")));
  Micros deadline = timeout < 0 ? NEVER : kernel->monotonic + timeout;
  for (;;) {
    int count = collect(request);
    if (count > 0 || timeout != 0) empty_polls = 0;
    else if (++empty_polls % EMPTY_POLLS_PER_PAUSE == 0) take_time(PAUSE_MICROS);
    if (count > 0 || kernel->monotonic >= deadline) return count;
    if (!wait_until(deadline)) return fail(EINTR);
  }
}

REPLACE int epoll_create1(int flags) { return open_descriptor(create_file(kernel, FILE_EPOLL), false); }

REPLACE int epoll_create(int size) { return epoll_create1(0); }

void forget_interests(int fd) {
  for (int i = interest_count - 1; i >= 0; i--) {
    if (interests[i].fd == fd || interests[i].epoll == fd) interests[i] = interests[--interest_count];
  }
}

REPLACE int epoll_ctl(int epoll, int operation, int fd, struct epoll_event *event) {
  Interest *found = interests;
  while (found < interests + interest_count && (found->epoll != epoll || found->fd != fd)) found++;
  bool exists = found < interests + interest_count;
  if (operation == EPOLL_CTL_ADD) {
    if (exists) return fail(EEXIST);
    if (file_at(fd) == NULL) return fail(EPERM);
    if (interest_count == MAX_DESCRIPTORS) return fail(ENOSPC);
    interests[interest_count++] = (Interest){epoll, fd, *event};
    return 0;
  }
  if (!exists) return fail(ENOENT);
  if (operation == EPOLL_CTL_MOD) found->event = *event;
  else *found = interests[--interest_count];
  return 0;
}

typedef struct {
  int epoll, capacity;
  struct epoll_event *events;
} EpollRequest;

static int collect_epoll(void *argument) {
  EpollRequest *request = argument;
  int count = 0;
  for (Interest *interest = interests; interest < interests + interest_count && count < request->capacity; interest++) {
    int ready = interest->epoll == request->epoll ? ready_among(interest->fd, interest->event.events) : 0;
    if (ready != 0) request->events[count++] = (struct epoll_event){ready, interest->event.data};
  }
  return count;
}

REPLACE int epoll_wait(int epoll, struct epoll_event *events, int capacity, int timeout_ms) {
  return await_events(collect_epoll, &(EpollRequest){epoll, capacity, events}, timeout_ms * 1000LL);
}

typedef struct {
  struct pollfd *entries;
  nfds_t size;
} PollRequest;

static int collect_poll(void *argument) {
  PollRequest *request = argument;
  int count = 0;
  for (struct pollfd *entry = request->entries; entry < request->entries + request->size; entry++) {
    entry->revents = entry->fd < 0 ? 0 : ready_among(entry->fd, entry->events);
    if (entry->revents != 0) count++;
  }
  return count;
}

REPLACE int poll(struct pollfd *entries, nfds_t size, int timeout_ms) {
  return await_events(collect_poll, &(PollRequest){entries, size}, timeout_ms * 1000LL);
}

REPLACE int __poll_chk(struct pollfd *entries, nfds_t size, int timeout_ms, size_t capacity) {
  return poll(entries, size, timeout_ms);
}

// Leaves the descriptors that are ready for `event` in `set`, and returns their number.
static int keep_ready(fd_set *set, const PollRequest *request, short event) {
  if (set == NULL) return 0;
  int count = 0;
  FD_ZERO(set);
  for (const struct pollfd *entry = request->entries; entry < request->entries + request->size; entry++) {
    if (!(entry->events & event) || !(entry->revents & (event | POLLHUP | POLLERR))) continue;
    FD_SET(entry->fd, set);
    count++;
  }
  return count;
}

REPLACE int select(int limit, fd_set *readable, fd_set *writable, fd_set *exceptional, struct timeval *timeout) {
  struct pollfd entries[FD_SETSIZE];
  PollRequest request = {entries, 0};
  for (int fd = 0; fd < limit && fd < FD_SETSIZE; fd++) {
    short events =
        (readable && FD_ISSET(fd, readable) ? POLLIN : 0) | (writable && FD_ISSET(fd, writable) ? POLLOUT : 0);
    if (events != 0) entries[request.size++] = (struct pollfd){fd, events, 0};
  }
  Micros micros = timeout == NULL ? -1 : timeout->tv_sec * 1000000LL + timeout->tv_usec;
  if (await_events(collect_poll, &request, micros) < 0) return -1;
  if (exceptional != NULL) FD_ZERO(exceptional);
  return keep_ready(readable, &request, POLLIN) + keep_ready(writable, &request, POLLOUT);
}
