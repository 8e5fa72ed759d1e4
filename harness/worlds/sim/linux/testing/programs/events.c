// Conformance of descriptors, pipes, polling and timers.
#include "cases.h"
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>

CASE(descriptors) {
  int file = open("a", O_CREAT | O_RDWR | O_CLOEXEC, 0666);
  SHOW(fcntl(file, F_GETFD));
  SHOW(fcntl(dup(file), F_GETFD));
  SHOW(fcntl(file, F_DUPFD_CLOEXEC, 50));
  SHOW(fcntl(file, F_DUPFD, -1));
  SHOW(dup2(file, file));
  SHOW(dup3(file, file, 0));
  SHOW(dup2(99, 5));
  SHOW(fcntl(50, F_SETFL, O_APPEND | O_RDONLY));
  SHOW(fcntl(file, F_GETFL));
  SHOW(write(50, "abc", 3));
  SHOW(lseek(file, 0, SEEK_CUR));
  show_file("/proc/self/fd/50");
  SHOW(syscall(SYS_close_range, 4, ~0U, 0));
  SHOW(close(50));
}

CASE(pipes) {
  int ends[2], count;
  SHOW(pipe2(ends, 1));
  SHOW(pipe2(ends, O_NONBLOCK));
  show_read(ends[0], 1);
  show_read(ends[1], 1);
  SHOW(lseek(ends[0], 0, SEEK_SET));
  SHOW(pread(ends[0], buffer, 1, 0));
  SHOW(fsync(ends[1]));
  struct flock lock = {.l_type = F_WRLCK};
  SHOW(fcntl(ends[0], F_OFD_GETLK, &lock) ?: lock.l_type);
  SHOW(write(ends[1], buffer, sizeof buffer) == fcntl(ends[0], F_GETPIPE_SZ));
  SHOW(write(ends[1], "x", 1));
  SHOW(events_of(ends[1]));
  ioctl(ends[0], FIONREAD, &count);
  SHOW(splice(ends[0], NULL, creat("a", 0666), NULL, count, 0) == count);
  close(ends[1]);
  SHOW(events_of(ends[0]));
  show_read(ends[0], 1);
  SHOW(pipe(ends));
  close(ends[0]);
  SHOW(events_of(ends[1]));
  SHOW(write(ends[1], "x", 1));
}

CASE(named_pipes) {
  SHOW(mkfifo("p", 0666));
  SHOW(open("p", O_WRONLY | O_NONBLOCK));
  int reader = SHOW(open("p", O_RDONLY | O_NONBLOCK));
  SHOW(events_of(reader));
  show_read(reader, 1);
  int writer = SHOW(open("p", O_WRONLY | O_TRUNC));
  show_read(reader, 1);
  SHOW(write(writer, "abc", 3));
  SHOW(lseek(writer, 0, SEEK_SET));
  SHOW(pread(reader, buffer, 1, 0));
  close(writer);
  SHOW(events_of(reader));
  show_read(reader, 1);
  close(reader);
  int both = open("p", O_RDWR | O_NONBLOCK);
  show_read(both, 9);
  SHOW(write(both, "d", 1));
  SHOW(events_of(both));
  close(both);
  pid_t child = fork();
  if (child == 0) _exit(write(open("p", O_WRONLY), "child", 5));
  show_file("p");
  SHOW(status_of(child));
}

CASE(reopened) {
  int ends[2], sockets[2];
  struct stat by_path, by_descriptor;
  SHOW(pipe(ends) + socketpair(AF_UNIX, SOCK_STREAM, 0, sockets) + eventfd(0, 0));
  int reader = SHOW(open("/dev/fd/3", O_RDONLY | O_NONBLOCK));
  SHOW(stat("/dev/fd/4", &by_path) + fstat(reader, &by_descriptor));
  SHOW(by_path.st_ino == by_descriptor.st_ino && S_ISFIFO(by_path.st_mode));
  SHOW(fcntl(ends[0], F_GETFL) & O_NONBLOCK);
  SHOW(write(open("/dev/fd/3", O_WRONLY), "abc", 3));
  show_read(reader, 9);
  SHOW(open("/dev/fd/5", O_RDWR));
  const char *links[] = {"/dev/fd/3", "/dev/fd/5", "/dev/fd/7"};
  for (int i = 0; i < 3; i++) {
    buffer[readlink(links[i], buffer, 99)] = '\0';
    printf("%.*s\n", (int)strcspn(buffer, "0123456789"), buffer);
  }
}

static void show_sigio(void) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGIO);
  sigprocmask(SIG_BLOCK, &set, NULL);
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, 0}));
}

