// The shared memory of System V.
#include "ipc.h"
#include <linux/shm.h>
#include <sys/mman.h>

#define MAX_SEGMENT_SIZE (1UL << 40)
// In the mode of a segment that ends with its last attachment.
#define IS_REMOVED 01000

struct Segment {
  IpcObject object;
  SharedMemory *memory;
  size_t size;
  int creator, last_user;
  long attached_at, detached_at;
};

static IpcTable segments;

// All references to its memory but its own are regions.
static int attachments_of(const Segment *segment) {
  return segment->memory->references - 1;
}

static void destroy_if_unused(Segment *segment) {
  if (attachments_of(segment) > 0 || !(segment->object.permissions.mode & IS_REMOVED)) return;
  UNLINK(segments.first, &segment->object, next);
  release_shared_memory(segment->memory);
  deallocate(segment, sizeof *segment);
}

void note_detachment(Segment *segment) {
  segment->detached_at = wall_seconds();
  segment->last_user = current->process->id;
  destroy_if_unused(segment);
}

SYSCALL(shmget, int key, size_t size, int flags) {
  IpcObject *found;
  long error = find_ipc_key(&segments, key, flags, &found);
  if (error < 0) return error;
  if (found != NULL) return size > ((Segment *)found)->size ? -EINVAL : found->id;
  if (size == 0) return -EINVAL;
  // The machine has no huge pages.
  if (size > MAX_SEGMENT_SIZE || (flags & SHM_HUGETLB)) return -ENOMEM;
  Segment *segment = allocate(sizeof *segment);
  *segment = (Segment){.memory = create_shared_memory(size), .size = size, .creator = current->process->id};
  segment->memory->segment = segment;
  return add_ipc_object(&segments, &segment->object, key, flags);
}

SYSCALL(shmat, int id, unsigned long address, int flags) {
  Segment *segment = (Segment *)find_ipc_object(&segments, id);
  if (flags & SHM_RND) address -= address % PAGE;
  if (segment == NULL || address % PAGE != 0 || (address == 0 && (flags & SHM_REMAP))) return -EINVAL;
  int protection = PROT_READ | (flags & SHM_RDONLY ? 0 : PROT_WRITE) | (flags & SHM_EXEC ? PROT_EXEC : 0);
  int placement = flags & SHM_REMAP ? MAP_FIXED : MAP_FIXED_NOREPLACE;
  long result = map_shared_memory(segment->memory, address, segment->size, protection, address == 0 ? 0 : placement);
  if (result < 0) return result == -EEXIST ? -EINVAL : result;
  segment->attached_at = wall_seconds();
  segment->last_user = current->process->id;
  return result;
}

// Finds a part of the segment that was attached at `address`. The program may have unmapped others.
static const Region *find_attachment(unsigned long address) {
  for (const Region *region = current->process->space->regions; region != NULL; region = region->next) {
    const SharedMemory *memory = region->memory;
    if (memory == NULL || memory->segment == NULL) continue;
    if (region->start - (region->offset - memory->offset) == address) return region;
  }
  return NULL;
}

SYSCALL(shmdt, unsigned long address) {
  const Region *region = find_attachment(address);
  if (region == NULL) return -EINVAL;
  for (; region != NULL; region = find_attachment(address)) unmap_memory(region->start, region->end - region->start);
  return 0;
}

SYSCALL(shmctl, int id, int command, struct shmid64_ds *status) {
  if (command == IPC_INFO || (command >= SHM_STAT && command <= SHM_STAT_ANY)) {
    return missing("command", command, EINVAL);
  }
  Segment *segment = (Segment *)find_ipc_object(&segments, id);
  if (segment == NULL) return -EINVAL;
  switch (command) {
  case IPC_STAT:
    *status = (struct shmid64_ds){
        .shm_perm = segment->object.permissions,
        .shm_segsz = segment->size,
        .shm_atime = segment->attached_at,
        .shm_dtime = segment->detached_at,
        .shm_ctime = segment->object.changed_at,
        .shm_cpid = segment->creator,
        .shm_lpid = segment->last_user,
        .shm_nattch = attachments_of(segment),
    };
    return 0;
  case IPC_SET:
    set_ipc_permissions(&segment->object, &status->shm_perm);
    return 0;
  case IPC_RMID:
    segment->object.permissions.key = IPC_PRIVATE;
    segment->object.permissions.mode |= IS_REMOVED;
    destroy_if_unused(segment);
    return 0;
  case SHM_LOCK: // Memory is never swapped.
  case SHM_UNLOCK:
    return 0;
  default:
    return -EINVAL;
  }
}

bool has_segments(void) {
  return segments.first != NULL;
}
