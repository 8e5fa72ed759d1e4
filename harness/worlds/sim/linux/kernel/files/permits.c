// A call that cannot fail need not wait for the simulator, which carries it out with the other notices.
// `files/permits.ts` decides that for each file. This only looks at the arguments of a call.
#include "files.h"

// Far below the size of the largest file.
#define MAX_DEFERRED_OFFSET (1L << 40)

// Counts how often all permits were revoked.
static long revocations;
static bool is_granted;

void obey_permit_command(const Record *command) {
  is_granted = command->type == COMMAND_PERMIT;
  if (!is_granted) revocations++;
}

void accept_permit(Permit *permit) {
  if (is_granted) *permit = (Permit){revocations + 1, current->process->id};
  is_granted = false;
}

static bool is_valid(Permit permit) {
  return permit.era == revocations + 1;
}

bool may_defer_write(const File *file, const Transfer *transfer) {
  bool must_reach_disk = (file->flags | transfer->file_flags) & (O_DSYNC | O_DIRECT);
  return is_valid(file->to_write) && !must_reach_disk && transfer->offset < MAX_DEFERRED_OFFSET;
}

static bool is_plain_lock(const File *file, struct flock lock) {
  int mode = file->flags & O_ACCMODE;
  bool fits_mode = lock.l_type == F_UNLCK || (lock.l_type == F_RDLCK && mode != O_WRONLY) ||
                   (lock.l_type == F_WRLCK && mode != O_RDONLY);
  return fits_mode && lock.l_whence == SEEK_SET && lock.l_start >= 0 && lock.l_len >= 0;
}

long set_record_lock(File *file, const struct flock *wanted) {
  struct flock lock;
  bool has_permit = is_valid(file->to_lock) && file->to_lock.process == current->process->id;
  if (has_permit && copy_checked(&lock, wanted, sizeof lock) && is_plain_lock(file, lock)) {
    defer_current_call();
    return 0;
  }
  long result = forward_current_call();
  accept_permit(&file->to_lock);
  return result;
}

SYSCALL(lseek, int descriptor, long offset, int whence) {
  File *file = use_file(descriptor);
  if (file == NULL) return -EBADF;
  if (is_valid(file->to_seek) && whence == SEEK_SET && offset >= 0) {
    defer_current_call();
    return offset;
  }
  long result = forward_current_call();
  accept_permit(&file->to_seek);
  return result;
}
