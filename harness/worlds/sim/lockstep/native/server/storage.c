// The server's files are real, but nothing is synced for real. Some calls take simulated time instead, in which other
// backends run. Without that, no two statements would ever overlap.
#include "server.h"
#include <fcntl.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
  MIN_SYNC_MICROS = 500,
  MAX_SYNC_MICROS = 4500,
  SIZE_CHECKS_PER_STALL = 32,
  MAX_STALL_MICROS = 2000,
};

static int sync_file(void) {
  take_time(MIN_SYNC_MICROS + random_next() % (MAX_SYNC_MICROS - MIN_SYNC_MICROS));
  return 0;
}

REPLACE int fsync(int fd) { return sync_file(); }

REPLACE int fdatasync(int fd) { return sync_file(); }

REPLACE int syncfs(int fd) { return sync_file(); }

REPLACE int sync_file_range(int fd, off64_t offset, off64_t size, unsigned flags) { return 0; }

// PostgreSQL asks for a table's size when it plans a statement and when it starts a scan. A stall here lets another
// transaction commit after the statement has taken its snapshot.
REPLACE off_t lseek(int fd, off_t offset, int whence) {
  if (kernel != NULL && whence == SEEK_END && random_next() % SIZE_CHECKS_PER_STALL == 0)
    take_time(1 + random_next() % MAX_STALL_MICROS);
  return syscall(SYS_lseek, fd, offset, whence);
}
