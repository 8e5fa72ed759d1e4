// Conformance of what supervisors and runtimes use: job control, queued signals, CPU time and the settings of a
// process.
#include "cases.h"
#include <linux/aio_abi.h>
#include <linux/futex.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>

static volatile int caught;

static int next_status(pid_t child, int options) {
  int status;
  return waitpid(child, &status, options) < 0 ? -1 : status;
}

static sigset_t block_signal(int number) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, number);
  sigprocmask(SIG_BLOCK, &set, NULL);
  return set;
}

CASE(job_control) {
  int ends[2];
  SHOW(pipe(ends));
  pid_t child = CHILD(_exit(read(ends[0], buffer, 1)));
  SHOW(setpgid(child, child));
  SHOW(kill(-child, SIGTSTP));
  SHOW(next_status(child, WUNTRACED));
  SHOW(write(ends[1], "x", 1));
  usleep(3000);
  SHOW(waitpid(child, NULL, WUNTRACED | WNOHANG));
  kill(child, SIGCONT);
  SHOW(next_status(child, 0));

  child = CHILD(raise(SIGSTOP), pause());
  siginfo_t info;
  SHOW(waitid(P_PID, child, &info, WSTOPPED | WNOWAIT));
  printf("%d %d\n", info.si_code, info.si_status);
  kill(child, SIGCONT);
  SHOW(next_status(child, WCONTINUED));
  kill(child, SIGSTOP);
  SHOW(next_status(child, WUNTRACED));
  kill(child, SIGKILL);
  SHOW(next_status(child, 0));
  SHOW(waitid(P_ALL, 0, &info, WNOHANG));
  SHOW(waitpid(-1, NULL, WEXITED));
  status_of(CHILD(SHOW(setpgid(getppid(), 0))));
  SHOW(status_of(CHILD(setsid(), raise(SIGTSTP), show("leader", setpgid(0, 0)))));
}

static void await_parent_death(int ready) {
  prctl(PR_SET_PDEATHSIG, SIGUSR1);
  if (write(ready, "x", 1) > 0) pause();
}

CASE(orphans) {
  int ends[2];
  SHOW(pipe(ends));
  SHOW(prctl(PR_SET_PDEATHSIG, 99));
  SHOW(prctl(PR_SET_CHILD_SUBREAPER, 1));
  SHOW(status_of(CHILD(CHILD(await_parent_death(ends[1])), _exit(read(ends[0], buffer, 1)))));
  SHOW(next_status(-1, 0));
  // A stopped group that nobody can continue gets SIGHUP.
  SHOW(status_of(CHILD(setsid(), next_status(CHILD(setpgid(0, 0), raise(SIGSTOP)), WUNTRACED))));
  SHOW(next_status(-1, 0));
  SHOW(next_status(-1, 0));
}

CASE(queued_signals) {
  const int numbers[] = {SIGUSR1, SIGRTMIN};
  for (int i = 0; i < 2; i++) {
    sigset_t set = block_signal(numbers[i]);
    for (int value = 1; value <= 3; value++) sigqueue(getpid(), numbers[i], (union sigval){value});
    for (siginfo_t info; sigtimedwait(&set, &info, &(struct timespec){0}) > 0;) {
      printf("%d %d %d\n", info.si_code, info.si_value.sival_int, info.si_uid == getuid());
    }
  }
  status_of(CHILD(SHOW(syscall(SYS_rt_sigqueueinfo, getppid(), 0, &(siginfo_t){.si_code = SI_USER}))));
  SHOW(syscall(SYS_rt_sigprocmask, SIG_BLOCK, NULL, NULL, 4));
  SHOW(syscall(SYS_tgkill, getpid(), -1, 0));
}

static void catch(int number) {
  caught = number;
}

static long nanoseconds(clockid_t clock) {
  struct timespec time;
  return clock_gettime(clock, &time) < 0 ? -1 : time.tv_sec * 1000000000 + time.tv_nsec;
}

static int work_until_signal(void) {
  for (caught = 0; caught == 0;) getppid();
  return caught;
}

