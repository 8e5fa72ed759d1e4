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

long measure_string(const char *address, long limit) {
  for (long length = 0; length < limit; length++) {
    // If one byte of a page can be read, all can.
    bool is_new_page = length == 0 || (unsigned long)(address + length) % PAGE == 0;
    if (is_new_page && !copy_checked(&(char){0}, address + length, 1)) return -EFAULT;
    if (address[length] == '\0') return length;
  }
  return -ENAMETOOLONG;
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
