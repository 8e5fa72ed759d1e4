// The seccomp filter. It traps every system call of the program, and lets the kernel make only a few. None of those
// opens a socket, or opens a file of the host for writing.
#include "../processes/processes.h"
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

#define LOAD(field, offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + (offset))
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define REQUIRE(value, otherwise) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 1, 0), RETURN(otherwise)
#define ALLOW(name) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_##name, 0, 1), RETURN(SECCOMP_RET_ALLOW)
#define LOW_HALF 0
#define HIGH_HALF 4

static const struct sock_filter rules[] = {
    LOAD(arch, 0),
    REQUIRE(SECCOMP_ARCH, SECCOMP_RET_KILL_PROCESS),
    LOAD(instruction_pointer, HIGH_HALF),
    REQUIRE(KERNEL_CODE >> 32, SECCOMP_RET_TRAP),
    LOAD(nr, 0),
    ALLOW(futex),
    ALLOW(rt_sigreturn),
    ALLOW(mmap),
    ALLOW(munmap),
    ALLOW(mprotect),
    ALLOW(madvise),
    ALLOW(mremap),
    ALLOW(mincore),
    ALLOW(memfd_create),
    ALLOW(close),
    ALLOW(clone),
    ALLOW(prctl),
    ALLOW(getppid),
    ALLOW(setitimer),
    ALLOW(exit_group),
    REQUIRE(SYS_openat, SECCOMP_RET_KILL_PROCESS),
    LOAD(args[2], LOW_HALF),
    REQUIRE(O_RDONLY, SECCOMP_RET_KILL_PROCESS),
    RETURN(SECCOMP_RET_ALLOW),
};

void install_filter(void) {
  struct sock_fprog program = {COUNT_OF(rules), (struct sock_filter *)rules};
  HOST(prctl, PR_SET_NO_NEW_PRIVS, 1);
  long result = HOST(seccomp, SECCOMP_SET_MODE_FILTER, 0, &program);
  if (result < 0) halt(HALT_BOOT_FAILED, -result);
}
