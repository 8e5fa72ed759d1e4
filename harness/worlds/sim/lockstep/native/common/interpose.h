// Shared by the two preloaded libraries, which replace functions of the C library by defining the same names.
#pragma once
#include <dlfcn.h>
#include <errno.h>
#include <stddef.h>
#include <stdint.h>
#include <time.h>

// Marks a replacement. All other names stay private to the library.
#define REPLACE __attribute__((visibility("default")))
#define ALIAS_OF(name) __attribute__((visibility("default"), alias(#name)))

// The function that a replacement hides.
#define REAL(name)                                                                                                     \
  ({                                                                                                                   \
    static __typeof__(&name) real;                                                                                     \
    if (real == NULL) real = dlsym(RTLD_NEXT, #name);                                                                  \
    real;                                                                                                              \
  })

static inline int fail(int code) {
  errno = code;
  return -1;
}

// Each library defines these two.
int64_t clock_micros(clockid_t clock);
uint64_t *random_state(void);

// random.c
uint64_t random_next(void);
void random_fill(void *bytes, size_t size);

// confine.c
typedef enum { ONLY_SERVES, CONNECTS, STARTS_PROGRAMS } Freedom;
// Applies to this process and all that it starts. Ends the process if that fails.
void confine(Freedom freedom);
