// Starts the kernel. It has no process until the simulator sends COMMAND_START.
#include "../processes/processes.h"
#include <sys/mman.h>
#include <sys/resource.h>

// The linker marks the variables that start as zero. All that change are among them.
extern char __bss_start[], _end[];

// Moves the variables into shared memory, so that they stay the same in all real processes that are forked later.
static void share_variables(void) {
  unsigned long start = (unsigned long)__bss_start / PAGE * PAGE;
  size_t size = (unsigned long)_end - start;
  long copy = HOST(mmap, 0, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1);
  if (copy < 0) halt(HALT_BOOT_FAILED, -copy);
  memcpy((void *)copy, (void *)start, size);
  long moved = HOST(mremap, copy, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, start);
  if (moved < 0) halt(HALT_BOOT_FAILED, -moved);
}

void boot(void) {
  HOST(prlimit64, 0, RLIMIT_CORE, &(struct rlimit){0});
  open_mailbox();
  share_variables();
  create_heap();
  register_syscalls();
  install_traps();
  CpuFeatures cpu = mask_cpu();
  install_filter();

  NOTIFY(NOTICE_BOOTED, cpu.is_masked, cpu.basic_ecx, cpu.basic_edx, cpu.structured_ebx, cpu.extended_ecx);
  await_events();
  current = threads;
  run_spaces();
}
