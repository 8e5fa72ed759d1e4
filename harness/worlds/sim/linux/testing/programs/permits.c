// Calls that follow one of their kind, and so may not wait for the simulator. Also a start that can be reused.
#include "cases.h"
#include <limits.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/uio.h>
#include <time.h>

static int lock_byte(int file, int command, short type, long at) {
  return fcntl(file, command, &(struct flock){.l_type = type, .l_start = at, .l_len = 1});
}

CASE(later_writes) {
  int file = open("a", O_RDWR | O_CREAT, 0666), other = open("a", O_RDWR);
  for (int i = 0; i < 3; i++) SHOW(write(file, "abcd", 4));
  SHOW(lseek(file, 0, SEEK_CUR));
  show_read(other, 100);
  SHOW(write(file, (void *)8, 4));
  const volatile char *mapped = mmap(NULL, 4096, PROT_READ, MAP_SHARED, other, 0);
  for (int i = 0; i < 3; i++) {
    pwrite(file, &"xyz"[i], 1, 0);
    SHOW(mapped[0]);
  }
}

CASE(later_locks) {
  int file = open("a", O_RDWR | O_CREAT, 0666), reader = open("a", O_RDONLY), ready[2];
  for (int at = 0; at < 3; at++) SHOW(lock_byte(file, F_SETLK, F_WRLCK, at));
  SHOW(lock_byte(file, F_SETLK, F_UNLCK, 1));
  SHOW(lock_byte(file, F_SETLK, F_WRLCK, -1));
  SHOW(fcntl(file, F_SETLK, NULL));
  SHOW(lock_byte(reader, F_SETLK, F_RDLCK, 5));
  SHOW(lock_byte(reader, F_SETLK, F_WRLCK, 5));
  // A child has the same open file, but none of the locks.
  SHOW(status_of(CHILD(SHOW(lock_byte(file, F_SETLK, F_WRLCK, 2)))));
  SHOW(pipe(ready));
  pid_t holder = CHILD(lock_byte(file, F_SETLK, F_WRLCK, 1), write(ready[1], "x", 1), pause());
  SHOW(read(ready[0], buffer, 1));
  for (int at = 3; at >= 1; at--) SHOW(lock_byte(file, F_SETLK, F_WRLCK, at));
  kill(holder, SIGKILL);
  SHOW(status_of(holder));
  SHOW(lock_byte(file, F_SETLK, F_WRLCK, 1));
  SHOW(lock_byte(reader, F_OFD_SETLK, F_RDLCK, 9));
  SHOW(lock_byte(file, F_SETLK, F_WRLCK, 9));
}

CASE(later_seeks) {
  int file = open("a", O_RDWR | O_CREAT, 0666), device = open("/dev/zero", O_RDONLY);
  SHOW(write(file, "abcdef", 6));
  for (int at = 0; at < 3; at++) {
    SHOW(lseek(file, 2 * at, SEEK_SET));
    show_read(file, 1);
    SHOW(lseek(device, 5, SEEK_SET));
  }
  SHOW(lseek(file, -1, SEEK_SET));
  SHOW(lseek(file, 0, SEEK_CUR));
}

static void search_folder(const char *folder, int times) {
  char path[PATH_MAX];
  int found = 0;
  for (int i = 0; i < times; i++) {
    snprintf(path, sizeof path, "%s/%d", folder, i % 10);
    found += access(path, F_OK) == 0;
  }
  SHOW(found);
}

CASE(later_searches) {
  char *folder = strcat(getcwd(buffer + PATH_MAX, PATH_MAX), "/link");
  mkdir("a", 0777);
  mkdir("b", 0777);
  put_file("b/7", "");
  put_file("b/8", "");
  symlink("a", "link");
  search_folder(folder, 20);
  SHOW(open(strcat(strcpy(buffer, folder), "/5"), O_CREAT | O_WRONLY, 0666) > 0);
  search_folder(folder, 20);
  SHOW(access(strcat(strcpy(buffer, folder), "/.."), F_OK));
  SHOW(access(strcat(strcpy(buffer, folder), "/"), F_OK));
  rename("a", "c");
  rename("b", "a");
  search_folder(folder, 20);
}

