// Which addresses of a space show memory that other processes may have too, perhaps at other addresses.
//
// Shared memory without a file is a range of one huge, sparse real file. So an unrelated process can attach it, and the
// simulator can measure it even while no process has it mapped.
#include "../mailbox.h"
#include "processes.h"
#include <sys/mman.h>

// A mapping that grows with mremap must not reach the next range.
#define GAP (4UL << 30)

SharedMemory *create_shared_memory(size_t size) {
  static long used;
  SharedMemory *memory = allocate(sizeof *memory);
  *memory = (SharedMemory){.references = 1, .offset = used, .size = ROUND_UP(size, PAGE) + GAP};
  used += memory->size;
  if (used > SHARED_MEMORY_SIZE) halt(HALT_EXHAUSTED, ENOMEM);
  return memory;
}

void release_shared_memory(SharedMemory *memory) {
  ASSERT(memory->references > 0);
  if (--memory->references > 0) return;
  long view = HOST(mmap, 0, memory->size, PROT_WRITE, MAP_SHARED, SHARED_MEMORY_DESCRIPTOR, memory->offset);
  if (view < 0) halt(HALT_EXHAUSTED, -view);
  HOST(madvise, view, memory->size, MADV_REMOVE);
  HOST(munmap, view, memory->size);
  deallocate(memory, sizeof *memory);
}

void add_region(Space *space, Region model) {
  Region *region = allocate(sizeof *region);
  *region = model;
  region->next = space->regions;
  space->regions = region;
  if (region->memory != NULL) region->memory->references++;
}

Region part_of_region(const Region *region, unsigned long start, unsigned long end) {
  Region part = *region;
  part.start = start;
  part.end = end;
  part.offset += start - region->start;
  return part;
}

const Region *find_region(unsigned long address) {
  const Region *region = current->process->space->regions;
  while (region != NULL && (address < region->start || address >= region->end)) region = region->next;
  return region;
}

static void remove_region(Space *space, Region *region) {
  SharedMemory *memory = region->memory;
  UNLINK(space->regions, region, next);
  deallocate(region, sizeof *region);
  if (memory == NULL) return;
  Segment *segment = memory->segment;
  release_shared_memory(memory);
  if (segment != NULL) note_detachment(segment);
}

void remove_regions(unsigned long start, unsigned long end) {
  Space *space = current->process->space;
  for (Region *region = space->regions, *next; region != NULL; region = next) {
    next = region->next;
    if (region->end <= start || region->start >= end) continue;
    if (region->start < start) add_region(space, part_of_region(region, region->start, start));
    if (region->end > end) add_region(space, part_of_region(region, end, region->end));
    remove_region(space, region);
  }
}

void copy_regions(Space *to, const Space *from) {
  for (const Region *region = from->regions; region != NULL; region = region->next) add_region(to, *region);
}
