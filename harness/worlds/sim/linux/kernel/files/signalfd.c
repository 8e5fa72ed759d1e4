// signalfd: blocked signals as a file.
#include "files.h"
#include <sys/signalfd.h>

typedef struct SignalFile {
  File file;
  uint64_t set;
  struct SignalFile *next;
} SignalFile;

static SignalFile *signal_files;

void announce_blocked_signal(void) {
  for (SignalFile *each = signal_files; each != NULL; each = each->next) announce(&each->file, READABLE);
}

static unsigned poll_signals(File *file) {
  return pending_signals() & ((SignalFile *)file)->set ? POLLIN : 0;
}

// The fields that `siginfo_t` overlays are separate here.
static struct signalfd_siginfo convert(siginfo_t info) {
  struct signalfd_siginfo result = {.ssi_signo = info.si_signo, .ssi_code = info.si_code};
  if (info.si_code == SI_TIMER) {
    result.ssi_tid = info.si_timerid;
    result.ssi_overrun = info.si_overrun;
  } else {
    result.ssi_pid = info.si_pid;
    result.ssi_uid = info.si_uid;
  }
  if (info.si_signo == SIGCHLD) {
    result.ssi_status = info.si_status;
  } else {
    result.ssi_int = info.si_int;
    result.ssi_ptr = (unsigned long)info.si_ptr;
  }
  return result;
}

static long read_signals(File *file, Transfer *transfer) {
  if (transfer->left < sizeof(struct signalfd_siginfo)) return -EINVAL;
  while (poll_signals(file) == 0) {
    long error = await_file(file, 0, NEVER);
    if (error < 0) return error;
  }
  while (poll_signals(file) != 0 && transfer->left >= sizeof(struct signalfd_siginfo)) {
    struct signalfd_siginfo info = convert(describe_signal(take_signal(((SignalFile *)file)->set)));
    if (!give_bytes(transfer, &info, sizeof info)) return done_or(transfer, -EFAULT);
  }
  return transfer->done;
}

static void release_signals(File *file) {
  UNLINK(signal_files, (SignalFile *)file, next);
}

static const FileType signal_type = {
    .size = sizeof(SignalFile),
    .name = "signalfd",
    .read = read_signals,
    .poll = poll_signals,
    .release = release_signals,
};

SYSCALL(signalfd4, int descriptor, const uint64_t *set, size_t size, int flags) {
  if (size != sizeof *set || (flags & ~(SFD_NONBLOCK | SFD_CLOEXEC))) return -EINVAL;
  uint64_t wanted = *set & ~(SIGNAL_BIT(SIGKILL) | SIGNAL_BIT(SIGSTOP));
  bool is_new = descriptor == -1;
  SignalFile *file = is_new ? create_file(&signal_type, O_RDWR | flags) : find_file(descriptor);
  if (file == NULL) return -EBADF;
  if (file->file.type != &signal_type) return -EINVAL;
  file->set = wanted;
  if (!is_new) return descriptor;
  file->next = signal_files;
  signal_files = file;
  return install(&file->file, flags);
}

SYSCALL(signalfd, int descriptor, const uint64_t *set, size_t size) {
  return sys_signalfd4(descriptor, set, size, 0);
}