CASE(search_in_vain) {
  search_folder("/app", 1000);
}

CASE(write_and_lock) {
  int file = creat("a", 0666);
  for (int i = 0; i < 1000; i++) {
    lock_byte(file, F_SETLK, F_WRLCK, 0);
    if (lseek(file, i, SEEK_SET) != i || write(file, "x", 1) != 1) exit(1);
    lock_byte(file, F_SETLK, F_UNLCK, 0);
  }
  SHOW(lseek(file, 0, SEEK_END));
}

CASE(write_after_pause) {
  int file = creat("a", 0666);
  for (int i = 0; i < 2; i++) show("first", write(file, buffer, 4096));
  sleep(2);
  show("later", write(file, buffer, 1));
}

CASE(synchronous_later_write) {
  int file = creat("a", 0666);
  for (int i = 0; i < 2; i++) show("plain", pwrite(file, "ab", 2, 1 << 16));
  show("synchronous", pwritev2(file, &(struct iovec){"cd", 2}, 1, 0, RWF_DSYNC));
  pause();
}

static long count_cpus(void) {
  return sysconf(_SC_NPROCESSORS_ONLN);
}

static long read_clock(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000000000 + time.tv_nsec;
}

// Does the work of an entry point, and then what its argument says. The server is the next case.
CASE(entry_point) {
  bool is_new = mkdir("db", 0700) == 0;
  for (int i = 0; i < 600; i++) access("absent", F_OK);
  if (is_new) {
    unsigned id;
    getentropy(&id, sizeof id);
    dprintf(creat("db/id", 0640), "%u", id);
    link("db/id", "db/alias");
    put_file("/tmp/settings", "made");
    sleep(3);
    FILE *facts = fopen("/tmp/facts", "w");
    fprintf(facts, "%ld %ld %ld", count_cpus(), read_clock(CLOCK_REALTIME), read_clock(CLOCK_MONOTONIC));
    fclose(facts);
    printf("at %ld\n", read_clock(CLOCK_REALTIME));
    close_range(3, ~0U, 0);
    puts("initialized");
  }
  if (strcmp(arguments[0], "listens") == 0) {
    struct sockaddr_in address = ipv4("0.0.0.0", 80);
    int listener = bound_socket(SOCK_STREAM, &address);
    listen(listener, 1);
    close(listener);
  }
  if (strcmp(arguments[0], "forks") == 0) CHILD(pause());
  if (strcmp(arguments[0], "sets an alarm") == 0) alarm(1000);
  if (strcmp(arguments[0], "shares memory") == 0) shmget(IPC_PRIVATE, 4096, 0600);
  if (strcmp(arguments[0], "has a semaphore") == 0) semget(IPC_PRIVATE, 1, 0600);
  if (strcmp(arguments[0], "redirects") == 0) dup2(1, 2);
  if (strcmp(arguments[0], "ignores") != 0) signal(SIGPIPE, SIG_DFL);
  chdir("db");
  setuid(70);
  execle("/app/cases", "server", "initialized_server", is_new ? "founder" : "member", NULL, (char *[]){"A=b", NULL});
}

CASE(initialized_server) {
  struct stat status;
  stat("id", &status);
  printf("%s %s %d %o %ld %d\n", arguments[0], getenv("A"), getuid(), status.st_mode, status.st_nlink,
         status.st_mtime <= time(NULL));
  long cpus = 0, wall = 0, monotonic = 0;
  fscanf(fopen("/tmp/facts", "r"), "%ld %ld %ld", &cpus, &wall, &monotonic);
  long waited = read_clock(CLOCK_REALTIME) - wall, skew = read_clock(CLOCK_MONOTONIC) - monotonic - waited;
  printf("same CPUs %d, clocks go on %d\n", cpus == count_cpus(), waited >= 0 && waited < 1e9 && labs(skew) < 1e8);
  show_file("/tmp/settings");
  show_file("alias");
  put_file("id", "changed");
}
