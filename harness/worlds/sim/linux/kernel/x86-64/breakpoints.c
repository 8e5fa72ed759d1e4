// Shows which functions a program reaches. A breakpoint sets a flag in the mailbox, and removes itself. It sends no
// notice, switches no thread and takes no simulated time, so the run stays the same.
#include "internal.h"
#include <sys/mman.h>

#define BREAKPOINT 0xcc
#define CODE_ACCESS (PROT_READ | PROT_EXEC)

// The sites of one program, which all of its processes share.
struct Breakpoints {
  Breakpoints *next;
  size_t first_flag, count;
  uint32_t *offsets; // ascending
  uint8_t *originals;
};

static Breakpoints *programs;

static Breakpoints *breakpoints_of(size_t first_flag, const void *offsets, size_t size) {
  for (Breakpoints *known = programs; known != NULL; known = known->next) {
    if (known->first_flag == first_flag) return known;
  }
  Breakpoints *added = allocate(sizeof *added);
  *added = (Breakpoints){.next = programs, .first_flag = first_flag, .count = size / sizeof(uint32_t)};
  added->offsets = memcpy(allocate(size), offsets, size);
  added->originals = allocate(added->count);
  programs = added;
  return added;
}

static void protect(const uint8_t *first, const uint8_t *last, int protection) {
  unsigned long start = (unsigned long)first / PAGE * PAGE;
  long result = HOST(mprotect, start, (unsigned long)last + 1 - start, protection);
  if (result < 0) halt(HALT_EXHAUSTED, -result);
}

void set_breakpoints(uint8_t *base, size_t first_flag, const void *offsets, size_t size) {
  Breakpoints *all = breakpoints_of(first_flag, offsets, size);
  ASSERT(all->count > 0);
  Layout *layout = &current->process->space->layout;
  layout->breakpoints = all;
  layout->program_base = base;
  const uint8_t *first = base + all->offsets[0], *last = base + all->offsets[all->count - 1];
  protect(first, last, CODE_ACCESS | PROT_WRITE);
  for (size_t i = 0; i < all->count; i++) {
    if (*reached_flag(first_flag + i)) continue;
    all->originals[i] = base[all->offsets[i]];
    base[all->offsets[i]] = BREAKPOINT;
  }
  protect(first, last, CODE_ACCESS);
}

static size_t count_below(const Breakpoints *all, size_t offset) {
  size_t low = 0, high = all->count;
  while (low < high) {
    size_t middle = (low + high) / 2;
    if (all->offsets[middle] < offset) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

bool pass_breakpoint(Registers *registers) {
  const Layout *layout = &current->process->space->layout;
  const Breakpoints *all = layout->breakpoints;
  if (all == NULL) return false;
  uint8_t *site = (uint8_t *)registers->rip - 1;
  size_t offset = site - layout->program_base, index = count_below(all, offset);
  bool is_site = index < all->count && all->offsets[index] == offset;
  if (!is_site || *site != BREAKPOINT || all->originals[index] == BREAKPOINT) return false;

  *reached_flag(all->first_flag + index) = true;
  // The program may have made the page writable, and then it must stay so.
  if (!copy_checked(site, &all->originals[index], 1)) {
    protect(site, site, CODE_ACCESS | PROT_WRITE);
    *site = all->originals[index];
    protect(site, site, CODE_ACCESS);
  }
  registers->rip = (unsigned long)site;
  return true;
}
