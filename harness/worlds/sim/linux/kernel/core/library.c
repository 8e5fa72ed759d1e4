// The few functions of a C library that the kernel and its compiler need, and the scheduler's randomness.
#include "core.h"

static uint64_t random_state;

int memcmp(const void *one, const void *other, size_t size) {
  const uint8_t *left = one, *right = other;
  for (size_t i = 0; i < size; i++) {
    if (left[i] != right[i]) return left[i] - right[i];
  }
  return 0;
}

size_t strlen(const char *text) {
  size_t length = 0;
  while (text[length] != '\0') length++;
  return length;
}

// The constants here and below are those of SplitMix64 (Steele, Lea and Flood, 2014).
uint64_t mix_bits(uint64_t value) {
  value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9;
  value = (value ^ (value >> 27)) * 0x94d049bb133111eb;
  return value ^ (value >> 31);
}

void seed_random(uint64_t seed) {
  random_state = seed;
}

uint32_t random_below(uint32_t limit) {
  random_state += 0x9e3779b97f4a7c15;
  return ((mix_bits(random_state) >> 32) * limit) >> 32;
}
