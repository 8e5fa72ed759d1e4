// Seeded randomness in place of the kernel's and OpenSSL's.
#include "interpose.h"
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

// SplitMix64.
uint64_t random_next(void) {
  uint64_t value = *random_state() += 0x9e3779b97f4a7c15;
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
  value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
  return value ^ (value >> 31);
}

void random_fill(void *bytes, size_t size) {
  for (size_t at = 0; at < size; at += sizeof(uint64_t)) {
    uint64_t value = random_next();
    memcpy((char *)bytes + at, &value, size - at < sizeof value ? size - at : sizeof value);
  }
}

REPLACE ssize_t getrandom(void *bytes, size_t size, unsigned flags) {
  random_fill(bytes, size);
  return size;
}

REPLACE int getentropy(void *bytes, size_t size) {
  random_fill(bytes, size);
  return 0;
}

REPLACE int RAND_bytes(unsigned char *bytes, int size) {
  random_fill(bytes, size);
  return 1;
}

// The real ones would set up OpenSSL's generator in every PostgreSQL process, only for it to go unused.
REPLACE int RAND_poll(void) { return 1; }

REPLACE int RAND_status(void) { return 1; }