CASE(cpu_time) {
  signal(SIGPROF, catch);
  signal(SIGUSR1, catch);
  SHOW(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 1000000}}, NULL));
  SHOW(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 2000}}, NULL));
  SHOW(work_until_signal());
  timer_t timer;
  SHOW(timer_create(CLOCK_THREAD_CPUTIME_ID, &(struct sigevent){.sigev_signo = SIGUSR1}, &timer));
  caught = 0;
  SHOW(timer_settime(timer, 0, &(struct itimerspec){.it_value = {0, 10000000}}, NULL));
  long before = nanoseconds(CLOCK_PROCESS_CPUTIME_ID);
  pid_t child = CHILD(setitimer(ITIMER_PROF, &(struct itimerval){.it_value = {0, 12000}}, NULL), work_until_signal());
  struct rusage usage;
  wait4(child, NULL, 0, &usage);
  SHOW(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec > 1000);
  SHOW(caught == 0 && nanoseconds(CLOCK_PROCESS_CPUTIME_ID) - before < 10000000);
  SHOW(work_until_signal());
  clockid_t clock;
  SHOW(clock_getcpuclockid(child, &clock));
  SHOW(nanoseconds(10));
  SHOW(getrusage(5, &usage));
}

CASE(settings) {
  SHOW(prctl(PR_SET_NAME, "a name that is too long"));
  SHOW(prctl(PR_GET_NAME, buffer));
  puts(buffer);
  SHOW(prctl(PR_SET_TIMERSLACK, 70000) + prctl(PR_GET_TIMERSLACK));
  SHOW(setpriority(PRIO_PROCESS, 0, 99) + getpriority(PRIO_PROCESS, 0));
  SHOW(sched_get_priority_max(SCHED_FIFO));
  SHOW(sched_get_priority_max(77));
  SHOW(syscall(SYS_sched_setscheduler, 0, SCHED_BATCH, &(int){1}));
  SHOW(syscall(SYS_sched_setscheduler, 0, SCHED_BATCH, &(int){0}) + syscall(SYS_sched_getscheduler, 0));
  SHOW(sched_setaffinity(0, sizeof(cpu_set_t), &(cpu_set_t){0}));
  SHOW((unsigned long)mmap(NULL, 4096, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_32BIT, -1, 0) >> 31);
  char *shared = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  *shared = 1;
  SHOW(madvise(shared, 4096, MADV_REMOVE) + *shared);
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}));
  if (getuid() == 0) setuid(1000);
  SHOW(setuid(0));
  SHOW(setresuid(-1, getuid(), -1));
  SHOW(syscall(SYS_setgroups, 0, NULL));
}

CASE(invalid_pointers) {
  int ends[2];
  SHOW(pipe(ends));
  void *const pointers[] = {(void *)8, mmap(NULL, 4096, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0), (void *)-4096,
                            (void *)(1L << 60)};
  for (int i = 0; i < 4; i++) {
    void *bad = pointers[i];
    int poller = epoll_create1(0);
    epoll_ctl(poller, EPOLL_CTL_ADD, ends[1], &(struct epoll_event){.events = EPOLLOUT});
    SHOW(syscall(SYS_epoll_wait, poller, bad, 1, 0));
    SHOW(syscall(SYS_clock_gettime, CLOCK_MONOTONIC, bad));
    SHOW(syscall(SYS_nanosleep, bad, NULL));
    SHOW(syscall(SYS_poll, bad, 1, 0));
    SHOW(syscall(SYS_futex, bad, FUTEX_WAIT, 0, NULL));
    SHOW(syscall(SYS_rt_sigaction, SIGUSR1, bad, NULL, 8));
    SHOW(syscall(SYS_uname, bad));
  }
}

CASE(asynchronous_io) {
  aio_context_t context = 0;
  int file = open("file", O_RDWR | O_CREAT, 0666), counter = eventfd(0, 0);
  SHOW(syscall(SYS_io_setup, 8, &context));
  struct iocb requests[] = {
      {.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_buf = (long)"hello", .aio_nbytes = 5, .aio_offset = 2},
      {.aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = counter},
      {.aio_lio_opcode = IOCB_CMD_PREAD, .aio_buf = (long)buffer, .aio_nbytes = 99, .aio_offset = 3},
  };
  struct io_event event;
  for (int i = 0; i < 3; i++) {
    requests[i].aio_fildes = file;
    requests[i].aio_data = i;
    SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&requests[i]}));
    SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, NULL));
    printf("%d %d\n", (int)event.data, (int)event.res);
  }
  puts(buffer);
  show_read(counter, 8);
  SHOW(syscall(SYS_io_getevents, context, 1, 1, &event, &(struct timespec){0, 1000}));
  SHOW(syscall(SYS_io_submit, context, 1, &(struct iocb *){&(struct iocb){.aio_fildes = 99}}));
  SHOW(syscall(SYS_io_destroy, context));
  SHOW(syscall(SYS_io_destroy, context));
}
