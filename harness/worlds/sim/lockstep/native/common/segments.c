// PostgreSQL creates one System V segment, which would outlive kill -9. Anonymous memory serves its children just as
// well.
#include "interpose.h"
#include <sys/mman.h>
#include <sys/shm.h>

static size_t segment_size;

REPLACE int shmget(key_t key, size_t size, int flags) {
  if (!(flags & IPC_CREAT)) return fail(ENOENT);
  segment_size = size;
  return 1;
}

REPLACE void *shmat(int id, const void *address, int flags) {
  return mmap(NULL, segment_size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
}

REPLACE int shmdt(const void *address) { return munmap((void *)address, segment_size); }

// EINVAL tells a restarted server that the segment of its predecessor is gone.
REPLACE int shmctl(int id, int command, struct shmid_ds *status) { return command == IPC_RMID ? 0 : fail(EINVAL); }
