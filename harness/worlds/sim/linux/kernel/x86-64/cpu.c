// The processor that a program sees: x86-64-v3 with AES, and without random numbers or a core number. Libraries choose
// their code by these features, so they must be the same on every host. The time stamp counter is the simulated clock.
#include "internal.h"
#include <asm/prctl.h>
#include <cpuid.h>
#include <sys/prctl.h>

#define BASIC_ECX                                                                                                      \
  (bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 | bit_MOVBE | bit_POPCNT |   \
   bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C)
// What every x86-64 processor has, up to SSE2.
#define BASIC_EDX 0x078bfbff
#define STRUCTURED_EBX (bit_BMI | bit_AVX2 | bit_BMI2)
#define EXTENDED_ECX (bit_LAHF_LM | bit_LZCNT)
// SYSCALL, NX, RDTSCP and long mode.
#define EXTENDED_EDX 0x28100800
#define HASWELL 0x306c3
#define CACHE_LINE 64
// XSAVE cannot be trapped, and stores what the real processor has. This is enough for AMX.
#define XSAVE_SIZE 11008
#define COUNTER_READ_TIME 1000

typedef struct {
  uint32_t eax, ebx, ecx, edx;
} Leaf;

enum { DATA_CACHE = 1, INSTRUCTION_CACHE, UNIFIED_CACHE };
#define CACHE(type, level, ways, size)                                                                                 \
  {(type) | (level) << 5, ((ways) - 1) << 22 | (CACHE_LINE - 1), (size) / (ways) / CACHE_LINE - 1, 0}

static const Leaf caches[] = {
    CACHE(DATA_CACHE, 1, 8, 32 << 10),
    CACHE(INSTRUCTION_CACHE, 1, 8, 32 << 10),
    CACHE(UNIFIED_CACHE, 2, 8, 256 << 10),
    CACHE(UNIFIED_CACHE, 3, 16, 8 << 20),
};

static CpuFeatures features;

static Leaf real_leaf(uint32_t number) {
  Leaf leaf;
  __cpuid_count(number, 0, leaf.eax, leaf.ebx, leaf.ecx, leaf.edx);
  return leaf;
}

// The leaves are described under CPUID in volume 2 of Intel's Software Developer's Manual.
static Leaf simulated_leaf(uint32_t number, uint32_t index) {
  const Leaf empty = {};
  switch (number) {
  case 0:
    return (Leaf){0xd, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx};
  case 1:
    return (Leaf){HASWELL, (CACHE_LINE / 8) << 8, features.basic_ecx, features.basic_edx};
  case 2: // "See leaf 4."
    return (Leaf){.eax = 0xff01};
  case 4:
    return index < COUNT_OF(caches) ? caches[index] : empty;
  case 7:
    return index == 0 ? (Leaf){.ebx = features.structured_ebx} : empty;
  case 0xb: // One thread in a core, and one core in a package.
    return index < 2 ? (Leaf){.ebx = 1, .ecx = (index + 1) << 8 | index} : empty;
  case 0xd: // The components of XSAVE, and the size and offset of AVX's.
    if (index == 0) return (Leaf){7, XSAVE_SIZE, XSAVE_SIZE, 0};
    return index == 2 ? (Leaf){.eax = 256, .ebx = 576} : empty;
  case 0x80000000:
    return (Leaf){.eax = 0x80000008};
  case 0x80000001:
    return (Leaf){.ecx = features.extended_ecx, .edx = EXTENDED_EDX};
  case 0x80000008: // The bits of a virtual and of a physical address.
    return (Leaf){.eax = 48 << 8 | 46};
  default:
    return empty;
  }
}

CpuFeatures mask_cpu(void) {
  // Both fault on a host that is too old, which is better found out now.
  Vectors vectors = {};
  save_vectors(&vectors);
  __asm__ volatile("wrfsbase %0" : : "r"(0L));

  long result = HOST(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  if (result < 0) halt(HALT_BOOT_FAILED, -result);
  features = (CpuFeatures){false, real_leaf(1).ecx, real_leaf(1).edx, real_leaf(7).ebx, real_leaf(0x80000001).ecx};
  if (HOST(arch_prctl, ARCH_SET_CPUID, 0) < 0) return features;
  features.is_masked = true;
  features.basic_ecx &= BASIC_ECX;
  features.basic_edx &= BASIC_EDX;
  features.structured_ebx &= STRUCTURED_EBX;
  features.extended_ecx &= EXTENDED_ECX;
  return features;
}

static bool skip_instruction(Registers *registers, const char *code) {
  if (memcmp((void *)registers->rip, code, strlen(code)) != 0) return false;
  registers->rip += strlen(code);
  return true;
}

bool emulate_instruction(Registers *registers) {
  static const char cpuid[] = "\x0f\xa2", rdtsc[] = "\x0f\x31", rdtscp[] = "\x0f\x01\xf9";
  if (skip_instruction(registers, cpuid)) {
    Leaf leaf = simulated_leaf(registers->rax, registers->rcx);
    registers->rax = leaf.eax;
    registers->rbx = leaf.ebx;
    registers->rcx = leaf.ecx;
    registers->rdx = leaf.edx;
    return true;
  }
  if (skip_instruction(registers, rdtscp)) {
    registers->rcx = 0;
  } else if (!skip_instruction(registers, rdtsc)) {
    return false;
  }
  now += COUNTER_READ_TIME;
  registers->rax = (uint32_t)now;
  registers->rdx = now >> 32;
  return true;
}
