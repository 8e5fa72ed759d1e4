// Conformance of random sequences of calls. The argument is the seed.
#include "cases.h"
#include <sys/file.h>

#define SLOTS 4

static int below(int limit) {
  return random() % limit;
}

static const char *any_path(void) {
  static const char *paths[] = {"a", "b", "c", "a/a", "a/b", "b/a", "a/a/a", "b/./b"};
  return paths[below(sizeof paths / sizeof *paths)];
}

static void call_on_names(void) {
  const char *path = any_path(), *other = any_path();
  struct stat status;
  printf("%s %s: ", path, other);
  switch (below(8)) {
  case 0:
    SHOW(mkdir(path, 0777));
    break;
  case 1:
    SHOW(rmdir(path));
    break;
  case 2:
    SHOW(unlink(path));
    break;
  case 3:
    SHOW(rename(path, other));
    break;
  case 4:
    SHOW(link(path, other));
    break;
  case 5:
    SHOW(symlink(path, other));
    break;
  case 6:
    SHOW(truncate(path, below(20)));
    break;
  default:
    if (SHOW(lstat(path, &status)) == 0 && !S_ISDIR(status.st_mode))
      printf("%o %ld %ld\n", status.st_mode, status.st_size, status.st_nlink);
  }
}

static void call_on_file(int *file) {
  static const int flags[] = {O_RDONLY, O_RDWR | O_CREAT, O_WRONLY | O_APPEND, O_RDWR | O_TRUNC,
                              O_RDWR | O_CREAT | O_EXCL};
  int number = below(20);
  switch (below(8)) {
  case 0:
    SHOW(write(*file, "abcdefghijklmnopqrst", number));
    break;
  case 1:
    SHOW(pwrite(*file, "XYZ", 3, number));
    break;
  case 2:
    show_read(*file, number);
    break;
  case 3:
    SHOW(lseek(*file, number, SEEK_SET));
    break;
  case 4:
    SHOW(ftruncate(*file, number));
    break;
  case 5:
    SHOW(flock(*file, (number % 2 ? LOCK_EX : LOCK_SH) | LOCK_NB));
    break;
  default:
    close(*file);
    *file = SHOW(open(any_path(), flags[number % 5], 0666));
  }
}

CASE(random_files) {
  srandom(atoi(arguments[0]));
  int files[SLOTS] = {-1, -1, -1, -1};
  for (int step = 0; step < 1000; step++) {
    call_on_names();
    call_on_file(&files[below(SLOTS)]);
  }
}

// On a Unix socket, each call has taken effect when it returns.
static void play_unix_stream(void) {
  int pair[2];
  socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, pair);
  for (int step = 0; step < 20; step++) {
    int end = pair[below(2)], number = below(9), choice = below(20);
    printf("%d %d: ", end, number);
    if (choice == 0)
      SHOW(close(end));
    else if (choice < 3)
      SHOW(shutdown(end, number % 3));
    else if (choice < 10)
      SHOW(write(end, "abcdefghi", number));
    else if (choice < 15)
      show_read(end, number);
    else
      SHOW(events_of(end));
  }
  close(pair[0]);
  close(pair[1]);
}

// TCP delivers later, so each read waits for bytes that are known to be under way.
static void play_tcp(void) {
  int pair[2], unread[2] = {};
  tcp_pair(arguments[1], pair);
  for (int step = 0; step < 20; step++) {
    int end = below(2), choice = below(12);
    if (choice == 0 && !(events_of(pair[end]) & POLLHUP)) {
      SHOW(shutdown(pair[end], SHUT_WR));
      SHOW(await(pair[!end], POLLRDHUP));
    } else if (choice < 6) {
      long size = SHOW(write(pair[end], "abcdefghi", 1 + below(9)));
      if (size > 0) unread[!end] += size;
    } else if (unread[end] > 0) {
      int size = SHOW(recv(pair[end], buffer, 1 + below(unread[end]), MSG_WAITALL));
      printf("%.*s\n", size, buffer);
      unread[end] -= size;
    } else {
      SHOW(recv(pair[end], buffer, 1, MSG_DONTWAIT));
    }
  }
  close(pair[0]);
  close(pair[1]);
}

CASE(random_sockets) {
  srandom(atoi(arguments[0]));
  for (int round = 0; round < 30; round++) {
    play_unix_stream();
    play_tcp();
  }
}
