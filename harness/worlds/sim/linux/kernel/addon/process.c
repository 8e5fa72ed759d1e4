// Starts and stops the real processes of a kernel, and takes turns with them.
#include "addon.h"
#include <errno.h>
#include <linux/futex.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

// How often to measure a kernel's memory, and to look whether a silent one still exists.
static const struct timespec tick = {.tv_nsec = 25000000};

// The descriptors stay open for the kernel, which the analyzer takes for a leak.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wanalyzer-fd-leak"
static bool create_shared_memory(void) {
  int memory = memfd_create("pitchpole-shared", 0);
  return memory >= 0 && ftruncate(memory, SHARED_MEMORY_SIZE) == 0 && dup2(memory, SHARED_MEMORY_DESCRIPTOR) >= 0;
}

static _Noreturn void become_kernel(const char *path, int mailbox, pid_t parent) {
  // It ends with this thread, even after kill -9. Its own group keeps Ctrl-C away from it.
  bool is_tied = setpgid(0, 0) == 0 && prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
  if (is_tied && dup2(mailbox, MAILBOX_DESCRIPTOR) >= 0 && create_shared_memory()) {
    syscall(SYS_close_range, SHARED_MEMORY_DESCRIPTOR + 1, ~0U, 0);
    execve(path, (char *[]){(char *)path, NULL}, (char *[]){NULL});
  }
  _exit(127);
}
#pragma GCC diagnostic pop

// fork would copy the page tables of all of Node.js. No handler may run while the child borrows its memory.
static pid_t spawn(const char *path, int mailbox) {
  sigset_t all, previous;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &previous);
  pid_t parent = getpid();
  pid_t pid = vfork();
  if (pid == 0) become_kernel(path, mailbox, parent);
  pthread_sigmask(SIG_SETMASK, &previous, NULL);
  return pid;
}

static int launch_with(Kernel *kernel, const char *path, int memory) {
  if (ftruncate(memory, sizeof(Mailbox)) < 0) return errno;
  Mailbox *mailbox = mmap(NULL, sizeof(Mailbox), PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
  if (mailbox == MAP_FAILED) return errno;
  pid_t pid = spawn(path, memory);
  if (pid < 0) {
    int error = errno;
    munmap(mailbox, sizeof *mailbox);
    return error;
  }
  *kernel = (Kernel){.mailbox = mailbox, .pid = pid, .core = -1};
  return 0;
}

int launch_kernel(Kernel *kernel, const char *path) {
  prepare_traps();
  int memory = memfd_create("pitchpole-mailbox", MFD_CLOEXEC);
  if (memory < 0) return errno;
  int error = launch_with(kernel, path, memory);
  close(memory);
  return error;
}

// The first process is reaped last, so that its ID cannot name another group before `stop_kernel` has used it.
bool reap_processes(Kernel *kernel) {
  for (;;) {
    siginfo_t ended = {};
    if (waitid(P_PGID, kernel->pid, &ended, WEXITED | WNOHANG | WNOWAIT) < 0) return false;
    if (ended.si_pid == 0) return true;
    if (ended.si_pid == kernel->pid || ended.si_code != CLD_EXITED) return false;
    waitpid(ended.si_pid, NULL, 0);
  }
}

void pass_turn(Kernel *kernel) {
  share_core(kernel);
  trap_cpuid(true);
  __atomic_store_n(&kernel->mailbox->turn, KERNELS_TURN, __ATOMIC_RELEASE);
  syscall(SYS_futex, &kernel->mailbox->turn, FUTEX_WAKE, 1);
}

static bool is_tick_due(Kernel *kernel) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC_COARSE, &time);
  long now = time.tv_sec * 1000000000L + time.tv_nsec;
  if (kernel->next_tick == 0) kernel->next_tick = now + tick.tv_nsec;
  if (now < kernel->next_tick) return false;
  // The next interval begins after the measurement, however long that takes.
  kernel->next_tick = 0;
  return true;
}

Awaited await_turn(Kernel *kernel) {
  uint32_t *turn = &kernel->mailbox->turn;
  while (!is_tick_due(kernel)) {
    if (__atomic_load_n(turn, __ATOMIC_ACQUIRE) != KERNELS_TURN) return TURN_CAME;
    bool has_failed = syscall(SYS_futex, turn, FUTEX_WAIT, KERNELS_TURN, &tick) < 0 && errno != EAGAIN;
    if (has_failed && !reap_processes(kernel)) return KERNEL_KILLED;
  }
  return TICK_CAME;
}

void stop_kernel(Kernel *kernel) {
  if (kernel->mailbox == NULL) return;
  kill(-kernel->pid, SIGKILL);
  while (waitpid(-kernel->pid, NULL, 0) > 0 || errno == EINTR) continue;
  munmap(kernel->mailbox, sizeof *kernel->mailbox);
  kernel->mailbox = NULL;
  leave_core();
  trap_cpuid(false);
}
