// Conformance of threads, signals and processes.
#include "cases.h"
#include <elf.h>
#include <linux/futex.h>
#include <setjmp.h>
#include <spawn.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/utsname.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static __thread double own_sum;
static long total;
static int ends[2];
static sigjmp_buf recovery;

static void *add(void *amount) {
  for (int i = 0; i < 100; i++) {
    pthread_mutex_lock(&mutex);
    long before = total;
    getppid();
    total = before + (long)amount;
    pthread_mutex_unlock(&mutex);
    own_sum += (long)amount / 2.0;
  }
  return (void *)(long)own_sum;
}

CASE(threads) {
  pthread_t threads[4];
  for (long i = 0; i < 4; i++) pthread_create(&threads[i], NULL, add, (void *)i);
  for (int i = 0; i < 4; i++) {
    void *sum;
    pthread_join(threads[i], &sum);
    SHOW(sum);
  }
  SHOW(total);
  int word = 1;
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 0, NULL));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 1, &(struct timespec){0, 1000}));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAIT, 1, &(struct timespec){0, -1}));
  SHOW(syscall(SYS_futex, &word, FUTEX_WAKE, 1));
  pthread_attr_t attributes;
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
}

static void ignore(int number) {
  (void)number;
}

static void fill_pipe(int number) {
  SHOW(write(ends[1], &number, 1));
}

static void recover(int number, siginfo_t *info, void *context) {
  stack_t stack;
  sigaltstack(NULL, &stack);
  printf("signal %d at %p, stack %d, context %d\n", number, info->si_addr, stack.ss_flags, context != NULL);
  siglongjmp(recovery, 1);
}

CASE(signals) {
  SHOW(signal(SIGKILL, ignore));
  SHOW(kill(getpid(), 99));
  SHOW(pipe(ends));
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = fill_pipe, .sa_flags = SA_RESTART}, NULL);
  ualarm(2000, 0);
  SHOW(read(ends[0], buffer, 1));
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = ignore}, NULL);
  ualarm(2000, 2000);
  SHOW(read(ends[0], buffer, 1));
  SHOW(poll(NULL, 0, -1));
  ualarm(0, 0);

  sigset_t set, none;
  sigemptyset(&none);
  sigemptyset(&set);
  sigaddset(&set, SIGALRM);
  SHOW(sigprocmask(99, &set, NULL));
  SHOW(sigprocmask(SIG_BLOCK, &set, NULL));
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0}));
  ualarm(1000, 0);
  SHOW(sigwaitinfo(&set, NULL));
  timer_t timer;
  siginfo_t info;
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = 99}, &timer));
  SHOW(timer_create(CLOCK_MONOTONIC, &(struct sigevent){.sigev_signo = SIGALRM, .sigev_value = {7}}, &timer));
  SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 1000000}}, NULL));
  SHOW(sigwaitinfo(&set, &info));
  printf("%d %d\n", info.si_code, info.si_value.sival_int);
  SHOW(timer_delete(timer));
  SHOW(timer_delete(timer));
  raise(SIGALRM);
  SHOW(sigsuspend(&none));
  ualarm(1000, 0);
  SHOW(read(signalfd(-1, &set, 0), buffer, 1000));

  SHOW(sigaltstack(&(stack_t){buffer, 0, 100}, NULL));
  SHOW(sigaltstack(&(stack_t){buffer, 0, sizeof buffer}, NULL));
  sigaction(SIGSEGV, &(struct sigaction){.sa_sigaction = recover, .sa_flags = SA_SIGINFO | SA_ONSTACK}, NULL);
  if (sigsetjmp(recovery, 1) == 0) *(volatile int *)(4096 + total) = 1;
}

CASE(echo) {
  for (char **word = arguments; *word != NULL; word++) puts(*word);
  if (getenv("GREETING") != NULL) puts(getenv("GREETING"));
  SHOW(fcntl(3, F_GETFD));
}

CASE(processes) {
  SHOW(wait(NULL));
  SHOW(pipe2(ends, O_CLOEXEC));
  pid_t parent = getpid(), child = fork();
  if (child == 0) {
    total = write(ends[1], buffer, 200000);
    _exit(getppid() == parent ? 3 : 4);
  }
  close(ends[1]);
  for (long size; (size = read(ends[0], buffer, sizeof buffer)) > 0;) total += size;
  SHOW(total);
  SHOW(status_of(child));

  child = fork();
  while (child == 0) pause();
  SHOW(waitpid(child, NULL, WNOHANG));
  sprintf(buffer, "/proc/%d/comm", child);
  show_read(open(buffer, O_RDONLY), 100);
  SHOW(kill(child, SIGTERM));
  siginfo_t info;
  SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
  SHOW(info.si_status);
  SHOW(status_of(child));

  char *words[] = {"name", "two words", NULL}, *variables[] = {"GREETING=hello", NULL};
  put_file("script", "#! /proc/self/exe echo \n");
  put_file("text", "no program");
  SHOW(execv("nothing", words));
  SHOW(execv("text", words));
  SHOW(execv(".", words));
  SHOW(posix_spawn(&child, "nothing", NULL, NULL, words, variables));
  SHOW(status_of(
      CHILD(fexecve(open("/proc/self/exe", O_RDONLY | O_CLOEXEC), (char *[]){"x", "echo", "", NULL}, variables))));
  memset(buffer, 'x', 200000);
  SHOW(execv("script", (char *[]){buffer, NULL}));
  posix_spawn(&child, "script", NULL, NULL, words, variables);
  SHOW(status_of(child));
  execve("script", words, variables);
}

CASE(identity) {
  struct utsname name;
  uname(&name);
  printf("%s %s\n", name.sysname, name.machine);
  struct rlimit limit;
  SHOW(getrlimit(99, &limit));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){200, 100}));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, 200}));
  SHOW(getrlimit(RLIMIT_NOFILE, &limit));
  SHOW(limit.rlim_cur);
  SHOW(setuid(getuid()));
  SHOW(getgroups(0, NULL) >= 0);
  unsigned long entry[2] = {};
  int vector = open("/proc/self/auxv", O_RDONLY);
  while (read(vector, entry, sizeof entry) > 0 && entry[0] != AT_PAGESZ) continue;
  SHOW(entry[1]);
  SHOW(umask(0));
  SHOW(sysconf(_SC_NPROCESSORS_ONLN) > 0);
  SHOW(syscall(SYS_getrandom, buffer, 100, 0));
  SHOW(syscall(SYS_getrandom, NULL, 100, 0));
}
