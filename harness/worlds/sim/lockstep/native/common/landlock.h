// The part of Landlock's interface that is used here. It is stable, and the headers of older systems lack it.
#pragma once
#include <stdint.h>
#include <unistd.h>

enum { LANDLOCK_CREATE_RULESET = 444, LANDLOCK_ADD_RULE = 445, LANDLOCK_RESTRICT_SELF = 446 };
enum { LANDLOCK_ASK_VERSION = 1, LANDLOCK_PATH_BENEATH = 1, LANDLOCK_SCOPE_SIGNALS = 2 };

enum {
  MAY_WRITE = 1 << 1,
  MAY_READ = 1 << 2,
  MAY_LIST = 1 << 3,
  MAY_REMOVE = 1 << 4 | 1 << 5,
  MAY_MAKE_PLAIN = 1 << 7 | 1 << 8 | 1 << 9,            // Folders, regular files and sockets
  MAY_MAKE_SPECIAL = 1 << 6 | 1 << 10 | 1 << 11 | 1 << 12, // Devices, pipes and symbolic links
  MAY_MOVE = 1 << 13,                                   // Since version 2
  MAY_TRUNCATE = 1 << 14,                               // Since version 3
};

typedef struct {
  uint64_t file_access, network_access;
  uint64_t scopes; // Since version 6
} Ruleset;

typedef struct __attribute__((packed)) {
  uint64_t access;
  int32_t fd;
} PathRule;

// Negative if the kernel lacks Landlock, or a container forbids it.
static inline long landlock_version(void) { return syscall(LANDLOCK_CREATE_RULESET, NULL, 0, LANDLOCK_ASK_VERSION); }