CASE(signal_driven) {
  int ends[2], file = creat("a", 0666), on = 1, off = 0;
  show_sigio();
  SHOW(ioctl(file, FIOASYNC, &on));
  SHOW(ioctl(file, FIOASYNC, &off));
  SHOW(fcntl(file, F_SETFL, O_ASYNC) < 0 || fcntl(file, F_GETFL) & O_ASYNC);
  SHOW(ioctl(file, FIONBIO, NULL));
  SHOW(fcntl(file, F_SETOWN, 1 << 30));
  for (int is_pipe = 0; is_pipe < 2; is_pipe++) {
    SHOW(is_pipe ? pipe(ends) : socketpair(AF_UNIX, SOCK_STREAM, 0, ends));
    SHOW(ioctl(ends[0], FIOASYNC, &on));
    SHOW(fcntl(ends[0], F_GETFL) & O_ASYNC);
    SHOW(write(ends[1], "a", 1));
    show_sigio();
    SHOW(fcntl(ends[0], F_SETOWN, getpid()));
    SHOW(fcntl(ends[0], F_GETOWN) == getpid());
    SHOW(write(ends[1], "b", 1));
    show_sigio();
    SHOW(fcntl(ends[0], F_SETFL, 0));
    SHOW(write(ends[1], "c", 1));
    show_sigio();
    SHOW(fcntl(ends[0], F_SETFL, O_ASYNC));
    close(ends[1]);
    show_sigio();
  }
}

CASE(polling) {
  int epoll = epoll_create1(0), outer = epoll_create1(0), counter = eventfd(0, EFD_NONBLOCK | EFD_SEMAPHORE);
  struct epoll_event event = {.events = EPOLLIN}, found[4];
  SHOW(epoll_ctl(epoll, EPOLL_CTL_MOD, counter, &event));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &event));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, counter, &event));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, creat("a", 0666), &event));
  SHOW(epoll_ctl(outer, EPOLL_CTL_ADD, epoll, &event));
  SHOW(epoll_ctl(epoll, EPOLL_CTL_ADD, outer, &event));
  SHOW(epoll_wait(epoll, found, 4, 1));
  SHOW(epoll_wait(counter, found, 4, 0));
  const unsigned modes[] = {0, EPOLLET, EPOLLONESHOT};
  for (int i = 0; i < 3; i++) {
    event.events = EPOLLIN | modes[i];
    epoll_ctl(epoll, EPOLL_CTL_MOD, counter, &event);
    for (int round = 0; round < 2; round++) {
      eventfd_write(counter, 1);
      SHOW(epoll_wait(outer, found, 4, 0));
      SHOW(epoll_wait(epoll, found, 4, 0));
      SHOW(epoll_wait(epoll, found, 4, 0));
    }
  }
  SHOW(read(counter, buffer, 4));
  SHOW(eventfd_write(counter, UINT64_MAX));
  fd_set set;
  FD_ZERO(&set);
  FD_SET(counter, &set);
  FD_SET(epoll, &set);
  SHOW(select(16, &set, NULL, NULL, NULL));
  SHOW(FD_ISSET(epoll, &set));
  while (SHOW(read(counter, buffer, 8)) > 0) continue;
  close(counter);
  SHOW(select(16, &set, NULL, NULL, NULL));
  SHOW(events_of(counter));
}

static long milliseconds(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

CASE(timers) {
  struct timespec time;
  SHOW(clock_gettime(99, &time));
  SHOW(nanosleep(&(struct timespec){0, -1}, NULL));
  int timer = timerfd_create(CLOCK_REALTIME, TFD_NONBLOCK);
  uint64_t count;
  SHOW(timerfd_create(99, 0));
  SHOW(read(timer, &count, 8));
  SHOW(write(timer, &count, 8));
  long start = milliseconds();
  SHOW(timerfd_settime(timer, 0, &(struct itimerspec){{0, 2000000}, {0, 5000000}}, NULL));
  SHOW(await(timer, POLLIN));
  SHOW(usleep(10000));
  SHOW(milliseconds() - start >= 15);
  SHOW(read(timer, &count, 8));
  SHOW(count >= 5);
  struct itimerspec old;
  SHOW(timerfd_settime(timer, TFD_TIMER_ABSTIME, &(struct itimerspec){.it_value = {1, 0}}, &old));
  SHOW(old.it_interval.tv_nsec);
  SHOW(await(timer, POLLIN));
  SHOW(alarm(1000));
  SHOW(alarm(0) > 900);
}
