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

static long read_signals(File *file, Transfer *transfer) {
  if (transfer->left < sizeof(struct signalfd_siginfo)) return -EINVAL;
  while (poll_signals(file) == 0) {
    long error = await_file(file, 0, NEVER);
    if (error < 0) return error;
  }
  while (poll_signals(file) != 0 && transfer->left >= sizeof(struct signalfd_siginfo)) {
    Signal signal = take_signal(((SignalFile *)file)->set);
    struct signalfd_siginfo info = {
        .ssi_signo = signal.number,
        .ssi_code = signal.code,
        .ssi_pid = signal.sender,
        .ssi_status = signal.status,
    };
    if (!give_bytes(transfer, &info, sizeof info)) return done_or(transfer, -EFAULT);
  }
  return transfer->done;
}

static void release_signals(File *file) {
  UNLINK(signal_files, (SignalFile *)file, next);
}

static const FileType signal_type = {
    .size = sizeof(SignalFile),
    .read = read_signals,
    .poll = poll_signals,
    .release = release_signals,
};

SYSCALL(signalfd4, int descriptor, const uint64_t *set, size_t size, int flags) {
  if (size != sizeof *set || (flags & ~(SFD_NONBLOCK | SFD_CLOEXEC))) return -EINVAL;
  bool is_new = descriptor == -1;
  SignalFile *file = is_new ? create_file(&signal_type, O_RDWR | flags) : find_file(descriptor);
  if (file == NULL) return -EBADF;
  if (file->file.type != &signal_type) return -EINVAL;
  file->set = *set & ~SIGNAL_BIT(SIGKILL);
  if (!is_new) return descriptor;
  file->next = signal_files;
  signal_files = file;
  return install(&file->file, flags);
}
