// The program's memory. The host's kernel maps it, at addresses that are chosen here.
#include "../mailbox.h"
#include "processes.h"
#include <sys/mman.h>

#define MAX_BREAK (1UL << 40)
#define MAX_SHARED_SIZE (1UL << 40)
#define FIXED_FLAGS (MAP_FIXED | MAP_FIXED_NOREPLACE)
#define PRIVATE_MEMORY (MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE)

static Layout *layout(void) {
  return &current->process->space->layout;
}

static bool is_program_range(unsigned long address, size_t size) {
  return address <= KERNEL_CODE && size <= KERNEL_CODE - address;
}

typedef struct {
  unsigned long start, end;
  size_t *used;
} Area;

static Area area_for(int flags) {
  if (flags & MAP_32BIT) return (Area){LOW_AREA, LOW_AREA_END, &layout()->low_mappings};
  if (flags & (MAP_ANONYMOUS | MAP_SHARED)) return (Area){MAPPING_AREA, BREAK_AREA, &layout()->mappings};
  // Libraries stay close together, within reach of the trampolines of their system calls.
  return (Area){LIBRARY_AREA, MAPPING_AREA, &layout()->libraries};
}

// Takes the next free range of an area, and starts again from its beginning at the end.
static long map_anywhere(size_t size, int protection, int flags, int descriptor, long offset) {
  Area area = area_for(flags);
  size_t room = area.end - area.start, *used = area.used;
  for (size_t tried = size; tried <= room; tried += size) {
    if (*used + size > room) *used = 0;
    long result = HOST(mmap, area.start + *used, size, protection, flags | MAP_FIXED_NOREPLACE, descriptor, offset);
    *used += size;
    if (result != -EEXIST) return result;
  }
  return -ENOMEM;
}

// The simulator must know which addresses belong to a file, for msync.
static void note_remapping(unsigned long address, size_t size, unsigned long new_address, size_t new_size) {
  if (!layout()->has_shared_files) return;
  NOTIFY(NOTICE_REMAPPED, current->process->id, address, ROUND_UP(size, PAGE), new_address, ROUND_UP(new_size, PAGE));
}

static long place(unsigned long address, size_t size, int protection, int flags, int real_descriptor, long offset) {
  // The result must not depend on the host's free memory or limits.
  flags = (flags | MAP_NORESERVE) & ~(MAP_POPULATE | MAP_LOCKED);
  if (flags & FIXED_FLAGS) {
    // An allocator that picks addresses at random tries another one.
    if (!is_program_range(address, size) && (flags & MAP_FIXED_NOREPLACE)) return -EEXIST;
    if (!is_program_range(address, size)) return missing("a fixed address above", KERNEL_CODE, ENOMEM);
    // The shadow memory of AddressSanitizer would replace the libraries, which Linux puts elsewhere.
    bool covers_libraries = address < LIBRARY_AREA && size > LIBRARY_AREA - address;
    if (covers_libraries) return missing("a fixed range across", LIBRARY_AREA, ENOMEM);
    long result = HOST(mmap, address, size, protection, flags, real_descriptor, offset);
    if (result >= 0) note_remapping(address, size, 0, 0);
    return result;
  }
  if (address >= 16 * PAGE && is_program_range(address, size)) {
    long result =
        HOST(mmap, address / PAGE * PAGE, size, protection, flags | MAP_FIXED_NOREPLACE, real_descriptor, offset);
    if (result != -EEXIST) return result;
  }
  return map_anywhere(ROUND_UP(size, PAGE), protection, flags, real_descriptor, offset);
}

// `model` has what is mapped. Its region replaces any that was there.
static long map_region(Region model, unsigned long address, size_t size, int protection, int flags) {
  long result = place(address, size, protection, flags, model.real_descriptor, model.offset);
  if (result < 0) return result;
  model.start = result;
  model.end = result + ROUND_UP(size, PAGE);
  if (model.memory != NULL) model.memory->references++;
  if (flags & MAP_FIXED) remove_regions(model.start, model.end);
  if (flags & MAP_SHARED) add_region(current->process->space, model);
  if (model.memory != NULL) release_shared_memory(model.memory);
  return result;
}

long map_shared_memory(SharedMemory *memory, unsigned long address, size_t size, int protection, int flags) {
  Region model = {.real_descriptor = SHARED_MEMORY_DESCRIPTOR, .offset = memory->offset, .memory = memory};
  return map_region(model, address, size, protection, flags | MAP_SHARED);
}

long map_memory(unsigned long address, size_t size, int protection, int flags, int real_descriptor, long offset) {
  if (size == 0) return -EINVAL;
  // The machine has no huge pages.
  if (size > KERNEL_CODE || (flags & MAP_HUGETLB)) return -ENOMEM;
  if ((flags & MAP_SHARED) && (flags & MAP_ANONYMOUS)) {
    if (size > MAX_SHARED_SIZE) return -ENOMEM;
    SharedMemory *memory = create_shared_memory(size);
    long result = map_shared_memory(memory, address, size, protection, flags & ~MAP_ANONYMOUS);
    release_shared_memory(memory);
    return result;
  }
  if (flags & MAP_SHARED) layout()->has_shared_files = true;
  return map_region((Region){.real_descriptor = real_descriptor, .offset = offset}, address, size, protection, flags);
}

