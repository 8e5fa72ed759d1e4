// The memory that the simulator shares with one kernel. They take turns, so only one of them runs at a time.
#pragma once
#include <stdint.h>

// The descriptor under which the kernel inherits the mailbox.
#define MAILBOX_DESCRIPTOR 0
// An empty, sparse file for the memory that processes share. See `regions.c` and `resident-memory.ts`.
#define SHARED_MEMORY_DESCRIPTOR 1
#define SHARED_MEMORY_SIZE (1L << 62)

#define MAX_FORKS 1024
#define MAX_BREAKPOINTS (16 << 20)

enum { KERNELS_TURN, SIMULATORS_TURN };

typedef struct {
  uint32_t turn; // a futex
  // The IDs of the real processes besides the first, with 0 for a free place. The simulator measures their memory.
  int32_t forks[MAX_FORKS];
  uint64_t command_size, notice_size;
  uint8_t commands[256 << 20];
  uint8_t notices[8 << 20];
  // For each breakpoint, whether it was hit. The simulator reads these just before it stops the kernel.
  uint8_t reached[MAX_BREAKPOINTS];
} Mailbox;
