// A kernel's processes trap `cpuid` and `rdtsc`. For each that this thread does not trap too, Linux rewrites a register
// of the processor at every change of turn. A hypervisor may intercept that: a turn then takes 40 us instead of 6.
//
// This thread rarely needs either instruction. If it meets one, a signal handler ends that trap, and it tries again.
#include "addon.h"
#include <asm/prctl.h>
#include <errno.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

// With the usual model, a thread's first access allocates memory, which a signal handler must not do.
static __thread __attribute__((tls_model("initial-exec"))) struct {
  bool has_handler, traps_cpuid, traps_clock;
} thread;

static struct sigaction earlier_action;

static void set_cpuid_trap(bool is_on) {
  // A processor that lacks this trap does not have it for the kernels either.
  syscall(SYS_arch_prctl, ARCH_SET_CPUID, !is_on);
  thread.traps_cpuid = is_on;
}

static void set_clock_trap(bool is_on) {
  prctl(PR_SET_TSC, is_on ? PR_TSC_SIGSEGV : PR_TSC_ENABLE);
  thread.traps_clock = is_on;
}

static bool is_at(const ucontext_t *context, const char *instruction) {
  return strncmp((const char *)context->uc_mcontext.gregs[REG_RIP], instruction, strlen(instruction)) == 0;
}

static void on_fault(int number, siginfo_t *info, void *context) {
  static const char cpuid[] = "\x0f\xa2", rdtsc[] = "\x0f\x31", rdtscp[] = "\x0f\x01\xf9";
  int error = errno;
  bool is_privileged = info->si_code == SI_KERNEL;
  if (is_privileged && is_at(context, cpuid)) {
    set_cpuid_trap(false);
  } else if (is_privileged && (is_at(context, rdtsc) || is_at(context, rdtscp))) {
    set_clock_trap(false);
  } else if (earlier_action.sa_flags & SA_SIGINFO) {
    // Node.js checks the bounds of WebAssembly in this way.
    earlier_action.sa_sigaction(number, info, context);
  } else {
    sigaction(number, &earlier_action, NULL);
    raise(number);
  }
  errno = error;
}

static void install_handler(void) {
  struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
  sigaction(SIGSEGV, &action, &earlier_action);
}

void prepare_traps(void) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, install_handler);
  // Another addon may have replaced it.
  struct sigaction action;
  thread.has_handler = sigaction(SIGSEGV, NULL, &action) == 0 && action.sa_sigaction == on_fault;
}

void trap_cpuid(bool is_on) {
  if (thread.traps_cpuid != is_on && (thread.has_handler || !is_on)) set_cpuid_trap(is_on);
}

void trap_clock(bool is_on) {
  if (thread.traps_clock != is_on && (thread.has_handler || !is_on)) set_clock_trap(is_on);
}