long unmap_memory(unsigned long address, size_t size) {
  long result = is_program_range(address, size) ? HOST(munmap, address, size) : -EINVAL;
  if (result < 0) return result;
  note_remapping(address, size, 0, 0);
  remove_regions(address, address + ROUND_UP(size, PAGE));
  return 0;
}

void clear_memory(void) {
  unmap_memory(0, KERNEL_CODE);
  *layout() = (Layout){0};
}

SYSCALL(mmap, unsigned long address, size_t size, int protection, int flags) {
  return flags & MAP_ANONYMOUS ? map_memory(address, size, protection, flags, -1, 0) : forward_current_call();
}

SYSCALL(munmap, unsigned long address, size_t size) {
  return unmap_memory(address, size);
}

SYSCALL(mprotect, unsigned long address, size_t size, int protection) {
  if (!is_program_range(address, size)) return -ENOMEM;
  // The first stack has its full size from the start.
  long result = HOST(mprotect, address, size, protection & ~PROT_GROWSDOWN);
  if (result == 0 && (protection & PROT_WRITE) && layout()->has_shared_files) {
    NOTIFY(NOTICE_MADE_WRITABLE, current->process->id, address, size);
  }
  return result;
}

static long move_anywhere(unsigned long address, size_t size, size_t new_size) {
  long target = map_memory(0, new_size, PROT_NONE, PRIVATE_MEMORY, -1, 0);
  if (target < 0) return target;
  long result = HOST(mremap, address, size, new_size, MREMAP_MAYMOVE | MREMAP_FIXED, target);
  if (result < 0) HOST(munmap, target, new_size);
  return result;
}

static void move_regions(unsigned long address, size_t size, unsigned long new_address, size_t new_size) {
  const Region *region = find_region(address);
  Region moved = region == NULL ? (Region){0} : part_of_region(region, address, address + new_size);
  if (moved.memory != NULL) moved.memory->references++;
  remove_regions(address, address + size);
  remove_regions(new_address, new_address + new_size);
  if (moved.end == 0) return;
  moved.start = new_address;
  moved.end = new_address + new_size;
  add_region(current->process->space, moved);
  if (moved.memory != NULL) release_shared_memory(moved.memory);
}

SYSCALL(mremap, unsigned long address, size_t size, size_t new_size, int flags, unsigned long target) {
  if (flags & ~(MREMAP_MAYMOVE | MREMAP_FIXED)) return missing("flags", flags, EINVAL);
  if (!is_program_range(address, size)) return -EFAULT;
  if ((flags & MREMAP_FIXED) && !is_program_range(target, new_size)) return -EINVAL;
  bool moves = flags == MREMAP_MAYMOVE && new_size > size;
  long result = moves ? move_anywhere(address, size, new_size) : HOST(mremap, address, size, new_size, flags, target);
  if (result < 0) return result;
  note_remapping(address, size, result, new_size);
  move_regions(address, ROUND_UP(size, PAGE), result, ROUND_UP(new_size, PAGE));
  return result;
}

SYSCALL(madvise, unsigned long address, size_t size, int advice) {
  if (address % PAGE != 0 || advice < 0) return -EINVAL;
  if (!is_program_range(address, size)) return -ENOMEM;
  switch (advice) {
  case MADV_FREE: // It would leave the contents to the host's need for memory.
    return HOST(madvise, address, size, MADV_DONTNEED);
  case MADV_DONTNEED:
  case MADV_DONTFORK:
  case MADV_DOFORK:
  case MADV_WIPEONFORK:
  case MADV_KEEPONFORK:
    return HOST(madvise, address, size, advice);
  case MADV_REMOVE: {
    const Region *region = find_region(address);
    if (region == NULL) return -EINVAL;
    bool has_no_file = region->memory != NULL && size <= region->end - address;
    return has_no_file ? HOST(madvise, address, size, advice) : missing("advice", advice, EINVAL);
  }
  default: // The other old ones are hints. Programs expect that a kernel may lack the newer ones.
    return advice <= MADV_DODUMP ? 0 : -EINVAL;
  }
}

// Which pages are resident depends on the host, so all seem to be.
SYSCALL(mincore, unsigned long address, size_t size, uint8_t *is_resident) {
  long result = is_program_range(address, size) ? HOST(mincore, address, size, is_resident) : -ENOMEM;
  if (result == 0) memset(is_resident, 1, ROUND_UP(size, PAGE) / PAGE);
  return result;
}

SYSCALL(brk, unsigned long wanted) {
  unsigned long old = BREAK_AREA + layout()->program_break;
  if (wanted < BREAK_AREA || wanted > BREAK_AREA + MAX_BREAK) return old;
  unsigned long end = ROUND_UP(old, PAGE), new_end = ROUND_UP(wanted, PAGE);
  int flags = PRIVATE_MEMORY | MAP_FIXED_NOREPLACE;
  if (new_end > end && HOST(mmap, end, new_end - end, PROT_READ | PROT_WRITE, flags, -1) < 0) return old;
  if (new_end < end) HOST(munmap, new_end, end - new_end);
  layout()->program_break = wanted - BREAK_AREA;
  return wanted;
}
